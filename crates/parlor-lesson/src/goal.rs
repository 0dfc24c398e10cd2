//! A goal of a lesson, and how to detect that it is reached.

use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Goal {
    /// Describes what has happened when the goal is reached.
    pub(super) what: String,
    pub(super) hint: String,
    /// Where to look: a route of the lesson's server (with a slash in front), or a file in its folder.
    pub(super) look: String,
    /// Texts that must appear there, in this order.
    find: Vec<String>,
    /// Bounds on the number that follows those texts.
    at_least: Option<f64>,
    at_most: Option<f64>,
}

impl Goal {
    /// Whether the goal is reached, given the text `seen` at its `look` location.
    pub(super) fn is_met_by(&self, seen: &str) -> bool {
        let Some((first, others)) = self.find.split_first() else {
            return true;
        };
        seen.match_indices(first.as_str())
            .filter_map(|(start, _)| {
                let mut rest = &seen[start + first.len()..];
                for text in others {
                    rest = rest.split_once(text.as_str())?.1;
                }
                Some(rest)
            })
            .any(|rest| self.is_within_bounds(rest))
    }

    /// Whether the number at the start of `rest` is within the bounds. Without bounds, no number is needed.
    fn is_within_bounds(&self, rest: &str) -> bool {
        let number = rest
            .split(|c: char| !c.is_ascii_digit() && c != '.')
            .next()
            .and_then(|digits| digits.parse::<f64>().ok());
        let Some(number) = number else {
            return self.at_least.is_none() && self.at_most.is_none();
        };
        self.at_least.is_none_or(|min| number >= min)
            && self.at_most.is_none_or(|max| number <= max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_goal_is_met_by_any_number_that_follows_its_texts() {
        let goal: Goal = toml::from_str(
            "what = ''\nhint = ''\nlook = '/'\nfind = ['sloth', 'ready:']\nat_least = 7",
        )
        .unwrap();
        assert!(goal.is_met_by("ann ready:0, sloth x ready:2, sloth ready:7}"));
        assert!(
            !goal.is_met_by("ann ready:9, sloth ready:6") && !goal.is_met_by("sloth ready:many")
        );
    }
}
