//! Chooses the kind of line that each speaker says, so that the lines respond to each other.

use crate::settings::friendship::Friendship;
use crate::settings::opinion::Side;
use parlor_model::{Cue, Mood, Roll, SpeechAct};

/// The probability that a quiet participant (extraversion 0) asks back.
const ASK_CHANCE_MIN: f64 = 0.08;
/// What full extraversion adds to that probability.
const ASK_CHANCE_OF_EXTRAVERSION: f64 = 0.2;

/// The properties of a participant that affect their lines.
pub(super) struct ScriptSpeaker {
    pub(super) side: Side,
    pub(super) extraversion: f64,
}

/// Everything that decides the cues of one conversation. A participant is identified by their index in `speakers`.
pub(super) struct ConversationScript<'a> {
    pub(super) speakers: &'a [ScriptSpeaker],
    /// Who says each line.
    pub(super) order: &'a [usize],
    /// The owner is missed.
    pub(super) is_owner_missed: bool,
    pub(super) has_conflict: bool,
    pub(super) friendship: Option<&'a Friendship>,
    /// The bond between two participants.
    pub(super) affinity: &'a dyn Fn(usize, usize) -> f64,
    /// Whether two participants recently talked about the same topic.
    pub(super) has_discussed_topic: &'a dyn Fn(usize, usize) -> bool,
}

impl ConversationScript<'_> {
    pub(super) fn cues(&self, roll: &mut Roll) -> Vec<Cue> {
        let mut cues: Vec<Cue> = Vec::with_capacity(self.order.len());
        for speaker in self.order {
            cues.push(self.cue(*speaker, &cues, roll));
        }
        cues
    }

    /// Chooses the cue of the line that follows the `earlier` ones.
    fn cue(&self, speaker: usize, earlier: &[Cue], roll: &mut Roll) -> Cue {
        let line_index = earlier.len();
        let next_speaker = self.order.get(line_index + 1).copied();
        let make_cue = |to, act, tone| Cue {
            speaker,
            to,
            act,
            tone,
        };
        let own_tone = tone(self.speakers[speaker].side);
        // The first line has nothing to respond to, so it opens the conversation.
        let Some(previous) = earlier.last() else {
            let act = if self.is_owner_missed {
                SpeechAct::Missing
            } else {
                SpeechAct::Opening
            };
            return make_cue(next_speaker.unwrap_or(speaker), act, own_tone);
        };

        let to = previous.speaker;
        // Without a next speaker, this is the last line.
        let Some(next_speaker) = next_speaker else {
            let tone = if self.has_conflict {
                Mood::Unhappy
            } else {
                Mood::Happy
            };
            return make_cue(to, SpeechAct::Closing, tone);
        };

        if previous.act == SpeechAct::Question {
            return make_cue(to, SpeechAct::Answer, own_tone);
        }
        let was_repeat_mentioned = earlier.iter().any(|cue| cue.act == SpeechAct::Again);
        if !was_repeat_mentioned && (self.has_discussed_topic)(speaker, to) {
            return make_cue(to, SpeechAct::Again, own_tone);
        }
        // Only somebody who has already spoken mentions a bond or asks a question.
        if earlier.iter().any(|cue| cue.speaker == speaker) {
            if let Some(act) = self.roll_bond_remark(speaker, to, roll) {
                return make_cue(to, act, own_tone);
            }
            // A question needs space for its answer before the closing line.
            if line_index + 2 < self.order.len()
                && !has_explained(next_speaker, earlier)
                && self.roll_asks_back(speaker, roll)
            {
                return make_cue(next_speaker, SpeechAct::Question, own_tone);
            }
        }

        // Otherwise the speaker reacts to the previous one, unless that reaction would read badly after the earlier
        // lines.
        let reaction = self.reaction(speaker, to);
        let act = if follows_well(reaction, earlier) {
            reaction
        } else {
            SpeechAct::Answer
        };
        make_cue(to, act, own_tone)
    }

    /// How a speaker reacts to another participant's opinion.
    fn reaction(&self, speaker: usize, to: usize) -> SpeechAct {
        let own = self.speakers[speaker].side;
        let other = self.speakers[to].side;
        match (own, other) {
            (Side::Neutral, _) => SpeechAct::Neutral,
            (own, other) if own == other => SpeechAct::Agree,
            (own, other) if own.opposes(other) => SpeechAct::Disagree,
            _ => SpeechAct::Answer,
        }
    }

    /// Rolls whether the speaker remarks on being a friend or a rival of `to`. `None` if the two are neither.
    fn roll_bond_remark(&self, speaker: usize, to: usize, roll: &mut Roll) -> Option<SpeechAct> {
        let friendship = self.friendship?;
        let are_friends = friendship.are_friends((self.affinity)(speaker, to))?;
        if !roll.chance(friendship.mention) {
            return None;
        }
        Some(if are_friends {
            SpeechAct::Friend
        } else {
            SpeechAct::Rival
        })
    }

    fn roll_asks_back(&self, speaker: usize, roll: &mut Roll) -> bool {
        let extraversion = self.speakers[speaker].extraversion;
        roll.chance(ASK_CHANCE_MIN + ASK_CHANCE_OF_EXTRAVERSION * extraversion)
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
