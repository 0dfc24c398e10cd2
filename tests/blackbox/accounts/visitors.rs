//! What a visitor doesn't get under default settings: an operator's rights, the metrics, and characters' personas.

use super::guests::bundled;
use parlor_blackbox::{Answer, Api, command, ended};
use reqwest::Method;
use std::fs;

async fn through_proxy(api: &Api, path: &str) -> Answer {
    let request = api.request(Method::GET, path);
    Api::send(request.header("x-forwarded-for", "203.0.113.9")).await
}

#[tokio::test]
async fn behind_an_https_address_loopback_is_neither_an_operator_nor_a_reader_of_metrics() {
    let public_url = [("PARLOR_PUBLIC_URL", "https://parlor.example.org")];
    let (dir, _server, api) = bundled("friends", &public_url).await;

    for path in ["/api/model", "/api/world-files", "/metrics"] {
        api.get(path).await.expect(403);
    }

    let mut create = command(dir.path());
    create.args(["key", "create", "--data-dir=."]);
    let printed = ended(create).await.well();
    let key = printed
        .split_whitespace()
        .filter(|word| word.starts_with("pk-"))
        .max_by_key(|word| word.len())
        .unwrap();
    let scrape = || api.request(Method::GET, "/metrics").bearer_auth(key);
    assert_eq!(Api::send(scrape()).await.status, 200);
    let by_name = scrape().header("host", "parlor.example.org");
    Api::send(by_name).await.expect(403);
}

#[tokio::test]
async fn the_metrics_pass_no_proxy_and_have_nothing_about_crises() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    through_proxy(&api, "/metrics").await.expect(403);

    api.get("/api/worlds/friends/help").await.expect(200);
    let metrics = api.get("/metrics").await.text;
    assert!(
        !metrics.contains("/help") && !metrics.contains("crisis"),
        "{metrics}"
    );
}

#[tokio::test]
async fn only_an_operator_gets_a_persona() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("inn.toml");
    let world = r#"
        [world]
        name = "inn"

        [[characters]]
        name = "Ada"
        persona = "She has buried the silver under the quince."

        [[characters]]
        name = "Ben"
        persona = "He has seen who dug under the quince."
        greeting = "Evening."

        [mechanics.rooms]
    "#;
    fs::write(&file, world).unwrap();
    let (_dir, _server, api) = bundled(file.to_str().unwrap(), &[]).await;

    let cast = "/api/worlds/inn/characters";
    assert!(api.get(cast).await.text.contains("quince"));
    for path in [cast, "/api/worlds/inn/characters/ada", "/api/worlds/inn"] {
        let seen = through_proxy(&api, path).await;
        assert_eq!(seen.status, 200, "{path}");
        assert!(!seen.text.contains("quince"), "{path}: {}", seen.text);
    }
}
