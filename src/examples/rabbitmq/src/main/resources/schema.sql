create table if not exists order_history (id bigint generated always as identity, order_id varchar, status varchar);
