//! Remembers in which rooms a line takes too long for characters to go on among themselves.

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_model::talks::talk::SeatNumber;
use std::collections::HashMap;
use std::time::Duration;

const SLOW_LINE: Duration = Duration::from_secs(20);
/// A room that is forgotten is recognised again by its next slow line.
const ROOMS_MAX: usize = 10_000;

/// The slow rooms, each with the character whose line was slow.
#[derive(Default)]
pub(super) struct SlowRooms(Mutex<HashMap<ConversationId, SeatNumber>>);

impl SlowRooms {
    /// Records how long a line took, and returns whether its room is slow. It stays slow until another character is quick,
    /// because the same one may be quick only thanks to the model's cache.
    pub(super) fn note_line(
        &self,
        room: ConversationId,
        speaker: SeatNumber,
        took: Duration,
    ) -> bool {
        let mut rooms = self.0.lock();
        if took > SLOW_LINE {
            if rooms.len() >= ROOMS_MAX {
                rooms.clear();
            }
            rooms.insert(room, speaker);
        } else if rooms.get(&room) != Some(&speaker) {
            rooms.remove(&room);
        }
        rooms.contains_key(&room)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn a_room_stays_slow_until_another_character_is_quick() {
        let rooms = SlowRooms::default();
        let lines = [
            (1, 20, false),
            (1, 21, true),
            (1, 3, true),
            (2, 60, true),
            (1, 3, false),
        ];
        for (speaker, seconds, is_slow) in lines {
            let took = Duration::from_secs(seconds);
            assert_eq!(
                rooms.note_line(ConversationId(Uuid::nil()), speaker, took),
                is_slow
            );
        }
    }
}
