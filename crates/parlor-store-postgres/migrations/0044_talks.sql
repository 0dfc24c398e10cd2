-- What the owner of a chat has chosen for it, and webhooks in every talk.

ALTER TABLE sessions ADD COLUMN options jsonb;
COMMENT ON COLUMN sessions.options IS 'The number of the greeting, the author''s note, and whether it began blank; null if nothing was chosen.';

-- A delivery may now be of a room, and may outlive its talk. The words of `kind` stay the same, because the previous
-- version takes any other for an ending.
ALTER TABLE webhook_deliveries
    DROP CONSTRAINT webhook_deliveries_session_id_fkey,
    ADD COLUMN change text,
    ADD COLUMN in_room boolean NOT NULL DEFAULT false,
    ADD COLUMN world text,
    ADD COLUMN line_id uuid;
COMMENT ON TABLE webhooks IS 'Addresses that are told what happens in chats and rooms.';
COMMENT ON COLUMN webhook_deliveries.session_id IS 'Of which chat or room.';
COMMENT ON COLUMN webhook_deliveries.change IS 'Null, changed or deleted. An ending that is deleted stands for the whole talk.';
COMMENT ON COLUMN webhook_deliveries.in_room IS 'It happened in a room.';
COMMENT ON COLUMN webhook_deliveries.world IS 'Slug of the world, for what is gone when it is sent.';
COMMENT ON COLUMN webhook_deliveries.line_id IS 'Id of the line, for one that is gone when it is sent.';
