//! Lists what a model may copy from its prompt into an answer.

use super::personas::INTRODUCTION_HEADING;
use crate::clean::PromptMarks;
use crate::prompt::{data, facts, life};
use parlor_model::Name;
use parlor_world::Prompt;
use std::collections::HashSet;

/// The headings and marks in this prompt that the cleaner has to remove if the model copies them.
pub(crate) fn marks_of(prompt: &Prompt, is_small_model: bool) -> PromptMarks {
    let Some(chat) = &prompt.chat else {
        return PromptMarks::default();
    };

    let introductions = chat
        .company
        .iter()
        .chain(&chat.absent_cast)
        .map(|other| format!("{INTRODUCTION_HEADING} {}:", data::name(&other.name)));
    let reminder = format!("Reply as {},", data::name(&prompt.speaker.name));
    let mut marks = PromptMarks::default()
        .with_headings([reminder, life::BRIEF_HEADING.to_owned()])
        .with_headings(introductions)
        .with_headings(prompt.plot.iter().flat_map(|plot| facts::headings(plot)));

    let names: HashSet<_> = prompt
        .memory
        .iter()
        .map(|line| &line.from)
        .chain(&prompt.present)
        .map(Name::as_str)
        .collect();
    // Lines have marks only in a talk with more than two speakers.
    if names.len() > 2 {
        marks = marks.with_names_in_room(names);
    }
    if is_small_model {
        marks = marks.for_small_model(prompt.is_roleplay());
    }
    marks
}
