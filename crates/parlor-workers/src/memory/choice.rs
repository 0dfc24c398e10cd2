//! Which of the lines that a character may recall come to its mind.

use super::remembered_line::RememberedLine;
use crate::turn::TurnContext;
use parlor_model::past_talks::{KnownWords, PastTalks};
use parlor_model::room::RoomLine;
use parlor_model::{ChatTask, Name, Recollection, SpeakerRole};
use uuid::Uuid;

/// How many of the latest pieces of gossip a character always recalls, whatever is being said.
const GOSSIP_MAX: usize = 2;

/// What brings lines to mind.
#[derive(Default)]
pub(super) struct RecallCue {
    said: String,
    /// The person addressed.
    person: Option<Uuid>,
    /// The names of those present, which remind of nothing.
    names: Vec<Name>,
}

/// Each list is best first.
pub(super) struct RecalledLines {
    /// Those relevant to what was said, and gossip.
    pub(super) relevant: Vec<RememberedLine>,
    /// What the person addressed has said about themselves.
    pub(super) disclosures: Vec<Recollection>,
}

impl RecallCue {
    /// The reason for writing first, or else the last lines that somebody else has said in a row.
    pub(super) fn of(context: &TurnContext<'_>, lines: &[RoomLine]) -> Self {
        let runs = lines.chunk_by(|one, next| one.seat == next.seat);
        let mut heard = runs.filter(|run| run[0].seat != context.turn.speaker);
        let texts = heard.next_back().into_iter().flatten();
        let texts: Vec<_> = texts.map(|line| line.text.as_str()).collect();
        Self {
            said: match &context.turn.task {
                ChatTask::CheckIn(reason) => reason.clone(),
                ChatTask::Answer | ChatTask::Continue => texts.join(" "),
            },
            person: context.account_at(context.turn.to),
            names: context.room.names_of(&context.audience),
        }
    }

    pub(super) fn of_notebook(person: Uuid) -> Self {
        Self {
            person: Some(person),
            ..Self::default()
        }
    }
}

pub(super) fn choose(
    known: &KnownWords,
    mut lines: Vec<RememberedLine>,
    cue: &RecallCue,
) -> RecalledLines {
    lines.sort_by_key(|past| past.line.at);
    let names: Vec<_> = cue.names.iter().map(Name::as_str).collect();
    let talks = PastTalks::with(known, lines.iter().map(|past| &past.line));
    let with_speaker = |line: &RoomLine| lines.iter().find(|past| std::ptr::eq(&past.line, line));
    let relevant = talks.recall(&cue.said, &names).into_iter();
    let mut chosen: Vec<_> = relevant.filter_map(with_speaker).collect();
    let gossip = lines.iter().rev().filter(|past| past.is_hearsay());
    for hearsay in gossip.take(GOSSIP_MAX) {
        if chosen.iter().all(|past| past.line.id != hearsay.line.id) {
            chosen.push(hearsay);
        }
    }
    let is_theirs = |line: &RoomLine| {
        line.role == SpeakerRole::User && cue.person.is_some() && line.account == cue.person
    };
    let disclosures = talks.disclosures(is_theirs).into_iter();
    let disclosures = disclosures.filter_map(with_speaker);
    RecalledLines {
        relevant: chosen.into_iter().cloned().collect(),
        disclosures: disclosures.map(RememberedLine::recollection).collect(),
    }
}
