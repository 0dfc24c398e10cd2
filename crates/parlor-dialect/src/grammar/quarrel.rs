//! The cues for quarrels. No words turn them on: the world's `[mechanics.grudges]` decides what a line is to do.

use super::Grammar;
use super::entrance::Occasion;
use super::parse::SymbolId;
use parlor_model::conversations::quarrel::QuarrelTurn;
use parlor_world::Prompt;

/// The cue for each turn of a quarrel.
pub(super) const QUARREL_CUES: [(&str, QuarrelTurn); 8] = [
    ("quarrel-start", QuarrelTurn::Start),
    ("grudge", QuarrelTurn::Reproach),
    ("quarrel-remind", QuarrelTurn::Remind),
    ("quarrel-sulk", QuarrelTurn::Sulk),
    ("quarrel-guilt", QuarrelTurn::Guilt),
    ("quarrel-apology", QuarrelTurn::Apologise),
    ("quarrel-forgive", QuarrelTurn::Forgive),
    ("quarrel-complain", QuarrelTurn::Complain),
];

impl Grammar {
    /// Where a line about a quarrel begins. `None` if the line is about none, or the grammar has no rules for it.
    pub(super) fn quarrel_entrance(
        &self,
        prompt: &Prompt,
        occasions: &[Occasion],
    ) -> Option<SymbolId> {
        let turn = prompt.quarrels.turn?;
        let (name, _) = QUARREL_CUES.iter().find(|(_, known)| *known == turn)?;
        let cue = self.cue(name)?;
        let slug = prompt.speaker.slug.as_str();
        occasions
            .iter()
            .find_map(|occasion| self.entrances.of_cue(*occasion, cue, slug))
    }
}
