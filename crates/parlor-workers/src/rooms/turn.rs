//! A turn that is about to be taken.

use crate::step::WorldRuntime;
use parlor_engine::rooms::RoomRules;
use parlor_model::Character;
use parlor_model::room::{Room, RoomLine, RoomMember, RoomTurn, SeatNumber};
use parlor_ports::memories::Acquaintance;
use std::sync::Arc;
use uuid::Uuid;

pub(super) struct TurnContext<'a> {
    pub(super) room: &'a Room,
    pub(super) turn: &'a RoomTurn,
    pub(super) speaker: &'a RoomMember,
    pub(super) me: Arc<Character>,
    /// The line that is answered or passed on.
    pub(super) cause: RoomLine,
    /// The people who will hear it.
    pub(super) people: Vec<&'a RoomMember>,
}

impl<'a> TurnContext<'a> {
    pub(super) fn of(
        runtime: &WorldRuntime,
        room: &'a Room,
        turn: &'a RoomTurn,
        cause: RoomLine,
    ) -> Option<Self> {
        let speaker = room.member(turn.speaker)?;
        room.member(turn.asker)?;
        let mut me = runtime.engine.rooms()?.character(room, speaker)?.clone();
        if me.name != speaker.name {
            Arc::make_mut(&mut me).name = speaker.name.clone();
        }
        let audience = RoomRules::audience(room, turn)
            .into_iter()
            .filter_map(|seat| room.member(seat));
        let people = audience.filter(|member| member.is_person()).collect();
        let context = Self {
            room,
            turn,
            speaker,
            me,
            cause,
            people,
        };
        context.is_own_memory(&context.cause).then_some(context)
    }

    /// The account of the person in a seat.
    pub(super) fn account_at(&self, seat: SeatNumber) -> Option<Uuid> {
        self.room.member(seat)?.account
    }

    /// The accounts of the people who will hear it.
    pub(super) fn listeners(&self) -> Vec<Uuid> {
        self.people.iter().filter_map(|one| one.account).collect()
    }

    /// The speaker's acquaintance with a person.
    pub(super) fn acquaintance(&self, person: Uuid) -> Acquaintance {
        Acquaintance {
            owner: person,
            world: self.room.world.clone(),
            character: self.me.slug.clone(),
        }
    }

    /// False for deleted lines, and for lines heard by an earlier character with the same slug.
    pub(super) fn is_own_memory(&self, line: &RoomLine) -> bool {
        !line.changes.deleted && self.me.since.is_none_or(|since| since <= line.at)
    }
}
