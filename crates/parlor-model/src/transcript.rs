//! One chat apart from any store: what is exported to a file, and what is imported from one.

use crate::care::{CareStretch, LineCare};
use crate::conversation::SpeakerRole;
use crate::crisis::CrisisHelp;
use crate::id::{ConversationId, MessageId};
use crate::session::line_plot::{LinePlot, PlotMark};
use crate::session::{LineChanges, SessionLine};
use chrono::{DateTime, TimeDelta, Utc};

/// The smallest difference between two times that the stores keep.
const TICK: TimeDelta = TimeDelta::microseconds(1);

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChatTranscript {
    pub title: Option<String>,
    /// The names of its characters. Only a group chat has more than one.
    pub characters: Vec<String>,
    pub person: String,
    /// The author's note.
    pub note: String,
    /// See [`crate::talk_options::TalkOptions::is_blank`].
    pub is_blank: bool,
    pub is_separate: bool,
    /// Oldest first, beginning with the greeting if there was one.
    pub lines: Vec<TranscriptLine>,
}

impl ChatTranscript {
    pub fn is_group(&self) -> bool {
        self.characters.len() > 1
    }

    /// The name of the character with this index. It is empty if the file doesn't say.
    pub fn character(&self, index: usize) -> &str {
        self.characters.get(index).map_or("", String::as_str)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TranscriptSpeaker {
    Person,
    /// By index in [`ChatTranscript::characters`].
    Character(usize),
    Narrator,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TranscriptLine {
    pub by: TranscriptSpeaker,
    pub text: String,
    /// Its versions, if it has several. `text` is the one at the index `chosen`.
    pub versions: Vec<String>,
    pub chosen: usize,
    /// `None` if the file doesn't say.
    pub at: Option<DateTime<Utc>>,
    /// See [`LineChanges::hidden`].
    pub is_hidden: bool,
}

impl TranscriptLine {
    /// The bytes of all its texts.
    pub fn bytes(&self) -> usize {
        self.text.len() + self.versions.iter().map(String::len).sum::<usize>()
    }
}

impl From<SessionLine> for TranscriptLine {
    fn from(line: SessionLine) -> Self {
        Self {
            by: match line.role {
                _ if line.changes.plot.is_narration() => TranscriptSpeaker::Narrator,
                SpeakerRole::User => TranscriptSpeaker::Person,
                SpeakerRole::Ai => TranscriptSpeaker::Character(0),
            },
            text: line.text,
            at: Some(line.changes.first_said_at.unwrap_or(line.at)),
            versions: line.changes.versions,
            chosen: line.changes.chosen,
            is_hidden: line.changes.hidden,
        }
    }
}

/// Turns a transcript's lines into those of a new chat.
///
/// The character hears them `now`. So every rule that goes by time, such as forgetting, saves and the day on which the
/// character was made, treats them as new. Their own times are kept apart, in order and never later than `now`.
/// `in_story` is as in [`LineChanges::in_story`].
pub fn session_lines(
    lines: Vec<TranscriptLine>,
    chat: ConversationId,
    phrases: &CrisisHelp,
    in_story: Option<bool>,
    now: DateTime<Utc>,
) -> Vec<SessionLine> {
    let phrases = phrases.reading(in_story.unwrap_or(phrases.is_story()));
    let first_time = lines.iter().find_map(|line| line.at).unwrap_or(now);
    let mut said_at = first_time.min(now) - TICK;
    let mut heard_at = now - TICK;
    let mut id = MessageId::derive(chat.0, "imported");
    let mut stretch: Option<CareStretch> = None;

    let stored = |(order, line): (u32, TranscriptLine)| {
        heard_at += TICK;
        said_at = line.at.unwrap_or(said_at).max(said_at + TICK).min(heard_at);
        // A line counts as answered if the next one has the id of its answer.
        id = match line.by {
            TranscriptSpeaker::Character(_) => SessionLine::answer_id(id),
            _ => MessageId::derive(id.0, "next"),
        };

        // Painful lines get their usual marks. The stretch isn't stored, because the person is not in it now.
        let (role, care) = if line.by == TranscriptSpeaker::Person {
            let pain = phrases.pain_of_sentence(&line.text, &[]);
            stretch = CareStretch::after(stretch.as_ref(), id, pain.as_ref(), said_at);
            (
                SpeakerRole::User,
                stretch.as_ref().map(|stretch| stretch.care.clone()),
            )
        } else {
            let care = stretch.as_ref().map(|stretch| &stretch.care);
            (SpeakerRole::Ai, care.map(LineCare::followed))
        };

        let narration = (line.by == TranscriptSpeaker::Narrator).then_some(PlotMark::Narration);
        SessionLine {
            id,
            order,
            role,
            text: line.text,
            fallback: false,
            at: heard_at,
            changes: LineChanges {
                versions: line.versions,
                chosen: line.chosen,
                first_said_at: Some(said_at),
                hidden: line.is_hidden,
                in_story: in_story.filter(|_| role == SpeakerRole::User),
                ..LineChanges::of_plot(LinePlot(Vec::from_iter(narration)))
            },
            care,
        }
    };
    (1..).zip(lines).map(stored).collect()
}
