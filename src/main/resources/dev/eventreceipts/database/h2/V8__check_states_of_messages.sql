-- The states of MessageState. In H2 2.4.240, a check with "in" fails once the connection that created it is closed.
alter table event_receipts_outbox add constraint event_receipts_outbox_state
    check (regexp_like(state, '^(pending|sending|refused|uncertain|confirmed|dismissed)$')) nocheck;
