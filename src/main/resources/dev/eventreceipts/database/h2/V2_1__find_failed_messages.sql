create index event_receipts_outbox_by_failure on event_receipts_outbox (target, failed_at);
