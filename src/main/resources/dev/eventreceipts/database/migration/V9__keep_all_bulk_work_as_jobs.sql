-- Replays were the first kind of job. Dismissals and decisions about many messages are others.
alter table event_receipts_replay rename to event_receipts_job;
alter table event_receipts_job add column kind varchar not null default 'replay';
alter table event_receipts_job rename column failed_pages to failed_steps;
alter table event_receipts_job rename column next_page_at to next_step_at;

-- Where the last step has ended. Version 1.0.0 replayed in another order, so its unfinished replays begin again. That
-- changes nothing twice.
alter table event_receipts_job add column next_cursor varchar;
alter table event_receipts_job drop column position;
alter table event_receipts_job drop column position_at;

drop index event_receipts_replay_by_state;
drop index event_receipts_replay_by_start;
drop index event_receipts_replay_by_end;
create index event_receipts_job_by_state on event_receipts_job (state);
create index event_receipts_job_by_start on event_receipts_job (kind, created_at);
create index event_receipts_job_by_end on event_receipts_job (ended_at);

-- With this index, each filter of the audit log has one that is sorted by time.
create index event_receipts_audit_entry_by_operator_and_action on event_receipts_audit_entry (operator, action, at);
