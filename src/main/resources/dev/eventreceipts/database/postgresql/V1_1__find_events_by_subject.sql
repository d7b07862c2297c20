-- A whole subject may be too long for a B-tree.
create index event_receipts_event_by_subject on event_receipts_event (left(subject, 200) text_pattern_ops);
create index event_receipts_rejection_by_event_id on event_receipts_rejection using hash (event_id); -- an id may be too long for a B-tree
