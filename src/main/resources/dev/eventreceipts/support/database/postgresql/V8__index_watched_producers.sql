-- Each tenant has a row, which is named "producer/tenant". It is read regularly only after wrong signatures.
create index concurrently if not exists event_receipts_producer_by_watch on event_receipts_producer (name)
    where name not like '%/%' or mismatch_count > 0;
