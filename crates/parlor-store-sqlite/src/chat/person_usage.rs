//! Each person's language model usage.

use crate::codec;
use crate::decode::{decode, decode_at, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::{ConversationId, TokenCount};
use parlor_ports::PortResult;
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, PersonUsageStore, ReserveResult, Spending,
};
use rusqlite::Row;
use uuid::Uuid;

const ADD: &str =
    "INSERT INTO person_usage (account, day, model, calls, tokens_in, tokens_out, cost_micros)
     SELECT id, ?2, ?3, ?4, ?5, ?6, ?7 FROM accounts WHERE id = ?1
     ON CONFLICT (account, day, model) DO UPDATE SET calls = calls + ?4, tokens_in = tokens_in + ?5,
     tokens_out = tokens_out + ?6, cost_micros = cost_micros + ?7";
const ADD_PARTS: &str = "INSERT INTO person_token_parts (account, day, model, cached, cache_written, reasoning)
     SELECT id, ?2, ?3, ?4, ?5, ?6 FROM accounts WHERE id = ?1 AND ?4 + ?5 + ?6 > 0
     ON CONFLICT (account, day, model) DO UPDATE SET cached = cached + ?4, cache_written = cache_written + ?5,
     reasoning = reasoning + ?6";

macro_rules! usage_where {
    ($rest:literal) => {
        concat!(
            "SELECT account, day, model, calls, tokens_in, tokens_out, coalesce(cached, 0),
                 coalesce(cache_written, 0), coalesce(reasoning, 0), cost_micros
             FROM person_usage LEFT JOIN person_token_parts USING (account, day, model) WHERE ",
            $rest
        )
    };
}

const OF_ONE: &str = usage_where!("account = ?1 AND day >= ?2 ORDER BY day DESC, model");
const OF_ALL: &str = usage_where!("?1 IS NULL AND day >= ?2 ORDER BY day DESC, account, model");
const LAPSE: &str = "DELETE FROM person_reservations WHERE account = ?1 AND expires_at <= ?2";
const SPENT: &str =
    "SELECT 0, coalesce(sum(tokens_in), 0), coalesce(sum(tokens_out), 0), 0, 0, 0, coalesce(sum(cost_micros), 0)
     FROM person_usage WHERE account = ?1 AND day = ?2";
const RESERVED: &str =
    "SELECT 0, coalesce(sum(tokens_in), 0), coalesce(sum(tokens_out), 0), 0, 0, 0, coalesce(sum(cost_micros), 0)
     FROM person_reservations WHERE account = ?1 AND day = ?2";
const RESERVE: &str =
    "INSERT INTO person_reservations SELECT randomblob(16), id, ?2, ?3, ?4, ?5, ?6 FROM accounts WHERE id = ?1
     RETURNING id";
const RENEW: &str = "UPDATE person_reservations SET expires_at = ?2 WHERE id = ?1";
const RELEASE: &str = "DELETE FROM person_reservations WHERE id = ?1";
const SET_PAYER: &str = "INSERT OR IGNORE INTO conversation_payers (conversation, account) SELECT ?1, id FROM accounts WHERE id = ?2";
const PAYER: &str = "SELECT account FROM conversation_payers WHERE conversation = ?1";

decode_fields! {
    TokenCount: read, written, cached, cache_written, reasoning;
    Spending: calls, tokens, cost_micros;
}

#[async_trait]
impl PersonUsageStore for SqliteStore {
    async fn reserve_for_person(
        &self,
        wanted: PersonReservation,
        limits: PersonLimits,
        now: DateTime<Utc>,
    ) -> PortResult<ReserveResult> {
        self.write("reserve a person's budget", move |tx| {
            let (account, day) = (wanted.account, wanted.day.to_string());
            tx.run(LAPSE, params![account, now])?;
            let spent = tx.one_row(SPENT, params![account, day], decode)?;
            let reserved = tx.one_row(RESERVED, params![account, day], decode)?;
            if let Some(refusal) = limits.refusal(spent, reserved) {
                return Ok(refusal);
            }
            let values = params![
                account,
                day,
                wanted.amount.tokens.read.cast_signed(),
                wanted.amount.tokens.written.cast_signed(),
                wanted.amount.cost_micros.cast_signed(),
                wanted.expires_at
            ];
            let id = tx.row(RESERVE, values, |row| codec::uuid(row, 0))?;
            let taken = spent + reserved;
            Ok(
                id.map_or(ReserveResult::Spent, |id| ReserveResult::Reserved {
                    id,
                    taken,
                }),
            )
        })
        .await
    }

    async fn renew_reservation(&self, id: Uuid, expires_at: DateTime<Utc>) -> PortResult<()> {
        let renew = query!(RENEW, id, expires_at);
        self.execute("renew a reservation", renew).await
    }

    async fn release_reservation(&self, id: Uuid) -> PortResult<()> {
        self.execute("end a reservation", query!(RELEASE, id)).await
    }

    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()> {
        let PersonUsage {
            account,
            day,
            model,
            spent,
        } = usage.clone();
        self.write("record a person's model usage", move |tx| {
            let day = day.to_string();
            let totals = params![
                account,
                day,
                model,
                spent.calls.cast_signed(),
                spent.tokens.read.cast_signed(),
                spent.tokens.written.cast_signed(),
                spent.cost_micros.cast_signed()
            ];
            tx.run(ADD, totals)?;
            let parts = params![
                account,
                day,
                model,
                spent.tokens.cached.cast_signed(),
                spent.tokens.cache_written.cast_signed(),
                spent.tokens.reasoning.cast_signed()
            ];
            tx.run(ADD_PARTS, parts)?;
            Ok(())
        })
        .await
    }

    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>> {
        let sql = account.map_or(OF_ALL, |_| OF_ONE);
        let list = query!(sql, account, from.to_string());
        self.rows("read people's model usage", list, usage).await
    }

    async fn set_payer(&self, conversation: ConversationId, account: Uuid) -> PortResult<()> {
        let set = query!(SET_PAYER, conversation, account);
        self.execute("record who pays for a conversation", set)
            .await
    }

    async fn payer(&self, conversation: ConversationId) -> PortResult<Option<Uuid>> {
        let find = query!(PAYER, conversation);
        self.row("read who pays for a conversation", find, decode)
            .await
    }
}

fn usage(row: &Row<'_>) -> rusqlite::Result<PersonUsage> {
    Ok(PersonUsage {
        account: codec::uuid(row, 0)?,
        day: codec::parsed(row, 1)?,
        model: row.get(2)?,
        spent: decode_at(row, 3)?,
    })
}
