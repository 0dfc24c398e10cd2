//! People's personas.

use super::room_commit::RoomRevision;
use crate::database::Database;
use crate::decode_fields;
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use parlor_model::talks::persona::{PERSONAS_MAX, Persona};
use parlor_model::talks::talk::{PERSON_SEAT, Talk};
use parlor_model::text::nameless::NAMELESS;
use parlor_ports::PortResult;
use parlor_ports::personas::PersonaStore;
use uuid::Uuid;

const COLUMNS: &str = "id, owner, name, description, picture IS NOT NULL, is_default";

decode_fields! {
    Persona: id, owner, name, description, has_picture, is_default;
}

statements! {
    /// Makes changes to one account's personas run one at a time, so that two additions can't both pass the limit.
    LOCK_OWNER = "SELECT 1 FROM accounts WHERE id = $1 FOR NO KEY UPDATE";
    ADD = "INSERT INTO personas (owner, id, name, description) SELECT id, $2, $3, $4 FROM accounts
        WHERE id = $1 AND (SELECT count(*) FROM personas WHERE owner = $1) < $5";
    CHANGE = "UPDATE personas SET name = $3, description = $4 WHERE owner = $1 AND id = $2";
    SET_PICTURE = "UPDATE personas SET picture = $3 WHERE owner = $1 AND id = $2";
    /// Sets the flag of the persona $2 to $3. If $3 is true, the previous default loses its flag.
    SET_DEFAULT = "UPDATE personas SET is_default = (id = $2 AND $3) WHERE owner = $1 AND (id = $2 OR (is_default AND $3))";
    DELETE = "DELETE FROM personas WHERE owner = $1 AND id = $2";
    /// The chats with the persona $2. Locks in id order, like every statement that locks several rooms.
    LOCK_CHATS = "SELECT", super::rooms::COLUMNS, "FROM rooms r WHERE owner = $1 AND character IS NOT NULL
        AND {state -> 'personas' -> '2' ->> 'id'|state ->> '$.personas.2.id'} = $2 ORDER BY r.id FOR NO KEY UPDATE OF r";

    FIND = "SELECT", COLUMNS, "FROM personas WHERE owner = $1 AND id = $2";
    FIND_DEFAULT = "SELECT", COLUMNS, "FROM personas WHERE owner = $1 AND is_default";
    LIST = "SELECT", COLUMNS, "FROM personas WHERE owner = $1 ORDER BY lower(name), id";
    PICTURE = "SELECT picture FROM personas WHERE owner = $1 AND id = $2 AND picture IS NOT NULL";
}

#[async_trait]
impl PersonaStore for dyn Database {
    async fn add_persona(&self, persona: &Persona) -> PortResult<bool> {
        let Persona {
            id,
            owner,
            name,
            description,
            ..
        } = persona;
        let lock = query!(LOCK_OWNER, owner);
        let add = query!(ADD, owner, id, name, description, PERSONAS_MAX);
        self.transaction("add a persona", move |tx| async move {
            tx.run(lock).await;
            Ok(tx.run(add).await > 0)
        })
        .await
    }

    async fn change_persona(&self, persona: &Persona) -> PortResult<bool> {
        let Persona {
            id,
            owner,
            name,
            description,
            ..
        } = persona;
        let change = query!(CHANGE, owner, id, name, description).erasing();
        let (owner, id, name) = (*owner, *id, name.clone());

        self.transaction("change a persona", move |tx| async move {
            rename_in_chats(&tx, owner, id, Some(&name)).await?;
            Ok(tx.run(change).await > 0)
        })
        .await
    }

    async fn set_persona_picture(
        &self,
        owner: Uuid,
        id: Uuid,
        picture: Option<Vec<u8>>,
    ) -> PortResult<bool> {
        let set = query!(SET_PICTURE, owner, id, picture).erasing();
        self.changed_any_row("store the picture of a persona", set)
            .await
    }

    async fn set_default_persona(&self, owner: Uuid, id: Uuid, is_default: bool) -> PortResult<()> {
        let steps = vec![
            query!(LOCK_OWNER, owner),
            query!(SET_DEFAULT, owner, id, is_default),
        ];
        self.atomically("choose a default persona", steps)
            .await
            .map(drop)
    }

    async fn default_persona(&self, owner: Uuid) -> PortResult<Option<Persona>> {
        self.row("read a default persona", query!(FIND_DEFAULT, owner))
            .await
    }

    async fn delete_persona(&self, owner: Uuid, id: Uuid) -> PortResult<bool> {
        self.transaction("delete a persona", move |tx| async move {
            rename_in_chats(&tx, owner, id, None).await?;
            Ok(tx.run(query!(DELETE, owner, id).erasing()).await > 0)
        })
        .await
    }

    async fn persona(&self, owner: Uuid, id: Uuid) -> PortResult<Option<Persona>> {
        self.row("read a persona", query!(FIND, owner, id)).await
    }

    async fn personas(&self, owner: Uuid) -> PortResult<Vec<Persona>> {
        self.rows("list somebody's personas", query!(LIST, owner))
            .await
    }

    async fn persona_picture(&self, owner: Uuid, id: Uuid) -> PortResult<Option<Vec<u8>>> {
        let find = query!(PICTURE, owner, id);
        self.row("read the picture of a persona", find).await
    }
}

/// Gives the owner this name in all chats in which they play the persona `id`. Without a name, they are themselves again.
async fn rename_in_chats(
    tx: &SqlTransaction,
    owner: Uuid,
    id: Uuid,
    name: Option<&str>,
) -> SqlResult<()> {
    let chats: Vec<Talk> = tx.rows(query!(LOCK_CHATS, owner, id.to_string())).await?;

    for mut chat in chats {
        if name.is_none() {
            chat.state.personas.clear();
        }
        chat.rename(PERSON_SEAT, name.unwrap_or(NAMELESS).into());
        chat.revision += 1;
        RoomRevision::new(&chat, &chat.members, &[]).write(tx).await;
    }

    Ok(())
}
