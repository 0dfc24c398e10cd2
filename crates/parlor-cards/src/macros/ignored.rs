//! Finds the macros that don't have the effect that their author expects.

use super::meaning::Macro;
use super::syntax::MacroText;
use std::collections::BTreeSet;

/// How many names of each kind are collected. The warning says so if there are more.
const NAMES_MAX: usize = 200;

#[derive(Default)]
pub(crate) struct IgnoredMacros {
    unknown: BTreeSet<String>,
    unknown_in_conditions: BTreeSet<String>,
    unsupported: BTreeSet<String>,
    has_variables: bool,
}

impl IgnoredMacros {
    /// One sentence for each kind of such macros in these texts.
    pub(crate) fn warnings<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<String> {
        let mut ignored = Self::default();
        for text in texts.filter(|text| text.contains("{{")) {
            ignored.look_at(&MacroText::of(text));
        }

        let variables =
            "variables last for one prompt: their values are not kept from one answer to the next";
        [
            warning(
                "unknown macros, which are left as written",
                &ignored.unknown,
            ),
            warning(
                "unknown macros in conditions, which make those conditions false",
                &ignored.unknown_in_conditions,
            ),
            warning(
                "unsupported macros, which are replaced by nothing",
                &ignored.unsupported,
            ),
            ignored.has_variables.then(|| variables.to_owned()),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    /// Records the unknown and unsupported macros of a text, and whether it uses variables. Comments are skipped.
    fn look_at(&mut self, source: &MacroText<'_>) {
        let mut condition_end = 0;
        source.for_each_macro(|tag, meaning| {
            let written = source.get(&tag.inner);
            let name = &written[..usize::from(tag.keeps_space) + tag.name.len()];
            match meaning {
                None if tag.span.start < condition_end => {
                    add(&mut self.unknown_in_conditions, name)
                }
                None => add(&mut self.unknown, name),
                Some(Macro::Unsupported) => add(&mut self.unsupported, name),
                Some(Macro::Variable(_)) => self.has_variables = true,
                Some(Macro::If { condition, .. }) => {
                    condition_end = condition_end.max(condition.end);
                    self.has_variables |= source
                        .get(&condition)
                        .trim_start_matches(['!', ' '])
                        .starts_with(['.', '$']);
                }
                Some(_) => {}
            }
        });
    }
}

fn add(names: &mut BTreeSet<String>, name: &str) {
    // One name more than the limit is kept, so that the warning can say that there are more.
    if names.len() <= NAMES_MAX && !name.is_empty() {
        names.insert(name.replace(char::is_control, " "));
    }
}

fn warning(what: &str, names: &BTreeSet<String>) -> Option<String> {
    let mut listed: Vec<_> = names
        .iter()
        .take(NAMES_MAX)
        .map(|name| format!("{{{{{name}}}}}"))
        .collect();
    if names.len() > NAMES_MAX {
        listed.push(format!("and more than these {NAMES_MAX}"));
    }
    (!listed.is_empty()).then(|| format!("{what}: {}", listed.join(", ")))
}
