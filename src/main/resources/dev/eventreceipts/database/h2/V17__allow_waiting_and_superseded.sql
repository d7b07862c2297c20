alter table event_receipts_outbox drop constraint event_receipts_outbox_state;
alter table event_receipts_outbox add constraint event_receipts_outbox_state check (
    regexp_like(state, '^(waiting|pending|sending|refused|uncertain|confirmed|dismissed|superseded)$')) nocheck;
