-- Rooms of several people and characters, and who has searched what people said.

-- Updated with every line: room in the page, and no index on what changes, keep those updates heap-only.
CREATE TABLE rooms (
    id         uuid PRIMARY KEY,
    world      text NOT NULL,
    owner      uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    revision   bigint NOT NULL,
    created_at timestamptz NOT NULL,
    updated_at timestamptz NOT NULL,
    state      jsonb NOT NULL
) WITH (fillfactor = 50);
COMMENT ON TABLE rooms IS 'Talks of several people and characters.';
COMMENT ON COLUMN rooms.id IS 'Its id.';
COMMENT ON COLUMN rooms.world IS 'Slug of the world.';
COMMENT ON COLUMN rooms.owner IS 'The account that made it.';
COMMENT ON COLUMN rooms.revision IS 'Grows by one with each change: who writes says which one they saw.';
COMMENT ON COLUMN rooms.created_at IS 'When it was made.';
COMMENT ON COLUMN rooms.updated_at IS 'When something was last said.';
COMMENT ON COLUMN rooms.state IS 'Title, digest of the invitation, counts, and the turns that characters are still to take.';
CREATE INDEX rooms_by_owner ON rooms (owner);

CREATE TABLE room_members (
    room_id uuid NOT NULL REFERENCES rooms (id) ON DELETE CASCADE,
    seat    bigint NOT NULL,
    account uuid REFERENCES accounts (id) ON DELETE CASCADE,
    member  jsonb NOT NULL,
    PRIMARY KEY (room_id, seat)
);
COMMENT ON TABLE room_members IS 'Everybody who has or had a part in a room.';
COMMENT ON COLUMN room_members.room_id IS 'The room.';
COMMENT ON COLUMN room_members.seat IS 'By which its lines name them.';
COMMENT ON COLUMN room_members.account IS 'Of a person; null for a character.';
COMMENT ON COLUMN room_members.member IS 'Name, character, standing, and the processes that hold their connections.';
CREATE INDEX room_members_by_account ON room_members (account) WHERE account IS NOT NULL;

CREATE FUNCTION room_member_is_gone() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE rooms SET revision = revision + 1 WHERE id = old.room_id;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION room_member_is_gone IS 'Lets whoever holds a room in memory find that somebody''s account is gone.';
CREATE TRIGGER room_member_is_gone AFTER DELETE ON room_members FOR EACH ROW EXECUTE FUNCTION room_member_is_gone();

CREATE TABLE room_lines (
    room_id    uuid NOT NULL REFERENCES rooms (id) ON DELETE CASCADE,
    line_order bigint NOT NULL,
    id         uuid NOT NULL,
    account    uuid REFERENCES accounts (id) ON DELETE CASCADE,
    line       jsonb NOT NULL,
    PRIMARY KEY (room_id, line_order),
    UNIQUE (room_id, id)
);
COMMENT ON TABLE room_lines IS 'What is said in rooms, and passed on from them.';
COMMENT ON COLUMN room_lines.room_id IS 'The room.';
COMMENT ON COLUMN room_lines.line_order IS '1..n over the lines of the room.';
COMMENT ON COLUMN room_lines.id IS 'Its id.';
COMMENT ON COLUMN room_lines.account IS 'The person who said it, or because of whom it was said.';
COMMENT ON COLUMN room_lines.line IS 'Words, time, and the seats of its speaker and its audience.';
CREATE INDEX room_lines_by_account ON room_lines (account);

CREATE TABLE room_hosts (
    id          uuid PRIMARY KEY,
    alive_until timestamptz NOT NULL
);
COMMENT ON TABLE room_hosts IS 'Processes that hold connections to rooms.';
COMMENT ON COLUMN room_hosts.id IS 'Made at the start of the process.';
COMMENT ON COLUMN room_hosts.alive_until IS 'From then on its people count as away, unless it is renewed.';

CREATE TABLE private_searches (
    at       timestamptz NOT NULL,
    searcher text NOT NULL,
    world    text NOT NULL
);
COMMENT ON TABLE private_searches IS 'Who has searched what people said.';
COMMENT ON COLUMN private_searches.at IS 'When.';
COMMENT ON COLUMN private_searches.searcher IS 'The id of an administrator''s account, or the command.';
COMMENT ON COLUMN private_searches.world IS 'Slug of the world.';
