//! Remembers at which tables a line takes too long for characters to go on among themselves.

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_model::talks::talk::SeatNumber;
use std::collections::HashMap;
use std::time::Duration;

const SLOW_LINE: Duration = Duration::from_secs(20);
/// A table that is forgotten is recognised again by its next slow line.
const TABLES_MAX: usize = 10_000;

/// The slow tables, each with the character whose line was slow.
#[derive(Default)]
pub(super) struct SlowTables(Mutex<HashMap<ConversationId, SeatNumber>>);

impl SlowTables {
    /// Records how long a line took, and returns whether its table is slow. It stays slow until another character is quick,
    /// because the same one may be quick only thanks to the model's cache.
    pub(super) fn note_line(
        &self,
        room: ConversationId,
        speaker: SeatNumber,
        took: Duration,
    ) -> bool {
        let mut tables = self.0.lock();
        if took > SLOW_LINE {
            if tables.len() >= TABLES_MAX {
                tables.clear();
            }
            tables.insert(room, speaker);
        } else if tables.get(&room) != Some(&speaker) {
            tables.remove(&room);
        }
        tables.contains_key(&room)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn a_table_stays_slow_until_another_character_is_quick() {
        let tables = SlowTables::default();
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
                tables.note_line(ConversationId(Uuid::nil()), speaker, took),
                is_slow
            );
        }
    }
}
