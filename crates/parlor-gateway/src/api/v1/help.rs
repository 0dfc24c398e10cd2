//! Help for people who speak of a danger: a paragraph follows the character's answer, and they
//! always get an answer.

use super::messages::SentTalk;
use crate::problem::Problem;
use parlor_model::client::{InterludeContent, ReplyForm};
use parlor_model::shown_help::ShownHelp;
use parlor_model::{Crisis, Dice, World};
use parlor_ports::completion::{CharacterAnswer, CompletionError, HistorySpeaker};
use uuid::Uuid;

/// The separator between the character's words and the paragraph.
const SEPARATOR: &str = "\n\n";

/// The crisis help that accompanies the answer to one request.
#[derive(Debug, Clone, Default)]
pub(super) struct Help {
    crisis: Crisis,
    /// Where to get help; `None` if it isn't needed.
    pub(super) paragraph: Option<String>,
    /// The answer is JSON, which nothing may follow.
    is_apart: bool,
}

impl Help {
    /// Checks the history for a crisis. Help paragraphs appended to earlier answers are removed from `talk`,
    /// because they are not the character's words.
    pub(super) fn of(world: &World, talk: &mut SentTalk, form: &ReplyForm) -> Self {
        let Some(help) = &world.crisis else {
            return Self::default();
        };
        for line in &mut talk.lines {
            if line.by == HistorySpeaker::Character
                && let Some(words) = help.words_before_help(&line.text)
            {
                line.text.truncate(words);
            }
        }
        for interlude in &mut talk.interludes {
            if let InterludeContent::ToolRound { text, .. } = &mut interlude.content
                && let Some(words) = help.words_before_help(text)
            {
                text.truncate(words);
            }
        }
        let said = talk.lines.iter().rev();
        let crisis = help.look_back(said.map(|l| (l.by != HistorySpeaker::Character, &*l.text)));
        Self {
            paragraph: ShownHelp::with_answer(&crisis).map(|help| help.text),
            crisis,
            is_apart: form.json.is_some(),
        }
    }

    /// Takes the help that a model has raised, unless the phrases have found some already.
    pub(super) fn note_answer(&mut self, answer: &CharacterAnswer) {
        if self.paragraph.is_none() {
            self.paragraph.clone_from(&answer.help);
        }
    }

    /// What is appended to `words`; may be empty.
    pub(super) fn after(&self, words: &str) -> String {
        match self.paragraph.as_ref().filter(|_| !self.is_apart) {
            None => String::new(),
            Some(paragraph) if words.is_empty() => paragraph.clone(),
            Some(paragraph) => format!("{SEPARATOR}{paragraph}"),
        }
    }

    /// The paragraph, if it can't be appended.
    pub(super) fn apart(&self) -> Option<&str> {
        self.paragraph.as_deref().filter(|_| self.is_apart)
    }

    /// A fallback answer for when no dialect can speak, so that somebody who needs help never gets just an error.
    pub(super) fn answer_for(&self, error: &CompletionError, id: Uuid) -> Option<CharacterAnswer> {
        if self.is_apart || matches!(error, CompletionError::UnknownCharacter(..)) {
            return None;
        }
        Some(CharacterAnswer {
            text: self.crisis.answer(&[], &Dice::new(0, id))?.to_owned(),
            fallback: true,
            ..CharacterAnswer::default()
        })
    }

    /// No gentle line can stand in for JSON, so the error itself says where to get help.
    pub(super) fn added_to(&self, problem: Problem) -> Problem {
        match self.apart() {
            Some(paragraph) => problem.with("crisis_help", paragraph),
            None => problem,
        }
    }
}
