//! Which lore is active, and where it goes.

use super::{card, v3};
use parlor_cards::Card;
use parlor_cards::lore::{Lore, LoreContext, LorePlace, LoreRole, active};
use parlor_model::{ConversationId, Dice, MessageKind, Slug};
use parlor_world::{Character, Prompt, PromptLine, Purpose};
use proptest::prelude::*;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// Returns a card with these entries, filling in any required fields that they lack.
pub(super) fn with_book(entries: Value, book: Value) -> Card {
    let mut json = v3();
    let mut entries = entries;
    for (index, entry) in entries.as_array_mut().unwrap().iter_mut().enumerate() {
        let entry = entry.as_object_mut().unwrap();
        entry.entry("keys").or_insert(json!([]));
        entry.entry("enabled").or_insert(json!(true));
        entry.entry("insertion_order").or_insert(json!(index));
    }
    let mut book = book;
    book["entries"] = entries;
    json["data"]["character_book"] = book;
    card(&json)
}

pub(super) fn found(card: &Card, lines: &[&str]) -> Vec<String> {
    let talk = LoreContext {
        lines,
        ..LoreContext::default()
    };
    contents(card, &talk)
}

fn contents(card: &Card, talk: &LoreContext<'_>) -> Vec<String> {
    let book = &card.book().unwrap();
    active(book, talk)
        .iter()
        .map(|active| active.entry.content.clone())
        .collect()
}

#[test]
fn an_entry_is_active_when_one_of_its_keys_is_said() {
    let card = with_book(
        json!([{ "keys": ["lamp", "whale oil"], "content": "A" }]),
        json!({}),
    );
    assert_eq!(found(&card, &["Light the LAMP!"]), ["A"]);
    assert_eq!(found(&card, &["Whale oil, again."]), ["A"]);
    assert!(found(&card, &["Light the candle."]).is_empty());
    assert!(found(&card, &[]).is_empty());
}

#[test]
fn case_matters_where_the_entry_says_so() {
    let card = with_book(
        json!([
            { "keys": ["Straße"], "content": "any" },
            { "keys": ["Straße"], "case_sensitive": true, "content": "exact" },
        ]),
        json!({}),
    );
    assert_eq!(found(&card, &["die STRASSE"]), [""; 0]);
    assert_eq!(found(&card, &["die straße"]), ["any"]);
    assert_eq!(found(&card, &["die Straße"]), ["any", "exact"]);
}

#[test]
fn a_selective_entry_needs_a_secondary_key_as_well() {
    let entry = |selective: bool| {
        let entry = json!([{
            "keys": ["lamp"], "secondary_keys": ["storm"], "selective": selective, "content": "A",
        }]);
        with_book(entry, json!({}))
    };
    assert!(found(&entry(true), &["the lamp"]).is_empty());
    assert_eq!(found(&entry(true), &["a storm", "the lamp"]), ["A"]);
    assert_eq!(found(&entry(false), &["the lamp"]), ["A"]);
}

#[test]
fn a_constant_entry_is_always_there_and_a_disabled_one_never() {
    let card = with_book(
        json!([
            { "constant": true, "content": "always" },
            { "constant": true, "enabled": false, "content": "never" },
            { "constant": true, "enabled": false, "content": "@@activate\nnever" },
            { "constant": true, "content": "  " },
        ]),
        json!({}),
    );
    assert_eq!(found(&card, &[]), ["always"]);
}

#[test]
fn only_the_latest_lines_are_searched_whatever_the_book_says() {
    let card = with_book(
        json!([
            { "keys": ["lamp"], "content": "book" },
            { "keys": ["lamp"], "content": "@@scan_depth 3\nentry" },
        ]),
        json!({ "scan_depth": 50, "token_budget": 1 }),
    );
    assert_eq!(found(&card, &["lamp", "b"]), ["book", "entry"]);
    assert_eq!(found(&card, &["lamp", "b", "c"]), ["entry"]);
    assert!(found(&card, &["lamp", "b", "c", "d"]).is_empty());
}

#[test]
fn insertion_order_decides_what_comes_first() {
    let card = with_book(
        json!([
            { "keys": ["x"], "content": "late", "insertion_order": 100 },
            { "keys": ["x"], "content": "early", "insertion_order": -1 },
            { "keys": ["x"], "content": "middle", "insertion_order": 2.5 },
        ]),
        json!({}),
    );
    assert_eq!(found(&card, &["x"]), ["early", "middle", "late"]);
}

/// The active entries' texts, with the one first that is dropped last.
pub(super) fn by_rank(card: Card, lines: &[&str]) -> Vec<String> {
    let mut lore = lore_for(&prompt(card, lines));
    lore.retain(|one| one.priority < f64::MAX);
    lore.sort_by(|a, b| b.priority.total_cmp(&a.priority));
    lore.into_iter().map(|one| one.text).collect()
}

#[test]
fn the_lowest_priority_is_dropped_first() {
    let card = with_book(
        json!([
            { "keys": ["x"], "content": "last", "priority": 1 },
            { "keys": ["x"], "content": "first", "priority": 9 },
            { "constant": true, "content": "@@ignore_on_max_context\nspare", "priority": 99 },
            { "keys": ["x"], "content": "second", "priority": 5 },
        ]),
        json!({}),
    );
    assert_eq!(by_rank(card, &["x"]), ["first", "second", "last", "spare"]);
}

#[test]
fn an_entry_activates_others_if_the_book_scans_recursively() {
    let entries = || {
        json!([
            { "keys": ["lamp"], "content": "It burns oil. {{// ghost}}{{hidden_key:cellar}}" },
            { "keys": ["oil"], "content": "Oil comes from the whale." },
            { "keys": ["whale"], "content": "The whale is white." },
            { "keys": ["cellar"], "content": "The cellar is wet." },
            { "keys": ["ghost"], "content": "Nobody saw it." },
        ])
    };
    assert_eq!(found(&with_book(entries(), json!({})), &["lamp"]).len(), 1);
    let recursive = with_book(entries(), json!({ "recursive_scanning": true }));
    let words = found(&recursive, &["lamp"]);
    assert_eq!(words.len(), 4, "{words:?}");
    assert!(!words.iter().any(|text| text.contains("Nobody")));
}

#[test]
fn patterns_are_regular_expressions_bare_or_between_slashes() {
    let pattern = |pattern: &str| {
        with_book(
            json!([{ "keys": [pattern], "use_regex": true, "content": "A" }]),
            json!({}),
        )
    };
    assert_eq!(
        found(&pattern(r"\bst(or|ur)m\b"), &["the STURM comes"]),
        ["A"]
    );
    assert_eq!(
        found(&pattern(r"/\bstorm\b/"), &["the STORM comes"]),
        [""; 0]
    );
    assert_eq!(
        found(&pattern(r"/\bstorm\b/i"), &["the STORM comes"]),
        ["A"]
    );
    assert_eq!(found(&pattern(r"/^a.b$/ms"), &["x\na\nb\ny"]), ["A"]);
    assert_eq!(found(&pattern("灯塔+"), &["那座灯塔塔"]), ["A"]);
}

#[test]
fn a_pattern_that_needs_backtracking_is_reported_and_ignored() {
    let card = with_book(
        json!([{
            "name": "Storm", "use_regex": true, "content": "A",
            "keys": [r"(a)\1", "(?<=x)y", "[", "(a{1000}){1000}", "fine"],
        }]),
        json!({}),
    );
    assert_eq!(card.warnings().len(), 4, "{:#?}", card.warnings());
    assert!(
        card.warnings()[0].contains("'Storm' has a pattern '(a)\\1'"),
        "{:?}",
        card.warnings()
    );
    assert_eq!(found(&card, &["aa xy fine"]), ["A"]);
    assert!(found(&card, &["aa xy ["]).is_empty());
}

#[test]
fn invalid_patterns_count_towards_the_limit() {
    let broken: Vec<String> = (0..100).map(|n| format!("{n}(")).collect();
    let card = with_book(
        json!([
            { "keys": broken, "use_regex": true, "content": "A" },
            { "keys": ["storm"], "use_regex": true, "content": "B" },
        ]),
        json!({}),
    );
    assert!(found(&card, &["storm"]).is_empty());
}

#[test]
fn decorators_restrict_when_an_entry_is_active() {
    let card =
        |content: &str| with_book(json!([{ "keys": ["lamp"], "content": content }]), json!({}));
    let said = |content: &str, said: u32| {
        let talk = LoreContext {
            lines: &["the lamp"],
            own_line_count: said,
            greeting: Some(1),
            ..LoreContext::default()
        };
        contents(&card(content), &talk) == ["A"]
    };
    assert!(said("@@activate_only_after 2\nA", 2) && !said("@@activate_only_after 2\nA", 1));
    assert!(said("@@activate_only_every 2\n\nA", 4) && !said("@@activate_only_every 2\nA", 3));
    assert!(said("@@is_greeting 1\nA", 0) && !said("@@is_greeting 0\nA", 0));
    assert!(!said("@@dont_activate\nA", 0) && said("@@dont_activate\n@@activate\nA", 0));
    assert!(!said("@@additional_keys oil,wick\nA", 0) && said("@@additional_keys oil, the\nA", 0));
    assert!(!said("@@exclude_keys the\nA", 0) && said("@@exclude_keys oil\nA", 0));
    // The first decorator of a name counts, and invalid ones are ignored.
    assert!(said(
        "@@activate_only_after x\n@@activate_only_after 0\n@@activate_only_after 9\nA",
        0
    ));
    // A fallback counts only where its decorator is not known.
    assert!(!said("@@odd 4\n@@@other\n@@@activate_only_after 3\nA", 0));
    assert!(said("@@activate_only_after 0\n@@@dont_activate\nA", 0));
    assert_eq!(found(&card("@@activate\nA"), &[]), ["A"]);
}

pub(super) fn lore_for(prompt: &Prompt) -> Vec<Lore> {
    let mut prompt = prompt.clone();
    prompt.add_card();
    prompt.lore
}

pub(super) fn prompt(card: Card, lines: &[&str]) -> Prompt {
    let marla = Character::of_card(&Arc::new(card), Slug::new("marla-quince").unwrap());
    let memory = lines.iter().map(|text| PromptLine {
        from: "Ross".into(),
        text: (*text).to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    });
    Prompt {
        conversation: Some(ConversationId(Uuid::from_u128(5))),
        to: vec!["Ross".into()],
        present: vec!["Ross".into(), "Marla Quince".into()],
        memory: memory.collect(),
        order: 2,
        ..Prompt::new(
            Arc::new(marla),
            Purpose::Reply,
            Dice::new(7, Uuid::from_u128(1)),
        )
    }
}

#[test]
fn lore_goes_where_the_entry_or_its_decorators_say_with_macros_filled() {
    let card = with_book(
        json!([
            { "constant": true, "content": "{{char}} knows {{user}}." },
            { "constant": true, "position": "after_char", "content": "b" },
            { "constant": true, "position": "after_char", "content": "@@depth 4\n@@role user\nc" },
            { "constant": true, "content": "@@depth 0\n@@position scenario\nd" },
            { "constant": true, "content": "@@position nowhere\ne" },
            { "constant": true, "content": "{{// only a note}}" },
        ]),
        json!({}),
    );
    let lore = |text: &str, place, role| (text.to_owned(), place, role);
    use {LorePlace as At, LoreRole as By};
    let told = lore_for(&prompt(card, &["hi"]));
    assert!(told.iter().all(|lore| lore.is_constant));
    let told = told
        .into_iter()
        .map(|lore: Lore| (lore.text, lore.place, lore.role));
    assert_eq!(
        told.collect::<Vec<_>>(),
        [
            lore("Marla knows Ross.", At::BeforeDescription, By::System),
            lore("b", At::AfterDescription, By::System),
            lore("c", At::Depth(4), By::User),
            lore("d", At::Scenario, By::System),
            lore("e", At::BeforeDescription, By::System),
        ]
    );
}

#[test]
fn the_topic_activates_lore_before_anything_is_said() {
    let card = with_book(json!([{ "keys": ["lamp"], "content": "A" }]), json!({}));
    let mut prompt = prompt(card, &[]);
    assert!(lore_for(&prompt).is_empty());
    prompt.topic = Some("the old lamp".into());
    assert_eq!(lore_for(&prompt).len(), 1);
}

/// An entry as SillyTavern writes it into cards, with these settings.
pub(super) fn sillytavern(keys: &Value, content: &str, settings: &Value) -> Value {
    let mut entry = json!({
        "keys": keys, "secondary_keys": [], "content": content, "constant": false, "selective": true,
        "use_regex": true, "position": "after_char",
        "extensions": {
            "position": 0, "exclude_recursion": false, "display_index": 0, "probability": 100,
            "useProbability": true, "depth": 4, "selectiveLogic": 0, "group": "", "scan_depth": null,
            "match_whole_words": null, "case_sensitive": null, "role": 0, "vectorized": false,
            "sticky": 0, "cooldown": 0, "delay": 0,
        },
    });
    for (key, value) in settings.as_object().unwrap() {
        if matches!(key.as_str(), "secondary_keys" | "constant") {
            entry[key] = value.clone();
        } else {
            entry["extensions"][key] = value.clone();
        }
    }
    entry
}

#[test]
fn sillytavern_keys_are_patterns_only_between_slashes() {
    let card = |key: &str| {
        with_book(
            json!([sillytavern(&json!([key]), "A", &json!({}))]),
            json!({}),
        )
    };
    for (key, line) in [
        ("C++", "I write c++ by day"),
        ("[oven]", "the [Oven] is hot"),
        ("$5 loaf", "a $5 loaf, please"),
        ("/storm|gale/i", "a GALE comes"),
        ("/home/bo/", "look in /home/bo/ again"),
        (r"/a\/b/", "a/b"),
    ] {
        assert!(
            card(key).warnings().is_empty(),
            "{:?}",
            card(key).warnings()
        );
        assert_eq!(found(&card(key), &[line]), ["A"], "{key}");
        assert!(
            found(&card(key), &["nothing of it, c and oven"]).is_empty(),
            "{key}"
        );
    }
}

#[test]
fn whole_words_are_not_found_within_others() {
    let card = with_book(
        json!([
            sillytavern(&json!(["AI", "灯塔"]), "whole", &json!({ "match_whole_words": true })),
            sillytavern(&json!(["AI"]), "part", &json!({ "match_whole_words": false })),
            { "keys": ["ai"], "content": "@@match_full_word\nrisu" },
        ]),
        json!({}),
    );
    assert_eq!(found(&card, &["the main street"]), ["part"]);
    assert_eq!(found(&card, &["an AI!"]), ["whole", "part", "risu"]);
    assert_eq!(found(&card, &["那座灯塔很旧"]), ["whole"]);
    assert!(found(&card, &["Kaïn"]).is_empty());
}

#[test]
fn secondary_keys_follow_the_logic_of_the_entry() {
    let lines: [&[&str]; 3] = [&["lamp"], &["lamp oil"], &["lamp oil wick"]];
    for (logic, active) in [
        (0, [false, true, true]),
        (1, [true, true, false]),
        (2, [true, false, false]),
        (3, [false, false, true]),
    ] {
        let settings = json!({ "selectiveLogic": logic, "secondary_keys": ["oil", "wick"] });
        let card = with_book(
            json!([sillytavern(&json!(["lamp"]), "A", &settings)]),
            json!({}),
        );
        let is_active = lines.map(|lines| !found(&card, lines).is_empty());
        assert_eq!(is_active, active, "logic {logic}");
    }
}

fn with_dice(card: &Card, event: u128) -> Vec<String> {
    let dice = Dice::new(7, Uuid::from_u128(event));
    let marla = Character::of_card(&Arc::new(card.clone()), Slug::new("marla-quince").unwrap());
    let filling = marla.macros(&["Ross".into()], None, dice);
    let talk = LoreContext {
        lines: &["lamp"],
        speakers: &["Ross"],
        filling: Some(&filling),
        ..LoreContext::default()
    };
    contents(card, &talk)
}

#[test]
fn an_entry_is_active_with_its_probability_and_the_same_seed_repeats() {
    let entry = |content: &str, settings: Value| sillytavern(&json!(["lamp"]), content, &settings);
    let card = with_book(
        json!([
            entry("never", json!({ "probability": 0 })),
            entry("always", json!({ "probability": 0, "useProbability": false })),
            entry("often", json!({ "probability": 70 })),
            { "constant": true, "content": "@@probability 0\nnever" },
        ]),
        json!({}),
    );
    let mut often = 0;
    for event in 0..1_000 {
        let told = with_dice(&card, event);
        assert_eq!(told, with_dice(&card, event));
        assert_eq!(told[0], "always");
        often += usize::from(told[1..] == ["often"]);
    }
    // The expected count is 700, with a standard deviation of 14.5. Allow five deviations either way.
    assert!((627..=773).contains(&often), "{often}");
}

#[test]
fn only_one_entry_of_a_group_is_active() {
    let entry = |content: &str, settings: Value| {
        let mut settings = settings;
        settings["group"] = json!("weather, mood");
        sillytavern(&json!(["lamp"]), content, &settings)
    };
    let card = with_book(
        json!([
            entry("rain", json!({ "group_weight": 300 })),
            entry("sun", json!({ "group_weight": 100 })),
        ]),
        json!({}),
    );
    let rain = (0..1_000).filter(|event| with_dice(&card, *event) == ["rain"]);
    let sun = (0..1_000).filter(|event| with_dice(&card, *event) == ["sun"]);
    let rain = rain.count();
    let sun = sun.count();
    assert_eq!(rain + sun, 1_000);
    assert!((680..=820).contains(&rain), "{rain}");
    let card = with_book(
        json!([
            entry("rain", json!({})),
            entry("sun", json!({ "group_override": true }))
        ]),
        json!({}),
    );
    assert_eq!(with_dice(&card, 1), ["sun"]);
}

#[test]
fn a_key_may_name_a_speaker_with_a_macro() {
    let card = with_book(
        json!([
            { "keys": ["{{user}}"], "content": "user" },
            { "keys": ["about {{char}}"], "content": "char" },
        ]),
        json!({}),
    );
    assert_eq!(
        lore_for(&prompt(card.clone(), &["Tell me about Marla"])).len(),
        2
    );
    let mut by_another = prompt(card, &["Ross is late"]);
    by_another.memory[0].from = "Ann".into();
    assert_eq!(lore_for(&by_another).len(), 1);
    by_another.memory[0].text = "Hm.".into();
    assert!(lore_for(&by_another).is_empty());
}

#[test]
fn entries_set_their_depth_and_role() {
    let entry = |settings: Value| sillytavern(&json!(["lamp"]), "A", &settings);
    let card = with_book(
        json!([
            entry(json!({ "position": 0 })),
            entry(json!({ "position": 1 })),
            entry(json!({ "position": 4, "depth": 2, "role": 1 })),
            entry(json!({ "position": 4, "depth": 0, "role": 2 })),
        ]),
        json!({}),
    );
    let told = lore_for(&prompt(card, &["the lamp"]));
    let told: Vec<_> = told.iter().map(|lore| (lore.place, lore.role)).collect();
    assert_eq!(
        told,
        [
            (LorePlace::BeforeDescription, LoreRole::System),
            (LorePlace::AfterDescription, LoreRole::System),
            (LorePlace::Depth(2), LoreRole::User),
            (LorePlace::Depth(0), LoreRole::Assistant),
        ]
    );
}

#[test]
fn a_depth_prompt_is_inserted_among_the_lines() {
    let mut json = v3();
    json["data"]["extensions"]["depth_prompt"] =
        json!({ "prompt": "{{char}} is tired.", "depth": 1, "role": "system" });
    let told = lore_for(&prompt(card(&json), &["hi"]));
    assert_eq!(told.len(), 1);
    assert_eq!(
        (told[0].text.as_str(), told[0].place),
        ("Marla is tired.", LorePlace::Depth(1))
    );
}

#[test]
fn entries_that_are_too_long_for_a_prompt_get_notes() {
    let long = "The old harbour has many stones. ".repeat(600);
    let card = with_book(
        json!([
            { "keys": ["tea"], "content": "The tea comes from Ceylon." },
            { "keys": ["harbour"], "content": long, "priority": 1_000 },
            { "constant": true, "content": "It is winter.", "priority": -5 },
            { "constant": true, "content": long, "name": "Stones" },
        ]),
        json!({}),
    );
    let notes = card.left_out(4_096).join("\n");
    assert!(notes.contains("constant lore entries have"), "{notes}");
    assert!(
        notes.contains("1 lore entry ('The old harbour has') is never included"),
        "{notes}"
    );
}

#[test]
fn unreachable_entries_and_unsupported_settings_get_warnings() {
    let card = with_book(
        json!([
            { "content": "A", "name": "Lost" },
            { "keys": ["  "], "content": "B" },
            sillytavern(&json!(["x"]), "C", &json!({ "vectorized": true })),
        ]),
        json!({}),
    );
    let notes = card.warnings().join("\n");
    assert!(
        notes.contains("2 lore entries ('Lost', 'B') are without a usable key"),
        "{notes}"
    );
    assert!(
        notes.contains("vectors of lore entries is not supported"),
        "{notes}"
    );
}

/// Generous enough for a debug build on a slow processor.
const IN_TIME: Duration = Duration::from_secs(30);

#[test]
fn a_book_designed_to_be_slow_is_searched_quickly() {
    let evil = [
        r"(a+)+$",
        r"(a|aa)+$",
        r"(.*)*x",
        r"([a-z]+\s?)+!",
        r"(\w+\d+)+;",
    ];
    let mut entries: Vec<Value> = (0..300)
        .map(|n| json!({ "keys": [format!("{}{{1,{}}}", evil[n % 5], n % 9 + 1)], "use_regex": true, "content": "a".repeat(500) }))
        .collect();
    let nested: Vec<String> = (1..700).map(|n| "a".repeat(n)).collect();
    entries.push(json!({ "keys": nested, "content": "b" }));
    entries.extend((0..3_000).map(
        |n| json!({ "keys": [format!("k{n} ")], "content": format!("k{} k{} ", n + 1, n + 2) }),
    ));
    let start = parlor_os::Stopwatch::start();
    let card = with_book(json!(entries), json!({ "recursive_scanning": true }));
    assert!(
        card.warnings()
            .iter()
            .any(|w| w.contains("more than 2000 entries")),
        "{:?}",
        card.warnings()
    );
    let line = "a".repeat(20_000);
    let lines = [line.as_str(); 20];
    let _ = found(&card, &lines);
    let _ = found(&card, &["k0 k1 "]);
    assert!(start.elapsed() < IN_TIME, "{:?}", start.elapsed());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]
    #[test]
    fn no_book_makes_the_search_panic(
        keys in proptest::collection::vec(r"[a-c()|*+?\\\[\]{}1-3.^$/é ]{0,12}", 0..6),
        content in r"(@@@?(depth|role|scan_depth|is_greeting|activate_only_every|additional_keys|x)( ?-?[0-9a-c,]{0,4})?\n){0,4}[a-c é]{0,10}",
        line in "[a-cé ]{0,30}",
        flags in any::<[bool; 5]>(),
        number in proptest::num::f64::ANY,
    ) {
        let [use_regex, case_sensitive, selective, constant, recursive] = flags;
        let card = with_book(
            json!([
                { "keys": keys, "secondary_keys": "a,b", "content": content, "use_regex": use_regex,
                  "case_sensitive": case_sensitive, "selective": selective, "constant": constant,
                  "insertion_order": number, "priority": number },
                { "keys": ["b"], "content": "a b c" },
            ]),
            json!({ "recursive_scanning": recursive, "scan_depth": number, "token_budget": number }),
        );
        prop_assert!(found(&card, &[&line, "é", &line]).len() <= 2);
    }
}
