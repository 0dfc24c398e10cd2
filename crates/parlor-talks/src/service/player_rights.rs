//! What a player may do in a world with `players_only_play`: begin a talk, speak, read, stop an answer and get help.
//! Everything else is editing, and is left to the game.

use crate::Talks;
use parlor_model::Slug;
use parlor_model::talks::talk::TalkChange;
use parlor_model::talks::talk_options::TalkChoices;
use parlor_services::rooms::NewRoom;
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;

impl Talks {
    /// Refuses a player's edit of anything in this world, if its players only play.
    pub fn check_players_may_edit(&self, world: &Slug) -> TalkResult<()> {
        match self.worlds.get(world) {
            Some(world) if world.plot.players_only_play => Err(TalkError::PlayersOnlyPlay),
            _ => Ok(()),
        }
    }

    /// Like [`Self::check_players_may_edit`], but lets the game pass.
    pub fn check_may_edit(&self, visitor: &Visitor, world: &Slug) -> TalkResult<()> {
        if visitor.may_edit {
            return Ok(());
        }
        self.check_players_may_edit(world)
    }

    /// Refuses a player who only plays any choice that departs from the talk as the world's author has written it.
    pub(super) fn check_choices(
        &self,
        visitor: &Visitor,
        world: &Slug,
        choices: &TalkChoices,
    ) -> TalkResult<()> {
        let chosen = &choices.changeable;
        // This copy keeps only the choices that don't count as editing.
        let harmless = TalkChange {
            title: chosen.title.clone(),
            greeting: chosen.greeting,
            is_separate: chosen.is_separate.filter(|is_separate| !is_separate),
            persona: chosen
                .persona
                .clone()
                .filter(|choice| choice.persona().is_none()),
            ..TalkChange::default()
        };
        if *chosen == harmless && !choices.is_blank {
            return Ok(());
        }
        self.check_may_edit(visitor, world)
    }

    /// A player writes the instructions of their own characters, so bringing one counts as editing.
    pub(super) fn check_cast(&self, visitor: &Visitor, room: &NewRoom) -> TalkResult<()> {
        let world = self.world_of_talks(room.world.as_str())?;
        let is_authored = room.characters.iter().all(|(seated, _)| {
            world
                .character(&seated.slug)
                .is_some_and(|character| character.owner.is_none())
        });
        if is_authored {
            return Ok(());
        }
        self.check_may_edit(visitor, &room.world)
    }
}

/// True for the commands that a player who only plays may use.
pub(super) fn is_play(command: &TalkCommand) -> bool {
    matches!(
        command,
        TalkCommand::GoOn { .. } | TalkCommand::Stop | TalkCommand::FalseAlarm
    )
}
