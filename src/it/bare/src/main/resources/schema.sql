create table invoice (order_id varchar);
