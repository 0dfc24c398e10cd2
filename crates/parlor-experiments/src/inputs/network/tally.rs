//! Counts what was left out or assumed while a network was read, and words the notes about it.

use parlor_model::text::with_thousands_separators;

/// How often something happened, and the first time that it did.
#[derive(Debug, Default)]
pub(crate) struct Occurrences {
    count: usize,
    first: String,
}

impl Occurrences {
    pub(crate) fn add(&mut self, first: impl FnOnce() -> String) {
        if self.count == 0 {
            self.first = first();
        }
        self.count += 1;
    }

    pub(super) fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// A note of the form `subject (3, the first in line 7) outcome`, or `None` if it never happened.
    pub(crate) fn note(&self, subject: &str, outcome: &str) -> Option<String> {
        let count = with_thousands_separators(self.count);
        (self.count > 0).then(|| format!("{subject} ({count}, the first {}){outcome}", self.first))
    }
}

#[derive(Debug, Default)]
pub(crate) struct ReadingTally {
    pub(crate) self_follows: Occurrences,
    pub(super) duplicates: usize,
    pub(super) zero_weights: Occurrences,
    pub(super) negative_weights: Occurrences,
    pub(super) missing_weights: Occurrences,
    /// Missing weights in a list of all pairs.
    pub(super) unknown_pairs: Occurrences,
    /// Weights above zero, other than 1.
    pub(super) other_weights: Occurrences,
    pub(crate) missing_names: Occurrences,
    /// Names that look like missing values, but have a profile.
    pub(super) doubtful_names: Occurrences,
    pub(super) float_names: Occurrences,
    pub(super) negative_names: Occurrences,
    pub(super) lone_names: Occurrences,
    pub(super) wide_rows: Occurrences,
}

impl ReadingTally {
    /// Sorts the follows, and removes and counts the duplicates.
    pub(crate) fn deduplicate(&mut self, follows: &mut Vec<(u32, u32)>) {
        let count = follows.len();
        follows.sort_unstable();
        follows.dedup();
        self.duplicates += count - follows.len();
    }

    pub(crate) fn notes(&self) -> impl Iterator<Item = String> {
        let who = match self.self_follows.count {
            1 => "somebody follows themselves",
            _ => "some follow themselves",
        };
        let duplicates = with_thousands_separators(self.duplicates);
        [
            self.self_follows.note(who, ": left out"),
            (self.duplicates > 0)
                .then(|| format!("{duplicates} follows are duplicates, and count once")),
            self.zero_weights.note(
                "ties with a weight of 0",
                " are left out: write weights = false to keep them",
            ),
            self.negative_weights.note(
                "ties with a negative weight",
                " count as follows: take them out if they stand for dislike",
            ),
            self.missing_weights
                .note("ties without a weight", " count as follows"),
            self.unknown_pairs.note(
                "pairs without a weight",
                " are no ties, because the file lists nearly every pair",
            ),
            self.other_weights.note(
                "ties with a weight other than 1",
                " count like any other follow",
            ),
            self.missing_names.note(
                "missing values in place of a name",
                " make no tie: if one is an account, give it a profile of that name",
            ),
            self.doubtful_names.note(
                "names that look like missing values",
                " are read as accounts, because they have a profile: empty the cells that mean nobody",
            ),
            self.float_names
                .note("names written as floats", " are read as whole numbers"),
            self.negative_names.note(
                "negative numbers in place of a name",
                " are read as accounts: empty those cells if they are codes for nobody",
            ),
            self.lone_names
                .note("rows with one name", " add an account, but no tie"),
            self.wide_rows.note(
                "rows with more cells than the first",
                " are read only in part: check the separators, or write layout = \"lists\" if all cells are accounts",
            ),
        ]
        .into_iter()
        .flatten()
    }
}
