//! Invitations to sign up.

use crate::decode::decode;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::invitations::Invitations;
use parlor_ports::keys::KeyDigest;

const ADD: &str = "INSERT INTO invitations VALUES (?1, ?2) ON CONFLICT DO NOTHING";
const TAKE: &str = "DELETE FROM invitations WHERE digest = ?1 RETURNING expires_at";

#[async_trait]
impl Invitations for SqliteStore {
    async fn add_invitation(&self, code: &KeyDigest, expires_at: DateTime<Utc>) -> PortResult<()> {
        let add = query!(ADD, code.0, expires_at);
        self.execute("store an invitation", add).await
    }

    async fn take_invitation(&self, code: &KeyDigest) -> PortResult<Option<DateTime<Utc>>> {
        let code = code.0;
        self.write("use an invitation", move |tx| {
            tx.row(TAKE, params![code], decode)
        })
        .await
    }
}
