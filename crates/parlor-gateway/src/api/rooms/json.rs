//! Rooms as their members see them.

use crate::api::chat::json::LastWords;
use crate::api::talk::options::TalkOptionsShape;
use crate::ws::action::ActionShape;
use chrono::{DateTime, Utc};
use parlor_model::room::{NamedRoomLine, Room, RoomMember, SeatNumber};
use parlor_model::shown_help::ShownHelp;
use parlor_model::{Name, SpeakerRole};
use parlor_ports::worlds::Worlds;
use serde::Serialize;
use utoipa::ToSchema;
use uuid::Uuid;

/// A room.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomShape {
    /// Its id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// The title shown in lists.
    title: String,
    /// Name of the place at which its owner joined in.
    #[schema(required = true)]
    place: Option<String>,
    /// Its owner joined in where characters talked, so what people say there may be passed on.
    joined_in: bool,
    /// You made it.
    is_owner: bool,
    /// Your seat.
    you: u32,
    /// There is an invitation that gives a seat.
    has_invitation: bool,
    /// Everybody who has a seat.
    members: Vec<RoomMemberShape>,
    /// When it was made.
    created_at: DateTime<Utc>,
    /// When something was last said in it.
    updated_at: DateTime<Utc>,
    #[serde(flatten)]
    options: TalkOptionsShape,
    /// The code of a new invitation. It is shown only this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    invite: Option<String>,
    /// The path of the page that accepts that invitation.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    link: Option<String>,
    /// What you heard last; only for the first 50 rooms of the list.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(super) last: Option<LastWords>,
}

impl RoomShape {
    pub(crate) fn of(room: &Room, account: Uuid, worlds: &Worlds) -> Self {
        let world = worlds.get(&room.world);
        Self {
            id: room.id.0,
            world: room.world.to_string(),
            title: room.state.title.clone(),
            place: room.state.place.clone(),
            joined_in: room.state.joined_in,
            is_owner: room.owner == account,
            you: room.person(account).map_or(0, |member| member.seat),
            has_invitation: room.invitation().is_some(),
            members: RoomMemberShape::all(room),
            created_at: room.created_at,
            updated_at: room.updated_at,
            options: TalkOptionsShape::of_room(room, account, world.as_deref()),
            invite: None,
            link: None,
            last: None,
        }
    }

    pub(super) fn with_invitation(self, code: String) -> Self {
        Self {
            link: Some(format!("/invite/{code}")),
            invite: Some(code),
            ..self
        }
    }

    /// The view for a former member, without anything that has happened since they left.
    pub(crate) fn for_former_member(self) -> Self {
        Self {
            members: Vec::new(),
            has_invitation: false,
            options: TalkOptionsShape::default(),
            updated_at: self.created_at,
            ..self
        }
    }
}

/// A person or a character with a seat.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomMemberShape {
    /// Tells members apart.
    seat: u32,
    /// Nobody else in the room has it.
    name: String,
    /// `user` or `ai`.
    #[schema(value_type = String)]
    role: SpeakerRole,
    /// Slug of the character; null for a person.
    #[schema(required = true)]
    character: Option<String>,
    /// Id of the companion, if it is its owner's own copy of the character.
    #[schema(required = true)]
    companion: Option<Uuid>,
    /// They hear what is said at the table.
    present: bool,
}

impl RoomMemberShape {
    pub(crate) fn all(room: &Room) -> Vec<Self> {
        let shape = |member: &RoomMember| Self {
            seat: member.seat,
            name: member.name.to_string(),
            role: if member.is_person() {
                SpeakerRole::User
            } else {
                SpeakerRole::Ai
            },
            character: member.character.as_ref().map(|me| me.slug.to_string()),
            companion: member.character.as_ref().and_then(|me| me.companion),
            present: member.is_present(),
        };
        room.seated().map(shape).collect()
    }
}

/// A line of a room.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomLineShape {
    /// Its id.
    id: Uuid,
    /// Counts all lines of the room, also those that you did not hear.
    order: u32,
    /// `user` or `ai`.
    #[schema(value_type = String)]
    role: SpeakerRole,
    /// Who said it.
    #[schema(value_type = String)]
    from: Name,
    /// Their seat.
    #[schema(value_type = u32)]
    seat: SeatNumber,
    /// The words.
    content: String,
    /// Who is addressed.
    #[schema(value_type = Vec<String>)]
    to: Vec<Name>,
    /// Only they heard it.
    whisper: bool,
    /// Everybody who said or heard it.
    #[schema(value_type = Vec<String>)]
    heard_by: Vec<Name>,
    /// True if a fallback dialect wrote it instead of the character's own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    fallback: bool,
    /// When it was said.
    timestamp: DateTime<Utc>,
    /// Where to get help; shown with a line of yours that speaks of a danger, or with its answer if a model has
    /// noticed one. Frames have it apart.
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
    /// For gossip: the line that it passes on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) passes_on: Option<Uuid>,
    /// In the list of gossip: the line of yours that it goes back to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) origin: Option<Uuid>,
}

impl From<NamedRoomLine> for RoomLineShape {
    fn from(named: NamedRoomLine) -> Self {
        let line = named.line;
        let changes = &line.changes;
        let has_versions = !line.changes.versions.is_empty();
        Self {
            narration: changes.plot.is_narration(),
            actions: ActionShape::standing(&changes.plot),
            withdrawn: ActionShape::withdrawn(&changes.plot),
            revision: (!changes.is_none()).then_some(changes.revision),
            deleted: changes.deleted.then_some(true),
            chosen: has_versions.then_some(changes.chosen),
            versions: has_versions.then_some(line.changes.versions),
            passes_on: line.passes_on.map(|id| id.0),
            origin: None,
            id: line.id.0,
            order: line.order,
            role: line.role,
            from: named.from,
            seat: line.seat,
            content: line.text,
            to: named.to,
            whisper: line.whisper,
            heard_by: named.audience,
            fallback: line.fallback,
            timestamp: line.at,
            help: None,
        }
    }
}

/// Converts lines, attaching the crisis help that this account was shown with each.
pub(super) fn with_help(
    worlds: &Worlds,
    room: &Room,
    account: Uuid,
    lines: impl IntoIterator<Item = NamedRoomLine>,
) -> Vec<RoomLineShape> {
    let world = worlds.get(&room.world);
    let crisis = world.and_then(|world| world.crisis.clone());
    let reader = room.seat_of(account);
    let lines = lines.into_iter().map(|named| {
        let help =
            reader.and_then(|seat| ShownHelp::with_line(crisis.as_deref(), seat, &named.line));
        RoomLineShape {
            help: help.map(|help| help.text),
            ..named.into()
        }
    });
    lines.collect()
}

/// Somebody's rooms.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomList {
    /// Most recently active first.
    pub(super) items: Vec<RoomShape>,
}

/// Lines of a room.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomLineList {
    /// Oldest first.
    pub(super) items: Vec<RoomLineShape>,
}

/// A room with all that a person heard in it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ExportedRoom {
    /// The room.
    pub(crate) room: RoomShape,
    /// What they said or heard, and then what was passed on of their lines; each oldest first.
    pub(crate) lines: Vec<RoomLineShape>,
}
