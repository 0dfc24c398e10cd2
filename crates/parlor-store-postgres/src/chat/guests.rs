//! Guests.

use super::rooms;
use crate::decode::decode;
use crate::parameter::{bind, query};
use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::Account;
use parlor_ports::PortResult;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::guests::{GUEST_LINES_MAX, GuestSpending, Guests};

/// No password has the hash `!`. Guests who arrive concurrently may exceed the limit slightly.
const ADD_SQL: &str = "
WITH made AS (
    INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at)
    SELECT $1, $2, $2, $2, false, 0, '!', $3 WHERE (SELECT count(*) FROM guests) < $4 RETURNING id)
INSERT INTO guests (account, seen_at) SELECT id, $3 FROM made";
const LINES_SQL: &str = "SELECT cardinality(lines)::bigint FROM guests WHERE account = $1";
const SPEND_LINE_SQL: &str = "
UPDATE guests SET seen_at = $3, lines = array_append(array_remove(lines, $1), $1)
WHERE account = $2 AND ($1 = ANY (lines) OR cardinality(lines) < $4)";
const SPEND_ANSWER_SQL: &str =
    "UPDATE guests SET seen_at = $2, answers = answers + 1 WHERE account = $1 AND answers < $3";
const SILENT_SQL: &str = "SELECT account FROM guests WHERE seen_at < $1 LIMIT $2";
const REGISTER_SQL: &str = "
WITH guest AS (DELETE FROM guests WHERE account = $1 RETURNING account),
talks AS (UPDATE sessions SET username = $2 WHERE owner IN (SELECT account FROM guest))
UPDATE accounts SET username = $2, folded = $3, name = $4, password = $5 WHERE id IN (SELECT account FROM guest)";
/// Moves rooms from account $1 to account $2. All that name $1 stay locked, so no line is added to them meanwhile.
const HAND_OVER_ROOMS_SQL: &str =
    "UPDATE rooms SET revision = revision + 1, owner = CASE WHEN owner = $1 THEN $2 ELSE owner END
     WHERE id IN (SELECT room_id FROM room_members WHERE account = $1)";
/// Moves the other data from account $1 to account $2, whose username is $3.
const HAND_OVER_SQL: &str = "WITH talks AS (UPDATE sessions SET owner = $2, username = $3 WHERE owner = $1),
     refused AS (
         UPDATE accounts SET gossip = false WHERE id = $2 AND (SELECT NOT gossip FROM accounts WHERE id = $1)),
     remembered AS (
         UPDATE memories m SET owner = $2 WHERE owner = $1
             AND NOT EXISTS (SELECT FROM memories WHERE owner = $2 AND world = m.world AND character = m.character)),
     marked AS (
         UPDATE notebook_marks m SET owner = $2 WHERE owner = $1 AND NOT EXISTS (
             SELECT FROM notebook_marks WHERE owner = $2 AND world = m.world AND character = m.character AND key = m.key)),
     cared AS (
         INSERT INTO care_stretches SELECT $2, ends_at, stretch FROM care_stretches WHERE account = $1
         ON CONFLICT (account) DO UPDATE SET ends_at = excluded.ends_at, stretch = excluded.stretch),
     recalled AS (UPDATE answer_recalls SET owner = $2 WHERE owner = $1),
     spent AS (DELETE FROM person_usage WHERE account = $1 RETURNING *),
     added AS (
         INSERT INTO person_usage AS u SELECT $2, day, model, calls, tokens_in, tokens_out, cost_micros FROM spent
         ON CONFLICT (account, day, model) DO UPDATE SET calls = u.calls + excluded.calls,
             tokens_in = u.tokens_in + excluded.tokens_in, tokens_out = u.tokens_out + excluded.tokens_out,
             cost_micros = u.cost_micros + excluded.cost_micros),
     parts AS (DELETE FROM person_token_parts WHERE account = $1 RETURNING *),
     parts_added AS (
         INSERT INTO person_token_parts AS p SELECT $2, day, model, cached, cache_written, reasoning FROM parts
         ON CONFLICT (account, day, model) DO UPDATE SET cached = p.cached + excluded.cached,
             cache_written = p.cache_written + excluded.cache_written, reasoning = p.reasoning + excluded.reasoning),
     started AS (UPDATE conversation_payers SET account = $2 WHERE account = $1),
     lines AS (UPDATE room_lines SET account = $2, line = jsonb_set(line, '{account}', to_jsonb($2::uuid)) WHERE account = $1)
     UPDATE room_members SET account = $2, member = jsonb_set(member, '{account}', to_jsonb($2::uuid)) WHERE account = $1";

#[async_trait]
impl Guests for PostgresStore {
    async fn predates_guests(&self) -> PortResult<bool> {
        let read = query!("SELECT predates_guests FROM identity");
        let found = self.row("can't read how old the store is", read, first);
        Ok(found.await?.unwrap_or(true))
    }

    async fn add_guest(&self, account: &Account, guests_max: u32) -> PortResult<bool> {
        let add = query!(
            ADD_SQL,
            account.id,
            account.username.folded(),
            account.created_at,
            guests_max,
        );
        self.changed("can't add a guest", add).await
    }

    async fn guest_lines(&self, guest: AccountId) -> PortResult<Option<u32>> {
        let find = query!(LINES_SQL, guest);
        self.row("can't read a guest", find, decode).await
    }

    async fn spend_as_guest(
        &self,
        guest: AccountId,
        spending: GuestSpending,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let spend = match spending {
            GuestSpending::Line(key) => query!(SPEND_LINE_SQL, key, guest, now),
            GuestSpending::Answer => query!(SPEND_ANSWER_SQL, guest, now),
        };
        let spend = bind!(spend, GUEST_LINES_MAX);
        self.changed("can't count what a guest says", spend).await
    }

    async fn register_guest(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        const WHAT: &str = "can't give a guest an account";
        let register = query!(
            REGISTER_SQL,
            account.id,
            &account.username,
            account.username.folded(),
            &account.name,
            &password.0,
        );
        self.with_transaction(WHAT, |mut transaction| async move {
            let is_made = match transaction.run(register).await {
                Err(sqlx::Error::Database(error)) if error.is_unique_violation() => false,
                done => done? > 0,
            };
            transaction.commit_if(is_made).await?;
            Ok(CreateResult::created_if(is_made))
        })
        .await
    }

    async fn hand_over_guest(&self, guest: AccountId, to: &Account) -> PortResult<()> {
        const WHAT: &str = "can't transfer a guest's data";
        self.with_transaction(WHAT, |mut transaction| async move {
            let lock = query!("SELECT FROM guests WHERE account = $1 FOR UPDATE", guest);
            if lock.fetch_optional(&mut *transaction).await?.is_some() {
                transaction
                    .run(query!(HAND_OVER_ROOMS_SQL, guest, to.id))
                    .await?;
                rooms::merge_seats(&mut transaction, guest.0, to.id.0).await?;
                let rest = query!(HAND_OVER_SQL, guest, to.id, &to.username);
                transaction.run(rest).await?;
            }
            transaction.commit().await
        })
        .await
    }

    async fn silent_guests(&self, before: DateTime<Utc>, limit: u32) -> PortResult<Vec<AccountId>> {
        let list = query!(SILENT_SQL, before, limit);
        self.rows("can't list silent guests", list, decode).await
    }
}
