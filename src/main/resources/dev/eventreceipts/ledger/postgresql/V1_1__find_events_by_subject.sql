-- A whole subject may be too long for a B-tree.
create index event_receipts_event_by_subject on event_receipts_event (left(subject, 200) text_pattern_ops);
