//! Help for people who speak of killing or harming themselves: a paragraph follows the character's answer, and they
//! always get an answer.

use parlor_model::crisis::SHOWN_AGAIN_AFTER;
use parlor_model::{Crisis, Dice, World};
use parlor_ports::completion::{CharacterAnswer, CompletionError, HistoryLine, HistorySpeaker};
use uuid::Uuid;

/// The separator between the character's words and the paragraph.
const SEPARATOR: &str = "\n\n";

/// The crisis help that accompanies the answer to one request.
#[derive(Debug, Clone, Default)]
pub(super) struct Help {
    crisis: Crisis,
    /// What is appended to the character's words; `None` if it isn't needed or was shown recently.
    pub(super) paragraph: Option<String>,
}

impl Help {
    /// Checks the history for a crisis. Help paragraphs appended to earlier answers are removed from `lines`,
    /// because they are not the character's words.
    pub(super) fn of(world: &World, lines: &mut [HistoryLine]) -> Self {
        let Some(help) = &world.crisis else {
            return Self::default();
        };
        let mut shown_before = None;
        for (back, line) in lines.iter_mut().rev().enumerate() {
            if line.by == HistorySpeaker::Character
                && let Some(words) = help.words_before_help(&line.text)
            {
                line.text.truncate(words);
                shown_before.get_or_insert(back);
            }
        }
        let said = lines.iter().rev();
        let crisis = help.look_back(said.map(|l| (l.by != HistorySpeaker::Character, &*l.text)));
        let is_due = shown_before.is_none_or(|back| back >= SHOWN_AGAIN_AFTER as usize);
        let paragraph = match &crisis {
            Crisis::Spoken(language) if is_due => Some(format!("{SEPARATOR}{}", language.help)),
            _ => None,
        };
        Self { crisis, paragraph }
    }

    /// A fallback answer for when no dialect can speak, so that somebody who needs help never gets just an error.
    pub(super) fn answer_for(&self, error: &CompletionError, id: Uuid) -> Option<CharacterAnswer> {
        let is_known = !matches!(error, CompletionError::UnknownCharacter(..));
        let text = is_known.then(|| self.crisis.answer(&[], &Dice::new(0, id)))??;
        Some(CharacterAnswer {
            text: text.to_owned(),
            fallback: true,
            ..CharacterAnswer::default()
        })
    }
}
