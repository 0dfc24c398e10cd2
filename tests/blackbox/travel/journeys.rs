//! Journeys, as seen by a visitor and under accidents: everybody is in exactly one place, and journeys have no gaps or
//! repeats, whatever is killed. The counts are printed (`--nocapture`).

use parlor_blackbox::{
    Api, Database, Dice, Instance, Role, Scratch, Server, Setting, TestWorld, amqp_url, repeats,
    until, within,
};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::{Connection, PgConnection};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// Longest time between two accidents.
const BETWEEN: Duration = Duration::from_millis(600);
/// How long everything may take to go on after an accident.
const GO_ON_WITHIN: Duration = Duration::from_secs(90);
/// Characters of the world.
const CAST: usize = 42;
/// Groups that travel in it.
const GROUPS: i64 = 6;
const PLACES: [&str; 7] = [
    "hall", "library", "hut", "garden", "pitch", "town", "station",
];

#[tokio::test]
async fn hogwarts_travels_within_one_process_and_can_be_followed() {
    let scratch = Scratch::bundled(Setting::Embedded, TestWorld::bundled("hogwarts")).await;
    let mut server = scratch.launch(&["--pace", "20ms", "--seed", "7"]);
    server.ready().await;
    let api = server.api().await;
    moved(&api, 40).await;

    let states = api.get("/states").await.expect(200);
    let everybody = whereabouts(&states);
    assert_eq!(everybody.len(), CAST, "each in one place: {states}");
    assert!(everybody.contains_key("Harry") && everybody.contains_key("Draco"));
    let places = states["places"].as_array().unwrap();
    assert_eq!(places.len(), 7);
    assert!(
        places.iter().all(|place| place["up"] == json!(true)),
        "{states}"
    );

    let log = server.log();
    let post: Vec<_> = log.lines().filter(|line| !line.is_empty()).collect();
    let first = post
        .iter()
        .position(|line| line.starts_with("From: "))
        .unwrap();
    assert!(
        post[first + 1].starts_with("Character: "),
        "{}",
        post[first + 1]
    );
    assert!(post[first + 2].starts_with("Scene: "));
    assert!(post[first + 3].chars().all(|c| c == '='));
    assert!(post[first + 4].starts_with("Sent To: ") && post[first + 4].ends_with("-messages"));

    for path in ["/initate", "/initiate"] {
        let begun = api.get(path).await.expect(202);
        assert_eq!(
            (&begun["status"], &begun["world"]),
            (&json!("started"), &json!("hogwarts"))
        );
    }
    moved(&api, 10).await;
    hold_together(&api, "hogwarts").await;
    by_hand_and_home(&api).await;
    earlier_scenes_have_pages(&api).await;
}

/// The world is at rest, and has had several runs.
async fn earlier_scenes_have_pages(api: &Api) {
    let path = "/api/worlds/hogwarts/moves?runs=all";
    let ten = api.get(&format!("{path}&limit=10")).await.expect(200);
    let first = api.get(&format!("{path}&limit=4")).await.expect(200);
    let cursor = first["nextCursor"].as_str().unwrap();
    let next = api.get(&format!("{path}&limit=6&cursor={cursor}")).await;

    let pages = [first.clone(), next.expect(200)];
    let paged = pages.map(|page| page["items"].as_array().unwrap().clone());
    assert_eq!(json!(paged.concat()), ten["items"]);
}

/// Sends a character somewhere by hand while the world is at rest, and then sends everybody home.
async fn by_hand_and_home(api: &Api) {
    let home = Api::send(api.request(Method::DELETE, "/reset"))
        .await
        .expect(200);
    assert_eq!(whereabouts(&home)["Harry"], "Gryffindor tower");
    let send = async |body: Value| {
        let request = api.request(Method::POST, "/api/worlds/hogwarts/moves");
        Api::send(request.json(&body)).await
    };
    let sent = send(json!({"characters": ["Harry", "ron"], "to": "library"}))
        .await
        .expect(202);
    assert_eq!(
        (&sent["by"], &sent["from"]),
        (&json!("hand"), &json!("Gryffindor tower"))
    );
    until("Harry arrives", || async {
        let journey = api.get("/api/characters/harry/journey").await.expect(200);
        journey["items"][0]["state"] == "arrived" && journey["place"] == "Great Library"
    })
    .await;
    for (body, code) in [
        (
            json!({"characters": ["harry", "hermione"], "to": "hut"}),
            "not_together",
        ),
        (
            json!({"characters": ["harry"], "to": "library"}),
            "not_together",
        ),
        (
            json!({"characters": ["harry"], "to": "mordor"}),
            "unknown_place",
        ),
        (
            json!({"characters": ["gandalf"], "to": "hut"}),
            "unknown_character",
        ),
        (json!({"characters": [], "to": "hut"}), "refused"),
    ] {
        let answer = send(body).await;
        assert_eq!(answer.json["code"], code, "{}", answer.text);
    }
    let metrics = api.get("/metrics").await.text;
    assert!(
        metrics.contains("parlor_moves_total{by=\"hand\"} 1"),
        "moves by hand are counted separately"
    );
    assert_eq!(
        hold_together(api, "hogwarts").await,
        2,
        "Harry and Ron, once each"
    );
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_place_that_is_down_loses_nobody_and_goes_on_where_it_was() {
    let scratch = Scratch::journeys(Setting::Split, amqp_url(), Database::fresh().await).await;
    place_down_and_up(&scratch).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_place_that_is_down_loses_nobody_on_kafka() {
    let broker = Instance::up(&["kafka"]).await;
    let bus = format!("kafka://{}", broker.url("kafka"));
    let scratch = Scratch::journeys(Setting::Split, bus, Database::fresh().await).await;
    place_down_and_up(&scratch).await;
}

async fn place_down_and_up(scratch: &Scratch) {
    let server = started(scratch, &["--pace", "20ms"]).await;
    let api = server.api().await;
    api.post(&format!("/api/worlds/{}/runs", scratch.world.name))
        .await
        .expect(202);
    moved(&api, 30).await;
    let slug = place_slug(scratch, "library");
    let roles = api.get("/api/roles").await.expect(200);
    let roles = roles["items"].as_array().unwrap().clone();
    let role = roles
        .iter()
        .find(|role| role["names"] == json!([slug]))
        .unwrap();
    let id = role["id"].as_str().unwrap().to_owned();
    api.post(&format!("/api/roles/{id}/stop")).await.expect(202);
    within(
        GO_ON_WITHIN,
        "the library is down and somebody waits for it",
        || async {
            let place = place(&api, &slug).await;
            let waits =
                place["waiting"].as_u64() > Some(0) && !place["travelling"].as_array()?.is_empty();
            (place["up"] == json!(false) && waits).then_some(())
        },
    )
    .await;
    let states = api.get("/states").await.expect(200);
    assert_eq!(
        whereabouts(&states).len(),
        CAST,
        "who waits is somewhere: {states}"
    );
    let before = legs(&api).await;
    // The others travel on. Each step has its own deadline, so a standstill fails and a slow machine doesn't.
    for more in (20..=100).step_by(20) {
        moved(&api, before + more).await;
    }
    let library = place(&api, &slug).await;
    assert_eq!(library["up"], json!(false), "it was down all the time");
    let waiting: Vec<String> = serde_json::from_value(library["travelling"].clone()).unwrap();
    let all = journeys(&api).await;
    let left = |all: &BTreeMap<String, Vec<Value>>| -> Vec<usize> {
        waiting.iter().map(|name| all[name].len()).collect()
    };
    let came = left(&all);

    api.post(&format!("/api/roles/{id}/start"))
        .await
        .expect(202);
    within(GO_ON_WITHIN, "the library receives who waited", || async {
        let place = place(&api, &slug).await;
        (place["up"] == json!(true) && place["waiting"] == json!(0)).then_some(())
    })
    .await;
    within(GO_ON_WITHIN, "who waited travels on", || async {
        let gone = left(&journeys(&api).await);
        let mut pairs = gone.iter().zip(&came);
        pairs.all(|(now, then)| now > then).then_some(())
    })
    .await;
    let moves = hold_together(&api, &scratch.world.name).await;
    println!("a place down and up: {moves} legs of journeys, no gap, no repeat");
}

/// Moves during which accidents happen; more take longer (`PARLOR_TEST_MOVES=50000`).
fn moves_wanted() -> usize {
    std::env::var("PARLOR_TEST_MOVES").map_or(0, |moves| moves.parse().expect("a number of moves"))
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn places_killed_many_times_and_servers_that_crash_lose_and_repeat_nobody() {
    let kills = repeats(15, 50);
    let kafka = Instance::up(&["kafka"]).await;
    let postgres = Instance::up(&["postgres"]).await;
    let bus = format!("kafka://{}", kafka.url("kafka"));
    let database = Database::fresh_on(postgres.url("postgres")).await;
    let store = database.url.clone();
    let scratch = Scratch::journeys(Setting::Split, bus, database).await;
    let wanted = moves_wanted();
    let pace = if wanted == 0 { "20ms" } else { "0" };
    let server = started(&scratch, &["--pace", pace]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    api.post(&format!("/api/worlds/{world}/runs"))
        .await
        .expect(202);
    moved(&api, 10).await;
    let mut dice = Dice::printed("kills of places");
    for n in 0..kills {
        victim(&server, &scratch, &mut dice).await.kill();
        dice.moment(BETWEEN).await;
        if n == kills / 3 {
            kafka.restart(true).await;
        }
        if n == 2 * kills / 3 {
            postgres.restart(true).await;
        }
        // Accidents are spread over the whole run.
        within(LONG, "characters travel between two accidents", || async {
            let made = moves_stored(&store).await?;
            (made >= wanted * n / kills).then_some(())
        })
        .await;
    }
    let before = hold_together(&api, world).await;
    within(
        GO_ON_WITHIN,
        "journeys go on after the last accident",
        || async { (legs(&api).await > before + 20).then_some(()) },
    )
    .await;
    every_group_goes_on(&store).await;
    let legs = hold_together(&api, world).await;
    let moves = moves_stored(&store).await.expect("the database is there");
    println!(
        "{kills} kills of places, a crash of Kafka and one of PostgreSQL: {moves} moves, {legs} legs of \
         journeys, {CAST} of {CAST} in one place each, 0 gaps, 0 repeats"
    );
}

/// Each group that began still has a move on its way: a world that loses some only gets quieter at first.
async fn every_group_goes_on(store: &str) {
    let mut connection = PgConnection::connect(store).await.unwrap();
    let (began, going): (i64, i64) = sqlx::query_as(
        "SELECT count(DISTINCT data::jsonb ->> 'group'),
            count(DISTINCT data::jsonb ->> 'group') FILTER (WHERE state = 'sent') FROM moves",
    )
    .fetch_one(&mut connection)
    .await
    .unwrap();
    assert_eq!((began, going), (GROUPS, GROUPS));
}

/// Moves that the store holds; `None` while it is unreachable.
async fn moves_stored(store: &str) -> Option<usize> {
    let mut connection = PgConnection::connect(store).await.ok()?;
    let count: i64 = sqlx::query_scalar("SELECT count(*) FROM moves")
        .fetch_one(&mut connection)
        .await
        .ok()?;
    usize::try_from(count).ok()
}

/// A place that runs.
async fn victim(server: &Server, scratch: &Scratch, dice: &mut Dice) -> Role {
    within(GO_ON_WITHIN, "a place that runs", || {
        let roles = server.roles();
        let places = PLACES.map(|place| place_slug(scratch, place));
        let ready: Vec<_> = roles
            .into_iter()
            .filter(|(name, role)| {
                places.contains(name) && role.pid.is_some() && role.address.is_some()
            })
            .map(|(_, role)| role)
            .collect();
        let victim = (!ready.is_empty()).then(|| dice.pick(&ready).clone());
        async move { victim }
    })
    .await
}

async fn started(scratch: &Scratch, args: &[&str]) -> Server {
    let mut all = vec!["--quiet", "--no-start"];
    all.extend(args);
    let server = scratch.launch(&all);
    server.roles_ready(&roles(scratch)).await;
    server
}

/// The processes of a world whose characters travel.
pub(crate) fn roles(scratch: &Scratch) -> Vec<String> {
    let mut roles = PLACES.map(|place| place_slug(scratch, place)).to_vec();
    roles.extend(["gateway".to_owned(), "relay".to_owned()]);
    roles
}

fn place_slug(scratch: &Scratch, place: &str) -> String {
    format!("{}-{place}", scratch.world.name)
}

async fn place(api: &Api, slug: &str) -> Value {
    let states = api.get("/states").await.expect(200);
    let places = states["places"].as_array().unwrap().clone();
    places
        .into_iter()
        .find(|place| place["slug"] == slug)
        .unwrap()
}

/// Who is where, by name; anybody in two places fails the test.
fn whereabouts(states: &Value) -> BTreeMap<String, String> {
    let mut found = BTreeMap::new();
    for place in states["places"].as_array().unwrap() {
        for name in place["characters"].as_array().unwrap() {
            let name = name.as_str().unwrap().to_owned();
            let at = place["place"].as_str().unwrap().to_owned();
            if let Some(other) = found.insert(name.clone(), at.clone()) {
                panic!("{name} is at {other} and at {at}");
            }
        }
    }
    found
}

/// All moves of everybody, by name.
async fn journeys(api: &Api) -> BTreeMap<String, Vec<Value>> {
    let states = within(GO_ON_WITHIN, "the states", || async {
        let answer = Api::try_send(api.request(Method::GET, "/states"))
            .await
            .ok()?;
        (answer.status.as_u16() == 200).then_some(answer.json)
    })
    .await;
    let mut all = BTreeMap::new();
    for name in whereabouts(&states).into_keys() {
        let mut items = Vec::new();
        let mut cursor = String::new();
        loop {
            let path = format!("/api/characters/{name}/journey?limit=200{cursor}");
            let part = api.get(&path).await.expect(200);
            items.extend(part["items"].as_array().unwrap().iter().cloned());
            let Some(next) = part["nextCursor"].as_str() else {
                break;
            };
            cursor = format!("&cursor={next}");
        }
        all.insert(name, items);
    }
    all
}

/// How many moves of single characters there are.
async fn legs(api: &Api) -> usize {
    journeys(api).await.values().map(Vec::len).sum()
}

/// Waits until at least this many moves of single characters are made.
async fn moved(api: &Api, count: usize) {
    within(GO_ON_WITHIN, "characters travel", || async {
        (legs(api).await >= count).then_some(())
    })
    .await;
}

/// With the world paused: everybody is in one place, and each journey leads there without gap or repeat.
/// Returns the number of moves of single characters.
async fn hold_together(api: &Api, world: &str) -> usize {
    api.post(&format!("/api/worlds/{world}/pause"))
        .await
        .expect(200);
    let last = Cell::new(usize::MAX);
    let all = within(GO_ON_WITHIN, "the world comes to rest", || async {
        let all = journeys(api).await;
        let count = all.values().map(Vec::len).sum();
        (last.replace(count) == count).then_some(all)
    })
    .await;
    let states = api.get("/states").await.expect(200);
    let places = whereabouts(&states);
    assert_eq!(places.len(), CAST);
    for (name, journey) in &all {
        let ids: BTreeSet<_> = journey
            .iter()
            .map(|made| made["id"].as_str().unwrap())
            .collect();
        assert_eq!(ids.len(), journey.len(), "{name} makes a move twice");
        for pair in journey.windows(2) {
            assert_eq!(pair[0]["to"], pair[1]["from"], "{name} jumps: {pair:?}");
            assert_eq!(
                pair[0]["state"], "arrived",
                "{name} leaves before the arrival: {pair:?}"
            );
        }
        if let Some(last) = journey.last() {
            assert_eq!(
                last["to"].as_str().unwrap(),
                places[name],
                "{name} is elsewhere"
            );
        }
        for made in journey {
            let words = made["scene"].as_str().unwrap().split_whitespace().count();
            assert!((1..=20).contains(&words), "{made}");
        }
    }
    api.post(&format!("/api/worlds/{world}/resume"))
        .await
        .expect(200);
    all.values().map(Vec::len).sum()
}

/// Places of a large world, and people in it unless `PARLOR_TEST_PEOPLE` says how many.
const SQUARES: usize = 200;
const WALKERS: usize = 20_000;

/// A world of many places and people who wander about.
fn metropolis(dir: &Path, people: usize) -> TestWorld {
    let mut file = "[world]\nname = \"metropolis\"\naccess = \"open\"\npace = \"0\"\n\
         [routing]\ninbox = \"place\"\nqueue = \"{place}-messages\"\nkey = \"{place}\"\n\
         [mechanics.travel]\ngroups = 400\n[dialects.talk]\nkind = \"gibberish\"\n"
        .to_owned();
    for n in 0..SQUARES {
        file += &format!("[[places]]\nname = \"Square {n}\"\nslug = \"square-{n}\"\n");
    }
    for n in 0..people {
        file += &format!(
            "[[characters]]\nname = \"Walker {n}\"\npersona = \"Walks.\"\nplace = \"square-{}\"\n",
            n % SQUARES
        );
    }
    let path = dir.join("metropolis.toml");
    std::fs::write(&path, file).unwrap();
    let mut world = TestWorld::bundled("metropolis");
    world.source = path.display().to_string();
    world
}

#[tokio::test]
async fn in_a_city_of_two_hundred_squares_everybody_is_on_one_of_them() {
    let people = std::env::var("PARLOR_TEST_PEOPLE").map_or(WALKERS, |people| {
        people.parse().expect("a number of people")
    });
    let dir = tempfile::tempdir().unwrap();
    let scratch = Scratch::bundled(Setting::Embedded, metropolis(dir.path(), people)).await;
    let mut server = scratch.launch(&["--quiet"]);
    server.ready().await;
    let api = server.api().await;
    api.post("/api/worlds/metropolis/runs").await.expect(202);
    within(LONG, "people wander about", || async {
        (made(&api, "script").await >= 2_000).then_some(())
    })
    .await;

    let states = api.get("/states").await.expect(200);

    assert_eq!(states["places"].as_array().unwrap().len(), SQUARES);
    assert_eq!(whereabouts(&states).len(), people);
}

/// How long the moves of the run with a model may take on a busy machine.
const LONG: Duration = Duration::from_secs(280);
/// One in this many answers of the model is nonsense: 5%.
const NONSENSE_EVERY: u64 = 20;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs servers: make test-all"]
async fn travel_continues_unattended_even_if_the_model_talks_nonsense() {
    let moves = repeats(2_000, 10_000);
    let database = Database::fresh().await;
    let scratch = Scratch::journeys(Setting::Shared, amqp_url(), database).await;
    let file = &scratch.world.source;
    let world = std::fs::read_to_string(file).unwrap();
    let travel = format!(
        "[dialects.talk]\nkind = \"gibberish\"\n[dialects.hat]\nkind = \"llm\"\nfallback = \"talk\"\n\
         [mechanics.travel]\nmax_moves = {moves}\nmind = \"hat\"\n"
    );
    let world = world
        .replace("[mechanics.travel]\n", &travel)
        .replace("groups = 6", "groups = 21\ngroup_max = 2")
        .replace("friends =", "dialect = \"talk\"\nfriends =");
    std::fs::write(file, world).unwrap();
    let provider = FakeProvider::start().await;
    let asked = AtomicU64::new(0);
    provider.reply_with(move |request| choice(&asked, &request.body));
    let spec = provider.spec(Provider::OpenAi, "gpt-test");
    let settings = format!("llm = \"{spec}\"\nllm_concurrency_max = 64\n");
    std::fs::write(scratch.dir().join("parlor.toml"), settings).unwrap();
    let key = format!("OPENAI_API_KEY={FAKE_KEY}\n");
    std::fs::write(scratch.dir().join(".env"), key).unwrap();
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    api.post(&format!("/api/worlds/{}/runs", scratch.world.name))
        .await
        .expect(202);

    let (model, script) = within(LONG, "all moves", || async {
        let model = made(&api, "model").await;
        let script = made(&api, "script").await;
        (model + script >= moves).then_some((model, script))
    })
    .await;
    let hand = made(&api, "hand").await;
    println!(
        "moves {}, of these decided by the model {model}, by the rules {script}, by hand {hand}; \
         requests {}",
        model + script + hand,
        provider.count()
    );
    assert_eq!(
        (model + script, hand),
        (moves, 0),
        "no move was made by hand"
    );
    // A nonsense answer is retried, and 1 in 20 retries is nonsense too. So the rules decide one move in 400, plus
    // those where everybody has left meanwhile.
    assert!(
        model * 100 >= moves * 99,
        "the model decides most of them: {model}"
    );
    hold_together(&api, &scratch.world.name).await;
}

/// Moves so far by who decided them.
async fn made(api: &Api, by: &str) -> u64 {
    let metrics = api.get("/metrics").await.text;
    let name = format!("parlor_moves_total{{by=\"{by}\"}} ");
    let found = metrics.lines().find_map(|line| line.strip_prefix(&name));
    found
        .and_then(|count| count.trim().parse().ok())
        .unwrap_or(0)
}

/// What the model answers: the first two who are here and can go on, to the first place; now and then nonsense.
fn choice(asked: &AtomicU64, body: &Value) -> String {
    let n = asked.fetch_add(1, Ordering::Relaxed);
    let mut texts = Vec::new();
    strings(body, &mut texts);
    let question = texts.iter().find(|text| text.contains("Other places:"));
    let question = question.map_or("", |text| text.as_str());
    let (here, others) = question.split_once("Other places:").unwrap_or_default();
    let item = |line: &str, end: &str| {
        let rest = line.strip_prefix("- ")?;
        rest.split_once(end).map(|(name, _)| name.to_owned())
    };
    let free = others.split_once("only these can go on: ");
    let go: Vec<_> = here
        .lines()
        .filter_map(|line| item(line, " ("))
        .filter(|name| {
            free.is_none_or(|(_, names)| names.split([' ', ',', '.']).any(|one| one == name))
        })
        .take(2)
        .collect();
    let to: Vec<_> = others.lines().filter_map(|line| item(line, ":")).collect();
    let to = to
        .get(usize::try_from(n).unwrap_or(0) % to.len().max(1))
        .cloned();
    let good =
        json!({"go": go, "to": to, "scene": "A cat looks on.", "consequence": "off they go"});
    if !n.is_multiple_of(NONSENSE_EVERY) {
        return good.to_string();
    }
    let mut bad = good;
    match n / NONSENSE_EVERY % 4 {
        0 => return "I would rather not.".to_owned(),
        1 => bad["go"] = json!(["Gandalf"]),
        2 => bad["to"] = json!("Mordor"),
        _ => bad["scene"] = json!("on ".repeat(40)),
    }
    bad.to_string()
}

fn strings(value: &Value, found: &mut Vec<String>) {
    match value {
        Value::String(text) => found.push(text.clone()),
        Value::Array(items) => items.iter().for_each(|item| strings(item, found)),
        Value::Object(fields) => fields.values().for_each(|field| strings(field, found)),
        _ => {}
    }
}
