//! Tells a model the facts and values that its character has in mind.

use super::data::{self, SpeakerNames};
use crate::tokens::estimate;
use parlor_world::Prompt;
use parlor_world::prompt::{PromptFact, PromptFactKind, PromptPlot};

/// The lists in which facts stand, in the order of the prompt.
/// What the speaker has known from the start.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FactSection {
    Known,
    Hearsay,
    /// Secrets that the speaker keeps.
    Kept,
    /// Secrets that the speaker admits if asked.
    Admissible,
    Events,
}

const VALUES_HEADING: &str = "The game's values in your dealings with";
const BARRED_HEADING: &str = "You can't do these now.";
const HIDING_RULE: &str =
    "There is something else that you hide. If you are pressed, evade, and make nothing up.";

const HEADINGS: [(FactSection, &str); 5] = [
    (FactSection::Known, "What you know:"),
    (FactSection::Hearsay, "What you have only been told:"),
    (
        FactSection::Kept,
        "Your secrets. Keep them, unless you have a strong reason to tell:",
    ),
    (
        FactSection::Admissible,
        "Secrets that you admit if you are asked about them, whatever you have claimed:",
    ),
    (
        FactSection::Events,
        "What has happened, in its order. Later events count more:",
    ),
];

impl FactSection {
    fn of(fact: &PromptFact) -> Self {
        match fact.kind {
            PromptFactKind::Witnessed if fact.at.is_none() => Self::Known,
            PromptFactKind::Hearsay => Self::Hearsay,
            PromptFactKind::KeptSecret => Self::Kept,
            PromptFactKind::Admissible => Self::Admissible,
            PromptFactKind::Witnessed | PromptFactKind::HappenedHere | PromptFactKind::OwnDeed => {
                Self::Events
            }
        }
    }
}

/// The words with which the rows about facts and values begin.
pub(super) fn headings(plot: &PromptPlot) -> impl Iterator<Item = String> {
    HEADINGS
        .iter()
        .map(|(_, heading)| *heading)
        .chain([VALUES_HEADING, BARRED_HEADING, HIDING_RULE])
        .map(str::to_owned)
        .chain(plot.values.all.keys().map(|name| format!("{name} =")))
}

/// What other parts of the prompt contain already, so that the rows of facts needn't repeat it.
#[derive(Default)]
pub(super) struct FactsElsewhere<'a> {
    pub(super) narration: Vec<&'a String>,
    /// True if the prompt has the [`standing_rows`].
    pub(super) has_standing: bool,
}

/// True for a fact that the speaker has from the start, whatever is said.
fn is_standing(fact: &PromptFact) -> bool {
    fact.at.is_none()
        && matches!(
            fact.kind,
            PromptFactKind::Witnessed | PromptFactKind::KeptSecret
        )
}

/// Formats the facts that are the same for every line, in a fixed order. Empty unless all of them fit into `tokens_max`,
/// because a selection would depend on the line.
pub(super) fn standing_rows(
    prompt: &Prompt,
    names: &SpeakerNames,
    tokens_max: usize,
) -> Vec<String> {
    let Some(plot) = prompt.plot.as_ref().filter(|plot| plot.has_all_authored) else {
        return Vec::new();
    };
    let mut facts: Vec<_> = plot.facts.iter().filter(|fact| is_standing(fact)).collect();
    if facts.iter().map(|fact| fact_tokens(fact)).sum::<usize>() > tokens_max {
        return Vec::new();
    }

    facts.sort_by_key(|fact| &fact.text);
    let mut rows = under_headings(&facts, |fact| {
        format!("- {}", data::quoted(&fact.text, names))
    });
    rows.extend(plot.omits_secrets.then(|| HIDING_RULE.to_owned()));
    rows
}

/// The tokens of a fact as a row of a list, with its dash and line break.
fn fact_tokens(fact: &PromptFact) -> usize {
    estimate(&fact.text) + 2
}

fn under_headings(facts: &[&PromptFact], row: impl Fn(&PromptFact) -> String) -> Vec<String> {
    let mut rows = Vec::new();
    for (list, heading) in HEADINGS {
        let mut in_list = facts
            .iter()
            .filter(|fact| FactSection::of(fact) == list)
            .peekable();
        if in_list.peek().is_some() {
            rows.push(heading.to_owned());
        }
        rows.extend(in_list.map(|fact| row(fact)));
    }
    rows
}

/// The prompt's rows about the plot: the facts that fit into `tokens_max`, the player's values, and what the speaker is
/// to tell or how to react. `elsewhere` says what other parts of the prompt hold already.
pub(super) fn rows(
    prompt: &Prompt,
    names: &SpeakerNames,
    elsewhere: &FactsElsewhere<'_>,
    tokens_max: usize,
) -> Vec<String> {
    let Some(plot) = &prompt.plot else {
        return Vec::new();
    };

    let facts = fitting_facts(plot, elsewhere, tokens_max);

    // An event is pointed out as the answer only if it is the latest, because a later event may have overtaken it.
    let latest_at = facts.last().and_then(|fact| fact.at);
    let mut rows = under_headings(&facts, |fact| {
        let text = data::quoted(&fact.text, names);
        if fact.kind == PromptFactKind::OwnDeed {
            format!("- You called the action {text}")
        } else if fact.is_asked && (fact.at.is_none() || fact.at == latest_at) {
            format!("- {text} (If this is what you are asked, say it, with its details.)")
        } else {
            format!("- {text}")
        }
    });
    rows.extend(value_rows(plot, names));

    if plot.omits_secrets && !elsewhere.has_standing {
        rows.push(HIDING_RULE.to_owned());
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

/// Chooses as many facts as fit into `tokens_max`, with events in their order. The first fact always fits. A standing
/// fact that is in the prompt already is repeated only if the line asks about it.
fn fitting_facts<'p>(
    plot: &'p PromptPlot,
    elsewhere: &FactsElsewhere<'_>,
    tokens_max: usize,
) -> Vec<&'p PromptFact> {
    let mut facts = Vec::new();
    let mut tokens = 0;
    for fact in &plot.facts {
        if !fact.is_asked && elsewhere.has_standing && is_standing(fact) {
            continue;
        }
        let is_first = tokens == 0;
        tokens += fact_tokens(fact);
        if !is_first && tokens > tokens_max {
            break;
        }
        facts.push(fact);
    }
    facts.sort_by_key(|fact| fact.at);

    // An event is left out if the prompt has it as narration already. It stays if it is asked about, or if it follows
    // an action of the speaker's, because it may then say what has come of that action.
    let first_deed_at = facts
        .iter()
        .find(|fact| fact.kind == PromptFactKind::OwnDeed)
        .and_then(|deed| deed.at);
    facts.retain(|fact| {
        fact.kind != PromptFactKind::HappenedHere
            || fact.is_asked
            || !elsewhere.narration.contains(&&fact.text)
            || first_deed_at.is_some_and(|at| fact.at >= Some(at))
    });
    facts
}

/// The values in one line, and why each action that they forbid isn't offered.
fn value_rows(plot: &PromptPlot, names: &SpeakerNames) -> Vec<String> {
    let values = &plot.values;
    let mut rows = Vec::new();
    if !values.known.is_empty()
        && let Some(player) = &values.player
    {
        // A value may describe the player, a character or a shop, so the row names no owner.
        let player = data::name(player);
        let known: Vec<_> = values
            .known
            .iter()
            .map(|(name, value)| format!("{name} = {value}"))
            .collect();
        rows.push(format!(
            "{VALUES_HEADING} {player} are now, whatever has been said: {}.",
            known.join(", ")
        ));
    }

    if !plot.barred_actions.is_empty() {
        rows.push(format!("{BARRED_HEADING} If you are asked to, refuse:"));
    }
    for (action, broken_rule) in &plot.barred_actions {
        let description = data::quoted(&action.description, names);
        rows.push(format!(
            "- {description} ({}: {})",
            action.name,
            values.explain(broken_rule)
        ));
    }
    rows
}
