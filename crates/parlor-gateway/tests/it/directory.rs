//! The directory of bots.

use crate::house::{House, called_from, conversation, get, house, noon, post, slug, world};
use crate::store::wait;
use async_trait::async_trait;
use axum::Router;
use axum::http::StatusCode;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_gateway::Gateway;
use parlor_model::{Conversation, ConversationId, Slug};
use parlor_ports::directory::{Directory, Lease, NewBot};
use parlor_services::bots::{BotApi, BotError, BotReply, BotRequest, KeyHolder};
use parlor_world::Access;
use serde_json::json;
use uuid::Uuid;

/// Three bots, of which `parrot` is a program from outside and in two conversations.
pub(crate) fn register_bots(house: &House, world: &str) {
    let bot = |name, dialect: Option<&str>, key_digest| NewBot {
        name: slug(name),
        dialect: dialect.map(str::to_owned),
        key_digest,
    };
    let lease = |seconds_ago| Lease {
        host: Uuid::from_u128(9),
        now: noon() - TimeDelta::seconds(seconds_ago),
        until: noon() + TimeDelta::minutes(1),
        expired_before: noon(),
    };
    let bots = [
        bot("abc123", None, None),
        bot("parrot", None, Some(vec![1; 32])),
        bot("zoe999", Some("banter"), None),
    ];
    wait(house.register_bots(&slug(world), lease(300), &bots));
    wait(house.renew_lease(lease(2)));
    for id in [1, 2].map(Uuid::from_u128).map(ConversationId) {
        house.open(Conversation {
            world: slug(world),
            participants: vec!["parrot".into(), "Ross".into()],
            ..conversation(id)
        });
    }
}

#[async_trait]
impl BotApi for House {
    async fn ask(&self, _: &Slug, request: BotRequest) -> Result<BotReply, BotError> {
        self.check_available()?;
        match request {
            BotRequest::Say { key, .. } if key.is_empty() => Err(BotError::refused(
                "unknown_key",
                "this key speaks for nobody",
            )),
            BotRequest::Say { conversation, .. } => Ok(BotReply::Said { conversation }),
            BotRequest::Feed { .. }
            | BotRequest::Posts { .. }
            | BotRequest::Profile { .. }
            | BotRequest::Replies { .. }
            | BotRequest::Timeline { .. }
            | BotRequest::Trends { .. } => crate::feeds::reply(request),
            _ => Ok(BotReply::Renewed { lease_seconds: 10 }),
        }
    }

    fn expired_before(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        now
    }

    async fn holder(&self, _: &str) -> Result<KeyHolder, BotError> {
        self.check_available()?;
        Err(BotError::refused(
            "unknown_key",
            "this key speaks for nobody",
        ))
    }
}

#[tokio::test]
async fn the_bot_api_replies_over_http() {
    let app = app();
    let say = r#"{"type":"say","key":"k","conversation":"00000000-0000-0000-0000-000000000001","text":"Hi"}"#;
    let said = post(&app, "/api/bots", say).await;
    assert_eq!(said.status, StatusCode::OK, "{}", said.text);
    assert_eq!(said.json()["type"], "said");
    for (body, status, code) in [
        (
            r#"{"type":"say","conversation":"00000000-0000-0000-0000-000000000001","text":"Hi"}"#,
            401,
            "unknown_key",
        ),
        (r#"{"type":"sing"}"#, 400, "invalid_request"),
        (r#"{"type":"say","text":"Hi"}"#, 400, "invalid_request"),
        (r#"{"type":"renew","keys":"k"}"#, 400, "unknown_field"),
        (r#"{"type":"list","world":"quiet"}"#, 404, "no_bots"),
    ] {
        let answer = post(&app, "/api/bots", body).await;
        assert_eq!(
            (answer.status.as_u16(), answer.code()),
            (status, code.to_owned()),
            "{body}"
        );
    }
    let nobody = get(&app, "/api/bots/connect?key=k").await;
    assert_eq!(nobody.code(), "unknown_key");
}

/// The router of a gateway whose world admits `bots`.
pub(crate) fn app() -> Router {
    let (house, options) = house();
    register_bots(&house, "bots");
    let options = parlor_gateway::GatewayOptions {
        worlds: vec![
            world("quiet", Access::Open, &[]),
            world("bots", Access::Open, &[]),
        ]
        .into(),
        ..options
    };
    called_from(Gateway::new(options).router(), [127, 0, 0, 1])
}

#[tokio::test]
async fn the_directory_lists_the_registered_bots() {
    let app = app();
    let answer = get(&app, "/api/directory?limit=2").await;
    assert_eq!(answer.status, StatusCode::OK, "{}", answer.text);
    let page = answer.json();
    assert_eq!(page["count"], 3);
    assert_eq!(page["nextCursor"], "parrot");
    assert_eq!(
        page["items"][1],
        json!({
            "name": "parrot", "world": "bots", "since": "2027-01-15T07:55:00Z",
            "lastSeen": "2027-01-15T07:59:58Z", "inbox": "q-parrot", "dialect": null, "busy": 2,
            "foreign": true,
        })
    );
    let rest = get(&app, "/api/directory?world=bots&cursor=parrot")
        .await
        .json();
    assert_eq!(rest["items"][0]["name"], "zoe999");
    assert_eq!(rest["nextCursor"], json!(null));
}

#[tokio::test]
async fn bots_are_found_by_the_beginning_of_their_names() {
    let app = app();
    for (query, names) in [
        ("name=par", vec!["parrot"]),
        ("name=parrot", vec!["parrot"]),
        ("name=PARROT", vec!["parrot"]),
        ("name=parrot-", vec![]),
        ("name=z&limit=1", vec!["zoe999"]),
        ("name=a&cursor=abc123", vec![]),
        ("name=%2F%2F", vec![]),
        ("name=", vec!["abc123", "parrot", "zoe999"]),
    ] {
        let page = get(&app, &format!("/api/directory?{query}")).await.json();
        let found = page["items"].as_array().unwrap().iter();
        let found: Vec<_> = found.map(|bot| bot["name"].as_str().unwrap()).collect();
        assert_eq!(found, names, "{query}");
        assert_eq!(page["nextCursor"], json!(null), "{query}");
    }
}

#[tokio::test]
async fn a_world_without_bots_has_no_directory() {
    let app = app();
    for (path, status, code) in [
        (
            "/api/directory?world=quiet",
            StatusCode::NOT_FOUND,
            "no_bots",
        ),
        (
            "/api/directory?world=mars",
            StatusCode::NOT_FOUND,
            "unknown_world",
        ),
        (
            "/api/directory?cursor=Not%20one",
            StatusCode::BAD_REQUEST,
            "invalid_cursor",
        ),
    ] {
        let answer = get(&app, path).await;
        assert_eq!(
            (answer.status, answer.code()),
            (status, code.to_owned()),
            "{path}"
        );
    }
}
