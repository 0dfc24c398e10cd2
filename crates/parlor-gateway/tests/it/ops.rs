//! Operations over HTTP: roles, inboxes, dead letters, figures, paces, and the packet inspector.

use crate::house::{
    TALK, app, called_from, conversation, get, house, message, noon, post, send, slug,
};
use crate::ops_data::{RACHEL, role};
use crate::store::wait;
use axum::Router;
use axum::body::Body;
use axum::http::{Request, StatusCode};
use chrono::TimeDelta;
use parlor_gateway::{Gateway, Ops};
use parlor_model::steps::trace::SpanContext;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, Effects, Envelope, EventBody, EventId,
    LatencyBreakdown, Message, NewMessage, OutboxRow,
};
use parlor_ports::directory::Directory;
use parlor_ports::pacing::PaceStore;
use parlor_ports::presence::{DesiredState, Presence};
use parlor_ports::store::StoreAdmin;
use serde_json::{Value, json};
use std::sync::Arc;
use uuid::Uuid;

async fn patch(app: &Router, path: &str, body: &Value) -> crate::house::Answer {
    let request = Request::patch(path).header("content-type", "application/json");
    send(app, request.body(Body::from(body.to_string())).unwrap()).await
}

#[tokio::test]
async fn the_pace_is_set_stored_and_shown() {
    let (house, app) = app();
    let answer = patch(&app, "/api/worlds/friends", &json!({"pace": "250ms"})).await;
    assert_eq!(answer.status, StatusCode::OK, "{}", answer.text);
    assert_eq!(answer.json()["pace"], "250ms");
    assert_eq!(
        get(&app, "/api/worlds/friends").await.json()["pace"],
        "250ms"
    );
    let changed = wait(house.pace(&slug("friends")));
    assert_eq!(changed, Some("250ms".parse().unwrap()));

    let both = json!({"pace": "0", "paused": true});
    let answer = patch(&app, "/api/worlds/friends", &both).await.json();
    assert_eq!(
        (&answer["pace"], &answer["paused"]),
        (&json!("0"), &json!(true))
    );
}

#[tokio::test]
async fn only_an_operator_may_close_conversations() {
    let (house, options) = house();
    let feed = ConversationId(Uuid::from_u128(9));
    house.open(Conversation {
        kind: ConversationKind::Feed,
        ..conversation(feed)
    });
    let router = Gateway::new(options).router();
    let close = async |address, id: ConversationId| {
        let app = called_from(router.clone(), address);
        post(&app, &format!("/api/conversations/{id}/close"), "").await
    };
    let near = [127, 0, 0, 1];
    let far = [203, 0, 113, 9];
    for id in [feed, TALK] {
        let refused = close(far, id).await;
        assert_eq!(
            (refused.status, refused.code()),
            (StatusCode::FORBIDDEN, "not_operator".to_owned())
        );
        assert_eq!(close(near, id).await.json()["status"], "CLOSED");
    }
}

#[tokio::test]
async fn an_invalid_pace_is_refused() {
    let (house, app) = app();
    for pace in ["fast", "-1s", "61s", "1h", ""] {
        let answer = patch(&app, "/api/worlds/friends", &json!({ "pace": pace })).await;
        assert_eq!(
            (answer.status, answer.code()),
            (StatusCode::UNPROCESSABLE_ENTITY, "invalid_pace".into()),
            "{pace}"
        );
    }
    assert_eq!(wait(house.pace(&slug("friends"))), None);
}

#[tokio::test]
async fn conversations_of_all_worlds_are_filtered_by_participant() {
    let (house, app) = app();
    let other = ConversationId(Uuid::from_u128(8));
    house.open(parlor_model::Conversation {
        participants: vec!["Joey".into(), "Ross".into()],
        ..conversation(other)
    });
    house.open(parlor_model::Conversation {
        world: slug("club"),
        ..conversation(ConversationId(Uuid::from_u128(9)))
    });
    let ids = async |query: &str| {
        let list = get(&app, &format!("/api/conversations{query}"))
            .await
            .json();
        let items = list["items"].as_array().unwrap().clone();
        items
            .into_iter()
            .map(|item| item["id"].clone())
            .collect::<Vec<_>>()
    };
    let talk = json!(TALK);
    let other = json!(other);
    assert_eq!(
        ids("").await,
        [other.clone(), talk.clone()],
        "none of the club"
    );
    for name in ["joey", "Joey"] {
        let found = ids(&format!("?participant={name}")).await;
        assert_eq!(found, std::slice::from_ref(&other));
    }
    assert_eq!(ids("?world=friends&participant=rachel").await, [talk]);
    let bad = get(&app, "/api/conversations?participant=a%0Ab").await;
    assert_eq!(bad.code(), "invalid_query");
    assert_eq!(
        get(&app, "/api/conversations?world=club").await.code(),
        "sign_in_required"
    );
}

#[tokio::test]
async fn roles_are_listed_with_their_status() {
    let (house, app) = app();
    let late = Uuid::from_u128(RACHEL.as_u128() + 1);
    let gone = Uuid::from_u128(RACHEL.as_u128() + 2);
    wait(house.heartbeat(late, &role("jobs"), noon() - TimeDelta::seconds(6)));
    wait(house.supervise_roles(&[(late, role("jobs"))], noon()));
    wait(house.heartbeat(gone, &role("jobs"), noon() - TimeDelta::seconds(60)));
    let list = get(&app, "/api/roles").await.json();
    let items = list["items"].as_array().unwrap();
    let statuses: Vec<_> = items.iter().map(|item| &item["status"]).collect();
    assert_eq!(statuses, ["up", "late", "gone"]);
    let rachel = &items[0];
    assert_eq!(rachel["names"], json!(["rachel"]));
    assert_eq!(
        (&rachel["supervised"], &rachel["pid"]),
        (&json!(true), &json!(4711))
    );
    assert_eq!(items[2]["supervised"], false);
}

#[tokio::test]
async fn a_supervised_role_is_stopped_and_started() {
    let (house, app) = app();
    let wanted = || wait(house.roles(1))[0].desired_state;
    let stopped = post(&app, &format!("/api/roles/{RACHEL}/stop"), "").await;
    assert_eq!(stopped.status, StatusCode::ACCEPTED, "{}", stopped.text);
    assert_eq!(
        (stopped.json()["wanted"].clone(), wanted()),
        (json!("stopped"), DesiredState::Stopped)
    );
    let started = post(&app, &format!("/api/roles/{RACHEL}/start"), "").await;
    assert_eq!(
        (started.json()["wanted"].clone(), wanted()),
        (json!("running"), DesiredState::Running)
    );
}

#[tokio::test]
async fn a_role_that_can_not_be_stopped_says_why() {
    let (house, app) = app();
    let alone = Uuid::from_u128(2);
    let gateway = Uuid::from_u128(3);
    wait(house.heartbeat(alone, &role("all"), noon()));
    wait(house.supervise_roles(&[(gateway, role("gateway"))], noon()));
    for (id, status, code) in [
        (Uuid::from_u128(1), StatusCode::NOT_FOUND, "unknown_role"),
        (alone, StatusCode::CONFLICT, "not_supervised"),
        (gateway, StatusCode::CONFLICT, "gateway_stays"),
    ] {
        let answer = post(&app, &format!("/api/roles/{id}/stop"), "").await;
        assert_eq!((answer.status, answer.code()), (status, code.into()));
    }
    assert_eq!(
        post(&app, "/api/roles/42/stop", "").await.code(),
        "invalid_id"
    );
}

/// An app with these ops, called from this address.
fn app_of(ops: Ops, address: [u8; 4]) -> Router {
    let (_, mut options) = house();
    options.ops = ops;
    called_from(Gateway::new(options).router(), address)
}

#[tokio::test]
async fn the_ops_setting_decides_who_may_operate_the_server() {
    const HERE: [u8; 4] = [127, 0, 0, 1];
    const THERE: [u8; 4] = [192, 168, 1, 7];
    let drop = r#"{"world": "friends", "all": true}"#;
    for (ops, from, code) in [
        (Ops::Loopback, HERE, None),
        (Ops::Loopback, THERE, Some("not_operator")),
        (Ops::Open, THERE, None),
        (Ops::Off, HERE, Some("ops_off")),
    ] {
        let app = app_of(ops, from);
        for (path, body) in [
            (format!("/api/roles/{RACHEL}/stop"), ""),
            (format!("/api/roles/{RACHEL}/start"), ""),
            ("/api/dead-letters/replay".to_owned(), drop),
            ("/api/dead-letters/drop".to_owned(), drop),
            ("/api/worlds/friends/pause".to_owned(), ""),
            ("/api/worlds/friends/resume".to_owned(), ""),
        ] {
            let answer = post(&app, &path, body).await;
            match code {
                None => assert!(answer.status.is_success(), "{path}: {}", answer.text),
                Some(code) => assert_eq!(
                    (answer.status, answer.code()),
                    (StatusCode::FORBIDDEN, code.into()),
                    "{ops:?} {path}"
                ),
            }
        }
        // Everybody may look, but not see the machines.
        let rachel = &get(&app, "/api/roles").await.json()["items"][0];
        let process = (&rachel["pid"], rachel["host"] == "");
        let shown = if code.is_none() {
            json!(4711)
        } else {
            Value::Null
        };
        assert_eq!(process, (&shown, code.is_some()), "{rachel}");
        let world = get(&app, "/api/worlds/friends").await.json();
        assert_eq!(world["mayOperate"], code.is_none());
        assert_eq!(world["mayOperateServer"], code.is_none());
    }
}

#[tokio::test]
async fn cross_origin_and_proxied_callers_may_not_operate_the_server() {
    let (house, app) = app();
    for (name, value, code) in [
        ("origin", "http://localhost:5173", "cross_site"),
        ("origin", "http://evil.example", "cross_site"),
        ("origin", "null", "cross_site"),
        ("sec-fetch-site", "same-site", "cross_site"),
        ("x-forwarded-for", "203.0.113.9", "not_operator"),
        ("forwarded", "for=203.0.113.9", "not_operator"),
    ] {
        let request = Request::post(format!("/api/roles/{RACHEL}/stop"))
            .header("host", "localhost:8000")
            .header(name, value);
        let answer = send(&app, request.body(Body::empty()).unwrap()).await;
        assert_eq!(
            (answer.status, answer.code()),
            (StatusCode::FORBIDDEN, code.into()),
            "{name}: {value}"
        );
    }
    assert_eq!(wait(house.roles(1))[0].desired_state, DesiredState::Running);
    let own = Request::post(format!("/api/roles/{RACHEL}/stop"))
        .header("host", "localhost:8000")
        .header("origin", "http://localhost:8000");
    let answer = send(&app, own.body(Body::empty()).unwrap()).await;
    assert_eq!(answer.status, StatusCode::ACCEPTED, "a page of its own may");
}

#[tokio::test]
async fn the_inbox_list_combines_figures_from_the_bus_and_the_roles() {
    let (_, app) = app();
    let list = get(&app, "/api/bus/inboxes").await.json();
    let items = list["items"].as_array().unwrap();
    assert_eq!(items.len(), 3, "none of the club: {list}");
    assert_eq!(
        items[1],
        json!({
            "name": "q-Rachel", "world": "friends", "character": "rachel", "kind": "character",
            "ready": 7, "unacked": 2, "consumers": 1,
            "publishedPerSecond": 1.5, "deliveredPerSecond": 1.0
        })
    );
    assert_eq!(items[0]["unacked"], 0);
    let first = get(&app, "/api/bus/inboxes?world=friends&limit=2")
        .await
        .json();
    let next = first["nextCursor"].as_str().unwrap();
    let rest = get(&app, &format!("/api/bus/inboxes?limit=2&cursor={next}"))
        .await
        .json();
    assert_eq!(rest["items"][0]["name"], "q-Joey");
    assert_eq!(rest["nextCursor"], Value::Null);
    let found = get(&app, "/api/bus/inboxes?name=Rach&limit=1").await.json();
    assert_eq!(found["items"][0]["name"], "q-Rachel");
    assert_eq!(found["nextCursor"], Value::Null, "{found}");
    assert_eq!(
        get(&app, "/api/bus/inboxes?world=club").await.code(),
        "sign_in_required"
    );
}

#[tokio::test]
async fn dead_letters_are_listed_replayed_and_dropped() {
    let (house, app) = app();
    let list = get(&app, "/api/dead-letters?world=friends").await.json();
    assert_eq!(list["items"][0]["id"], "first");
    assert_eq!(
        list["items"][0]["headers"],
        json!([{"name": "kind", "value": "foreign"}])
    );
    let one = json!({"world": "friends", "ids": ["first"]}).to_string();
    let replayed = post(&app, "/api/dead-letters/replay", &one).await;
    assert_eq!(replayed.json(), json!({"count": 1}), "{}", replayed.text);
    let all = json!({"world": "friends", "all": true}).to_string();
    let dropped = post(&app, "/api/dead-letters/drop", &all).await;
    assert_eq!(dropped.json(), json!({"count": 1}));
    assert!(house.ops_data.letters().is_empty());
}

#[tokio::test]
async fn dropping_dead_letters_requires_an_explicit_choice() {
    let (house, app) = app();
    for body in [
        json!({"world": "friends"}),
        json!({"world": "friends", "ids": []}),
        json!({"world": "friends", "ids": ["first"], "all": true}),
        json!({"world": "friends", "ids": vec!["x"; 1_001]}),
    ] {
        let answer = post(&app, "/api/dead-letters/drop", &body.to_string()).await;
        assert_eq!(
            (answer.status, answer.code()),
            (StatusCode::UNPROCESSABLE_ENTITY, "no_choice".into())
        );
    }
    let nowhere = post(&app, "/api/dead-letters/drop", r#"{"all": true}"#).await;
    assert_eq!(nowhere.code(), "unknown_world");
    assert_eq!(house.ops_data.letters().len(), 2);
}

#[tokio::test]
async fn the_inspector_shows_the_envelopes_and_the_time_of_each_stage() {
    let (house, app) = app();
    let line = message(TALK, 4);
    let answer = Message {
        created_at: noon() + TimeDelta::milliseconds(1_500),
        ..message(TALK, 5)
    };
    let timed = |message, [waited, loaded, decided, spoke]: [_; 4]| NewMessage {
        message: Arc::new(message),
        audience: vec!["Ross".into(), "Rachel".into(), "Joey".into()].into(),
        latency: Some(LatencyBreakdown {
            waited,
            loaded,
            decided,
            spoke,
        }),
    };
    house.say_all([
        timed(line.clone(), [1_048_576, 400, 10, 90]),
        timed(answer, [1_499_000, 900, 0, 100]),
    ]);
    let seen = get(&app, &format!("/api/messages/{}", line.id))
        .await
        .json();
    assert_eq!(seen["message"]["id"], json!(line.id));
    assert_eq!(seen["traceId"], TALK.0.simple().to_string());
    let deliveries = seen["deliveries"].as_array().unwrap();
    let to: Vec<_> = deliveries
        .iter()
        .map(|d| (&d["recipient"], &d["envelope"]["type"]))
        .collect();
    let said = "parlor.message.said";
    let overheard = "parlor.message.overheard";
    assert_eq!(
        to,
        [
            (&json!("rachel"), &json!(said)),
            (&json!("joey"), &json!(overheard))
        ]
    );
    let first = &deliveries[0];
    assert_eq!(
        (&first["inbox"], &first["routingKey"]),
        (&json!("q-Rachel"), &json!("Rachel"))
    );
    assert_eq!(
        (&seen["inbox"], &seen["envelope"]),
        (&first["inbox"], &first["envelope"])
    );
    assert_eq!(
        first["envelope"]["data"],
        serde_json::to_value(&line).unwrap()
    );
    let hop = &seen["hop"];
    assert_eq!(
        hop["micros"],
        json!({
            "waited": 1_048_576, "loaded": 400, "decided": 10, "spoke": 90, "committed": 1_499_000
        })
    );
    assert_eq!(hop["spokenAt"], seen["message"]["createdAt"]);
}

#[tokio::test]
async fn the_error_for_an_unknown_message_says_what_was_searched() {
    let (house, app) = app();
    let line = message(TALK, 1);
    let elsewhere = Uuid::from_u128(5);
    let answer = get(
        &app,
        &format!("/api/messages/{}?conversation={elsewhere}", line.id),
    )
    .await;
    assert_eq!(
        (answer.status, answer.code()),
        (StatusCode::NOT_FOUND, "unknown_message".into())
    );
    let answer = get(&app, &format!("/api/messages/{elsewhere}")).await;
    assert!(
        answer.json()["detail"].as_str().unwrap().contains("newest"),
        "{}",
        answer.text
    );
    drop(house);
}

fn unsent(id: EventId) -> OutboxRow {
    let envelope = Envelope {
        id,
        world: slug("friends"),
        conversation: TALK,
        recipient: slug("rachel"),
        time: noon(),
        traceparent: SpanContext::of_event(TALK.0, id),
        body: EventBody::Said(Arc::new(message(TALK, 1))),
    };
    OutboxRow {
        inbox: "q-Rachel".to_owned(),
        envelope: Arc::new(envelope),
        due_at: noon(),
        is_parked: true,
    }
}

#[tokio::test]
async fn stats_come_from_the_roles_and_are_cached_for_a_second() {
    let (house, app) = app();
    for id in (1..=4).map(Uuid::from_u128).map(ConversationId) {
        house.open(conversation(id));
        wait(house.close_conversation(id, noon()));
    }
    let events = [1, 2, 3].map(Uuid::from_u128).map(EventId);
    wait(house.record_in_flight(&slug("friends"), Uuid::nil(), &events));
    wait(house.count_lost(noon()));
    house.apply(&[Effects {
        sends: events.map(unsent).into(),
        ..Effects::none(events[0])
    }]);
    let stats = get(&app, "/api/stats").await.json();
    assert_eq!(
        stats,
        json!({
            "messagesPerSecond": 3.0, "messagesPerSecondOver10s": 2.0,
            "messagesPerSecondOver60s": 1.0,
            "conversationsActive": 1, "conversationsClosed": 4, "conversationsAtLeast": false,
            "outboxDepth": 3, "messagesLost": 3, "liveViewers": 0
        })
    );
    house.set_unavailable(true);
    assert_eq!(
        get(&app, "/api/stats").await.json(),
        stats,
        "nobody is asked again so soon"
    );
    assert_eq!(get(&app, "/api/stats?world=friends").await.status, 503);
    assert_eq!(
        get(&app, "/api/stats?world=nowhere").await.code(),
        "unknown_world"
    );
}

#[tokio::test]
async fn a_character_is_present_while_a_role_acts_for_it() {
    let (house, app) = app();
    let present = async || {
        let cast = get(&app, "/api/worlds/friends/characters").await.json();
        let cast = cast["items"].as_array().unwrap().clone();
        cast.into_iter()
            .map(|c| c["present"].clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(present().await, [false, true, false]);
    wait(house.leave(RACHEL));
    assert_eq!(present().await, [false, false, false]);
}
