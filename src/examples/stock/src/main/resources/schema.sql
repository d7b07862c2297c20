create table if not exists stock_entry (arrival varchar, article varchar, quantity int);
