//! Chooses the kind of line that each speaker says, so that the lines respond to each other.

use crate::settings::friendship::Friendship;
use crate::settings::opinion::Side;
use parlor_model::{Cue, Mood, Roll, SpeechAct};

/// The probability that a quiet participant (extraversion 0) asks back, and the increase for a lively one.
const ASKS: (f64, f64) = (0.08, 0.2);

/// The properties of a participant that affect their lines.
pub(super) struct ScriptSpeaker {
    pub(super) side: Side,
    pub(super) extraversion: f64,
}

pub(super) struct ConversationScript<'a> {
    pub(super) voices: &'a [ScriptSpeaker],
    /// Who says each line.
    pub(super) order: &'a [usize],
    /// The owner is missed.
    pub(super) missing: bool,
    pub(super) conflict: bool,
    pub(super) friendship: Option<&'a Friendship>,
    /// The bond between two participants.
    pub(super) affinity: &'a dyn Fn(usize, usize) -> f64,
    /// Whether two participants recently talked about the same topic.
    pub(super) again: &'a dyn Fn(usize, usize) -> bool,
}

impl ConversationScript<'_> {
    pub(super) fn cues(&self, roll: &mut Roll) -> Vec<Cue> {
        let mut cues: Vec<Cue> = Vec::with_capacity(self.order.len());
        for speaker in self.order {
            cues.push(self.cue(*speaker, &cues, roll));
        }
        cues
    }

    fn cue(&self, speaker: usize, earlier: &[Cue], roll: &mut Roll) -> Cue {
        let at = earlier.len();
        let next = self.order.get(at + 1).copied();
        let cue = |to, act, tone| Cue {
            speaker,
            to,
            act,
            tone,
        };
        let own = tone(self.voices[speaker].side);
        let Some(before) = earlier.last() else {
            let act = if self.missing {
                SpeechAct::Missing
            } else {
                SpeechAct::Opening
            };
            return cue(next.unwrap_or(speaker), act, own);
        };

        let to = before.speaker;
        let Some(next) = next else {
            let tone = if self.conflict {
                Mood::Unhappy
            } else {
                Mood::Happy
            };
            return cue(to, SpeechAct::Closing, tone);
        };

        if before.act == SpeechAct::Question {
            return cue(to, SpeechAct::Answer, own);
        }
        let reminded = earlier.iter().any(|cue| cue.act == SpeechAct::Again);
        if !reminded && (self.again)(speaker, to) {
            return cue(to, SpeechAct::Again, own);
        }
        if earlier.iter().any(|cue| cue.speaker == speaker) {
            if let Some(act) = self.of_bond(speaker, to, roll) {
                return cue(to, act, own);
            }
            // A question needs space for its answer before the closing line.
            if at + 2 < self.order.len()
                && !has_explained(next, earlier)
                && self.asks(speaker, roll)
            {
                return cue(next, SpeechAct::Question, own);
            }
        }

        let reaction = self.reaction(speaker, to);
        let act = if follows_well(reaction, earlier) {
            reaction
        } else {
            SpeechAct::Answer
        };
        cue(to, act, own)
    }

    /// How a speaker reacts to another participant's opinion.
    fn reaction(&self, speaker: usize, to: usize) -> SpeechAct {
        let own = self.voices[speaker].side;
        let other = self.voices[to].side;
        match (own, other) {
            (Side::Neutral, _) => SpeechAct::Neutral,
            (own, other) if own == other => SpeechAct::Agree,
            (own, other) if own.opposes(other) => SpeechAct::Disagree,
            _ => SpeechAct::Answer,
        }
    }

    fn of_bond(&self, speaker: usize, to: usize, roll: &mut Roll) -> Option<SpeechAct> {
        let friendship = self.friendship?;
        let friends = friendship.known((self.affinity)(speaker, to))?;
        let mentions = roll.chance(friendship.mention);
        mentions.then_some(if friends {
            SpeechAct::Friend
        } else {
            SpeechAct::Rival
        })
    }

    fn asks(&self, speaker: usize, roll: &mut Roll) -> bool {
        let (quiet, more) = ASKS;
        roll.chance(quiet + more * self.voices[speaker].extraversion)
    }
}

/// True if the participant has stated their own view, so that asking for it would sound as if nobody had listened.
fn has_explained(speaker: usize, earlier: &[Cue]) -> bool {
    earlier
        .iter()
        .filter(|cue| cue.speaker == speaker)
        .any(|cue| matches!(cue.act, SpeechAct::Opening | SpeechAct::Answer))
}

/// False if the last line has no opinion to react to, or the conversation would only go on saying yes or no. The
/// speaker then gives their own view instead.
fn follows_well(reaction: SpeechAct, earlier: &[Cue]) -> bool {
    let mut acts = earlier.iter().rev().map(|cue| cue.act);
    match acts.next() {
        Some(SpeechAct::Missing | SpeechAct::Friend | SpeechAct::Rival | SpeechAct::Again) => false,
        // A yes after an objection would sound as if it came from the one who was contradicted.
        Some(SpeechAct::Disagree) if reaction == SpeechAct::Agree => false,
        Some(SpeechAct::Disagree) if reaction == SpeechAct::Disagree => {
            acts.next() != Some(reaction)
        }
        last => last != Some(reaction),
    }
}

/// The tone of somebody who is on this side.
fn tone(side: Side) -> Mood {
    match side {
        Side::For => Mood::Happy,
        Side::Neutral => Mood::Neutral,
        Side::Against => Mood::Unhappy,
    }
}
