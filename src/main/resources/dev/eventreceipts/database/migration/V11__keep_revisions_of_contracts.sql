-- The revisions of each listener's contract: what deployments have declared, and what operators have put on top.
-- Rows are only added. The first revision tells since when a listener exists.
create table event_receipts_revision (
    consumer    varchar                  not null,
    number      bigint                   not null, -- from 1, for each consumer
    created_at  timestamp with time zone not null,
    contract    varchar                  not null, -- as YAML
    -- the declaration that this revision is, or that it changes
    declaration varchar                  not null, -- its hash
    origin      varchar                  not null, -- its class and method
    -- null for a declaration
    operator    varchar,
    reason      varchar,
    primary key (consumer, number)
);
