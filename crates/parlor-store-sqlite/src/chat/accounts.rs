//! Accounts of the people who sign in, the grants that keep them signed in, and public keys.

use crate::chat::catalogue;
use crate::chat::{room_deletion, rooms, sessions};
use crate::codec::{self, first};
use crate::companions::runs;
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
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
use uuid::Uuid;

const CREATE: &str = "INSERT INTO accounts
     (id, username, folded, name, admin, coins, password, created_at, last_login_at, gossip)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10) ON CONFLICT (folded) DO NOTHING";
const NAMED: &str =
    "SELECT id, username, name, admin, coins, created_at, last_login_at, gossip, password
     FROM accounts WHERE folded = ?1";
const FIND: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at, gossip
     FROM accounts WHERE id = ?1";
const LIST: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at, gossip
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
const SET_GOSSIP: &str = "UPDATE accounts SET gossip = ?2 WHERE id = ?1";
const SET_ROLE: &str = "UPDATE accounts SET admin = ?2 WHERE id = ?1";
const SET_PASSWORD: &str = "UPDATE accounts SET password = ?2 WHERE id = ?1";
const END_ALL_BUT: &str = "DELETE FROM grants WHERE account = ?1 AND id IS NOT ?2";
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

const GRANT: &str =
    "INSERT INTO grants (id, account, cookie, digest, created_at, expires_at, device)
     SELECT ?1, id, ?3, ?4, ?5, ?6, ?7 FROM accounts WHERE id = ?2";
const PRUNE_GRANTS: &str = "DELETE FROM grants WHERE account = ?1 AND (expires_at <= ?2 OR id IN
     (SELECT id FROM grants WHERE account = ?1 ORDER BY created_at DESC, id LIMIT -1 OFFSET ?3))";
/// Uses the same clock as the trigger that writes these rows.
const FORGET_ENDED: &str = "DELETE FROM ended_grants WHERE ended_at < (unixepoch() - ?1) * 1000000";
const ROTATE: &str = "UPDATE grants SET digest = ?3
     WHERE id = ?1 AND digest = ?2 AND cookie = 0 AND expires_at > ?4 RETURNING account";
const END_STOLEN: &str = "DELETE FROM grants
     WHERE id = ?1 AND cookie = 0 AND expires_at > ?2 RETURNING account";
const END: &str = "DELETE FROM grants WHERE id = ?1";
const END_OWN: &str = "DELETE FROM grants WHERE account = ?1 AND id = ?2";
const END_OTHERS: &str = "DELETE FROM grants WHERE account = ?1 AND id <> ?2";
const ENDED: &str = "SELECT seq, id FROM ended_grants WHERE seq > ?1 ORDER BY seq";
const GRANTED: &str =
    "SELECT g.id, g.account, g.cookie, g.created_at, g.expires_at, g.device, g.digest,
     a.id, a.username, a.name, a.admin, a.coins, a.created_at, a.last_login_at, a.gossip
     FROM grants AS g JOIN accounts AS a ON a.id = g.account WHERE g.id = ?1 AND g.expires_at > ?2";
const GRANTS: &str = "SELECT id, account, cookie, created_at, expires_at, device FROM grants
     WHERE account = ?1 ORDER BY created_at DESC, id LIMIT ?2";
const PUBLISH: &str = "INSERT INTO public_keys (key, published_at) VALUES (?1, ?2)
     ON CONFLICT (key) DO UPDATE SET published_at = max(published_at, ?2)";
const FORGET_KEYS: &str = "DELETE FROM public_keys WHERE published_at < ?1";
const KEYS: &str = "SELECT key FROM public_keys ORDER BY published_at DESC, key LIMIT ?1";

decode_fields! {
    Account: id, username, name, role, coins, created_at, last_login_at, gossip;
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
            account.last_login_at,
            account.gossip
        );
        let is_new = self.changed("create an account", create).await?;
        Ok(CreateResult::created_if(is_new))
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

    async fn set_gossip(&self, id: AccountId, gossip: bool) -> PortResult<bool> {
        let set = query!(SET_GOSSIP, id, gossip);
        self.changed("allow or refuse gossip", set).await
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
            tx.run(END_ALL_BUT, params![id, keep])?;
            Ok(tx.run(SET_PASSWORD, params![id, password])? > 0)
        })
        .await
    }

    async fn delete_account(&self, id: AccountId) -> PortResult<bool> {
        self.write("delete an account", move |tx| {
            rooms::forget_titles_by(tx.conn, id.0)?;
            room_deletion::forget_account(tx.conn, id.0)?;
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
        self.write("pay", move |tx| {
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
        })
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
            let values = params![
                grant.id,
                grant.account,
                grant.kind == GrantKind::Cookie,
                secret,
                grant.created_at,
                grant.expires_at,
                grant.device,
            ];
            let added = tx.run(GRANT, values)?;
            if added > 0 {
                tx.run(PRUNE_GRANTS, params![grant.account, now, GRANTS_MAX])?;
                tx.run(FORGET_ENDED, params![ENDED_FOR.num_seconds()])?;
            }
            Ok(added > 0)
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
            let rotated: Option<AccountId> = tx.row(ROTATE, params![id, old, new, now], decode)?;
            if let Some(account) = rotated {
                let account = tx.row(FIND, params![account], decode)?;
                return Ok(account.map_or(RotateResult::Unknown, |account| {
                    RotateResult::Rotated(Box::new(account))
                }));
            }
            let stolen = tx.row(END_STOLEN, params![id, now], decode)?;
            Ok(stolen.map_or(RotateResult::Unknown, RotateResult::Reused))
        })
        .await
    }

    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        let find = query!(GRANTED, id, now);
        self.row("read a grant", find, decode).await
    }

    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        let list = query!(GRANTS, id, GRANTS_MAX);
        self.rows("list grants", list, decode).await
    }

    async fn revoke_grant(&self, id: Uuid) -> PortResult<()> {
        let end = query!(END, id);
        self.execute("end a grant", end).await
    }

    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64> {
        let (end, grant) = match which {
            GrantFilter::One(grant) => (END_OWN, grant),
            GrantFilter::Others(grant) => (END_OTHERS, grant),
        };
        self.write("end grants", move |tx| {
            Ok(tx.run(end, params![id, grant])? as u64)
        })
        .await
    }

    /// There is only one writer, so the rows become visible in `seq` order.
    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        self.read("read ended grants", move |conn| {
            let after = codec::integer(after);
            let found: Vec<(i64, Uuid)> = conn.rows(ENDED, params![after], decode)?;
            Ok(EndedGrants {
                next: found.last().map_or(after, |(seq, _)| *seq).unsigned_abs(),
                ids: found.into_iter().map(|(_, id)| id).collect(),
            })
        })
        .await
    }

    async fn publish_key(&self, key: PublicKey, now: DateTime<Utc>) -> PortResult<()> {
        self.write("publish a key", move |tx| {
            tx.run(PUBLISH, params![key.0, now])?;
            tx.run(FORGET_KEYS, params![now - KEY_SILENCE_MAX])?;
            Ok(())
        })
        .await
    }

    async fn public_keys(&self) -> PortResult<Vec<PublicKey>> {
        let list = query!(KEYS, PUBLIC_KEYS_MAX);
        self.rows("read public keys", list, decode).await
    }
}
