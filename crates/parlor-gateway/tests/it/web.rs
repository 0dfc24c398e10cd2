//! The web page, beneath the routes.

use crate::house::{Answer, app, called_from, house, send};
use axum::Router;
use axum::body::Body;
use axum::http::Request;
use parlor_gateway::Gateway;
use std::collections::BTreeMap;

const BROWSER: &str = "text/html,application/xhtml+xml,*/*;q=0.8";
/// For each address, the view that the page shows there, or null. The page's own tests read it too.
const ADDRESSES: &str = include_str!("../../../../web/src/lib/addresses.json");

async fn browse(app: &Router, path: &str) -> Answer {
    ask(app, "GET", path, Some(BROWSER)).await
}

async fn ask(app: &Router, method: &str, path: &str, accept: Option<&str>) -> Answer {
    let mut request = Request::builder()
        .method(method)
        .uri(path)
        .header("host", "localhost")
        .header("accept-encoding", "gzip, br");
    if let Some(accept) = accept {
        request = request.header("accept", accept);
    }
    send(app, request.body(Body::empty()).unwrap()).await
}

#[tokio::test]
async fn a_browser_gets_the_page_at_any_address_with_404_for_unknown_ones() {
    let (_, app) = app();
    for (path, status) in [
        ("/", 200),
        ("/worlds/friends", 200),
        ("/conversations", 200),
        ("/ops", 200),
        ("/nowhere/at/all", 404),
    ] {
        let answer = browse(&app, path).await;
        assert_eq!(answer.status, status, "{path}");
        assert_eq!(
            answer.header("content-type"),
            "text/html; charset=utf-8",
            "{path}"
        );
        assert_eq!(answer.header("cache-control"), "no-cache", "{path}");
        assert_eq!(answer.header("x-content-type-options"), "nosniff", "{path}");
        assert_eq!(answer.header("referrer-policy"), "no-referrer", "{path}");
    }
}

#[tokio::test]
async fn the_content_security_policy_forbids_external_and_inline_content() {
    let (_, app) = app();
    let answer = browse(&app, "/").await;
    let policy = answer.header("content-security-policy");
    assert!(policy.starts_with("default-src 'none'"), "{policy}");
    assert!(policy.contains("frame-ancestors 'none'"), "{policy}");
    assert!(!policy.contains("unsafe"), "{policy}");
    assert!(!policy.contains("http"), "{policy}");
}

#[tokio::test]
async fn an_unknown_address_of_the_api_is_a_problem_even_for_a_browser() {
    let (_, app) = app();
    for path in ["/api", "/api/nothing", "/api/worlds/friends/nothing"] {
        let answer = browse(&app, path).await;
        assert_eq!(answer.status, 404, "{path}");
        assert_eq!(answer.code(), "unknown_route", "{path}");
    }
}

#[tokio::test]
async fn only_the_pages_own_addresses_serve_it_to_clients_that_do_not_ask_for_json() {
    let (_, app) = app();
    let addresses: BTreeMap<String, Option<String>> = serde_json::from_str(ADDRESSES).unwrap();
    let anything = [
        None,
        Some("*/*"),
        Some("image/avif,image/webp,image/*,*/*;q=0.8"),
        Some("application/json;q=0, */*"),
    ];
    for (path, view) in &addresses {
        for accept in anything {
            for method in ["GET", "HEAD"] {
                let answer = ask(&app, method, path, accept).await;
                let expected = if view.is_some() { 200 } else { 404 };
                assert_eq!(answer.status, expected, "{method} {path} for {accept:?}");
                let is_page = answer.header("content-type").starts_with("text/html");
                assert_eq!(is_page, view.is_some(), "{method} {path} for {accept:?}");
            }
        }
        for json in [
            "application/json",
            "application/json, text/plain, */*",
            "application/problem+json",
        ] {
            let answer = ask(&app, "GET", path, Some(json)).await;
            assert_eq!(answer.status, 404, "{path} for {json}");
            assert_eq!(answer.code(), "unknown_route", "{path} for {json}");
        }
    }
}

#[tokio::test]
async fn a_missing_asset_is_not_found() {
    let (_, app) = app();
    let answer = browse(&app, "/assets/gone-00000000.js").await;
    assert_eq!(answer.status, 404);
}

#[tokio::test]
async fn the_api_works_with_the_page_disabled() {
    let (_, mut options) = house();
    options.serves_page = false;
    let app = called_from(Gateway::new(options).router(), [127, 0, 0, 1]);
    assert_eq!(browse(&app, "/").await.status, 404);
    assert_eq!(browse(&app, "/api/worlds").await.status, 200);
}
