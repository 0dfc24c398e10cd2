//! Exercises a hostile card. The fuzz target calls this, and so does `cargo test` with a few thousand inputs.

use parlor_cards::lore::Lore;
use parlor_cards::{Card, into_png, plain_picture};
use parlor_import::card::read_card;
use parlor_model::process::dice::Dice;
use parlor_model::{ConversationId, MessageKind};
use parlor_world::{Character, Prompt, PromptLine, Purpose};
use std::sync::Arc;
use uuid::Uuid;

/// A card of any form: read, spoken from, written, read again.
pub(crate) fn card(bytes: &[u8]) {
    use_card(bytes);
    // A damaged picture fails its checksums. Fixing them lets the input reach the code behind that check.
    if bytes.starts_with(b"\x89PNG") {
        let mut mended = bytes.to_vec();
        mend(&mut mended);
        use_card(&mended);
    }
}

fn use_card(bytes: &[u8]) {
    let Ok(card) = read_card(bytes) else {
        return;
    };
    assert!(!card.name().is_empty() && card.name().chars().count() <= 60);
    let card = Arc::new(card);
    speak(&card);
    let json = card.to_v3_json();
    let again = read_card(json.as_bytes()).expect("what is written can be read");
    assert_eq!(again.name(), card.name());
    let png = into_png(&plain_picture(), &card).expect("a picture of our own is whole");
    let back = read_card(&png).expect("a card in a picture can be read");
    assert_eq!(back.to_v3_json(), again.to_v3_json());
}

fn speak(card: &Arc<Card>) {
    let speaker = Arc::new(Character::of_card(card, card.slug()));
    let fields = card.fields();
    let memory = [&fields.description, &fields.first_mes]
        .map(|text| PromptLine {
            from: "Ross".into(),
            text: text.clone(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        })
        .to_vec();
    let prompt = Prompt {
        conversation: Some(ConversationId(Uuid::nil())),
        to: vec!["{{char}}".into()],
        present: vec![speaker.name.clone(), "{{char}}".into()],
        memory,
        ..Prompt::new(speaker, Purpose::Reply, Dice::new(7, Uuid::nil()))
    };
    let filling = prompt.macro_values();
    let once = lore_for(&prompt);
    assert_eq!(once, lore_for(&prompt), "the same dice say the same");
    let _ = (
        card.system(&filling, "x"),
        card.post_history_instructions(&filling, "x"),
    );
    let _ = (card.examples(&filling), card.scenario(&filling));
    for in_group in [false, true] {
        let has_greetings = if in_group {
            fields.all_greetings().next().is_some()
        } else {
            fields.chat_greetings().next().is_some()
        };
        let greeting = if in_group {
            card.group_greeting(&filling)
        } else {
            card.greeting(&filling)
        };
        assert!(has_greetings || greeting.is_none());
    }
}

/// Recomputes a picture's checksums.
fn mend(bytes: &mut [u8]) {
    let mut at = 8;
    while let Some(head) = bytes.get(at..at + 4) {
        let length = u32::from_be_bytes(head.try_into().expect("four bytes")) as usize;
        let Some(end) = at.checked_add(length).and_then(|end| end.checked_add(8)) else {
            return;
        };
        if end + 4 > bytes.len() {
            return;
        }
        let sum = crc32fast::hash(&bytes[at + 4..end]).to_be_bytes();
        bytes[end..end + 4].copy_from_slice(&sum);
        at = end + 4;
    }
}

fn lore_for(prompt: &Prompt) -> Vec<Lore> {
    let mut prompt = prompt.clone();
    prompt.add_card();
    prompt.lore
}
