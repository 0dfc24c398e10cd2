//! The care that a character takes in a room, going by the lines that it heard. They are oldest first, and the last is
//! the one that is answered.

use super::turn::TurnContext;
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_model::room::{RoomLine, RoomTurnKind, SeatNumber};
use parlor_model::{Crisis, Prompt, SpeakerRole, Tact, World};

impl TurnContext<'_> {
    /// Whether the person addressed has spoken of a crisis, or else another person.
    pub(super) fn crisis(&self, heard: &[RoomLine], world: &World) -> Crisis {
        let Some(help) = &world.crisis else {
            return Crisis::Unwatched;
        };
        let own = help.look_back(talk_with(self.turn.to, heard));
        if own.is_mentioned() {
            return own;
        }
        let recent = &heard[heard.len().saturating_sub(GENTLE_ROOM_LINES as usize)..];
        let seats = self.room.members.iter().map(|member| member.seat);
        let mut others = seats.filter(|seat| *seat != self.turn.to);
        let overheard = others.find_map(|seat| match help.look_back(talk_with(seat, recent)) {
            Crisis::Spoken(language) | Crisis::Earlier(language) => Some(language),
            _ => None,
        });
        overheard.map_or(Crisis::Unspoken, Crisis::Overheard)
    }

    /// The person addressed is consoled for their own pain; that of others calls for care.
    pub(super) fn tact(&self, heard: &[RoomLine], world: &World) -> Tact {
        let own = world.tact(talk_with(self.turn.to, heard));
        if !matches!(own, Tact::Usual) {
            return own;
        }
        let lines = heard.iter().rev();
        match world.tact(lines.map(|line| (line.role == SpeakerRole::User, line.text.as_str()))) {
            Tact::Usual => Tact::Usual,
            Tact::Careful | Tact::Consoling(_) => Tact::Careful,
        }
    }

    /// True if characters would go on among themselves just after something painful. The rules plan no such turn for
    /// a line that is painful when it is said, but a line can become so by an edit.
    pub(super) fn talks_over_pain(&self, prompt: &Prompt) -> bool {
        let is_usual = !prompt.crisis.is_mentioned() && matches!(prompt.tact, Tact::Usual);
        self.turn.kind == RoomTurnKind::GoOn && !is_usual
    }
}

/// What a person said and what was said to them, newest first, each line flagged if it is theirs.
fn talk_with(seat: SeatNumber, heard: &[RoomLine]) -> impl Iterator<Item = (bool, &str)> {
    heard.iter().rev().filter_map(move |line| {
        let is_theirs = line.seat == seat && line.role == SpeakerRole::User;
        (is_theirs || line.to.contains(&seat)).then_some((is_theirs, line.text.as_str()))
    })
}
