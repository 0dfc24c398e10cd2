//! The client side, which sends pushes.

use super::message::{DeliverReply, DeliverRequest, WirePush};
use super::{CALL_BYTES_MAX, DELIVER, PUSHES_MAX};
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_ports::cache::{CALL_TIME_MAX, SessionHolder};
use parlor_ports::{PortError, PortResult};
use parlor_services::chat::{Courier, SessionPush};
use std::collections::HashMap;
use std::time::{Duration, Instant};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};
use tonic_prost::ProstCodec;

/// Maximum number of processes that connections are kept to.
const CHANNELS_MAX: usize = 256;
/// How long a process is skipped after a timeout, so that it doesn't hold up the others every time.
const SKIPPED_FOR: Duration = Duration::from_secs(2);

/// How every error of a delivery begins.
const UNDELIVERED: &str = "lines can't be delivered to another process";

/// Delivers pushes to other processes. Connections are opened lazily and reconnect automatically.
#[derive(Default)]
pub struct GrpcCourier {
    channels: Mutex<HashMap<String, Channel>>,
    /// Addresses that timed out, and until when they are skipped.
    skipped_until: Mutex<HashMap<String, Instant>>,
}

impl GrpcCourier {
    fn channel(&self, address: &str) -> PortResult<Channel> {
        let mut channels = self.channels.lock();
        if let Some(channel) = channels.get(address) {
            return Ok(channel.clone());
        }
        let endpoint = Endpoint::from_shared(format!("http://{address}"))
            .map_err(|error| PortError::terminal(UNDELIVERED, error))?;
        let channel = endpoint
            .connect_timeout(CALL_TIME_MAX)
            .timeout(CALL_TIME_MAX)
            .tcp_nodelay(true)
            .connect_lazy();
        if channels.len() >= CHANNELS_MAX {
            // Processes come and go, so clear the cache and let it refill with those in use.
            channels.clear();
        }
        channels.insert(address.to_owned(), channel.clone());
        Ok(channel)
    }

    fn is_skipped(&self, address: &str) -> bool {
        let mut skipped_until = self.skipped_until.lock();
        if !skipped_until.is_empty() {
            let now = Instant::now();
            skipped_until.retain(|_, until| *until > now);
        }
        skipped_until.contains_key(address)
    }

    /// Checks that a process accepts pushes at this address, without delivering any.
    pub async fn reach(&self, address: &str) -> PortResult<()> {
        let mut client = self.client(address)?;
        let empty_call = deliver(&mut client, DeliverRequest::default());
        match tokio::time::timeout(CALL_TIME_MAX, empty_call).await {
            // The peer accepts pushes, but only from callers that know its instance id.
            Ok(Err(status)) if status.code() == Code::PermissionDenied => Ok(()),
            Ok(reply) => reply.map_err(|status| delivery_error(status.message())),
            Err(_) => Err(delivery_error("it does not answer")),
        }
    }

    fn client(&self, address: &str) -> PortResult<Grpc<Channel>> {
        Ok(Grpc::new(self.channel(address)?)
            .max_decoding_message_size(CALL_BYTES_MAX)
            .max_encoding_message_size(CALL_BYTES_MAX))
    }

    async fn deliver_in_batches(
        &self,
        to: &SessionHolder,
        pushes: Vec<SessionPush>,
    ) -> PortResult<()> {
        let mut client = self.client(&to.address)?;
        let mut pushes = pushes.into_iter().map(WirePush::from).peekable();
        while pushes.peek().is_some() {
            let request = DeliverRequest {
                instance: to.instance.to_string(),
                news: pushes.by_ref().take(PUSHES_MAX).collect(),
            };
            deliver(&mut client, request)
                .await
                .map_err(|status| delivery_error(status.to_string()))?;
        }
        Ok(())
    }
}

#[async_trait]
impl Courier for GrpcCourier {
    async fn deliver(&self, to: &SessionHolder, pushes: Vec<SessionPush>) -> PortResult<()> {
        if self.is_skipped(&to.address) {
            return Err(delivery_error("it did not answer a moment ago"));
        }
        // The timeout covers connecting too, because other processes are waiting for their pushes.
        let delivered =
            tokio::time::timeout(CALL_TIME_MAX, self.deliver_in_batches(to, pushes)).await;
        delivered.unwrap_or_else(|_| {
            let until = Instant::now() + SKIPPED_FOR;
            self.skipped_until.lock().insert(to.address.clone(), until);
            Err(delivery_error("it does not answer"))
        })
    }
}

fn delivery_error(cause: impl std::fmt::Display) -> PortError {
    PortError::retryable(UNDELIVERED, cause)
}

async fn deliver(client: &mut Grpc<Channel>, request: DeliverRequest) -> Result<(), Status> {
    client
        .ready()
        .await
        .map_err(|error| Status::unavailable(error.to_string()))?;
    let codec: ProstCodec<DeliverRequest, DeliverReply> = ProstCodec::default();
    let path = PathAndQuery::from_static(DELIVER);
    let request = tonic::Request::new(request);
    client.unary(request, path, codec).await.map(drop)
}
