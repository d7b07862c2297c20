-- :events orders of the last 180 days in an empty PostgreSQL database, with their receipts and traffic. One in 300 has no
-- currency, 40 have a number as their currency, and the first 40 are from a partner.
create temporary view sent as
select *, hashtextextended(concat(period, source, version, shape), 0) as kind,
    (lpad(to_hex((extract(epoch from at) * 1000000)::bigint), 16, '0') || '8' || substr(hash, 17, 15))::uuid as event,
    (translate(left(hash, 1), '89abcdef', '01234567') || substr(hash, 2, 11) || '8' || substr(hash, 14, 3)
        || '8' || substr(hash, 33, 15))::uuid as receipt
from (select *, date_trunc('month', at at time zone 'UTC')::date as period,
        -- as in Ids and Fingerprint
        encode(sha256('t'::bytea || int4send(length(source)) || source::bytea || 't'::bytea || int4send(length(id)) || id::bytea), 'hex') as hash
    from (select n, 'old-' || n as id, 1 + n % 2 as version,
            now() - interval '180 days' * (1 - n / (:events + 1.0))::float as at,
            case when n <= 40 then 'urn:checkout:partner' else 'urn:checkout:orders' end as source,
            case when n % 300 = 0 then 2 when n % (:events / 40) = 51 then 3 else 1 end as shape
        from generate_series(1, :events) as n offset 0) as numbered
    offset 0) as hashed;

alter table event_receipts_receipt drop constraint event_receipts_receipt_pkey;

with all_sent as (select * from sent), events as (
    insert into event_receipts_event (id, received_at, data_is_json, source, event_id, type, subject, datacontenttype, schema_version, data)
    select event, at, true, source, id, 'com.example.order.status.changed', 'old-order-' || n, 'application/json', version,
        format('{"schemaVersion":%s,"orderId":"old-order-%s","status":"paid"%s}', version, n,
            (array[',"currency":"EUR"', '', ',"currency":978'])[shape])::bytea
    from all_sent), receipts as (
    insert into event_receipts_receipt (id, event, recorded_at, kind, schema_version, result_version, consumer, projection)
    select receipt, event, at, kind, version, 1, 'orders-projection@1', '{"orderId":"old-order-' || n || '","status":"paid"}'
    from all_sent)
insert into event_receipts_traffic (id, period, source, type, schema_version, consumer, shape, events, first_at, last_at)
select kind, period, source, 'com.example.order.status.changed', version, 'orders-projection@1', shape, count(*), min(at), max(at)
from all_sent group by kind, period, source, version, shape;

-- as full as an index that has grown by random inserts
alter table event_receipts_receipt add primary key (id) with (fillfactor = 70);

update event_receipts_traffic set sample = array(select id from (select id from event_receipts_receipt where kind = event_receipts_traffic.id offset 0) as ids order by id limit 100);
