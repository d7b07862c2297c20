-- How many jobs are giving the consumer's events the keys of a changed contract. It sends nothing until they have ended.
alter table event_receipts_pause add column renewals integer default 0 not null;

-- Whether a producer's retry has reopened the rejection. It then holds no key, even after a change of the contract.
alter table event_receipts_rejection add column reopened boolean;
