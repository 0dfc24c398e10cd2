//! Requests that a gateway proxies to other roles.

use crate::house::house;
use axum::body::Body;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::{MethodRouter, Router, get, put};
use bytes::Bytes;
use futures::{StreamExt, stream};
use http_body_util::BodyExt;
use parlor_gateway::auth::Proxies;
use parlor_gateway::{Gateway, HttpProxy, serve};
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

const SOON: Duration = Duration::from_secs(20);
const PART: Bytes = Bytes::from_static(&[7; 1 << 20]);

/// A gateway in front of a `characters` role that serves pictures with this handler.
async fn gateway_before(picture: MethodRouter) -> Router {
    // Clients need a crypto provider if another crate of the workspace enables TLS for them.
    #[expect(deprecated, reason = "ring is the only cryptography library here")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let role = Router::new().route("/api/characters/id/{id}/picture", picture);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(serve(listener, role, CancellationToken::new()));
    let (_, mut options) = house();
    let characters = HttpProxy::new("characters", &address, Proxies::default());
    options.upstreams.characters = Some(characters.unwrap());
    Gateway::new(options).router()
}

/// A handler that signals when it has the start of a picture, and echoes the picture once it is complete.
fn echo(has_begun: Arc<Notify>) -> MethodRouter {
    let echo = async move |request: Request| {
        let mut body = request.into_body().into_data_stream();
        let mut whole = Vec::new();
        while let Some(Ok(part)) = body.next().await {
            whole.extend_from_slice(&part);
            has_begun.notify_one();
        }
        whole.into_response()
    };
    put(echo)
}

#[tokio::test]
async fn a_proxied_response_says_which_headers_it_depends_on() {
    let picture = async || ([(header::VARY, "authorization, cookie")], "a picture");
    let app = gateway_before(get(picture)).await;

    let request = Request::get("/api/characters/id/tony/picture").body(Body::empty());
    let answer = app.oneshot(request.unwrap()).await.unwrap();

    assert_eq!(answer.status(), StatusCode::OK);
    assert_eq!(answer.headers()[header::VARY], "authorization, cookie");
}

#[tokio::test]
async fn a_gateway_streams_the_bodies_that_it_proxies() {
    let has_begun = Arc::new(Notify::new());
    let app = gateway_before(echo(has_begun.clone())).await;

    // The rest is sent once the start has reached the handler.
    let rest = stream::once(async move {
        has_begun.notified().await;
        PART
    });
    let body = stream::once(async { PART }).chain(rest);
    let body = Body::from_stream(body.map(Ok::<_, std::io::Error>));
    let request = Request::put("/api/characters/id/tony/picture").body(body);
    let answer = tokio::time::timeout(SOON, app.oneshot(request.unwrap()));
    let answer = answer.await.expect("it is not kept back").unwrap();
    assert_eq!(answer.status(), StatusCode::OK);
    let whole = answer.into_body().collect().await.unwrap().to_bytes();
    assert_eq!(whole.len(), 2 * PART.len());
}
