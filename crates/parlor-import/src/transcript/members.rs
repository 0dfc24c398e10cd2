//! Seats the members of a group at an imported talk, when they are known from outside its file.

use super::{ReadTranscript, TranscriptError, narrate};
use parlor_model::talks::transcript::TranscriptSpeaker;
use parlor_model::text::likeness::look_alike;

impl ReadTranscript {
    /// Makes the talk a room with exactly these characters, whether or not they have spoken. The lines of any other
    /// character become narration under that one's name.
    pub fn with_members(mut self, members: Vec<String>) -> Result<Self, TranscriptError> {
        let seats: Vec<_> = self
            .chat
            .characters
            .iter()
            .map(|name| members.iter().position(|member| look_alike(member, name)))
            .collect();

        let mut narrated = 0;
        for (number, line) in (1..).zip(&mut self.chat.lines) {
            if let Some(hearers) = &mut line.audience.characters {
                *hearers = hearers
                    .iter()
                    .filter_map(|index| *seats.get(*index)?)
                    .collect();
            }
            let TranscriptSpeaker::Character(speaker) = line.speaker else {
                continue;
            };
            if let Some(seat) = seats.get(speaker).copied().flatten() {
                line.speaker = TranscriptSpeaker::Character(seat);
            } else {
                narrate(line, number)?;
                narrated += 1;
            }
        }

        self.chat.characters = members;
        self.chat.is_room = true;
        self.note_count(
            "Messages by characters who are not in the group, which become narration",
            narrated,
        );
        Ok(self)
    }
}
