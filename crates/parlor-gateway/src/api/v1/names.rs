//! Distinguishes people's names from the identifiers that clients send in the same fields.

use parlor_model::people::account::is_email_address;

const NAME_CHARS_MAX: usize = 64;
/// A word with a digit counts as an id from this many characters on.
const ID_CHARS_MIN: usize = 20;
/// The lower minimum for a word whose digits are arranged as in a hash.
const HASH_CHARS_MIN: usize = 10;
/// How often letters and digits must alternate for a word to look like a hash.
const HASH_SWITCHES_MIN: usize = 4;
/// Common prefixes of user ids.
const ID_PREFIXES: [&str; 12] = [
    "user", "usr", "uid", "id", "account", "acct", "customer", "client", "session", "anon",
    "auth0", "guest",
];

/// Normalises a person's name to one trimmed line. Returns `None` if it is empty, or is one of the identifiers that
/// clients send in this field to tell their users apart.
pub(super) fn person_name(text: &str) -> Option<String> {
    let words: Vec<_> = text.split_whitespace().collect();
    let name = words.join(" ");
    let is_name = !name.is_empty()
        && name.chars().count() <= NAME_CHARS_MAX
        && !name.chars().any(char::is_control)
        && !is_email_address(&name)
        && !is_id(&name);
    is_name.then_some(name)
}

/// True if `name` looks like an id: a number, a UUID, a hash, `user_123`.
fn is_id(name: &str) -> bool {
    if name.contains(|c: char| !c.is_ascii_alphanumeric() && !is_separator(c)) {
        return false;
    }

    let digits = name.chars().filter(char::is_ascii_digit).count();
    let letters = name.chars().filter(char::is_ascii_alphabetic).count();
    let is_hex = name.chars().all(|c| c.is_ascii_hexdigit() || c == '-');

    // Count the switches between letters and digits: people put their digits at the end.
    let is_digit: Vec<bool> = name
        .chars()
        .filter(|c| !is_separator(*c))
        .map(|c| c.is_ascii_digit())
        .collect();
    let switches = is_digit
        .windows(2)
        .filter(|pair| pair[0] != pair[1])
        .count();

    let prefix = name.split(is_separator).next().unwrap_or_default();
    let has_id_prefix =
        name.len() > prefix.len() && ID_PREFIXES.contains(&&*prefix.to_ascii_lowercase());

    let looks_like_hash = name.len() >= HASH_CHARS_MIN && (is_hex || switches >= HASH_SWITCHES_MIN);

    digits > 0 && (letters == 0 || has_id_prefix || name.len() >= ID_CHARS_MIN || looks_like_hash)
}

fn is_separator(c: char) -> bool {
    "-_|:.=+/#@".contains(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_not_taken_for_names() {
        for id in [
            "marla@mail.example",
            "3e25960a-79db-4a6b-8f9c-2d5e7b1c0f44",
            "65f1c2ab9d3e4f0012a4b7c8",
            "user_123",
            "auth0|5f7c8ec7c33c6c004bbafe82",
            "4711",
            "k3j9x2p1qz7a",
            "sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
            &"Ann ".repeat(40),
            " ",
        ] {
            assert_eq!(person_name(id), None, "{id}");
        }
        for known in [
            "Ann",
            "Mary-Jane",
            "Bea B",
            "R2D2",
            "Slayer99",
            "xX_Slayer99_Xx",
            "Zoé Marín",
            "李白",
            "Иван 2",
            "🦊",
            "Maximilian-Alexander",
        ] {
            assert_eq!(person_name(known).as_deref(), Some(known));
        }
    }
}
