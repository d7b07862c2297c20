-- The ids of receipts and rejections are UUIDs of version 8. The first half of each comes from the event's source and id, so
-- those about one event lie side by side. Columns of fixed size come first: PostgreSQL reads them faster so.

-- Recorded events in the order of their arrival: an id is the time in microseconds, and a hash of source, id and content.
create table event_receipts_event (
    id              uuid                     not null primary key,
    received_at     timestamp with time zone not null,
    data_is_json    boolean                  not null,
    data_removed    boolean                  not null default false, -- by retention
    -- the attributes, as the producer wrote them
    source          varchar                  not null,
    event_id        varchar                  not null,
    type            varchar                  not null,
    subject         varchar,
    event_time      varchar,
    dataschema      varchar,
    datacontenttype varchar,
    extensions      varchar, -- a JSON object; null where there are none
    schema_version  varchar, -- as JSON: an integer or a text; null where dataschema tells the version
    producer        varchar,
    data            bytea
);

-- Indexes on long texts differ between the databases: see ../h2 and ../postgresql.

-- There is no foreign key: it would cost every first delivery, and the same statement writes both rows.
create table event_receipts_receipt (
    id               uuid                     not null primary key,
    event            uuid                     not null,
    recorded_at      timestamp with time zone not null,
    kind             bigint                   not null, -- a row of traffic
    schema_version   bigint                   not null,
    result_version   integer                  not null,
    -- duplicates
    input_differed   boolean                  not null default false,
    repeats          bigint                   not null default 0,
    last_repeated_at timestamp with time zone,
    consumer         varchar                  not null,
    projection       varchar                  not null, -- a JSON object
    adaptations      varchar -- a JSON object
);

create index event_receipts_receipt_by_time on event_receipts_receipt (recorded_at, id);
create index event_receipts_receipt_by_kind on event_receipts_receipt (kind, recorded_at, id);

-- What producers send: one row for each kind of receipt. The row is written before the first receipt, the counts follow
-- within seconds. Beyond a limit of rows, shape is 0; beyond another, source and type are empty.
create table event_receipts_traffic (
    id             bigint                   not null primary key, -- a hash of the next seven columns
    period         date                     not null, -- the first day of the month, in UTC
    source         varchar                  not null,
    type           varchar                  not null,
    schema_version bigint                   not null,
    producer       varchar,
    consumer       varchar                  not null,
    shape          bigint                   not null, -- a hash of the data's member names and JSON types
    events         bigint                   not null default 0,
    first_at       timestamp with time zone not null,
    last_at        timestamp with time zone not null,
    sample         uuid array -- the 100 smallest ids of receipts
);

create index event_receipts_traffic_by_period on event_receipts_traffic (period);

-- Results of consumers in each minute of the last day, for the chart.
create table event_receipts_traffic_minute (
    id       bigint not null primary key, -- minutes since 1970
    accepted bigint not null default 0,
    repeats  bigint not null default 0,
    refused  bigint not null default 0
);

create table event_receipts_rejection (
    id              uuid                     not null primary key,
    first_seen_at   timestamp with time zone not null,
    last_seen_at    timestamp with time zone not null default current_timestamp,
    seen            bigint                   not null default 0,
    size            bigint                   not null, -- about how many bytes the row takes
    cause           bigint                   not null, -- a hash of reason, consumer, producer, schema_version and type
    source_hash     bigint                   not null, -- a source may be too long for an index
    state           varchar                  not null,
    reason          varchar                  not null,
    consumer        varchar,
    violations      varchar                  not null, -- a JSON array
    -- what could be read of the event
    source          varchar,
    event_id        varchar,
    type            varchar,
    subject         varchar,
    schema_version  varchar, -- plain text, also of an integer
    -- the input
    producer        varchar,
    headers         varchar                  not null, -- a JSON array
    body            bytea                    not null,
    -- what became of it: open, resolved or dismissed
    resolution      varchar                  not null default 'open',
    closed_at       timestamp with time zone,
    receipts        uuid array,
    -- replays that were refused
    tries           bigint                   not null default 0,
    last_tried_at   timestamp with time zone,
    last_try_reason varchar
);

create index event_receipts_rejection_by_time on event_receipts_rejection (first_seen_at, id);
create index event_receipts_rejection_by_resolution on event_receipts_rejection (resolution, id);
-- Incidents are counted from this index alone.
create index event_receipts_rejection_by_cause on event_receipts_rejection (resolution, cause, first_seen_at, last_seen_at, source_hash);
-- PostgreSQL stores equal keys once, so this index is small enough to be read whole, for a filter on any of its columns.
create index event_receipts_rejection_by_filter on event_receipts_rejection (resolution, reason, consumer, producer, schema_version, type, state, source_hash);
-- the oldest closed ones make room for new ones
create index event_receipts_rejection_by_closing on event_receipts_rejection (closed_at);
create index event_receipts_rejection_by_producer on event_receipts_rejection (producer, size);

-- A recorded event on its way to the target that the consumer's contract names.
create table event_receipts_outbox (
    receipt    uuid                     not null primary key,
    target     varchar                  not null,
    -- pending, sending, confirmed, refused, uncertain or dismissed
    state      varchar                  not null default 'pending',
    -- the next attempt, or the end of the sender's claim
    due_at     timestamp with time zone          default current_timestamp,
    attempts   integer                  not null default 0,
    -- whether it waits after an attempt; false while it is new or claimed, so that the index finds those apart
    retry      boolean                  not null default false,
    claim      uuid, -- the result of this sender counts
    result     varchar,
    keeps_data boolean                  not null default false, -- the event has expired, and retention waits for this message
    changed_at timestamp with time zone not null default current_timestamp
);

create index event_receipts_outbox_by_due on event_receipts_outbox (target, state, retry, due_at);
create index event_receipts_outbox_by_state on event_receipts_outbox (state, target, changed_at, receipt);
-- Also counts messages: with few different keys, it is a tenth of the size of the others.
create index event_receipts_outbox_by_kept_data on event_receipts_outbox (keeps_data, state, target);

create table event_receipts_audit_entry (
    id       uuid                     not null primary key,
    at       timestamp with time zone not null,
    operator varchar                  not null,
    action   varchar                  not null,
    target   varchar                  not null, -- a path
    reason   varchar, -- as the operator wrote it
    outcome  varchar                  not null
);

create index event_receipts_audit_entry_by_time on event_receipts_audit_entry (at, id);
create index event_receipts_audit_entry_by_target on event_receipts_audit_entry (target, at);
create index event_receipts_audit_entry_by_operator on event_receipts_audit_entry (operator, at);
create index event_receipts_audit_entry_by_action on event_receipts_audit_entry (action, at);

-- One row. Who removes old data locks it, so that only one receiver does.
create table event_receipts_retention (
    -- the last receipt whose event has lost its data
    recorded_at timestamp with time zone not null,
    receipt     uuid                     not null primary key -- Citus needs a key to move a table that is in use
);

insert into event_receipts_retention values (timestamp with time zone '1970-01-01 00:00:00+00', '00000000-0000-0000-0000-000000000000');

create table event_receipts_replay (
    id           uuid                     not null primary key,
    state        varchar                  not null,
    selection    json                     not null,
    rate         integer                  not null, -- inputs a second
    operator     varchar                  not null,
    reason       varchar, -- as the operator wrote it
    created_at   timestamp with time zone not null,
    ended_at     timestamp with time zone,
    -- progress, committed with each page
    total        bigint                   not null,
    results      json                     not null, -- how many inputs ended how
    position     uuid, -- the last input
    failed_pages integer                  not null default 0, -- in a row
    failure      varchar, -- why the replay has failed
    next_page_at timestamp with time zone not null
);

create index event_receipts_replay_by_state on event_receipts_replay (state);
create index event_receipts_replay_by_start on event_receipts_replay (created_at);
create index event_receipts_replay_by_end on event_receipts_replay (ended_at);

-- On H2, whoever writes events, receipts or rejections locks this row until the end of the transaction.
create table event_receipts_turn (id integer not null primary key);

insert into event_receipts_turn values (1);
