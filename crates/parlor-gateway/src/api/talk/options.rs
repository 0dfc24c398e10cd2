//! The title and the options of a talk as JSON: what its owner may choose, and what its members see of that.

use crate::described::ToSchema;
use crate::extract::parse_id;
use crate::problem::Problem;
use parlor_model::talks::talk::{Talk, TalkChange};
use parlor_model::talks::talk_options::{ReplyLength, TalkChoices};
use parlor_services::talk::error::TalkResult;
use parlor_talks::Talks;
use parlor_world::World;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Takes the choices out of a request with which `$owner` begins a talk.
macro_rules! choices {
    ($request:expr, $talks:expr, $owner:expr) => {
        Ok(TalkChoices {
            changeable: TalkChange {
                title: $request.title.take(),
                greeting: $request.greeting.as_ref().and_then(GreetingChoice::number),
                edited_greeting: $request
                    .greeting
                    .take()
                    .and_then(GreetingChoice::into_text)
                    .map(Some),
                note: $request.note.take(),
                reply_length: $request.reply_length,
                is_story: $request.story,
                is_separate: $request.separate,
                date: $request.date.take(),
                persona: Some($talks.persona_choice($owner, $request.persona).await?),
                ..TalkChange::default()
            },
            is_blank: $request.blank.unwrap_or_default(),
            wants_welcome: $request.welcome.unwrap_or_default(),
        })
    };
}

/// One of a character's greetings by its `number`, or a text of your own.
#[derive(Debug, PartialEq, Deserialize, ToSchema)]
#[serde(untagged, expecting = "expected the number of a greeting, or a text")]
pub(crate) enum GreetingChoice {
    Number(usize),
    Text(String),
}

impl GreetingChoice {
    fn number(&self) -> Option<usize> {
        match self {
            Self::Number(number) => Some(*number),
            Self::Text(_) => None,
        }
    }

    fn into_text(self) -> Option<String> {
        match self {
            Self::Number(_) => None,
            Self::Text(text) => Some(text),
        }
    }
}

/// The character to talk with.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"character": "ines-okafor"}))]
pub(crate) struct NewSession {
    /// Id or slug of the character.
    pub(crate) character: String,
    /// Slug of the world, if several have a character with this slug.
    pub(crate) world: Option<String>,
    /// The title shown in lists. Defaults to the beginning of your first line.
    #[schema(max_length = 80)]
    title: Option<String>,
    /// The `number` of one of the `greetings` of the character, or a text of your own. Defaults to 0.
    greeting: Option<GreetingChoice>,
    /// True: a character who has no greeting opens with their `hello`.
    welcome: Option<bool>,
    /// An author's note, which a language model is given with every line.
    #[schema(max_length = 2000)]
    note: Option<String>,
    /// How long a model's replies are: `short`, `medium`, `long`, or `auto` for what the character's author wants.
    #[schema(value_type = Option<crate::word_sets::ReplyLengthName>)]
    reply_length: Option<ReplyLength>,
    /// The story's date: a day such as `1891-11-14`, words of your own, `real` or `none`. Empty for the world's date.
    #[schema(max_length = 80)]
    date: Option<String>,
    /// True for a story, whose deaths and dangers are fiction; false for real life. By default it is a story if the world
    /// is one, or if the character is a role-play card.
    story: Option<bool>,
    /// True: begin without what the character knows from other talks. Nothing is erased.
    blank: Option<bool>,
    /// True: it recalls no other talk, and is recalled in none. This can be changed later.
    separate: Option<bool>,
    /// The id of the persona that you appear as. Without one, you are your default persona, or else yourself.
    persona: Option<Uuid>,
}

impl NewSession {
    pub(crate) async fn take_choices(
        &mut self,
        talks: &Talks,
        owner: Uuid,
    ) -> TalkResult<TalkChoices> {
        choices!(self, talks, owner)
    }
}

/// Who the room is with: `characters`, or those in a `conversation` or at a `place`.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"characters": ["ines-okafor", "bruno-tallow"], "title": "Kitchen table"}))]
pub(crate) struct RoomRequest {
    /// Slugs, ids or names; in a world of companions your own come first.
    pub(crate) characters: Option<Vec<String>>,
    /// Join those who talk in this conversation.
    pub(crate) conversation: Option<Uuid>,
    /// With `conversation`: the `order` of the last line that you have read. The room goes on from there. Default: the
    /// latest line.
    pub(crate) through: Option<u32>,
    /// Join those who are at the place of this slug.
    pub(crate) place: Option<String>,
    /// With `place`: the `id` of the move whose scene you have just read. The room begins with that scene, if it took
    /// place there and is among the world's latest 200.
    pub(crate) scene: Option<Uuid>,
    /// Slug of the world, if several could be meant.
    pub(crate) world: Option<String>,
    /// The title shown in lists. Defaults to the names of the characters.
    #[schema(max_length = 80)]
    title: Option<String>,
    /// The `number` of one of the `greetings` of the first character, or a text of your own. Defaults to 0.
    greeting: Option<GreetingChoice>,
    /// True: where you join in, one character greets you with a line. Elsewhere, a first character who has no greeting
    /// opens with their `hello`.
    welcome: Option<bool>,
    /// An author's note, which a language model is given with every line.
    #[schema(max_length = 2000)]
    note: Option<String>,
    /// How long a model's replies are: `short`, `medium`, `long`, or `auto` for what the character's author wants.
    #[schema(value_type = Option<crate::word_sets::ReplyLengthName>)]
    reply_length: Option<ReplyLength>,
    /// The story's date: a day such as `1891-11-14`, words of your own, `real` or `none`. Empty for the world's date.
    #[schema(max_length = 80)]
    date: Option<String>,
    /// True for a story, whose deaths and dangers are fiction; false for real life. By default it is a story if the world
    /// is one, or if one of the characters is a role-play card.
    story: Option<bool>,
    /// True: begin without what the characters know from other talks. Nothing is erased.
    blank: Option<bool>,
    /// True: it recalls no other talk, and is recalled in none. This can be changed later.
    separate: Option<bool>,
    /// The id of the persona that you appear as. Without one, you are your default persona, or else yourself.
    persona: Option<Uuid>,
}

impl RoomRequest {
    pub(crate) async fn take_choices(
        &mut self,
        talks: &Talks,
        owner: Uuid,
    ) -> TalkResult<TalkChoices> {
        choices!(self, talks, owner)
    }
}

/// What to change about a talk. What is left out stays as it is.
#[derive(Debug, Default, PartialEq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = TalkWish, example = json!({"title": "The one about the boots"}))]
pub(crate) struct TalkChangeRequest {
    /// The title shown in lists.
    #[schema(min_length = 1, max_length = 80)]
    pub(crate) title: Option<String>,
    /// The `number` of one of the `greetings` of the (first) character, or a text of your own, of at most 32 KiB. The
    /// card stays as it is.
    pub(crate) greeting: Option<GreetingChoice>,
    /// An author's note, which a language model is given with every line. An empty one removes it.
    #[schema(max_length = 2000)]
    pub(crate) note: Option<String>,
    /// How long a model's replies are: `short`, `medium`, `long`, or `auto` for what the character's author wants.
    #[schema(value_type = Option<crate::word_sets::ReplyLengthName>)]
    reply_length: Option<ReplyLength>,
    /// The story's date: a day such as `1891-11-14`, words of your own, `real` or `none`. Empty for the world's date.
    #[schema(max_length = 80)]
    date: Option<String>,
    /// True for a story, whose deaths and dangers are fiction; false for real life. It applies from the next line on.
    story: Option<bool>,
    /// True: it recalls no other talk, and is recalled in none. False undoes that, also for what has been said.
    separate: Option<bool>,
    /// Whether people who join, or have joined, get to know what was said while you were the only person here. It also
    /// shares your answers so far, and your note and persona. Characters who join a chat learn that chat too. Whispers,
    /// and answers that drew on them, stay private. What has been shared stays so.
    pub(crate) share_story: Option<bool>,
    /// In a room. True: characters may tell those who missed them of the answers that you have heard aloud so far, even
    /// if these drew on your own lines, the author's note or another talk. Your own lines, the chat that the room was,
    /// and answers that drew on a whisper stay private. False undoes that.
    share_answers: Option<bool>,
    /// The id of the persona that you appear as. With an empty one you are yourself again. In a room, every person
    /// chooses their own.
    pub(crate) persona: Option<String>,
}

impl TalkChangeRequest {
    /// The error for a request without any field.
    pub(crate) fn nothing_to_change() -> Problem {
        let detail = "nothing would change: give a 'title', a 'greeting', a 'note', a 'reply_length', a 'date', a 'persona', 'story', 'separate', 'share_answers' or 'share_story'";
        Problem::malformed("wrong_type", detail)
    }

    /// The change that this person asks for.
    pub(crate) async fn into_change(
        self,
        talks: &Talks,
        account: Uuid,
    ) -> Result<TalkChange, Problem> {
        // The outer `None` leaves the persona as it is. An empty id takes the person's persona off.
        let mut persona = None;
        if let Some(id) = &self.persona {
            let id = if id.is_empty() {
                None
            } else {
                Some(parse_id(id)?)
            };
            persona = Some(talks.persona_choice(account, id).await?);
        }
        Ok(TalkChange {
            title: self.title,
            greeting: self.greeting.as_ref().and_then(GreetingChoice::number),
            edited_greeting: self.greeting.and_then(GreetingChoice::into_text).map(Some),
            note: self.note,
            reply_length: self.reply_length,
            is_story: self.story,
            is_separate: self.separate,
            date: self.date,
            shares_story: self.share_story,
            shares_answers: self.share_answers,
            persona,
            ..TalkChange::default()
        })
    }
}

/// How a talk opens, and what its owner has chosen for it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, ToSchema)]
pub(crate) struct TalkOptionsShape {
    /// The words of the (first) character that come before line 1; null if there are none.
    #[schema(required = true)]
    pub(crate) greeting: Option<String>,
    /// Which of the character's `greetings` that is.
    greeting_number: usize,
    /// True if the owner has given the greeting a text of their own, which choosing another greeting deletes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    greeting_edited: bool,
    /// The author's note; empty if there is none, and for everybody but the owner.
    note: String,
    /// `short`, `medium` or `long`; left out if no length of reply was chosen.
    #[serde(skip_serializing_if = "ReplyLength::is_auto")]
    #[schema(value_type = crate::word_sets::ReplyLengthName, required = false)]
    reply_length: ReplyLength,
    /// The story's date; left out if none was chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    date: Option<String>,
    /// True if it is a story, whose deaths and dangers are fiction; false for real life.
    story: bool,
    /// It began without what the characters know from other talks.
    blank: bool,
    /// It recalls no other talk, and is recalled in none. Left out if that isn't so.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    separate: bool,
    /// Whether those who join get to know what was said while the owner was the only person here. Only the owner has
    /// it, and in a chat only if it is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) share_story: Option<bool>,
    /// The id of the persona that you appear as; left out if you are yourself.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    persona: Option<Uuid>,
}

impl TalkOptionsShape {
    /// The talk's options as this member sees them.
    pub(crate) fn of(talk: &Talk, account: Uuid, world: Option<&World>) -> Self {
        let is_owner = talk.owner == account;
        let options = talk.options_for(account);
        Self {
            greeting: world
                .filter(|_| talk.has_heard_greeting(account))
                .and_then(|world| world.greeting_in(talk))
                .map(|(_, text)| text),
            greeting_number: options.greeting,
            greeting_edited: is_owner && options.edited_greeting.is_some(),
            reply_length: options.reply_length,
            date: options.date().map(ToString::to_string),
            story: world.map_or(options.is_story == Some(true), |world| world.is_story(talk)),
            blank: options.is_blank,
            separate: options.is_separate,
            share_story: is_owner.then_some(options.shares_story),
            persona: talk.persona_of(account),
            note: options.note,
        }
    }
}
