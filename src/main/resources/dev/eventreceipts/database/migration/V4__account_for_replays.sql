-- The consumers that took the event's type when it was last refused. Each of them has a receipt or a rejection of its own.
-- Null in rows of 1.0.0.
alter table event_receipts_rejection add column offered_to varchar array;

-- Rejections are replayed oldest first: this is when the last processed one was first seen.
alter table event_receipts_replay add column position_at timestamp with time zone;
