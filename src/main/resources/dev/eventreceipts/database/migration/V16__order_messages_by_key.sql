-- Messages with the same lane are sent one at a time. All these columns are null in a message without order.
alter table event_receipts_outbox add column lane uuid; -- a hash of consumer, source and key
alter table event_receipts_outbox add column order_mode varchar; -- ONE_AT_A_TIME, STRICT or LATEST
-- A lane is sorted by the next three columns.
alter table event_receipts_outbox add column version bigint; -- the event's time in microseconds, or its count
alter table event_receipts_outbox add column arrived_at timestamp with time zone;
alter table event_receipts_outbox add column place integer; -- among the messages that arrived together
alter table event_receipts_outbox add column is_counted boolean; -- whether the version is a count
-- The lane, while this message is its head. Only the head can be claimed.
alter table event_receipts_outbox add column holds uuid;
-- When the lane needs attention because of this message. A head then gives the lane up.
alter table event_receipts_outbox add column check_at timestamp with time zone;
-- Whether a newer message of the lane was confirmed when this one became its head.
alter table event_receipts_outbox add column overtaken boolean;

alter table event_receipts_outbox alter column arrived_at set default current_timestamp;

-- Whoever chooses heads for the lanes of a consumer locks its row.
create table event_receipts_sequencer (consumer varchar not null primary key);
