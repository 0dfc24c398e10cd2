//! People look after their own account: their name, their password, and where they are signed in.

use crate::house::{Answer, app, auth_service, called_from, house, noon, post, send};
use crate::ws;
use axum::Router;
use axum::body::Body;
use axum::http::{Request, StatusCode};
use futures::StreamExt;
use http_body_util::BodyExt;
use parlor_gateway::{AuthMode, Gateway};
use parlor_model::ManualClock;
use parlor_ports::accounts::AccountStore;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tower::ServiceExt;

const PASSWORD: &str = "two wet umbrellas";

/// Somebody who has signed in.
struct Marla<'a> {
    app: &'a Router,
    tokens: Value,
}

impl<'a> Marla<'a> {
    /// Signs up if necessary, then signs in.
    async fn at(app: &'a Router) -> Self {
        let payload = json!({"username": "marla", "password": PASSWORD}).to_string();
        post(app, "/register", &payload).await;
        let tokens = post(app, "/login", &payload).await.json();
        Self { app, tokens }
    }

    async fn ask(&self, method: &str, path: &str, body: Value) -> Answer {
        let token = self.tokens["access_token"].as_str().unwrap();
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("authorization", format!("Bearer {token}"))
            .header("user-agent", "curl/8.5.0")
            .header("content-type", "application/json");
        let request = request.body(Body::from(body.to_string())).unwrap();
        send(self.app, request).await
    }

    async fn is_signed_in(&self) -> bool {
        let me = self.ask("GET", "/me", json!({})).await;
        if me.status != StatusCode::OK {
            assert_eq!(me.code(), "invalid_token");
        }
        me.status == StatusCode::OK
    }
}

#[tokio::test]
async fn an_access_token_is_invalid_after_signing_out() {
    let (_, app) = app();
    let here = Marla::at(&app).await;
    let there = Marla::at(&app).await;
    for _ in 0..2 {
        let out = here.ask("POST", "/logout", json!({})).await;
        assert_eq!(out.status, StatusCode::NO_CONTENT, "again is no error");
    }
    assert!(!here.is_signed_in().await && there.is_signed_in().await);
    for (method, path) in [
        ("DELETE", "/me"),
        ("GET", "/me/export"),
        ("POST", "/validate"),
    ] {
        let answer = here.ask(method, path, json!({})).await;
        assert_eq!(answer.code(), "invalid_token", "{method} {path}");
    }
    let refresh = json!({"refresh_token": there.tokens["refresh_token"]});
    post(&app, "/logout", &refresh.to_string()).await;
    assert!(!there.is_signed_in().await);
}

#[tokio::test]
async fn changing_the_password_ends_only_the_other_sign_ins() {
    let (_, app) = app();
    let here = Marla::at(&app).await;
    let there = Marla::at(&app).await;
    let change = async |password: &str, new: &str| {
        let body = json!({"password": password, "new": new});
        here.ask("PUT", "/me/password", body).await
    };
    assert_eq!(
        change("wrong", "three dry umbrellas").await.code(),
        "wrong_password"
    );
    assert_eq!(change(PASSWORD, "qwertyuiop").await.code(), "weak_password");
    assert!(there.is_signed_in().await);
    let changed = change(PASSWORD, "three dry umbrellas").await;
    assert_eq!(changed.status, StatusCode::NO_CONTENT, "{}", changed.text);
    assert!(here.is_signed_in().await && !there.is_signed_in().await);
    let check = async |password: &str| {
        let body = json!({"password": password});
        here.ask("POST", "/me/password/check", body).await
    };
    assert_eq!(check(PASSWORD).await.code(), "wrong_password");
    assert_eq!(
        check("three dry umbrellas").await.status,
        StatusCode::NO_CONTENT
    );
    let old = json!({"username": "marla", "password": PASSWORD}).to_string();
    assert_eq!(post(&app, "/login", &old).await.code(), "wrong_credentials");
}

#[tokio::test]
async fn people_can_list_and_end_their_sign_ins() {
    let (house, mut options) = house();
    let clock = Arc::new(ManualClock::new(noon()));
    options.clock = clock.clone();
    options.sign_in = AuthMode::Here(auth_service(&house, clock.clone()));
    let app = Gateway::new(options).router();
    let sign_in_later = async || {
        clock.advance(Duration::from_secs(1));
        Marla::at(&app).await
    };
    let first = sign_in_later().await;
    let second = sign_in_later().await;
    let third = sign_in_later().await;
    let list = async || {
        let list = first.ask("GET", "/me/sign-ins", json!({})).await.json();
        list["items"].as_array().unwrap().clone()
    };
    let all = list().await;
    let current: Vec<_> = all.iter().map(|one| one["current"] == true).collect();
    assert_eq!(current, [false, false, true], "the latest first");
    let end = async |id: &str| {
        let path = format!("/me/sign-ins/{id}");
        first.ask("DELETE", &path, json!({})).await
    };
    let id = all[1]["id"].as_str().unwrap();
    assert_eq!(end(id).await.status, StatusCode::NO_CONTENT);
    assert_eq!(end(id).await.code(), "unknown_sign_in");
    assert!(!second.is_signed_in().await && third.is_signed_in().await);
    let out = first.ask("DELETE", "/me/sign-ins", json!({})).await;
    assert_eq!(out.status, StatusCode::NO_CONTENT);
    assert!(!third.is_signed_in().await && first.is_signed_in().await);
    assert_eq!(list().await.len(), 1);
}

#[tokio::test]
async fn people_are_called_by_the_name_that_they_chose() {
    let (_, app) = app();
    let marla = Marla::at(&app).await;
    let me = marla.ask("GET", "/me", json!({})).await.json();
    assert_eq!(
        (&me["name"], &me["chosenName"]),
        (&json!("marla"), &Value::Null)
    );
    let name = async |name: &str| marla.ask("PATCH", "/me", json!({"name": name})).await;
    assert_eq!(
        name(" Marla Quince ").await.json()["chosenName"],
        "Marla Quince"
    );
    for hidden in ["Marla\u{202e}", "\u{200b}", "a\nb", &"x".repeat(101)] {
        assert_eq!(name(hidden).await.code(), "invalid_name", "{hidden:?}");
        let payload = json!({"username": "joey", "name": hidden, "password": PASSWORD});
        let refused = post(&app, "/register", &payload.to_string()).await;
        assert_eq!(refused.code(), "invalid_name", "{hidden:?}");
    }
    assert_eq!(name("").await.json()["chosenName"], Value::Null);
}

#[tokio::test]
async fn guessers_are_throttled_while_the_owner_signs_in_from_a_known_network() {
    let (house, options) = house();
    let router = Gateway::new(options).router();
    let at = |address| called_from(router.clone(), address);
    let home = at([203, 0, 113, 7]);
    let abroad = at([198, 51, 100, 7]);
    Marla::at(&home).await;
    let sign_in = async |app: &Router, password: &str| {
        let payload = json!({"username": "marla", "password": password});
        post(app, "/login", &payload.to_string()).await
    };
    for n in 0..50 {
        let guesser = at([10, 0, 0, n]);
        assert_eq!(sign_in(&guesser, "wrong").await.code(), "wrong_credentials");
    }
    let guesser = at([10, 0, 1, 1]);
    assert_eq!(sign_in(&guesser, "wrong").await.code(), "too_many_tries");
    assert_eq!(sign_in(&home, PASSWORD).await.status, StatusCode::OK);
    assert_eq!(sign_in(&abroad, PASSWORD).await.header("retry-after"), "2");
    for _ in 0..5 {
        assert_eq!(sign_in(&home, "wrong").await.code(), "wrong_credentials");
    }
    assert_eq!(sign_in(&home, PASSWORD).await.code(), "too_many_tries");
    let networks = house.networks(&"marla".parse().unwrap()).await.unwrap();
    assert!(!networks.is_empty());
}

/// Connects to this path with this token, runs `leaves`, and returns how the connection ends.
async fn closed(address: &str, path: &str, token: &str, leaves: impl Future) -> Option<u16> {
    let mut request = format!("ws://{address}{path}")
        .into_client_request()
        .unwrap();
    let bearer = format!("Bearer {token}").parse().unwrap();
    request.headers_mut().insert("authorization", bearer);
    let (mut socket, _) = tokio_tungstenite::connect_async(request).await.unwrap();
    leaves.await;
    let ended = async {
        loop {
            match socket.next().await {
                Some(Ok(Message::Close(frame))) => return frame.map(|frame| frame.code.into()),
                Some(Ok(_)) => {}
                Some(Err(_)) | None => return None,
            }
        }
    };
    let ended = tokio::time::timeout(Duration::from_secs(20), ended);
    ended.await.expect("it ends")
}

#[tokio::test]
async fn signing_out_ends_connections_and_live_events() {
    let (_, options) = house();
    let (app, address) = ws::gateway(options).await;
    for path in ["/ws/ross", "/me/watch"] {
        let marla = Marla::at(&app).await;
        let token = marla.tokens["access_token"].as_str().unwrap();
        let leaves = marla.ask("POST", "/logout", json!({}));
        assert_eq!(closed(&address, path, token, leaves).await, Some(4401));
    }
    let marla = Marla::at(&app).await;
    let events = Request::get("/api/events");
    let token = marla.tokens["access_token"].as_str().unwrap();
    let events = events.header("authorization", format!("Bearer {token}"));
    let events = events.body(Body::empty()).unwrap();
    let events = app.clone().oneshot(events).await.unwrap();
    assert_eq!(events.status(), StatusCode::OK);
    marla.ask("POST", "/logout", json!({})).await;
    let all = tokio::time::timeout(Duration::from_secs(20), events.into_body().collect());
    all.await.expect("the stream ends").unwrap();
}
