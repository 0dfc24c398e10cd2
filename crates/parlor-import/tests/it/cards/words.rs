//! Greetings, instructions and examples.

use super::{card, v3};
use parlor_cards::MacroValues;
use parlor_model::{Dice, Slug};
use parlor_world::Character;
use serde_json::json;
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

fn filling(conversation: u128) -> MacroValues {
    let card = Arc::new(card(&v3()));
    let marla = Character::of_card(&card, Slug::new("marla-quince").unwrap());
    let dice = Dice::new(7, Uuid::from_u128(1));
    marla.macros(&["Ross".into()], Some(Uuid::from_u128(conversation)), dice)
}

#[test]
fn the_nickname_stands_for_the_character_and_the_other_for_the_user() {
    let text = card(&v3()).description(&filling(1)).unwrap();
    assert_eq!(text, "Marla keeps the lighthouse and distrusts Ross.");
}

#[test]
fn a_nickname_is_no_longer_than_a_name() {
    let mut json = v3();
    json["data"]["nickname"] = json!("M".repeat(1_000_000));
    json["data"]["description"] = json!("{{char}}".repeat(1_000));
    let card = card(&json);
    assert!(card.persona().len() < 100_000);
}

#[test]
fn a_system_prompt_may_include_the_default_one() {
    let text = card(&v3()).system(&filling(1), "Be yourself.").unwrap();
    assert_eq!(text, "Be yourself. Never mention the sea.");
    assert_eq!(
        card(&json!({ "name": "Bo" })).system(&filling(1), "x"),
        None
    );
}

#[test]
fn every_greeting_opens_some_conversations_and_a_seed_repeats() {
    let card = card(&v3());
    let mut seen: BTreeMap<String, u32> = BTreeMap::new();
    for conversation in 0..300 {
        let greeting = card.greeting(&filling(conversation)).unwrap();
        assert_eq!(card.greeting(&filling(conversation)).unwrap(), greeting);
        *seen.entry(greeting).or_default() += 1;
    }
    let greetings: Vec<_> = seen.keys().map(String::as_str).collect();
    assert_eq!(
        greetings,
        ["Mind the step, Ross.", "The lamp is lit.", "You are late."]
    );
    assert!(seen.values().all(|count| *count > 60), "{seen:?}");
}

#[test]
fn a_group_gets_only_the_greetings_for_groups() {
    let card = card(&v3());
    for conversation in 0..50 {
        assert_eq!(
            card.group_greeting(&filling(conversation)).unwrap(),
            "All of you, mind the step."
        );
    }
}

#[test]
fn a_card_without_greetings_gives_no_greeting() {
    let card = card(&json!({ "name": "Bo", "first_mes": "  " }));
    assert_eq!(card.greeting(&filling(1)), None);
}

#[test]
fn examples_are_split_and_otherwise_stay_as_written() {
    let mut json = v3();
    json["data"]["mes_example"] = json!(
        "She hums.\n<START>\n{{user}}: Is it far?\nGuard: Halt!\n{{char}}: Take:\n\n  - a coat\n<start> Marla: Hm.\n<START>\n"
    );
    assert_eq!(
        card(&json).examples(&filling(1)),
        [
            "She hums.",
            "Ross: Is it far?\nGuard: Halt!\nMarla: Take:\n\n  - a coat",
            "Marla: Hm."
        ]
    );
}

#[test]
fn extensions_that_would_change_how_a_card_plays_are_listed() {
    let notes = |extensions| {
        card(&json!({ "name": "Bo", "description": "A baker.", "extensions": extensions }))
            .left_out(4_096)
            .join("\n")
    };
    assert_eq!(
        notes(json!({ "fav": true, "talkativeness": "0.5", "world": "", "regex_scripts": [] })),
        ""
    );

    let listed = notes(
        json!({ "world": "Harbour", "regex_scripts": [{}], "risuai": { "triggerscript": [{}] } }),
    );
    for part in ["lorebook 'Harbour'", "regex scripts", "not used: risuai"] {
        assert!(listed.contains(part), "{listed}");
    }
}
