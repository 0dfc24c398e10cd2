//! How a character feels about the person in a chat, as the labels that are sent to webhooks.

use parlor_engine::mood;
use parlor_engine::treatment::Treatment;
use parlor_model::SpeakerRole;
use parlor_model::talks::talk::TalkLine;
use serde_json::{Value, json};

/// Labels for the range -1 to 1, in the same steps that a language model is given.
const MOODS: [&str; 5] = ["furious", "annoyed", "even", "good", "delighted"];
const BONDS: [&str; 5] = ["grudge", "tense", "even", "fond", "dear"];

/// The character's mood after the last of these lines, if that line changed it.
pub(super) fn new_mood(lines: &[TalkLine], name: &str) -> Option<Value> {
    let treatments: Vec<_> = lines
        .iter()
        .filter(|line| line.role == SpeakerRole::User)
        .map(|line| Treatment::of(&line.text, name))
        .collect();
    let (_, before_last) = treatments.split_last()?;
    let (mood, bond) = mood_and_bond_after(&treatments);
    let is_new = mood_and_bond_after(before_last) != (mood, bond);
    let order = lines.last().map(|line| line.order);
    is_new.then(|| json!({ "order": order, "mood": mood, "bond": bond }))
}

fn mood_and_bond_after(treatments: &[Option<Treatment>]) -> (&'static str, &'static str) {
    let mood = mood::treated(treatments.iter().copied());
    let bond = mood::bond_treated(treatments.iter().copied());
    (MOODS[label_index(mood)], BONDS[label_index(bond)])
}

/// The index into [`MOODS`] or [`BONDS`], which is the number of thresholds that the feeling has passed.
fn label_index(feeling: Option<f64>) -> usize {
    let feeling = feeling.unwrap_or_default();
    let reached = [
        feeling > -0.6,
        feeling > -0.25,
        feeling >= 0.25,
        feeling >= 0.6,
    ];
    reached.into_iter().filter(|has_passed| *has_passed).count()
}
