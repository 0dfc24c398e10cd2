//! Who has a quarrel with whom, derived from the lines that characters have said to each other.
//!
//! Whoever is wronged holds a grudge: the addressee of an insult, or the speaker of an accusation. An apology by either of
//! the two ends their quarrel. Both have heard these lines, so a character's quarrels hold nothing that it has not
//! witnessed.

use crate::treatment::{Conduct, Treatment};
use chrono::{DateTime, Utc};
use parlor_model::conversations::quarrel::{Grudge, Quarrel, QuarrelTurn};
use parlor_model::{
    ConversationId, ConversationKind, Message, MessageId, MessageKind, Name, QuarrelEffect,
};
use parlor_world::Prompt;
use std::sync::Arc;

/// With more quarrels than this, the one that changed longest ago is forgotten.
const QUARRELS_MAX: usize = 256;

/// What a line that has just been said does to a quarrel. For a line generated from a `prompt`, that is the quarrel
/// turn which the dice chose for the prompt. Only text that a program or an author has supplied is analyzed.
pub(crate) fn effect_of(message: &Message, prompt: Option<&Prompt>) -> QuarrelEffect {
    let Some(prompt) = prompt else {
        return effect_of_words(message);
    };
    match prompt.quarrels.turn {
        Some(QuarrelTurn::Start) => QuarrelEffect::Accusation,
        Some(QuarrelTurn::Apologise) => QuarrelEffect::Apology,
        _ => QuarrelEffect::Neutral,
    }
}

fn effect_of_words(message: &Message) -> QuarrelEffect {
    let conduct = Conduct::of_line(message);
    if conduct.is_apology {
        QuarrelEffect::Apology
    } else if conduct.treatment == Some(Treatment::Hostile) {
        QuarrelEffect::Insult
    } else {
        QuarrelEffect::Neutral
    }
}

/// A line that begins, continues or ends a quarrel.
#[derive(Debug, Clone)]
pub struct QuarrelLine {
    message: Arc<Message>,
    addressee: Name,
    effect: QuarrelEffect,
}

impl QuarrelLine {
    /// `None` unless one character insults, accuses or apologises to one other.
    pub fn of(message: &Arc<Message>) -> Option<Self> {
        let is_between_two = matches!(
            message.conversation_kind,
            ConversationKind::Duet | ConversationKind::Side
        );
        let [addressee] = message.to.as_slice() else {
            return None;
        };
        if !is_between_two || message.kind != MessageKind::Line {
            return None;
        }

        // If the line was stored without its effect, the effect is derived from its words.
        let effect = message.quarrel.unwrap_or_else(|| effect_of_words(message));
        if effect == QuarrelEffect::Neutral {
            return None;
        }
        Some(Self {
            message: message.clone(),
            addressee: addressee.clone(),
            effect,
        })
    }

    /// The grudge that the line would begin.
    fn into_grudge(self) -> Grudge {
        let speaker = self.message.from.clone();
        let (holder, offender) = match self.effect {
            QuarrelEffect::Accusation => (speaker, self.addressee),
            _ => (self.addressee, speaker),
        };
        Grudge {
            holder,
            offender,
            cause: self.message.clone(),
            latest: self.message,
        }
    }
}

/// The quarrels that a character has at the time of a step.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct SceneQuarrels {
    /// The grudges that the character holds or has caused, the latest quarrel first.
    pub grudges: Vec<Grudge>,
    /// The line of the scene's conversation that ended a quarrel, if there is one.
    pub apology: Option<MessageId>,
}

/// The latest quarrel of each pair of characters in a world, in the order in which they last changed.
#[derive(Debug, Clone, Default)]
pub struct QuarrelBook(Vec<Quarrel>);

impl QuarrelBook {
    /// Records a line. It is ignored unless it is newer than all the recorded lines of its pair, so recording a line
    /// twice is harmless.
    pub fn record(&mut self, line: QuarrelLine) {
        let speaker = &line.message.from;
        let previous_index = self.0.iter().position(|quarrel| {
            quarrel
                .grudges
                .iter()
                .any(|grudge| grudge.involves(speaker) && grudge.involves(&line.addressee))
        });
        let previous = previous_index.map(|index| &self.0[index]);
        let is_open = previous.is_some_and(|quarrel| quarrel.apology.is_none());
        let is_newer = previous.is_none_or(|quarrel| is_after(&line.message, quarrel));
        let is_apology = line.effect == QuarrelEffect::Apology;
        // An apology has no effect unless there is an open quarrel to end.
        if !is_newer || (is_apology && !is_open) {
            return;
        }

        // The pair's quarrel is taken out and appended again, so the book stays in the order of the latest change. The
        // grudges of a quarrel that has ended are not carried over.
        let mut grudges = match previous_index.map(|index| self.0.remove(index)) {
            Some(quarrel) if is_open => quarrel.grudges,
            _ => Vec::new(),
        };
        let mut apology = None;
        if is_apology {
            apology = Some(line.message);
        } else {
            let new_grudge = line.into_grudge();
            match grudges
                .iter_mut()
                .find(|grudge| grudge.holder == new_grudge.holder)
            {
                Some(existing_grudge) => existing_grudge.latest = new_grudge.latest,
                None => grudges.push(new_grudge),
            }
        }

        if self.0.len() == QUARRELS_MAX {
            self.0.remove(0);
        }
        self.0.push(Quarrel { grudges, apology });
    }

    /// The quarrels with the grudges that are not older than `since`, the latest first.
    pub fn all(&self, since: DateTime<Utc>) -> Vec<Quarrel> {
        let mut quarrels: Vec<_> = self.0.iter().rev().cloned().collect();
        quarrels.retain_mut(|quarrel| {
            let grudges = &mut quarrel.grudges;
            grudges.retain(|grudge| grudge.latest.created_at >= since);
            !grudges.is_empty()
        });
        quarrels
    }

    /// The quarrels of `name`, who is in the conversation `here`. Grudges older than `since` are forgotten.
    pub fn of(&self, name: &str, here: ConversationId, since: DateTime<Utc>) -> SceneQuarrels {
        let mut scene_quarrels = SceneQuarrels::default();
        for quarrel in self.0.iter().rev() {
            let mut grudges = quarrel
                .grudges
                .iter()
                .filter(|grudge| grudge.involves(name) && grudge.latest.created_at >= since);
            match &quarrel.apology {
                None => scene_quarrels.grudges.extend(grudges.cloned()),
                // A quarrel that has ended matters only in the conversation in which the apology was made.
                Some(apology) if apology.conversation_id == here && grudges.next().is_some() => {
                    scene_quarrels.apology = Some(apology.id);
                }
                Some(_) => {}
            }
        }
        scene_quarrels
    }
}

/// True if a line was said after all the lines of a quarrel. Within a conversation, lines can have the same time.
fn is_after(line: &Message, quarrel: &Quarrel) -> bool {
    quarrel
        .grudges
        .iter()
        .map(|grudge| &grudge.latest)
        .chain(&quarrel.apology)
        .all(|recorded| (recorded.created_at, recorded.order) < (line.created_at, line.order))
}
