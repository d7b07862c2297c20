alter table event_receipts_outbox drop constraint event_receipts_outbox_state;
alter table event_receipts_outbox add constraint event_receipts_outbox_state check (
    state in ('waiting', 'pending', 'sending', 'refused', 'uncertain', 'confirmed', 'dismissed', 'superseded')) not valid;
