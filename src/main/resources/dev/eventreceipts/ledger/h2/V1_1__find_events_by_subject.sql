create index event_receipts_event_by_subject on event_receipts_event (subject);
