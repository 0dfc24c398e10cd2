//! An operator's own users: where they come from, and what each may spend.

use crate::with_model::{ModelChat, python, text};
use parking_lot::Mutex;
use parlor_blackbox::{Api, Receiver, Scratch, Server, Setting, Signed, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::Arc;

/// Prints an issuer's keys, and tokens by what is right or wrong with them.
const ISSUE: &str = r#"
import json, sys, time, jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from jwt.algorithms import ECAlgorithm, OKPAlgorithm, RSAAlgorithm
keys = {"RS256": (rsa.generate_private_key(65537, 2048), RSAAlgorithm),
        "ES256": (ec.generate_private_key(ec.SECP256R1()), ECAlgorithm),
        "EdDSA": (ed25519.Ed25519PrivateKey.generate(), OKPAlgorithm)}
def token(alg="RS256", key=None, kid=None, **other):
    claims = {"iss": sys.argv[1], "aud": ["x", "game"], "sub": "auth|ann", "exp": time.time() + 900, "nick": "Änne"}
    claims = {name: value for name, value in (claims | other).items() if value is not None}
    return jwt.encode(claims, key or keys.get(alg, [None])[0], alg, {"kid": kid or alg})
public = [kind.to_jwk(key.public_key(), as_dict=True) | {"kid": alg} for alg, (key, kind) in keys.items()]
print(json.dumps({"keys": public, "good": [token(alg) for alg in keys], "other": token(sub="ann"), "bad": {
    "expired": token(exp=time.time() - 5), "endless": token(exp=None), "early": token(nbf=time.time() + 600),
    "for another": token(aud="other"), "of another": token(iss="https://other.example"), "nobody's": token(sub=None),
    "forged": token("ES256", ec.generate_private_key(ec.SECP256R1())), "unsigned": token("none", kid="RS256"),
    "by the public key": token("HS256", public[0]["n"], "RS256"), "of an unknown key": token(kid="x")}}))
"#;

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_issuers_valid_tokens_are_accepted_in_every_role_and_bad_ones_refused() {
    let keys = Arc::new(Mutex::new(Value::Null));
    let shown = keys.clone();
    let issuer = Receiver::start(move |url, path| match path {
        "/.well-known/openid-configuration" => {
            (200, json!({"jwks_uri": format!("{url}/keys")}).to_string())
        }
        _ => (200, json!({"keys": *shown.lock()}).to_string()),
    })
    .await;
    let settings = format!(
        "[issuer]\nurl = \"{}/\"\naudience = \"game\"\nname_claim = \"nick\"",
        issuer.url
    );
    let chat = ModelChat::start(Setting::Split, &settings, |world| world).await;
    let issued: Value =
        serde_json::from_str(&python(&chat.scratch.dir(), ISSUE, &[&issuer.url]).await).unwrap();
    let me = async |token: &Value| {
        chat.ask(&text(token), Method::GET, "/me", Value::Null)
            .await
    };
    *keys.lock() = json!([issued["keys"][0]]);

    let first = futures::future::join_all((0..8).map(|_| me(&issued["good"][0]))).await;
    let ids: Vec<_> = first
        .into_iter()
        .map(|answer| answer.expect(200)["id"].clone())
        .collect();
    assert!(ids.iter().all(|id| *id == ids[0]));
    *keys.lock() = issued["keys"].clone();
    until("the new keys are read", || async {
        me(&issued["good"][1]).await.status == 200
    })
    .await;
    assert_eq!(me(&issued["good"][2]).await.expect(200)["id"], ids[0]);
    let local = Signed::up(&chat.api, "ann").await.id(&chat.api).await;
    let other = me(&issued["other"]).await.expect(200);
    assert!(other["id"] != local && other["id"] != ids[0]);
    for (why, token) in issued["bad"].as_object().unwrap() {
        assert_eq!(me(token).await.status, 401, "{why}");
    }

    let token = text(&issued["good"][1]);
    let mut socket = Socket::connect(&chat.api.base, &format!("tony-stark?token={token}")).await;
    socket.say("Hello.").await.unwrap();
    socket.until("ai_response").await;
    assert!(chat.last_prompt().contains("Änne"));
    chat.ask(&token, Method::DELETE, "/me", Value::Null)
        .await
        .expect(204);
    me(&issued["good"][0]).await.expect(401);
}

/// Prints a key, and tokens with each of the given sets of claims, each one newer than the one before.
const RENEW: &str = r#"
import json, sys, time, jwt
from cryptography.hazmat.primitives.asymmetric import rsa
key = rsa.generate_private_key(65537, 2048)
usual = {"iss": sys.argv[1], "sub": "ann", "name": "Ann"}
print(json.dumps({"keys": [jwt.algorithms.RSAAlgorithm.to_jwk(key.public_key(), as_dict=True)], "tokens": [
    jwt.encode(usual | claims | {"exp": time.time() + 900 + n}, key, "RS256") for n, claims in enumerate(json.loads(sys.argv[2]))]}))
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn renewed_tokens_in_each_issuers_format_keep_the_sign_in_and_the_name() {
    let cognito =
        json!({"client_id": "game", "token_use": "access", "origin_jti": "1", "auth_time": 1});
    let clerk = json!({"azp": "https://game.example", "sid": "sess_1"});
    let keycloak = json!({"aud": "account", "azp": "game", "typ": "Bearer", "sid": "1"});
    for (claims, audience, session) in [
        (cognito, "client_id", "origin_jti"),
        (clerk, "azp", "sid"),
        (keycloak, "azp", "sid"),
    ] {
        let keys = Arc::new(Mutex::new(Value::Null));
        let shown = keys.clone();
        let issuer =
            Receiver::start(move |_, _| (200, json!({"keys": *shown.lock()}).to_string())).await;
        let url = &issuer.url;
        let settings = format!(
            "[issuer]\nurl = '{url}'\njwks_url = '{url}'\naudience_claim = '{audience}'\n\
             audience = ['game', 'https://game.example']"
        );
        let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
        let mut all = json!([claims, claims, claims, claims, claims]);
        all[2][session] = "another".into();
        all[3][audience] = "another".into();
        all[4]["sts"] = "pending".into();
        let issued = python(&chat.scratch.dir(), RENEW, &[url, &all.to_string()]).await;
        let issued: Value = serde_json::from_str(&issued).unwrap();
        *keys.lock() = issued["keys"].clone();
        let token = |n: usize| text(&issued["tokens"][n]);
        let get = async |n, path| chat.ask(&token(n), Method::GET, path, Value::Null).await;

        chat.ask(&token(0), Method::PATCH, "/me", json!({"name": "Annie"}))
            .await
            .expect(200);
        for n in [1, 2] {
            assert_eq!(get(n, "/me").await.expect(200)["name"], "Annie");
            assert_eq!(
                get(n, "/me/sign-ins").await.expect(200)["items"]
                    .as_array()
                    .unwrap()
                    .len(),
                n
            );
        }
        get(3, "/me").await.expect(401);
        get(4, "/me").await.expect(401);
        assert!(issuer.received()[0].headers["user-agent"].starts_with("parlor/"));
    }
}

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn a_changed_address_of_the_issuer_is_noticed_and_can_be_relinked() {
    let keys = Arc::new(Mutex::new(Value::Null));
    let shown = keys.clone();
    let issuer =
        Receiver::start(move |_, _| (200, json!({"keys": *shown.lock()}).to_string())).await;
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let [old, new] = ["https://id.example/old", "https://id.example/new"];
    let claims = json!([
        {"aud": "game", "sid": "1"},
        {"aud": "game", "sid": "2", "iss": new},
        {"aud": "game", "sid": "3", "iss": new, "sub": "ben"},
    ]);
    let issued = python(&scratch.dir(), RENEW, &[old, &claims.to_string()]).await;
    let issued: Value = serde_json::from_str(&issued).unwrap();
    *keys.lock() = issued["keys"].clone();

    let up = async |url: &str| {
        let keys = &issuer.url;
        scratch.configure(&format!(
            "[issuer]\nurl = '{url}'\njwks_url = '{keys}'\naudience = 'game'"
        ));
        scratch.up(&[]).await
    };
    let account = async |server: &Server, token: usize| {
        let me = server.api().await.request(Method::GET, "/me");
        let me = Api::send(me.bearer_auth(text(&issued["tokens"][token])));
        me.await.expect(200)["id"].clone()
    };
    let mut server = up(old).await;
    let ann = account(&server, 0).await;
    server.terminate().await;

    let server = up(new).await;
    let remedy = format!("parlor account relink --from {old}");
    server.log_with(&remedy).await;
    assert_ne!(account(&server, 1).await, ann);
    server.log_with("has the same subject").await;
    let ben = account(&server, 2).await;
    let url = format!("--url={}", server.address().await);
    let doctor = async || scratch.parlor(&["doctor", &url]).await.out;
    assert!(doctor().await.contains(&remedy));

    let relink = async |from| scratch.parlor(&["account", "relink", "--from", from]).await;
    let mistyped = relink("https://id.example/odl").await;
    assert!(
        mistyped.code == Some(2) && mistyped.err.contains(old),
        "{mistyped:?}"
    );
    let _ = relink(old).await.well();
    until("her session has her first account", || async {
        account(&server, 1).await == ann
    })
    .await;
    assert_eq!(account(&server, 2).await, ben);
    assert!(!doctor().await.contains("relink"));
}

#[tokio::test]
async fn an_invitation_can_be_used_only_once() {
    let chat = ModelChat::start(Setting::Embedded, "sign_up = \"invitation\"", |world| world).await;
    let codes = chat
        .scratch
        .parlor(&["account", "invite", "--count=2"])
        .await
        .well();
    let codes: Vec<_> = codes.lines().collect();
    for (username, invitation, status) in [
        ("ann", "", 403),
        ("ann", "guess", 403),
        ("ann", codes[0], 201),
        ("ben", codes[0], 403),
        ("ann", codes[1], 409),
        ("ben", codes[1], 201),
    ] {
        let payload = json!({"username": username, "password": "two wet umbrellas", "invitation": invitation});
        Api::send(chat.api.request(Method::POST, "/register").json(&payload))
            .await
            .expect(status);
    }
}

#[tokio::test]
async fn a_backend_signs_its_users_in_and_each_has_a_budget() {
    let settings = "sign_up = \"closed\"\n[limits]\ncost_per_person_day = 0.001\n[prices]\n\"openai:gpt-test\" = { in = 100, out = 200 }";
    let chat = ModelChat::start(Setting::Embedded, settings, |world| world).await;
    let payload = json!({"username": "ann", "password": "two wet umbrellas"});
    Api::send(chat.api.request(Method::POST, "/register").json(&payload))
        .await
        .expect(403);
    let key = chat
        .scratch
        .parlor(&["key", "create", "--people"])
        .await
        .well();
    let plain = chat.scratch.parlor(&["key", "create"]).await.well();
    let tokens = async |key: &str, user| {
        chat.ask(
            key.trim(),
            Method::POST,
            "/api/tokens",
            json!({"user": user}),
        )
        .await
    };
    tokens(&plain, "7").await.expect(403);
    let signed_in = async |user| {
        let tokens = tokens(&key, user).await.expect(200);
        Signed {
            username: text(&tokens["account"]["username"]),
            token: text(&tokens["access_token"]),
        }
    };
    let ann = signed_in("7").await;
    let ben = signed_in("玩家").await;
    assert_eq!(signed_in("7").await.username, ann.username);

    let talk = chat.talk(&ann).await;
    assert_eq!(talk.say("Hello.").await["answer"]["fallback"], false);
    assert_eq!(talk.say("And now?").await["state"], "out_of_budget");
    assert_eq!(
        chat.talk(&ben).await.say("Hello.").await["answer"]["fallback"],
        false
    );
    let usage = ann.get(&chat.api, "/me/usage").await.expect(200);
    let [day] = usage["items"].as_array().unwrap().as_slice() else {
        panic!("{usage}")
    };
    let number = |name: &str| day[name].as_f64().unwrap();
    let cost = (number("tokensIn") * 100.0 + number("tokensOut") * 200.0) / 1e6;
    assert!(
        cost > 0.0 && (number("cost") - cost).abs() < 1e-9 && day["calls"] == 1,
        "{day}"
    );
    let table = chat.scratch.parlor(&["usage", "--people"]).await.well();
    assert!(
        table.contains(&ann.username) && table.contains(&ben.username),
        "{table}"
    );
}

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn neither_an_issuer_nor_a_backend_signs_in_a_suspended_person() {
    let keys = Arc::new(Mutex::new(Value::Null));
    let shown = keys.clone();
    let issuer =
        Receiver::start(move |_, _| (200, json!({"keys": *shown.lock()}).to_string())).await;
    let url = &issuer.url;
    let settings = format!("[issuer]\nurl = '{url}'\njwks_url = '{url}'\naudience = 'game'");
    let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;

    let claims = json!([{"aud": "game", "sid": "1"}, {"aud": "game", "sid": "2"}]);
    let issued = python(&chat.scratch.dir(), RENEW, &[url, &claims.to_string()]).await;
    let issued: Value = serde_json::from_str(&issued).unwrap();
    *keys.lock() = issued["keys"].clone();
    let [first, second] = [0, 1].map(|n| text(&issued["tokens"][n]));
    let key = chat
        .scratch
        .parlor(&["key", "create", "--people", "--name=game"])
        .await
        .well();
    let ben = json!({"user": "ben"});

    let of_issuer = chat
        .ask(&first, Method::GET, "/me", Value::Null)
        .await
        .expect(200);
    let of_backend = chat
        .ask(key.trim(), Method::POST, "/api/tokens", ben.clone())
        .await
        .expect(200);
    for account in [&of_issuer, &of_backend["account"]] {
        let _ = chat
            .scratch
            .parlor(&["account", "suspend", &text(&account["username"])])
            .await
            .well();
    }

    chat.ask(&first, Method::GET, "/me", Value::Null)
        .await
        .expect(401);
    for refusal in [
        chat.ask(&second, Method::GET, "/me", Value::Null).await,
        chat.ask(key.trim(), Method::POST, "/api/tokens", ben).await,
    ] {
        assert_eq!(refusal.expect(403)["code"], "account_suspended");
    }
}
