-- When each producer was last heard of, by any receiver. The start of 1970 means never.
create table event_receipts_producer (
    name                 varchar                  not null primary key,
    created_at           timestamp with time zone not null,
    last_event_at        timestamp with time zone not null default timestamp with time zone '1970-01-01 00:00:00+00',
    last_unauthorized_at timestamp with time zone not null default timestamp with time zone '1970-01-01 00:00:00+00',
    -- Receivers with expect-every renew these, so that those without it see the same incident.
    expect_every_seconds bigint                   not null default 0,
    expected_until       timestamp with time zone not null default timestamp with time zone '1970-01-01 00:00:00+00'
);

-- The incidents that the receivers have told about. A row is removed an hour after its incident has closed.
create table event_receipts_notice (
    subject    varchar                  not null primary key,
    changed_at timestamp with time zone not null,
    is_open    boolean                  not null,
    openings   integer                  not null,
    kind       varchar                  not null,
    name       varchar                  not null,
    title      varchar                  not null,
    unsent     varchar -- the CloudEvent about the last change, until the ledger has it
);
