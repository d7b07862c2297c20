-- What an entry of the audit log has changed, if that was many rejections, receipts or messages.
create table event_receipts_audit_item (
    id     uuid                     not null primary key,
    at     timestamp with time zone not null default current_timestamp,
    entry  uuid                     not null,
    target varchar                  not null -- a path
);
create index event_receipts_audit_item_by_target on event_receipts_audit_item (target);
create index event_receipts_audit_item_by_time on event_receipts_audit_item (at);

-- How often a person has sent the message again after it was confirmed; null for never.
alter table event_receipts_outbox add column resends integer;

-- When the event was first delivered, if a replay has recorded it later.
alter table event_receipts_event add column arrived_at timestamp with time zone;
