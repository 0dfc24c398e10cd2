//! Brings a room up to date with its world's cast, which may have been edited since the room last changed.

use super::RoomRules;
use parlor_model::talks::talk::{CHARACTER_SEAT, MemberStanding, Talk, TalkMember};
use parlor_model::text::likeness::NamesInTalk;
use parlor_model::{Name, Slug};
use parlor_world::{Character, World};
use uuid::Uuid;

impl RoomRules {
    /// Gives the characters their current names. A character that has left the world leaves the room until it is back.
    pub fn follow_cast(room: &mut Talk, world: &World) {
        if !world.can_host(room) {
            return;
        }
        if let Some(slug) = room.partner() {
            // A chat has no other seat, so its character is never numbered and never leaves.
            if let Some(character) = world.chat_partner(slug, room.owner)
                && let Some(member) = room.member_mut(CHARACTER_SEAT)
            {
                member.name = character.name_in_talks();
            }
            return;
        }

        follow_names(room, world);
        // Bots come and go all the time, and a room waits for them.
        if !world.has_bots() {
            follow_departures(room, world);
        }
    }
}

/// The slug of a member who is a character of the world. A companion is somebody's own copy, with a name of its own.
fn slug_of(member: &TalkMember) -> Option<&Slug> {
    let character = member.character.as_ref()?;
    character.companion.is_none().then_some(&character.slug)
}

/// Renames the members whose characters have a new name. If that name is taken, the renamed character gets a number,
/// except that a person gives way to a public character, as they do when they sit down.
fn follow_names(room: &mut Talk, world: &World) {
    let renamed: Vec<_> = (room.members.iter())
        .filter_map(|member| {
            let character = world.character(slug_of(member)?)?;
            let name = name_in(room, world, character);
            (name != member.name && character.is_accessible_to(Some(room.owner))).then_some((
                member.seat,
                character,
                name,
            ))
        })
        .collect();
    if renamed.is_empty() {
        return;
    }

    // The list is run twice, because characters who have swapped their names only free them in the first round.
    for (seat, character, wanted) in renamed.iter().chain(&renamed) {
        let taken = room
            .members
            .iter()
            .filter(|other| other.seat != *seat && !(other.is_person() && character.is_public()))
            .map(|other| other.name.as_str());
        let name = NamesInTalk::of(taken).reserve_name(wanted);
        room.rename(*seat, name);
    }
    RoomRules::tell_apart(room);
}

/// The name that a character should have in this room. Namesakes that belong to the room's owner keep the numbers that
/// they have in the owner's lists.
fn name_in(room: &Talk, world: &World, character: &Character) -> Name {
    let has_namesake = character.owner == Some(room.owner)
        && room
            .members
            .iter()
            .filter_map(|member| world.character(slug_of(member)?))
            .any(|other| {
                other.name == character.name
                    && other.owner == character.owner
                    && other.slug != character.slug
            });
    let name = character.name_in_talks();
    if has_namesake && name == character.name {
        world.label_of(character, character.owner).into()
    } else {
        name
    }
}

/// Marks the characters that have left the world as absent, and seats those that are back. Every departure can be
/// undone, because a character that a person has just made may not have reached this process yet.
fn follow_departures(room: &mut Talk, world: &World) {
    let missing = &mut room.state.missing;
    for member in &mut room.members {
        let Some(slug) = slug_of(member) else {
            continue;
        };
        let is_gone = world
            .character(slug)
            .is_none_or(|character| !character.is_accessible_to(Some(room.owner)));
        let was_missing = missing.contains(&member.seat);
        // A character of the world's file keeps its seat, since an edit may bring it back. A character that a person
        // has made, whose slug is a UUID, gives its seat up.
        let absence = if slug.as_str().parse::<Uuid>().is_ok() {
            MemberStanding::Outside
        } else {
            MemberStanding::Away
        };

        // `missing` lists the seats that this function has emptied, so that only those are given back.
        if is_gone && member.has_seat() && member.standing != absence {
            member.standing = absence;
            if !was_missing {
                missing.push(member.seat);
            }
        } else if !is_gone && was_missing {
            missing.retain(|seat| *seat != member.seat);
            if member.standing == absence {
                member.standing = MemberStanding::Seated;
            }
        }
    }
}
