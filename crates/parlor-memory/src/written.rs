//! What a person has written into the notebook, as lines that are recalled like any others.

use super::branches::RelatedTalks;
use super::forgetting::Forgetting;
use super::search::MemorySearch;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, Privacy, TalkLine};
use parlor_model::{ConversationId, LineChanges, LineKey, SpeakerRole};
use parlor_ports::memories::PersonMemory;
use parlor_ranking::LineIndex;
use uuid::Uuid;

/// Indexes each entry as a talk of its own, so that entries don't count as neighbours. A correction
/// has the key and the time of the line that it corrects.
pub(crate) fn written_index(
    search: &MemorySearch,
    memory: &PersonMemory,
    forgetting: &Forgetting,
    related: &RelatedTalks,
) -> LineIndex {
    let mut index = LineIndex::default();
    if !search.is_alone_with_person() {
        return index;
    }
    let Some(person) = search.person else {
        return index;
    };

    // Each entry is a key, a time and a text. A line of the notes gets its key from its text.
    let notes = memory
        .notes
        .lines()
        .filter(|note| search.remembers_other_talks && !note.trim().is_empty())
        .map(|note| {
            (
                LineKey(Uuid::new_v5(&person, note.as_bytes())),
                memory.since,
                note,
            )
        });

    let marks = forgetting
        .marks_of(person)
        .filter(|mark| mark.is_in_notebook(search.story_id()))
        .filter(|mark| mark.talk.is_none_or(|talk| !related.contains(talk)))
        .filter_map(|mark| Some((mark.key, mark.at, mark.text.as_deref()?)));

    let mut lines = Vec::new();
    for (key, at, text) in notes.chain(marks) {
        let talk = ConversationId(key.0);
        index.add_talk(talk, &[]);
        lines.push((talk, as_line(person, key, at, text)));
    }
    index.append(&search.world.crisis_phrases, lines);
    index
}

fn as_line(person: Uuid, key: LineKey, at: DateTime<Utc>, text: &str) -> TalkLine {
    TalkLine {
        id: key.line_id(at),
        order: 1,
        seat: PERSON_SEAT,
        role: SpeakerRole::User,
        text: text.to_owned(),
        to: vec![CHARACTER_SEAT],
        audience: vec![CHARACTER_SEAT, PERSON_SEAT],
        whisper: false,
        fallback: false,
        passes_on: None,
        account: Some(person),
        at,
        changes: LineChanges::default(),
        care: None,
        drawn_from: Privacy::Confided,
    }
}
