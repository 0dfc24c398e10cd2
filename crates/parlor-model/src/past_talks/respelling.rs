//! Finds the words that an edit has only spelt differently.

use super::terms::folded_words;
use crate::words::is_dense;
use foldhash::{HashMap, HashSet};

/// A word of this many letters may have two slips, and a shorter word one.
const LONG_WORD_CHARS: usize = 7;
/// An edit that adds more words than this is a new text. Comparing each of them with each old word would take long.
const ADDED_WORDS_MAX: usize = 200;

/// The folded words of `before` that `after` has in another spelling, joined with a neighbour, or split in two. A changed
/// number is never a matter of spelling.
pub(super) fn respelt_words(before: &str, after: &str) -> HashSet<String> {
    let before = folded_words(before);
    let after = folded_words(after);
    let added = surplus(&after, &before);
    if added.len() > ADDED_WORDS_MAX {
        return HashSet::default();
    }

    let split: HashSet<_> = after.windows(2).map(<[String]>::concat).collect();
    let joined = before
        .windows(2)
        .filter(|pair| added.contains(&pair.concat()))
        .flatten();
    surplus(&before, &after)
        .into_iter()
        .filter(|old| split.contains(*old) || added.iter().any(|new| is_slip(old, new)))
        .chain(joined)
        .cloned()
        .collect()
}

/// The words that occur more often in `words` than in `others`.
fn surplus<'a>(words: &'a [String], others: &[String]) -> HashSet<&'a String> {
    let mut left: HashMap<&String, isize> = HashMap::default();
    for word in others {
        *left.entry(word).or_default() += 1;
    }

    let mut found = HashSet::default();
    for word in words {
        match left.get_mut(word) {
            Some(count) if *count > 0 => *count -= 1,
            _ => found.extend([word]),
        }
    }
    found
}

fn is_slip(old: &str, new: &str) -> bool {
    let is_spelt = !old.contains(|c: char| c.is_numeric() || is_dense(c));
    let slips_max = if old.chars().count() < LONG_WORD_CHARS {
        1
    } else {
        2
    };
    is_spelt && strsim::osa_distance(old, new) <= slips_max
}
