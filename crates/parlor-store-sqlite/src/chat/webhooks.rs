//! Webhooks and their pending deliveries. Triggers and [`super::deliveries`] add those.

use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::webhooks::{Webhook, WebhookDelivery, Webhooks};
use uuid::Uuid;

const ADD: &str = "INSERT INTO webhooks VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING";
const LIST: &str = "SELECT id, url, secret, world FROM webhooks ORDER BY url, id";
const REMOVE: &str = "DELETE FROM webhooks WHERE id = ?1";
const TAKE: &str = "UPDATE webhook_deliveries SET due_at = ?3, tries = tries + 1 WHERE number IN
     (SELECT number FROM webhook_deliveries WHERE webhook = ?1 AND due_at <= ?2
      ORDER BY due_at, number LIMIT ?4)
     RETURNING number, kind || ifnull(' ' || change, ''), session, in_room, world, line_id, ord, at, tries";
const POSTPONE: &str = "UPDATE webhook_deliveries SET due_at = ?2 WHERE number = ?1";
const DONE: &str = "DELETE FROM webhook_deliveries WHERE number = ?1 AND ?2 IS NULL";

decode_fields! {
    Webhook: id, url, secret, world;
    WebhookDelivery: number, kind, talk, in_room, world, line, order, at, tries;
}

#[async_trait]
impl Webhooks for SqliteStore {
    async fn add_webhook(&self, webhook: &Webhook) -> PortResult<()> {
        let add = query!(ADD, webhook.id, webhook.url, webhook.secret, webhook.world);
        self.execute("store a webhook", add).await
    }

    async fn webhooks(&self) -> PortResult<Vec<Webhook>> {
        let list = query!(LIST);
        self.rows("list webhooks", list, decode).await
    }

    async fn remove_webhook(&self, id: Uuid) -> PortResult<bool> {
        let remove = query!(REMOVE, id);
        self.changed("remove a webhook", remove).await
    }

    async fn take_deliveries(
        &self,
        webhook: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<WebhookDelivery>> {
        self.write("take deliveries of a webhook", move |tx| {
            tx.rows(TAKE, params![webhook, now, until, limit], decode)
        })
        .await
    }

    async fn settle_deliveries(&self, ends: &[(i64, Option<DateTime<Utc>>)]) -> PortResult<()> {
        let ends = ends.to_vec();
        self.write("end deliveries of a webhook", move |tx| {
            for (number, again) in &ends {
                tx.run(again.map_or(DONE, |_| POSTPONE), params![number, again])?;
            }
            Ok(())
        })
        .await
    }
}
