create table if not exists orders (id varchar primary key);
create table if not exists handled_stripe_event (id varchar primary key);

-- These tables have no keys, so an effect that happened twice would show.
create table if not exists parcel (order_id varchar);
create table if not exists meter_error (meter varchar);
