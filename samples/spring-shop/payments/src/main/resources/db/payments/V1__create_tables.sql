CREATE TABLE account (customer VARCHAR(40) PRIMARY KEY, balance_cents BIGINT NOT NULL);
CREATE TABLE payment (order_id VARCHAR(40) PRIMARY KEY, customer VARCHAR(40) NOT NULL, cents BIGINT NOT NULL CHECK (cents > 0));

INSERT INTO account VALUES ('alice', 100000), ('bob', 10);
