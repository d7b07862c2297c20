-- The ordering key that the rejection has held. Its messages may be late for a minute after the rejection is closed.
alter table event_receipts_rejection add column released uuid;
