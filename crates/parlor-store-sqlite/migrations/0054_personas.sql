-- Who people are in their talks. `picture` comes last, so that a prompt doesn't read it.

CREATE TABLE personas (
    owner       BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    id          BLOB NOT NULL,
    name        TEXT NOT NULL,
    description TEXT NOT NULL,
    picture     BLOB,
    PRIMARY KEY (owner, id)
) STRICT;
