//! Tells a model the facts that its character has in mind.

use super::data::{self, SpeakerNames};
use crate::tokens::estimate;
use parlor_world::Prompt;
use parlor_world::prompt::{PromptFact, PromptFactKind};

const HEADINGS: [(PromptFactKind, &str); 6] = [
    (PromptFactKind::Witnessed, "What you know:"),
    (PromptFactKind::Hearsay, "What you have only been told:"),
    (
        PromptFactKind::Kept,
        "Your secrets. Keep them, unless you have a strong reason to tell:",
    ),
    (
        PromptFactKind::Admissible,
        "Secrets that you admit if you are asked about them, whatever you have claimed:",
    ),
    (
        PromptFactKind::HappenedHere,
        "What has happened during this talk, the latest first:",
    ),
    (
        PromptFactKind::OwnDeed,
        "The actions that you have already taken during this talk, the latest first:",
    ),
];

/// Formats as many facts as fit into `tokens_max`. The first fact is always included. `told` is the narration
/// that the prompt has elsewhere.
pub(super) fn rows(
    prompt: &Prompt,
    names: &SpeakerNames,
    told: &[&String],
    tokens_max: usize,
) -> Vec<String> {
    let Some(plot) = &prompt.plot else {
        return Vec::new();
    };

    let mut tokens = 0;
    let fits = |fact: &&PromptFact| {
        let is_first = tokens == 0;
        tokens += estimate(&fact.text) + 2;
        is_first || tokens <= tokens_max
    };
    let facts: Vec<_> = plot
        .facts
        .iter()
        .take_while(fits)
        .filter(|fact| {
            fact.kind != PromptFactKind::HappenedHere
                || fact.is_asked
                || !told.contains(&&fact.text)
        })
        .collect();

    let row = |fact: &&PromptFact| {
        let urge = if fact.is_asked {
            " (If this is what you are asked, say it, with its details.)"
        } else {
            ""
        };
        format!("- {}{urge}", data::quoted(&fact.text, names))
    };

    let mut rows = Vec::new();
    for (kind, heading) in HEADINGS {
        let mut of_kind = facts.iter().filter(|fact| fact.kind == kind).peekable();
        rows.extend(of_kind.peek().map(|_| heading.to_owned()));
        rows.extend(of_kind.map(row));
    }

    if plot.hides_more {
        rows.push("There is something else that you hide. If you are pressed, evade, and make nothing up.".to_owned());
    }
    if let Some(fact) = facts.iter().find(|fact| fact.is_asked && plot.owes_fact) {
        rows.push(format!(
            "Tell them this now, as yourself and with its details: \"{}\"",
            data::quoted(&fact.text, names)
        ));
    }
    if let Some(reaction) = &plot.reaction {
        rows.push(match &reaction.reply {
            Some(reply) => format!(
                "Answer to this effect, and add nothing: \"{}\"",
                data::quoted(reply, names)
            ),
            None => reaction.kind.instruction().to_owned(),
        });
    }
    if let Some(remark) = &plot.remark {
        rows.push(format!(
            "Gossip has reached you. Begin with a remark like: \"{}\"",
            data::quoted(remark, names)
        ));
    }
    rows
}
