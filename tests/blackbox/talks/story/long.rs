//! In a long story, the latest lines get the room that nothing else in the prompt uses.

use super::{KINDS, Screen, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, is_summary, text};
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicUsize, Ordering};

const TURNS: usize = 30;
/// Has ten words.
const FILLER: &str = "The tide goes out and the boats lie still there. ";
const EXAMPLE: &str = "Mind the wet ropes";

fn answer_start(number: usize) -> String {
    format!("This is answer {number}.")
}

fn entry_start(number: usize) -> String {
    format!("Chart {number} shows it.")
}

/// Starts a server whose model answers in 270 words, and adds a card with examples and a large lorebook. Returns the
/// card's owner and its id too.
async fn start_with_card(settings: &str) -> (ModelChat, Guest, String) {
    let chat = start(Setting::Embedded, settings).await;
    let answers = AtomicUsize::new(0);
    chat.provider.reply_with(move |asked| {
        if is_summary(asked) {
            return FILLER.repeat(15);
        }
        let number = answers.fetch_add(1, Ordering::Relaxed);
        let words = (0..27).map(|row| FILLER.replace("there", &format!("at {number}.{row}")));
        format!("{} {}", answer_start(number), String::from_iter(words))
    });

    let entries: Vec<_> = (0..TURNS + 3)
        .map(|number| {
            let content = format!("{} {}", entry_start(number), FILLER.repeat(15));
            json!({ "keys": [format!("Isle{number}")], "content": content })
        })
        .collect();
    let card = json!({
        "name": "Maren",
        "description": FILLER.repeat(80),
        "first_mes": "*She looks up.* Come aboard.",
        "mes_example": format!("<START>\n{{{{char}}}}: {EXAMPLE}. {}", FILLER.repeat(40)),
        "character_book": { "entries": entries },
    });
    let ann = Guest::up(&chat.api, "Ann").await;
    let added = ann
        .ask(&chat.api, Method::POST, "/api/characters/add-card", card)
        .await
        .expect(200);
    (chat, ann, text(&added["character"]["id"]))
}

/// The numbers of the answers that a prompt has from their first word to their last.
fn whole_answers(prompt: &str) -> Vec<usize> {
    let is_whole = |number: &usize| {
        prompt.contains(&answer_start(*number)) && prompt.contains(&format!("at {number}.26."))
    };
    (0..TURNS).filter(is_whole).collect()
}

#[tokio::test]
async fn lore_that_is_not_active_takes_no_tokens_and_summaries_are_rare() {
    for kind in KINDS {
        let (chat, ann, maren) = start_with_card("").await;
        let screen = Screen::begin(&chat, &ann, kind, &[&maren], json!({})).await;
        for turn in 0..TURNS {
            let said = screen.say(&format!("*I row on, mile {turn}.*")).await;
            assert_eq!(said["answer"]["gap"], Value::Null, "{kind}, turn {turn}");
        }

        let prompts = chat.prompts();
        assert!(prompts[0].contains(EXAMPLE));
        let late = &prompts[TURNS / 2..];
        assert!(late.iter().all(|prompt| !prompt.contains(EXAMPLE)));

        let answers: Vec<_> = late.iter().map(|one| whole_answers(one).len()).collect();
        let all: usize = answers.iter().sum();
        assert!(all >= 9 * late.len(), "{kind}: {answers:?}");

        let requests = chat.provider.requests();
        let summaries = requests.iter().filter(|asked| is_summary(asked)).count();
        assert!(summaries <= 6, "{kind}: {summaries} summaries");
    }
}

#[tokio::test]
async fn lore_that_comes_and_goes_arrives_and_never_moves_the_history_back() {
    for kind in KINDS {
        let (mut chat, ann, maren) = start_with_card("").await;
        let id = Screen::begin(&chat, &ann, kind, &[&maren], json!({}))
            .await
            .id;
        let mut starts = Vec::new();
        for turn in 0..TURNS {
            if turn == TURNS * 2 / 3 {
                chat.crash_and_restart().await;
            }
            let screen = Screen {
                chat: &chat,
                who: &ann,
                kind,
                id: id.clone(),
            };

            let named = if turn % 3 == 0 { turn..turn + 4 } else { 0..0 };
            let isles = String::from_iter(named.clone().map(|entry| format!(" Isle{entry}!")));
            let prompt = screen.prompt_for(&format!("*I point.*{isles}")).await;
            for entry in named {
                assert!(prompt.contains(&entry_start(entry)), "{entry}: {prompt}");
            }
            starts.extend(whole_answers(&prompt).first().copied());
        }

        assert!(starts.is_sorted(), "{kind}: {starts:?}");
        starts.dedup();
        assert!((2..=7).contains(&starts.len()), "{kind}: {starts:?}");
    }
}

#[tokio::test]
async fn a_question_gets_its_evidence_beside_a_full_history_and_a_remark_gets_little() {
    let (chat, ann, maren) = start_with_card("").await;
    let screen = Screen::begin(&chat, &ann, "sessions", &[&maren], json!({})).await;
    screen.say("*I hide the compass in the flour sack.*").await;
    let mut words = Vec::new();
    for turn in 1..TURNS - 6 {
        let remark = format!("The tide goes out at mile {turn}, and the boats lie still.");
        let prompt = screen.prompt_for(&remark).await;
        let note = prompt.split_once("You remember this too");
        words.extend(note.map(|(_, note)| note.split(' ').count()));
    }
    assert!(
        words.iter().max().is_some_and(|most| *most < 400),
        "{words:?}"
    );
    assert!(!chat.last_prompt().contains("flour sack"));

    // The history is at its fullest in one of these turns.
    for _ in 0..6 {
        let prompt = screen.prompt_for("Where did I hide the compass?").await;
        assert!(prompt.contains("flour sack"), "{prompt}");
    }
}

#[tokio::test]
async fn a_larger_context_brings_lines_back() {
    let (mut chat, ann, maren) = start_with_card("llm_context_tokens_max = 8192").await;
    let screen = Screen::begin(&chat, &ann, "sessions", &[&maren], json!({})).await;
    for turn in 1..TURNS {
        screen.say(&format!("*I row on, mile {turn}.*")).await;
    }
    let id = screen.id;
    let before = whole_answers(&chat.last_prompt()).len();

    let file = chat.scratch.dir().join("parlor.toml");
    let settings = std::fs::read_to_string(&file).unwrap();
    std::fs::write(file, settings.replace("= 8192", "= 16384")).unwrap();
    chat.crash_and_restart().await;
    let screen = Screen {
        chat: &chat,
        who: &ann,
        kind: "sessions",
        id,
    };
    let after = whole_answers(&screen.prompt_for("*I rest.*").await).len();
    assert!(after > before + 5, "{before}, then {after}");
}
