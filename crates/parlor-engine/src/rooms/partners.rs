//! Keeps track of the character with whom each person is talking. That one answers whenever the person calls nobody.

use super::RoomRules;
use super::addressing::Addressing;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine, TalkMember};

impl RoomRules {
    /// Makes the character who said the last line of a branch or of an import the partner of those whom it addressed.
    pub fn resume_after(room: &mut Talk, last: &TalkLine) {
        if last.is_by_character() && last.passes_on.is_none() {
            update_partners(room, last);
        }
    }

    /// The character who last spoke with this person, or whose greeting they are about to answer.
    pub(super) fn partner_of(&self, room: &Talk, person: SeatNumber) -> Option<SeatNumber> {
        if room.state.lines == 0 {
            return self.world.greeting_in(room).map(|(greeter, _)| greeter);
        }
        room.state.partners.get(&person).copied()
    }
}

/// Makes a line's speaker the partner of the people whom it answers or calls. Returns true if it asks a person something,
/// so that the others should wait for the reply.
pub(super) fn update_partners(room: &mut Talk, line: &TalkLine) -> bool {
    let is_listening_person = |seat: &SeatNumber| {
        line.audience.contains(seat) && room.member(*seat).is_some_and(TalkMember::is_person)
    };
    let addressing = Addressing::of(room, &line.text, line.seat);
    let asks_person = addressing.question_addressees().is_some_and(|called| {
        let asked_seats = if called.is_empty() { &line.to } else { &called };
        asked_seats.iter().any(is_listening_person)
    });

    let addressed: Vec<_> = line
        .to
        .iter()
        .chain(&addressing.called)
        .copied()
        .filter(is_listening_person)
        .collect();
    for person in addressed {
        room.state.partners.insert(person, line.seat);
    }
    asks_person
}

/// Makes the speaker of the characters' last line the partner of `person`, if that line is a question that calls
/// nobody. No character has taken it up, so it is left to the person who set them talking.
pub(super) fn note_last_word(room: &mut Talk, line: &TalkLine, person: SeatNumber) {
    let asked = Addressing::of(room, &line.text, line.seat).question_addressees();
    if asked.is_some_and(|called| called.is_empty()) && line.audience.contains(&person) {
        room.state.partners.insert(person, line.seat);
    }
}
