-- A whole subject may be too long for a B-tree.
create index event_receipts_rejection_by_subject on event_receipts_rejection (left(subject, 200) text_pattern_ops, first_seen_at, id);
