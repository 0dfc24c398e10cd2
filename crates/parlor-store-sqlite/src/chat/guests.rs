//! Guests.

use super::rooms;
use crate::codec::first;
use crate::decode::decode;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::Account;
use parlor_ports::PortResult;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::guests::{GUEST_LINES_MAX, GuestSpending, Guests};

/// No password has the hash `!`.
const ADD_ACCOUNT: &str =
    "INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at)
     SELECT ?1, ?2, ?2, ?2, 0, 0, '!', ?3 WHERE (SELECT count(*) FROM guests) < ?4";
const ADD: &str = "INSERT INTO guests (account, seen_at) VALUES (?1, ?2)";
const LINES: &str = "SELECT json_array_length(lines) FROM guests WHERE account = ?1";
const SPEND_LINE: &str = "UPDATE guests SET seen_at = ?2, lines = iif(instr(lines, ?4), lines, json_insert(lines, '$[#]', ?4))
     WHERE account = ?1 AND (instr(lines, ?4) OR json_array_length(lines) < ?3)";
const SPEND_ANSWER: &str =
    "UPDATE guests SET seen_at = ?2, answers = answers + 1 WHERE account = ?1 AND answers < ?3";
const SILENT: &str = "SELECT account FROM guests WHERE seen_at < ?1 LIMIT ?2";
const REGISTER: &str =
    "UPDATE OR IGNORE accounts SET username = ?2, folded = ?3, name = ?4, password = ?5
     WHERE id = (SELECT account FROM guests WHERE account = ?1)";
const GIVE_SESSIONS: &str = "UPDATE sessions SET owner = ?2, username = ?3 WHERE owner = ?1";
/// Moves data from account ?1 to account ?2.
const HAND_OVER: [&str; 11] = [
    "UPDATE OR REPLACE care_stretches SET account = ?2 WHERE account = ?1",
    "UPDATE accounts SET gossip = 0 WHERE id = ?2 AND (SELECT NOT gossip FROM accounts WHERE id = ?1)",
    "UPDATE OR IGNORE memories SET owner = ?2 WHERE owner = ?1",
    "UPDATE OR IGNORE notebook_marks SET owner = ?2 WHERE owner = ?1",
    "UPDATE answer_recalls SET owner = ?2 WHERE owner = ?1",
    "INSERT INTO person_usage
     SELECT ?2, day, model, calls, tokens_in, tokens_out, cost_micros FROM person_usage WHERE account = ?1
     ON CONFLICT DO UPDATE SET calls = calls + excluded.calls, tokens_in = tokens_in + excluded.tokens_in,
         tokens_out = tokens_out + excluded.tokens_out, cost_micros = cost_micros + excluded.cost_micros",
    "DELETE FROM person_usage WHERE account = ?1 AND account <> ?2",
    "INSERT INTO person_token_parts (account, day, model, cached, cache_written, reasoning)
     SELECT ?2, day, model, cached, cache_written, reasoning FROM person_token_parts WHERE account = ?1
     ON CONFLICT DO UPDATE SET cached = cached + excluded.cached,
         cache_written = cache_written + excluded.cache_written, reasoning = reasoning + excluded.reasoning",
    "DELETE FROM person_token_parts WHERE account = ?1 AND account <> ?2",
    "UPDATE conversation_payers SET account = ?2 WHERE account = ?1",
    "UPDATE rooms SET revision = revision + 1, owner = iif(owner = ?1, ?2, owner)
     WHERE seq IN (SELECT room FROM room_members WHERE account = ?1)",
];
/// The same for room seats and lines; ?3 is ?2 in its JSON form.
const HAND_OVER_SEATS: [&str; 2] = [
    "UPDATE room_lines SET account = ?2, line = json_set(line, '$.account', ?3) WHERE account = ?1",
    "UPDATE room_members SET account = ?2, member = json_set(member, '$.account', ?3) WHERE account = ?1",
];

#[async_trait]
impl Guests for SqliteStore {
    async fn predates_guests(&self) -> PortResult<bool> {
        self.read("read how old the store is", |conn| {
            conn.one_row("SELECT predates_guests FROM identity", [], first)
        })
        .await
    }

    async fn add_guest(&self, account: &Account, guests_max: u32) -> PortResult<bool> {
        let (id, username, at) = (account.id, account.username.folded(), account.created_at);
        self.write("add a guest", move |tx| {
            let has_room = tx.run(ADD_ACCOUNT, params![id, username, at, guests_max])? > 0;
            Ok(has_room && tx.run(ADD, params![id, at])? > 0)
        })
        .await
    }

    async fn guest_lines(&self, guest: AccountId) -> PortResult<Option<u32>> {
        let find = query!(LINES, guest);
        self.row("read a guest", find, decode).await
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
        self.changed("count what a guest says", spend).await
    }

    async fn register_guest(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        let (account, password) = (account.clone(), password.0.clone());
        self.write("give a guest an account", move |tx| {
            let (id, username) = (account.id, &account.username);
            let values = params![id, username, username.folded(), account.name, password];
            if tx.run(REGISTER, values)? == 0 {
                return Ok(CreateResult::Taken);
            }
            tx.run("DELETE FROM guests WHERE account = ?1", params![id])?;
            tx.run(GIVE_SESSIONS, params![id, id, username])?;
            Ok(CreateResult::Created)
        })
        .await
    }

    async fn hand_over_guest(&self, guest: AccountId, to: &Account) -> PortResult<()> {
        let (to, username) = (to.id.0, to.username.to_string());
        self.write("transfer a guest's data", move |tx| {
            if tx.exists(LINES, params![guest])? {
                tx.run(GIVE_SESSIONS, params![guest, to, username])?;
                for statement in HAND_OVER {
                    tx.run(statement, params![guest, to])?;
                }
                rooms::merge_seats(tx.conn, guest.0, to)?;
                for statement in HAND_OVER_SEATS {
                    tx.run(statement, params![guest, to, to.to_string()])?;
                }
            }
            Ok(())
        })
        .await
    }

    async fn silent_guests(&self, before: DateTime<Utc>, limit: u32) -> PortResult<Vec<AccountId>> {
        let list = query!(SILENT, before, limit);
        self.rows("list silent guests", list, decode).await
    }
}
