-- The sessions of the console, in the form that Spring Session expects. Times are milliseconds since 1970.
create table event_receipts_session (
    primary_id            varchar not null primary key,
    session_id            varchar not null unique, -- changes with each login
    creation_time         bigint  not null,
    last_access_time      bigint  not null,
    max_inactive_interval integer not null, -- seconds
    expiry_time           bigint  not null,
    principal_name        varchar
);

create index event_receipts_session_by_expiry on event_receipts_session (expiry_time);

create table event_receipts_session_attributes (
    session_primary_id varchar not null references event_receipts_session on delete cascade,
    attribute_name     varchar not null,
    attribute_bytes    bytea   not null,
    primary key (session_primary_id, attribute_name)
);
