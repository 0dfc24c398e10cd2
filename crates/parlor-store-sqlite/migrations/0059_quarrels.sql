-- What a line does to a quarrel is stored with the line.

-- 0 neutral, 1 insult, 2 accusation, 3 apology; null if it was not decided.
ALTER TABLE messages ADD COLUMN quarrel INTEGER;
