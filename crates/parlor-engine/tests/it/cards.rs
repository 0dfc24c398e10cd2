//! Characters with cards: the player's greetings are not used, and lore comes up.

use crate::stage::{Stage, world_of};
use parlor_cards::Card;
use parlor_model::Slug;
use parlor_world::Character;
use serde_json::json;
use std::sync::Arc;

fn marla() -> Character {
    let card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": {
        "name": "Marla Quince", "nickname": "Marla",
        "first_mes": "Mind the step, {{user}}. *{{char}} turns*",
        "alternate_greetings": ["You are late.", "The lamp is lit."],
        "character_book": { "entries": [
            { "keys": ["table"], "content": "The table belonged to {{user}}.", "enabled": true, "insertion_order": 1 },
            { "keys": ["harpoon"], "content": "Never speak of it.", "enabled": true, "insertion_order": 2 },
        ] },
    }});
    let card = Arc::new(Card::from_json(card.to_string().as_bytes()).unwrap());
    Character {
        dialect: "d".into(),
        ..Character::of_card(&card, Slug::new("marla-quince").unwrap())
    }
}

fn stage(seed: u64) -> Stage {
    let ross = Character {
        dialect: "d".into(),
        ..Character::new(Slug::new("ross").unwrap(), "Ross")
    };
    let world = world_of(
        vec![marla(), ross],
        json!({ "exchange_limit": { "max": 6 } }),
    );
    Stage::new(world, seed)
}

fn opened(stage: &mut Stage, from: &str, to: &str, key: u128) -> String {
    let before = stage.messages.len();
    stage.start(from, to, key);
    stage.run();
    stage.messages[before].message.text.clone()
}

#[test]
fn a_card_opens_a_conversation_with_its_dialect_and_not_with_a_greeting() {
    let mut stage = stage(7);
    let text = opened(&mut stage, "Marla Quince", "Ross", 1);
    assert!(
        text.contains("table") || text.contains("hate") || text.contains("love"),
        "{text}"
    );
    assert_eq!(stage.messages.len(), 6);
}

#[test]
fn lore_comes_up_when_its_keys_are_said_and_only_for_its_character() {
    let mut stage = stage(7);
    for key in 0..10 {
        opened(&mut stage, "Ross", "Marla Quince", key);
    }
    let mut seen = 0;
    for asked in &stage.asked {
        let is_said = asked
            .prompt
            .memory
            .iter()
            .rev()
            .take(2)
            .any(|line| line.text.contains("table"));
        let lore: Vec<_> = asked
            .prompt
            .lore
            .iter()
            .map(|lore| lore.text.as_str())
            .collect();
        if asked.speaker == "Marla Quince" && is_said {
            assert_eq!(lore, ["The table belonged to Ross."]);
            seen += 1;
        } else {
            assert!(lore.is_empty(), "{lore:?}");
        }
    }
    assert!(seen > 5, "{seen}");
}
