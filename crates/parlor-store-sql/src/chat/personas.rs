//! People's personas.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::AsJson;
use crate::query::{Query, query};
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::talks::persona::{PERSONAS_MAX, Persona};
use parlor_model::talks::talk_options::{PersonaChoice, TalkChange};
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
    /// Patches the options of the chats with the persona $2. Locks in id order, like every statement that locks several
    /// sessions.
    CHANGE_IN_CHATS = "UPDATE sessions SET options = {options || $3|json_patch(options, $3)} WHERE id IN (
        SELECT id FROM sessions WHERE owner = $1 AND options -> 'persona' ->> 'id' = $2 {ORDER BY id|} FOR UPDATE)";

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
        let rename = change_in_chats(*owner, *id, PersonaChoice::As(persona.to_chosen()));
        let change = query!(CHANGE, owner, id, name, description).erasing();
        // The result is that of the last query, which tells whether the persona exists.
        self.atomically("change a persona", vec![rename, change])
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
        let remove_from_chats = change_in_chats(owner, id, PersonaChoice::Themselves);
        let delete = query!(DELETE, owner, id).erasing();
        self.atomically("delete a persona", vec![remove_from_chats, delete])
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

/// Builds the query that puts `choice` in place of the persona `id` in all chats that use it.
fn change_in_chats(owner: Uuid, id: Uuid, choice: PersonaChoice) -> Query {
    let change = TalkChange {
        persona: Some(choice),
        ..TalkChange::default()
    };
    query!(CHANGE_IN_CHATS, owner, id.to_string(), AsJson(&change))
}
