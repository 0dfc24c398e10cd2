-- A budget for the whole server, and separate ones for summaries and embeddings.

CREATE TABLE llm_budget_parts (
    world  text   NOT NULL,
    part   text   NOT NULL,
    day    date   NOT NULL,
    calls  bigint NOT NULL,
    tokens bigint NOT NULL,
    PRIMARY KEY (world, part, day)
) WITH (fillfactor = 50);
COMMENT ON TABLE llm_budget_parts IS 'What is spent or reserved of the daily budgets that are not in llm_budgets.';
COMMENT ON COLUMN llm_budget_parts.world IS 'The world''s slug; empty for the whole server.';
COMMENT ON COLUMN llm_budget_parts.part IS 'lines, summaries or embeddings.';
COMMENT ON COLUMN llm_budget_parts.day IS 'Day of UTC.';
COMMENT ON COLUMN llm_budget_parts.calls IS 'Requests to a provider.';
COMMENT ON COLUMN llm_budget_parts.tokens IS 'Tokens read and written.';

CREATE TABLE person_memory_usage (
    account     uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day         date NOT NULL,
    model       text NOT NULL,
    tokens      bigint NOT NULL,
    cost_micros bigint NOT NULL,
    PRIMARY KEY (account, day, model)
);
COMMENT ON TABLE person_memory_usage IS 'The part of person_usage that went into summaries and embeddings.';
COMMENT ON COLUMN person_memory_usage.account IS 'The person''s account.';
COMMENT ON COLUMN person_memory_usage.day IS 'Day of UTC.';
COMMENT ON COLUMN person_memory_usage.model IS 'Provider and model.';
COMMENT ON COLUMN person_memory_usage.tokens IS 'Tokens read and written.';
COMMENT ON COLUMN person_memory_usage.cost_micros IS 'Their cost, in millionths of the prices'' currency.';
