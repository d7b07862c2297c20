-- The name of the target while the message is being sent, so that it is known even if the instance is killed.
alter table event_receipts_outbox add column target varchar;
