//! JSON types for sessions and their lines.

use crate::api::talk::options::TalkOptionsShape;
use crate::ws::action::ActionShape;
use chrono::{DateTime, Utc};
use parlor_model::nameless::NAMELESS;
use parlor_model::room::{PERSON_SEAT, RoomLine};
use parlor_model::session::character_id;
use parlor_model::shown_help::ShownHelp;
use parlor_model::text::without_invisible;
use parlor_model::{ConversationStatus, Session, SessionLine, SpeakerRole};
use parlor_ports::worlds::Worlds;
use serde::Serialize;
use utoipa::ToSchema;
use uuid::Uuid;

/// A talk with a character.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct SessionShape {
    /// Its id; pass it as `?session=` to resume it.
    pub(super) id: Uuid,
    /// Slug of the world.
    world: String,
    /// Id of the character.
    pub(super) character_id: Uuid,
    /// Slug of the character.
    character_slug: String,
    /// Name of the character; null if they were deleted, or the person may no longer see them.
    #[schema(required = true)]
    character: Option<String>,
    /// What it is about; null before anything was said.
    #[schema(required = true)]
    title: Option<String>,
    /// ACTIVE while somebody is connected, else CLOSED.
    #[schema(value_type = String, example = "CLOSED")]
    status: ConversationStatus,
    /// Lines said.
    pub(super) lines: u32,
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
    pub(super) last: Option<LastWords>,
}

/// The last line that somebody heard in a talk.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct LastWords {
    /// `user` or `ai`.
    #[schema(value_type = String, example = "ai")]
    role: SpeakerRole,
    /// Who said it.
    from: String,
    /// Its first 200 characters.
    content: String,
}

impl LastWords {
    /// How many of a talk's latest lines are searched for one that is not deleted.
    pub(crate) const AMONG: u32 = 3;

    pub(crate) fn of(role: SpeakerRole, from: &str, text: &str) -> Self {
        Self {
            role,
            from: from.to_owned(),
            content: parlor_model::text::shorten(text, 200),
        }
    }
}

/// One page of a person's sessions.
#[derive(Debug, Default, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SessionList {
    /// Newest first.
    pub(super) items: Vec<SessionShape>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(super) next_cursor: Option<String>,
}

/// One line of a session.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct LineShape {
    /// Its id; pass it as `?after=` to continue after it.
    id: Uuid,
    /// 1..n over the session.
    order: u32,
    /// `user` or `ai`.
    #[schema(value_type = String, example = "ai")]
    role: SpeakerRole,
    /// The words.
    content: String,
    /// True if a fallback dialect wrote it instead of the character's own.
    fallback: bool,
    /// When it was said.
    timestamp: DateTime<Utc>,
    /// Where to get help; shown with a line that speaks of a danger, or with its answer if a model has noticed one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) help: Option<String>,
    /// How often it was changed; omitted if it never was.
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<u32>,
    /// True if it was deleted, and only its position remains.
    #[serde(skip_serializing_if = "Option::is_none")]
    deleted: Option<bool>,
    /// Its versions, oldest first, if it was regenerated.
    #[serde(skip_serializing_if = "Option::is_none")]
    versions: Option<Vec<String>>,
    /// Which of them `content` is, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    chosen: Option<usize>,
    /// True if nobody said it: it is something that happened in the talk.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    narration: bool,
    /// What the character does with it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    actions: Vec<ActionShape>,
    /// Ids of the actions that were withdrawn when it was regenerated.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    withdrawn: Vec<Uuid>,
}

/// Lines of a session.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LineList {
    /// Oldest first.
    pub(super) items: Vec<LineShape>,
    /// Pass it as `after` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(super) next_after: Option<u32>,
}

impl From<SessionLine> for LineShape {
    fn from(line: SessionLine) -> Self {
        let changes = line.changes;
        let has_versions = !changes.versions.is_empty();
        Self {
            narration: changes.plot.is_narration(),
            actions: ActionShape::standing(&changes.plot),
            withdrawn: ActionShape::withdrawn(&changes.plot),
            revision: (!changes.is_none()).then_some(changes.revision),
            deleted: changes.deleted.then_some(true),
            chosen: has_versions.then_some(changes.chosen),
            versions: has_versions.then_some(changes.versions),
            id: line.id.0,
            order: line.order,
            role: line.role,
            content: line.text,
            fallback: line.fallback,
            timestamp: line.at,
            help: None,
        }
    }
}

impl SessionShape {
    /// `person` is the name by which its owner is greeted.
    pub(crate) fn of(session: Session, worlds: &Worlds, person: Option<&str>) -> Self {
        let world = worlds.get(&session.world);
        let me = world.as_ref().and_then(|world| {
            let me = world.character(&session.character)?;
            me.is_for(Some(session.owner)).then_some(me)
        });
        let greeted = [person.unwrap_or(NAMELESS).into()];
        let greeting = me.and_then(|me| me.greeting(session.options.greeting, &greeted));
        Self {
            id: session.id.0,
            character_id: character_id(&session.world, &session.character),
            world: session.world.to_string(),
            character_slug: me.map_or(&session.address, |me| me.address()).to_string(),
            character: me.map(|me| me.name.to_string()),
            title: session.title.as_deref().map(without_invisible),
            status: session.status,
            lines: session.lines,
            created_at: session.created_at,
            updated_at: session.updated_at,
            ended_at: session.ended_at,
            options: TalkOptionsShape::new(session.options, greeting),
            last: None,
        }
    }

    /// The name that the session's owner sees for lines with this role.
    pub(super) fn speaker(&self, role: SpeakerRole) -> &str {
        match role {
            SpeakerRole::User => "You",
            SpeakerRole::Ai => self.character.as_deref().unwrap_or(&self.character_slug),
        }
    }
}

/// Converts lines, attaching the crisis help that was shown with each.
pub(super) fn with_help(
    worlds: &Worlds,
    session: &Session,
    lines: Vec<SessionLine>,
) -> Vec<LineShape> {
    let world = worlds.get(&session.world);
    let crisis = world.and_then(|world| world.crisis.clone());
    let lines = lines.into_iter().map(|line| {
        let line = RoomLine::of_chat(line, session.owner);
        let help = ShownHelp::with_line(crisis.as_deref(), PERSON_SEAT, &line);
        LineShape {
            help: help.map(|help| help.text),
            ..LineShape::from(SessionLine::from(line))
        }
    });
    lines.collect()
}
