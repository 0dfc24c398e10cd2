//! Brings a room up to date with its world's cast, which may have been edited since the room last changed.

use super::RoomRules;
use parlor_model::talks::talk::{CHARACTER_SEAT, MemberStanding, Talk, TalkMember};
use parlor_model::text::likeness::NamesInTalk;
use parlor_model::{Name, Slug};
use parlor_world::{Character, World};
use uuid::Uuid;

impl RoomRules {
    /// Gives the characters their current names. One that has left the world leaves the table until it is back.
    pub fn follow_cast(room: &mut Talk, world: &World) {
        if !world.hosts(room) {
            return;
        }
        if let Some(slug) = room.partner() {
            // A chat has no other seat, so its character is never numbered and never leaves.
            if let Some(me) = world.partner(slug, room.owner)
                && let Some(member) = room.member_mut(CHARACTER_SEAT)
            {
                member.name = me.name_in_talks();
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

/// A person gives way to a character whom everybody can see, as they do when they sit down. Otherwise it is the renamed
/// character who gets a number.
fn follow_names(room: &mut Talk, world: &World) {
    let renamed: Vec<_> = (room.members.iter())
        .filter_map(|member| {
            let me = world.character(slug_of(member)?)?;
            let name = name_in(room, world, me);
            (name != member.name && me.is_for(Some(room.owner))).then_some((member.seat, me, name))
        })
        .collect();
    if renamed.is_empty() {
        return;
    }

    // Characters who have swapped their names free them for each other in the first round.
    for (seat, me, wanted) in renamed.iter().chain(&renamed) {
        let taken = room
            .members
            .iter()
            .filter(|other| other.seat != *seat && !(other.is_person() && me.is_public()))
            .map(|other| other.name.as_str());
        let name = NamesInTalk::of(taken).take(wanted);
        room.rename(*seat, name);
    }
    RoomRules::tell_apart(room);
}

/// Namesakes that belong to the room's owner keep the numbers that they have in the owner's lists.
fn name_in(room: &Talk, world: &World, me: &Character) -> Name {
    let has_namesake = me.owner == Some(room.owner)
        && room
            .members
            .iter()
            .filter_map(|member| world.character(slug_of(member)?))
            .any(|other| other.name == me.name && other.owner == me.owner && other.slug != me.slug);
    let name = me.name_in_talks();
    if has_namesake && name == me.name {
        world.label_of(me, me.owner).into()
    } else {
        name
    }
}

/// Every departure can be undone, because a character that a person has just made may not have reached this process yet.
fn follow_departures(room: &mut Talk, world: &World) {
    let missing = &mut room.state.missing;
    for member in &mut room.members {
        let Some(slug) = slug_of(member) else {
            continue;
        };
        let is_gone = world
            .character(slug)
            .is_none_or(|me| !me.is_for(Some(room.owner)));
        let was_missing = missing.contains(&member.seat);
        // A character of the world's file keeps its seat, since an edit may bring it back. A person's has an id for its slug.
        let absence = if slug.as_str().parse::<Uuid>().is_ok() {
            MemberStanding::Outside
        } else {
            MemberStanding::Away
        };

        if is_gone && member.has_seat() && member.standing != absence {
            member.standing = absence;
            missing.extend((!was_missing).then_some(member.seat));
        } else if !is_gone && was_missing {
            missing.retain(|seat| *seat != member.seat);
            if member.standing == absence {
                member.standing = MemberStanding::Seated;
            }
        }
    }
}
