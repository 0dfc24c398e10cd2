//! Accounts of the people who sign in, the grants that keep them signed in, and public keys.

use super::account_deletion;
use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_ports::PortResult;
use parlor_ports::accounts::{
    AccountStore, CreateResult, ENDED_GRANT_RETENTION, EndedGrants, GRANTS_MAX, Grant, GrantFilter,
    KEY_SILENCE_MAX, NETWORKS_MAX, PUBLIC_KEYS_MAX, PasswordHash, Payment, PaymentResult,
    PublicKey, RotateResult,
};
use parlor_ports::keys::KeyDigest;
use uuid::Uuid;

const GENERATION: &str = "SELECT coalesce(max(generation), 0) FROM key_generation";
const ACCOUNT: &str = "accounts.id, username, name, admin, coins, accounts.created_at, last_login_at, gossip, suspended_at";
const GRANT: &str = "g.id, g.account, g.cookie, g.created_at, g.expires_at, g.device";

decode_fields! {
    Account: id, username, name, role, coins, created_at, last_login_at, allows_gossip, suspended_at;
    Grant: id, account, kind, created_at, expires_at, device;
    Payment: key, coins, made_at;
}

statements! {
    /// `folded` is the form in which usernames are compared. Changes no row if the username is taken.
    CREATE = "INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at, last_login_at, gossip,
            suspended_at)
        VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) ON CONFLICT (folded) DO NOTHING";
    NAMED = "SELECT", ACCOUNT, ", password FROM accounts WHERE folded = $1";
    FIND = "SELECT", ACCOUNT, "FROM accounts WHERE id = $1";
    LIST = "SELECT", ACCOUNT, "FROM accounts WHERE folded > $1 ORDER BY folded LIMIT $2";
    SET_NAME = "UPDATE accounts SET name = $2, name_is_chosen = true WHERE id = $1";
    SUGGEST_NAME = "UPDATE accounts SET name = $2 WHERE id = $1 AND NOT name_is_chosen";
    SET_GOSSIP = "UPDATE accounts SET gossip = $2 WHERE id = $1";
    SET_ROLE = "UPDATE accounts SET admin = $2 WHERE id = $1";
    SET_SUSPENDED = "UPDATE accounts SET suspended_at = $2 WHERE id = $1";
    SET_PASSWORD = "UPDATE accounts SET password = $2 WHERE id = $1";

    SIGNED_IN = "UPDATE accounts SET last_login_at = greatest(coalesce(last_login_at, $2), $2) WHERE id = $1";
    /// Records a sign-in from the network $2. The lock keeps the account from being deleted before the row is inserted.
    KNOW_NETWORK = "INSERT INTO known_networks AS k (account, network, last_at)
        SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (account, network) DO UPDATE SET last_at = greatest(k.last_at, $3)";
    /// Keeps only the account's $2 most recently used networks.
    FORGET_NETWORKS = "DELETE FROM known_networks WHERE account = $1 AND network IN
        (SELECT network FROM known_networks WHERE account = $1 ORDER BY last_at DESC, network LIMIT ALL OFFSET $2)";
    NETWORKS = "SELECT n.network FROM known_networks n JOIN accounts a ON a.id = n.account WHERE a.folded = $1";

    /// The lock makes one person's payments run one at a time.
    pub(crate) LOCK_COINS = "SELECT coins FROM accounts WHERE id = $1 FOR UPDATE";
    IS_PAID = "SELECT 1 FROM payments WHERE account = $1 AND key = $2";
    pub(crate) ADD_PAYMENT = "INSERT INTO payments (account, key, coins, made_at) VALUES ($1, $2, $3, $4)";
    SET_COINS = "UPDATE accounts SET coins = $2 WHERE id = $1";
    PAYMENTS = "SELECT key, coins, made_at FROM payments WHERE account = $1 ORDER BY made_at DESC, key LIMIT $2";

    /// The lock keeps the account from being deleted or suspended before the grant is inserted.
    ADD_GRANT = "INSERT INTO grants (id, account, cookie, digest, created_at, expires_at, device)
        SELECT $1, id, $3, $4, $5, $6, $7 FROM accounts WHERE id = $2 AND suspended_at IS NULL FOR KEY SHARE";
    /// Deletes the account's grants that have expired by $2, and all but its newest $3.
    PRUNE_GRANTS = "DELETE FROM grants WHERE account = $1 AND (expires_at <= $2 OR id IN
        (SELECT id FROM grants WHERE account = $1 ORDER BY created_at DESC, id LIMIT ALL OFFSET $3))";
    /// Uses the same clock as the trigger that writes these rows. Skips rows that others are deleting.
    FORGET_ENDED = "DELETE FROM ended_grants WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM ended_grants WHERE ended_at < clock_timestamp() - make_interval(secs => $1)
        FOR UPDATE SKIP LOCKED))"
        => sqlite: "DELETE FROM ended_grants WHERE ended_at < (unixepoch() - $1) * 1000000";
    ROTATE = "UPDATE grants SET digest = $3
        WHERE id = $1 AND digest = $2 AND NOT cookie AND expires_at > $4 RETURNING account";
    /// Ends a refresh grant whose old secret was presented again, which suggests that the secret was stolen.
    END_STOLEN = "DELETE FROM grants WHERE id = $1 AND NOT cookie AND expires_at > $2 RETURNING account";
    EXTEND = "UPDATE grants SET expires_at = greatest(expires_at, $2) WHERE id = $1";
    END = "DELETE FROM grants WHERE id = $1";
    END_OWN = "DELETE FROM grants WHERE account = $1 AND id = $2";
    END_OTHERS = "DELETE FROM grants WHERE account = $1 AND id IS DISTINCT FROM $2";
    /// The first column of the last row is the cursor for the next call. In PostgreSQL that is the oldest open
    /// transaction, which may yet end grants. SQLite has one writer, so its rows become visible in order.
    ENDED = "SELECT next, id FROM (SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint AS next) snapshot
        LEFT JOIN ended_grants ON xact >= $1::text::xid8"
        => sqlite: "SELECT seq, id FROM ended_grants WHERE seq > $1 ORDER BY seq";
    /// A guest has no password with which to sign in again, so their grant lasts as long as they do.
    GRANTED = "SELECT", GRANT, ", g.digest,", ACCOUNT,
        "FROM grants g JOIN accounts ON accounts.id = g.account
        WHERE g.id = $1 AND (g.expires_at > $2 OR EXISTS (SELECT 1 FROM guests WHERE account = g.account))";
    GRANTS = "SELECT", GRANT, "FROM grants g WHERE g.account = $1 ORDER BY g.created_at DESC, g.id LIMIT $2";

    PUBLISH_KEY = "INSERT INTO public_keys AS k (key, published_at, generation) VALUES ($1, $2, $3)
        ON CONFLICT (key) DO UPDATE SET published_at = greatest(k.published_at, $2)";
    FORGET_KEYS = "DELETE FROM public_keys WHERE published_at < $1";
    FORGET_OTHER_KEYS = "DELETE FROM public_keys WHERE key IS DISTINCT FROM $1";
    KEYS = "SELECT key FROM public_keys WHERE generation = (", GENERATION, ") ORDER BY published_at DESC, key LIMIT $1";
    KEY_GENERATION = GENERATION;
    NEXT_GENERATION = "INSERT INTO key_generation AS g (id, generation) VALUES (1, $1)
        ON CONFLICT (id) DO UPDATE SET generation = greatest(g.generation + 1, $1)";
}

#[async_trait]
impl AccountStore for dyn Database {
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
            account.role,
            account.coins,
            password,
            account.created_at,
            account.last_login_at,
            account.allows_gossip,
            account.suspended_at
        );
        let is_new = self.changed_any_row("create an account", create).await?;
        Ok(CreateResult::created_if(is_new))
    }

    async fn account_named(
        &self,
        username: &Username,
    ) -> PortResult<Option<(Account, PasswordHash)>> {
        let find = query!(NAMED, username.folded());
        self.row("look for an account", find).await
    }

    async fn account(&self, id: AccountId) -> PortResult<Option<Account>> {
        let find = query!(FIND, id);
        self.row("read an account", find).await
    }

    async fn accounts(&self, after: Option<&Username>, limit: u32) -> PortResult<Vec<Account>> {
        let after = after.map(Username::folded).unwrap_or_default();
        let list = query!(LIST, after, limit);
        self.rows("list accounts", list).await
    }

    async fn signed_in(
        &self,
        id: AccountId,
        network: Option<&KeyDigest>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let mut queries = vec![query!(SIGNED_IN, id, now)];
        if let Some(network) = network {
            queries.push(query!(KNOW_NETWORK, id, network, now));
            queries.push(query!(FORGET_NETWORKS, id, NETWORKS_MAX));
        }
        self.execute_each("record a sign-in", queries).await
    }

    async fn networks(&self, username: &Username) -> PortResult<Vec<KeyDigest>> {
        let list = query!(NETWORKS, username.folded());
        self.rows("read known networks", list).await
    }

    async fn set_name(&self, id: AccountId, name: &str) -> PortResult<bool> {
        let set = query!(SET_NAME, id, name);
        self.changed_any_row("set the name of an account", set)
            .await
    }

    async fn suggest_name(&self, id: AccountId, name: &str) -> PortResult<bool> {
        let set = query!(SUGGEST_NAME, id, name);
        self.changed_any_row("set the name of an account", set)
            .await
    }

    async fn set_gossip(&self, id: AccountId, gossip: bool) -> PortResult<bool> {
        let set = query!(SET_GOSSIP, id, gossip);
        self.changed_any_row("allow or refuse gossip", set).await
    }

    async fn set_role(&self, id: AccountId, role: AccountRole) -> PortResult<bool> {
        let set = query!(SET_ROLE, id, role);
        self.changed_any_row("set the role of an account", set)
            .await
    }

    async fn set_password(
        &self,
        id: AccountId,
        password: &PasswordHash,
        kept_grant: Option<Uuid>,
    ) -> PortResult<bool> {
        let set = query!(SET_PASSWORD, id, password);
        self.transaction("set a password", move |tx| async move {
            let exists = tx.run(set).await > 0;
            tx.run(query!(END_OTHERS, id, kept_grant)).await;
            Ok(exists)
        })
        .await
    }

    async fn set_suspended(&self, id: AccountId, since: Option<DateTime<Utc>>) -> PortResult<bool> {
        self.transaction("suspend an account", move |tx| async move {
            // A sign-in that is under way holds a key-share lock on the account. This lock waits for it; the update
            // would not.
            let exists = tx.run(query!(LOCK_COINS, id)).await > 0;
            tx.run(query!(SET_SUSPENDED, id, since)).await;
            if since.is_some() {
                tx.run(query!(END_OTHERS, id, None::<Uuid>)).await;
            }
            super::catalogue::note_change_of_owner(&tx, id.0).await?;
            Ok(exists)
        })
        .await
    }

    async fn delete_account(&self, id: AccountId) -> PortResult<bool> {
        account_deletion::delete_in_steps(self, id.0).await
    }

    async fn pay(
        &self,
        id: AccountId,
        coins: i64,
        key: &str,
        now: DateTime<Utc>,
    ) -> PortResult<PaymentResult> {
        let key = key.to_owned();
        self.transaction("pay", move |tx| async move {
            let Some(balance) = tx.row::<u64>(query!(LOCK_COINS, id)).await? else {
                return Ok(PaymentResult::NoAccount);
            };
            if tx.run(query!(IS_PAID, id, key)).await > 0 {
                return Ok(PaymentResult::Duplicate(balance));
            }
            // `coins` is negative for a charge. The conversion fails if the balance would fall below zero.
            let Ok(new_balance) = u64::try_from(balance.cast_signed().saturating_add(coins)) else {
                return Ok(PaymentResult::TooFewCoins(balance));
            };
            tx.run(query!(ADD_PAYMENT, id, key, coins, now)).await;
            tx.run(query!(SET_COINS, id, new_balance)).await;
            Ok(PaymentResult::Paid(new_balance))
        })
        .await
    }

    async fn payments(&self, id: AccountId, limit: u32) -> PortResult<Vec<Payment>> {
        let list = query!(PAYMENTS, id, limit);
        self.rows("list payments", list).await
    }

    async fn grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let add = query!(
            ADD_GRANT,
            grant.id,
            grant.account,
            grant.kind,
            secret,
            grant.created_at,
            grant.expires_at,
            grant.device
        );
        let prune = query!(PRUNE_GRANTS, grant.account, now, GRANTS_MAX);
        self.transaction("store a grant", move |tx| async move {
            let is_added = tx.run(add).await > 0;
            if is_added {
                tx.run(prune).await;
                tx.run(query!(FORGET_ENDED, ENDED_GRANT_RETENTION.num_seconds()))
                    .await;
            }
            Ok(is_added)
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
        const DOING: &str = "change the secret of a grant";
        // Needs no transaction: a second caller with the same old secret finds that the secret has changed.
        if let Some(account_id) = self.row(DOING, query!(ROTATE, id, old, new, now)).await? {
            return Ok(match self.account(account_id).await? {
                Some(account) => RotateResult::Rotated(Box::new(account)),
                None => RotateResult::Unknown,
            });
        }

        // If the grant is still valid, its secret is no longer `old`, so `old` is being reused.
        let owner_of_stolen_grant = self.row(DOING, query!(END_STOLEN, id, now)).await?;
        Ok(owner_of_stolen_grant.map_or(RotateResult::Unknown, RotateResult::Reused))
    }

    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        let find = query!(GRANTED, id, now);
        self.row("read a grant", find).await
    }

    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        let list = query!(GRANTS, id, GRANTS_MAX);
        self.rows("list grants", list).await
    }

    async fn extend_grant(&self, id: Uuid, until: DateTime<Utc>) -> PortResult<bool> {
        self.changed_any_row("extend a grant", query!(EXTEND, id, until))
            .await
    }

    async fn revoke_grant(&self, id: Uuid) -> PortResult<()> {
        let end = query!(END, id);
        self.execute("end a grant", end).await
    }

    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64> {
        let end = match which {
            GrantFilter::One(grant) => query!(END_OWN, id, grant),
            GrantFilter::Others(grant) => query!(END_OTHERS, id, grant),
        };
        self.count_changed("end grants", end).await
    }

    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        // PostgreSQL gives a row without an id if no grant has ended.
        let rows: Vec<(u64, Option<Uuid>)> =
            self.rows("read ended grants", query!(ENDED, after)).await?;
        Ok(EndedGrants {
            next: rows.last().map_or(after, |(next, _)| *next),
            ids: rows.into_iter().filter_map(|(_, id)| id).collect(),
        })
    }

    async fn publish_key(
        &self,
        key: PublicKey,
        generation: u64,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let publish = query!(PUBLISH_KEY, key, now, generation);
        let forget = query!(FORGET_KEYS, now - KEY_SILENCE_MAX);
        self.execute_each("publish a key", vec![publish, forget])
            .await
    }

    async fn public_keys(&self) -> PortResult<Vec<PublicKey>> {
        let list = query!(KEYS, PUBLIC_KEYS_MAX);
        self.rows("read public keys", list).await
    }

    async fn forget_keys_except(&self, kept_key: Option<PublicKey>) -> PortResult<()> {
        self.execute("forget public keys", query!(FORGET_OTHER_KEYS, kept_key))
            .await
    }

    async fn key_generation(&self) -> PortResult<u64> {
        self.one_row("read the generation of keys", query!(KEY_GENERATION))
            .await
    }

    async fn revoke_signing_keys(&self, now: DateTime<Utc>) -> PortResult<()> {
        let queries = vec![
            // Generation 0 means that the keys were never revoked.
            query!(NEXT_GENERATION, now.timestamp().max(1)),
            query!(FORGET_OTHER_KEYS, None::<PublicKey>),
        ];
        self.atomically("revoke the signing keys", queries)
            .await
            .map(drop)
    }
}
