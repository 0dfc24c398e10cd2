//! The manual's lines for nginx let an administrator use the editor, upload a card and chat.

use super::{CARD, card_of_size, post, up};
use parlor_blackbox::{Api, Server, Signed, Socket, boxes, command, ended, until};
use reqwest::Method;
use serde_json::json;
use std::path::Path;
use std::process::Command;

async fn nginx(dir: &Path, upstream: &Api) -> (Server, Api) {
    let manual = boxes(include_str!("../../../../docs/run/accounts.md"));
    let recipe = &manual
        .iter()
        .find(|code| code.info == "nginx")
        .unwrap()
        .text;
    assert!(recipe.contains("http://127.0.0.1:8000"));
    let recipe = recipe.replace("http://127.0.0.1:8000", &upstream.base);

    // No other test uses this address, so the port stays free.
    let address = std::net::TcpListener::bind("127.0.0.80:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
        .map(|kind| format!("{kind}_temp_path {kind};"))
        .concat();
    let settings = format!(
        "daemon off; master_process off; pid nginx.pid; events {{}}
         http {{ access_log off; {paths} server {{ listen {address};\n{recipe}\n}} }}"
    );
    std::fs::write(dir.join("nginx.conf"), settings).unwrap();

    let mut nginx = Command::new("nginx");
    nginx.env("PATH", std::env::var("PATH").unwrap() + ":/usr/sbin");
    nginx
        .args(["-e", "stderr", "-c", "nginx.conf", "-p"])
        .arg(dir);
    let server = Server::start("nginx", nginx);
    until("nginx listens", || async {
        tokio::net::TcpStream::connect(address).await.is_ok()
    })
    .await;
    (server, Api::new(format!("http://{address}")))
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_recipe_for_nginx_works_on_any_port() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, direct) = up(dir.path()).await;
    let (_nginx, api) = nginx(dir.path(), &direct).await;
    let ann = Signed::up(&api, "ann").await;
    let make_world = || {
        let request = api
            .request(Method::POST, "/api/world-files")
            .header("origin", &api.base);
        Api::send(
            request
                .bearer_auth(&ann.token)
                .json(&json!({ "from": "template" })),
        )
    };
    assert_eq!(make_world().await.expect(403)["code"], "not_operator");

    let mut promote = command(dir.path());
    promote.args(["account", "promote", "ann", "--data-dir=data"]);
    ended(promote).await.well();
    until("she may make a world", || async {
        make_world().await.status == 201
    })
    .await;

    post(&api, &ann, CARD, card_of_size(1_500_000))
        .await
        .expect(200);
    let mut chat = Socket::connect(&api.base, &format!("tony-stark?token={}", ann.token)).await;
    chat.next().await.unwrap();
}
