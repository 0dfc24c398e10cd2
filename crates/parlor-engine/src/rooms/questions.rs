//! Keeps track of the character who is waiting for each person's reply.

use super::RoomRules;
use super::addressing::Addressing;
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};

impl RoomRules {
    /// Lets a branch that ends with a character's question wait for the reply, as its source did.
    pub fn resume_after(room: &mut Room, last: &RoomLine) {
        note_change(room, last);
    }

    /// The character who has just asked this person something, or whose greeting they are about to answer. For a
    /// line that follows up, it is otherwise the one whose answer to them was the last thing said.
    pub(super) fn waiting_for(
        &self,
        room: &Room,
        person: SeatNumber,
        line: &Addressing,
    ) -> Option<SeatNumber> {
        if room.state.lines == 0 {
            return room.greeting(&self.world).map(|(greeter, _)| greeter);
        }

        let state = &room.state;
        let partner = state
            .partners
            .get(&person)
            .filter(|partner| line.follows_up() && state.spoke.get(partner) == Some(&state.lines));
        state.asked_by.get(&person).or(partner).copied()
    }
}

/// Records whom a character's line asks something. Returns true if that is a person, whose reply the others should
/// wait for.
pub(super) fn note_question(room: &mut Room, line: &RoomLine) -> bool {
    let Some(called) = Addressing::of(room, &line.text, line.seat).asked() else {
        return false;
    };

    let mut asked = if called.is_empty() {
        line.to.clone()
    } else {
        called.clone()
    };
    asked.retain(|seat| {
        line.audience.contains(seat) && room.member(*seat).is_some_and(RoomMember::is_person)
    });
    for person in &asked {
        room.state.asked_by.insert(*person, line.seat);
    }

    // A question among characters that names nobody may be meant for the person who set them talking.
    let bystander = line.account.and_then(|account| room.seat_of(account));
    if let Some(person) = bystander.filter(|seat| called.is_empty() && line.audience.contains(seat))
    {
        room.state.asked_by.entry(person).or_insert(line.seat);
    }
    !asked.is_empty()
}

/// Ends the wait of a character who has heard this line of a person.
pub(super) fn note_reply(room: &mut Room, line: &RoomLine) {
    room.state
        .asked_by
        .retain(|person, character| *person != line.seat || !line.audience.contains(character));
}

/// Follows a change to the room's latest line, whose new text may ask something else or nothing.
pub(super) fn note_change(room: &mut Room, line: &RoomLine) {
    if line.is_by_character() && line.passes_on.is_none() && line.order == room.state.lines {
        room.state
            .asked_by
            .retain(|_, character| *character != line.seat);
        note_question(room, line);
    }
}
