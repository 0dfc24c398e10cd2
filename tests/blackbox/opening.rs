//! Bundled worlds are opened and closed while the server runs.

use parlor_blackbox::{Answer, Api, Server, Signed, Socket, command, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::path::Path;

async fn up(dir: &Path, args: &[&str]) -> (Server, Api) {
    let mut parlor = command(dir);
    parlor.args(["up", "--quiet", "--pace=20ms", "--listen=127.0.0.1:0"]);
    parlor.arg("--data-dir=data").args(args);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (server, api)
}

async fn turn(api: &Api, method: Method, world: &str) -> Answer {
    Api::send(api.request(method, &format!("/api/bundled-worlds/{world}"))).await
}

async fn items(api: &Api, path: &str) -> Vec<Value> {
    let list = api.get(path).await.expect(200);
    list["items"].as_array().unwrap().clone()
}

async fn running(api: &Api) -> Vec<Value> {
    let worlds = items(api, "/api/worlds").await.into_iter();
    worlds.map(|world| world["name"].clone()).collect()
}

async fn latest_move(api: &Api) -> Option<Value> {
    let moves = items(api, "/api/worlds/hogwarts/moves").await;
    moves.into_iter().next()
}

#[tokio::test]
async fn opened_worlds_run_and_are_reopened_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    let bundled = items(&api, "/api/bundled-worlds").await;
    assert_eq!(bundled.len(), 6);
    assert_eq!(bundled.iter().filter(|one| one["open"] == true).count(), 1);
    assert_eq!(api.get("/initiate").await.status, 404);

    for world in ["hogwarts", "companions", "chatter", "chatlings", "hogwarts"] {
        assert_eq!(turn(&api, Method::PUT, world).await.status, 204, "{world}");
    }
    let all = ["friends", "hogwarts", "companions", "chatter", "chatlings"];
    assert_eq!(running(&api).await, all);
    until("they travel", || async {
        latest_move(&api).await.is_some()
    })
    .await;
    api.get("/initiate").await.expect(202);
    let bots = || items(&api, "/api/directory");
    until("bots come", || async { !bots().await.is_empty() }).await;

    let ann = Signed::up(&api, "ann").await;
    let character = json!({"name": "Marla", "system_prompt": "She keeps a lighthouse."});
    let make = api.request(Method::POST, "/api/characters");
    let made = Api::send(make.bearer_auth(&ann.token).json(&character)).await;
    let marla = made.expect(201)["id"].as_str().unwrap().to_owned();
    let talk = async |api: &Api| {
        let mut socket = Socket::connect(&api.base, &format!("{marla}?token={}", ann.token)).await;
        socket.say("Is the lamp lit?").await.unwrap();
        socket.until("ai_response").await;
    };
    talk(&api).await;

    server.kill();
    let (mut server, api) = up(dir.path(), &[]).await;
    assert_eq!(running(&api).await, all);
    talk(&api).await;

    server.kill();
    let (_server, api) = up(dir.path(), &["chatter"]).await;
    assert_eq!(running(&api).await, ["chatter"]);
}

#[tokio::test]
async fn a_closed_world_goes_on_from_where_it_was() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    let moves_on = async |api: &Api| {
        assert_eq!(turn(api, Method::PUT, "hogwarts").await.status, 204);
        for _ in 0..2 {
            let before = latest_move(api).await;
            until("they travel", || async { latest_move(api).await != before }).await;
        }
        assert_eq!(turn(api, Method::DELETE, "hogwarts").await.status, 204);
        assert_eq!(running(api).await, ["friends"]);
        api.get("/api/worlds/hogwarts").await.expect(404);
    };
    moves_on(&api).await;
    moves_on(&api).await;
    let friends = api.start("friends", &json!({})).await;
    api.closed(&friends).await;

    let (status, _) = server.terminate().await;
    assert!(status.success(), "{}", server.log());
    let (_server, api) = up(dir.path(), &[]).await;
    assert_eq!(running(&api).await, ["friends"]);
    moves_on(&api).await;
    assert_eq!(turn(&api, Method::PUT, "hogwarts").await.status, 204);
    assert_eq!(items(&api, "/api/dead-letters").await, [] as [Value; 0]);
}

#[tokio::test]
async fn a_refusal_to_open_or_close_a_world_says_why_and_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("own.toml"), "").unwrap();
    let (_server, api) = up(dir.path(), &[]).await;
    for name in ["narnia", "own.toml", "..%2Fown"] {
        let refused = turn(&api, Method::PUT, name).await.expect(404);
        assert_eq!(refused["code"], "unknown_world");
    }
    let refused = turn(&api, Method::DELETE, "friends").await.expect(409);
    assert_eq!(refused["code"], "worlds_are_fixed");
    for (name, value) in [
        ("x-forwarded-for", "203.0.113.7"),
        ("origin", "http://localhost:1"),
    ] {
        let open = api.request(Method::PUT, "/api/bundled-worlds/chatter");
        Api::send(open.header(name, value)).await.expect(403);
    }
    assert_eq!(running(&api).await, ["friends"]);

    let other = tempfile::tempdir().unwrap();
    let (_server, api) = up(other.path(), &["--record=run.jsonl"]).await;
    assert_eq!(items(&api, "/api/bundled-worlds").await, [] as [Value; 0]);
    let refused = turn(&api, Method::PUT, "chatter").await.expect(409);
    assert_eq!(refused["code"], "worlds_are_fixed");
}
