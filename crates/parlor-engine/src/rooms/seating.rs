//! Who has a seat in a room, under which name, and who is at the table.

use super::RoomRules;
use parlor_model::nameless::NAMELESS;
use parlor_model::room::{
    MemberStanding, Room, RoomCharacter, RoomMember, RoomTurnKind, SeatNumber,
};
use parlor_model::{Name, Slug};
use std::borrow::Cow;
use uuid::Uuid;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SeatRefusal {
    #[error("a room of this world has seats for {0} people: its owner can remove somebody")]
    People(usize),
    #[error("a room of this world has seats for {0} characters: choose fewer")]
    Characters(usize),
}

impl RoomRules {
    /// True if one person sits with characters who have all left the world, as bots can.
    pub fn is_deserted(&self, room: &Room) -> bool {
        let (people, characters): (Vec<_>, Vec<_>) =
            room.seated().partition(|member| member.is_person());
        let is_gone = |member: &&RoomMember| self.character(room, member).is_none();
        people.len() == 1 && !characters.is_empty() && characters.iter().all(is_gone)
    }

    /// The room as characters see it. If its only person chose no name, their placeholder needs no number, so they
    /// are not addressed by name, as in a chat.
    pub fn for_prompts(room: &Room) -> Cow<'_, Room> {
        let mut known = Cow::Borrowed(room);
        let mut people = room.members.iter().filter(|member| member.is_person());
        if let (Some(only), None) = (people.next(), people.next())
            && only.name.strip_prefix(NAMELESS) == Some(" 1")
            && let Some(member) = known.to_mut().member_mut(only.seat)
        {
            member.name = NAMELESS.into();
        }
        known
    }

    /// Seats a person, or gives them their old seat back under their current name.
    pub fn seat_person(
        &self,
        room: &mut Room,
        account: Uuid,
        name: Option<&str>,
    ) -> Result<SeatNumber, SeatRefusal> {
        let people = room.seated().filter(|member| member.is_person()).count();
        if room.seat_of(account).is_none() && people >= self.settings.people_max {
            return Err(SeatRefusal::People(self.settings.people_max));
        }
        let seat = match room.person(account) {
            Some(member) => member.seat,
            None => add(room, Some(account), None, MemberStanding::Seated),
        };
        let members = room.members.iter();
        let before = members.filter(|member| member.is_person() && member.seat <= seat);
        let guest = format!("{NAMELESS} {}", before.count());
        // A person must not be mistaken for one of the world's characters, who may join or be mentioned later.
        let is_cast = |name: &str| self.world.find(name).is_some_and(|me| me.is_public());
        let name = free_name(room, seat, name.unwrap_or(&guest), is_cast);
        if let Some(member) = room.member_mut(seat) {
            member.name = name;
            if !member.has_seat() {
                member.standing = MemberStanding::Seated;
            }
        }
        Ok(seat)
    }

    /// Brings a character to the table.
    pub fn seat_character(
        &self,
        room: &mut Room,
        character: RoomCharacter,
        name: &str,
    ) -> Result<SeatNumber, SeatRefusal> {
        let others = room.seated().filter_map(|member| member.character.as_ref());
        if others.filter(|other| **other != character).count() >= self.settings.characters_max {
            return Err(SeatRefusal::Characters(self.settings.characters_max));
        }
        let seat = Self::add_character(room, character, name, MemberStanding::Seated);
        Self::set_standing(room, seat, MemberStanding::Seated);
        Ok(seat)
    }

    /// Makes a character a member, unless they are one.
    pub fn add_character(
        room: &mut Room,
        character: RoomCharacter,
        name: &str,
        standing: MemberStanding,
    ) -> SeatNumber {
        if let Some(member) = room.character(&character) {
            return member.seat;
        }
        let seat = add(room, None, Some(character), standing);
        let name = free_name(room, seat, name, |_| false);
        if let Some(member) = room.member_mut(seat) {
            member.name = name;
        }
        seat
    }

    /// Changes a member's standing. A character who leaves the table loses their pending turns there.
    pub fn set_standing(room: &mut Room, seat: SeatNumber, standing: MemberStanding) {
        let Some(member) = room.member_mut(seat) else {
            return;
        };
        member.standing = standing;
        if !member.has_seat() {
            member.hosts.clear();
        }
        if standing != MemberStanding::Seated {
            let turns = &mut room.state.turns;
            turns.retain(|turn| turn.speaker != seat || turn.kind == RoomTurnKind::Gossip);
        }
    }

    /// Stops characters talking among themselves if someone has come to the table since `before`.
    pub fn make_room_for_newcomers(room: &mut Room, before: &Room) {
        let was_there = |seat| before.member(seat).is_some_and(RoomMember::is_present);
        if room.present().any(|member| !was_there(member.seat)) {
            let turns = &mut room.state.turns;
            turns.retain(|turn| turn.kind != RoomTurnKind::GoOn || turn.whisper);
        }
    }

    /// Finds a seated member by number, name, slug, or a word of their name. `None` if the text is ambiguous: a
    /// whisper must not reach someone who chose their name to intercept it.
    pub fn find_seat(&self, room: &Room, text: &str) -> Option<SeatNumber> {
        let text = text.trim().to_lowercase();
        if let Ok(seat) = text.parse() {
            return room.member(seat)?.has_seat().then_some(seat);
        }
        let is_called = |member: &&RoomMember| {
            let character = self.character(room, member).into_iter();
            let slugs = character.flat_map(|me| [&me.slug, me.address()]);
            slugs.map(Slug::as_str).any(|slug| slug == text) || member.name.to_lowercase() == text
        };
        let has_word = |member: &&RoomMember| {
            let name = member.name.to_lowercase();
            name.split(' ').any(|word| word == text)
        };
        let mut found: Vec<_> = room.seated().filter(is_called).collect();
        if found.is_empty() {
            found.extend(room.seated().filter(has_word));
        }
        // Among companions that are copies of one character, one may have exactly that name.
        if found.iter().all(|member| !member.is_person()) && found.len() > 1 {
            found.retain(|member| member.name.to_lowercase() == text);
        }
        match found[..] {
            [one] => Some(one.seat),
            _ => None,
        }
    }
}

fn add(
    room: &mut Room,
    account: Option<Uuid>,
    character: Option<RoomCharacter>,
    standing: MemberStanding,
) -> SeatNumber {
    room.state.seats += 1;
    room.members.push(RoomMember {
        seat: room.state.seats,
        name: "".into(),
        account,
        character,
        standing,
        hosts: Vec::new(),
    });
    room.state.seats
}

/// The wanted name, with a number appended if it is taken.
fn free_name(
    room: &Room,
    seat: SeatNumber,
    wanted: &str,
    is_reserved: impl Fn(&str) -> bool,
) -> Name {
    let is_taken = |name: &str| {
        let mut others = room.members.iter().filter(|member| member.seat != seat);
        is_reserved(name) || others.any(|member| member.name.to_lowercase() == name.to_lowercase())
    };
    let (mut name, mut number) = (wanted.to_owned(), 1);
    while is_taken(&name) {
        number += 1;
        name = format!("{wanted} {number}");
    }
    name.as_str().into()
}
