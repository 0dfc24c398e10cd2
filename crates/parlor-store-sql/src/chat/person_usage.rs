//! Each person's language model usage.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use crate::{ColumnReader, DecodeRow, SqlResult};
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::{ConversationId, TokenCount};
use parlor_ports::PortResult;
use parlor_ports::person_usage::{
    MemorySpending, PersonLimits, PersonReservation, PersonUsage, PersonUsageStore, ReserveResult,
    Spending,
};
use uuid::Uuid;

/// Ends an insert into `person_usage AS u`.
pub(super) const ADD_TO_TOTALS: &str = "ON CONFLICT (account, day, model) DO UPDATE SET
    calls = u.calls + excluded.calls, tokens_in = u.tokens_in + excluded.tokens_in,
    tokens_out = u.tokens_out + excluded.tokens_out, cost_micros = u.cost_micros + excluded.cost_micros";
/// Ends an insert into `person_token_parts AS p`.
pub(super) const ADD_TO_PARTS: &str = "ON CONFLICT (account, day, model) DO UPDATE SET
    cached = p.cached + excluded.cached, cache_written = p.cache_written + excluded.cache_written,
    reasoning = p.reasoning + excluded.reasoning";
/// Ends an insert into `person_memory_usage AS m`.
pub(super) const ADD_TO_MEMORY: &str = "ON CONFLICT (account, day, model) DO UPDATE SET
    tokens = m.tokens + excluded.tokens, cost_micros = m.cost_micros + excluded.cost_micros";
const USAGE: &str = "SELECT account, day, model, calls, tokens_in, tokens_out,
        coalesce(cached, 0), coalesce(cache_written, 0), coalesce(reasoning, 0), u.cost_micros,
        coalesce(m.tokens, 0), coalesce(m.cost_micros, 0)
    FROM person_usage u LEFT JOIN person_token_parts USING (account, day, model)
    LEFT JOIN person_memory_usage m USING (account, day, model)";

decode_fields! {
    Spending: calls, tokens, cost_micros;
    MemorySpending: tokens, cost_micros;
    PersonUsage: account, day, model, spent, for_memory;
}

impl DecodeRow for TokenCount {
    fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self> {
        Ok(Self {
            input: DecodeRow::decode(row)?,
            output: DecodeRow::decode(row)?,
            cached: DecodeRow::decode(row)?,
            cache_written: DecodeRow::decode(row)?,
            reasoning: DecodeRow::decode(row)?,
            // The cost has a column of its own.
            reported_nanos: None,
        })
    }
}

statements! {
    ADD_TOTALS = "INSERT INTO person_usage AS u (account, day, model, calls, tokens_in, tokens_out, cost_micros)
        SELECT id, $2, $3, $4, $5, $6, $7 FROM accounts WHERE id = $1 FOR KEY SHARE", ADD_TO_TOTALS;
    ADD_PARTS = "INSERT INTO person_token_parts AS p (account, day, model, cached, cache_written, reasoning)
        SELECT id, $2, $3, $4, $5, $6 FROM accounts WHERE id = $1 AND $4 + $5 + $6 > 0 FOR KEY SHARE", ADD_TO_PARTS;
    ADD_MEMORY = "INSERT INTO person_memory_usage AS m (account, day, model, tokens, cost_micros)
        SELECT id, $2, $3, $4, $5 FROM accounts WHERE id = $1 AND $4 + $5 > 0 FOR KEY SHARE", ADD_TO_MEMORY;
    OF_ONE = USAGE, "WHERE account = $1 AND day >= $2 ORDER BY day DESC, model";
    OF_ALL = USAGE, "WHERE day >= $1 ORDER BY day DESC, account, model";

    /// Makes one person's reservations run one at a time, without holding up rows that refer to the account.
    LOCK = "SELECT 1 FROM accounts WHERE id = $1 FOR NO KEY UPDATE";
    EXPIRE = "DELETE FROM person_reservations WHERE account = $1 AND expires_at <= $2";
    /// This and the next are read as a `Spending`. Only what counts against limits is filled in: the total of the
    /// tokens, and the cost. `SPENT` leaves out what was spent on memory.
    RESERVED = "SELECT 0, coalesce(sum(tokens_in + tokens_out), 0)::bigint, 0, 0, 0, 0, coalesce(sum(cost_micros), 0)::bigint
        FROM person_reservations WHERE account = $1 AND day = $2";
    SPENT = "SELECT 0, coalesce(sum(tokens_in + tokens_out - coalesce(m.tokens, 0)), 0)::bigint, 0, 0, 0, 0,
            coalesce(sum(u.cost_micros - coalesce(m.cost_micros, 0)), 0)::bigint
        FROM person_usage u LEFT JOIN person_memory_usage m USING (account, day, model) WHERE account = $1 AND day = $2";
    RESERVE = "INSERT INTO person_reservations (id, account, day, tokens_in, tokens_out, cost_micros, expires_at)
        VALUES ({gen_random_uuid()|randomblob(16)}, $1, $2, $3, $4, $5, $6) RETURNING id";
    RENEW = "UPDATE person_reservations SET expires_at = $2 WHERE id = $1";
    RELEASE = "DELETE FROM person_reservations WHERE id = $1";

    SET_PAYER = "INSERT INTO conversation_payers (conversation, account)
        SELECT $1, id FROM accounts WHERE id = $2 FOR KEY SHARE ON CONFLICT DO NOTHING";
    PAYER = "SELECT account FROM conversation_payers WHERE conversation = $1";
}

#[async_trait]
impl PersonUsageStore for dyn Database {
    async fn reserve_for_person(
        &self,
        reservation: PersonReservation,
        limits: PersonLimits,
        now: DateTime<Utc>,
    ) -> PortResult<ReserveResult> {
        let PersonReservation { account, day, .. } = reservation;
        let reserve = query!(
            RESERVE,
            account,
            day,
            reservation.amount.tokens.input,
            reservation.amount.tokens.output,
            reservation.amount.cost_micros,
            reservation.expires_at
        );
        self.transaction("reserve a person's budget", move |tx| async move {
            if tx.run(query!(LOCK, account)).await == 0 {
                // The account is gone.
                return Ok(ReserveResult::Spent);
            }
            tx.run(query!(EXPIRE, account, now)).await;
            // Reservations are read before spending, so a call that ends in between is counted twice rather than
            // missed.
            let reserved = tx.one_row(query!(RESERVED, account, day)).await?;
            let spent = tx.one_row(query!(SPENT, account, day)).await?;
            if let Some(refusal) = limits.refusal(spent, reserved) {
                return Ok(refusal);
            }
            Ok(ReserveResult::Reserved {
                id: tx.one_row(reserve).await?,
                already_committed: spent + reserved,
            })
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
        let tokens = usage.spent.tokens;
        let totals = query!(
            ADD_TOTALS,
            usage.account,
            usage.day,
            usage.model,
            usage.spent.calls,
            tokens.input,
            tokens.output,
            usage.spent.cost_micros
        );
        let parts = query!(
            ADD_PARTS,
            usage.account,
            usage.day,
            usage.model,
            tokens.cached,
            tokens.cache_written,
            tokens.reasoning
        );
        let memory = query!(
            ADD_MEMORY,
            usage.account,
            usage.day,
            usage.model,
            usage.for_memory.tokens,
            usage.for_memory.cost_micros
        );
        self.atomically("record a person's model usage", vec![totals, parts, memory])
            .await
            .map(drop)
    }

    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>> {
        let list = match account {
            Some(account) => query!(OF_ONE, account, from),
            None => query!(OF_ALL, from),
        };
        self.rows("read people's model usage", list).await
    }

    async fn set_payer(&self, conversation: ConversationId, account: Uuid) -> PortResult<()> {
        let set = query!(SET_PAYER, conversation, account);
        self.execute("record who pays for a conversation", set)
            .await
    }

    async fn payer(&self, conversation: ConversationId) -> PortResult<Option<Uuid>> {
        let find = query!(PAYER, conversation);
        self.row("read who pays for a conversation", find).await
    }
}
