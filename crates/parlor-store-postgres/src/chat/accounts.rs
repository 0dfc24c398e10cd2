//! Accounts of the people who sign in, the grants that keep them signed in, and public keys.

use crate::chat::catalogue;
use crate::chat::{room_deletion, rooms, sessions};
use crate::companions::runs;
use crate::connection::TimedConnection;
use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::row::{bigint, first};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::{Account, AccountRole, Username};
use parlor_ports::PortResult;
use parlor_ports::accounts::{
    AccountStore, CreateResult, ENDED_FOR, EndedGrants, GRANTS_MAX, Grant, GrantFilter, GrantKind,
    KEY_SILENCE_MAX, KeyDigest, NETWORKS_MAX, PUBLIC_KEYS_MAX, PasswordHash, Payment,
    PaymentResult, PublicKey, RotateResult,
};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

/// The columns of an account; the table is `a`.
macro_rules! account_columns {
    () => {
        "a.id, a.username, a.name, a.admin, a.coins, a.created_at, a.last_login_at, a.gossip"
    };
}

/// The columns of a grant; the table is `g`.
macro_rules! grant_columns {
    () => {
        "g.id, g.account, g.cookie, g.created_at, g.expires_at, g.device"
    };
}

const CREATE_SQL: &str = "
INSERT INTO accounts
    (id, username, folded, name, admin, coins, password, created_at, last_login_at, gossip)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) ON CONFLICT (folded) DO NOTHING";
const NAMED_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    ", a.password FROM accounts AS a WHERE a.folded = $1"
);
const FIND_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    " FROM accounts AS a WHERE a.id = $1"
);
const LIST_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    " FROM accounts AS a WHERE a.folded > $1 ORDER BY a.folded LIMIT $2"
);
const SIGNED_IN_SQL: &str =
    "UPDATE accounts SET last_login_at = GREATEST(last_login_at, $2) WHERE id = $1";
const KNOW_NETWORK_SQL: &str = "
INSERT INTO known_networks AS k (account, network, last_at)
SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
ON CONFLICT (account, network) DO UPDATE SET last_at = GREATEST(k.last_at, $3)";
const FORGET_NETWORKS_SQL: &str = "
DELETE FROM known_networks WHERE account = $1 AND network IN
    (SELECT network FROM known_networks WHERE account = $1 ORDER BY last_at DESC, network OFFSET $2)";
const NETWORKS_SQL: &str = "
SELECT n.network FROM known_networks AS n JOIN accounts AS a ON a.id = n.account WHERE a.folded = $1";
const SET_NAME_SQL: &str = "UPDATE accounts SET name = $2 WHERE id = $1";
const SET_GOSSIP_SQL: &str = "UPDATE accounts SET gossip = $2 WHERE id = $1";
const SET_ROLE_SQL: &str = "UPDATE accounts SET admin = $2 WHERE id = $1";
/// One statement, so that anyone who signs in with the old password meanwhile is signed out too.
const SET_PASSWORD_SQL: &str = "
WITH ended AS (DELETE FROM grants WHERE account = $1 AND id IS DISTINCT FROM $3)
UPDATE accounts SET password = $2 WHERE id = $1";
/// From here on no new room can name the account.
const BAR_REFERENCES_SQL: &str = "SELECT FROM accounts WHERE id = $1 FOR UPDATE";
const DELETE_SQL: &str = "DELETE FROM accounts WHERE id = $1";
/// Deletes the account's data that doesn't cascade from its row. Runs after the row is deleted, so a concurrent
/// request to begin a session or create a character waits on that row and then finds no account.
const DELETE_BELONGINGS_SQL: [&str; 7] = [
    "WITH theirs AS (
        SELECT world FROM catalogue_versions
        WHERE world IN (SELECT world FROM catalogue WHERE owner = $1) ORDER BY world FOR UPDATE
     )
     UPDATE catalogue_versions SET version = version + 1 WHERE world IN (SELECT world FROM theirs)",
    catalogue::REMOVE_ALL_SQL,
    sessions::DELETE_ALL_SQL,
    runs::FORGET_OWNER_SQL,
    "DELETE FROM messages
     WHERE conversation_id IN (SELECT id FROM conversations WHERE owner = $1)",
    "DELETE FROM conversation_participants
     WHERE conversation_id IN (SELECT id FROM conversations WHERE owner = $1)",
    "DELETE FROM conversations WHERE owner = $1",
];
const COINS_SQL: &str = "SELECT coins FROM accounts WHERE id = $1 FOR UPDATE";
const PAY_SQL: &str = "
INSERT INTO payments (account, key, coins, made_at) VALUES ($1, $2, $3, $4)";
const IS_PAID_SQL: &str = "SELECT EXISTS (SELECT 1 FROM payments WHERE account = $1 AND key = $2)";
const SET_COINS_SQL: &str = "UPDATE accounts SET coins = $2 WHERE id = $1";
const PAYMENTS_SQL: &str = "
SELECT key, coins, made_at FROM payments WHERE account = $1 ORDER BY made_at DESC, key LIMIT $2";

/// The lock keeps the account from being deleted before the grant is inserted.
const GRANT_SQL: &str = "
INSERT INTO grants (id, account, cookie, digest, created_at, expires_at, device)
SELECT $1, id, $3, $4, $5, $6, $7 FROM accounts WHERE id = $2 FOR KEY SHARE";
const PRUNE_GRANTS_SQL: &str = "
DELETE FROM grants WHERE account = $1 AND (expires_at <= $2 OR id IN
    (SELECT id FROM grants WHERE account = $1 ORDER BY created_at DESC, id OFFSET $3))";
/// Uses the same clock as the trigger that writes these rows. Skips rows that others are deleting.
const FORGET_ENDED_SQL: &str = "
DELETE FROM ended_grants WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM ended_grants WHERE ended_at < clock_timestamp() - make_interval(secs => $1)
    FOR UPDATE SKIP LOCKED))";
const ROTATE_SQL: &str = "
UPDATE grants SET digest = $3
WHERE id = $1 AND digest = $2 AND NOT cookie AND expires_at > $4 RETURNING account";
const END_STOLEN_SQL: &str = "
DELETE FROM grants WHERE id = $1 AND NOT cookie AND expires_at > $2 RETURNING account";
const END_SQL: &str = "DELETE FROM grants WHERE id = $1";
const END_OWN_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id = $2";
const END_OTHERS_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id <> $2";
/// Grants ended by open transactions are returned by a later call, which starts at the oldest such transaction.
const ENDED_SQL: &str = "
SELECT pg_snapshot_xmin(pg_current_snapshot())::text,
    ARRAY(SELECT id FROM ended_grants WHERE xact >= $1::text::xid8)";
const GRANTED_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    ", ",
    account_columns!(),
    ", g.digest FROM grants AS g JOIN accounts AS a ON a.id = g.account
     WHERE g.id = $1 AND g.expires_at > $2"
);
const GRANTS_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    " FROM grants AS g WHERE g.account = $1 ORDER BY g.created_at DESC, g.id LIMIT $2"
);
const PUBLISH_SQL: &str = "
INSERT INTO public_keys AS k (key, published_at) VALUES ($1, $2)
ON CONFLICT (key) DO UPDATE SET published_at = GREATEST(k.published_at, $2)";
const FORGET_KEYS_SQL: &str = "DELETE FROM public_keys WHERE published_at < $1";
const KEYS_SQL: &str = "SELECT key FROM public_keys ORDER BY published_at DESC, key LIMIT $1";

decode_fields! {
    Account: id, username, name, role, coins, created_at, last_login_at, gossip;
    Grant: id, account, kind, created_at, expires_at, device;
    Payment: key, coins, made_at;
}

#[async_trait]
impl AccountStore for PostgresStore {
    async fn create_account(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        let create = query!(
            CREATE_SQL,
            account.id,
            &account.username,
            account.username.folded(),
            &account.name,
            account.role == AccountRole::Admin,
            bigint(account.coins),
            &password.0,
            account.created_at,
            account.last_login_at,
            account.gossip,
        );
        let is_new = self.changed("can't create an account", create).await?;
        Ok(CreateResult::created_if(is_new))
    }

    async fn account_named(
        &self,
        username: &Username,
    ) -> PortResult<Option<(Account, PasswordHash)>> {
        let find = query!(NAMED_SQL, username.folded());
        self.row("can't look for an account", find, decode).await
    }

    async fn account(&self, id: AccountId) -> PortResult<Option<Account>> {
        let find = query!(FIND_SQL, id);
        self.row("can't read an account", find, decode).await
    }

    async fn accounts(&self, after: Option<&Username>, limit: u32) -> PortResult<Vec<Account>> {
        let after = after.map(Username::folded).unwrap_or_default();
        let list = query!(LIST_SQL, after, limit);
        self.rows("can't list accounts", list, decode).await
    }

    async fn signed_in(
        &self,
        id: AccountId,
        network: Option<&KeyDigest>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        self.with_connection("can't record a sign-in", |mut connection| async move {
            connection.run(query!(SIGNED_IN_SQL, id, now)).await?;
            if let Some(network) = network {
                let know = query!(KNOW_NETWORK_SQL, id, network, now);
                connection.run(know).await?;
                let forget = query!(FORGET_NETWORKS_SQL, id, NETWORKS_MAX);
                connection.run(forget).await?;
            }
            Ok(())
        })
        .await
    }

    async fn networks(&self, username: &Username) -> PortResult<Vec<KeyDigest>> {
        let list = query!(NETWORKS_SQL, username.folded());
        self.rows("can't read known networks", list, decode).await
    }

    async fn set_name(&self, id: AccountId, name: &str) -> PortResult<bool> {
        let set = query!(SET_NAME_SQL, id, name);
        self.changed("can't set the name of an account", set).await
    }

    async fn set_gossip(&self, id: AccountId, gossip: bool) -> PortResult<bool> {
        let set = query!(SET_GOSSIP_SQL, id, gossip);
        self.changed("can't allow or refuse gossip", set).await
    }

    async fn set_role(&self, id: AccountId, role: AccountRole) -> PortResult<bool> {
        let is_admin = role == AccountRole::Admin;
        let set = query!(SET_ROLE_SQL, id, is_admin);
        self.changed("can't set the role of an account", set).await
    }

    async fn set_password(
        &self,
        id: AccountId,
        password: &PasswordHash,
        keep: Option<Uuid>,
    ) -> PortResult<bool> {
        let set = query!(SET_PASSWORD_SQL, id, &password.0, keep);
        self.changed("can't set a password", set).await
    }

    async fn delete_account(&self, id: AccountId) -> PortResult<bool> {
        self.with_transaction("can't delete an account", |mut transaction| async move {
            transaction.run(query!(BAR_REFERENCES_SQL, id)).await?;
            rooms::forget_titles_by(&mut transaction, id.0).await?;
            room_deletion::forget_account(&mut transaction, id.0).await?;
            let deleted = transaction.run(query!(DELETE_SQL, id)).await?;
            for belongings in DELETE_BELONGINGS_SQL {
                let delete = query!(belongings, id);
                delete.execute(transaction.patient()).await?;
            }
            transaction.commit().await?;
            Ok(deleted > 0)
        })
        .await
    }

    async fn pay(
        &self,
        id: AccountId,
        coins: i64,
        key: &str,
        now: DateTime<Utc>,
    ) -> PortResult<PaymentResult> {
        self.with_transaction("can't pay", |mut transaction| async move {
            let paid = pay(&mut transaction, id, coins, key, now).await?;
            let is_new = matches!(paid, PaymentResult::Now(_));
            transaction.commit_if(is_new).await?;
            Ok(paid)
        })
        .await
    }

    async fn payments(&self, id: AccountId, limit: u32) -> PortResult<Vec<Payment>> {
        let list = query!(PAYMENTS_SQL, id, limit);
        self.rows("can't list payments", list, decode).await
    }

    async fn grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        self.with_transaction("can't store a grant", |mut transaction| async move {
            let add = query!(
                GRANT_SQL,
                grant.id,
                grant.account,
                grant.kind == GrantKind::Cookie,
                secret,
                grant.created_at,
                grant.expires_at,
                grant.device.as_deref(),
            );
            let added = transaction.run(add).await? > 0;
            if added {
                let prune = query!(PRUNE_GRANTS_SQL, grant.account, now, GRANTS_MAX);
                transaction.run(prune).await?;
                let forget_ended = query!(FORGET_ENDED_SQL, ENDED_FOR.as_seconds_f64());
                transaction.run(forget_ended).await?;
            }
            transaction.commit_if(added).await?;
            Ok(added)
        })
        .await
    }

    /// Needs no transaction: a second caller with the same old secret waits on the row lock, then finds that the
    /// secret has changed.
    async fn rotate(
        &self,
        id: Uuid,
        old: &KeyDigest,
        new: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<RotateResult> {
        const WHAT: &str = "can't change the secret of a grant";
        self.with_connection(WHAT, |mut connection| async move {
            let rotate = query!(ROTATE_SQL, id, old, new, now);
            if let Some(account) = connection.row(rotate, decode::<AccountId>).await? {
                let find = query!(FIND_SQL, account);
                let account = connection.row(find, decode).await?;
                return Ok(account.map_or(RotateResult::Unknown, |account| {
                    RotateResult::Rotated(Box::new(account))
                }));
            }
            let end = query!(END_STOLEN_SQL, id, now);
            let stolen = connection.row(end, decode).await?;
            Ok(stolen.map_or(RotateResult::Unknown, RotateResult::Reused))
        })
        .await
    }

    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        let find = query!(GRANTED_SQL, id, now);
        let found = self.row("can't read a grant", find, decode).await?;
        Ok(found.map(|(grant, account, digest)| (grant, digest, account)))
    }

    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        let list = query!(GRANTS_SQL, id, GRANTS_MAX);
        self.rows("can't list grants", list, decode).await
    }

    async fn revoke_grant(&self, id: Uuid) -> PortResult<()> {
        let end = query!(END_SQL, id);
        self.execute("can't end a grant", end).await
    }

    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64> {
        let end = match which {
            GrantFilter::One(grant) => query!(END_OWN_SQL, id, grant),
            GrantFilter::Others(grant) => query!(END_OTHERS_SQL, id, grant),
        };
        self.count_changed("can't end grants", end).await
    }

    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        let list = query!(ENDED_SQL, after.to_string());
        self.one_row("can't read ended grants", list, ended).await
    }

    async fn publish_key(&self, key: PublicKey, now: DateTime<Utc>) -> PortResult<()> {
        self.with_connection("can't publish a key", |mut connection| async move {
            connection.run(query!(PUBLISH_SQL, &key.0[..], now)).await?;
            let forget = query!(FORGET_KEYS_SQL, now - KEY_SILENCE_MAX);
            connection.run(forget).await.map(drop)
        })
        .await
    }

    async fn public_keys(&self) -> PortResult<Vec<PublicKey>> {
        let list = query!(KEYS_SQL, PUBLIC_KEYS_MAX);
        self.rows("can't list public keys", list, decode).await
    }
}

/// Makes a payment, locking the account's row until the transaction ends.
async fn pay(
    connection: &mut TimedConnection,
    id: AccountId,
    coins: i64,
    key: &str,
    now: DateTime<Utc>,
) -> Result<PaymentResult, Error> {
    let balance: Option<i64> = connection.row(query!(COINS_SQL, id), first).await?;
    let Some(balance) = balance else {
        return Ok(PaymentResult::Nobody);
    };
    let find = query!(IS_PAID_SQL, id, key);
    if connection.one_row(find, first).await? {
        return Ok(PaymentResult::Before(balance.unsigned_abs()));
    }
    let left = balance.saturating_add(coins);
    if left < 0 {
        return Ok(PaymentResult::TooFew(balance.unsigned_abs()));
    }
    connection.run(query!(PAY_SQL, id, key, coins, now)).await?;
    connection.run(query!(SET_COINS_SQL, id, left)).await?;
    Ok(PaymentResult::Now(left.unsigned_abs()))
}

fn ended(row: &PgRow) -> Result<EndedGrants, Error> {
    let next = row.try_get::<&str, _>(0)?.parse::<u64>();
    Ok(EndedGrants {
        next: next.map_err(|error| Error::Decode(Box::new(error)))?,
        ids: row.try_get(1)?,
    })
}
