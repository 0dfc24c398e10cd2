//! What the owner of a talk may choose for it, and the rules for those choices.

use crate::talks::earlier_personas::EarlierPersonas;
use crate::talks::story_date::{StoryDate, TalkDate};
use crate::text::without_invisible;
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Longest title of a session, in characters.
pub const TITLE_CHARS_MAX: usize = 80;
/// The longest author's note, in characters.
pub const NOTE_CHARS_MAX: usize = 2_000;
/// The longest instruction for another answer, in characters.
pub const INSTRUCTION_CHARS_MAX: usize = 1_000;
/// The longest greeting that is shown, and of which a talk keeps a copy, in bytes.
pub const GREETING_BYTES_MAX: usize = 32 << 10;
/// Beyond this many changes of a talk's date, the oldest are dropped.
const TALK_DATES_MAX: usize = 500;

const NO_GREETER: &str = "nobody greets in this talk: leave 'greeting' out";

/// How long a model is asked to make its replies.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ReplyLength {
    /// As the character's author wants.
    #[default]
    Auto,
    Short,
    Medium,
    Long,
}

impl ReplyLength {
    pub fn is_auto(&self) -> bool {
        *self == Self::Auto
    }
}

/// The options of a chat or a room. A branch inherits those of its source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TalkOptions {
    /// Which of the card's greetings opens it.
    pub greeting: usize,
    #[serde(skip_serializing_if = "KeptGreeting::is_none")]
    pub kept_greeting: KeptGreeting,
    /// The owner's own text for the greeting. The variables that the card's text sets are still set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edited_greeting: Option<String>,
    /// The owner's time zone when the talk began, so that the time in its greeting never changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub greeting_zone: Option<String>,
    /// An author's note: what the characters are to keep in mind in this talk alone.
    pub note: String,
    #[serde(skip_serializing_if = "ReplyLength::is_auto")]
    pub reply_length: ReplyLength,
    /// Whether it is a story rather than real life. `None` leaves that to its world.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_story: Option<bool>,
    /// The dates that were chosen for its story, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dates: Vec<TalkDate>,
    /// True if the characters recall nothing from other talks during this one.
    pub is_blank: bool,
    /// True if it recalls no other talk, and is recalled in none.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_separate: bool,
    /// When it last stopped being separate. What a character was told to forget before then is not about this talk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rejoined_at: Option<DateTime<Utc>>,
    /// True if those who join may learn what was said while the owner was alone.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shares_story: bool,
    /// True if it began with the lines of a file. Its greeting is among those, so the card's is left out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_imported: bool,
    /// Who the owner is in a chat. A room has one for each person ([`crate::talks::talk::TalkState::personas`]).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub persona: Option<ChosenPersona>,
    /// Who the owner of a chat was before. A room keeps this with each member.
    #[serde(skip_serializing_if = "EarlierPersonas::is_empty")]
    pub earlier_personas: EarlierPersonas,
}

/// A greeting's text with its macros, as it was when it was chosen, so that editing the card doesn't change the talk.
/// It is empty if the card had no greeting. Without one, the card's current text is used.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptGreeting(pub(crate) Option<String>);

impl KeptGreeting {
    pub fn text(&self) -> Option<&str> {
        self.0.as_deref()
    }

    fn of(number: usize, greeter: Option<&impl Greeter>) -> Self {
        let text = greeter.and_then(|greeter| greeter.greeting_source(number));
        Self(text.filter(|text| text.len() <= GREETING_BYTES_MAX))
    }

    fn is_none(&self) -> bool {
        self.0.is_none()
    }
}

/// What a talk holds of a persona. The description is read from the account for each answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChosenPersona {
    pub id: Uuid,
    pub name: String,
}

/// A change of the persona in a talk. As JSON it is the new value of [`TalkOptions::persona`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum PersonaChoice {
    /// The person appears under the name of their account.
    Themselves,
    As(ChosenPersona),
}

impl PersonaChoice {
    pub fn persona(&self) -> Option<&ChosenPersona> {
        match self {
            Self::Themselves => None,
            Self::As(persona) => Some(persona),
        }
    }
}

impl TalkOptions {
    /// The options of a talk for which nothing was chosen.
    pub fn greeted_by(greeter: &impl Greeter) -> Self {
        Self {
            kept_greeting: KeptGreeting::of(0, Some(greeter)),
            ..Self::default()
        }
    }

    /// Opens the talk with this text, in which macros are filled in as in a card's greeting.
    pub fn set_greeting(&mut self, text: String) {
        self.kept_greeting = KeptGreeting(Some(text));
    }

    /// The date that is chosen now; `None` if the talk has the world's.
    pub fn date(&self) -> Option<&StoryDate> {
        self.dates.last()?.date.as_ref()
    }

    pub fn recalls_other_talks(&self) -> bool {
        !self.is_blank && !self.is_separate
    }

    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Sets each option for which `change` has a value.
    pub fn apply(&mut self, change: &TalkChange) {
        if let Some(greeting) = change.greeting {
            self.greeting = greeting;
        }
        if let Some(kept_greeting) = &change.kept_greeting {
            self.kept_greeting.clone_from(kept_greeting);
        }
        if let Some(edited) = &change.edited_greeting {
            self.edited_greeting.clone_from(edited);
        }
        if let Some(length) = change.reply_length {
            self.reply_length = length;
        }
        self.is_story = change.is_story.or(self.is_story);
        self.is_separate = change.is_separate.unwrap_or(self.is_separate);
        self.rejoined_at = change.rejoined_at.or(self.rejoined_at);
        if let Some(dates) = &change.dates {
            self.dates.clone_from(dates);
        }
        if let Some(shares) = change.shares_story {
            self.shares_story = shares;
        }
        if let Some(note) = &change.note {
            self.note.clone_from(note);
        }
        if let Some(choice) = &change.persona {
            self.persona = choice.persona().cloned();
        }
        if let Some(earlier) = &change.earlier_personas {
            self.earlier_personas.clone_from(earlier);
        }
    }
}

/// What a talk begins with.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkSetup {
    /// If `None`, a chat is named after its first line and a room after its characters.
    pub title: Option<String>,
    pub options: TalkOptions,
}

/// What the owner changes later; `None` leaves a value as it is. As JSON it is a merge patch of [`TalkOptions`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct TalkChange {
    #[serde(skip)]
    pub title: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub greeting: Option<usize>,
    /// [`Self::checked`] sets it to go with `greeting`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kept_greeting: Option<KeptGreeting>,
    /// The new value of [`TalkOptions::edited_greeting`]. [`Self::checked`] removes the text if only a `greeting` is chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edited_greeting: Option<Option<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply_length: Option<ReplyLength>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_story: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_separate: Option<bool>,
    /// Set along with `is_separate`, if that ends the talk's separation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rejoined_at: Option<DateTime<Utc>>,
    /// The story's date as the person wrote it. An empty one goes back to the world's.
    #[serde(skip)]
    pub date: Option<String>,
    /// [`Self::with_checked_date`] sets it to go with `date`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dates: Option<Vec<TalkDate>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shares_story: Option<bool>,
    /// See [`crate::talks::talk::TalkState::answers_shared_through`]. A chat ignores it.
    #[serde(skip)]
    pub shares_answers: Option<bool>,
    /// In a room, every person may change this for themselves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub persona: Option<PersonaChoice>,
    /// Set along with `persona` in a chat that has lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_personas: Option<EarlierPersonas>,
}

/// The character whose greeting opens a talk.
pub trait Greeter {
    fn name(&self) -> &str;

    fn has_greeting(&self, number: usize) -> bool;

    /// The greeting's text with its macros; empty if the card has no such greeting, and `None` without a card.
    fn greeting_source(&self, number: usize) -> Option<String>;
}

impl TalkChange {
    /// Checks the new date, if there is one, and adds it to those that the talk has had. `after` is the time of the
    /// talk's latest line.
    pub fn with_checked_date(
        mut self,
        earlier_dates: &[TalkDate],
        after: Option<DateTime<Utc>>,
    ) -> Result<Self, InvalidTalkOption> {
        let Some(text) = &self.date else {
            return Ok(self);
        };
        let date = if text.trim().is_empty() {
            None
        } else {
            let date = StoryDate::parse(text).map_err(|error| {
                InvalidTalkOption::new("date", "invalid_date", error.to_string())
            })?;
            Some(date)
        };

        let mut dates =
            earlier_dates[earlier_dates.len().saturating_sub(TALK_DATES_MAX)..].to_vec();
        // A date that was chosen since the latest line has never applied to a line, so it is replaced.
        dates.retain(|chosen| chosen.after < after);
        if dates.last().and_then(|last| last.date.as_ref()) != date.as_ref() {
            dates.push(TalkDate { after, date });
        }
        self.dates = Some(dates);
        Ok(self)
    }

    /// Checks the values, and returns them as they are stored.
    pub fn checked(self, greeter: Option<&impl Greeter>) -> Result<Self, InvalidTalkOption> {
        if let Some(number) = self.greeting {
            check_greeting(number, greeter)?;
        }
        let edited_greeting = match self.edited_greeting.flatten() {
            Some(text) => Some(Some(checked_greeting(&text, greeter)?)),
            // Choosing a greeting without a text removes the owner's earlier text.
            None => self.greeting.map(|_| None),
        };

        Ok(Self {
            edited_greeting,
            title: self.title.as_deref().map(checked_title).transpose()?,
            note: self.note.as_deref().map(checked_note).transpose()?,
            kept_greeting: self
                .greeting
                .map(|number| KeptGreeting::of(number, greeter)),
            ..self
        })
    }
}

/// A person's choices for a new talk, before they are validated.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkChoices {
    /// The choices that can also be changed later. An empty title counts as none.
    pub changeable: TalkChange,
    pub is_blank: bool,
    /// True if a character is to speak first even where no greeting is written for them.
    pub wants_welcome: bool,
}

impl TalkChoices {
    /// Validates the choices for a new talk. A blank title counts as none, and the greeting defaults to the first.
    pub fn checked(
        mut self,
        greeter: Option<&impl Greeter>,
    ) -> Result<TalkSetup, InvalidTalkOption> {
        self.changeable
            .title
            .take_if(|title| without_invisible(title).is_empty());
        self.changeable.greeting.get_or_insert(0);
        let chosen = self
            .changeable
            .checked(greeter)?
            .with_checked_date(&[], None)?;

        let mut options = TalkOptions {
            is_blank: self.is_blank,
            ..TalkOptions::default()
        };
        options.apply(&chosen);
        Ok(TalkSetup {
            title: chosen.title,
            options,
        })
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{remedy}")]
pub struct InvalidTalkOption {
    /// The option's name in requests.
    pub field: &'static str,
    /// The error code in responses.
    pub code: &'static str,
    remedy: String,
}

impl InvalidTalkOption {
    pub(crate) fn new(field: &'static str, code: &'static str, remedy: impl Into<String>) -> Self {
        let remedy = remedy.into();
        Self {
            field,
            code,
            remedy,
        }
    }
}

pub fn is_unprintable(c: char) -> bool {
    c.is_control() && !c.is_whitespace()
}

fn checked_title(text: &str) -> Result<String, InvalidTalkOption> {
    let title = without_invisible(text);
    if (1..=TITLE_CHARS_MAX).contains(&title.chars().count()) && !title.contains(char::is_control) {
        return Ok(title);
    }
    Err(InvalidTalkOption {
        field: "title",
        code: "invalid_title",
        remedy: format!(
            "give a 'title' of one line with 1 to {TITLE_CHARS_MAX} visible characters"
        ),
    })
}

/// Greeting 0 is always allowed, because it is the default.
fn check_greeting(number: usize, greeter: Option<&impl Greeter>) -> Result<(), InvalidTalkOption> {
    let remedy = match greeter {
        _ if number == 0 => return Ok(()),
        Some(greeter) if greeter.has_greeting(number) => return Ok(()),
        Some(greeter) => format!(
            "{} has no greeting {number}: give a 'number' from the character's 'greetings'",
            greeter.name()
        ),
        None => NO_GREETER.to_owned(),
    };
    Err(InvalidTalkOption {
        field: "greeting",
        code: "invalid_greeting",
        remedy,
    })
}

fn checked_greeting(
    text: &str,
    greeter: Option<&impl Greeter>,
) -> Result<String, InvalidTalkOption> {
    let text = text.trim();
    let remedy = if greeter.is_none() {
        NO_GREETER.to_owned()
    } else if text.is_empty() || text.len() > GREETING_BYTES_MAX || text.contains(is_unprintable) {
        format!(
            "give a 'greeting' that is not empty, has at most {} KiB, and has no control characters",
            GREETING_BYTES_MAX >> 10
        )
    } else {
        return Ok(text.to_owned());
    };
    Err(InvalidTalkOption::new(
        "greeting",
        "invalid_greeting",
        remedy,
    ))
}

/// Checks an author's note, and returns it as it is stored.
pub fn checked_note(text: &str) -> Result<String, InvalidTalkOption> {
    let note = text.trim();
    if note.chars().count() <= NOTE_CHARS_MAX && !note.contains(is_unprintable) {
        return Ok(note.to_owned());
    }
    Err(InvalidTalkOption {
        field: "note",
        code: "invalid_note",
        remedy: format!(
            "give a 'note' of at most {NOTE_CHARS_MAX} characters, without control characters"
        ),
    })
}
