//! Each person's language model usage.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::NaiveDate;
use parlor_ports::PortResult;
use parlor_ports::person_usage::{PersonUsage, PersonUsageStore, Spending};
use uuid::Uuid;

const ADD_SQL: &str = "
INSERT INTO person_usage AS u (account, day, model, calls, tokens_in, tokens_out, cost_micros)
SELECT id, $2, $3, $4, $5, $6, $7 FROM accounts WHERE id = $1 FOR KEY SHARE
ON CONFLICT (account, day, model) DO UPDATE SET calls = u.calls + $4, tokens_in = u.tokens_in + $5,
    tokens_out = u.tokens_out + $6, cost_micros = u.cost_micros + $7";
const OF_ONE_SQL: &str = "
SELECT account, day, model, calls, tokens_in, tokens_out, cost_micros FROM person_usage
WHERE account = $1 AND day >= $2 ORDER BY day DESC, model";
const OF_ALL_SQL: &str = "
SELECT account, day, model, calls, tokens_in, tokens_out, cost_micros FROM person_usage
WHERE $1::uuid IS NULL AND day >= $2 ORDER BY day DESC, account, model";

decode_fields! {
    Spending: calls, tokens_in, tokens_out, cost_micros;
    PersonUsage: account, day, model, spent;
}

#[async_trait]
impl PersonUsageStore for PostgresStore {
    async fn add_person_usage(&self, usage: &PersonUsage) -> PortResult<()> {
        let add = query!(
            ADD_SQL,
            usage.account,
            usage.day,
            &usage.model,
            usage.spent.calls.cast_signed(),
            usage.spent.tokens_in.cast_signed(),
            usage.spent.tokens_out.cast_signed(),
            usage.spent.cost_micros.cast_signed(),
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
}
