//! Playthroughs and their saves.

pub(crate) mod loading;
pub(crate) mod saving;
pub(crate) mod values;

use super::rooms;
use crate::database::Database;
use crate::decode_fields;
use crate::error::{SqlError, SqlResult};
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use parlor_model::talks::plot::{Playthrough, PlaythroughChange};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{Session, Slug};
use parlor_ports::playthroughs::{
    ListedSave, LoadedSave, NewSave, PlaythroughRefusal, Playthroughs, SaveChoice, SaveContent,
    WorldPlayer,
};
use parlor_ports::{PortError, PortResult};
use uuid::Uuid;

decode_fields! {
    ListedSave: world, name, saved_at, lines, bytes;
}

statements! {
    /// Changes to one player's playthroughs wait for each other on this row, as branching and taking back do.
    LOCK_PLAYER = "SELECT username FROM accounts WHERE id = $1 FOR NO KEY UPDATE";
    /// A unary `+` keeps SQLite from using an index on that column.
    LOCK_ROOMS = "SELECT", rooms::COLUMNS, "FROM rooms r WHERE", super::fragments::ROOMS_OF_PERSON,
        "AND {|+}r.world = $2 ORDER BY r.id FOR NO KEY UPDATE OF r";
    LOCK_CHATS = "SELECT", super::sessions::COLUMNS, ", {place|seq} FROM sessions WHERE owner = $1 AND world = $2
        ORDER BY {id|seq} FOR UPDATE";

    CHANGED_LINES = "SELECT line FROM room_lines WHERE", super::fragments::IN_ROOM,
        "AND CAST(line -> 'changes' ->> 'revision' AS integer) > 0";

    ANY = "SELECT EXISTS (SELECT 1 FROM playthroughs WHERE world = $1)";
    STATE = "SELECT state FROM playthroughs WHERE owner = $1 AND world = $2";
    STATES = "SELECT world, state FROM playthroughs WHERE owner = $1 ORDER BY world";
    STATES_IN_WORLD = "SELECT state FROM playthroughs WHERE world = $1 ORDER BY changed_at DESC LIMIT $2";
    KEEP_STATE = "INSERT INTO playthroughs (owner, world, changed_at, state) VALUES ($1, $2, now(), $3)
        ON CONFLICT (owner, world) DO UPDATE SET changed_at = excluded.changed_at, state = excluded.state";
    DELETE_STATE = "DELETE FROM playthroughs WHERE owner = $1 AND world = $2";

    SAVES = "SELECT world, name, saved_at, lines, bytes FROM saves WHERE owner = $1 AND ($2 IS NULL OR world = $2)
        ORDER BY saved_at DESC, world, name";
    CONTENT = "SELECT content FROM saves WHERE owner = $1 AND world = $2 AND name = $3";
    DELETE_SAVE = "DELETE FROM saves WHERE owner = $1 AND world = $2 AND name = $3";
}

#[async_trait]
impl Playthroughs for dyn Database {
    async fn has_playthroughs(&self, world: &Slug) -> PortResult<bool> {
        self.one_row("look for playthroughs", query!(ANY, world))
            .await
    }

    async fn playthrough(&self, player: &WorldPlayer) -> PortResult<Playthrough> {
        let found = self
            .row(
                "read a playthrough",
                query!(STATE, player.owner, player.world),
            )
            .await?;
        Ok(found.unwrap_or_default())
    }

    async fn change_playthrough(
        &self,
        player: &WorldPlayer,
        change: &PlaythroughChange,
    ) -> PortResult<Result<Playthrough, PlaythroughRefusal>> {
        let player = player.clone();
        let change = change.clone();
        self.transaction("change a playthrough", move |tx| async move {
            if tx.run(query!(LOCK_PLAYER, player.owner)).await == 0 {
                return Ok(Err(PlaythroughRefusal::NoAccount));
            }

            // The text of a withdrawn fact must not stay in SQLite's files.
            let erases = matches!(change, PlaythroughChange::Withdraw(_));
            let mut playthrough = read_state(&tx, &player).await?;
            if playthrough.apply(change).is_err() {
                return Ok(Err(PlaythroughRefusal::TooManyFacts));
            }
            write_state(&tx, &player, &playthrough, erases).await;
            Ok(Ok(playthrough))
        })
        .await
    }

    async fn save_playthrough(
        &self,
        player: &WorldPlayer,
        save: &NewSave,
    ) -> PortResult<Result<ListedSave, PlaythroughRefusal>> {
        let player = player.clone();
        let save = save.clone();
        self.transaction("save a playthrough", move |tx| async move {
            saving::save(&tx, &player, save).await
        })
        .await
    }

    async fn load_playthrough(
        &self,
        player: &WorldPlayer,
        choice: &SaveChoice,
    ) -> PortResult<Result<LoadedSave, PlaythroughRefusal>> {
        let player = player.clone();
        let choice = choice.clone();
        self.transaction("load a save", move |tx| async move {
            loading::load(&tx, &player, &choice).await
        })
        .await
    }

    async fn saves(&self, owner: Uuid, world: Option<&Slug>) -> PortResult<Vec<ListedSave>> {
        self.rows("list saves", query!(SAVES, owner, world)).await
    }

    async fn save_content(
        &self,
        player: &WorldPlayer,
        name: &str,
    ) -> PortResult<Option<SaveContent>> {
        let find = query!(CONTENT, player.owner, player.world, name);
        let json: Option<String> = self.row("read a save", find).await?;
        json.as_deref()
            .map(serde_json::from_str)
            .transpose()
            .map_err(|error| PortError::terminal("can't read a save", error))
    }

    async fn delete_save(&self, player: &WorldPlayer, name: &str) -> PortResult<bool> {
        let delete = query!(DELETE_SAVE, player.owner, player.world, name).erasing();
        self.changed_any_row("delete a save", delete).await
    }

    async fn playthroughs_in(&self, world: &Slug, limit: u32) -> PortResult<Vec<Playthrough>> {
        self.rows(
            "list a world's playthroughs",
            query!(STATES_IN_WORLD, world, limit),
        )
        .await
    }

    async fn playthroughs_of(&self, owner: Uuid) -> PortResult<Vec<(Slug, Playthrough)>> {
        self.rows("list somebody's playthroughs", query!(STATES, owner))
            .await
    }
}

async fn read_state(tx: &SqlTransaction, player: &WorldPlayer) -> SqlResult<Playthrough> {
    let found = tx.row(query!(STATE, player.owner, player.world)).await?;
    Ok(found.unwrap_or_default())
}

/// Stores a playthrough. With `erases_deleted`, SQLite also erases the old state from its files. An empty playthrough
/// gets no row, so that answers in a world without any playthrough don't have to look for one.
async fn write_state(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    playthrough: &Playthrough,
    erases_deleted: bool,
) {
    let write = if *playthrough == Playthrough::default() {
        query!(DELETE_STATE, player.owner, player.world)
    } else {
        query!(KEEP_STATE, player.owner, player.world, AsJson(playthrough))
    };
    tx.run(write.erasing_if(erases_deleted)).await;
}

async fn read_content(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    name: &str,
) -> SqlResult<Option<SaveContent>> {
    let json: Option<String> = tx
        .row(query!(CONTENT, player.owner, player.world, name))
        .await?;
    json.as_deref()
        .map(serde_json::from_str)
        .transpose()
        .map_err(SqlError::unreadable)
}

/// A player's talks in a world, which nobody else can change until the transaction ends.
struct LockedTalks {
    username: String,
    /// Oldest first.
    chats: Vec<Session>,
    /// The rooms that never had another person, oldest first.
    own_rooms: Vec<Talk>,
    shared_rooms: Vec<Talk>,
}

impl LockedTalks {
    /// Locks the player and their talks in the world. Returns `None` if the account is gone.
    async fn lock(tx: &SqlTransaction, player: &WorldPlayer) -> SqlResult<Option<Self>> {
        let Some(username) = tx.row(query!(LOCK_PLAYER, player.owner)).await? else {
            return Ok(None);
        };

        let mut rooms: Vec<Talk> = tx
            .rows(query!(LOCK_ROOMS, player.owner, player.world))
            .await?;
        rooms.sort_by_key(|room| room.created_at);
        let (own_rooms, shared_rooms) = rooms
            .into_iter()
            .partition(|room| room.has_had_only_person(player.owner));

        // The chats are locked in id order, so they are sorted by their position afterwards.
        let mut chats: Vec<(Session, u64)> = tx
            .rows(query!(LOCK_CHATS, player.owner, player.world))
            .await?;
        chats.sort_by_key(|(_, position)| *position);

        Ok(Some(Self {
            username,
            chats: chats.into_iter().map(|(chat, _)| chat).collect(),
            own_rooms,
            shared_rooms,
        }))
    }

    /// The lines in rooms with other people that were edited, regenerated or deleted.
    async fn changed_shared_lines(&self, tx: &SqlTransaction) -> SqlResult<Vec<TalkLine>> {
        let mut lines = Vec::new();
        for room in &self.shared_rooms {
            lines.extend(tx.rows::<TalkLine>(query!(CHANGED_LINES, room.id)).await?);
        }
        Ok(lines)
    }
}
