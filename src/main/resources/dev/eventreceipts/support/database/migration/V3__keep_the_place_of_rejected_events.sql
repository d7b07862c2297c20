-- The rejection of a consumer in strict order keeps its event's place. These columns are null in all other rejections.
alter table event_receipts_rejection add column arrived_at timestamp with time zone; -- as in the outbox
alter table event_receipts_rejection add column place integer; -- as in the outbox; null once a message has taken it
alter table event_receipts_rejection add column holds uuid; -- the ordering key whose later messages wait for this rejection
