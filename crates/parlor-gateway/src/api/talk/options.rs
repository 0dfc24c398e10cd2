//! The title and the options of a talk: what its owner may choose, and what its members see of that.

use crate::problem::Problem;
use parlor_model::room::{NOTE_CHARS_MAX, Room, TalkChange, TalkOptions, TalkSetup};
use parlor_model::session::TITLE_CHARS_MAX;
use parlor_model::text::without_invisible;
use parlor_model::{Character, World};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// What to change about a talk. What is left out stays as it is.
#[derive(Debug, Default, PartialEq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"title": "The one about the boots"}))]
pub(crate) struct TalkWish {
    /// The title shown in lists.
    #[schema(min_length = 1, max_length = 80)]
    pub(crate) title: Option<String>,
    /// The `number` of one of the `greetings` of the (first) character.
    pub(crate) greeting: Option<usize>,
    /// An author's note, which a language model is given with every line. An empty one removes it.
    #[schema(max_length = 2000)]
    pub(crate) note: Option<String>,
    /// Whether people and characters who join a chat, or have joined it, get to know what was said before. What has
    /// been shared stays so.
    pub(crate) share_story: Option<bool>,
}

impl TalkWish {
    /// For a talk that exists. `greeter` is the character whose greeting opens it.
    pub(crate) fn change(self, greeter: Option<&Character>) -> Result<TalkChange, Problem> {
        if self == Self::default() {
            let detail =
                "nothing would change: give a 'title', a 'greeting', a 'note' or 'share_story'";
            return Err(Problem::malformed("wrong_type", detail));
        }
        self.checked(greeter)
    }

    /// For a talk that begins. An empty title leaves it to be named after its first line or its characters.
    pub(crate) fn setup(
        mut self,
        greeter: Option<&Character>,
        blank: Option<bool>,
    ) -> Result<TalkSetup, Problem> {
        self.title
            .take_if(|title| without_invisible(title).is_empty());
        let chosen = self.checked(greeter)?;
        Ok(TalkSetup {
            title: chosen.title,
            options: TalkOptions {
                greeting: chosen.greeting.unwrap_or_default(),
                note: chosen.note.unwrap_or_default(),
                is_blank: blank.unwrap_or_default(),
                shares_story: false,
            },
        })
    }

    fn checked(self, greeter: Option<&Character>) -> Result<TalkChange, Problem> {
        Ok(TalkChange {
            title: self.title.as_deref().map(title).transpose()?,
            greeting: self
                .greeting
                .map(|number| greeting(number, greeter))
                .transpose()?,
            note: self.note.as_deref().map(note).transpose()?,
            shares_story: self.share_story,
        })
    }
}

fn title(text: &str) -> Result<String, Problem> {
    let title = without_invisible(text);
    if !(1..=TITLE_CHARS_MAX).contains(&title.chars().count()) || title.contains(char::is_control) {
        let detail =
            format!("give a 'title' of one line with 1 to {TITLE_CHARS_MAX} visible characters");
        return Err(Problem::refused("invalid_title", detail).with("field", "title"));
    }
    Ok(title)
}

/// 0 is always allowed: it is what a talk has when nothing is chosen.
fn greeting(number: usize, greeter: Option<&Character>) -> Result<usize, Problem> {
    if number == 0 || greeter.is_some_and(|me| me.greeting(number, &[]).is_some()) {
        return Ok(number);
    }
    let detail = match greeter {
        Some(me) => format!(
            "{} has no greeting {number}: give a 'number' from the character's 'greetings'",
            me.name
        ),
        None => "nobody greets in this talk: leave 'greeting' out".to_owned(),
    };
    Err(Problem::refused("invalid_greeting", detail).with("field", "greeting"))
}

fn note(text: &str) -> Result<String, Problem> {
    let note = text.trim();
    let is_unprintable = |c: char| c.is_control() && !c.is_whitespace();
    if note.chars().count() > NOTE_CHARS_MAX || note.contains(is_unprintable) {
        let detail = format!(
            "give a 'note' of at most {NOTE_CHARS_MAX} characters, without control characters"
        );
        return Err(Problem::refused("invalid_note", detail).with("field", "note"));
    }
    Ok(note.to_owned())
}

/// How a talk opens, and what its owner has chosen for it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, ToSchema)]
pub(crate) struct TalkOptionsShape {
    /// The words of the (first) character that come before line 1; null if there are none.
    #[schema(required = true)]
    greeting: Option<String>,
    /// Which of the character's `greetings` that is.
    greeting_number: usize,
    /// The author's note; empty if there is none, and for everybody but the owner.
    note: String,
    /// It began without what the characters know from other talks.
    blank: bool,
    /// Whether those who join get to know what was said while it was a chat. Left out if they don't, except for the
    /// owner of a room that began as one.
    #[serde(skip_serializing_if = "Option::is_none")]
    share_story: Option<bool>,
}

impl TalkOptionsShape {
    pub(crate) fn new(options: TalkOptions, greeting: Option<String>) -> Self {
        Self {
            greeting,
            greeting_number: options.greeting,
            note: options.note,
            blank: options.is_blank,
            share_story: options.shares_story.then_some(true),
        }
    }

    /// As this member sees them. The greeting of a room that began as a chat belongs to its story.
    pub(crate) fn of_room(room: &Room, account: Uuid, world: Option<&World>) -> Self {
        let is_owner = room.owner == account;
        let was_chat = room.state.confided_through > 0;
        let is_told = |seat| room.state.story_told_to.contains(&seat);
        let has_heard = is_owner || !was_chat || room.seat_of(account).is_some_and(is_told);
        let greeting = world
            .filter(|_| has_heard)
            .and_then(|world| room.greeting(world));
        Self {
            share_story: (is_owner && was_chat).then_some(room.state.options.shares_story),
            ..Self::new(room.options_for(account), greeting.map(|(_, words)| words))
        }
    }
}
