-- The worlds' budgets for lines join the others in llm_budget_parts. Nothing uses llm_budgets any more.
INSERT OR IGNORE INTO llm_budget_parts (world, part, day, calls, tokens)
SELECT w.name, 'lines', date(b.day * 86400, 'unixepoch'), b.calls, b.tokens
FROM llm_budgets b JOIN worlds w ON w.id = b.world;
