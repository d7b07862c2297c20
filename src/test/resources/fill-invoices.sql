-- :events invoices of Stripe from the last 30 days in an empty PostgreSQL database. The consumer billing has read the
-- customer of each, and its target has confirmed each. The table sample has the payload that all of them share.
-- The customer cus_Wanted has the invoices 1,000 and 60,000, and the message of the first has failed.
create temporary table sent as
select *, hashtextextended(concat(period, type), 0) as kind,
    (lpad(to_hex((extract(epoch from at) * 1000000)::bigint), 16, '0') || '8' || substr(hash, 17, 15))::uuid as event,
    (translate(left(hash, 1), '89abcdef', '01234567') || substr(hash, 2, 11) || '8' || substr(hash, 14, 3)
        || '8' || substr(hash, 33, 15))::uuid as receipt
from (select *, date_trunc('month', at at time zone 'UTC')::date as period,
        -- as in Ids and Fingerprint
        encode(sha256('t'::bytea || int4send(length(source)) || source::bytea || 't'::bytea || int4send(length(id)) || id::bytea), 'hex') as hash
    from (select n, 'evt_1Q' || left(md5(n::text), 22) as id, 'in_1Q' || right(md5(n::text), 22) as invoice,
            'urn:webhook:stripe' as source, n = 1000 as has_failed,
            case when n in (1000, 60000) then 'cus_Wanted' else 'cus_' || left(md5((n % 9000)::text), 14) end as customer,
            case when n % 7 = 0 then 'invoice.payment_failed' else 'invoice.paid' end as type,
            now() - interval '30 days' * (1 - n / (:events + 1.0))::float as at
        from generate_series(1, :events) as n offset 0) as numbered
    offset 0) as hashed;

-- The payload is copied as it is stored, because compressing it for each event would take minutes.
insert into event_receipts_event (id, received_at, data_is_json, source, event_id, type, subject, datacontenttype, schema_version, producer, data)
select event, at, true, source, id, type, invoice, 'application/json', '"2025-03-31.basil"', 'stripe',
    case when customer = 'cus_Wanted' then convert_to(replace(convert_from(data, 'UTF8'), 'cus_secret', customer), 'UTF8') else data end
from sent, sample;

insert into event_receipts_receipt (id, event, recorded_at, kind, schema_version, result_version, consumer, projection)
select receipt, event, at, kind, 1, 1, 'billing', format('{"invoice":"%s","customer":"%s","amount":1200}', invoice, customer)
from sent;

insert into event_receipts_outbox (receipt, consumer, state, due_at, attempts, result, outcome, status, changed_at, failed_at, history)
select receipt, 'billing', case when has_failed then 'failed' else 'confirmed' end, null, 1, 'status ' || status,
    case when has_failed then 'PERMANENT_FAILURE' else 'CONFIRMED' end, status, at, case when has_failed then at end,
    format('[{"at":%s,"millis":12,"delivered":%s,"result":"status %s","answer":"%s"}]', to_json(at), to_json(not has_failed), status,
        case when has_failed then 'The account is closed' end)
from sent, lateral (select case when has_failed then 422 else 200 end as status) attempt;

insert into event_receipts_traffic (id, period, source, type, schema_version, version_name, producer, consumer, shape, events, first_at, last_at)
select kind, period, source, type, 1, '2025-03-31.basil', 'stripe', 'billing', 1, count(*), min(at), max(at)
from sent group by kind, period, source, type;
