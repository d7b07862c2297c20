create index event_receipts_outbox_by_lane on event_receipts_outbox (lane, state, version, arrived_at, place);
create unique index event_receipts_outbox_one_head on event_receipts_outbox (holds);
create index event_receipts_outbox_by_check on event_receipts_outbox (consumer, check_at);
