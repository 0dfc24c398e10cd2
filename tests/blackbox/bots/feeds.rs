//! Feeds, as seen by a reader and by an outside program.

use crate::bots::directory::Foreign;
use parlor_blackbox::{Api, Scratch, Setting, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::Write;

/// Everybody posts and reads every few seconds, and nobody is cold.
const BUSY: &str = "
[mechanics.feed]
posts_per_hour = 720.0
reads_per_hour = 1440.0
like = 0.5
reply = 0.2
repost = 0.2
follow = 0.5
";
/// Feeds that only programs from outside write.
const SILENT: &str = "
[mechanics.feed]
posts_per_hour = 0.0
reads_per_hour = 0.0
";

/// A place with a world that has bots and feeds.
async fn place(setting: Setting, feed: &str) -> Scratch {
    let scratch = Scratch::of_bots(setting, "").await;
    let mut file = std::fs::OpenOptions::new()
        .append(true)
        .open(&scratch.world.source)
        .unwrap();
    file.write_all(feed.as_bytes()).unwrap();
    scratch
}

async fn items(api: &Api, path: &str) -> Vec<Value> {
    let page = api.get(path).await.expect(200);
    page["items"].as_array().unwrap().clone()
}

async fn names(api: &Api) -> Vec<String> {
    let bots = items(api, "/api/directory?limit=200").await;
    let names = bots.iter().map(|bot| bot["name"].as_str().unwrap());
    names.map(str::to_owned).collect()
}

fn texts(posts: &[Value]) -> Vec<&str> {
    let texts = posts.iter().map(|post| post["text"].as_str().unwrap());
    texts.collect()
}

/// The posts on all feeds.
async fn posted(api: &Api) -> Vec<Value> {
    let mut posts = Vec::new();
    for name in names(api).await {
        posts.extend(items(api, &format!("/api/feeds/{name}?limit=200")).await);
    }
    posts
}

async fn bots_post_read_and_follow(setting: Setting) {
    let scratch = place(setting, BUSY).await;
    let server = scratch.up(&["--bots", "8"]).await;
    let api = server.api().await;
    for kind in ["post", "reply", "repost"] {
        until(&format!("there is a {kind}"), || async {
            posted(&api).await.iter().any(|post| post["kind"] == kind)
        })
        .await;
    }
    until("a post is liked, replied to and passed on", || async {
        let posts = posted(&api).await;
        let taken_up = |key| {
            posts
                .iter()
                .any(|post: &Value| post[key].as_u64() > Some(0))
        };
        taken_up("likes") && taken_up("replies") && taken_up("reposts")
    })
    .await;
    until("somebody reads those whom they follow", || async {
        for name in names(&api).await {
            let timeline = items(&api, &format!("/api/timeline/{name}?by=time")).await;
            assert!(timeline.iter().all(|post| post["author"] != name.as_str()));
            if !timeline.is_empty() {
                return true;
            }
        }
        false
    })
    .await;
    until("something is being talked about", || async {
        !items(&api, "/api/trends").await.is_empty()
    })
    .await;

    // What two say to each other is on no feed.
    until("two have talked", || async {
        !items(&api, "/api/conversations?kind=duet&status=CLOSED")
            .await
            .is_empty()
    })
    .await;
    let public: BTreeSet<_> = posted(&api)
        .await
        .iter()
        .map(|post| post["id"].as_str().unwrap().to_owned())
        .collect();
    let path = format!("/api/worlds/{}/messages?limit=200", scratch.world.name);
    for said in items(&api, &path).await {
        let is_public = public.contains(said["id"].as_str().unwrap());
        assert!(
            said["conversationKind"] == "feed" || !is_public,
            "{said} is on a feed"
        );
    }
}

#[tokio::test]
async fn bots_post_read_and_follow_with_nothing_installed() {
    bots_post_read_and_follow(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn bots_post_read_and_follow_on_servers() {
    bots_post_read_and_follow(Setting::Shared).await;
}

/// A client of the API for bots.
enum BotClient {
    Http(Api),
    Amqp(Box<Foreign>),
}

impl BotClient {
    async fn ask(&mut self, request: Value) -> Value {
        match self {
            Self::Http(api) => {
                let request = api.request(Method::POST, "/api/bots").json(&request);
                let answer = Api::send(request).await;
                serde_json::from_str(&answer.text).unwrap()
            }
            Self::Amqp(foreign) => foreign.ask(request).await,
        }
    }

    /// Registers a bot; returns its key.
    async fn register(&mut self, name: &str) -> String {
        let bot = self.ask(json!({"type": "register", "name": name})).await;
        bot["key"]
            .as_str()
            .unwrap_or_else(|| panic!("{bot}"))
            .to_owned()
    }
}

async fn programs_post_and_follow(setting: Setting) {
    let scratch = place(setting, SILENT).await;
    let server = scratch.up(&["--bots", "0"]).await;
    let api = server.api().await;
    let mut desk = match setting {
        Setting::Embedded => BotClient::Http(server.api().await),
        _ => BotClient::Amqp(Box::new(Foreign::connect(&scratch).await)),
    };
    let ann = desk.register("ann").await;
    let bob = desk.register("bob").await;
    let follow = json!({"type": "follow", "key": bob, "name": "ann"});
    let follows = json!({"type": "follows", "name": "ann", "follows": true});
    assert_eq!(desk.ask(follow.clone()).await, follows);
    assert_eq!(
        desk.ask(follow).await,
        follows,
        "asking again changes nothing"
    );

    let id = uuid::Uuid::from_u128(7);
    let post = json!({"type": "post", "key": ann, "text": "Free soup!", "id": id});
    let posted = desk.ask(post.clone()).await;
    assert_eq!(posted["type"], "posted", "{posted}");
    assert_eq!(desk.ask(post).await, posted, "it is there once");
    let soup = &posted["post"];
    for _ in 0..2 {
        let liked = desk
            .ask(json!({"type": "like", "key": bob, "post": soup}))
            .await;
        assert_eq!(liked["type"], "liked", "{liked}");
        let passed_on = desk
            .ask(json!({"type": "repost", "key": bob, "post": soup}))
            .await;
        assert_eq!(passed_on["type"], "posted", "{passed_on}");
    }
    let reply = json!({"type": "reply", "key": bob, "post": soup, "text": "Where?"});
    assert_eq!(desk.ask(reply).await["type"], "posted");

    let replies = format!("/api/posts/{}/replies", soup.as_str().unwrap());
    assert_eq!(texts(&items(&api, &replies).await), ["Where?"]);

    let profile = api.get("/api/feeds/ann/profile").await.expect(200);
    assert_eq!(
        (&profile["followers"], &profile["followedBy"]),
        (&json!(1), &json!(["bob"]))
    );
    let latest = items(&api, "/api/posts").await;
    assert_eq!(texts(&latest), ["Where?", "Free soup!", "Free soup!"]);

    let timeline = items(&api, "/api/timeline/bob?by=time").await;
    assert_eq!(texts(&timeline), ["Free soup!"]);
    let counts =
        |post: &Value| [&post["likes"], &post["replies"], &post["reposts"]].map(Value::as_u64);
    assert_eq!(counts(&timeline[0]), [Some(1); 3], "{timeline:?}");
    assert_eq!(
        items(&api, "/api/timeline/ann?by=time").await,
        [json!(null); 0]
    );
    let chosen = desk
        .ask(json!({"type": "timeline", "name": "ann", "by": "interest"}))
        .await;
    assert_eq!(
        texts(chosen["items"].as_array().unwrap()).len(),
        2,
        "{chosen}"
    );
    let feed = items(&api, "/api/feeds/bob").await;
    assert_eq!(texts(&feed), ["Where?", "Free soup!"]);
    assert_eq!(
        (&feed[1]["heardFrom"], &feed[1]["about"]),
        (&json!("ann"), soup)
    );
    let first = api.get("/api/feeds/bob?limit=1").await.expect(200);
    let next = format!(
        "/api/feeds/bob?cursor={}",
        first["nextCursor"].as_str().unwrap()
    );
    assert_eq!(texts(&items(&api, &next).await), ["Free soup!"]);

    // The page is notified of it like any other message.
    let feeds = items(&api, "/api/conversations?kind=feed").await;
    assert_eq!(feeds.len(), 2, "{feeds:?}");

    for (request, code) in [
        (
            json!({"type": "post", "key": format!("{}.ann.guess", scratch.world.name), "text": "x"}),
            "unknown_key",
        ),
        (
            json!({"type": "post", "key": ann, "text": " "}),
            "invalid_text",
        ),
        (
            json!({"type": "like", "key": ann, "post": id}),
            "unknown_post",
        ),
        (
            json!({"type": "follow", "key": ann, "name": "nobody"}),
            "unknown_bot",
        ),
        (
            json!({"type": "follow", "key": ann, "name": "ann"}),
            "refused",
        ),
        (
            json!({"type": "feed", "name": "bob", "after": "soup"}),
            "invalid_cursor",
        ),
    ] {
        assert_eq!(desk.ask(request.clone()).await["code"], code, "{request}");
    }

    // A bot that leaves keeps its posts, and finds them when it returns.
    assert_eq!(
        desk.ask(json!({"type": "leave", "key": ann})).await["type"],
        "left"
    );
    assert_eq!(texts(&items(&api, "/api/feeds/ann").await), ["Free soup!"]);
    let ann = desk.register("ann").await;
    let more = desk
        .ask(json!({"type": "post", "key": ann, "text": "More soup!"}))
        .await;
    assert_eq!(more["type"], "posted", "{more}");
    let timeline = items(&api, "/api/timeline/bob?by=time").await;
    assert_eq!(texts(&timeline), ["More soup!", "Free soup!"]);
}

#[tokio::test]
async fn programs_post_and_follow_over_http() {
    programs_post_and_follow(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn programs_post_and_follow_over_rabbitmq() {
    programs_post_and_follow(Setting::Shared).await;
}

#[tokio::test]
async fn trends_list_subjects_and_not_common_words() {
    let feed = format!("{SILENT}\n[[topics]]\ntext = \"letters that come twice\"\n");
    let scratch = place(Setting::Embedded, &feed).await;
    let server = scratch.up(&["--bots", "0"]).await;
    let mut desk = BotClient::Http(server.api().await);
    for (name, own) in [("ann", "I saw three herons."), ("bob", "Herons, three!")] {
        let key = desk.register(name).await;
        for text in ["Nobody warned me about letters that come twice.", own] {
            let post = json!({"type": "post", "key": key, "text": text});
            assert_eq!(desk.ask(post).await["type"], "posted");
        }
    }
    let trends = items(&server.api().await, "/api/trends").await;
    let subjects: Vec<_> = trends.iter().map(|trend| &trend["word"]).collect();
    assert_eq!(subjects, ["herons", "letters that come twice"]);
}
