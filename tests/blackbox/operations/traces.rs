//! What a collector of traces receives: one conversation is one trace, across all processes.

use crate::travel::journeys;
use parlor_blackbox::{
    Api, Collector, Database, Scratch, Server, Setting, Signed, Socket, Told, amqp_url, command,
    until, within,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Kinds, as OpenTelemetry numbers them.
const SERVER: i32 = 2;
const PRODUCER: i32 = 4;
const CONSUMER: i32 = 5;
/// Lines of a conversation.
const LINES: usize = 10;

/// Starts a server that exports its traces to `collector`, and waits until it is ready.
pub(crate) async fn up(scratch: &Scratch, collector: &Collector, more: &[(&str, &str)]) -> Server {
    let mut server = launch(scratch, collector, more);
    if scratch.setting == Setting::Split {
        server.roles_ready(&scratch.roles()).await;
    } else {
        server.ready().await;
    }
    server
}

fn launch(scratch: &Scratch, collector: &Collector, more: &[(&str, &str)]) -> Server {
    let mut command = command(&scratch.dir());
    command
        .args(["up", &scratch.world.source, "--listen=127.0.0.1:0"])
        .args(["--no-start", "--quiet", "--pace=0", "--log-format=json"])
        .args(scratch.flags())
        .env("OTEL_EXPORTER_OTLP_ENDPOINT", &collector.endpoint)
        .env("OTEL_BSP_SCHEDULE_DELAY", "100")
        .envs(more.iter().copied());
    if scratch.setting == Setting::Split {
        command.arg("--split");
    }
    Server::start("parlor up", command)
}

/// Starts a conversation, waits for its end, and returns its id and its spans.
async fn talk(api: &Api, world: &str, collector: &Collector) -> (String, Vec<Told>) {
    let id = api.start(world, &json!({})).await;
    api.closed(&id).await;
    until("every line of the conversation is told", || {
        let told = collector.trace(&id);
        let handled = told.iter().filter(|span| is_step(span)).count();
        let asked = told.iter().any(|span| span.kind == SERVER);
        async move { handled >= LINES && asked && is_whole(&told) }
    })
    .await;
    let spans = collector.trace(&id);
    (id, spans)
}

/// Whether a message was handled. (A redelivered one has a span too, but no step: on a slow machine a message may be
/// sent again before the broker has confirmed it.)
fn is_step(span: &Told) -> bool {
    span.kind == CONSUMER && span.attributes.get("parlor.step").map(String::as_str) == Some("done")
}

/// Whether the parent of every span has arrived: each process exports its own spans in its own time.
fn is_whole(spans: &[Told]) -> bool {
    let ids: BTreeSet<_> = spans.iter().map(|span| &span.id).collect();
    let mut parents = spans.iter().map(|span| &span.parent);
    parents.all(|parent| parent.is_empty() || ids.contains(parent))
}

/// Checks what holds for every trace, and returns its spans by id.
fn tree(spans: &[Told]) -> BTreeMap<&str, &Told> {
    let by_id: BTreeMap<_, _> = spans.iter().map(|span| (span.id.as_str(), span)).collect();
    assert_eq!(by_id.len(), spans.len(), "every span has an id of its own");
    let roots: Vec<_> = spans.iter().filter(|span| span.parent.is_empty()).collect();
    assert_eq!(
        roots.len(),
        1,
        "the trace has exactly one root span: {roots:#?}"
    );
    for span in spans {
        let known = span.parent.is_empty() || by_id.contains_key(span.parent.as_str());
        assert!(known, "the span's parent was never exported: {span:#?}");
        assert!(span.times.0 <= span.times.1, "{span:#?}");
        assert!(!span.failed, "{span:#?}");
    }
    by_id
}

/// A span's name, such as "process q-Ross", without the inbox.
fn what(span: &Told) -> &str {
    span.name.split(' ').next().unwrap_or_default()
}

/// Checks the parent of each span; `start` is a child of `beginning`.
fn assert_parents(spans: &[Told], beginning: &[&str]) {
    let by_id = tree(spans);
    let parent = |span: &Told| by_id.get(span.parent.as_str()).map(|p| what(p).to_owned());
    for span in spans {
        let expected: &[&str] = match what(span) {
            "POST" => &[],
            "start" => beginning,
            "say" => &["start"],
            "create" => &["start", "say", "process"],
            "send" | "process" => &["create"],
            "load" | "speak" | "commit" => &["process"],
            other => panic!("unknown span '{other}': {span:#?}"),
        };
        let of = parent(span).unwrap_or_default();
        let fits = expected.contains(&of.as_str()) || (expected.is_empty() && of.is_empty());
        assert!(fits, "a part of '{of}': {span:#?}");
    }
}

fn assert_one_conversation(spans: &[Told]) {
    assert_parents(spans, &["POST"]);
    let by_id = tree(spans);
    let handled: Vec<_> = spans.iter().filter(|span| is_step(span)).collect();
    let told: Vec<_> = handled
        .iter()
        .map(|span| (&span.name, &span.attributes, span.times))
        .collect();
    assert_eq!(handled.len(), LINES, "{told:#?}");
    for again in spans.iter().filter(|s| s.kind == CONSUMER && !is_step(s)) {
        assert_eq!(again.attributes["parlor.step"], "handled before");
    }
    for process in &handled {
        let parts: BTreeSet<_> = spans
            .iter()
            .filter(|span| span.parent == process.id)
            .map(what)
            .collect();
        assert!(parts.is_superset(&["load", "speak", "commit"].into()));
        let made = by_id[process.parent.as_str()];
        assert_eq!(made.kind, PRODUCER);
        assert_eq!(
            made.attributes["messaging.message.id"],
            process.attributes["messaging.message.id"]
        );
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_conversation_is_one_trace_over_all_processes() {
    let scratch = Scratch::with_gossip(Setting::Split, 0.0).await;
    is_one_trace(scratch, "rabbitmq").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_conversation_is_one_trace_over_kafka_too() {
    let brokers = std::env::var("PARLOR_TEST_KAFKA_BROKERS").expect("tests/services names them");
    let bus = format!("kafka://{brokers}?partitions=1");
    let scratch = Scratch::with_gossip_on(bus, Database::fresh().await, 0.0);
    is_one_trace(scratch, "kafka").await;
}

async fn is_one_trace(scratch: Scratch, system: &str) {
    // Asides are handled as well, as many as the dice want.
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    let quiet = world.replace("probability = 0.25", "probability = 0.0");
    assert_ne!(world, quiet);
    std::fs::write(&scratch.world.source, quiet).unwrap();
    let collector = Collector::start().await;
    let server = up(&scratch, &collector, &[]).await;
    let (_, spans) = talk(&server.api().await, &scratch.world.name, &collector).await;

    assert_one_conversation(&spans);
    let services: BTreeSet<_> = spans.iter().map(|span| span.service.as_str()).collect();
    assert_eq!(services, ["parlor-character", "parlor-gateway"].into());
    let processes: BTreeSet<_> = spans.iter().map(|span| &span.pid).collect();
    assert_eq!(processes.len(), 3, "a gateway and two characters");
    for operation in ["create", "send", "process"] {
        for span in spans.iter().filter(|span| what(span) == operation) {
            assert_eq!(span.attributes["messaging.system"], system);
            assert_eq!(span.attributes["messaging.operation.name"], operation);
            assert_eq!(span.attributes["messaging.operation.type"], operation);
        }
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_journey_is_one_trace_over_the_processes_of_its_places() {
    each_group_is_one_trace(amqp_url()).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_journey_is_one_trace_over_kafka_too() {
    let brokers = std::env::var("PARLOR_TEST_KAFKA_BROKERS").expect("tests/services names them");
    each_group_is_one_trace(format!("kafka://{brokers}?partitions=1")).await;
}

/// Two groups travel, and each makes this many moves.
const GROUPS: usize = 2;
const MOVES: usize = 6;

async fn each_group_is_one_trace(bus: String) {
    let scratch = Scratch::journeys(Setting::Split, bus, Database::fresh().await).await;
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    let few = format!(
        "groups = {GROUPS}\nmax_moves = {}\nscenes = \"talk\"\n[dialects.talk]\nkind = \"gibberish\"",
        GROUPS * MOVES
    );
    std::fs::write(&scratch.world.source, world.replace("groups = 6", &few)).unwrap();
    let collector = Collector::start().await;
    let server = launch(&scratch, &collector, &[]);
    server.roles_ready(&journeys::roles(&scratch)).await;
    let api = server.api().await;
    let path = format!("/api/worlds/{}/runs", scratch.world.name);
    api.post(&path).await.expect(202);

    let arrived = |trace: &str| collector.trace(trace).iter().filter(|s| is_step(s)).count();
    let groups = within(Duration::from_secs(60), "every arrival is told", || async {
        let told = collector.told().into_iter();
        let groups: Vec<_> = told
            .filter(|span| span.name == "start journey")
            .map(|span| span.trace)
            .collect();
        // Where a group begins is an arrival too.
        let all = groups
            .iter()
            .all(|group| arrived(group) > MOVES && is_whole(&collector.trace(group)));
        (groups.len() == GROUPS && all).then_some(groups)
    })
    .await;
    let told = collector.told();
    let asked = told.iter().find(|span| span.name.starts_with("POST"));
    for group in groups {
        let spans = collector.trace(&group);
        assert_parents(&spans, &[]);
        assert_eq!(arrived(&group), MOVES + 1);
        let parts: BTreeSet<_> = spans.iter().map(what).collect();
        assert!(parts.is_superset(&["load", "speak", "commit", "send"].into()));
        let processes: BTreeSet<_> = spans.iter().map(|span| &span.pid).collect();
        assert!(processes.len() >= 3, "the gateway and two places");
        let start = spans.iter().find(|span| what(span) == "start").unwrap();
        assert_eq!(start.links, [asked.unwrap().trace.clone()]);
    }
}

/// The services by which people talk with characters, each a process.
async fn for_people(collector: &Collector) -> (Scratch, Server) {
    let scratch = Scratch::for_people(Setting::Split).await;
    let redis = std::env::var("PARLOR_TEST_REDIS_URL").expect("tests/services names it");
    let cache = format!("{redis}?prefix={}", scratch.world.name);
    let server = launch(&scratch, collector, &[("PARLOR_CACHE", &cache)]);
    let services = ["gateway", "auth", "chat-ws", "mind", "dispatcher"];
    server.roles_ready(&services).await;
    (scratch, server)
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_session_is_one_trace_over_all_services() {
    let collector = Collector::start().await;
    let (_scratch, server) = for_people(&collector).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;
    let mut socket = Socket::connect(&api.base, &format!("tony-stark?token={}", ann.token)).await;
    let session = socket.until("connection").await["session_id"].clone();
    let session = session.as_str().unwrap();
    for line in ["Hello!", "Have you seen the lamp?"] {
        socket.say(line).await.unwrap();
        socket.until("ai_response").await;
    }

    // Each line is answered, and each answer is stored.
    until("both lines and their answers are told", || {
        let told = collector.trace(session);
        async move { told.iter().filter(|span| is_step(span)).count() >= 4 && is_whole(&told) }
    })
    .await;
    let spans = collector.trace(session);
    assert_parents(&spans, &[]);
    let services = |of: &str| {
        let spans = spans.iter().filter(|span| what(span) == of);
        spans.map(|s| s.service.as_str()).collect::<BTreeSet<_>>()
    };
    assert_eq!(services("say"), ["parlor-chat-ws"].into());
    assert_eq!(services("speak"), ["parlor-mind"].into());
    assert_eq!(
        services("process"),
        ["parlor-dispatcher", "parlor-mind"].into()
    );
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_forwarded_request_stays_in_its_trace() {
    let collector = Collector::start().await;
    let (_scratch, server) = for_people(&collector).await;
    Signed::up(&server.api().await, "ann").await;

    let (gateway, auth) = within(Duration::from_secs(30), "both have told of it", || async {
        let told = collector.told();
        let by = |service: &str| {
            let mut all = told.iter();
            let found = all.find(|s| s.name == "POST /register" && s.service == service);
            found.cloned()
        };
        by("parlor-gateway").zip(by("parlor-auth"))
    })
    .await;
    assert_eq!((&auth.trace, &auth.parent), (&gateway.trace, &gateway.id));
}

#[tokio::test]
async fn gossip_is_a_part_of_the_trace_that_it_came_from() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 1.0).await;
    let collector = Collector::start().await;
    let server = up(&scratch, &collector, &[]).await;
    let (id, _) = talk(&server.api().await, &scratch.world.name, &collector).await;
    until("everything is over", || async {
        scratch.is_over().await.unwrap()
    })
    .await;
    drop_softly(server).await;

    let spans = collector.trace(&id);
    tree(&spans);
    let of: BTreeSet<_> = spans
        .iter()
        .filter_map(|span| span.attributes.get("messaging.message.conversation_id"))
        .collect();
    assert!(of.contains(&id) && of.len() > 1, "{of:?}");
}

/// Stops it as an operator would; its remaining spans are exported by then.
async fn drop_softly(mut server: Server) {
    let (status, _) = server.terminate().await;
    assert!(status.success(), "{status}");
}

#[tokio::test]
async fn a_request_from_another_trace_stays_in_it_and_is_linked() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let collector = Collector::start().await;
    let server = up(&scratch, &collector, &[]).await;
    let api = server.api().await;
    let path = format!("/api/worlds/{}/conversations", scratch.world.name);
    let request = api
        .request("POST".parse().unwrap(), &path)
        .header(
            "traceparent",
            "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
        )
        .json(&json!({}));
    let started: Value = Api::send(request).await.expect(202);
    api.closed(started["conversationId"].as_str().unwrap())
        .await;
    drop_softly(server).await;

    let spans = collector.trace(started["conversationId"].as_str().unwrap());
    tree(&spans);
    let start = spans.iter().find(|span| what(span) == "start").unwrap();
    assert_eq!(start.links, ["0af7651916cd43dd8448eb211c80319c"]);
    let told = collector.told();
    let asked = told
        .iter()
        .find(|span| span.kind == SERVER && span.trace == "0af7651916cd43dd8448eb211c80319c");
    let asked = asked.expect("the request is a part of its caller's trace");
    assert_eq!(asked.parent, "b7ad6b7169203331");
    assert_eq!(asked.attributes["http.response.status_code"], "202");
    assert_eq!(asked.attributes["url.path"], path);
    assert_eq!(asked.attributes["url.scheme"], "http");
}

#[tokio::test]
async fn probes_are_not_traced_and_a_sampling_rate_of_zero_traces_nothing() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let collector = Collector::start().await;
    let none = [
        ("OTEL_TRACES_SAMPLER", "traceidratio"),
        ("OTEL_TRACES_SAMPLER_ARG", "0"),
    ];
    let server = up(&scratch, &collector, &none).await;
    let api = server.api().await;
    let id = api.start(&scratch.world.name, &json!({})).await;
    api.closed(&id).await;
    drop_softly(server).await;
    assert!(collector.told().is_empty(), "{:#?}", collector.told());

    let server = up(&scratch, &collector, &[]).await;
    let api = server.api().await;
    for path in ["/health", "/ready", "/metrics", "/api/worlds"] {
        assert_eq!(api.get(path).await.status, 200);
    }
    drop_softly(server).await;
    let asked: Vec<_> = collector.told().into_iter().map(|s| s.name).collect();
    assert_eq!(asked, ["GET /api/worlds"]);
}

#[tokio::test]
async fn unsupported_tracing_settings_are_refused_at_start() {
    let scratch = Scratch::new(Setting::Embedded).await;
    for (name, value) in [
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"),
        ("OTEL_TRACES_SAMPLER", "sometimes"),
    ] {
        let mut command = command(&scratch.dir());
        command
            .args(["up", "--listen=127.0.0.1:0"])
            .args(scratch.flags())
            .env("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:9")
            .env(name, value);
        let refused = parlor_blackbox::ended(command).await;
        assert_eq!(refused.code, Some(2), "{}", refused.err);
        assert!(refused.err.contains(name), "{}", refused.err);
    }
}
