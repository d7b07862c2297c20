-- The backlog of an outage. See UnknownBacklogIntegrationTests.

-- The consumer billing@1 has more new messages than a count may read. Those of small@1 lie between them.
insert into event_receipts_outbox (receipt, consumer, due_at, changed_at)
select md5('new' || n)::uuid, case when n % 20000 = 0 then 'small@1' else 'billing@1' end, at, at
from generate_series(1, 200000) n, lateral (select now() - interval '1 hour' + n * interval '1 ms' as at) arrival;

-- Its retries are in their backoff, and the later half was postponed.
insert into event_receipts_outbox
    (receipt, consumer, retry, attempts, due_at, failed_at, first_failed_at, result, result_code)
select md5('retry' || n)::uuid, 'billing@1', true, 1, at + interval '1 day', at, at,
    case when n > 15000 then 'status 429' else 'status 503' end, case when n > 15000 then 'postponed' end
from generate_series(1, 30000) n, lateral (select now() - interval '1 hour' + n * interval '1 ms' as at) failure;

-- The consumer stock@1 has 1,000 keys with 40 waiting messages each, which the Sequencer has yet to check.
insert into event_receipts_outbox
    (receipt, consumer, state, due_at, changed_at, check_at, ordering_key, order_mode, version, place)
select md5('waiting' || n)::uuid, 'stock@1', 'waiting', null, at, at,
    lpad(to_hex(n % 1000), 32, '0')::uuid, 'STRICT', n, 0
from generate_series(1, 40000) n, lateral (select now() - interval '1 hour' + n * interval '1 ms' as at) arrival;

-- Every second key is blocked by a head that has failed.
insert into event_receipts_outbox (receipt, consumer, retry, attempts, due_at, failed_at, first_failed_at, result,
    ordering_key, head_of, order_mode, version, place)
select md5('head' || n)::uuid, 'stock@1', true, 1, now() + interval '1 day', now(), now(), 'status 503',
    id, id, 'STRICT', 0, 0
from generate_series(0, 999, 2) n, lateral (select lpad(to_hex(n), 32, '0')::uuid as id) ordering;
