//! Invitations to sign up.

use crate::database::Database;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::invitations::Invitations;
use parlor_ports::keys::KeyDigest;

statements! {
    ADD = "INSERT INTO invitations (digest, expires_at) VALUES ($1, $2) ON CONFLICT DO NOTHING";
    TAKE = "DELETE FROM invitations WHERE digest = $1 RETURNING expires_at";
}

#[async_trait]
impl Invitations for dyn Database {
    async fn add_invitation(&self, code: &KeyDigest, expires_at: DateTime<Utc>) -> PortResult<()> {
        let add = query!(ADD, code, expires_at);
        self.execute("store an invitation", add).await
    }

    async fn take_invitation(&self, code: &KeyDigest) -> PortResult<Option<DateTime<Utc>>> {
        self.row("use an invitation", query!(TAKE, code)).await
    }
}
