create index event_receipts_event_by_subject on event_receipts_event (subject);
create index event_receipts_rejection_by_event_id on event_receipts_rejection (event_id);
