//! The cue `grief`. Between characters its words turn it on, like any other cue. What is painful for a person is
//! decided for all dialects and for gossip alike ([`parlor_crisis::CrisisHelp::pain`]).

use super::Grammar;
use super::entrance::Occasion;
use super::parse::SymbolId;
use super::words::LineAnalysis;
use crate::phrases::heard;
use parlor_crisis::{CrisisHelp, Tact};
use parlor_world::Prompt;

const GRIEF: &str = "grief";

impl Grammar {
    /// Where the answer to a person's painful line begins. `None` if the line is not painful, or if the grammar has
    /// no `reply:grief` or can't be taken to speak the person's language.
    pub(super) fn consolation(&self, prompt: &Prompt) -> Option<SymbolId> {
        let Tact::Consoling(language) = &prompt.tact else {
            return None;
        };
        if !language.is_default() && !self.has_words_of_grief(heard(prompt)?) {
            return None;
        }
        let slug = prompt.speaker.slug.as_str();
        self.entrances
            .of_cue(Occasion::Reply, self.cue(GRIEF)?, slug)
    }

    /// The cues in the line that is answered. A person whose phone "died" is not consoled.
    pub(super) fn cues_heard(&self, prompt: &Prompt) -> LineAnalysis {
        let mut found = heard(prompt)
            .map(|heard| self.cue_index.find(heard))
            .unwrap_or_default();
        if prompt.chat.is_some() && matches!(prompt.tact, Tact::Usual) {
            let grief = self.cue(GRIEF);
            found.cues.retain(|cue| Some(*cue) != grief);
        }
        found
    }

    /// True if the cue is on for the line that is answered.
    pub(crate) fn hears_grief(&self, prompt: &Prompt) -> bool {
        self.cue(GRIEF)
            .is_some_and(|grief| self.cues_heard(prompt).cues.contains(&grief))
    }

    /// True for a line of the prompt that is never brought up again.
    pub(super) fn is_about_grief(&self, prompt: &Prompt, line: &str) -> bool {
        self.has_words_of_grief(line)
            || (prompt.chat.is_some() && CrisisHelp::bundled().pain(line).is_some())
    }

    fn has_words_of_grief(&self, line: &str) -> bool {
        self.cue(GRIEF)
            .is_some_and(|grief| self.cue_index.find(line).cues.contains(&grief))
    }
}
