//! The words by which a typed line asks for a note. They are taken from the case itself, so they fit any language.

use crate::device::NoteTopic;
use crate::part::DraftPart;
use crate::text::wording::DraftWording;
use parlor_model::text::words::{self, is_filler};
use parlor_ranking::TermSet;

/// Shorter words are mostly articles and prepositions.
const CUE_BYTES_MIN: usize = 4;
/// A fact may have 100 cues, and this leaves space for others.
const CUES_MAX: usize = 80;

/// The usual phrases for a topic, and the name of the thing that it is about.
pub(super) fn of_topic(wording: &DraftWording<'_>, topic: NoteTopic) -> Vec<String> {
    let book = wording.draft.brief.phrasebook();
    let mut cues = wording.asking_words(topic.asking_words_key());
    match topic {
        NoteTopic::Means => cues.extend(peculiar_to(book.bare(wording.tool().text), "")),
        NoteTopic::Found => cues.push(
            book.bare(wording.field(DraftPart::Crime, "scene").text)
                .to_owned(),
        ),
        _ => {}
    }
    cues.retain(|cue| cue.contains(char::is_alphanumeric));
    cues
}

/// The words of a text that the rest of the case doesn't have.
pub(super) fn peculiar_to(text: &str, rest: &str) -> Vec<String> {
    let common = TermSet::of(rest);
    let mut cues = words::query_terms(text);
    cues.retain(|word| {
        word.len() >= CUE_BYTES_MIN
            && !is_filler(word)
            && TermSet::of(word).without(&common).term_count() > 0
    });
    cues.truncate(CUES_MAX);
    cues
}
