//! Who has a seat in a room, under which name, and who is present.

use super::RoomRules;
use parlor_model::talks::earlier_personas::EarlierPersonas;
use parlor_model::talks::talk::{
    MemberStanding, PERSON_SEAT, RoomCharacter, RoomTurnKind, SeatNumber, Talk, TalkMember,
};
use parlor_model::text::likeness::{NameLook, NamesInTalk, is_undisguised};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{Name, Slug};
use std::borrow::Cow;
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SeatRefusal {
    #[error("a room of this world has seats for {0} people: its owner can remove somebody")]
    People(usize),
    #[error("a room of this world has seats for {0} characters: choose fewer")]
    Characters(usize),
}

/// The words that the page and prompts use for others than the person who might choose them as a name.
const RESERVED_NAMES: [&str; 4] = ["You", "Somebody", "System", "Assistant"];

impl RoomRules {
    /// True if one person sits with characters who have all left the world, as bots can.
    pub fn is_deserted(&self, room: &Talk) -> bool {
        let (people, characters): (Vec<_>, Vec<_>) =
            room.seated().partition(|member| member.is_person());
        let had_characters = !characters.is_empty() || !room.state.missing.is_empty();
        people.len() == 1
            && had_characters
            && characters
                .iter()
                .all(|member| self.character(room, member).is_none())
    }

    /// The room as characters see it. If its only person chose no name, their placeholder needs no number, so they
    /// are not addressed by name, as in a chat.
    pub fn for_prompts(room: &Talk) -> Cow<'_, Talk> {
        let mut prompt_room = Cow::Borrowed(room);
        if !namesakes(room).is_empty() {
            Self::tell_apart(prompt_room.to_mut());
        }
        let mut people = room.members.iter().filter(|member| member.is_person());
        if let (Some(only), None) = (people.next(), people.next())
            && only.name.strip_prefix(NAMELESS) == Some(" 1")
            && let Some(member) = prompt_room.to_mut().member_mut(only.seat)
        {
            member.name = NAMELESS.into();
        }
        prompt_room
    }

    /// Numbers those whose names can pass for another member's, as they can in a room that an earlier release
    /// stored. Characters keep theirs first, then those without a disguise, then those who came first.
    pub fn tell_apart(room: &mut Talk) {
        for (seat, name) in namesakes(room) {
            if let Some(member) = room.member_mut(seat) {
                member.name = name;
            }
        }
    }

    /// Names the members of `other` for a prompt in `room`: a member of both rooms gets their name in `room`, and
    /// nobody else gets a name that could be mistaken for one of its members.
    pub fn name_as_in(other: &mut Talk, room: &Talk) {
        let mut taken_names =
            NamesInTalk::of(room.members.iter().map(|member| member.name.as_str()));
        for member in &mut other.members {
            let counterpart = room.members.iter().find(|candidate| {
                candidate.account == member.account && candidate.character == member.character
            });
            member.name = match counterpart {
                Some(counterpart) => counterpart.name.clone(),
                None => taken_names.reserve_name(&member.name),
            };
        }
    }

    /// Seats a person, or gives them their old seat back under their current name.
    pub fn seat_person(
        &self,
        room: &mut Talk,
        account: Uuid,
        name: Option<&str>,
    ) -> Result<SeatNumber, SeatRefusal> {
        let people_count = room.seated().filter(|member| member.is_person()).count();
        if room.seat_of(account).is_none() && people_count >= self.settings.people_max {
            return Err(SeatRefusal::People(self.settings.people_max));
        }

        if room.seat_of(account).is_none() && people_count > 0 {
            room.record_arrival();
        }

        Self::tell_apart(room);
        let seat = match room.person(account) {
            Some(member) => member.seat,
            None => add_member(room, Some(account), None, MemberStanding::Seated),
        };
        // A person without a name is numbered by their position among the room's people.
        let people_up_to_seat = room
            .members
            .iter()
            .filter(|member| member.is_person() && member.seat <= seat);
        let guest_name = format!("{NAMELESS} {}", people_up_to_seat.count());
        // A person must not be mistaken for one of the world's characters, who may join or be mentioned later.
        let cast = self
            .world
            .public_cast()
            .flat_map(|character| [character.name.as_str(), character.address().as_str()]);
        let reserved = RESERVED_NAMES
            .into_iter()
            .chain(cast)
            .chain(first_names(room))
            .chain(earlier_names(room, seat))
            .collect();
        let name = free_name(room, seat, name.unwrap_or(&guest_name), reserved);
        room.rename(seat, name);

        if let Some(member) = room.member_mut(seat).filter(|member| !member.has_seat()) {
            member.standing = MemberStanding::Seated;
        }
        Ok(seat)
    }

    /// Gives a character a seat in the room.
    pub fn seat_character(
        &self,
        room: &mut Talk,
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
        room: &mut Talk,
        character: RoomCharacter,
        name: &str,
        standing: MemberStanding,
    ) -> SeatNumber {
        if let Some(member) = room.character(&character) {
            return member.seat;
        }
        let seat = add_member(room, None, Some(character), standing);
        let name = free_name(room, seat, name, Vec::new());
        if let Some(member) = room.member_mut(seat) {
            member.name = name;
        }
        Self::tell_apart(room);
        seat
    }

    /// Changes a member's standing. A character who is no longer seated loses their pending turns, except for gossip.
    pub fn set_standing(room: &mut Talk, seat: SeatNumber, standing: MemberStanding) {
        let Some(member) = room.member_mut(seat) else {
            return;
        };
        member.standing = standing;
        if !member.has_seat() {
            member.hosts.clear();
        }
        if standing != MemberStanding::Seated {
            room.state
                .turns
                .retain(|turn| turn.speaker != seat || turn.kind == RoomTurnKind::Gossip);
        }
    }

    /// Stops characters talking among themselves if someone has become present since `before`.
    pub fn yield_to_newcomers(room: &mut Talk, before: &Talk) {
        let has_newcomer = room.present().any(|member| {
            !before
                .member(member.seat)
                .is_some_and(TalkMember::is_present)
        });
        if has_newcomer {
            room.state
                .turns
                .retain(|turn| turn.kind != RoomTurnKind::GoOn || turn.whisper);
        }
    }

    /// The seated members whom a text fits: by number, name, slug, or a word of their name. An exact name counts no
    /// more than a word, or a whisper would reach someone who chose their name to intercept it.
    pub fn members_called<'a>(&self, room: &'a Talk, text: &str) -> Vec<&'a TalkMember> {
        if let Ok(seat) = text.trim().parse() {
            return Vec::from_iter(room.member(seat).filter(|member| member.has_seat()));
        }

        let wanted = NameLook::of(text);
        let is_wanted = |name: &str| wanted.is_like(&NameLook::of(name));
        let is_called = |member: &&TalkMember| {
            let slugs = self
                .character(room, member)
                .into_iter()
                .flat_map(|character| [&character.slug, character.address()]);
            is_wanted(&member.name) || slugs.map(Slug::as_str).any(is_wanted)
        };
        let mut matches: Vec<_> = room
            .seated()
            .filter(|member| is_called(member) || member.name.split_whitespace().any(is_wanted))
            .collect();

        // Among the world's own characters, which can't have chosen a name to intercept anything, an exact name does
        // win. Companions may be copies of one character: "Biscuit", "Biscuit 2".
        let are_all_of_world = matches.iter().all(|member| {
            self.character(room, member)
                .is_some_and(|character| character.owner.is_none())
        });
        if are_all_of_world {
            if matches.iter().any(|member| is_wanted(&member.name)) {
                matches.retain(|member| is_wanted(&member.name));
            } else if matches.iter().any(is_called) {
                matches.retain(is_called);
            }
        }
        matches
    }
}

/// Adds a member, as yet without a name, and returns their seat.
fn add_member(
    room: &mut Talk,
    account: Option<Uuid>,
    character: Option<RoomCharacter>,
    standing: MemberStanding,
) -> SeatNumber {
    // A former chat counts as one until its first other member joins.
    if room.state.confided_through > 0 && room.state.seats == PERSON_SEAT {
        room.state.confided_through = room.state.lines;
    }
    room.state.seats += 1;
    room.members.push(TalkMember {
        seat: room.state.seats,
        name: "".into(),
        account,
        character,
        standing,
        hosts: Vec::new(),
        had_seat: false,
        known_as: BTreeMap::new(),
        earlier_personas: EarlierPersonas::default(),
    });
    room.state.seats
}

/// The wanted name, with a number appended if it can pass for another member's or a reserved one.
fn free_name(room: &Talk, seat: SeatNumber, wanted: &str, reserved: Vec<&str>) -> Name {
    let others = room
        .members
        .iter()
        .filter(|member| member.seat != seat)
        .map(|member| member.name.as_str());
    NamesInTalk::of(others.chain(reserved)).reserve_name(wanted)
}

/// The names under which others than the member in `seat` have spoken before.
fn earlier_names(room: &Talk, seat: SeatNumber) -> impl Iterator<Item = &str> {
    room.members
        .iter()
        .filter(move |member| member.seat != seat)
        .flat_map(|member| &member.earlier_personas.0)
        .map(|earlier| earlier.name.as_str())
}

/// The first names of those characters in the room whose names have several words.
fn first_names(room: &Talk) -> impl Iterator<Item = &str> {
    room.members
        .iter()
        .filter(|member| !member.is_person())
        .filter_map(|member| member.name.split_once(' '))
        .map(|(first_name, _)| first_name)
}

/// Returns the members whose names look like another's, each with a numbered name.
fn namesakes(room: &Talk) -> Vec<(SeatNumber, Name)> {
    let mut members: Vec<_> = room.members.iter().collect();
    // Whoever comes first in this order keeps their name: characters before people, then undisguised names, then seats.
    members.sort_by_key(|member| (!is_undisguised(&member.name), member.seat));
    let (people, characters): (Vec<_>, Vec<_>) =
        members.into_iter().partition(|member| member.is_person());
    let mut taken = NamesInTalk::of([]);
    let mut names: Vec<_> = characters
        .into_iter()
        .map(|member| (member, taken.reserve_name(&member.name)))
        .collect();
    let character_names = names.iter().map(|(_, name)| name.as_str());
    let mut taken = NamesInTalk::of(character_names.chain(first_names(room)));
    names.extend(
        people
            .into_iter()
            .map(|member| (member, taken.reserve_name(&member.name))),
    );
    names
        .into_iter()
        .filter(|(member, name)| member.name != *name)
        .map(|(member, name)| (member.seat, name))
        .collect()
}
