//! Roles in separate processes behave as they do in one process.

use parlor_blackbox::{Answer, Api, Database, Scratch, Server, Setting, amqp_url, command, until};
use reqwest::Method;
use serde_json::json;
use tokio::net::TcpSocket;

/// Starts `parlor run` with these arguments alone: no `--listen` is added.
async fn run(scratch: &Scratch, args: &[&str]) -> Server {
    let mut run = command(&scratch.dir());
    run.arg("run").args(args).args(scratch.flags());
    run.args(["--world", &scratch.world.source]);
    let mut server = Server::start(&format!("parlor run {}", args.join(" ")), run);
    server.ready().await;
    server
}

/// A client that reaches a listener by way of loopback.
fn local(address: &str) -> Api {
    Api::new(address.replace("0.0.0.0", "127.0.0.1"))
}

async fn gateway_before(scratch: &Scratch, auth: &Server, listen: &str) -> Server {
    let auth = auth.address().await;
    run(
        scratch,
        &["gateway", "--listen", listen, "--auth-addr", &auth],
    )
    .await
}

async fn sign_up_weakly(api: &Api, username: &str, header: Option<(&str, &str)>) -> Answer {
    let payload = json!({"username": username, "name": "Test User", "password": "password123"});
    let mut request = api.request(Method::POST, "/register").json(&payload);
    if let Some((name, value)) = header {
        request = request.header(name, value);
    }
    Api::send(request).await
}

async fn accepts_a_common_password_only_locally(api: &Api, username: &str) {
    for from_afar in [
        ("x-forwarded-for", "192.0.2.7"),
        ("x-forwarded-for", "127.0.0.1"),
        ("via", "1.1 proxy"),
    ] {
        let refused = sign_up_weakly(api, username, Some(from_afar)).await;
        assert_eq!(refused.json["code"], "weak_password", "{from_afar:?}");
    }
    sign_up_weakly(api, username, None).await.expect(201);
    let login = api
        .request(Method::POST, "/login")
        .header("content-type", "application/x-www-form-urlencoded")
        .body(format!("username={username}&password=password123"));
    assert!(Api::send(login).await.expect(200)["access_token"].is_string());
}

async fn refuses_a_common_password(address: &str) {
    let refused = sign_up_weakly(&local(address), "stranger", None).await;
    assert_eq!(refused.json["code"], "weak_password", "{address}");
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn separate_roles_accept_a_common_password_only_while_all_gateways_listen_on_loopback() {
    let scratch = Scratch::new(Setting::Shared).await;
    let auth = scratch.role("auth", &[]).await;
    let private = gateway_before(&scratch, &auth, "127.0.0.1:0").await;
    let api = private.api().await;
    accepts_a_common_password_only_locally(&api, "testuser").await;
    accepts_a_common_password_only_locally(&auth.api().await, "direct").await;

    let public = gateway_before(&scratch, &auth, "0.0.0.0:0").await;
    refuses_a_common_password(&public.address().await).await;
    until("the second gateway has reported", || async {
        let roles = api.get("/api/roles").await.expect(200);
        let mut roles = roles["items"].as_array().unwrap().iter();
        roles.any(|role| role["pid"] == public.pid())
    })
    .await;
    refuses_a_common_password(&auth.address().await).await;
    refuses_a_common_password(&api.base).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_split_server_accepts_a_common_password_only_on_loopback() {
    for listen in ["127.0.0.1:0", "0.0.0.0:0"] {
        let scratch = Scratch::new(Setting::Split).await;
        let mut up = command(&scratch.dir());
        up.args(["up", &scratch.world.source, "--split", "--workers=1"]);
        up.args(["--no-start", "--listen", listen]);
        up.args(scratch.flags());
        let server = Server::start("parlor up --split", up);
        server.roles_ready(&["gateway", "auth"]).await;
        let roles = server.roles();
        for role in ["gateway", "auth"] {
            let address = roles[role].address.as_ref().unwrap();
            if listen.starts_with("127.") {
                accepts_a_common_password_only_locally(&local(address), role).await;
            } else {
                refuses_a_common_password(address).await;
            }
        }
    }
}

/// A port that nobody else is given while the socket lives, though a server can listen there.
fn reserved_port() -> (u16, TcpSocket) {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    (socket.local_addr().unwrap().port(), socket)
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_separate_place_listens_on_its_port_unless_it_is_overridden_or_taken() {
    let scratch = Scratch::journeys(Setting::Split, amqp_url(), Database::fresh().await).await;
    let (port, _reserved) = reserved_port();
    let file = &scratch.world.source;
    let hut = "name = \"hut\"\n";
    let world = std::fs::read_to_string(file).unwrap();
    std::fs::write(file, world.replace(hut, &format!("{hut}port = {port}\n"))).unwrap();
    let own = format!("http://127.0.0.1:{port}");

    let told = scratch.role("place", &["--name=hut"]).await;
    assert_ne!(told.address().await, own);
    // Start a role by its name alone, as the deployments do.
    let first = run(&scratch, &["hut"]).await;
    assert_eq!(first.address().await, own);
    let health = first.api().await.get("/health").await.expect(200);
    assert_eq!(health["role"], "place");

    let second = run(&scratch, &["place", "--name=hut"]).await;
    assert_ne!(second.address().await, own);
    second.log_with("another port than its own").await;
    second.api().await.get("/health").await.expect(200);
}
