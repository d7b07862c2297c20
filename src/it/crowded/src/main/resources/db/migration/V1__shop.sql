-- event_id is not unique: a handler that commits twice must show
create table receipt (id uuid primary key, order_id varchar(255), event_id varchar(255));
create table event (id uuid primary key);
create table outbox (id uuid primary key);
