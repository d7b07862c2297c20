-- The condition of the contract's "when" that the event did not meet; null if the consumer has read the event.
alter table event_receipts_receipt add column filtered_by varchar;

-- Filtered receipts are kinds of their own, so the index by kind finds them. So is each version that came as a text.
alter table event_receipts_traffic add column filtered boolean not null default false;
alter table event_receipts_traffic add column version_name varchar;
