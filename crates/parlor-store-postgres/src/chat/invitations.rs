//! Invitations to sign up.

use crate::parameter::query;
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
        let add = query!(ADD_SQL, code, expires_at);
        self.execute("can't store an invitation", add).await
    }

    async fn take_invitation(&self, code: &KeyDigest) -> PortResult<Option<DateTime<Utc>>> {
        let take = query!(TAKE_SQL, code);
        self.row("can't use an invitation", take, first).await
    }
}
