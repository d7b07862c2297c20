-- Revisions are now kept for all consumers, and the last one of each is in force. An empty contract ends its consumer.
-- An empty declaration means that only an operator has written the contract.
alter table event_receipts_revision add column is_listener boolean default true not null;
alter table event_receipts_revision add column schemas varchar default '{}' not null; -- a JSON object of texts by name
alter table event_receipts_revision add column host varchar; -- of the receiver that declares it
-- Set while no running receiver declares the consumer. Listeners that were removed long ago end at once.
alter table event_receipts_revision add column undeclared_since timestamp with time zone;
update event_receipts_revision set undeclared_since = created_at;

-- Each running receiver updates its row every second.
create table event_receipts_receiver (
    id           uuid                     not null primary key,
    started_at   timestamp with time zone not null,
    seen_at      timestamp with time zone not null,
    expires_at   timestamp with time zone not null, -- from then on, it does not count as running
    uses_cache   boolean                  not null, -- it judges by the revisions in its memory, so they must not change
    wants_change boolean                  not null, -- it asks the others to stop using their caches
    description  varchar                  not null  -- as JSON: host, version, declarations, targets, producers
);
