//! Feeds, on which `parrot` has posted once.

use crate::directory::app;
use crate::house::{get, noon, post};
use parlor_model::steps::feed::PostKind;
use parlor_services::bots::{BotError, BotProfile, BotReply, BotRequest, ListedPost, ListedTrend};
use serde_json::json;
use uuid::Uuid;

/// The fake bot API's replies to questions about feeds.
pub(crate) fn reply(request: BotRequest) -> Result<BotReply, BotError> {
    match request {
        BotRequest::Feed { name, .. } | BotRequest::Timeline { name, .. } if name != "parrot" => {
            Err(BotError::refused("unknown_bot", "nobody is called so"))
        }
        BotRequest::Replies { post, .. } if post.is_nil() => {
            Err(BotError::refused("unknown_post", "there is no such post"))
        }
        BotRequest::Profile { name } => Ok(BotReply::Profile(BotProfile {
            name,
            posts: 1,
            following: 2,
            followers: 0,
            follows: vec!["abc123".to_owned(), "zoe999".to_owned()],
            followed_by: Vec::new(),
        })),
        BotRequest::Trends { .. } => Ok(BotReply::Trends {
            items: vec![ListedTrend {
                word: "polly".to_owned(),
                posts: 4,
                score: 2.5,
            }],
        }),
        _ => Ok(BotReply::Posts {
            items: vec![ListedPost {
                id: Uuid::from_u128(7),
                author: "parrot".to_owned(),
                kind: PostKind::Repost,
                text: "Pretty Polly".to_owned(),
                about: Some(Uuid::from_u128(6)),
                heard_from: Some("abc123".to_owned()),
                sentiment: 0.5,
                likes: 3,
                replies: 2,
                reposts: 1,
                created_at: noon(),
            }],
            next: Some("7-0".to_owned()),
        }),
    }
}

#[tokio::test]
async fn feeds_timelines_and_trends_are_shown() {
    let app = app();
    let expected = json!({
        "items": [{
            "id": "00000000-0000-0000-0000-000000000007", "author": "parrot", "kind": "repost",
            "text": "Pretty Polly", "about": "00000000-0000-0000-0000-000000000006",
            "heardFrom": "abc123", "sentiment": 0.5, "likes": 3, "replies": 2, "reposts": 1,
            "createdAt": "2027-01-15T08:00:00Z",
        }],
        "nextCursor": "7-0",
    });
    for path in [
        "/api/feeds/parrot",
        "/api/posts?limit=1",
        "/api/timeline/parrot?by=time&limit=1",
        "/api/posts/00000000-0000-0000-0000-000000000007/replies",
    ] {
        assert_eq!(get(&app, path).await.json(), expected, "{path}");
    }
    let profile = get(&app, "/api/feeds/parrot/profile").await.json();
    let expected = json!({
        "name": "parrot", "posts": 1, "following": 2, "followers": 0,
        "follows": ["abc123", "zoe999"], "followedBy": [],
    });
    assert_eq!(profile, expected);
    let trends = get(&app, "/api/trends").await.json();
    let expected = json!({ "word": "polly", "posts": 4, "score": 2.5 });
    assert_eq!(trends, json!({ "items": [expected], "nextCursor": null }));
}

#[tokio::test]
async fn invalid_feed_requests_get_specific_errors() {
    let app = app();
    for (path, status, code) in [
        ("/api/feeds/nobody", 404, "unknown_bot"),
        ("/api/timeline/nobody", 404, "unknown_bot"),
        (
            "/api/posts/00000000-0000-0000-0000-000000000000/replies",
            404,
            "unknown_post",
        ),
        ("/api/feeds/parrot?world=quiet", 404, "no_bots"),
        ("/api/trends?world=mars", 404, "unknown_world"),
        ("/api/timeline/parrot?by=chance", 400, "invalid_query"),
        ("/api/feeds/parrot?limit=0", 400, "invalid_query"),
        ("/api/feeds/parrot?by=time", 400, "unknown_field"),
    ] {
        let answer = get(&app, path).await;
        assert_eq!(
            (answer.status.as_u16(), answer.code()),
            (status, code.to_owned()),
            "{path}"
        );
    }
    let wrong = r#"{"type":"timeline","name":"parrot","by":"chance"}"#;
    let answer = post(&app, "/api/bots", wrong).await;
    assert_eq!(answer.code(), "invalid_request");
}
