//! Webhooks and their pending deliveries. Triggers and [`super::consequences`] add those.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::webhooks::{Webhook, WebhookDelivery, Webhooks};
use uuid::Uuid;

const ADD_SQL: &str =
    "INSERT INTO webhooks (id, url, secret, world) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING";
const LIST_SQL: &str = "SELECT id, url, secret, world FROM webhooks ORDER BY url, id";
const REMOVE_SQL: &str = "DELETE FROM webhooks WHERE id = $1";
const TAKE_SQL: &str = "
WITH due AS (
    SELECT number FROM webhook_deliveries WHERE webhook = $1 AND due_at <= $2
    ORDER BY due_at, number LIMIT $4 FOR UPDATE SKIP LOCKED)
UPDATE webhook_deliveries d SET due_at = $3, tries = tries + 1 FROM due WHERE d.number = due.number
RETURNING d.number, kind || COALESCE(' ' || change, ''), session_id, in_room, world, line_id, line_order, at, tries";
const SETTLE_SQL: &str = "
WITH ends AS (SELECT * FROM unnest($1::bigint[], $2::timestamptz[]) AS u (number, again)),
done AS (DELETE FROM webhook_deliveries d USING ends WHERE d.number = ends.number AND again IS NULL)
UPDATE webhook_deliveries d SET due_at = again FROM ends WHERE d.number = ends.number AND again IS NOT NULL";

decode_fields! {
    Webhook: id, url, secret, world;
    WebhookDelivery: number, kind, talk, in_room, world, line, order, at, tries;
}

#[async_trait]
impl Webhooks for PostgresStore {
    async fn add_webhook(&self, webhook: &Webhook) -> PortResult<()> {
        let add = query!(
            ADD_SQL,
            webhook.id,
            &webhook.url,
            webhook.secret.as_slice(),
            webhook.world.as_ref(),
        );
        self.execute("can't store a webhook", add).await
    }

    async fn webhooks(&self) -> PortResult<Vec<Webhook>> {
        let list = query!(LIST_SQL);
        self.rows("can't list webhooks", list, decode).await
    }

    async fn remove_webhook(&self, id: Uuid) -> PortResult<bool> {
        let remove = query!(REMOVE_SQL, id);
        self.changed("can't remove a webhook", remove).await
    }

    async fn take_deliveries(
        &self,
        webhook: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<WebhookDelivery>> {
        let take = query!(TAKE_SQL, webhook, now, until, limit);
        self.rows("can't take deliveries of a webhook", take, decode)
            .await
    }

    async fn settle_deliveries(&self, ends: &[(i64, Option<DateTime<Utc>>)]) -> PortResult<()> {
        let (numbers, again): (Vec<_>, Vec<_>) = ends.iter().copied().unzip();
        let settle = query!(SETTLE_SQL, array(numbers), array(again));
        self.execute("can't end deliveries of a webhook", settle)
            .await
    }
}
