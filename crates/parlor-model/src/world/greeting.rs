//! Which of a world's greetings opens a talk.

use super::{Character, World};
use crate::room::{Room, SeatNumber};
use crate::talk_options::Greeter;

impl Greeter for Character {
    fn name(&self) -> &str {
        &self.name
    }

    fn has_greeting(&self, number: usize) -> bool {
        self.greeting(number, &[]).is_some()
    }
}

impl Room {
    /// The first character in the talk, whose greeting opens it. `None` if the person joined in,
    /// because they are not greeted then.
    pub fn greeter<'a>(&self, world: &'a World) -> Option<(SeatNumber, &'a Character)> {
        let first = self.members.iter().find(|member| !member.is_person());
        let first = first.filter(|_| !self.state.joined_in)?;
        let character = world.character(&first.character.as_ref()?.slug)?;
        Some((first.seat, character))
    }

    /// The greeting that [`Self::greeter`] says to the owner, with the greeter's seat. It is not
    /// stored as a line.
    pub fn greeting(&self, world: &World) -> Option<(SeatNumber, String)> {
        let (seat, character) = self.greeter(world)?;
        let owner = self.person(self.owner)?.name.clone();
        let words = character.greeting(self.state.options.greeting, &[owner])?;
        Some((seat, words))
    }
}
