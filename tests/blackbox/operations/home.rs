//! A server at home: commands typed as people type them, with the settings in a file.

use parlor_blackbox::{Server, command, ended, until};
use serde_json::Value;

#[tokio::test]
async fn commands_find_the_server_and_accept_the_ids_that_the_terminal_shows() {
    let dir = tempfile::tempdir().unwrap();
    let parlor = |args: &str| {
        let mut parlor = command(dir.path());
        parlor.args(args.split(' '));
        parlor
    };
    let run = async |args: &str| ended(parlor(args)).await;
    let settings = |port: &str| {
        let settings = format!("data_dir = \"data\"\nlisten = {port}\n");
        std::fs::write(dir.path().join("parlor.toml"), settings).unwrap();
    };
    // The port is taken by something that does not answer.
    let silent = tokio::net::TcpSocket::new_v4().unwrap();
    silent.bind(([127, 0, 0, 1], 0).into()).unwrap();
    settings(&silent.local_addr().unwrap().port().to_string());
    assert!(run("doctor").await.well().contains("no server has run"));
    assert!(!dir.path().join("data").exists());

    let mut server = Server::start(
        "at home",
        parlor("up --world friends --keep-going --pace 20ms --quiet --listen localhost:0"),
    );
    let api = server.ready().await.api().await;
    server.log_with("one conversation after the other").await;
    let port = api.base.rsplit(':').next().unwrap();
    settings(port);
    let duets = async || {
        api.get("/api/conversations?kind=duet").await.expect(200)["items"]
            .as_array()
            .unwrap()
            .clone()
    };
    until("it goes on by itself", || async { duets().await.len() > 1 }).await;
    api.post("/api/worlds/friends/pause").await.expect(200);
    let report = run("doctor friends").await.well();
    assert!(
        report.contains(&format!("{port} is ready")) && report.contains("no dead letter"),
        "{report}"
    );
    for ready in [
        "ready".to_owned(),
        format!("ready {port}"),
        format!("ready --url localhost:{port}"),
    ] {
        let _ = run(&ready).await.well();
    }

    let id = duets().await.pop().unwrap()["id"]
        .as_str()
        .unwrap()
        .to_owned();
    let whole = run(&format!("export {id}")).await.well();
    assert_eq!(run(&format!("export {}", &id[..8])).await.well(), whole);
    assert!(run("export friends").await.well().contains(&whole));
    let prompt: Value =
        serde_json::from_str(&run(&format!("prompt {} --json", &id[..8])).await.well()).unwrap();
    assert_eq!(prompt["conversation"], id);
    assert!(
        run("export frends")
            .await
            .err
            .contains("did you mean 'friends'")
    );

    assert!(
        run("backup one.backup")
            .await
            .err
            .contains("signing-key.pem")
    );
    assert!(
        run("restore one.backup --data-dir other")
            .await
            .well()
            .contains("conversations of friends will resume")
    );
}

#[tokio::test]
async fn a_recording_is_cut_at_a_line_by_the_id_that_the_terminal_shows() {
    let dir = tempfile::tempdir().unwrap();
    let run = async |args: &str| {
        let mut parlor = command(dir.path());
        parlor.args(args.split(' '));
        ended(parlor).await.well()
    };
    let played = run("play --world friends --seed 7 --record tale.jsonl --format jsonl").await;
    let first: Value = serde_json::from_str(played.lines().next().unwrap()).unwrap();
    let id = first["conversationId"].as_str().unwrap();
    let cut = run(&format!(
        "replay tale.jsonl --format jsonl --until {}:3",
        &id[..4]
    ))
    .await;
    assert!(played.starts_with(&cut) && cut.len() < played.len());
    assert_eq!(
        run(&format!("replay tale.jsonl --format jsonl --until {id}:3")).await,
        cut
    );
}
