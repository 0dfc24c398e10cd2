//! When people join a conversation, what they say is passed on to characters outside the room.

use super::{RoomRules, is_gentle, queue, turn_after};
use crate::treatment::Treatment;
use parlor_model::Roll;
use parlor_model::talks::talk::{
    MemberStanding, RoomCharacter, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine,
};
use uuid::Uuid;

/// Maximum number of outside characters who hear gossip from one room.
const CONFIDANTS_MAX: usize = 32;

impl RoomRules {
    /// Lets one of the line's listeners pass it on, if the person's line has any of its `times` left.
    pub(super) fn plan_gossip(
        &self,
        room: &mut Talk,
        line: &TalkLine,
        (asker, times): (SeatNumber, u32),
        host: Uuid,
    ) {
        if !room.state.joined_in || line.whisper || times == 0 || is_gentle(room) {
            return;
        }
        if self.world.pain(line).is_some() {
            return;
        }
        let mut roll = self.dice(room, line).roll("gossip");
        let mut listeners = self.listeners(room, line).into_iter();
        let Some((teller, _)) =
            listeners.find(|(_, me)| roll.chance(self.gossip_chance(line, &me.name)))
        else {
            return;
        };
        if let Some(confidant) = self.confidant(room, line, &mut roll) {
            let turn = RoomTurn {
                to: confidant,
                asker,
                audience: vec![teller, confidant],
                lines_left: times - 1,
                due_at: line.at + self.settings.pause.duration(),
                ..turn_after(line, RoomTurnKind::Gossip, teller, host)
            };
            queue(room, turn);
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

    /// Picks a character without a seat who has not heard the line. Companions only tell their owner's other
    /// companions, who are members from the start.
    fn confidant(&self, room: &mut Talk, line: &TalkLine, roll: &mut Roll) -> Option<SeatNumber> {
        let characters: Vec<_> = room
            .members
            .iter()
            .filter_map(|member| member.character.as_ref())
            .collect();
        let mut known: Vec<_> = room
            .members
            .iter()
            .filter(|member| !member.has_seat() && !member.is_person())
            .map(|member| member.seat)
            .collect();
        let is_closed = known.len() >= CONFIDANTS_MAX
            || characters.iter().any(|member| member.companion.is_some());
        known.retain(|seat| !line.audience.contains(seat));
        let strangers: Vec<_> = self
            .world
            .public_cast()
            .filter(|me| !is_closed && characters.iter().all(|member| member.slug != me.slug))
            .collect();
        if known.is_empty() && strangers.is_empty() {
            return None;
        }

        let drawn = roll.below(known.len() + strangers.len());
        if let Some(seat) = known.get(drawn) {
            return Some(*seat);
        }

        let me = strangers[drawn - known.len()];
        let character = RoomCharacter {
            slug: me.slug.clone(),
            companion: None,
        };
        let seat = Self::add_character(
            room,
            character,
            &me.name_in_talks(),
            MemberStanding::Outside,
        );
        Some(seat)
    }
}
