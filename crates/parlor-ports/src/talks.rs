//! Selects and goes through a person's talks.

use crate::accounts::AccountStore;
use crate::error::PortResult;
use crate::memories::Acquaintance;
use crate::room_store::RoomStore;
use parlor_model::talks::talk::Talk;
use parlor_model::{AccountId, Slug};
use uuid::Uuid;

/// How many talks are read at a time when iterating over a list.
const TALKS_PER_PAGE: u32 = 200;

/// Which of the talks in which a person has a seat are listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TalkSelection {
    All,
    Rooms,
    Chats,
    ChatsWith {
        world: Slug,
        character: Slug,
    },
    /// The talks in which this character has a seat.
    Seating {
        world: Slug,
        character: Slug,
        includes_chats: bool,
    },
}

impl From<&Acquaintance> for TalkSelection {
    fn from(acquaintance: &Acquaintance) -> Self {
        Self::ChatsWith {
            world: acquaintance.world.clone(),
            character: acquaintance.character.clone(),
        }
    }
}

/// Goes through all pages of [`RoomStore::talks`], holding one at a time.
pub async fn for_each_talk(
    store: &dyn RoomStore,
    person: Uuid,
    selection: &TalkSelection,
    mut visit: impl FnMut(Talk),
) -> PortResult<()> {
    let mut after = None;
    loop {
        let page = store
            .talks(person, selection, after, TALKS_PER_PAGE)
            .await?;
        page.items.into_iter().for_each(&mut visit);
        after = page.next;
        if after.is_none() {
            return Ok(());
        }
    }
}

/// Looks up the name of a talk's owner, if the talk lacks it.
pub async fn fill_in_owner_name(store: &dyn AccountStore, talk: &mut Talk) -> PortResult<()> {
    if talk.lacks_owner_name()
        && let Some(account) = store.account(AccountId(talk.owner)).await?
    {
        talk.fill_in_owner_name(account.chosen_name().as_deref());
    }
    Ok(())
}
