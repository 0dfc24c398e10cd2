-- All signing keys can be revoked at once.

CREATE TABLE key_generation (
    id         bigint PRIMARY KEY CHECK (id = 1),
    generation bigint NOT NULL
);
COMMENT ON TABLE key_generation IS 'The generation of signing keys that is trusted. Without a row it is 0.';
COMMENT ON COLUMN key_generation.id IS 'Always 1.';
COMMENT ON COLUMN key_generation.generation IS 'Grows each time that the keys are revoked.';

ALTER TABLE public_keys ADD COLUMN generation bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN public_keys.generation IS 'The generation for which the key was made.';
