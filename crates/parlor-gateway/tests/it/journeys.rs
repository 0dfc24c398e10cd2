//! Who is where, and how they got there. (The rules are tested on the whole server in `tests/`.)

use crate::house::{app, get, send};
use axum::body::Body;
use axum::http::Request;
use serde_json::json;

#[tokio::test]
async fn a_world_without_places_reports_no_locations() {
    let (_, app) = app();
    assert_eq!(
        get(&app, "/states").await.json(),
        json!({"world": "friends", "places": []})
    );
    assert_eq!(
        get(&app, "/api/characters/ross/journey").await.json(),
        json!({"character": "Ross", "home": null, "place": null, "travelling": false,
            "items": [], "nextCursor": null})
    );
    let unknown = get(&app, "/api/characters/gandalf/journey").await;
    assert_eq!(unknown.json()["code"], "unknown_character");
    let request = Request::builder()
        .method("POST")
        .uri("/api/worlds/friends/runs");
    let begun = send(&app, request.body(Body::empty()).unwrap()).await;
    assert_eq!(begun.status, 202);
    assert_eq!(begun.json()["status"], "started");
}
