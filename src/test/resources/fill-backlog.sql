-- Fills PostgreSQL with a backlog. Fill the table receipt before, and run "vacuum analyze" afterwards.

-- Open rejections, 20 a second until now, and a tenth as many dismissed ones of another producer before them.
-- Nine in ten are one incident: orders-projection@1 does not accept schema version 3 from shop.
insert into event_receipts_rejection (id, first_seen_at, last_seen_at, seen, size, cause, source_hash, state, reason, consumer,
    offered_to, violations, source, event_id, type, subject, schema_version, producer, headers, body, resolution, closed_at)
select cast(overlay(overlay(overlay(md5(event_id) placing '0' from 1) placing '8' from 13) placing '8' from 17) as uuid),
    at, at, 1, 2120,
    -- as Rejection.hash computes them
    cast(cast('x' || md5(concat_ws(chr(10), reason, consumer, producer, version, type)) as bit(64)) as bigint),
    cast(cast('x' || md5(source) as bit(64)) as bigint),
    'contract-update-required', reason, consumer, array[consumer],
    format('[{"reason":"%s","detail":"%s accepts only schema versions 1, 2."}]', reason, consumer),
    source, event_id, type, 'order-' || n, version, producer,
    format('[{"name":"content-type","value":"application/json"},{"name":"ce-specversion","value":"1.0"},'
        || '{"name":"ce-id","value":"%s"},{"name":"ce-source","value":"%s"},{"name":"ce-type","value":"%s"},'
        || '{"name":"ce-subject","value":"order-%s"}]', event_id, source, type, n),
    convert_to(format('{"schemaVersion":%s,"orderId":"order-%s","status":"paid"}', version, n), 'UTF8'),
    case when n <= :rejections then 'open' else 'dismissed' end,
    case when n > :rejections then at end
from (select n, now() - n * interval '50 milliseconds' as at, 'rejected-' || n as event_id,
        'schema-version-not-accepted' as reason, 'orders-projection@1' as consumer,
        case when n <= :rejections then 'shop' else 'old-shop' end as producer,
        'urn:checkout:orders' as source, 'com.example.order.status.changed' as type,
        case when n % 10 = 0 then 4 + n / 10 % 20 else 3 end as version
    from generate_series(:rejections + :rejections / 10, 1, -1) n) inputs;

-- Unfinished messages for the newest receipts, due tomorrow, and up to three times as many confirmed ones before them.
-- They belong to the consumers billing@1 and mail@1, whose contracts should name the targets billing and mail.
insert into event_receipts_outbox (receipt, consumer, state, due_at, attempts, retry, result, outcome, status,
    changed_at, failed_at, history)
select id, consumer, state,
    case when state = 'pending' then now() + interval '1 day' - n * interval '1 millisecond' end, 1, true,
    result, case state when 'confirmed' then 'CONFIRMED' when 'failed' then 'PERMANENT_FAILURE' else 'UNKNOWN' end,
    cast(right(result, 3) as integer), at, case when state <> 'confirmed' then at end,
    format('[{"at":%s,"millis":12,"delivered":%s,"result":"%s","answer":""}]', to_json(at), to_json(state = 'confirmed'), result)
from (select id, n, case when n % 7 = 0 then 'mail@1' else 'billing@1' end as consumer,
        case when n > :messages then 'confirmed' when n % 1000 = 0 then 'uncertain'
            when n % 10 = 0 then 'failed' else 'pending' end as state
    from (select id, row_number() over (order by recorded_at desc) as n
        from event_receipts_receipt order by recorded_at desc limit 4 * :messages) newest) numbered,
    lateral (select now() - n * interval '1 millisecond' as at,
        case state when 'confirmed' then 'status 200' when 'failed' then 'status 422' else 'status 503' end as result) attempt
order by n desc
on conflict do nothing;

insert into event_receipts_audit_entry (id, at, operator, action, target, reason, outcome)
select gen_random_uuid(), closed_at, 'ada', 'dismiss', '/rejections/' || id, 'sent by mistake', 'dismissed'
from event_receipts_rejection where resolution = 'dismissed';
