//! Help for people who speak of a danger. A paragraph of help follows the character's answer, or is
//! sent ahead of a slow one, and such people always get an answer.

use super::messages::SentTalk;
use crate::problem::Problem;
use parlor_crisis::shown_help::ShownHelp;
use parlor_crisis::{Crisis, CrisisHelp};
use parlor_model::Dice;
use parlor_model::generation::client::{InterludeContent, ReplyForm};
use parlor_model::talks::care::SaidBy;
use parlor_services::completion::{CharacterAnswer, CompletionError, HistorySpeaker};
use parlor_world::World;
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
    is_json_answer: bool,
    /// The paragraph has been sent ahead of the answer.
    is_sent: bool,
}

impl Help {
    /// Checks the history for a crisis. Help paragraphs in earlier answers are removed from `talk`,
    /// because they are not the character's words.
    pub(super) fn of(world: &World, is_story: bool, talk: &mut SentTalk, form: &ReplyForm) -> Self {
        let Some(help) = &world.crisis else {
            return Self::default();
        };

        for line in &mut talk.lines {
            if line.by == HistorySpeaker::Character {
                remove_help(help, &mut line.text);
            }
        }
        for interlude in &mut talk.interludes {
            if let InterludeContent::ToolRound { text, .. } = &mut interlude.content {
                remove_help(help, text);
            }
        }

        let newest_first = talk.lines.iter().rev().map(|line| match line.by {
            HistorySpeaker::Person(_) => (SaidBy::Person, &*line.text),
            HistorySpeaker::Character => (SaidBy::Other, &*line.text),
        });
        let crisis = help.reading(is_story).look_back(newest_first);
        Self {
            paragraph: ShownHelp::with_answer(&crisis).map(|help| help.text),
            crisis,
            is_json_answer: form.json.is_some(),
            is_sent: false,
        }
    }

    /// Uses the help that a model's check has raised, unless the phrases have already found some.
    pub(super) fn note_answer(&mut self, answer: &CharacterAnswer) {
        if self.paragraph.is_none() {
            self.paragraph.clone_from(&answer.help);
        }
    }

    /// The paragraph, if it is still to be sent as part of the text.
    pub(super) fn due(&self) -> Option<&str> {
        let is_due = !self.is_json_answer && !self.is_sent;
        self.paragraph.as_deref().filter(|_| is_due)
    }

    /// Returns what to send ahead of the answer, which may be empty. The paragraph is then not appended.
    pub(super) fn send_ahead(&mut self) -> String {
        let ahead = self
            .due()
            .map(|paragraph| format!("{paragraph}{SEPARATOR}"));
        self.is_sent = ahead.is_some();
        ahead.unwrap_or_default()
    }

    /// What is appended to `words`; may be empty.
    pub(super) fn suffix_for(&self, words: &str) -> String {
        match self.due() {
            None => String::new(),
            // In some languages, the paragraph is also a script's answer to an emergency.
            Some(paragraph) if words == paragraph => String::new(),
            Some(paragraph) if words.is_empty() => paragraph.to_owned(),
            Some(paragraph) => format!("{SEPARATOR}{paragraph}"),
        }
    }

    /// The paragraph, if it can't be appended.
    pub(super) fn separate_paragraph(&self) -> Option<&str> {
        self.paragraph.as_deref().filter(|_| self.is_json_answer)
    }

    /// A fallback answer for when no dialect can speak, so that somebody who needs help never gets just an error.
    pub(super) fn fallback_answer(
        &self,
        error: &CompletionError,
        id: Uuid,
    ) -> Option<CharacterAnswer> {
        if self.is_json_answer || matches!(error, CompletionError::UnknownCharacter(..)) {
            return None;
        }
        Some(CharacterAnswer {
            text: self.crisis.answer(&[], &Dice::new(0, id))?.to_owned(),
            is_fallback: true,
            ..CharacterAnswer::default()
        })
    }

    /// Begins a refusal with the help, if there is any.
    pub(super) fn ahead_of(&self, refusal: Problem) -> Problem {
        match &self.paragraph {
            Some(paragraph) => {
                let detail = format!("{paragraph}{SEPARATOR}{}", refusal.detail());
                refusal
                    .with_detail(detail)
                    .with("crisis_help", paragraph.as_str())
            }
            None => refusal,
        }
    }

    /// Adds the help to an error in a request for JSON, because no gentle line can replace a JSON
    /// answer.
    pub(super) fn added_to(&self, problem: Problem) -> Problem {
        match self.separate_paragraph() {
            Some(paragraph) => problem.with("crisis_help", paragraph),
            None => problem,
        }
    }
}

/// Removes a help paragraph from the end or the beginning of an earlier answer.
fn remove_help(help: &CrisisHelp, answer: &mut String) {
    if let Some(words_len) = help.words_before_help(answer) {
        answer.truncate(words_len);
    } else if let Some(words) = help.words_after_help(answer) {
        *answer = words.to_owned();
    }
}
