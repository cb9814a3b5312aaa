CREATE TABLE account (balance INT CHECK (balance >= 0));
INSERT INTO account VALUES (100);
