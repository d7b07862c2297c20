-- What forward-to needs beside the data to send a provider's request on, as JSON; null for all other events.
alter table event_receipts_event add column request varchar;
