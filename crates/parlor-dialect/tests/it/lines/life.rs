//! A model that answers a person is told what the script says about the character's life.

use super::prompt::line;
use crate::support::{load, worlds};
use parlor_llm::prompt::{FittedRequest, PromptLimits, build};
use parlor_model::Dice;
use parlor_world::{Character, Prompt, Purpose, World};
use std::sync::Arc;
use uuid::Uuid;

/// The prompt with which a character answers a person's first line.
fn first_prompt(world: &World, me: &Arc<Character>, context_tokens_max: u32) -> FittedRequest {
    let prompt = Prompt {
        setting: world.setting(),
        to: vec!["Ann".into()],
        memory: vec![line("Ann", "How old are you?")],
        chat: Some(Box::default()),
        ..Prompt::new(me.clone(), Purpose::Reply, Dice::new(7, Uuid::nil()))
    };
    let limits = PromptLimits {
        context_tokens_max,
        ..PromptLimits::default()
    };
    build(&prompt, &limits)
}

fn companions() -> World {
    let source = std::fs::read_to_string(worlds().join("companions.toml")).unwrap();
    load(&source).unwrap_or_else(|problems| panic!("{problems}"))
}

/// The prompt of Ines if her author had not written her life in brief.
fn prompt_from_answers(context_tokens_max: u32) -> FittedRequest {
    let world = companions();
    let ines = Character {
        life: String::new(),
        ..Character::clone(world.find_character("ines-okafor").unwrap())
    };
    first_prompt(&world, &Arc::new(ines), context_tokens_max)
}

#[test]
fn the_prompt_has_the_characters_life_but_no_small_talk_and_no_advertisement() {
    let system = prompt_from_answers(16_000).request.system;
    for fact in ["Fifty-three", "Lagos", "called Ada", "A fox", "and Igbo"] {
        assert!(system.contains(fact), "{fact}: {system}");
    }
    for other in ["I'm a script", "#", "Somebody to talk to", "cheeseburger"] {
        assert!(!system.contains(other), "{other}: {system}");
    }
}

#[test]
fn a_small_context_keeps_the_most_important_answers() {
    let built = prompt_from_answers(2_048);
    let system = built.request.system;
    assert!(built.report.tokens <= 2_048, "{:?}", built.report);
    assert!(system.contains("Fifty-three") && system.contains("Lagos"));
    assert!(!system.contains("Igbo"), "{system}");
}

#[test]
fn a_life_in_brief_replaces_the_answers() {
    let world = companions();
    let system = first_prompt(&world, world.find_character("ines-okafor").unwrap(), 16_000)
        .request
        .system;
    assert!(
        system.contains("her niece Ada is eight") && !system.contains("called Ada"),
        "{system}"
    );
}
