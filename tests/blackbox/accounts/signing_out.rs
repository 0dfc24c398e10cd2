//! Signing out takes effect everywhere, however and on whichever server it is done.

use parlor_blackbox::{Api, SOON, Scratch, Server, Setting, Signed, Socket, command, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::io::Write;
use std::process::Stdio;
use std::time::{Duration, Instant};

/// The password that `Signed::up` gives to every account.
const PASSWORD: &str = "a long walk by the sea 77";
/// The time within which every server notices a sign-out, with some slack for a busy machine.
const AT_ONCE: Duration = Duration::from_secs(5);

/// Signs this person in once more.
async fn again(api: &Api, person: &Signed, password: &str) -> Signed {
    let payload = json!({"username": person.username, "password": password});
    let request = api.request(Method::POST, "/login").json(&payload);
    let tokens = Api::send(request).await.expect(200);
    Signed {
        token: tokens["access_token"].as_str().unwrap().to_owned(),
        ..person.clone()
    }
}

async fn ask(api: &Api, person: &Signed, method: Method, path: &str, body: Value) -> u16 {
    let request = api.request(method, path).bearer_auth(&person.token);
    Api::send(request.json(&body)).await.status.as_u16()
}

/// What somebody has open: a talk, and live events.
struct Open<'a> {
    person: Signed,
    api: &'a Api,
    talk: Socket,
    events: reqwest::Response,
}

impl<'a> Open<'a> {
    /// Connects to this server to talk, and listens to that one.
    async fn at(socket_base: &str, api: &'a Api, person: Signed) -> Self {
        let path = format!("tony-stark?token={}", person.token);
        let mut talk = Socket::connect(socket_base, &path).await;
        talk.until("connection").await;
        let events = api.request(Method::GET, "/api/events");
        let events = events.bearer_auth(&person.token).send().await.unwrap();
        assert_eq!(events.status(), 200);
        Self {
            person,
            api,
            talk,
            events,
        }
    }

    /// Asserts that all connections are closed, and that the token is no longer accepted.
    async fn ends(mut self, how: &str) {
        let begun = Instant::now();
        let code = self.talk.end().await;
        // Deleting an account deletes its talks first.
        assert!(matches!(code, Some(4401 | 4410)), "{how}: {code:?}");
        let events = async { while let Ok(Some(_)) = self.events.chunk().await {} };
        tokio::time::timeout(SOON, events).await.expect("they end");
        until("the token opens nothing", || async {
            self.person.get(self.api, "/me").await.status == 401
        })
        .await;
        let took = begun.elapsed();
        assert!(took < AT_ONCE, "{how}: after {took:?}");
        let gone = ask(self.api, &self.person, Method::DELETE, "/me", json!({}));
        assert_eq!(gone.await, 401, "{how}");
    }
}

/// Runs `parlor account` with a password on its standard input.
fn operator(scratch: &Scratch, args: &[&str], password: &str) {
    let mut command = command(&scratch.dir());
    command.arg("account").args(args).args(scratch.flags());
    command.stdin(Stdio::piped()).stdout(Stdio::null());
    let mut child = command.spawn().unwrap();
    // The command may end without reading its input.
    let _ = writeln!(child.stdin.take().unwrap(), "{password}");
    assert!(child.wait().unwrap().success(), "{args:?}");
}

/// Tries every way of signing somebody out, at one server while they are connected to another.
async fn signed_out_is_out(scratch: &Scratch, here: &Api, there: &Api, socket_base: &str) {
    let ann = Signed::up(here, "ann").await;
    let first = again(here, &ann, PASSWORD).await;
    let second = again(here, &ann, PASSWORD).await;

    let open = Open::at(socket_base, there, first.clone()).await;
    assert_eq!(
        ask(here, &first, Method::POST, "/logout", json!({})).await,
        204
    );
    open.ends("signing out").await;

    let open = Open::at(socket_base, there, second).await;
    let next = "another long walk 78";
    let change = json!({"password": PASSWORD, "new": next});
    assert_eq!(
        ask(here, &ann, Method::PUT, "/me/password", change).await,
        204
    );
    open.ends("a new password").await;
    ann.get(there, "/me").await.expect(200);

    let open = Open::at(socket_base, there, ann.clone()).await;
    operator(scratch, &["password", "ann"], PASSWORD);
    open.ends("an operator's new password").await;

    let ann = again(here, &ann, PASSWORD).await;
    let open = Open::at(socket_base, there, again(here, &ann, PASSWORD).await).await;
    assert_eq!(ask(here, &ann, Method::DELETE, "/me", json!({})).await, 204);
    open.ends("the end of the account").await;

    let ben = Signed::up(here, "ben").await;
    let open = Open::at(socket_base, there, ben.clone()).await;
    operator(scratch, &["suspend", "ben"], "");
    open.ends("a suspension").await;
    for path in ["/login", "/session"] {
        for (password, status, code) in [
            (PASSWORD, 403, "account_suspended"),
            ("a guess", 401, "wrong_credentials"),
        ] {
            let request = there
                .request(Method::POST, path)
                .json(&json!({"username": "ben", "password": password}));
            assert_eq!(
                Api::send(request).await.expect(status)["code"],
                code,
                "{path}"
            );
        }
    }

    operator(scratch, &["suspend", "ben", "--undo"], "");
    let ben = again(here, &ben, PASSWORD).await;
    let open = Open::at(socket_base, there, ben).await;
    operator(scratch, &["remove", "ben", "--yes"], "");
    open.ends("an operator who removes the account").await;
}

#[tokio::test]
async fn signing_out_takes_effect_on_one_server() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    signed_out_is_out(&scratch, &api, &api, &api.base).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn signing_out_takes_effect_on_every_server_of_a_store() {
    let scratch = Scratch::for_people(Setting::Shared).await;
    let redis = std::env::var("PARLOR_TEST_REDIS_URL").unwrap();
    let cache = format!("{redis}?prefix={}", scratch.world.name);
    let role = async |name| -> Server { scratch.role(name, &["--cache", &cache]).await };
    let here = role("gateway").await;
    let there = role("gateway").await;
    let chat_ws = role("chat-ws").await;
    let here = here.api().await;
    let there = there.api().await;
    signed_out_is_out(&scratch, &here, &there, &chat_ws.address().await).await;
}
