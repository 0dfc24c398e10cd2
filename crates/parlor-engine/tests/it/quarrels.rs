//! Which lines begin and end a quarrel, and what later lines do about it.

use crate::stage::{FRIENDS, Stage, now, world};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::quarrels::{QuarrelBook, QuarrelLine};
use parlor_engine::{Decision, WordSource};
use parlor_model::conversations::quarrel::QuarrelTurn;
use parlor_model::{
    ConversationId, ConversationKind, Message, MessageId, MessageKind, QuarrelEffect, SpeakerRole,
};
use serde_json::{Value, json};
use std::sync::Arc;
use uuid::Uuid;

const INSULT: &str = "You are a pompous idiot!";
const EARLIER: ConversationId = ConversationId(Uuid::nil());
const EVER: DateTime<Utc> = DateTime::UNIX_EPOCH;

/// The line with this `order` in an earlier conversation. It has no stored effect, so its words are read.
fn said(order: u32, from: &str, to: &str, text: &str) -> Arc<Message> {
    Arc::new(Message {
        id: MessageId(Uuid::from_u128(order.into())),
        conversation_id: EARLIER,
        parent_id: None,
        conversation_kind: ConversationKind::Duet,
        order,
        from: from.into(),
        to: vec![to.into()],
        text: text.to_owned(),
        kind: MessageKind::Line,
        role: SpeakerRole::Ai,
        sentiment: 0.0,
        heard_from: Vec::new(),
        fallback: false,
        quarrel: None,
        created_at: now(),
    })
}

fn book_of(lines: &[Arc<Message>]) -> QuarrelBook {
    let mut book = QuarrelBook::default();
    for line in lines.iter().filter_map(QuarrelLine::of) {
        book.record(line);
    }
    book
}

/// Who holds a grudge for which words, as far as `name` is involved.
fn grudges_of(book: &QuarrelBook, name: &str) -> Vec<(String, String)> {
    let grudges = book.of(name, EARLIER, EVER).grudges.into_iter();
    grudges
        .map(|grudge| (grudge.holder.to_string(), grudge.cause.text.clone()))
        .collect()
}

fn begins_quarrel(text: &str) -> bool {
    !grudges_of(&book_of(&[said(1, "Ross", "Joey", text)]), "Joey").is_empty()
}

fn ends_quarrel(text: &str) -> bool {
    let lines = [
        said(1, "Ross", "Joey", INSULT),
        said(2, "Ross", "Joey", text),
    ];
    grudges_of(&book_of(&lines), "Joey").is_empty()
}

#[test]
fn each_of_two_resents_the_first_insult_and_nobody_else_is_involved() {
    let book = book_of(&[
        said(1, "Ross", "Joey", INSULT),
        said(2, "Joey", "Ross", "You are an idiot."),
        said(3, "Ross", "Joey", "I hate you!"),
        said(4, "Ross", "Rachel", "I'm so sorry."),
    ]);
    let both = [
        ("Joey".to_owned(), INSULT.to_owned()),
        ("Ross".to_owned(), "You are an idiot.".to_owned()),
    ];
    assert_eq!(grudges_of(&book, "Ross"), both);
    assert_eq!(grudges_of(&book, "Joey"), both);
    assert_eq!(grudges_of(&book, "Rachel"), []);
}

/// Like `said`, with the effect that was decided for it.
fn decided(order: u32, from: &str, to: &str, text: &str, effect: QuarrelEffect) -> Arc<Message> {
    let mut line = said(order, from, to, text);
    Arc::make_mut(&mut line).quarrel = Some(effect);
    line
}

#[test]
fn a_lines_stored_quarrel_effect_overrides_its_words() {
    use QuarrelEffect::{Accusation, Apology, Neutral};
    let mut lines = vec![
        decided(1, "Joey", "Ross", INSULT, Neutral),
        decided(2, "Ross", "Joey", "That was my sandwich.", Accusation),
        decided(3, "Joey", "Ross", "I'm sorry.", Neutral),
    ];
    let held = [("Ross".to_owned(), "That was my sandwich.".to_owned())];
    assert_eq!(grudges_of(&book_of(&lines), "Joey"), held);

    lines.push(decided(4, "Joey", "Ross", "Have mine.", Apology));
    assert_eq!(grudges_of(&book_of(&lines), "Joey"), []);
}

#[test]
fn an_insult_begins_a_quarrel() {
    for text in [
        "You're a pompous, insufferable know-it-all, and nobody can stand you.",
        "You're a spoiled brat who has never worked a day in her life.",
        "You're a terrible actor and a worse friend.",
    ] {
        assert!(begins_quarrel(text), "{text}");
    }
    assert!(!begins_quarrel("That was a terrible film."));
}

#[test]
fn only_a_plain_apology_ends_a_quarrel() {
    for apology in [
        "I'm sorry, Joey. Can we be friends again?",
        "Look, I was wrong about the sandwich.",
        "You are wonderful, and I apologise.",
        "I'm sorry I ate your sandwich, Joe.",
        "About yesterday, I'm sorry, that was out of line.",
        "Okay, I was a jerk. Can we be friends again?",
        "I forgive you.",
        "Es tut mir leid, Joey.",
        "Lo siento mucho.",
        "ごめんなさい。",
    ] {
        assert!(ends_quarrel(apology), "{apology}");
    }
    for other in [
        "Thanks for the coffee.",
        "You are wonderful!",
        "I'm sorry, did you just say that?",
        "Sorry, but you started it.",
        "I'm sorry if you feel that way.",
        "Sorry, not sorry.",
        "I'm sorry you feel that way.",
        "I'm sorry that you're too sensitive to take a joke.",
        "I'm sorry, I didn't realize I was talking to the Queen of England.",
        "I'm sorry your cat died.",
        "Sorry I'm late, the subway was a mess.",
        "I'm sorry, I have nothing to say to you.",
        "I'm sorry. You are an idiot.",
        "Rachel said \"I'm sorry\" to me.",
        "Tut mir leid, aber das war deine Schuld.",
        "Danke.",
    ] {
        assert!(!ends_quarrel(other), "{other}");
    }
}

#[test]
fn a_line_that_is_recorded_again_changes_nothing() {
    let insult = said(1, "Ross", "Joey", INSULT);
    let apology = said(2, "Joey", "Ross", "I'm sorry.");
    let once = book_of(&[insult.clone(), apology.clone()]);
    let twice = book_of(&[insult.clone(), apology.clone(), insult, apology.clone()]);
    assert_eq!(once.all(EVER), twice.all(EVER));
    assert_eq!(twice.all(EVER)[0].apology, Some(apology));
}

#[test]
fn a_new_quarrel_does_not_revive_the_grudges_of_the_last_one() {
    let book = book_of(&[
        said(1, "Ross", "Joey", INSULT),
        said(2, "Ross", "Joey", "I'm sorry."),
        said(3, "Joey", "Ross", "You traitor!"),
    ]);
    let only = ("Ross".to_owned(), "You traitor!".to_owned());
    assert_eq!(grudges_of(&book, "Ross"), [only]);
}

#[test]
fn an_old_grudge_is_forgotten() {
    let book = book_of(&[said(1, "Ross", "Joey", INSULT)]);
    let since = now() + TimeDelta::seconds(1);
    assert_eq!(book.of("Joey", EARLIER, since).grudges, []);
    assert_eq!(book.all(since), []);
}

/// The turn of each line of a conversation that `from` opens with `to`, after Ross has insulted Joey.
fn turns(from: &str, to: &str, grudges: &Value) -> Vec<Option<QuarrelTurn>> {
    turns_after(said(1, "Ross", "Joey", INSULT), from, to, grudges)
}

fn turns_after(
    cause: Arc<Message>,
    from: &str,
    to: &str,
    grudges: &Value,
) -> Vec<Option<QuarrelTurn>> {
    let book = book_of(&[cause]);
    let mechanics = json!({ "exchange_limit": { "max": 6 }, "grudges": grudges });
    let mut stage = Stage::new(world(&FRIENDS, mechanics), 7);
    let id = stage.start(from, to, 1);

    let mut turns = Vec::new();
    while let Some(envelope) = stage.queue.pop_front() {
        let mut scene = stage.scene(&envelope).unwrap();
        scene.quarrels = book.of(&scene.character.name, id, EVER);
        if let Decision::Speak(plan) = stage.engine.decide(&scene)
            && let WordSource::Prompt(prompt) = &plan.lines[0].words
        {
            turns.push(prompt.quarrels.turn);
        }
        stage.deliver(&envelope);
    }
    turns
}

#[test]
fn the_next_conversation_begins_and_ends_with_the_quarrel() {
    use QuarrelTurn::{Apologise, Guilt, Reproach, Sulk};
    let stubborn = json!({ "bring_up": 0, "make_up": 0 });
    assert_eq!(
        turns("joey", "ross", &stubborn),
        [
            Some(Reproach),
            Some(Guilt),
            Some(Sulk),
            None,
            None,
            Some(Guilt)
        ]
    );
    let sorry = json!({ "bring_up": 0, "make_up": 1 });
    assert_eq!(
        turns("ross", "joey", &sorry)[..5],
        [
            Some(Guilt),
            Some(Reproach),
            Some(Guilt),
            None,
            Some(Apologise)
        ]
    );
}

#[test]
fn a_third_character_hears_a_complaint_and_may_be_accused_next() {
    use QuarrelTurn::{Complain, Start};
    let touchy = json!({ "bring_up": 1, "flare_up": 1 });
    assert_eq!(
        turns("joey", "rachel", &touchy),
        [
            Some(Complain),
            None,
            Some(Start),
            Some(Start),
            Some(Start),
            None
        ]
    );
    assert_eq!(turns("ross", "rachel", &touchy)[0], None);
}

#[test]
fn the_accuser_holds_the_grudge_and_the_accused_apologises() {
    use QuarrelEffect::Accusation;
    use QuarrelTurn::{Apologise, Guilt, Remind, Sulk};
    let cause = decided(1, "Joey", "Ross", "You took my fries!", Accusation);
    let sorry = json!({ "bring_up": 0, "make_up": 1 });

    let accused_opens = turns_after(cause.clone(), "ross", "joey", &sorry);
    assert_eq!(
        accused_opens[..5],
        [
            Some(Guilt),
            Some(Remind),
            Some(Guilt),
            None,
            Some(Apologise)
        ]
    );

    let accuser_opens = turns_after(cause, "joey", "ross", &sorry);
    assert_eq!(
        accuser_opens[..4],
        [Some(Remind), Some(Guilt), Some(Sulk), Some(Apologise)]
    );
}
