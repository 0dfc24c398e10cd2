//! People who have not given a name. Lines and lists need a label for them and use [`NAMELESS`], but nobody is
//! addressed by it.

use crate::text::name::Name;
use crate::text::words::ends_sentence_or_row;

/// The placeholder name for a person who has not given one.
pub const NAMELESS: &str = "Guest";
const COMMAS: [char; 4] = [',', '，', '،', '、'];
/// Maximum number of words in a greeting before the name: `Welcome back`.
const GREETING_WORDS_MAX: usize = 2;

/// True for punctuation after which a sentence or quoted speech begins.
fn precedes_speech(c: char) -> bool {
    ends_sentence_or_row(c) || ":\"“«*¡¿".contains(c)
}

/// True for punctuation that may follow the name of the person addressed.
fn may_follow_name(c: char) -> bool {
    ends_sentence_or_row(c) || ",，;:)\"”»".contains(c)
}

/// Returns `text` as it should be said to `to`: a nameless person is not addressed by the placeholder.
pub fn said_to(to: &[Name], text: String) -> String {
    if to == [NAMELESS] {
        without_address(&text)
    } else {
        text
    }
}

/// Removes [`NAMELESS`] where it is used to address somebody: `Mind the step, Guest.` becomes `Mind the step.`, and
/// `Hello Guest, come in!` becomes `Hello, come in!`. Third-person mentions are kept.
fn without_address(text: &str) -> String {
    let mut output = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(NAMELESS) {
        let (before, from_name) = rest.split_at(at);
        let after = &from_name[NAMELESS.len()..];
        output.push_str(before);
        rest = strip_address(&mut output, after).unwrap_or_else(|| {
            output.push_str(NAMELESS);
            after
        });
        // If a sentence began with the name, it now begins with the next word.
        if output.trim_end().is_empty() || output.trim_end().ends_with(precedes_speech) {
            rest = capitalise(&mut output, rest);
        }
    }
    output + rest
}

/// If the name is used to address somebody, trims the lead-in from `output` and returns the remaining text; otherwise
/// `None`.
fn strip_address<'a>(output: &mut String, after: &'a str) -> Option<&'a str> {
    let before = output.trim_end();
    let is_inside_word = output.ends_with(char::is_alphanumeric);
    // Text between asterisks describes an action: `*smiles at Guest.*`
    let is_action = !before.matches('*').count().is_multiple_of(2);
    let ends_clause = after.trim_end().is_empty() || after.starts_with(may_follow_name);
    if is_inside_word || is_action || !ends_clause {
        return None;
    }

    if before.ends_with(COMMAS) {
        output.truncate(before.trim_end_matches(COMMAS).len());
        return Some(after);
    }

    let clause = before.rsplit(is_clause_break).next().unwrap_or(before);
    match clause.split_whitespace().count() {
        // `Guest, come in!`
        0 => after.strip_prefix(COMMAS).map(str::trim_start),
        1..=GREETING_WORDS_MAX => {
            output.truncate(before.len());
            Some(after)
        }
        _ => None,
    }
}

fn is_clause_break(c: char) -> bool {
    precedes_speech(c) || COMMAS.contains(&c) || c == ';'
}

/// Moves the first letter of `rest` to `output` as a capital, and returns what remains.
fn capitalise<'a>(output: &mut String, rest: &'a str) -> &'a str {
    let mut letters = rest.chars();
    match letters.next().filter(|first| first.is_alphabetic()) {
        Some(first) => {
            output.extend(first.to_uppercase());
            letters.as_str()
        }
        None => rest,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_is_addressed_by_the_placeholder_name() {
        for (text, said) in [
            ("Mind the step, Guest.", "Mind the step."),
            ("Is it four already, Guest?", "Is it four already?"),
            ("Hello Guest, I am Ada.", "Hello, I am Ada."),
            ("Ahoy, Guest! Sit, Guest, and eat.", "Ahoy! Sit, and eat."),
            ("Welcome back Guest", "Welcome back"),
            ("Guest, come in! Guest, sit.", "Come in! Sit."),
            ("*waves* Hey, Guest!", "*waves* Hey!"),
            ("¡Hola, Guest!", "¡Hola!"),
            ("你好，Guest！", "你好！"),
        ] {
            assert_eq!(without_address(text), said);
        }
    }

    #[test]
    fn other_uses_of_the_placeholder_name_are_kept() {
        for text in [
            "",
            "Be my guest.",
            "She looks at Guest's hat.",
            "*smiles at Guest.* Hello!",
            "Guests, come in!",
            "I was thinking about Guest.",
            "The Guest of honour, at last.",
        ] {
            assert_eq!(without_address(text), text);
        }
    }
}
