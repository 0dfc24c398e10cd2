//! Guests.

use super::fragments::ROOMS_OF_PERSON;
use super::person_usage::{ADD_TO_MEMORY, ADD_TO_PARTS, ADD_TO_TOTALS};
use super::rooms;
use crate::database::Database;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::{Statement, statements};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::people::account::Account;
use parlor_ports::PortResult;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::guests::{GUEST_LINES_MAX, GuestSpending, Guests};

statements! {
    KEEPS_GUESTS_OUT = "SELECT predates_guests FROM identity";
    /// The password hash `!` matches no password. On PostgreSQL, guests who arrive at once may exceed the limit $4
    /// slightly.
    ADD_ACCOUNT = "INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at)
        SELECT $1, $2, $2, $2, false, 0, '!', $3 WHERE (SELECT count(*) FROM guests WHERE NOT unlimited) < $4";
    ADD = "INSERT INTO guests (account, seen_at) VALUES ($1, $2)";
    LINES = "SELECT {cardinality|json_array_length}(lines) FROM guests WHERE account = $1";
    LIFT_LIMIT = "UPDATE guests SET unlimited = true WHERE account = $1";
    IS_UNLIMITED = "SELECT unlimited FROM guests WHERE account = $1";
    /// Adds the key $4 to the guest's list of lines. Changes no row if the key is new and the list already has $3 keys.
    /// A key that is listed already is not counted again, and the list of an unlimited guest doesn't grow.
    SPEND_LINE = "UPDATE guests SET seen_at = $2,
        lines = CASE WHEN unlimited THEN lines ELSE array_append(array_remove(lines, $4::uuid), $4::uuid) END
        WHERE account = $1 AND ($4::uuid = ANY (lines) OR cardinality(lines) < $3)"
        => sqlite: "UPDATE guests SET seen_at = $2,
        lines = iif(unlimited OR instr(lines, $4), lines, json_insert(lines, '$[#]', $4))
        WHERE account = $1 AND (instr(lines, $4) OR json_array_length(lines) < $3)";
    SPEND_ANSWER = "UPDATE guests SET seen_at = $2, answers = answers + CASE WHEN unlimited THEN 0 ELSE 1 END
        WHERE account = $1 AND answers < $3";
    SILENT = "SELECT account FROM guests WHERE seen_at < $1 AND NOT unlimited LIMIT $2";
    LOCK = "SELECT 1 FROM guests WHERE account = $1 FOR UPDATE";
    REGISTER = "UPDATE accounts SET username = $2, folded = $3, name = $4, password = $5 WHERE id = $1";
    REMOVE = "DELETE FROM guests WHERE account = $1";

    /// The rooms stay locked, so no line is added to them meanwhile.
    MOVE_ROOMS = "UPDATE rooms AS r SET revision = revision + 1, owner = CASE WHEN owner = $1 THEN $2 ELSE owner END
        WHERE", ROOMS_OF_PERSON;
    MOVE_SESSIONS = "UPDATE sessions SET owner = $2, username = $3 WHERE owner = $1";
    MOVE_SEATS = "UPDATE room_members SET account = $2,
        member = {jsonb_set(member, '{account}', $3)|json_set(member, '$.account', json($3))} WHERE account = $1";
    MOVE_ROOM_LINES = "UPDATE room_lines SET account = $2,
        line = {jsonb_set(line, '{account}', $3)|json_set(line, '$.account', json($3))} WHERE account = $1";
    /// This and the next three skip the rows for which the account $2 already has one of its own.
    MOVE_MEMORIES = "UPDATE memories AS m SET owner = $2 WHERE owner = $1
        AND NOT EXISTS (SELECT 1 FROM memories WHERE owner = $2 AND world = m.world AND character = m.character)";
    MOVE_MARKS = "UPDATE notebook_marks AS m SET owner = $2 WHERE owner = $1 AND NOT EXISTS (
        SELECT 1 FROM notebook_marks WHERE owner = $2 AND world = m.world AND character = m.character AND key = m.key)";
    /// What the guest has had forgotten in the common notebook must not reach the talks of the account. So each of the
    /// guest's talks that is not separate gets a mark of its own, and the common one, whose key is $2, is deleted.
    CLEAR_EACH_TALK = "INSERT INTO notebook_marks AS n (owner, world, character, key, talk, at, hides_line, is_pinned)
        SELECT m.owner, m.world, m.character, t.id, t.id, m.at, false, false FROM notebook_marks m, (
            SELECT id, world FROM sessions
            WHERE owner = $1 AND ({(options ->> 'is_separate')::boolean|options ->> 'is_separate'}) IS NOT TRUE
            UNION ALL SELECT r.id, r.world FROM rooms r WHERE", ROOMS_OF_PERSON, "AND r.state -> 'options' ->> 'is_separate' IS NULL
        ) t WHERE m.owner = $1 AND m.key = $2 AND t.world = m.world
        ON CONFLICT (owner, world, character, key) DO UPDATE SET at = greatest(n.at, excluded.at)";
    DROP_COMMON_CLEARING = "DELETE FROM notebook_marks WHERE owner = $1 AND key = $2";
    MOVE_PLAYTHROUGHS = "UPDATE playthroughs AS p SET owner = $2 WHERE owner = $1
        AND NOT EXISTS (SELECT 1 FROM playthroughs WHERE owner = $2 AND world = p.world)";
    MOVE_SAVES = "UPDATE saves AS s SET owner = $2 WHERE owner = $1
        AND NOT EXISTS (SELECT 1 FROM saves WHERE owner = $2 AND world = s.world AND name = s.name)";
    /// For the saves that are left because the account has one of the same name.
    RENAME_SAVES = "UPDATE saves AS s SET name = name || ' (guest)' WHERE owner = $1 AND owner <> $2
        AND NOT EXISTS (SELECT 1 FROM saves WHERE owner = $1 AND world = s.world AND name = s.name || ' (guest)')";
    MOVE_RECALLS = "UPDATE answer_recalls SET owner = $2 WHERE owner = $1";
    MOVE_PAYERS = "UPDATE conversation_payers SET account = $2 WHERE account = $1";
    COPY_NO_GOSSIP = "UPDATE accounts SET gossip = false WHERE id = $2 AND (SELECT NOT gossip FROM accounts WHERE id = $1)";
    COPY_CARE = "INSERT INTO care_stretches SELECT $2, ends_at, stretch FROM care_stretches WHERE account = $1
        ON CONFLICT (account) DO UPDATE SET ends_at = excluded.ends_at, stretch = excluded.stretch";
    COPY_USAGE = "INSERT INTO person_usage AS u SELECT $2, day, model, calls, tokens_in, tokens_out, cost_micros
        FROM person_usage WHERE account = $1 FOR UPDATE", ADD_TO_TOTALS;
    CLEAR_USAGE = "DELETE FROM person_usage WHERE account = $1 AND account <> $2";
    COPY_TOKEN_PARTS = "INSERT INTO person_token_parts AS p SELECT $2, day, model, cached, cache_written, reasoning
        FROM person_token_parts WHERE account = $1 FOR UPDATE", ADD_TO_PARTS;
    CLEAR_TOKEN_PARTS = "DELETE FROM person_token_parts WHERE account = $1 AND account <> $2";
    COPY_MEMORY_USAGE = "INSERT INTO person_memory_usage AS m SELECT $2, day, model, tokens, cost_micros
        FROM person_memory_usage WHERE account = $1 FOR UPDATE", ADD_TO_MEMORY;
    CLEAR_MEMORY_USAGE = "DELETE FROM person_memory_usage WHERE account = $1 AND account <> $2";
}

/// The statements that move the rest of the guest $1 to the account $2, once the talks have moved. $3 is $2 as JSON.
/// `MOVE_SAVES` runs a second time for the saves that had to be renamed.
static HAND_OVER: &[&Statement] = &[
    &MOVE_SEATS,
    &MOVE_ROOM_LINES,
    &MOVE_MEMORIES,
    &MOVE_MARKS,
    &MOVE_PLAYTHROUGHS,
    &MOVE_SAVES,
    &RENAME_SAVES,
    &MOVE_SAVES,
    &MOVE_RECALLS,
    &MOVE_PAYERS,
    &COPY_NO_GOSSIP,
    &COPY_CARE,
    &COPY_USAGE,
    &CLEAR_USAGE,
    &COPY_TOKEN_PARTS,
    &CLEAR_TOKEN_PARTS,
    &COPY_MEMORY_USAGE,
    &CLEAR_MEMORY_USAGE,
];

#[async_trait]
impl Guests for dyn Database {
    async fn keeps_guests_out(&self) -> PortResult<bool> {
        let keeps_guests_out = self
            .row("read whether guests are kept out", query!(KEEPS_GUESTS_OUT))
            .await?;
        Ok(keeps_guests_out.unwrap_or(true))
    }

    async fn add_guest(&self, account: &Account, guests_max: u32) -> PortResult<bool> {
        let add_account = query!(
            ADD_ACCOUNT,
            account.id,
            account.username.folded(),
            account.created_at,
            guests_max
        );
        let add_guest = query!(ADD, account.id, account.created_at);
        self.transaction("add a guest", move |tx| async move {
            if tx.run(add_account).await == 0 {
                // There are `guests_max` guests already.
                return Ok(false);
            }
            Ok(tx.run(add_guest).await > 0)
        })
        .await
    }

    async fn lift_guest_limit(&self, guest: AccountId) -> PortResult<()> {
        let lift = query!(LIFT_LIMIT, guest);
        self.changed_any_row("lift a guest's limit", lift)
            .await
            .map(drop)
    }

    async fn is_unlimited_guest(&self, guest: AccountId) -> PortResult<bool> {
        let is_unlimited = self
            .row("read a guest's limit", query!(IS_UNLIMITED, guest))
            .await?;
        Ok(is_unlimited.unwrap_or(false))
    }

    async fn guest_lines(&self, guest: AccountId) -> PortResult<Option<u32>> {
        let find = query!(LINES, guest);
        self.row("read a guest", find).await
    }

    async fn spend_as_guest(
        &self,
        guest: AccountId,
        spending: GuestSpending,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let spend = match spending {
            GuestSpending::Line(key) => {
                query!(SPEND_LINE, guest, now, GUEST_LINES_MAX, key.to_string())
            }
            GuestSpending::Answer => query!(SPEND_ANSWER, guest, now, GUEST_LINES_MAX),
        };
        self.changed_any_row("count what a guest says", spend).await
    }

    async fn register_guest(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        let id = account.id;
        let register = query!(
            REGISTER,
            id,
            account.username,
            account.username.folded(),
            account.name,
            password
        );
        // The owner stays the same, so this only changes the username in the sessions.
        let rename_sessions = query!(MOVE_SESSIONS, id, id, account.username);
        self.transaction("give a guest an account", move |tx| async move {
            let is_guest = tx.run(query!(LOCK, id)).await > 0;
            if !is_guest {
                return Ok(CreateResult::Taken);
            }
            let is_username_taken = tx.run(register.ignoring_duplicate()).await == 0;
            if is_username_taken {
                return Ok(CreateResult::Taken);
            }

            tx.run(query!(REMOVE, id)).await;
            tx.run(rename_sessions).await;
            Ok(CreateResult::Created)
        })
        .await
    }

    async fn hand_over_guest(&self, guest: AccountId, to: &Account) -> PortResult<()> {
        let move_sessions = query!(MOVE_SESSIONS, guest, to.id, to.username);
        let account_id = to.id.0;
        self.transaction("transfer a guest's data", move |tx| async move {
            if tx.run(query!(LOCK, guest)).await == 0 {
                return Ok(());
            }
            let common_key = uuid::Uuid::nil();
            tx.run(query!(CLEAR_EACH_TALK, guest, common_key)).await;
            tx.run(query!(DROP_COMMON_CLEARING, guest, common_key))
                .await;

            tx.run(query!(MOVE_ROOMS, guest, account_id)).await;
            rooms::merge_seats(&tx, guest.0, account_id).await?;
            tx.run(move_sessions).await;
            for &statement in HAND_OVER {
                tx.run(query!(*statement, guest, account_id, AsJson(account_id)))
                    .await;
            }
            Ok(())
        })
        .await
    }

    async fn silent_guests(&self, before: DateTime<Utc>, limit: u32) -> PortResult<Vec<AccountId>> {
        let list = query!(SILENT, before, limit);
        self.rows("list silent guests", list).await
    }
}
