-- The last failed attempt; null before the first, and once the message is confirmed or dismissed.
alter table event_receipts_outbox add column failed_at timestamp with time zone;
-- The last ten attempts as a JSON array, the newest first.
alter table event_receipts_outbox add column history varchar;

update event_receipts_outbox set failed_at = changed_at
where state in ('pending', 'sending', 'refused', 'uncertain') and result is not null;
