//! The server side, which receives pushes.

use super::message::{DeliverReply, DeliverRequest, WirePush};
use super::{CALL_BYTES_MAX, DELIVER, PUSHES_MAX, SERVICE};
use parlor_ports::cache::SessionHolder;
use parlor_services::chat::Courier;
use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::body::Body;
use tonic::codegen::http::{Request as HttpRequest, Response as HttpResponse};
use tonic::codegen::{BoxFuture, Service};
use tonic::server::{Grpc, NamedService, UnaryService};
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status};
use tonic_prost::ProstCodec;

/// Receives pushes for this process until `shutdown`, and passes them to `courier`, which knows the process as
/// `here`.
pub async fn serve_deliveries(
    listener: TcpListener,
    here: SessionHolder,
    courier: Arc<dyn Courier>,
    shutdown: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let incoming = TcpIncoming::from(listener).with_nodelay(Some(true));
    Server::builder()
        .add_service(DeliveryService { here, courier })
        .serve_with_incoming_shutdown(incoming, shutdown.cancelled_owned())
        .await
}

#[derive(Clone)]
struct DeliveryService {
    here: SessionHolder,
    courier: Arc<dyn Courier>,
}

impl NamedService for DeliveryService {
    const NAME: &'static str = SERVICE;
}

impl DeliveryService {
    async fn accept_pushes(&self, request: DeliverRequest) -> Result<DeliverReply, Status> {
        if request.instance != self.here.instance.to_string() {
            return Err(Status::permission_denied("this is another process"));
        }
        if request.news.len() > PUSHES_MAX {
            return Err(Status::invalid_argument("too many pushes in one call"));
        }

        let pushes = request
            .news
            .into_iter()
            .map(WirePush::into_push)
            .collect::<Option<Vec<_>>>()
            .ok_or_else(|| Status::invalid_argument("a push is malformed"))?;
        self.courier
            .deliver(&self.here, pushes)
            .await
            .map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(DeliverReply {})
    }
}

impl UnaryService<DeliverRequest> for DeliveryService {
    type Response = DeliverReply;
    type Future = BoxFuture<Response<DeliverReply>, Status>;

    fn call(&mut self, request: Request<DeliverRequest>) -> Self::Future {
        let service = self.clone();
        Box::pin(async move {
            service
                .accept_pushes(request.into_inner())
                .await
                .map(Response::new)
        })
    }
}

impl Service<HttpRequest<Body>> for DeliveryService {
    type Response = HttpResponse<Body>;
    type Error = Infallible;
    type Future = BoxFuture<Self::Response, Infallible>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: HttpRequest<Body>) -> Self::Future {
        let service = self.clone();
        Box::pin(async move {
            if request.uri().path() != DELIVER {
                return Ok(Status::unimplemented("there is only Deliver").into_http());
            }
            let codec: ProstCodec<DeliverReply, DeliverRequest> = ProstCodec::default();
            let mut grpc = Grpc::new(codec).max_decoding_message_size(CALL_BYTES_MAX);
            Ok(grpc.unary(service, request).await)
        })
    }
}
