//! Invitations to sign up.

use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::invitations::Invitations;
use parlor_ports::keys::KeyDigest;

const ADD_SQL: &str =
    "INSERT INTO invitations (digest, expires_at) VALUES ($1, $2) ON CONFLICT DO NOTHING";
const TAKE_SQL: &str = "DELETE FROM invitations WHERE digest = $1 RETURNING expires_at";

#[async_trait]
impl Invitations for PostgresStore {
    async fn add_invitation(&self, code: &KeyDigest, expires_at: DateTime<Utc>) -> PortResult<()> {
        let add = sqlx::query(ADD_SQL).bind(&code.0[..]).bind(expires_at);
        self.execute("can't keep an invitation", add).await
    }

    async fn take_invitation(&self, code: &KeyDigest) -> PortResult<Option<DateTime<Utc>>> {
        let take = sqlx::query(TAKE_SQL).bind(&code.0[..]);
        self.row("can't use an invitation", take, first).await
    }
}
