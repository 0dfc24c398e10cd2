//! Accounts of the people who sign in.

mod grants;

use crate::chat::catalogue;
use crate::chat::sessions;
use crate::codec::{self, first};
use crate::companions::runs;
use crate::decode::{decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::{Account, AccountRole, Username};
use parlor_ports::PortResult;
use parlor_ports::accounts::{
    AccountStore, CreateResult, EndedGrants, GRANTS_MAX, Grant, GrantFilter, KeyDigest,
    NETWORKS_MAX, PUBLIC_KEYS_MAX, PasswordHash, Payment, PaymentResult, PublicKey, RotateResult,
};
use uuid::Uuid;

const CREATE: &str = "INSERT INTO accounts
     (id, username, folded, name, admin, coins, password, created_at, last_login_at)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9) ON CONFLICT (folded) DO NOTHING";
const NAMED: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at, password
     FROM accounts WHERE folded = ?1";
const FIND: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at
     FROM accounts WHERE id = ?1";
const LIST: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at
     FROM accounts WHERE folded > ?1 ORDER BY folded LIMIT ?2";
const SIGNED_IN: &str = "UPDATE accounts SET last_login_at = max(ifnull(last_login_at, ?2), ?2)
     WHERE id = ?1";
const KNOW_NETWORK: &str = "INSERT INTO known_networks (account, network, last_at)
     SELECT id, ?2, ?3 FROM accounts WHERE id = ?1
     ON CONFLICT (account, network) DO UPDATE SET last_at = max(last_at, ?3)";
const FORGET_NETWORKS: &str = "DELETE FROM known_networks WHERE account = ?1 AND network IN
     (SELECT network FROM known_networks WHERE account = ?1
      ORDER BY last_at DESC, network LIMIT -1 OFFSET ?2)";
const NETWORKS: &str =
    "SELECT n.network FROM known_networks AS n JOIN accounts AS a ON a.id = n.account
     WHERE a.folded = ?1";
const SET_NAME: &str = "UPDATE accounts SET name = ?2 WHERE id = ?1";
const SET_ROLE: &str = "UPDATE accounts SET admin = ?2 WHERE id = ?1";
const SET_PASSWORD: &str = "UPDATE accounts SET password = ?2 WHERE id = ?1";
const END_OTHERS: &str = "DELETE FROM grants WHERE account = ?1 AND id IS NOT ?2";
const DELETE: &str = "DELETE FROM accounts WHERE id = ?1";
/// Deletes the account's data that doesn't cascade from its row, other than sessions and characters.
const DELETE_BELONGINGS: [&str; 3] = [
    "DELETE FROM messages WHERE conversation IN (SELECT seq FROM conversations WHERE owner = ?1)",
    "DELETE FROM conversation_participants \
     WHERE conversation IN (SELECT seq FROM conversations WHERE owner = ?1)",
    "DELETE FROM conversations WHERE owner = ?1",
];
const COINS: &str = "SELECT coins FROM accounts WHERE id = ?1";
const IS_PAID: &str = "SELECT 1 FROM payments WHERE account = ?1 AND key = ?2";
const PAY: &str = "INSERT INTO payments (account, key, coins, made_at) VALUES (?1, ?2, ?3, ?4)";
const SET_COINS: &str = "UPDATE accounts SET coins = ?2 WHERE id = ?1";
const PAYMENTS: &str = "SELECT key, coins, made_at FROM payments WHERE account = ?1
     ORDER BY made_at DESC, key LIMIT ?2";

decode_fields! {
    Account: id, username, name, role, coins, created_at, last_login_at;
    Grant: id, account, kind, created_at, expires_at, device;
    Payment: key, coins, made_at;
}

#[async_trait]
impl AccountStore for SqliteStore {
    async fn create_account(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        let create = query!(
            CREATE,
            account.id,
            account.username,
            account.username.folded(),
            account.name,
            account.role == AccountRole::Admin,
            codec::integer(account.coins),
            password.0,
            account.created_at,
            account.last_login_at
        );
        Ok(if self.changed("create an account", create).await? {
            CreateResult::Created
        } else {
            CreateResult::Taken
        })
    }

    async fn account_named(
        &self,
        username: &Username,
    ) -> PortResult<Option<(Account, PasswordHash)>> {
        let find = query!(NAMED, username.folded());
        self.row("look for an account", find, decode).await
    }

    async fn account(&self, id: AccountId) -> PortResult<Option<Account>> {
        let find = query!(FIND, id);
        self.row("read an account", find, decode).await
    }

    async fn accounts(&self, after: Option<&Username>, limit: u32) -> PortResult<Vec<Account>> {
        let after = after.map(Username::folded).unwrap_or_default();
        let list = query!(LIST, after, limit);
        self.rows("list accounts", list, decode).await
    }

    async fn signed_in(
        &self,
        id: AccountId,
        network: Option<&KeyDigest>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let network = network.map(|network| network.0);
        self.write("record a sign-in", move |tx| {
            tx.run(SIGNED_IN, params![id, now])?;
            if let Some(network) = network {
                tx.run(KNOW_NETWORK, params![id, network, now])?;
                tx.run(FORGET_NETWORKS, params![id, NETWORKS_MAX])?;
            }
            Ok(())
        })
        .await
    }

    async fn networks(&self, username: &Username) -> PortResult<Vec<KeyDigest>> {
        let list = query!(NETWORKS, username.folded());
        self.rows("read known networks", list, decode).await
    }

    async fn set_name(&self, id: AccountId, name: &str) -> PortResult<bool> {
        let set = query!(SET_NAME, id, name);
        self.changed("set the name of an account", set).await
    }

    async fn set_role(&self, id: AccountId, role: AccountRole) -> PortResult<bool> {
        let set = query!(SET_ROLE, id, role == AccountRole::Admin);
        self.changed("set the role of an account", set).await
    }

    async fn set_password(
        &self,
        id: AccountId,
        password: &PasswordHash,
        keep: Option<Uuid>,
    ) -> PortResult<bool> {
        let password = password.0.clone();
        self.write("set a password", move |tx| {
            tx.run(END_OTHERS, params![id, keep])?;
            Ok(tx.run(SET_PASSWORD, params![id, password])? > 0)
        })
        .await
    }

    async fn delete_account(&self, id: AccountId) -> PortResult<bool> {
        self.write("delete an account", move |tx| {
            let deleted = tx.run(DELETE, params![id])? > 0;
            sessions::delete(tx, id.0, None)?;
            catalogue::remove_all_of(tx, id.0)?;
            runs::forget_owner(tx.conn, id.0)?;
            for belongings in DELETE_BELONGINGS {
                tx.run(belongings, params![id])?;
            }
            tx.erase();
            Ok(deleted)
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
        let key = key.to_owned();
        self.write("pay", move |tx| pay(tx, id, coins, &key, now))
            .await
    }

    async fn payments(&self, id: AccountId, limit: u32) -> PortResult<Vec<Payment>> {
        let list = query!(PAYMENTS, id, limit);
        self.rows("list payments", list, decode).await
    }

    async fn grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let (grant, secret) = (grant.clone(), secret.0);
        self.write("store a grant", move |tx| {
            grants::add(tx, &grant, secret, now)
        })
        .await
    }

    async fn rotate(
        &self,
        id: Uuid,
        old: &KeyDigest,
        new: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<RotateResult> {
        let (old, new) = (old.0, new.0);
        self.write("change the secret of a grant", move |tx| {
            grants::rotate(tx, id, old, new, now)
        })
        .await
    }

    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        let find = query!(grants::FIND, id, now);
        self.row("read a grant", find, decode).await
    }

    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        let list = query!(grants::LIST, id, GRANTS_MAX);
        self.rows("list grants", list, decode).await
    }

    async fn revoke_grant(&self, id: Uuid) -> PortResult<()> {
        let end = query!(grants::END, id);
        self.execute("end a grant", end).await
    }

    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64> {
        let (end, grant) = match which {
            GrantFilter::One(grant) => (grants::END_OWN, grant),
            GrantFilter::Others(grant) => (grants::END_OTHERS, grant),
        };
        self.write("end grants", move |tx| {
            Ok(tx.run(end, params![id, grant])? as u64)
        })
        .await
    }

    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        self.read("read ended grants", move |conn| grants::ended(conn, after))
            .await
    }

    async fn publish_key(&self, key: PublicKey, now: DateTime<Utc>) -> PortResult<()> {
        self.write("publish a key", move |tx| grants::publish(tx, key, now))
            .await
    }

    async fn public_keys(&self) -> PortResult<Vec<PublicKey>> {
        let list = query!(grants::KEYS, PUBLIC_KEYS_MAX);
        self.rows("read public keys", list, decode).await
    }
}

fn pay(
    tx: &mut Tx<'_>,
    id: AccountId,
    coins: i64,
    key: &str,
    now: DateTime<Utc>,
) -> Result<PaymentResult> {
    let balance = tx.row(COINS, params![id], first::<i64>)?;
    let Some(balance) = balance else {
        return Ok(PaymentResult::Nobody);
    };
    if tx.exists(IS_PAID, params![id, key])? {
        return Ok(PaymentResult::Before(balance.unsigned_abs()));
    }
    let left = balance.saturating_add(coins);
    if left < 0 {
        return Ok(PaymentResult::TooFew(balance.unsigned_abs()));
    }
    tx.run(PAY, params![id, key, coins, now])?;
    tx.run(SET_COINS, params![id, left])?;
    Ok(PaymentResult::Now(left.unsigned_abs()))
}
