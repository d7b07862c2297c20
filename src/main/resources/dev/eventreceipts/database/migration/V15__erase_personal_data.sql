-- What erasures have removed, so that a retry is not stored again. An id is a hash: of an event's source and id, of its
-- content, or of an invalid input.
create table event_receipts_erased (
    id        uuid                     not null primary key,
    erased_at timestamp with time zone not null
);
create index event_receipts_erased_by_time on event_receipts_erased (erased_at);

-- Null until the projection is removed. Then a hash of subject and projection after retention, and 0 after an erasure.
alter table event_receipts_receipt add column projection_hash bigint;

-- Retention used to leave projections, subjects and extensions. It goes through the old receipts once more.
update event_receipts_retention set recorded_at = timestamp with time zone '1970-01-01 00:00:00+00';
