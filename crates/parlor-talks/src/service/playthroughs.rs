//! Saves, loads and changes a player's playthrough of a world.

use crate::Talks;
use chrono::{DateTime, Utc};
use parlor_engine::plot::PlayerCase;
use parlor_model::FactId;
use parlor_model::talks::plot::{CastCircle, Playthrough, PlaythroughChange, PlaythroughFact};
use parlor_model::text::without_invisible;
use parlor_ports::facts::FACTS_FRESH_FOR;
use parlor_ports::playthroughs::{
    ListedSave, LoadedSave, NewSave, PlaythroughRefusal, SAVE_DATA_BYTES_MAX, SAVE_NAME_CHARS_MAX,
    SaveChoice, WorldPlayer,
};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::World;
use uuid::Uuid;

/// A fact that a game gives to a player. It needs an id, a text, or both.
#[derive(Debug, Clone, Copy)]
pub struct GivenFact<'a> {
    /// The id in the world file, that of a posted fact, or a name that the game chooses.
    pub id: Option<&'a str>,
    pub text: Option<&'a str>,
    pub at: DateTime<Utc>,
}

impl Talks {
    /// What a player has found out, and what the game has added to their playthrough.
    pub async fn case(&self, player: &WorldPlayer) -> TalkResult<(PlayerCase, Playthrough)> {
        let playthrough = self.store.playthrough(player).await?;
        let mut lines = self.store.case_lines(&player.world, player.owner).await?;
        // Another player's accusation in the same talk closes only that player's case.
        lines.retain(|found| {
            found.line.changes.plot.accused().is_none() || found.line.account == Some(player.owner)
        });
        Ok((PlayerCase::in_playthrough(lines, &playthrough), playthrough))
    }

    /// Changes a playthrough, and returns it. When this returns, all processes know of the change.
    pub async fn change_playthrough(
        &self,
        player: &WorldPlayer,
        change: PlaythroughChange,
    ) -> TalkResult<Playthrough> {
        let playthrough = self.store.change_playthrough(player, &change).await??;
        tokio::time::sleep(FACTS_FRESH_FOR).await;
        Ok(playthrough)
    }

    /// Lets a player know a fact, as if a character had told it. Giving it again changes nothing.
    pub async fn give_fact(
        &self,
        world: &World,
        player: &WorldPlayer,
        given: GivenFact<'_>,
    ) -> TalkResult<PlaythroughFact> {
        let text = given.text.map(Self::fact_text).transpose()?;
        // A fact that is given only by its text is the world's fact with that text, or else gets an id derived from the
        // text.
        let id = match (given.id, &text) {
            (Some(id), _) => world.plot.fact_id(&world.name, id),
            (None, Some(text)) => match world.plot.facts.all().find(|fact| fact.text == *text) {
                Some(fact) => fact.id,
                None => world.plot.fact_id(&world.name, text),
            },
            (None, None) => return Err(TalkError::UnknownFact),
        };
        if text.is_none() && !self.is_fact(world, player, id).await? {
            return Err(TalkError::UnknownFact);
        }

        let in_file = world.plot.facts.get(id);
        let fact = PlaythroughFact {
            id,
            // A text that equals the one in the world file is not stored.
            text: text.filter(|text| in_file.is_none_or(|fact| fact.text != *text)),
            known_by: CastCircle::default(),
            secret: false,
            at: given.at,
            given_at: Some(given.at),
        };
        let change = PlaythroughChange::Add(fact.clone());
        let playthrough = self.change_playthrough(player, change).await?;
        Ok(playthrough.fact(id).cloned().unwrap_or(fact))
    }

    /// True if the world file or the playthrough has this fact, or if it was posted.
    async fn is_fact(&self, world: &World, player: &WorldPlayer, id: FactId) -> TalkResult<bool> {
        Ok(world.plot.facts.get(id).is_some()
            || self.store.playthrough(player).await?.fact(id).is_some()
            || self.store.posted_fact(&world.name, id).await?.is_some())
    }

    /// Saves a playthrough, in place of any save with the same name.
    pub async fn save(&self, player: &WorldPlayer, save: NewSave) -> TalkResult<ListedSave> {
        let name = &save.name;
        let is_valid = (1..=SAVE_NAME_CHARS_MAX).contains(&name.chars().count())
            && !name.contains(char::is_control)
            && *name == without_invisible(name);
        if !is_valid {
            return Err(TalkError::InvalidSaveName);
        }
        if save.data.to_string().len() > SAVE_DATA_BYTES_MAX {
            return Err(TalkError::SaveDataTooLarge);
        }

        let player = player.clone();
        self.run_bulk(player.owner, move |talks| async move {
            talks.admit_saving_or_loading(player.owner).await?;
            talks.storage().admit(player.owner, 0).await?;
            let saved = talks.store.save_playthrough(&player, &save).await??;
            talks
                .storage()
                .note_stored(player.owner, saved.bytes.into());
            talks.charge_for_save(player.owner, saved.bytes).await;
            Ok(saved)
        })
        .await
    }

    /// Replaces a playthrough with the save of this name, or starts over if there is no name. It ends the subscriptions
    /// to the talks that it deletes.
    pub async fn load_save(
        &self,
        player: &WorldPlayer,
        name: Option<&str>,
        now: DateTime<Utc>,
    ) -> TalkResult<LoadedSave> {
        // No save has a NUL in its name, and PostgreSQL would refuse to search for one.
        if name.is_some_and(|name| name.contains('\0')) {
            return Err(PlaythroughRefusal::UnknownSave.into());
        }

        let choice = SaveChoice {
            name: name.map(str::to_owned),
            seed: (self.ids)(),
            now,
        };
        let player = player.clone();
        let loaded = self
            .run_bulk(player.owner, move |talks| async move {
                talks.admit_saving_or_loading(player.owner).await?;
                let saves = talks.store.saves(player.owner, Some(&player.world)).await?;
                let loaded = talks.store.load_playthrough(&player, &choice).await??;
                if let Some(save) = saves
                    .iter()
                    .find(|save| choice.name.as_ref() == Some(&save.name))
                {
                    talks.charge_for_save(player.owner, save.bytes).await;
                }
                Ok(loaded)
            })
            .await?;

        let disconnecting = async {
            if let Some(chats) = &self.chats {
                for chat in &loaded.deleted_chats {
                    chats.disconnect_all(*chat).await;
                }
            }
        };
        // Other processes may be unaware of the change for `FACTS_FRESH_FOR`.
        tokio::join!(disconnecting, tokio::time::sleep(FACTS_FRESH_FOR));
        Ok(loaded)
    }

    pub async fn delete_save(&self, player: &WorldPlayer, name: &str) -> TalkResult<()> {
        if name.contains('\0') || !self.store.delete_save(player, name).await? {
            return Err(PlaythroughRefusal::UnknownSave.into());
        }
        Ok(())
    }

    /// Counts a save or a load as one line, and checks that earlier ones have left something of the allowance for saves.
    async fn admit_saving_or_loading(&self, account: Uuid) -> TalkResult<()> {
        self.count_as_line(allowance_for_saves(account)).await?;
        self.count_as_line(account).await
    }

    /// Charges for the size of a save that has been written or loaded.
    async fn charge_for_save(&self, account: Uuid, bytes: u32) {
        if let Some(chats) = &self.chats {
            // The work is done. If it has used up the allowance, it is the next save or load that is refused.
            let _ = chats
                .count_import(allowance_for_saves(account), bytes.into())
                .await;
        }
    }

    /// Counts a request against the person's limit of lines.
    pub(crate) async fn count_as_line(&self, account: Uuid) -> TalkResult<()> {
        match &self.chats {
            Some(chats) => Ok(chats.count_line(account).await?),
            None => Ok(()),
        }
    }
}

/// The key under which the sizes of a player's saves are counted. It differs from the key for their lines, so that a
/// game that saves often doesn't keep its player from talking.
fn allowance_for_saves(account: Uuid) -> Uuid {
    Uuid::new_v5(&account, b"saves")
}
