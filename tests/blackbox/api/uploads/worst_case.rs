//! Each reader gets its worst-case inputs, and the server's peak memory must stay in proportion to them.

use super::{CARD, INN, WORLD, archive, card_of_size, card_with, post, up};
use futures::future::join_all;
use parlor_blackbox::Signed;
use serde_json::json;
use zip::CompressionMethod::{Deflated, Stored};

const MIB: usize = 1 << 20;
/// What any request may take besides eight times its size. Part of it is code that is paged in for the first time.
const ALLOWANCE: usize = 24 * MIB;
const CHAT: &str = "/me/sessions/import?character=tony-stark";
const LOREBOOK: &str = "/api/characters/read-lorebook";

/// A route, a body, and the status and a part of the response.
type Case = (&'static str, Vec<u8>, u16, &'static str);

/// Each case gets a new process, which has no freed memory to reuse.
async fn assert_in_proportion(cases: Vec<Case>) {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path()).await;
    let ann = Signed::up(&api, "ann").await;
    drop(server);

    let mut failures = Vec::new();
    for (number, (path, body, status, part)) in cases.into_iter().enumerate() {
        let (server, api) = up(dir.path()).await;
        ann.id(&api).await;
        let size = body.len();
        let idle = server.reset_peak_memory();
        let answer = post(&api, &ann, path, body).await;
        let taken = server.peak_memory().saturating_sub(idle);

        let report = format!(
            "case {number}: {} KiB took {} MiB, and got {} {:.400}",
            size >> 10,
            taken / MIB,
            answer.status,
            answer.text
        );
        println!("{report}");
        if answer.status != status || !answer.text.contains(part) || taken > 8 * size + ALLOWANCE {
            failures.push(report);
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

fn list(item: &str, count: usize) -> String {
    format!("[{}{item}]", format!("{item},").repeat(count - 1))
}

fn card_with_entries(entry: &str, count: usize) -> Vec<u8> {
    card_with(&format!(
        r#""character_book":{{"entries":{}}}"#,
        list(entry, count)
    ))
    .into()
}

fn chat(row: &str, count: usize) -> Vec<u8> {
    format!(
        "{{\"chat_metadata\":{{}}}}\n{}",
        format!("{row}\n").repeat(count)
    )
    .into()
}

#[tokio::test]
async fn cards_and_lorebooks_take_memory_in_proportion_to_their_size() {
    let keys = format!(r#"{{"keys":"{}"}}"#, "a,".repeat(1_000));
    let patterns: Vec<_> = (0..2_000).map(|n| format!("k{n}")).collect();
    let long_name =
        json!({ "name": "n".repeat(MIB), "use_regex": true, "keys": patterns }).to_string();
    let yaml = format!("name: Bo\ngreeting: Hi\nx:\n- {}", list("a", 2 * MIB));
    let book = format!(
        r#"{{"entries":{}}}"#,
        list(r#"{"key":1,"content":1}"#, 20_000)
    );

    assert_in_proportion(vec![
        (
            CARD,
            card_with_entries("{}", 1_000_000),
            400,
            "20,000 entries",
        ),
        (
            CARD,
            card_with_entries(&list("0", 1_000), 2_000),
            400,
            "values",
        ),
        (
            CARD,
            card_with_entries(&keys, 2_000),
            400,
            "100,000 lorebook keys",
        ),
        (CARD, card_with_entries(&long_name, 1), 200, "1900 keys"),
        (CARD, card_of_size(8_000_000).into(), 200, "rain"),
        (CARD, "[".repeat(MIB).into(), 400, "nested more than 64"),
        (CARD, yaml.into(), 400, "punctuation marks"),
        (
            CARD,
            archive(Deflated, &[("card.json", card_of_size(8_000_000))]),
            400,
            "unpacks to more than 3 MiB",
        ),
        (LOREBOOK, book.into(), 200, "the rest are not used"),
    ])
    .await;
}

#[tokio::test]
async fn chats_and_json_bodies_take_memory_in_proportion_to_their_size() {
    let own = format!(r#"{{"character":"Bo","lines":{}}}"#, list("{}", 2_000_000));
    let macros = json!({ "name": "🦉".repeat(100), "mes": "Hi", "swipes": vec!["{{char}}".repeat(30_000); 19] });
    let stray = json!({ "name": "🦉".repeat(100), "mes": "a", "swipes": vec!["b"; 19], "extra": { "api": "manual" } });
    let values = |key: &str| format!(r#"{{"{key}":{}}}"#, list("[0]", 250_000)).into_bytes();
    let story = json!({ "text": "A. ".repeat(340_000) });

    assert_in_proportion(vec![
        (CHAT, chat("{}", 11_000_000), 400, "20,000 messages"),
        (CHAT, chat(r#"{"mes":"a"}"#, 20_001), 400, "20,000 messages"),
        (CHAT, own.into(), 400, "20,000 messages"),
        (CHAT, chat(&macros.to_string(), 1), 400, "macros"),
        (CHAT, chat(&stray.to_string(), 2_000), 201, "narration"),
        ("/api/characters", values("card"), 400, "values"),
        ("/v1/chat/completions", values("messages"), 400, "values"),
        (
            "/api/draft-estimates",
            story.to_string().into(),
            422,
            "story",
        ),
    ])
    .await;
}

#[tokio::test]
async fn worst_case_worlds_are_refused_before_they_are_loaded() {
    let packed = |method, more: &str, file: &str| {
        archive(
            method,
            &[
                ("world.toml", &*format!("{INN}{more}")),
                ("files/a.json", file),
            ],
        )
    };
    let same_card: String = (0..200)
        .map(|n| format!("[[characters]]\nname = \"C{n}\"\ncard = \"a.json\"\n"))
        .collect();
    let grammar = "[dialects.a]\nkind = \"grammar\"\nfile = \"a.json\"\n";
    let rules = format!(r#"{{"origin":{}}}"#, list(r#""a""#, MIB));
    let long_key = format!("{INN}{} = {}", "k".repeat(MIB), list("0", 10_000));
    let long_name = json!({ "from": "cards", "cards": "\u{7f}".repeat(8 * MIB) });

    assert_in_proportion(vec![
        (
            WORLD,
            format!("{INN}x = {}", list("{a.a.a=0}", 200_000)).into(),
            422,
            "keys, values",
        ),
        (
            WORLD,
            format!("{INN}#{}", "\u{1}".repeat(2_000_000)).into(),
            422,
            "not TOML",
        ),
        (
            WORLD,
            format!("{INN}x = \"{}\"", "\\q".repeat(900_000)).into(),
            422,
            "not TOML",
        ),
        (WORLD, long_key.into(), 422, "shorten that key"),
        (
            WORLD,
            packed(Deflated, "", &card_of_size(60 * MIB)),
            422,
            "more than 13 MiB together",
        ),
        (
            WORLD,
            packed(Stored, &same_card, &card_of_size(MIB)),
            422,
            "128 MiB of memory",
        ),
        (
            WORLD,
            packed(Stored, grammar, &rules),
            422,
            "128 MiB of memory",
        ),
        (
            "/api/world-files",
            long_name.to_string().into(),
            422,
            "1 MiB of text",
        ),
    ])
    .await;
}

#[tokio::test]
async fn many_large_uploads_at_once_fit_into_512_mib() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path()).await;
    let mut people = Vec::new();
    for number in 0..10 {
        people.push(Signed::up(&api, &format!("person{number}")).await);
    }
    let card = archive(
        Stored,
        &[
            ("card.json", card_of_size(MIB)),
            ("assets/film", " ".repeat(62 * MIB)),
        ],
    );

    let answers = join_all(
        people
            .iter()
            .map(|person| post(&api, person, CARD, card.clone())),
    )
    .await;
    assert!(answers.iter().all(|answer| answer.status == 200));
    let peak = server.peak_memory() / MIB;
    assert!(peak < 512, "{peak} MiB");
}
