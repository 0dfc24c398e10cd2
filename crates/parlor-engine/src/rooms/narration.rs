//! Something happens in a room.

use super::{RoomRules, record_line};
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{MemberStanding, Talk, TalkLine};

impl RoomRules {
    /// Adds narration, for the people in the room, connected or not, and those characters there who are among the
    /// `witnesses`. Nobody answers it.
    pub fn narrate(&self, room: &mut Talk, line: TalkLine, witnesses: &CastCircle) -> TalkLine {
        let audience = room
            .members
            .iter()
            .filter(|member| member.standing == MemberStanding::Seated)
            .filter(|member| {
                member.is_person()
                    || self
                        .character(room, member)
                        .is_some_and(|character| character.is_in(witnesses))
            })
            .map(|member| member.seat)
            .collect();
        let line = TalkLine {
            order: room.state.lines + 1,
            audience,
            ..line
        };
        record_line(room, &line);
        line
    }
}
