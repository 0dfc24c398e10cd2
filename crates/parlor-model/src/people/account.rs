//! Accounts: the people who sign in.

use crate::id::AccountId;
use crate::text::name::{has_visible_char, is_hidden, validated_text};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};

/// Minimum length of a username, in characters.
pub const USERNAME_CHARS_MIN: usize = 3;
/// Maximum length of a username, in characters.
pub const USERNAME_CHARS_MAX: usize = 64;
/// Maximum length of a person's name, in characters.
pub const PERSON_NAME_CHARS_MAX: usize = 100;
/// Prefix of a guest's username; the account id follows.
const GUEST_PREFIX: &str = "guest+";

/// The name a person signs in with: 3 to 64 ASCII letters, digits and `. _ - @ +`, starting with a letter or digit.
/// It is shown as the person typed it, but compared case-insensitively ([`Username::folded`]).
#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Username(String);

/// The text is not a valid username. The input is not echoed, because people type passwords there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "a username has {USERNAME_CHARS_MIN} to {USERNAME_CHARS_MAX} letters (a to z), digits and . _ - @ +, and \
     begins with a letter or digit"
)]
pub struct InvalidUsername;

impl Username {
    pub fn new(text: impl Into<String>) -> Result<Self, InvalidUsername> {
        let text = text.into();
        let is_valid = (USERNAME_CHARS_MIN..=USERNAME_CHARS_MAX).contains(&text.len())
            && text.starts_with(|c: char| c.is_ascii_alphanumeric())
            && text
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "._-@+".contains(c));
        if is_valid {
            Ok(Self(text))
        } else {
            Err(InvalidUsername)
        }
    }

    /// The username as the person typed it.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The lower-case form, used to compare usernames.
    pub fn folded(&self) -> String {
        self.0.to_ascii_lowercase()
    }

    /// A guest's username, which nobody can choose for themselves.
    pub fn of_guest(id: AccountId) -> Self {
        Self(format!("{GUEST_PREFIX}{}", id.0.simple()))
    }

    pub fn is_guest(&self) -> bool {
        is_guest(&self.0)
    }
}

/// True for a guest's username. The check needs no store lookup, which keeps it cheap for everybody else's lines.
pub fn is_guest(username: &str) -> bool {
    username
        .split_at_checked(GUEST_PREFIX.len())
        .is_some_and(|(prefix, id)| {
            prefix.eq_ignore_ascii_case(GUEST_PREFIX) && id.parse::<uuid::fmt::Simple>().is_ok()
        })
}

impl PartialEq for Username {
    fn eq(&self, other: &Self) -> bool {
        self.0.eq_ignore_ascii_case(&other.0)
    }
}

impl Eq for Username {}

validated_text!(Username, InvalidUsername);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum AccountRole {
    /// May access only their own data.
    #[default]
    User,
    /// May also access other people's data.
    Admin,
}

impl AccountRole {
    /// `user` or `admin`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Admin => "admin",
        }
    }
}

/// A person. Holds nothing secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    /// Never changes.
    pub id: AccountId,
    /// The name they sign in with.
    pub username: Username,
    /// Their display name: one line of at most [`PERSON_NAME_CHARS_MAX`] characters.
    pub name: String,
    pub role: AccountRole,
    /// The balance they can spend.
    pub coins: u64,
    pub created_at: DateTime<Utc>,
    pub last_login_at: Option<DateTime<Utc>>,
    /// Since when an operator has kept them from signing in.
    pub suspended_at: Option<DateTime<Utc>>,
    /// False if nothing that they say may be passed on as gossip.
    pub allows_gossip: bool,
}

impl Account {
    /// The name this person chose, which characters and their dialects may use. `None` if they chose none: the name
    /// is then the username, which is private, or an e-mail address.
    pub fn chosen_name(&self) -> Option<String> {
        let mut visible_chars: Vec<char> = self
            .name
            .chars()
            .filter(|c| !is_hidden(*c) && !c.is_control())
            .collect();
        // Many spaces could push the end of a name out of sight.
        visible_chars.dedup_by(|next, last| next.is_whitespace() && last.is_whitespace());
        let name = String::from_iter(visible_chars).trim().to_owned();

        let username = self.username.folded();
        let reveals_username = username.contains('@') && name.to_lowercase().contains(&username);
        let is_chosen =
            name != self.username.as_str() && !reveals_username && !is_email_address(&name);
        (has_visible_char(&name) && is_chosen).then_some(name)
    }
}

/// True if `text` looks like an e-mail address.
pub fn is_email_address(text: &str) -> bool {
    text.trim().split_once('@').is_some_and(|(person, host)| {
        !person.is_empty() && !host.is_empty() && !text.trim().contains(char::is_whitespace)
    })
}

/// The rule for a person's name, as shown to users.
pub const NAME_RULE: &str = "a name has 1 to 100 characters in one line, and none that are invisible or reverse the \
                             text direction";

/// True for a valid person's name: visible, without hidden characters, on one line and not too long.
pub fn is_person_name(name: &str) -> bool {
    has_visible_char(name)
        && name.chars().count() <= PERSON_NAME_CHARS_MAX
        && !name.chars().any(|c| c.is_control() || is_hidden(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_usernames_are_accepted_and_compared_ignoring_case() {
        for good in ["tom", "Tom.Riddle", "9lives", "a@b.example", "x_y-z+1"] {
            assert_eq!(Username::new(good).unwrap().as_str(), good);
        }
        let one = Username::new("Tom").unwrap();
        let other = Username::new("tOM").unwrap();
        assert_eq!(one, other);
        assert_eq!(one.folded(), "tom");
    }

    #[test]
    fn an_invalid_username_is_refused_without_echoing_it() {
        let long = "x".repeat(USERNAME_CHARS_MAX + 1);
        for bad in [
            "", "ab", "-abc", "a b c", "tomé", "tom\n", "tom\0", "../x", &long,
        ] {
            let error = Username::new(bad).unwrap_err().to_string();
            assert!(bad.len() < 4 || !error.contains(bad), "{error}");
        }
    }

    #[test]
    fn a_persons_name_is_one_line() {
        assert!(is_person_name("Tom O'Neil \u{1F600}"));
        let long = "x".repeat(PERSON_NAME_CHARS_MAX + 1);
        for bad in [
            "",
            "  ",
            "a\nb",
            "a\u{202e}b",
            "\u{200b}",
            "\u{3164}",
            &long,
        ] {
            assert!(!is_person_name(bad), "{bad:?}");
        }
        assert!(NAME_RULE.contains(&PERSON_NAME_CHARS_MAX.to_string()));
    }

    #[test]
    fn a_person_is_called_by_their_chosen_name_and_never_by_their_username() {
        let called = |username: &str, name: &str| {
            let account = Account {
                id: AccountId(uuid::Uuid::nil()),
                username: Username::new(username).unwrap(),
                name: name.to_owned(),
                role: AccountRole::User,
                coins: 0,
                created_at: DateTime::UNIX_EPOCH,
                last_login_at: None,
                suspended_at: None,
                allows_gossip: true,
            };
            account.chosen_name()
        };
        assert_eq!(called("ann", "Ann").as_deref(), Some("Ann"));
        assert_eq!(
            called("ann", "\u{202e}Ann B @ home ").as_deref(),
            Some("Ann B @ home")
        );
        for none in ["ann", "Ann@mail.example", "\u{200b}"] {
            assert_eq!(called("ann", none), None, "{none:?}");
        }
        assert_eq!(called("ann@a.example", "Ann (ANN@a.example)"), None);
    }
}
