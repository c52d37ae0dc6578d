CREATE TABLE orders (id text PRIMARY KEY, status text NOT NULL);
CREATE TABLE charges (order_id text NOT NULL);
CREATE TABLE outbox (order_id text NOT NULL);
CREATE TABLE stock (remaining integer NOT NULL);
INSERT INTO stock VALUES (1000);
