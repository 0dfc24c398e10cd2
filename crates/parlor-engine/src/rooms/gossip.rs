//! When people join a conversation, what they say is passed on to characters outside the room.

use super::{RoomRules, is_gentle, queue_turn, turn_after};
use crate::treatment::Treatment;
use parlor_model::Roll;
use parlor_model::talks::talk::{
    MemberStanding, RoomCharacter, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine,
};
use uuid::Uuid;

/// Maximum number of outside characters who hear gossip from one room.
const CONFIDANTS_MAX: usize = 32;

impl RoomRules {
    /// Lets one of the line's listeners pass it on. `asker` is the person whose words are passed on, and `times_left`
    /// is how often that may still happen.
    pub(super) fn plan_gossip(
        &self,
        room: &mut Talk,
        line: &TalkLine,
        (asker, times_left): (SeatNumber, u32),
        host: Uuid,
    ) {
        if !room.state.joined_in || line.whisper || times_left == 0 || is_gentle(room) {
            return;
        }
        if self.world.pain(line).is_some() {
            return;
        }
        let mut roll = self.dice(room, line).roll("gossip");
        // The first listener whose roll succeeds is the teller.
        let mut listeners = self.listeners(room, line).into_iter();
        let Some((teller, _)) =
            listeners.find(|(_, listener)| roll.chance(self.gossip_chance(line, &listener.name)))
        else {
            return;
        };
        if let Some(confidant) = self.pick_confidant(room, line, &mut roll) {
            let turn = RoomTurn {
                to: confidant,
                asker,
                audience: vec![teller, confidant],
                lines_left: times_left - 1,
                due_at: line.at + self.settings.pause.duration(),
                ..turn_after(line, RoomTurnKind::Gossip, teller, host)
            };
            queue_turn(room, turn);
        }
    }

    /// The chance that a character who has heard a line goes and tells somebody.
    pub fn gossip_chance(&self, line: &TalkLine, listener: &str) -> f64 {
        self.settings.gossip.unwrap_or_else(|| {
            let is_angry = Treatment::of(&line.text, listener) == Some(Treatment::Hostile);
            self.gossip
                .as_ref()
                .map_or(0.0, |gossip| gossip.chance(f64::from(is_angry)))
        })
    }

    /// Picks a character without a seat who has not heard the line, and makes it an outside member if it is no member
    /// yet. Companions only tell their owner's other companions, who are members from the start.
    fn pick_confidant(
        &self,
        room: &mut Talk,
        line: &TalkLine,
        roll: &mut Roll,
    ) -> Option<SeatNumber> {
        let member_characters: Vec<_> = room
            .members
            .iter()
            .filter_map(|member| member.character.as_ref())
            .collect();
        let mut outside_members: Vec<_> = room
            .members
            .iter()
            .filter(|member| !member.has_seat() && !member.is_person())
            .map(|member| member.seat)
            .collect();
        // The confidant is an outside member or a stranger, which is a character of the world who is no member yet.
        let is_closed_to_strangers = outside_members.len() >= CONFIDANTS_MAX
            || member_characters
                .iter()
                .any(|member| member.companion.is_some());
        outside_members.retain(|seat| !line.audience.contains(seat));
        let strangers: Vec<_> = self
            .world
            .public_cast()
            .filter(|candidate| {
                !is_closed_to_strangers
                    && member_characters
                        .iter()
                        .all(|member| member.slug != candidate.slug)
            })
            .collect();
        if outside_members.is_empty() && strangers.is_empty() {
            return None;
        }

        // One draw covers both lists.
        let drawn = roll.below(outside_members.len() + strangers.len());
        if let Some(seat) = outside_members.get(drawn) {
            return Some(*seat);
        }

        let stranger = strangers[drawn - outside_members.len()];
        let character = RoomCharacter {
            slug: stranger.slug.clone(),
            companion: None,
        };
        let seat = Self::add_character(
            room,
            character,
            &stranger.name_in_talks(),
            MemberStanding::Outside,
        );
        Some(seat)
    }
}
