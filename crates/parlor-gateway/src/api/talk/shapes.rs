//! Talks as JSON, as their members see them.

use super::options::TalkOptionsShape;
use crate::described::ToSchema;
use crate::ws::line::RoomLineShape;
use chrono::{DateTime, Utc};
use parlor_model::SpeakerRole;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{Talk, TalkMember};
use parlor_services::worlds::Worlds;
use serde::Serialize;
use uuid::Uuid;

/// A room.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RoomShape {
    /// Its id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// True if it can't go on until its world is open again.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    world_closed: bool,
    /// True for a chat, which becomes a room when somebody else comes in; omitted otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    chat: bool,
    /// True for a story in which no other person has ever had a part; omitted otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    solo_story: bool,
    /// The title shown in lists. That of a chat is empty before anything was said.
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
    pub(crate) last: Option<LastWords>,
}

impl RoomShape {
    /// A talk as the member with this account sees it. Callers fill in the invitation and the last line where they have
    /// them.
    pub(crate) fn of(talk: &Talk, account: Uuid, worlds: &Worlds) -> Self {
        let world = worlds.hosting(talk);
        Self {
            id: talk.id.0,
            world: talk.world.to_string(),
            chat: talk.is_chat(),
            solo_story: world
                .as_ref()
                .is_some_and(|world| world.is_solo_story(talk)),
            world_closed: world.is_none(),
            title: talk.state.title.clone(),
            place: talk.state.place.clone(),
            joined_in: talk.state.joined_in,
            is_owner: talk.owner == account,
            you: talk.person(account).map_or(0, |member| member.seat),
            has_invitation: talk.invitation().is_some(),
            members: RoomMemberShape::all(talk),
            created_at: talk.created_at,
            updated_at: talk.updated_at,
            options: TalkOptionsShape::of(talk, account, world.as_deref()),
            invite: None,
            link: None,
            last: None,
        }
    }

    pub(crate) fn with_invitation(self, code: Option<String>) -> Self {
        Self {
            link: code.as_ref().map(|code| format!("/invite/{code}")),
            invite: code,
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
    #[schema(value_type = crate::json::SpeakerRole)]
    role: SpeakerRole,
    /// Slug of the character; null for a person.
    #[schema(required = true)]
    character: Option<String>,
    /// Id of the character; missing for a person.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    character_id: Option<Uuid>,
    /// Id of the companion, if it is its owner's own copy of the character.
    #[schema(required = true)]
    companion: Option<Uuid>,
    /// They hear what is said at the table.
    present: bool,
}

impl RoomMemberShape {
    pub(crate) fn all(room: &Talk) -> Vec<Self> {
        room.seated().map(|member| Self::of(member, room)).collect()
    }

    fn of(member: &TalkMember, room: &Talk) -> Self {
        let character = member.character.as_ref();
        Self {
            seat: member.seat,
            name: member.name.to_string(),
            role: if member.is_person() {
                SpeakerRole::User
            } else {
                SpeakerRole::Ai
            },
            character: character.map(|character| character.slug.to_string()),
            character_id: character.map(|character| character_id(&room.world, &character.slug)),
            companion: character.and_then(|character| character.companion),
            present: member.is_present(),
        }
    }
}

/// Somebody's rooms.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RoomList {
    /// The rooms, most recently active first, and then any chats, newest first.
    pub(crate) items: Vec<RoomShape>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
}

/// A room with all that a person heard in it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ExportedRoom {
    /// The room.
    pub(crate) room: RoomShape,
    /// What they said or heard, and then what was passed on of their lines; each oldest first.
    pub(crate) lines: Vec<RoomLineShape>,
}

impl ExportedRoom {
    /// The room without its lines, which are written afterwards.
    pub(crate) fn without_lines(room: &Talk, account: Uuid, worlds: &Worlds) -> Self {
        let shape = RoomShape::of(room, account, worlds);
        Self {
            room: match room.seat_of(account) {
                Some(_) => shape,
                None => shape.for_former_member(),
            },
            lines: Vec::new(),
        }
    }
}

/// The last line that somebody heard in a talk.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct LastWords {
    /// `user` or `ai`.
    #[schema(value_type = crate::json::SpeakerRole)]
    role: SpeakerRole,
    /// Who said it.
    from: String,
    /// Its first 200 characters.
    content: String,
}

impl LastWords {
    pub(crate) fn of(role: SpeakerRole, from: &str, text: &str) -> Self {
        Self {
            role,
            from: from.to_owned(),
            content: parlor_model::text::shorten(text, 200),
        }
    }
}
