-- Needed in addition to postgresql.sql for three-phase commit. Stores what each branch has promised and
-- accepted as an acceptor. Each row is committed separately, before its branch.
-- One permanent row per resource, with the xid 'ticket-key', holds a secret.
CREATE TABLE IF NOT EXISTS assent_acceptor (
    xid       VARCHAR(64) COLLATE "C" NOT NULL,
    branch_id VARCHAR(64) COLLATE "C" NOT NULL,
    state     BYTEA NOT NULL,
    PRIMARY KEY (xid, branch_id)
);
