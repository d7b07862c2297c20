create index event_receipts_receipt_by_event on event_receipts_receipt (event);
