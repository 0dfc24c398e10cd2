//! Webhooks and their pending deliveries. Deliveries are added by triggers and by [`super::deliveries`].

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::webhooks::{Webhook, WebhookBacklog, WebhookDelivery, Webhooks};
use uuid::Uuid;

decode_fields! {
    Webhook: id, url, secret, world;
    WebhookBacklog: webhook, waiting, tries_max, given_up, given_up_at;
    WebhookDelivery: number, kind, talk, in_room, world, line, order, at, tries;
}

statements! {
    ADD = "INSERT INTO webhooks (id, url, secret, world) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING";
    LIST = "SELECT id, url, secret, world FROM webhooks ORDER BY url, id";
    REMOVE = "DELETE FROM webhooks WHERE id = $1";
    /// Claims up to $4 deliveries that are due at $2, by making them due again only at $3.
    TAKE = "WITH due AS (SELECT number FROM webhook_deliveries WHERE webhook = $1 AND due_at <= $2
            ORDER BY due_at, number LIMIT $4 FOR UPDATE SKIP LOCKED)
        UPDATE webhook_deliveries SET due_at = $3, tries = tries + 1 WHERE number IN (SELECT number FROM due)
        RETURNING number, kind || coalesce(' ' || change, ''), {session_id|session}, in_room, world, line_id,
            {line_order|ord}, at, tries";
    POSTPONE = "UPDATE webhook_deliveries AS d SET due_at = u.again FROM unnest($1, $2) AS u (number, again)
        WHERE d.number = u.number";
    FINISH = "DELETE FROM webhook_deliveries WHERE number = ANY ($1)";
    COUNT_GIVEN_UP = "UPDATE webhooks SET given_up = given_up + 1, given_up_at = $2
        WHERE id = (SELECT webhook FROM webhook_deliveries WHERE number = $1)";
    BACKLOGS = "SELECT w.id, count(d.number), coalesce(max(d.tries), 0), w.given_up, w.given_up_at
        FROM webhooks AS w LEFT JOIN webhook_deliveries AS d ON d.webhook = w.id GROUP BY w.id";
}

#[async_trait]
impl Webhooks for dyn Database {
    async fn add_webhook(&self, webhook: &Webhook) -> PortResult<()> {
        let add = query!(ADD, webhook.id, webhook.url, webhook.secret, webhook.world);
        self.execute("store a webhook", add).await
    }

    async fn webhooks(&self) -> PortResult<Vec<Webhook>> {
        let list = query!(LIST);
        self.rows("list webhooks", list).await
    }

    async fn remove_webhook(&self, id: Uuid) -> PortResult<bool> {
        let remove = query!(REMOVE, id);
        self.changed_any_row("remove a webhook", remove).await
    }

    async fn take_deliveries(
        &self,
        webhook: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<WebhookDelivery>> {
        let take = query!(TAKE, webhook, now, until, limit);
        self.rows("take deliveries of a webhook", take).await
    }

    async fn settle_deliveries(&self, outcomes: &[(i64, Option<DateTime<Utc>>)]) -> PortResult<()> {
        // Each outcome is a delivery's number, with the time of its next try if it is to be tried again.
        let (postponed, finished): (Vec<_>, Vec<_>) = outcomes
            .iter()
            .copied()
            .partition(|(_, retry_at)| retry_at.is_some());
        let postpone = query!(
            POSTPONE,
            each(postponed.iter().map(|(number, _)| number)),
            each(postponed.iter().map(|(_, retry_at)| retry_at))
        );
        let finish = query!(FINISH, each(finished.iter().map(|(number, _)| number)));
        self.execute_each("end deliveries of a webhook", vec![finish, postpone])
            .await
    }

    async fn give_up_delivery(&self, number: i64, now: DateTime<Utc>) -> PortResult<()> {
        let queries = vec![
            query!(COUNT_GIVEN_UP, number, now),
            query!(FINISH, each([number])),
        ];
        self.atomically("give up a delivery of a webhook", queries)
            .await
            .map(drop)
    }

    async fn webhook_backlogs(&self) -> PortResult<Vec<WebhookBacklog>> {
        self.rows("count deliveries of webhooks", query!(BACKLOGS))
            .await
    }
}
