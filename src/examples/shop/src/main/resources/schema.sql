create table if not exists orders (id varchar primary key);

-- The listeners write these tables. They have no keys, so an effect that happened twice would show.
create table if not exists booking (invoice varchar, cents bigint);
create table if not exists parcel (order_id varchar, email varchar);
create table if not exists subscription_period (subscription varchar, ends_at timestamp with time zone);
create table if not exists download (version varchar, file varchar, url varchar);
create table if not exists stock_entry (delivery varchar, article varchar, quantity int);
create table if not exists returned_article (article varchar, tenant varchar);
