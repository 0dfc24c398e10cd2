//! The questions that a script offers.

use crate::answers::{bundled, first_prompt, say};
use crate::support::load;
use parlor_dialect::registry;
use std::collections::HashSet;

const CLICKS_MIN: usize = 15;

#[test]
fn every_offer_of_every_bundled_character_gets_a_new_answer() {
    for name in ["friends", "companions", "hogwarts", "chatlings"] {
        let world = bundled(name);
        let dialects = registry::build(&world, None).unwrap();
        for me in &world.cast {
            let dialect = &*dialects[&me.dialect];
            let mut prompt = first_prompt(me);
            let mut seen = HashSet::new();

            let mut clicks = 0;
            while let offers @ [first, ..] = &dialect.topics(&prompt)[..] {
                assert!(offers.len() == 3 || clicks > CLICKS_MIN, "{}", me.name);
                let said = say(dialect, &mut prompt, first);
                let exchange = format!("{}: {first} {}", me.name, said.text);
                assert!(!said.marks.is_unmatched, "{exchange}");
                assert!(!said.text.contains('#'), "{exchange}");
                assert!(world.crisis_phrases.recognise(first).is_none(), "{first}");
                assert!(seen.insert(first.clone()), "{exchange}");
                assert!(seen.insert(said.text), "{exchange}");
                clicks += 1;
            }
            assert!(clicks > CLICKS_MIN, "{}: {clicks}", me.name);
        }
    }
}

/// What Ada offers after these lines, in a world with these tables.
fn offers_after(tables: &str, lines: &[&str]) -> Vec<String> {
    let cast = "[[characters]]\nname = \"Bo\"\n[[characters]]\nname = \"Ada\"";
    let source = format!("[world]\nname = \"w\"\n{cast}\n[characters.answers]\n{tables}");
    let world = load(&source).unwrap_or_else(|problems| panic!("{problems}"));
    let me = world.find_character("ada").unwrap();
    let dialect = &*registry::build(&world, None).unwrap()[&me.dialect];

    let mut prompt = first_prompt(me);
    for text in lines {
        say(dialect, &mut prompt, text);
    }
    dialect.topics(&prompt)
}

#[test]
fn a_question_that_was_typed_in_other_words_is_not_offered() {
    let answers = r#"
        work = ["I tune the pianos of the town."]
        home = ["I live in the flat above the shop."]"#;
    assert_eq!(offers_after(answers, &[]).len(), 2);
    assert_eq!(
        offers_after(answers, &["whats ur job"]),
        ["Where do you live?"]
    );
}

#[test]
fn the_first_offer_takes_up_the_latest_answer() {
    let answers = r#"
        work = ["I tune the pianos of the town.", "It is the best job that I have had."]
        home = ["I live in the flat above Bo's shop."]
        food = ["Soup, and the bread that goes with it."]
        joke = ["A piano walks into a bar."]
        about-bo = ["Bo is my landlord."]"#;
    let first = |line| offers_after(answers, &[line]).remove(0);
    assert_eq!(first("What do you do?"), "Do you like your job?");
    assert_eq!(first("Where do you live?"), "What do you think of Bo?");
}

#[test]
fn no_joke_is_offered_after_a_statement_that_was_missed() {
    let answers = r#"
        listening = ["I am listening."]
        work = ["I tune the pianos of the town."]
        joke = ["A piano walks into a bar."]"#;
    let hint = "nobody will have to put up with me much longer";
    let question = "What do you do for a living?";

    assert_eq!(offers_after(answers, &[question]), ["Tell me a joke."]);
    assert_eq!(offers_after(answers, &[hint]), [question]);
    assert!(offers_after(answers, &[hint, question]).is_empty());
}

#[test]
fn a_world_in_another_language_offers_only_its_own_whole_questions() {
    let tables = r#"
        home = ["Ich wohne über dem Laden, und das ist nicht weit."]
        work = ["Ich stimme die Klaviere, und das ist nicht leicht."]
        bus = ["Der Bus ist schon weg."]
        [questions]
        home = ["wo wohnst", "Wo wohnst du?"]
        bus = ["der bus"]"#;
    assert_eq!(offers_after(tables, &[]), ["Wo wohnst du?"]);
}
