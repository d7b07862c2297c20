-- The states of MessageState. With "not valid", PostgreSQL checks only rows that are written from now on. Checking the
-- existing rows would lock the table while it is read.
alter table event_receipts_outbox add constraint event_receipts_outbox_state
    check (state in ('pending', 'sending', 'refused', 'uncertain', 'confirmed', 'dismissed')) not valid;
