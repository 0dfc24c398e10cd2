-- Cached tokens of people, who pays for a conversation, and why a model failed.

CREATE TABLE person_token_parts (
    account       uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day           date NOT NULL,
    model         text NOT NULL,
    cached        bigint NOT NULL,
    cache_written bigint NOT NULL,
    reasoning     bigint NOT NULL,
    PRIMARY KEY (account, day, model)
);
COMMENT ON TABLE person_token_parts IS 'Parts of the tokens in person_usage, where a provider has reported any.';
COMMENT ON COLUMN person_token_parts.account IS 'The person''s account.';
COMMENT ON COLUMN person_token_parts.day IS 'Day of UTC.';
COMMENT ON COLUMN person_token_parts.model IS 'Provider and model.';
COMMENT ON COLUMN person_token_parts.cached IS 'Tokens read that came from the provider''s cache.';
COMMENT ON COLUMN person_token_parts.cache_written IS 'Tokens read that the provider put into its cache.';
COMMENT ON COLUMN person_token_parts.reasoning IS 'Tokens written that were reasoning.';

CREATE TABLE conversation_payers (
    conversation uuid PRIMARY KEY,
    account      uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE
);
CREATE INDEX conversation_payers_by_account ON conversation_payers (account);
COMMENT ON TABLE conversation_payers IS 'Who pays for a conversation among characters, because they started it.';
COMMENT ON COLUMN conversation_payers.conversation IS 'The conversation. This row is written first.';
COMMENT ON COLUMN conversation_payers.account IS 'The person''s account.';

CREATE TABLE llm_failures (
    model         text PRIMARY KEY,
    failed_at     timestamptz NOT NULL,
    kind          text NOT NULL,
    message       text NOT NULL,
    provider_said text
);
COMMENT ON TABLE llm_failures IS 'The latest failure of each language model.';
COMMENT ON COLUMN llm_failures.model IS 'Provider and model.';
COMMENT ON COLUMN llm_failures.failed_at IS 'When the call ended.';
COMMENT ON COLUMN llm_failures.kind IS 'timeout, rate_limited, refused and so on.';
COMMENT ON COLUMN llm_failures.message IS 'What happened, and the remedy.';
COMMENT ON COLUMN llm_failures.provider_said IS 'The provider''s own words, without keys or people''s text.';
