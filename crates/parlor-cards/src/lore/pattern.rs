//! Compiles the keys of a lorebook that are regular expressions, and measures what a search for one can cost.

use crate::limits::LORE_PATTERN_BYTES_MAX;
use regex_automata::meta::Regex;
use regex_automata::nfa::thompson::WhichCaptures;
use regex_automata::util::syntax;
use regex_syntax::hir::{Hir, HirKind};

pub(super) struct KeyPattern {
    pub(super) regex: Regex,
    /// See [`crate::limits::LORE_PATTERNS_LENGTH_MAX`].
    pub(super) length: usize,
}

/// Pattern and flags of `/storm|gale/i`.
fn delimited(text: &str) -> Option<(&str, &str)> {
    let (pattern, flags) = text.trim().strip_prefix('/')?.rsplit_once('/')?;
    let are_flags = flags.chars().all(|flag| "dgimsuvy".contains(flag));
    (!pattern.is_empty() && are_flags).then_some((pattern, flags))
}

/// True for a pattern between slashes with no other unescaped slash, which rules out paths.
pub(super) fn is_regex_literal(text: &str) -> bool {
    let mut is_escaped = false;
    delimited(text).is_some_and(|(pattern, _)| {
        pattern.chars().all(|c| {
            let ends = c == '/' && !is_escaped;
            is_escaped = c == '\\' && !is_escaped;
            !ends
        })
    })
}

/// Compiles a regular expression, bare (`storm|gale`) or delimited as in other languages (`/storm|gale/i`). A bare
/// one is case-insensitive unless `is_case_sensitive` is set.
pub(super) fn compile(text: &str, is_case_sensitive: bool) -> Result<KeyPattern, String> {
    let (pattern, flags) =
        delimited(text).unwrap_or((text, if is_case_sensitive { "" } else { "i" }));
    let syntax = syntax::Config::new()
        .case_insensitive(flags.contains('i'))
        .multi_line(flags.contains('m'))
        .dot_matches_new_line(flags.contains('s'))
        .nest_limit(50);
    // Only whether it matches is asked. Tracking its groups would take memory for each of them in each state.
    let limits = Regex::config()
        .which_captures(WhichCaptures::Implicit)
        .onepass(false)
        .backtrack(false)
        .nfa_size_limit(Some(LORE_PATTERN_BYTES_MAX))
        .hybrid_cache_capacity(LORE_PATTERN_BYTES_MAX);

    let mut builder = Regex::builder();
    builder.syntax(syntax).configure(limits);
    let mut built = builder.build(pattern);
    if (built.as_ref()).is_err_and(|error| error.size_limit().is_some()) {
        built = builder.build(&with_ascii_words(pattern));
    }
    let regex = built.map_err(|error| match error.syntax_error() {
        None => "it is too large: lower its counts of repetitions, or split it into several keys"
            .to_owned(),
        Some(_) if pattern.contains("{{") => "macros are not expanded in patterns".to_owned(),
        Some(mistake) => {
            let text = mistake.to_string();
            let last = text.lines().last().unwrap_or_default();
            last.trim_start_matches("error: ").to_owned()
        }
    })?;

    let parsed = syntax::parse_with(pattern, &syntax).map_err(|error| error.to_string())?;
    Ok(KeyPattern {
        regex,
        length: written_length(&parsed),
    })
}

/// How many characters an expression matches or tests, if each repetition is written out.
fn written_length(expression: &Hir) -> usize {
    match expression.kind() {
        HirKind::Empty | HirKind::Class(_) | HirKind::Look(_) => 1,
        HirKind::Literal(literal) => String::from_utf8_lossy(&literal.0).chars().count(),
        HirKind::Capture(group) => written_length(&group.sub),
        HirKind::Repetition(repetition) => {
            let copies = repetition.max.unwrap_or(repetition.min).max(1);
            written_length(&repetition.sub) * copies as usize
        }
        HirKind::Concat(parts) | HirKind::Alternation(parts) => {
            parts.iter().map(written_length).sum()
        }
    }
}

/// Gives `\w` and `\W` the meaning that they have in JavaScript. With the letters of all scripts, each takes a third of
/// the size that a pattern may have.
fn with_ascii_words(pattern: &str) -> String {
    let parts = pattern.split(r"\\").map(|part| {
        part.replace(r"\w", "[[:word:]]")
            .replace(r"\W", "[[:^word:]]")
    });
    Vec::from_iter(parts).join(r"\\")
}

#[cfg(test)]
mod tests {
    use super::compile;

    #[test]
    fn a_pattern_can_repeat_word_characters() {
        let pattern = compile(r"/\b[\w-]{3,12} the dragon\W\\w/i", false)
            .unwrap()
            .regex;
        assert!(pattern.is_match(r"Here is Smaug THE dragon!\w"));
        assert!(!pattern.is_match(r"Al the dragon!\w"));

        assert!(compile(r"^\w+$", false).unwrap().regex.is_match("дракон"));
    }

    #[test]
    fn the_length_of_a_pattern_counts_each_repetition() {
        for (text, length) in [
            ("/storm|gale/i", 9),
            ("/дракон+/", 6),
            ("/[ab]*a[ab]{400}c/", 403),
            ("/(x{5}y){2,10}/", 60),
        ] {
            assert_eq!(compile(text, false).unwrap().length, length, "{text}");
        }
    }
}
