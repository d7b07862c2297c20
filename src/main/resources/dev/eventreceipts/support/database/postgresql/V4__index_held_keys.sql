create index concurrently if not exists event_receipts_rejection_by_hold
    on event_receipts_rejection (holds, arrived_at, place) where holds is not null;
