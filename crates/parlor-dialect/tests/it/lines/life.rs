//! A model that answers a person is told what the script says about the character's life.

use super::prompt::line;
use crate::support::{load, worlds};
use parlor_llm::prompt::{FittedRequest, PromptLimits, build};
use parlor_model::Dice;
use parlor_world::{Prompt, Purpose};
use uuid::Uuid;

/// The prompt with which Ines of the bundled Companions answers a person.
fn prompt_of_ines(context_tokens_max: u32) -> FittedRequest {
    let source = std::fs::read_to_string(worlds().join("companions.toml")).unwrap();
    let world = load(&source).unwrap_or_else(|problems| panic!("{problems}"));
    let ines = world.find("ines-okafor").unwrap().clone();
    let prompt = Prompt {
        setting: world.setting(),
        to: vec!["Ann".into()],
        memory: vec![line("Ann", "How old are you?")],
        chat: Some(Box::default()),
        ..Prompt::new(ines, Purpose::Reply, Dice::new(7, Uuid::nil()))
    };
    let limits = PromptLimits {
        context_tokens_max,
        ..PromptLimits::default()
    };
    build(&prompt, &limits)
}

#[test]
fn the_prompt_has_the_characters_life_but_no_small_talk_and_no_advertisement() {
    let system = prompt_of_ines(16_000).request.system;
    for fact in ["Fifty-three", "Lagos", "called Ada", "A fox", "and Igbo"] {
        assert!(system.contains(fact), "{fact}: {system}");
    }
    for other in ["I'm a script", "#", "Somebody to talk to", "cheeseburger"] {
        assert!(!system.contains(other), "{other}: {system}");
    }
}

#[test]
fn a_small_context_keeps_the_most_important_answers() {
    let built = prompt_of_ines(2_048);
    let system = built.request.system;
    assert!(built.report.tokens <= 2_048, "{:?}", built.report);
    assert!(system.contains("Fifty-three") && system.contains("Lagos"));
    assert!(!system.contains("Igbo"), "{system}");
}
