-- A message that is delivered at its first attempt never enters these indexes.
create index event_receipts_outbox_by_result on event_receipts_outbox (target, result, state, changed_at, receipt)
    where failed_at is not null;
create index event_receipts_outbox_by_failure on event_receipts_outbox (target, failed_at) where failed_at is not null;
