//! What a lorebook does where its file leaves a choice open, and how entries behave over several turns.

use super::lorebook::{by_rank, found, lore_for, prompt, sillytavern, with_book};
use parlor_cards::Card;
use parlor_model::ChatTask;
use parlor_world::ChatPrompt;
use serde_json::{Value, json};

fn with_entry(key: &str, settings: &Value) -> Card {
    with_book(
        json!([sillytavern(&json!([key]), "A", settings)]),
        json!({}),
    )
}

/// Plays a chat in which the person says "bell" at each `x`. Returns an `x` for each prompt that has lore.
fn turns(settings: &Value, said: &str) -> String {
    let card = with_entry("bell", settings);
    let mut lines = Vec::new();
    said.chars()
        .map(|turn| {
            lines.extend(["Well?", if turn == 'x' { "The bell." } else { "Hm." }]);
            let mut prompt = prompt(card.clone(), &lines);
            for own in prompt.memory.iter_mut().step_by(2) {
                own.from = prompt.speaker.name.clone();
            }
            if lore_for(&prompt).is_empty() {
                '.'
            } else {
                'x'
            }
        })
        .collect()
}

#[test]
fn two_lines_are_searched_by_default() {
    let card = with_book(json!([{ "keys": ["lamp"], "content": "A" }]), json!({}));
    assert_eq!(found(&card, &["lamp", "b"]), ["A"]);
    assert!(found(&card, &["lamp", "b", "c"]).is_empty());
}

#[test]
fn the_newest_match_is_dropped_last_unless_the_author_set_priorities() {
    let mut entries = json!([
        { "keys": ["Arden"], "content": "Arden" },
        { "keys": ["Brill"], "content": "@@scan_depth 50\nBrill" },
    ]);
    let ranked = |entries| {
        by_rank(
            with_book(entries, json!({})),
            &["Brill?", "A town.", "Arden?"],
        )
    };
    assert_eq!(ranked(entries.clone()), ["Arden", "Brill"]);

    entries[1]["priority"] = json!(5);
    assert_eq!(ranked(entries), ["Brill", "Arden"]);
}

#[test]
fn sillytavern_keys_match_whole_words_in_the_latin_alphabet() {
    for (key, line, matches) in [
        ("elf", "myself", 0),
        ("elf", "an elf's hat", 1),
        ("東京", "東京に行く", 1),
        ("дракон", "у дракона", 1),
        ("서울", "서울에서", 1),
    ] {
        assert_eq!(
            found(&with_entry(key, &json!({})), &[line]).len(),
            matches,
            "{line}"
        );
    }
}

#[test]
fn sillytavern_books_are_recursive_unless_they_say_otherwise() {
    let entries = json!([
        sillytavern(&json!(["well"]), "A kelpie.", &json!({})),
        sillytavern(&json!(["kelpie"]), "It bites.", &json!({}))
    ]);
    for (book, count) in [(json!({}), 2), (json!({ "recursive_scanning": false }), 1)] {
        assert_eq!(
            found(&with_book(entries.clone(), book), &["the well"]).len(),
            count
        );
    }
}

#[test]
fn timed_effects_count_lines_from_the_activation() {
    for (settings, said, active) in [
        (json!({ "sticky": 6 }), "x.....", "xxx..."),
        (json!({ "sticky": 6 }), "xxx...", "xxx..."),
        (json!({ "cooldown": 3 }), "xxxxxx", "x.x.x."),
        (json!({ "sticky": 3, "cooldown": 4 }), "xxxxxx", "xx..xx"),
        (json!({ "delay": 5 }), "xxxx..", "..xx.."),
    ] {
        assert_eq!(turns(&settings, said), active, "{settings}");
    }
}

#[test]
fn a_cooldown_keeps_alternating_in_a_long_chat() {
    let active = turns(&json!({ "cooldown": 4 }), &"x".repeat(160));
    assert!(active[140..].contains("x.x.x."), "{active}");
}

#[test]
fn an_entry_that_won_its_roll_sticks_for_its_whole_time() {
    let active = turns(
        &json!({ "sticky": 6, "probability": 50 }),
        &"x...".repeat(16),
    );
    assert!(
        (1..16).contains(&active.matches("xxx.").count()),
        "{active}"
    );
    assert!(!active.replace("xxx.", "").contains('x'), "{active}");
}

#[test]
fn triggers_limit_an_entry_to_some_kinds_of_answer() {
    let mut prompt = prompt(
        with_entry("bell", &json!({ "triggers": ["continue"] })),
        &["bell"],
    );
    assert!(lore_for(&prompt).is_empty());
    prompt.chat = Some(Box::new(ChatPrompt {
        task: ChatTask::Continue,
        ..ChatPrompt::default()
    }));
    assert_eq!(lore_for(&prompt).len(), 1);
}

#[test]
fn a_lorebook_that_is_added_twice_gives_each_entry_once() {
    let card = with_entry("bell", &json!({}));
    let twice = card.with_lorebook(&card.lorebook().unwrap()).unwrap();
    assert_eq!(found(&twice, &["bell"]), ["A"]);
}
