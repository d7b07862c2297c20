-- A message without order never enters these indexes.
create index concurrently if not exists event_receipts_outbox_by_lane
    on event_receipts_outbox (lane, state, version, arrived_at, place) where lane is not null;
create unique index concurrently if not exists event_receipts_outbox_one_head
    on event_receipts_outbox (holds) where holds is not null;
create index concurrently if not exists event_receipts_outbox_by_check
    on event_receipts_outbox (consumer, check_at) where check_at is not null;
