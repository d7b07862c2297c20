create schema shop;
-- event_id is not unique: a handler that commits twice must show
create table shop.receipt (id uuid primary key, order_id varchar(255), event_id varchar(255));
create table shop.event (id uuid primary key);
create table shop.outbox (id uuid primary key);
