-- Where the attempts to send an event continue its trace, as in W3C Trace Context; null if it has none.
alter table event_receipts_event add column traceparent varchar;
alter table event_receipts_event add column tracestate varchar;
