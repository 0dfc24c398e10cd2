//! How long a token keeps a connection open, how often costly routes answer, and what else is bounded.

use crate::with_model::{ModelChat, text};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use parlor_blackbox::{Api, Receiver, Setting, Signed, Socket, command, ended};
use parlor_model::{Clock, SystemClock};
use reqwest::Method;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

/// The key of an issuer. Tokens of other people's libraries are tried in `own_users`.
fn issuer_key() -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[7; 32]).unwrap()
}

/// A token for Ann that is valid for so many seconds.
fn issue(issuer: &str, seconds: i64) -> String {
    let encode = |part: Value| URL_SAFE_NO_PAD.encode(part.to_string());
    let expires = SystemClock.now().timestamp() + seconds;
    let header = encode(json!({"alg": "EdDSA", "typ": "JWT"}));
    let claims = encode(json!({"iss": issuer, "aud": "game", "sub": "ann", "exp": expires}));
    let signed = format!("{header}.{claims}");
    let signature = URL_SAFE_NO_PAD.encode(issuer_key().sign(signed.as_bytes()));
    format!("{signed}.{signature}")
}

async fn an_expired_token_ends_its_connections(setting: Setting) {
    let public_key = URL_SAFE_NO_PAD.encode(issuer_key().public_key());
    let keys = json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "x": public_key}]});
    let issuer = Receiver::start(move |_, _| (200, keys.to_string())).await;
    let url = &issuer.url;
    let settings =
        format!("[issuer]\nurl = \"{url}\"\njwks_url = \"{url}/keys\"\naudience = \"game\"");
    let chat = ModelChat::start(setting, &settings, |world| world).await;

    let ann = Signed {
        username: "ann".to_owned(),
        token: issue(url, 900),
    };
    let talk = chat.talk(&ann).await;
    let payload = json!({ "characters": ["tony-stark"] });
    let room = chat
        .ask(&ann.token, Method::POST, "/me/rooms", payload)
        .await
        .expect(201);
    let mut lasting = talk.socket("").await;

    let token = issue(url, 10);
    let mut sockets = Vec::new();
    for path in [
        "tony-stark".to_owned(),
        format!("rooms/{}", text(&room["id"])),
    ] {
        let mut socket = Socket::connect(&chat.api.base, &format!("{path}?token={token}")).await;
        socket.until("connection").await;
        sockets.push(socket);
    }
    let bearer = format!("Bearer {token}");
    let headers = [("authorization", bearer.as_str())];
    sockets.push(
        Socket::open_with(&chat.api.base, "/me/watch", &headers)
            .await
            .unwrap(),
    );
    let mut streams = Vec::new();
    for path in [
        "/api/events".to_owned(),
        format!("/me/sessions/{}/events", talk.id),
    ] {
        let request = chat.api.request(Method::GET, &path).bearer_auth(&token);
        streams.push(request.send().await.unwrap().error_for_status().unwrap());
    }

    for socket in &mut sockets {
        assert_eq!(socket.end().await, Some(4401));
        chat.ask(&token, Method::GET, "/me", Value::Null)
            .await
            .expect(401);
    }
    for stream in streams {
        stream.text().await.unwrap();
    }
    lasting.say("Still there?").await.unwrap();
    lasting.until("ai_response").await;
}

#[tokio::test]
async fn an_expired_token_ends_its_connections_in_one_process() {
    an_expired_token_ends_its_connections(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_expired_token_ends_its_connections_in_roles() {
    an_expired_token_ends_its_connections(Setting::Split).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn costly_routes_are_limited_per_route_and_per_person() {
    let chat = ModelChat::start(Setting::Split, "[limits]\nlines_per_minute = 4", |world| {
        world
    })
    .await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let payload = json!({ "characters": ["tony-stark"] });
    let room = chat
        .ask(&ann.token, Method::POST, "/me/rooms", payload)
        .await
        .expect(201);
    let invite = format!("/me/rooms/{}/invite", text(&room["id"]));
    let draft = json!({ "name": "Marla", "system_prompt": "A keeper." });
    for (method, path, body) in [
        (Method::GET, "/me/search?q=tea", Value::Null),
        (Method::GET, "/me/export", Value::Null),
        (
            Method::PUT,
            "/me/memories/tony-stark",
            json!({ "text": "Likes tea." }),
        ),
        (Method::POST, &invite, json!({})),
        (Method::PATCH, "/me", json!({ "name": "Ann" })),
        (Method::POST, "/api/characters", draft),
    ] {
        // They come through a proxy, because an operator's requests about cards have no limit.
        let ask = async |who: &Signed| {
            let request = chat.api.request(method.clone(), path);
            let request = request.bearer_auth(&who.token).header("via", "1.1 proxy");
            Api::send(request.json(&body)).await
        };
        for _ in 0..4 {
            assert_ne!(ask(&ann).await.status, 429, "{path}");
        }
        let refused = ask(&ann).await;
        let wait: u64 = refused.header("retry-after").parse().expect(path);
        assert!((1..=60).contains(&wait), "{path}: {wait}");
        assert_eq!(refused.expect(429)["code"], "too_fast");
        assert_ne!(ask(&ben).await.status, 429, "{path}");
    }
    chat.talk(&ann).await.say("I can still talk.").await;
}

/// The headers of a picture of this size, in each format.
fn pictures(width: u16, height: u16) -> [Vec<u8>; 4] {
    let webp =
        |kind: &[u8], header: &[u8]| [b"RIFF\x20\0\0\0WEBP", kind, b"\x0a\0\0\0", header].concat();
    let [wide, high] = [width, height].map(|side| u32::from(side) - 1);
    // A small preview in the first segment must not be taken for the picture.
    let jpeg =
        b"\xff\xd8\xff\xe1\0\x0b\xff\xc0\0\x11\x08\0\x01\0\x01\xff\xff\xc2\0\x11\x08".as_slice();
    [
        [jpeg, &height.to_be_bytes(), &width.to_be_bytes()].concat(),
        webp(
            b"VP8 ",
            &[
                b"\0\0\0\x9d\x01\x2a".as_slice(),
                &width.to_le_bytes(),
                &height.to_le_bytes(),
            ]
            .concat(),
        ),
        webp(
            b"VP8L",
            &[b"\x2f".as_slice(), &(wide | high << 14).to_le_bytes()].concat(),
        ),
        webp(
            b"VP8X",
            &[&[0; 4], &wide.to_le_bytes()[..3], &high.to_le_bytes()[..3]].concat(),
        ),
    ]
}

#[tokio::test]
async fn jpeg_and_webp_have_the_same_dimension_limit_as_png() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let draft = json!({ "name": "Marla", "system_prompt": "A keeper." });
    let made = chat
        .ask(&ann.token, Method::POST, "/api/characters", draft)
        .await
        .expect(201);
    let path = format!("/api/characters/id/{}/picture", text(&made["id"]));
    for (width, height, status) in [(8_192, 8_192, 200), (8_193, 9, 422), (9, 8_193, 422)] {
        for picture in pictures(width, height) {
            let is_face = parlor_world::Face::new(picture.clone()).is_ok();
            assert_eq!(is_face, status == 200);
            let request = chat.api.request(Method::PUT, &path).bearer_auth(&ann.token);
            let answer = Api::send(request.body(picture)).await;
            let names_size = answer.text.contains(&format!("{width} x {height} pixels"));
            answer.expect(status);
            assert_eq!(names_size, status == 422);
        }
    }
}

#[tokio::test]
async fn a_misspelt_variable_is_refused_with_the_nearest_name() {
    let dir = tempfile::tempdir().unwrap();
    let config = async |variables: &[&str]| {
        let mut config = command(dir.path());
        config
            .arg("config")
            .envs(variables.iter().map(|name| (name, "17")));
        ended(config).await
    };
    for (variable, remedy) in [
        ("PARLOR_LISTN", "did you mean PARLOR_LISTEN?"),
        ("PARLOR_LIMITS_BODY_BYTES", "PARLOR_LIMITS__BODY_BYTES?"),
        (
            "PARLOR_LINES_PER_MINUTE",
            "PARLOR_LIMITS__LINES_PER_MINUTE?",
        ),
        ("PARLOR_ISSUER__AUDIENSE", "PARLOR_ISSUER__AUDIENCE?"),
        ("PARLOR_STORE_PASWORD", "PARLOR_STORE_PASSWORD?"),
    ] {
        let refused = config(&[variable]).await;
        let said = &refused.err;
        assert_ne!(refused.code, Some(0), "{variable}");
        assert!(said.contains(variable) && said.contains(remedy), "{said}");
    }
    for foreign in ["PARLOR_QUUX", "PARLOR_CACHE_PORT"] {
        let warned = config(&[foreign]).await;
        assert!(warned.err.contains(foreign), "{}", warned.err);
        assert!(warned.err.contains("`parlor config` lists"));
        assert_eq!(warned.code, Some(0));
    }
    let known = [
        "PARLOR_SEED",
        "PARLOR_TUNING__CHAIN",
        "PARLOR_BINARY",
        "PARLOR_PORT",
        "PARLOR_TEST_SEED",
    ];
    let accepted = config(&known).await;
    assert_eq!((accepted.code, &*accepted.err), (Some(0), ""));
}

#[tokio::test]
async fn a_variable_in_lower_case_is_obeyed() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join(".env"), "parlor_sign_up=closed\n").unwrap();
    let mut config = command(dir.path());
    config.arg("config");
    let printed = ended(config).await.well();
    let row = printed.lines().find(|row| row.starts_with("sign_up"));
    assert!(row.unwrap().contains("closed"), "{printed}");
}
