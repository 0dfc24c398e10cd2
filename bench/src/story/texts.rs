//! Generates the card, the lorebook and the lines of a story. Only their lengths and their words' frequencies matter.

use parlor_model::Dice;
use serde_json::{Value, json};
use uuid::Uuid;

const SUBJECTS: [&str; 8] = [
    "The old pilot",
    "Her brother",
    "A tired guard",
    "The harbour master",
    "Somebody behind us",
    "The youngest sailor",
    "That stranger",
    "Our cook",
];
const DEEDS: [&str; 8] = [
    "had carried the lantern",
    "would not give up the map",
    "looked for the missing rope",
    "spoke quietly of the storm",
    "counted the barrels again",
    "left a letter for the captain",
    "watched the grey horizon",
    "mended the torn sail",
];
const PLACES: [&str; 8] = [
    "down by the water",
    "under the northern cliffs",
    "in the narrow cabin",
    "on the way to the market",
    "behind the customs house",
    "at the end of the pier",
    "beside the cold stove",
    "near the broken bridge",
];
const TIMES: [&str; 6] = [
    "before the tide turned",
    "while the others slept",
    "and nobody asked why",
    "as the rain began",
    "until the bell rang",
    "though it was already late",
];

const CARD_WORDS: usize = 720;
const LORE_ENTRIES: usize = 40;
const ENTRY_WORDS: usize = 150;
const LINE_WORDS: usize = 20;

/// Text of about this many words, which is the same for the same `label`.
pub(super) fn prose(label: &str, words: usize) -> String {
    let mut roll = Dice::new(7, Uuid::nil()).roll(label);
    let mut sentences = Vec::new();
    let mut written = 0;
    while written + 8 < words {
        let parts = [&SUBJECTS[..], &DEEDS, &PLACES, &TIMES].map(|parts| roll.pick(parts).copied());
        let sentence = parts.map(Option::unwrap_or_default).join(" ") + ".";
        written += sentence.split(' ').count();
        sentences.push(sentence);
    }
    sentences.join(" ")
}

/// A role-play card of about 4,000 characters, with a lorebook that could fill the context.
pub(super) fn card(name: &str) -> Value {
    let entries: Vec<_> = (0..LORE_ENTRIES)
        .map(|number| {
            let content = format!("{} {}", entry_start(number), prose(&key(number), ENTRY_WORDS));
            json!({ "keys": [key(number)], "content": content, "enabled": true, "insertion_order": number })
        })
        .collect();
    json!({
        "spec": "chara_card_v2",
        "spec_version": "2.0",
        "data": {
            "name": name,
            "description": prose(name, CARD_WORDS),
            "first_mes": format!("*{name} looks up.* {}", prose("greeting", 60)),
            "character_book": { "entries": entries },
        },
    })
}

fn key(entry: usize) -> String {
    format!("Isle{entry}")
}

pub(super) fn entry_start(entry: usize) -> String {
    format!("Chart number {entry} shows it.")
}

/// The person's line in this turn, which names these entries of the lorebook. Every third is a question.
pub(super) fn line(turn: usize, entries: &[usize]) -> String {
    let named: String = entries
        .iter()
        .map(|entry| format!(" We pass {}.", key(*entry)))
        .collect();
    let question = if turn % 3 == 2 {
        " Who has the map now?"
    } else {
        ""
    };
    format!(
        "*I nod.* {}{named}{question}",
        prose(&format!("line {turn}"), LINE_WORDS)
    )
}
