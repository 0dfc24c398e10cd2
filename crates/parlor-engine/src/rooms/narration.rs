//! Something happens in a room.

use super::{RoomRules, record_line};
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{MemberStanding, Talk, TalkLine, TalkMember};

impl RoomRules {
    /// Adds narration, for the people at the table, connected or not, and those characters there who are among the
    /// `witnesses`. Nobody answers it.
    pub fn narrate(&self, room: &mut Talk, line: TalkLine, witnesses: &CastCircle) -> TalkLine {
        let sees = |member: &&TalkMember| {
            let is_witness = member.is_person()
                || self
                    .character(room, member)
                    .is_some_and(|me| me.is_in(witnesses));
            member.standing == MemberStanding::Seated && is_witness
        };
        let line = TalkLine {
            order: room.state.lines + 1,
            audience: room
                .members
                .iter()
                .filter(sees)
                .map(|member| member.seat)
                .collect(),
            ..line
        };
        record_line(room, &line);
        line
    }
}
