-- The worlds' budgets for lines join the others in llm_budget_parts. Nothing uses llm_budgets any more.

INSERT INTO llm_budget_parts (world, part, day, calls, tokens)
SELECT world, 'lines', day, calls, tokens FROM llm_budgets
ON CONFLICT DO NOTHING;

COMMENT ON TABLE llm_budget_parts IS 'What is spent or reserved of the daily budgets.';
COMMENT ON TABLE llm_budgets IS 'Unused: see llm_budget_parts.';
