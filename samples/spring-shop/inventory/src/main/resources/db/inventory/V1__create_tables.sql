CREATE TABLE stock (item VARCHAR(40) PRIMARY KEY, quantity INT NOT NULL, price_cents BIGINT NOT NULL);
CREATE TABLE shipment (order_id VARCHAR(40) PRIMARY KEY, item VARCHAR(40) NOT NULL, quantity INT NOT NULL CHECK (quantity > 0));

INSERT INTO stock VALUES ('apple', 1000, 50);
