//! A bare RabbitMQ client. Like Parlor, it uses durable queues, persistent messages and confirms,
//! with the same headers, body size and prefetch. It also publishes in batches on several
//! channels, and acknowledges each batch of deliveries with one frame.

use crate::setting::{Servers, short};
use anyhow::{Context, bail};
use futures::future::{try_join, try_join_all, try_join3};
use futures::stream::{self, StreamExt, TryStreamExt};
use lapin::options::{
    BasicAckOptions, BasicConsumeOptions, BasicPublishOptions, BasicQosOptions,
    ConfirmSelectOptions, QueueDeclareOptions, QueueDeleteOptions,
};
use lapin::types::{AMQPValue, FieldTable, ShortString};
use lapin::{BasicProperties, Channel, Connection, Consumer, PublisherConfirm};
use parlor_workers::worker::character::Concurrency;

use std::time::{Duration, Instant};

/// The number of queues, the same as in Friends.
const QUEUES: usize = 4;
/// The most messages that are published or acknowledged at once.
const BATCH_MAX: usize = 256;
/// The most batches of one queue that wait for their confirms.
const UNCONFIRMED_BATCHES_MAX: usize = 2;
/// How long a loop may take.
const TIMEOUT: Duration = Duration::from_secs(120);

/// What the bare client needs.
pub(crate) struct RawBroker {
    queues: Vec<RawQueue>,
    /// Two connections, because Parlor's publisher and consumer are usually separate processes.
    connections: [Connection; 2],
}

/// A queue with its own channels, on which one frame can acknowledge all deliveries so far.
struct RawQueue {
    name: ShortString,
    publishing: Channel,
    consumer: Consumer,
    /// Dropping it would end the consumer.
    _consuming: Channel,
    properties: BasicProperties,
    body: Vec<u8>,
}

impl RawBroker {
    /// Declares its queues. `name` must be unique.
    pub(crate) async fn open(
        servers: &Servers,
        name: &str,
        body_bytes: usize,
    ) -> anyhow::Result<Self> {
        let connections = [servers.channel().await?.0, servers.channel().await?.0];
        let mut queues = Vec::with_capacity(QUEUES);
        for n in 0..QUEUES {
            queues.push(
                RawQueue::open(&connections, short(&format!("{name}-raw-{n}"))?, body_bytes)
                    .await?,
            );
        }

        let broker = Self {
            queues,
            connections,
        };
        // Parlor is warmed up too.
        broker.messages_per_s(QUEUES * BATCH_MAX).await?;
        Ok(broker)
    }

    /// Publishes, consumes and acknowledges `n` messages; returns messages per second.
    pub(crate) async fn messages_per_s(&self, n: usize) -> anyhow::Result<f64> {
        let each = n.div_ceil(QUEUES);
        let started = Instant::now();
        let all = self
            .queues
            .iter()
            .map(|queue| try_join(queue.publish(each), queue.consume(each, None)));
        tokio::time::timeout(TIMEOUT, try_join_all(all))
            .await
            .context("the bare loop takes too long")??;
        Ok(per_s(each * QUEUES, started))
    }

    /// Like [`RawBroker::messages_per_s`], but each message is republished from one queue to a
    /// second before it is acknowledged. Returns the messages per second that made both hops.
    pub(crate) async fn two_hops_per_s(&self, n: usize) -> anyhow::Result<f64> {
        let [first, second, ..] = self.queues.as_slice() else {
            bail!("two hops need two queues");
        };
        let started = Instant::now();
        let all = try_join3(
            first.publish(n),
            first.consume(n, Some(second)),
            second.consume(n, None),
        );
        tokio::time::timeout(TIMEOUT, all)
            .await
            .context("the bare loop takes too long")??;
        Ok(per_s(n, started))
    }

    /// Publishes one message after the other; returns how long each took to reach its consumer.
    pub(crate) async fn round_trips(&self, n: usize) -> anyhow::Result<Vec<Duration>> {
        let queue = self.queues.first().context("there are queues")?;
        let mut consumer = queue.consumer.clone();
        let mut times = Vec::with_capacity(n);
        for _ in 0..n {
            let started = Instant::now();
            let confirm = queue.send().await?;
            let delivery = consumer
                .next()
                .await
                .context("the broker ended the consumer")??;
            times.push(started.elapsed());
            delivery.ack(BasicAckOptions::default()).await?;
            confirmed(confirm).await?;
        }
        Ok(times)
    }

    /// Deletes its queues and closes.
    pub(crate) async fn close(self) -> anyhow::Result<()> {
        for queue in &self.queues {
            queue
                .publishing
                .queue_delete(queue.name.clone(), QueueDeleteOptions::default())
                .await?;
        }
        for connection in self.connections {
            connection.close(200, short("done")?).await?;
        }
        Ok(())
    }
}

impl RawQueue {
    async fn open(
        [publisher, receiver]: &[Connection; 2],
        name: ShortString,
        body_bytes: usize,
    ) -> anyhow::Result<Self> {
        let publishing = publisher.create_channel().await?;
        publishing
            .confirm_select(ConfirmSelectOptions::default())
            .await?;
        publishing
            .queue_declare(
                name.clone(),
                QueueDeclareOptions::durable(),
                FieldTable::default(),
            )
            .await?;

        let consuming = receiver.create_channel().await?;
        consuming
            .basic_qos(Concurrency::default().prefetch, BasicQosOptions::default())
            .await?;
        let consumer = consuming
            .basic_consume(
                name.clone(),
                short("raw")?,
                BasicConsumeOptions::default(),
                FieldTable::default(),
            )
            .await?;

        Ok(Self {
            name,
            publishing,
            consumer,
            _consuming: consuming,
            properties: properties()?,
            body: vec![b'x'; body_bytes],
        })
    }

    async fn publish(&self, n: usize) -> anyhow::Result<()> {
        stream::iter((0..n).step_by(BATCH_MAX))
            .map(|sent| self.publish_batch(BATCH_MAX.min(n - sent)))
            .buffered(UNCONFIRMED_BATCHES_MAX)
            .try_collect()
            .await
    }

    /// Hands all the messages to the client library before it waits for any of them.
    async fn publish_batch(&self, n: usize) -> anyhow::Result<()> {
        for confirm in try_join_all((0..n).map(|_| self.send())).await? {
            confirmed(confirm).await?;
        }
        Ok(())
    }

    async fn send(&self) -> lapin::Result<PublisherConfirm> {
        let options = BasicPublishOptions {
            mandatory: true,
            immediate: false,
        };
        self.publishing
            .basic_publish(
                ShortString::default(),
                self.name.clone(),
                options,
                &self.body,
                self.properties.clone(),
            )
            .await
    }

    /// Consumes `n` messages, and passes each batch on to `next` before acknowledging it.
    async fn consume(&self, n: usize, next: Option<&Self>) -> anyhow::Result<()> {
        let mut handled = self
            .consumer
            .clone()
            .take(n)
            .ready_chunks(BATCH_MAX)
            .map(async |mut batch| {
                if let Some(next) = next {
                    next.publish_batch(batch.len()).await?;
                }
                anyhow::Ok(batch.pop().context("a batch is not empty")??)
            })
            .buffered(UNCONFIRMED_BATCHES_MAX);

        while let Some(last) = handled.try_next().await? {
            last.ack(BasicAckOptions { multiple: true }).await?;
        }
        Ok(())
    }
}

fn per_s(n: usize, started: Instant) -> f64 {
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let n = n as f64;
    n / started.elapsed().as_secs_f64()
}

async fn confirmed(confirm: PublisherConfirm) -> anyhow::Result<()> {
    if !confirm.await?.is_ack() {
        bail!("the broker refused a message of the bare loop");
    }
    Ok(())
}

/// Headers of the same size as Parlor's.
fn properties() -> anyhow::Result<BasicProperties> {
    let mut headers = FieldTable::default();
    let id = "00000000-0000-0000-0000-000000000000";
    for (name, value) in [
        ("cloudEvents:specversion", "1.0"),
        ("cloudEvents:id", id),
        ("cloudEvents:source", "/worlds/friends"),
        ("cloudEvents:type", "parlor.message.said"),
        ("cloudEvents:subject", id),
        ("cloudEvents:time", "2026-01-01T00:00:00.000000Z"),
        ("cloudEvents:recipient", "chandler"),
        (
            "traceparent",
            "00-00000000000000000000000000000000-0000000000000000-01",
        ),
    ] {
        headers.insert(short(name)?, AMQPValue::LongString(value.into()));
    }
    Ok(BasicProperties::default()
        .with_content_type(short("application/json")?)
        .with_message_id(short(id)?)
        .with_delivery_mode(2)
        .with_headers(headers))
}
