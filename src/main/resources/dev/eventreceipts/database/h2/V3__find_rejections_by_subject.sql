create index event_receipts_rejection_by_subject on event_receipts_rejection (subject);
