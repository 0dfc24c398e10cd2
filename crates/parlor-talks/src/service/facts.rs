//! Makes something happen in a world, or in one talk.

use crate::{TalkRef, Talks};
use parlor_model::talks::plot::{CastCircle, FACT_CHARS_MAX, FACTS_MAX, FactPoster, PostedFact};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::text::printable;
use parlor_model::{FactId, LineEdit, MessageId};
use parlor_ports::facts::{FACTS_FRESH_FOR, FactPosting};
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_world::World;

impl Talks {
    /// Checks the text of a fact, and returns it as it is stored.
    pub fn fact_text(text: &str) -> TalkResult<String> {
        let text = text.trim();
        if text.is_empty() || text.contains('\0') || text.chars().count() > FACT_CHARS_MAX {
            return Err(TalkError::InvalidFact);
        }
        Ok(printable(text.to_owned()))
    }

    /// Posts a fact to a world. When this returns, all processes know of it.
    pub async fn post_fact(&self, world: &World, fact: &PostedFact) -> TalkResult<()> {
        let posting = self
            .store
            .post_fact(&world.name, fact, FACTS_MAX as u32)
            .await?;
        if posting == FactPosting::Full {
            return Err(TalkError::TooManyFacts);
        }
        // Other processes cache a world's facts for this long.
        tokio::time::sleep(FACTS_FRESH_FOR).await;
        Ok(())
    }

    /// Withdraws a posted fact, unless its poster ranks above the caller. Returns false if it was never posted.
    pub async fn withdraw_fact(
        &self,
        world: &World,
        id: FactId,
        caller: FactPoster,
    ) -> TalkResult<bool> {
        let posted = self.store.posted_fact(&world.name, id).await?;
        match posted {
            Some(fact) if fact.poster > caller => return Err(TalkError::NotTheirFact),
            // Withdrawing writes to the store even if there is nothing to withdraw.
            None if caller == FactPoster::Visitor => return Ok(false),
            _ => {}
        }

        let is_known = self.store.withdraw_fact(&world.name, id).await?;
        // Other processes cache a world's facts for this long.
        tokio::time::sleep(FACTS_FRESH_FOR).await;
        Ok(is_known)
    }

    /// Fails unless one of the talk's characters is among the witnesses.
    pub fn check_witnesses(talk: &Talk, world: &World, witnesses: &CastCircle) -> TalkResult<()> {
        let mut characters = talk
            .seated()
            .filter_map(|member| world.character(&member.character.as_ref()?.slug));
        if characters.any(|character| character.is_in(witnesses)) {
            return Ok(());
        }
        let why = "none of 'known_by' is in this talk: leave it out for all who are";
        Err(TalkError::NoWitness(why.to_owned()))
    }

    /// Adds a [`TalkLine::narration`] to a talk, unless the talk has a line with its id.
    pub async fn narrate(
        &self,
        talk: &Talk,
        line: TalkLine,
        witnesses: &CastCircle,
    ) -> TalkResult<()> {
        self.port(talk.kind)?
            .narrate(talk.id, line, witnesses)
            .await
    }

    /// Deletes narration as the talk's owner would, from its branches too. Returns false for any other line.
    pub async fn withdraw_narration(&self, talk: &Talk, id: MessageId) -> TalkResult<bool> {
        let Some(line) = self.line(talk, id).await?.filter(TalkLine::is_narration) else {
            return Ok(false);
        };
        if !line.changes.deleted {
            let owner = Visitor {
                account: talk.owner,
                username: String::new(),
                name: None,
                may_edit: true,
                is_operator: false,
            };
            let delete = TalkCommand::Edit(id, LineEdit::Delete);
            let talk = TalkRef::from(talk);
            self.command(&owner, talk, delete).await?;
        }
        Ok(true)
    }
}
