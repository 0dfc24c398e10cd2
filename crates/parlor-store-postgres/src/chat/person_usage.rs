//! Each person's language model usage.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::{ConversationId, TokenCount};
use parlor_ports::PortResult;
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, PersonUsageStore, ReserveResult, Spending,
};
use uuid::Uuid;

const ADD_SQL: &str = "
WITH person AS (SELECT id FROM accounts WHERE id = $1 FOR KEY SHARE),
parts AS (
    INSERT INTO person_token_parts AS p (account, day, model, cached, cache_written, reasoning)
    SELECT id, $2, $3, $8, $9, $10 FROM person WHERE $8::bigint + $9::bigint + $10::bigint > 0
    ON CONFLICT (account, day, model) DO UPDATE SET cached = p.cached + $8, cache_written = p.cache_written + $9,
        reasoning = p.reasoning + $10)
INSERT INTO person_usage AS u (account, day, model, calls, tokens_in, tokens_out, cost_micros)
SELECT id, $2, $3, $4, $5, $6, $7 FROM person
ON CONFLICT (account, day, model) DO UPDATE SET calls = u.calls + $4, tokens_in = u.tokens_in + $5,
    tokens_out = u.tokens_out + $6, cost_micros = u.cost_micros + $7";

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

const OF_ONE_SQL: &str = usage_where!("account = $1 AND day >= $2 ORDER BY day DESC, model");
const OF_ALL_SQL: &str =
    usage_where!("$1::uuid IS NULL AND day >= $2 ORDER BY day DESC, account, model");
/// Makes one person's reservations take turns, without holding up rows that refer to the account.
const LOCK_SQL: &str = "SELECT FROM accounts WHERE id = $1 FOR NO KEY UPDATE";
const LAPSE_SQL: &str = "DELETE FROM person_reservations WHERE account = $1 AND expires_at <= $2";
const RESERVED_SQL: &str = "
SELECT 0::bigint, coalesce(sum(tokens_in), 0)::bigint, coalesce(sum(tokens_out), 0)::bigint,
    0::bigint, 0::bigint, 0::bigint, coalesce(sum(cost_micros), 0)::bigint
FROM person_reservations WHERE account = $1 AND day = $2";
const SPENT_SQL: &str = "
SELECT 0::bigint, coalesce(sum(tokens_in), 0)::bigint, coalesce(sum(tokens_out), 0)::bigint,
    0::bigint, 0::bigint, 0::bigint, coalesce(sum(cost_micros), 0)::bigint
FROM person_usage WHERE account = $1 AND day = $2";
const RESERVE_SQL: &str = "INSERT INTO person_reservations VALUES (gen_random_uuid(), $1, $2, $3, $4, $5, $6) RETURNING id";
const RENEW_SQL: &str = "UPDATE person_reservations SET expires_at = $2 WHERE id = $1";
const RELEASE_SQL: &str = "DELETE FROM person_reservations WHERE id = $1";
const SET_PAYER_SQL: &str = "
INSERT INTO conversation_payers (conversation, account) SELECT $1, id FROM accounts WHERE id = $2 FOR KEY SHARE
ON CONFLICT DO NOTHING";
const PAYER_SQL: &str = "SELECT account FROM conversation_payers WHERE conversation = $1";

decode_fields! {
    TokenCount: read, written, cached, cache_written, reasoning;
    Spending: calls, tokens, cost_micros;
    PersonUsage: account, day, model, spent;
}

#[async_trait]
impl PersonUsageStore for PostgresStore {
    async fn reserve_for_person(
        &self,
        wanted: PersonReservation,
        limits: PersonLimits,
        now: DateTime<Utc>,
    ) -> PortResult<ReserveResult> {
        const WHAT: &str = "can't reserve a person's budget";
        self.with_transaction(WHAT, |mut transaction| async move {
            let lock = query!(LOCK_SQL, wanted.account);
            if lock.fetch_optional(&mut *transaction).await?.is_none() {
                transaction.commit().await?;
                return Ok(ReserveResult::Spent);
            }
            let lapse = query!(LAPSE_SQL, wanted.account, now);
            transaction.run(lapse).await?;
            // In this order a call that ends in between counts twice, and never not at all.
            let reserved = query!(RESERVED_SQL, wanted.account, wanted.day);
            let reserved = decode(&reserved.fetch_one(&mut *transaction).await?)?;
            let spent = query!(SPENT_SQL, wanted.account, wanted.day);
            let spent = decode(&spent.fetch_one(&mut *transaction).await?)?;
            if let Some(refusal) = limits.refusal(spent, reserved) {
                transaction.commit().await?;
                return Ok(refusal);
            }
            let reserve = query!(
                RESERVE_SQL,
                wanted.account,
                wanted.day,
                wanted.amount.tokens.read.cast_signed(),
                wanted.amount.tokens.written.cast_signed(),
                wanted.amount.cost_micros.cast_signed(),
                wanted.expires_at,
            );
            let id = decode(&reserve.fetch_one(&mut *transaction).await?)?;
            transaction.commit().await?;
            let taken = spent + reserved;
            Ok(ReserveResult::Reserved { id, taken })
        })
        .await
    }

    async fn renew_reservation(&self, id: Uuid, expires_at: DateTime<Utc>) -> PortResult<()> {
        let renew = query!(RENEW_SQL, id, expires_at);
        self.execute("can't renew a reservation", renew).await
    }

    async fn release_reservation(&self, id: Uuid) -> PortResult<()> {
        let release = query!(RELEASE_SQL, id);
        self.execute("can't end a reservation", release).await
    }

    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()> {
        let add = query!(
            ADD_SQL,
            usage.account,
            usage.day,
            &usage.model,
            usage.spent.calls.cast_signed(),
            usage.spent.tokens.read.cast_signed(),
            usage.spent.tokens.written.cast_signed(),
            usage.spent.cost_micros.cast_signed(),
            usage.spent.tokens.cached.cast_signed(),
            usage.spent.tokens.cache_written.cast_signed(),
            usage.spent.tokens.reasoning.cast_signed(),
        );
        self.execute("can't record a person's model usage", add)
            .await
    }

    async fn person_usage(
        &self,
        account: Option<Uuid>,
        from: NaiveDate,
    ) -> PortResult<Vec<PersonUsage>> {
        let list = query!(account.map_or(OF_ALL_SQL, |_| OF_ONE_SQL), account, from);
        self.rows("can't read people's model usage", list, decode)
            .await
    }

    async fn set_payer(&self, conversation: ConversationId, account: Uuid) -> PortResult<()> {
        let set = query!(SET_PAYER_SQL, conversation, account);
        self.execute("can't record who pays for a conversation", set)
            .await
    }

    async fn payer(&self, conversation: ConversationId) -> PortResult<Option<Uuid>> {
        let find = query!(PAYER_SQL, conversation);
        self.row("can't read who pays for a conversation", find, decode)
            .await
    }
}
