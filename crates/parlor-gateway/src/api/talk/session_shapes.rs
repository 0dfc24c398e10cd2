//! Translates a talk into the shapes in which `/me/sessions` and an account's export show a chat.

use super::options::TalkOptionsShape;
use super::shapes::LastWords;
use crate::api::pictures::thumbnail_url;
use crate::described::ToSchema;
use crate::problem::Problem;
use crate::ws::line::ExportedLine;
use chrono::{DateTime, Utc};
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{PERSON_SEAT, Talk};
use parlor_model::talks::talk_options::{ReplyLength, TalkOptions};
use parlor_model::text::without_invisible;
use parlor_model::{ConversationStatus, SpeakerRole};
use parlor_services::worlds::Worlds;
use parlor_world::World;
use serde::Serialize;
use uuid::Uuid;

/// A talk with a character.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct SessionShape {
    /// Its id; pass it as `?session=` to resume it.
    pub(crate) id: Uuid,
    /// Slug of the world.
    world: String,
    /// True if it can't go on until its world is open again.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    world_closed: bool,
    /// Id of the character.
    pub(crate) character_id: Uuid,
    /// Slug of the character.
    character_slug: String,
    /// Name of the character; null if they were deleted, or the person may no longer see them. While the chat has to
    /// wait for its world, it is null too, and `GET /me/closed-worlds` has it.
    #[schema(required = true)]
    character: Option<String>,
    /// That name with a number, only if the person has several characters of this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    character_label: Option<String>,
    /// The URL of the character's thumbnail, if they have a picture.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    thumbnail: Option<String>,
    /// What it is about; null before anything was said.
    #[schema(required = true)]
    pub(crate) title: Option<String>,
    /// ACTIVE while somebody is connected, else CLOSED.
    #[schema(value_type = crate::json::ConversationStatus)]
    status: ConversationStatus,
    /// Lines said.
    pub(crate) lines: u32,
    /// True if it has no lines yet, but you have given it a title, a greeting, a note or another option.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    prepared: bool,
    created_at: DateTime<Utc>,
    /// When something was last said, or it was opened or closed.
    updated_at: DateTime<Utc>,
    /// When it was closed; null while it is active.
    #[schema(required = true)]
    ended_at: Option<DateTime<Utc>>,
    #[serde(flatten)]
    options: TalkOptionsShape,
    /// What was said last; only in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) last: Option<LastWords>,
}

impl SessionShape {
    /// A chat, or a room that began as one, with the character that it had then.
    pub(crate) fn of(talk: &Talk, worlds: &Worlds) -> Result<Self, Problem> {
        let slug = talk.first_character().ok_or_else(Problem::internal)?;
        // A chat with a character from the file of a closed world has to wait until that is open again.
        let world = worlds
            .get(&talk.world)
            .filter(|world| !world.is_closed() || world.chat_partner(slug, talk.owner).is_some());
        let world = world.as_deref();
        let partner = world.and_then(|world| world.chat_partner(slug, talk.owner));

        let is_connected = talk.is_attended_by(PERSON_SEAT);
        let (address, ended_at, options) = match &talk.chat_details {
            Some(chat) => (&chat.address, chat.ended_at, options_of_chat(talk, world)),
            // The chat has become a room.
            None => (
                slug,
                (!is_connected).then_some(talk.updated_at),
                TalkOptionsShape::of(talk, talk.owner, worlds.hosting(talk).as_deref()),
            ),
        };

        Ok(Self {
            id: talk.id.0,
            character_id: character_id(&talk.world, slug),
            world: talk.world.to_string(),
            world_closed: world.is_none(),
            character_slug: partner
                .map_or(address, |partner| partner.address())
                .to_string(),
            character: partner.map(|partner| partner.name.to_string()),
            character_label: world.zip(partner).and_then(|(world, partner)| {
                let label = world.label_of(partner, Some(talk.owner));
                (label != partner.name.as_str()).then_some(label)
            }),
            thumbnail: world
                .zip(partner)
                .and_then(|(world, partner)| thumbnail_url(world, partner)),
            title: title_of(talk),
            status: if is_connected {
                ConversationStatus::Active
            } else {
                ConversationStatus::Closed
            },
            lines: talk.state.lines,
            prepared: talk.state.lines == 0 && has_choices(talk),
            created_at: talk.created_at,
            updated_at: talk.updated_at,
            ended_at,
            options,
            last: None,
        })
    }

    /// The name that the session's owner sees for lines with this role.
    pub(crate) fn speaker(&self, role: SpeakerRole) -> &str {
        match role {
            SpeakerRole::User => "You",
            SpeakerRole::Ai => self.character.as_deref().unwrap_or(&self.character_slug),
        }
    }
}

/// Whether its owner has chosen anything for it.
fn has_choices(talk: &Talk) -> bool {
    let options = &talk.state.options;
    let untouched = TalkOptions {
        kept_greeting: options.kept_greeting.clone(),
        greeting_zone: options.greeting_zone.clone(),
        ..TalkOptions::default()
    };
    *options != untouched || !talk.state.title.is_empty()
}

fn title_of(chat: &Talk) -> Option<String> {
    let title = &chat.state.title;
    (!title.is_empty()).then(|| without_invisible(title))
}

/// Unlike a room, a chat keeps its greeting while its world is closed, and loses it with its character.
fn options_of_chat(chat: &Talk, world: Option<&World>) -> TalkOptionsShape {
    let mut options = TalkOptionsShape::of(chat, chat.owner, world);
    options.share_story = chat.state.options.shares_story.then_some(true);
    match world {
        None => options.greeting = parlor_world::greeting_without_world(chat),
        Some(world) if world.chosen_greeter(chat).is_none() => options.greeting = None,
        Some(_) => {}
    }
    options
}

/// One page of a person's sessions.
#[derive(Debug, Default, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SessionList {
    /// Newest first.
    pub(crate) items: Vec<SessionShape>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
}

/// A talk with a character.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedSession {
    /// Its id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// Slug of the character.
    character: String,
    /// What the character calls the person.
    username: String,
    /// What it is about.
    title: Option<String>,
    /// Which of the character's greetings opens it.
    greeting_number: usize,
    /// The text that the person has given the greeting; left out if they haven't edited it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    edited_greeting: Option<String>,
    /// The author's note; empty if there is none.
    note: String,
    /// `short`, `medium` or `long`; left out if no length of reply was chosen.
    #[serde(skip_serializing_if = "ReplyLength::is_auto")]
    #[schema(value_type = crate::word_sets::ReplyLengthName, required = false)]
    reply_length: ReplyLength,
    /// The story's date; left out if none was chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    date: Option<String>,
    /// Whether it is a story; left out if that was not chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    story: Option<bool>,
    /// It began without what the character knew from other talks.
    blank: bool,
    /// It recalls no other talk, and is recalled in none. Left out if that isn't so.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    separate: bool,
    /// The id of the persona that the person appears as; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    persona: Option<Uuid>,
    /// When it began.
    created_at: DateTime<Utc>,
    /// When something was last said, or it was opened or closed.
    updated_at: DateTime<Utc>,
    /// When it was closed.
    ended_at: Option<DateTime<Utc>>,
    /// All that was said.
    lines: Vec<ExportedLine>,
}

impl ExportedSession {
    /// A chat without its lines, which are written afterwards. `None` for a room.
    pub(crate) fn without_lines(talk: &Talk) -> Option<Self> {
        let chat = talk.chat_details.as_ref()?;
        let options = &talk.state.options;
        Some(Self {
            id: talk.id.0,
            world: talk.world.to_string(),
            character: chat.address.to_string(),
            username: chat.username.clone(),
            title: title_of(talk),
            greeting_number: options.greeting,
            edited_greeting: options.edited_greeting.clone(),
            reply_length: options.reply_length,
            date: options.date().map(ToString::to_string),
            note: options.note.clone(),
            story: options.is_story,
            blank: options.is_blank,
            separate: options.is_separate,
            persona: talk.persona_in(PERSON_SEAT),
            created_at: talk.created_at,
            updated_at: talk.updated_at,
            ended_at: chat.ended_at,
            lines: Vec::new(),
        })
    }
}
