-- A message goes to the present target of this consumer. It is null in messages that were confirmed before this
-- migration, and in those that version 1.0.0 still inserts during an upgrade. Those stay with their target.
alter table event_receipts_outbox add column consumer varchar;

update event_receipts_outbox set consumer = (select r.consumer from event_receipts_receipt r where r.id = receipt)
where state in ('pending', 'sending', 'refused', 'uncertain', 'dismissed');

-- Serves retention, counts messages, and tells which consumers have messages for which targets. With few different
-- keys, it is a tenth of the size of the other indexes.
drop index event_receipts_outbox_by_kept_data;
create index event_receipts_outbox_by_route on event_receipts_outbox (keeps_data, state, target, consumer);
