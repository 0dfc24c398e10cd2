//! Sorts the text of a prompt by where it comes from, for people who inspect it.

use super::ChatLayout;
use crate::model::TurnRole;
use crate::prompt::{PromptLimits, authored};
use crate::tokens::estimate;
use parlor_cards::lore::LorePlace;
use parlor_world::Prompt;
use parlor_world::prompt::{PromptOutline, PromptPart, PromptPartKind};
use std::collections::BTreeMap;

impl<'a> ChatLayout<'a> {
    /// Returns the prompt's text grouped by kind, and the kinds that had to be shortened to fit.
    pub(crate) fn outline(prompt: &'a Prompt, limits: &'a PromptLimits) -> PromptOutline {
        // Building consumes a layout, so one is built for its report and another is read for its texts.
        let report = Self::new(prompt, limits).build().report;
        let mut layout = Self::new(prompt, limits);
        let recap = &layout.chat.memories.recap;
        let is_shortened_by_kind = [
            (PromptPartKind::Character, report.persona_cut),
            (
                PromptPartKind::Story,
                recap.has_gap || estimate(&recap.text) > layout.recap_tokens(),
            ),
            (PromptPartKind::Personas, layout.personas().is_cut),
            (PromptPartKind::Examples, report.examples_dropped > 0),
            (
                PromptPartKind::Conversation,
                report.memory_dropped > 0 || report.heard_cut,
            ),
            (
                PromptPartKind::Lore,
                report.lore_dropped > 0 || report.lore_cut,
            ),
        ];

        let mut by_kind: BTreeMap<_, Vec<String>> = BTreeMap::new();
        for (kind, text) in layout.all_parts(report.memory_dropped) {
            if !text.trim().is_empty() {
                by_kind
                    .entry(kind)
                    .or_default()
                    .push(text.trim().to_owned());
            }
        }
        let shortened: Vec<_> = is_shortened_by_kind
            .into_iter()
            .filter(|(_, is_shortened)| *is_shortened)
            .map(|(kind, _)| kind)
            .collect();
        // A kind that was dropped entirely is still listed, with an empty text.
        for kind in &shortened {
            by_kind.entry(*kind).or_default();
        }

        let parts = by_kind
            .into_iter()
            .map(|(kind, texts)| {
                let text = texts.join("\n");
                let tokens = estimate(&text);
                PromptPart { kind, text, tokens }
            })
            .collect();
        PromptOutline {
            parts,
            tokens: report.tokens,
            tokens_max: limits.context_tokens_max as usize,
            shortened,
        }
    }

    /// All texts of a prompt whose history begins at the index `first_line`, each with its kind. This empties
    /// `moving_lore`.
    fn all_parts(&mut self, first_line: usize) -> Vec<(PromptPartKind, String)> {
        let memories = self.memories();
        let mut parts = self.standing_parts();
        parts.push((
            PromptPartKind::Memories,
            memories.standing + &memories.summary,
        ));
        parts.push((PromptPartKind::Recollections, memories.conversations));
        parts.push((PromptPartKind::Story, self.recap()));
        parts.extend(self.note_parts(memories.changing));

        // These are the turns of the real prompt, with its lore.
        let (sent_turns, _) = self.history(first_line);

        // Lore between the lines belongs to the card, so it is taken out before the conversation is written.
        for lore in std::mem::take(&mut self.moving_lore) {
            if matches!(lore.place, LorePlace::Depth(_)) {
                parts.push((
                    PromptPartKind::Lore,
                    authored::text(self.prompt, &lore.text),
                ));
            }
        }

        let (mut turns, _) = self.history(first_line);

        // Without the lore, the history may get an opening turn before its greeting that the real prompt doesn't have.
        let begins_with_unsent_filler = turns.first().is_some_and(|turn| {
            turn.name.is_none()
                && !sent_turns
                    .iter()
                    .any(|sent_turn| sent_turn.text.contains(&turn.text))
        });
        if begins_with_unsent_filler {
            turns.remove(0);
        }

        for turn in turns {
            let row = match turn.role {
                TurnRole::User => format!("[user] {}", turn.text),
                TurnRole::Assistant => format!("[assistant] {}", turn.text),
            };
            parts.push((PromptPartKind::Conversation, row));
        }
        parts
    }
}
