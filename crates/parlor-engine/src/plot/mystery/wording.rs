//! Puts a suspect's reaction into words that they haven't used yet.

use super::SuspectReaction;
use crate::plot::FactMind;
use parlor_world::Prompt;
use parlor_world::plot::ReactionKind;
use parlor_world::prompt::PromptReaction;

impl SuspectReaction<'_> {
    /// Returns the reaction for the prompt, and what a script says. The words are `None` if the script is to take them
    /// from the world's answers.
    pub(in crate::plot) fn in_prompt(
        &self,
        mind: FactMind<'_>,
        prompt: &Prompt,
    ) -> (PromptReaction, Option<String>) {
        // The author's reply is used once. After that, the suspect has nothing new to say.
        let reply = self.reply.filter(|reply| times_said(reply, prompt) == 0);
        let kind = match self.reply {
            Some(_) if reply.is_none() => ReactionKind::NothingNew,
            _ => self.kind,
        };
        let world_answers_key = match reply {
            Some(_) => None,
            None => answers_for(kind, mind),
        };

        // The least used default is chosen. Each suspect starts at another position in the list, so that they don't all
        // say the same in one room.
        let defaults = kind.defaults();
        let start = mind
            .world
            .public_cast()
            .position(|character| character.slug == mind.character.slug)
            .unwrap_or(0);
        let default_words = defaults
            .iter()
            .copied()
            .cycle()
            .skip(start)
            .take(defaults.len())
            .min_by_key(|words| times_said(words, prompt));

        let words = match world_answers_key {
            Some(_) => None,
            None => reply.or(default_words),
        };
        let reaction = PromptReaction {
            kind,
            reply: reply.map(str::to_owned),
            answers: world_answers_key,
            other: self.other.map(|other| other.name.to_string()),
        };
        (reaction, words.map(str::to_owned))
    }
}

/// How many of the prompt's lines contain these words.
fn times_said(words: &str, prompt: &Prompt) -> usize {
    prompt
        .memory
        .iter()
        .filter(|line| line.text.contains(words))
        .count()
}

/// The key under which the world has answers of the suspect for this reaction.
fn answers_for(kind: ReactionKind, mind: FactMind<'_>) -> Option<&'static str> {
    let answers = &mind.world.visiting.answers;
    let fallback = (kind == ReactionKind::StandingLie).then_some(ReactionKind::OwnNote);
    std::iter::once(kind)
        .chain(fallback)
        .map(ReactionKind::key)
        .find(|key| {
            answers
                .by_character
                .get(&mind.character.slug)
                .into_iter()
                .chain([&answers.everybody])
                .any(|table| !table.answers_to(key).is_empty())
        })
}
