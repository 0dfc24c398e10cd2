//! Webhooks and their pending deliveries. Triggers add the deliveries.

use crate::codec;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::webhooks::{Webhook, WebhookDelivery, WebhookKind, Webhooks};
use uuid::Uuid;

const ADD: &str = "INSERT INTO webhooks VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING";
const LIST: &str = "SELECT id, url, secret, world FROM webhooks ORDER BY url, id";
const REMOVE: &str = "DELETE FROM webhooks WHERE id = ?1";
const TAKE: &str = "UPDATE webhook_deliveries SET due_at = ?3, tries = tries + 1 WHERE number IN
     (SELECT number FROM webhook_deliveries WHERE webhook = ?1 AND due_at <= ?2
      ORDER BY due_at, number LIMIT ?4)
     RETURNING number, kind, session, ord, at, tries";
const POSTPONE: &str = "UPDATE webhook_deliveries SET due_at = ?2 WHERE number = ?1";
const DONE: &str = "DELETE FROM webhook_deliveries WHERE number = ?1 AND ?2 IS NULL";

#[async_trait]
impl Webhooks for SqliteStore {
    async fn add_webhook(&self, webhook: &Webhook) -> PortResult<()> {
        let new = webhook.clone();
        self.write("keep a webhook", move |tx| {
            tx.run(ADD, params![new.id, new.url, new.secret, new.world])?;
            Ok(())
        })
        .await
    }

    async fn webhooks(&self) -> PortResult<Vec<Webhook>> {
        self.read("list webhooks", |conn| {
            conn.rows(LIST, [], |row| {
                let world: Option<String> = row.get(3)?;
                Ok(Webhook {
                    id: codec::uuid(row, 0)?,
                    url: row.get(1)?,
                    secret: row.get(2)?,
                    world: world.map(|_| codec::slug(row, 3)).transpose()?,
                })
            })
        })
        .await
    }

    async fn remove_webhook(&self, id: Uuid) -> PortResult<bool> {
        self.write("remove a webhook", move |tx| {
            Ok(tx.run(REMOVE, params![id])? > 0)
        })
        .await
    }

    async fn take_deliveries(
        &self,
        webhook: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<WebhookDelivery>> {
        self.write("take deliveries of a webhook", move |tx| {
            tx.rows(TAKE, params![webhook, now, until, limit], |row| {
                Ok(WebhookDelivery {
                    number: row.get(0)?,
                    webhook,
                    kind: WebhookKind::of_word(codec::text(row, 1)?),
                    session: ConversationId(codec::uuid(row, 2)?),
                    order: row.get(3)?,
                    at: codec::time(row, 4)?,
                    tries: row.get(5)?,
                })
            })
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
