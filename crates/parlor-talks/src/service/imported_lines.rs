//! Gives the lines of an imported talk their ids, times and marks, and keeps the names that they were said under.

use crate::talk::imported::ImportedLine;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_crisis::{CrisisHelp, stretch_after};
use parlor_model::people::account::is_person_name;
use parlor_model::talks::care::{CareStretch, LineCare};
use parlor_model::talks::earlier_personas::{EarlierPersona, EarlierPersonas};
use parlor_model::talks::plot::{LinePlot, PlotMark};
use parlor_model::talks::talk::TalkLine;
use parlor_model::talks::transcript::{TranscriptLine, TranscriptSpeaker};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, LineChanges, MessageId, SpeakerRole};
use uuid::Uuid;

/// The smallest difference between two times that the stores keep.
const TICK: TimeDelta = TimeDelta::microseconds(1);

/// Turns a transcript's lines into those of a new talk.
///
/// The character hears them `now`. So every rule that goes by time, such as forgetting, saves and the day on which the
/// character was made, treats them as new. Their own times are kept apart, in order and never later than `now`.
/// `in_story` is as in [`LineChanges::in_story`].
pub(super) fn imported_lines(
    lines: Vec<TranscriptLine>,
    chat: ConversationId,
    phrases: &CrisisHelp,
    in_story: Option<bool>,
    now: DateTime<Utc>,
) -> Vec<ImportedLine> {
    let phrases = phrases.reading(in_story.unwrap_or(phrases.is_story()));
    let first_time = lines.iter().find_map(|line| line.at).unwrap_or(now);
    let mut said_at = first_time.min(now) - TICK;
    let mut heard_at = now - TICK;
    let mut id = MessageId::derive(chat.0, "imported");
    let mut stretch: Option<CareStretch> = None;

    let mut imported = Vec::with_capacity(lines.len());
    for (order, line) in (1..).zip(lines) {
        heard_at += TICK;
        // Each line is said after the previous one, but not after it is heard.
        said_at = line.at.unwrap_or(said_at).max(said_at + TICK).min(heard_at);
        // A line counts as answered if the next one has the id of its answer.
        id = match line.speaker {
            TranscriptSpeaker::Character(_) => id.answer_id(),
            _ => MessageId::derive(id.0, "next"),
        };

        // Painful lines get their usual marks. The stretch isn't stored, because the person is not in it now.
        let (role, care) = if line.speaker == TranscriptSpeaker::Person {
            let pain = phrases.pain_of_sentence(&line.text, &[]);
            stretch = stretch_after(stretch.as_ref(), id, pain.as_ref(), said_at);
            // The file doesn't say when an emergency was over, so it covers only its first lines.
            if let Some(stretch) = &mut stretch {
                stretch.emergency_until = None;
            }
            let care = stretch.as_ref().map(|stretch| stretch.care.clone());
            (SpeakerRole::User, care)
        } else {
            let care = stretch.as_ref().map(|stretch| &stretch.care);
            (SpeakerRole::Ai, care.map(LineCare::for_following_line))
        };

        let narration =
            (line.speaker == TranscriptSpeaker::Narrator).then_some(PlotMark::Narration);
        let changes = LineChanges {
            versions: line.versions,
            chosen: line.chosen_version,
            first_said_at: Some(said_at),
            hidden: line.is_hidden,
            in_story: in_story.filter(|_| role == SpeakerRole::User),
            ..LineChanges::of_plot(LinePlot(Vec::from_iter(narration)))
        };
        imported.push(ImportedLine {
            by: line.speaker,
            name: line.name,
            audience: line.audience,
            line: TalkLine {
                order,
                role,
                changes,
                care,
                ..TalkLine::narration(id, line.text, heard_at)
            },
        });
    }
    imported
}

/// The personas under which the person's lines keep their names, if the talk goes on under the name `own_name` and the
/// persona `own_id`. A name that no person may have here is not kept.
pub(super) fn earlier_personas(
    lines: &[ImportedLine],
    own_name: &str,
    own_id: Option<Uuid>,
    talk: ConversationId,
) -> EarlierPersonas {
    let own_lines: Vec<_> = lines
        .iter()
        .filter(|line| line.by == TranscriptSpeaker::Person)
        .collect();
    let mut earlier = EarlierPersonas::default();
    for (index, imported) in own_lines.iter().enumerate() {
        let next = own_lines.get(index + 1);
        let uses_own_name = imported.name == own_name
            || imported.name == NAMELESS
            || !is_person_name(&imported.name);
        // One persona is recorded at the end of each run of lines under one name. A last run under the person's own
        // name needs none.
        let until = match next {
            Some(next) if next.name == imported.name => continue,
            Some(next) => next.line.at - TICK,
            None if uses_own_name => break,
            None => lines.last().map_or(imported.line.at, |last| last.line.at),
        };

        let persona = if uses_own_name {
            EarlierPersona {
                until,
                id: own_id,
                name: own_name.into(),
            }
        } else {
            EarlierPersona {
                until,
                // Like the id of a deleted persona, this id belongs to no stored persona.
                id: Some(Uuid::new_v5(&talk.0, imported.name.as_bytes())),
                name: imported.name.as_str().into(),
            }
        };
        earlier.push(persona);
    }
    earlier
}
