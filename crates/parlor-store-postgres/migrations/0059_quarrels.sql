-- What a line does to a quarrel is stored with the line.

ALTER TABLE messages ADD COLUMN quarrel text;
COMMENT ON COLUMN messages.quarrel IS 'What it does to a quarrel: neutral, insult, accusation or apology. Null in a world without grudges, and for older lines.';
