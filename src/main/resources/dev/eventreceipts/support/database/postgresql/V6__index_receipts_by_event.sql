create index concurrently if not exists event_receipts_receipt_by_event on event_receipts_receipt (event);
