-- Who people are in their talks.

CREATE TABLE personas (
    owner       uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    id          uuid NOT NULL,
    name        text NOT NULL,
    description text NOT NULL,
    picture     bytea,
    PRIMARY KEY (owner, id)
);
COMMENT ON TABLE personas IS 'Who people are in their talks. A talk refers to one by its id.';
COMMENT ON COLUMN personas.owner IS 'The account that it belongs to.';
COMMENT ON COLUMN personas.id IS 'Its id.';
COMMENT ON COLUMN personas.name IS 'What the person is called in talks with this persona.';
COMMENT ON COLUMN personas.description IS 'What characters are told about the person there.';
COMMENT ON COLUMN personas.picture IS 'A PNG, JPEG or WebP file, which only its owner sees.';
