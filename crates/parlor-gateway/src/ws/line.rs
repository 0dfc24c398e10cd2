//! A line of a talk as JSON. This is the only place where that is written, for responses, frames and exports.
//!
//! Chats and rooms were released with slightly different shapes. `line_shape!` has the fields that all shapes share, so
//! a field that is added there appears everywhere. It is a macro, and not a flattened struct, so that each shape stays a
//! plain object in the OpenAPI document.

use crate::described::ToSchema;
use crate::ws::action::ActionShape;
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk, TalkLine};
use parlor_model::talks::withheld::WithheldReason;
use parlor_model::{ConversationId, Name, SpeakerRole};
use parlor_services::worlds::Worlds;
use serde::Serialize;
use uuid::Uuid;

/// Declares a struct with the shared fields and these further ones, and a constructor `new(line, (further values..))`
/// that takes the further values as a tuple, in the order of their fields.
macro_rules! line_shape {
    (
        $(#[$($meta:tt)*])*
        struct $name:ident { $($(#[$($field_meta:tt)*])* $field:ident: [$($kind:tt)+],)* }
    ) => {
        #[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
        $(#[$($meta)*])*
        pub(crate) struct $name {
            /// Its id.
            id: Uuid,
            /// Its position in the talk, from 1. In a room, the lines that you did not hear count too.
            order: u32,
            /// `user` or `ai`.
            #[schema(value_type = crate::json::SpeakerRole)]
            role: SpeakerRole,
            /// The words.
            content: String,
            $($(#[$($field_meta)*])* $field: $($kind)+,)*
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
            /// True if `content` was cut off, at the length limit or by the provider. It can be continued.
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            #[schema(required = false)]
            truncated: bool,
            /// True if a script wrote it without understanding the line that it answers. Tell the person so beside it.
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            #[schema(required = false)]
            unmatched: bool,
            /// True if its prompt had neither some earlier lines of the talk nor a summary of them.
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            #[schema(required = false)]
            gap: bool,
            /// True if nobody said it: it is something that happened in the talk.
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            #[schema(required = false)]
            narration: bool,
            /// What the character does with it.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            #[schema(required = false)]
            actions: Vec<ActionShape>,
            /// True if the words came with a call that was refused, and so may promise what has not happened. Only the
            /// actions in `actions` have happened. Tell the person so beside it.
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            #[schema(required = false)]
            refused: bool,
            /// Ids of the actions that were withdrawn when it was regenerated. An action that changes values is also
            /// withdrawn when another version is chosen, or the line is deleted.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            #[schema(required = false)]
            withdrawn: Vec<Uuid>,
            /// The facts that the character has told with it, and that were new to a listener: each by its `id` in the
            /// world file, or else by its UUID.
            #[serde(skip_serializing_if = "Vec::is_empty")]
            #[schema(required = false)]
            told: Vec<String>,
        }

        impl $name {
            fn new(line: &TalkLine, ($($field,)*): ($($($kind)+,)*)) -> Self {
                let changes = &line.changes;
                let has_versions = !changes.versions.is_empty();
                Self {
                    id: line.id.0,
                    order: line.order,
                    role: line.role,
                    content: line.text.clone(),
                    $($field,)*
                    revision: (!changes.is_unedited()).then_some(changes.revision),
                    deleted: changes.deleted.then_some(true),
                    versions: has_versions.then(|| changes.versions.clone()),
                    chosen: has_versions.then_some(changes.chosen),
                    truncated: changes.is_cut_off(),
                    unmatched: changes.is_unmatched(),
                    gap: changes.has_story_gap(),
                    narration: changes.plot.is_narration(),
                    actions: ActionShape::standing(&changes.plot),
                    refused: changes.has_refused_action(),
                    withdrawn: ActionShape::withdrawn(&changes.plot),
                    told: changes.plot.told_ids(),
                }
            }
        }
    };
}

line_shape! {
    /// One line of a session.
    struct LineShape {
        /// True if a fallback dialect wrote it instead of the character's own.
        fallback: [bool],
        /// When it was said.
        timestamp: [DateTime<Utc>],
        /// Where to get help; shown with a line that speaks of a danger or follows an emergency, or with its answer if a model
        /// has noticed a danger.
        #[serde(skip_serializing_if = "Option::is_none")]
        help: [Option<String>],
        /// True if that help is for a medical emergency, which lasts until you end it, or for twelve hours.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        emergency: [bool],
        /// The name that you had when you said it, if you have changed your persona since. Once the chat has become a room,
        /// every line has its speaker's name.
        #[serde(skip_serializing_if = "Option::is_none")]
        from: [Option<String>],
        /// Why the characters' prompts leave it out, if they do: `taken_back`, `removed`, `hidden`, `filtered`,
        /// `cleared`, `forgotten`, `rewound`, `alarm` or `private`. With the first four it can be restored, and with the
        /// last shared. With `alarm`, only the summary of a story leaves it out.
        /// Frames and exports don't have this field.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<crate::word_sets::WithheldReasonName>)]
        withheld: [Option<WithheldReason>],
    }
}

line_shape! {
    /// A line of a room.
    struct RoomLineShape {
        /// Who said it.
        #[schema(value_type = String)]
        from: [Name],
        /// Their seat.
        #[schema(value_type = u32)]
        seat: [SeatNumber],
        /// Who is addressed.
        #[schema(value_type = Vec<String>)]
        to: [Vec<Name>],
        /// Only they heard it.
        whisper: [bool],
        /// Everybody who said or heard it.
        #[schema(value_type = Vec<String>)]
        heard_by: [Vec<Name>],
        /// True if a fallback dialect wrote it instead of the character's own.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        fallback: [bool],
        /// When it was said.
        timestamp: [DateTime<Utc>],
        /// Where to get help; shown with a line of yours that speaks of a danger or follows an emergency, or with its answer
        /// if a model has noticed a danger. Frames have it apart.
        #[serde(skip_serializing_if = "Option::is_none")]
        help: [Option<String>],
        /// True if that help is for a medical emergency, which lasts until you end it, or for twelve hours.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        emergency: [bool],
        /// For gossip: the line that it passes on.
        #[serde(skip_serializing_if = "Option::is_none")]
        passes_on: [Option<Uuid>],
        /// In the list of gossip: the line of yours that it goes back to.
        #[serde(skip_serializing_if = "Option::is_none")]
        origin: [Option<Uuid>],
        /// Why the characters' prompts leave it out, if they do: `taken_back`, `removed`, `hidden`, `filtered`,
        /// `cleared`, `forgotten`, `rewound`, `alarm` or `private`. With the first four it can be restored, and with the
        /// last shared. With `alarm`, only the summary of a story leaves it out.
        /// Frames and exports don't have this field.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<crate::word_sets::WithheldReasonName>)]
        withheld: [Option<WithheldReason>],
    }
}

line_shape! {
    /// A line of a talk.
    #[serde(rename_all = "camelCase")]
    struct ExportedLine {
        /// True if a fallback dialect wrote it instead of the character's own.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        fallback: [bool],
        /// When it was said.
        created_at: [DateTime<Utc>],
    }
}

line_shape! {
    /// A line in a frame of a chat.
    struct LineFrame {
        session_id: [Uuid],
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        fallback: [bool],
        timestamp: [String],
    }
}

/// A line, with the crisis help that its reader is shown with it.
#[derive(Clone)]
pub(crate) struct ShownLine {
    pub(crate) named: NamedTalkLine,
    pub(crate) help: Option<ShownHelp>,
    /// True if its role doesn't tell who said it: there are more than two, or its speaker has changed their persona since.
    pub(crate) needs_name: bool,
    pub(crate) withheld: Option<WithheldReason>,
}

impl From<NamedTalkLine> for ShownLine {
    fn from(named: NamedTalkLine) -> Self {
        Self {
            named,
            help: None,
            needs_name: false,
            withheld: None,
        }
    }
}

/// Attaches to each line the crisis help that this account was shown with it.
pub(crate) fn with_help<'a, Lines: IntoIterator<Item = NamedTalkLine>>(
    worlds: &Worlds,
    talk: &'a Talk,
    reader: Uuid,
    lines: Lines,
) -> impl Iterator<Item = ShownLine> + use<'a, Lines> {
    let crisis = worlds
        .get(&talk.world)
        .and_then(|world| world.crisis.clone());
    let seat = talk.seat_of(reader);
    lines.into_iter().map(move |named| {
        let help = seat.and_then(|seat| ShownHelp::with_line(crisis.as_deref(), seat, &named.line));
        let earlier_persona = talk.earlier_persona(named.line.seat, named.line.at);
        let needs_name = earlier_persona.is_some() || !talk.is_chat();
        ShownLine {
            named,
            help,
            needs_name,
            withheld: None,
        }
    })
}

fn help_fields(help: Option<ShownHelp>) -> (Option<String>, bool) {
    help.map_or((None, false), |help| (Some(help.text), help.is_emergency))
}

impl From<ShownLine> for LineShape {
    fn from(shown: ShownLine) -> Self {
        let line = &shown.named.line;
        let (help, emergency) = help_fields(shown.help);
        let from = shown.needs_name.then(|| shown.named.from.to_string());
        Self::new(
            line,
            (
                line.fallback,
                line.said_at(),
                help,
                emergency,
                from,
                shown.withheld,
            ),
        )
    }
}

impl From<ShownLine> for RoomLineShape {
    fn from(
        ShownLine {
            named,
            help,
            withheld,
            ..
        }: ShownLine,
    ) -> Self {
        let NamedTalkLine {
            line,
            from,
            to,
            audience,
        } = named;
        let (help, emergency) = help_fields(help);
        let passes_on = line.passes_on.map(|id| id.0);
        // Only the list of gossip has an origin, which it adds with `with_origin`.
        let origin = None;
        let room_fields = (
            from,
            line.seat,
            to,
            line.whisper,
            audience,
            line.fallback,
            line.said_at(),
            help,
            emergency,
            passes_on,
            origin,
            withheld,
        );
        Self::new(&line, room_fields)
    }
}

impl RoomLineShape {
    pub(crate) fn of(named: NamedTalkLine) -> Self {
        ShownLine::from(named).into()
    }

    pub(crate) fn with_origin(self, origin: Option<Uuid>) -> Self {
        Self { origin, ..self }
    }
}

impl ExportedLine {
    pub(crate) fn of(line: &TalkLine) -> Self {
        Self::new(line, (line.fallback, line.said_at()))
    }
}

impl LineFrame {
    pub(crate) fn of(talk: ConversationId, line: &TalkLine) -> Self {
        let mut frame = Self::new(line, (talk.0, line.fallback, frame_time(line.said_at())));

        // A frame has either all four of these fields or none.
        let changes = &line.changes;
        if frame.revision.is_some() || frame.versions.is_some() {
            frame.revision = Some(changes.revision);
            frame.deleted = Some(changes.deleted);
            frame.versions.get_or_insert_default();
            frame.chosen = Some(changes.chosen);
        }
        frame
    }
}

/// A time as the frames of a chat have it.
pub(crate) fn frame_time(time: DateTime<Utc>) -> String {
    time.to_rfc3339_opts(SecondsFormat::Micros, true)
}

/// Lines of a session.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LineList {
    /// Oldest first.
    pub(crate) items: Vec<LineShape>,
    /// Pass it as `after` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_after: Option<u32>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
}

/// Lines of a room.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RoomLineList {
    /// Oldest first.
    pub(crate) items: Vec<RoomLineShape>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
}
