//! Conversations that are planned in full before they are put into words.

use crate::people::companion::Mood;

/// What a line does in its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum SpeechAct {
    Opening,
    Answer,
    Agree,
    Disagree,
    /// Commits to nothing.
    Neutral,
    /// Asks somebody a question in return.
    Question,
    Closing,
    /// Reflects that the two are friends.
    Friend,
    /// Reflects that the two can't stand each other.
    Rival,
    /// Misses the owner, who has been away.
    Missing,
    /// Recalls that these two talked about it the other day.
    Again,
}

/// A line to be put into words.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cue {
    /// The speaker's index among the participants.
    pub speaker: usize,
    /// The index of the participant who spoke last or is being asked; never the speaker.
    pub to: usize,
    pub act: SpeechAct,
    /// Its tone: happy, neutral or unhappy about the topic.
    pub tone: Mood,
}
