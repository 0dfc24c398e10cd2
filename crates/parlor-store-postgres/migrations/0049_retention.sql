-- Retention and archives, moves that are stored once, and names that people chose. Nothing is deleted here.

-- Tables are locked in the order in which running servers write them.
CREATE INDEX posts_all_by_age ON posts (world, created_at);
CREATE INDEX moves_by_age ON moves (world, sent_at);
CREATE INDEX travellers_by_move ON travellers (move);
CREATE INDEX conversations_by_age ON conversations (world, created_at, id) WHERE status = 'CLOSED';
CREATE INDEX happenings_by_age ON happenings (world, logged_at);

ALTER TABLE happenings ADD COLUMN move uuid, ADD COLUMN is_arrival boolean;
COMMENT ON COLUMN happenings.move IS 'The move, in place of its copy in moved.';
COMMENT ON COLUMN happenings.is_arrival IS 'True: the move arrived. False: it set out.';

-- The store is new where this very connection made its first tables, and nothing is in them.
ALTER TABLE identity ADD COLUMN predates_retention boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN identity.predates_retention IS 'The store was made by a program that kept everything.';
UPDATE identity SET predates_retention = false
WHERE (SELECT min(installed_on) FROM _sqlx_migrations)
        >= (SELECT backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid())
    AND NOT EXISTS (SELECT FROM accounts) AND NOT EXISTS (SELECT FROM conversations) AND NOT EXISTS (SELECT FROM moves);

ALTER TABLE accounts ADD COLUMN name_is_chosen boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN accounts.name_is_chosen IS 'They set their name themselves, so no issuer changes it.';

COMMENT ON TABLE messages IS 'Everything said, one partition a month (UTC). Old months leave by retention or parlor archive.';

CREATE TABLE removed_months (
    world    text NOT NULL,
    kind     text NOT NULL,
    month    text NOT NULL,
    removed  bigint NOT NULL,
    archived bigint NOT NULL,
    PRIMARY KEY (world, kind, month)
);
COMMENT ON TABLE removed_months IS 'How much is out of the store.';
COMMENT ON COLUMN removed_months.world IS 'The world''s slug.';
COMMENT ON COLUMN removed_months.kind IS 'conversations, posts, moves or happenings.';
COMMENT ON COLUMN removed_months.month IS 'Written as 2026-01.';
COMMENT ON COLUMN removed_months.removed IS 'Archived or expired.';
COMMENT ON COLUMN removed_months.archived IS 'Those among them that are in archives.';

CREATE TABLE removed_moves (
    run     uuid NOT NULL,
    made_by text NOT NULL,
    moves   bigint NOT NULL,
    PRIMARY KEY (run, made_by)
);
COMMENT ON TABLE removed_moves IS 'Moves that are out of the store, and still count for their run.';
COMMENT ON COLUMN removed_moves.run IS 'The run.';
COMMENT ON COLUMN removed_moves.made_by IS 'As moves.made_by.';
COMMENT ON COLUMN removed_moves.moves IS 'How many.';

CREATE TABLE archived_ids (
    id    uuid NOT NULL,
    world text NOT NULL,
    month text NOT NULL,
    PRIMARY KEY (id)
);
COMMENT ON TABLE archived_ids IS 'Conversations and posts that are in archives.';
COMMENT ON COLUMN archived_ids.id IS 'Of the conversation or post.';
COMMENT ON COLUMN archived_ids.world IS 'The world''s slug.';
COMMENT ON COLUMN archived_ids.month IS 'Written as 2026-01.';

CREATE TABLE size_samples (
    at             timestamptz NOT NULL,
    bytes          bigint NOT NULL,
    capacity_bytes bigint,
    PRIMARY KEY (at)
);
COMMENT ON TABLE size_samples IS 'The size of the store over the last day.';
COMMENT ON COLUMN size_samples.at IS 'When it was measured.';
COMMENT ON COLUMN size_samples.bytes IS 'Of tables and indexes.';
COMMENT ON COLUMN size_samples.capacity_bytes IS 'The room that its operator has given it.';

-- As write_arrivals, which the previous version still calls, but the log names each move instead of copying it.
CREATE FUNCTION write_travel(
    of_world text, of_run uuid,
    arrive_ids uuid[], arrive_ats text[], arrive_places bigint[],
    move_ids uuid[], move_froms text[], move_tos text[], move_bys text[], move_scenes text[],
    move_ats timestamptz[], move_whos text[], move_datas text[], move_places bigint[],
    goers text[], goer_moves bigint[], goer_tireds bigint[], goer_seats bigint[],
    limited text[], newcomers bigint[], rooms bigint[],
    bundle_due timestamptz, bundle_size bigint, bundle_rows text, written_at timestamptz,
    emptied bigint[], cleared uuid[]
) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    coming     bigint;
    comers     text[];
    comer_ids  uuid[];
    comer_ats  timestamptz[];
    leaving    bigint;
    logged     xid8;
    base       bigint;
    taken      text[];
    seats      text[] := '{}';
BEGIN
    FOR n IN 1 .. cardinality(limited) LOOP
        taken := take_seats(of_world, of_run, limited[n], newcomers[n], rooms[n]);
        IF taken IS NULL THEN
            RETURN NULL;
        END IF;
        seats := seats || taken;
    END LOOP;
    SELECT count(DISTINCT m.id), array_agg(c.character) FILTER (WHERE c.character IS NOT NULL),
        array_agg(m.id) FILTER (WHERE c.character IS NOT NULL),
        array_agg(m.at) FILTER (WHERE c.character IS NOT NULL)
    INTO coming, comers, comer_ids, comer_ats
    FROM (
        SELECT m.id, u.at::timestamptz AS at, coalesce(m.who, ARRAY(
            SELECT c ->> 'slug' FROM jsonb_array_elements(m.data::jsonb -> 'characters') c)) AS who
        FROM unnest(arrive_ids, arrive_ats) AS u (id, at) JOIN moves m ON m.id = u.id
        WHERE m.id = ANY (arrive_ids) AND m.state = 'sent' AND (m.run = of_run) IS TRUE
        ORDER BY m.id FOR NO KEY UPDATE OF m
    ) m LEFT JOIN LATERAL unnest(m.who) AS c (character) ON true;
    -- The rows of what arrives are locked now, so nobody else sends its groups on meanwhile.
    IF coming <> cardinality(arrive_ids) OR EXISTS (SELECT FROM moves m WHERE m.id = ANY (move_ids)) THEN
        RETURN NULL;
    END IF;
    SELECT count(*) FILTER (WHERE l.leaves), max(l.xact::text::bigint)::text::xid8 INTO leaving, logged
    FROM (
        SELECT w.xact, g.move IS NOT NULL AND w.place = move_froms[g.move]
            AND (w.state = 'arrived' OR w.move = ANY (arrive_ids)) AS leaves
        FROM (SELECT character, max(move) AS move FROM (
                SELECT u.character, u.move FROM unnest(goers, goer_moves) AS u (character, move)
                UNION ALL SELECT u.character, NULL FROM unnest(comers) AS u (character)
            ) named GROUP BY character) g
        JOIN whereabouts w ON w.world = of_world AND w.character = g.character
        WHERE w.character = ANY (goers || comers) AND w.run = of_run
        ORDER BY w.character FOR NO KEY UPDATE OF w
    ) l;
    IF leaving <> cardinality(goers) OR of_run IS DISTINCT FROM
        (SELECT r.id FROM journey_runs r WHERE r.world = of_world ORDER BY r.number DESC LIMIT 1) THEN
        RETURN NULL;
    END IF;
    logged := GREATEST(pg_current_xact_id(), logged);
    base := nextval('change_batches') * 65536;
    WITH received AS (
        UPDATE moves m SET state = 'arrived', arrived_at = u.at::timestamptz
        FROM unnest(arrive_ids, arrive_ats, arrive_places) AS u (id, at, place)
        WHERE m.id = u.id AND m.id = ANY (arrive_ids)
        RETURNING u.place, m.id
    ), made AS (
        INSERT INTO moves (id, world, run, from_place, to_place, state, made_by, scene, sent_at, who, data)
        SELECT u.id, of_world, of_run, u.come, u.go, 'sent', u.made_by, u.scene, u.at, u.who::text[], u.data
        FROM unnest(move_ids, move_froms, move_tos, move_bys, move_scenes, move_ats, move_whos, move_datas)
            AS u (id, come, go, made_by, scene, at, who, data)
    )
    INSERT INTO happenings (xact, seq, world, what, carried, logged_at, move, is_arrival)
    SELECT logged, base + c.place, of_world, 'moved', 0, written_at, c.id, c.is_arrival FROM (
        SELECT place, id, true AS is_arrival FROM received
        UNION ALL SELECT place, id, false FROM unnest(move_places, move_ids) AS u (place, id)
    ) c;
    WITH gone AS (
        UPDATE whereabouts w SET
            place = CASE WHEN g.move IS NULL THEN w.place ELSE move_tos[g.move] END,
            state = CASE WHEN g.move IS NULL THEN 'arrived' ELSE 'sent' END,
            move = CASE WHEN g.move IS NULL THEN w.move ELSE move_ids[g.move] END,
            moves = w.moves + (g.move IS NOT NULL)::int,
            tired = coalesce(g.tired, w.tired),
            since = CASE WHEN g.move IS NULL THEN g.at ELSE move_ats[g.move] END,
            seat = CASE WHEN g.move IS NULL THEN w.seat ELSE seats[g.seat] END,
            xact = logged
        FROM (
            SELECT u.character, u.move, u.tired, u.seat, NULL::uuid AS came, NULL::timestamptz AS at
            FROM unnest(goers, goer_moves, goer_tireds, goer_seats) AS u (character, move, tired, seat)
            UNION ALL
            SELECT u.character, NULL, NULL, NULL, u.came, u.at
            FROM unnest(comers, comer_ids, comer_ats) AS u (character, came, at)
            WHERE u.character <> ALL (goers)
        ) g
        WHERE w.world = of_world AND w.character = g.character AND w.character = ANY (goers || comers)
            AND w.run = of_run AND (g.move IS NOT NULL OR (w.move = g.came AND w.state = 'sent'))
        RETURNING w.character, w.moves, w.move, g.move IS NOT NULL AS leaves
    )
    INSERT INTO travellers (run, character, nth, move)
    SELECT of_run, gone.character, gone.moves, gone.move FROM gone WHERE gone.leaves;
    IF bundle_size > 0 THEN
        INSERT INTO outbox_bundles (id, world, due_at, taken_at, size, rows)
        VALUES (base, of_world, bundle_due, written_at, bundle_size, bundle_rows);
    END IF;
    IF cardinality(emptied) > 0 THEN
        DELETE FROM outbox_bundles b WHERE b.id = ANY (emptied);
    END IF;
    IF cardinality(cleared) > 0 THEN
        DELETE FROM outbox o WHERE o.id = ANY (cleared) AND NOT o.parked;
    END IF;
    RETURN base;
END
$$;
COMMENT ON FUNCTION write_travel IS 'Writes arrivals of one run and the moves that they lead to, under one guard.';
