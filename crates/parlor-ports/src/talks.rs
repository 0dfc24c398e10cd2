//! Reads people's talks, whichever tables hold them. Part of the store.

use crate::accounts::AccountStore;
use crate::error::PortResult;
use crate::memories::Acquaintance;
use crate::page::{Cursor, Page};
use crate::room_store::TalkLineFilter;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{AccountId, ConversationId, MessageId, Slug, TalkKind};
use uuid::Uuid;

/// How many talks are read at a time when iterating over a list.
const TALKS_PER_PAGE: u32 = 200;

/// Which of the talks in which a person has a seat are listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TalkSelection {
    All,
    Rooms,
    Chats,
    ChatsWith { world: Slug, character: Slug },
}

impl From<&Acquaintance> for TalkSelection {
    fn from(acquaintance: &Acquaintance) -> Self {
        Self::ChatsWith {
            world: acquaintance.world.clone(),
            character: acquaintance.character.clone(),
        }
    }
}

/// The members of a talk that comes from here have the names that were stored with it.
#[async_trait]
#[delegable]
pub trait TalkReader: Send + Sync {
    /// One talk, whoever owns it. If `kind` is given, a talk of the other kind is not looked for.
    async fn talk(&self, id: ConversationId, kind: Option<TalkKind>) -> PortResult<Option<Talk>>;

    /// A page of a person's talks: the rooms, most recently active first, and then the chats, newest first. The last page
    /// may be empty.
    async fn talks(
        &self,
        person: Uuid,
        selection: &TalkSelection,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Talk>>;

    /// The lines of a talk that match a filter, oldest first.
    async fn talk_lines(&self, talk: &Talk, filter: TalkLineFilter) -> PortResult<Vec<TalkLine>>;

    /// One line, whoever heard it.
    async fn talk_line(&self, talk: &Talk, id: MessageId) -> PortResult<Option<TalkLine>>;

    /// For each talk of a list, the first 1,000 characters of the last line that a person heard, without its other
    /// versions. Only the first 50 rooms get one, because each takes a query.
    async fn last_lines(&self, talks: &[Talk], person: Uuid) -> PortResult<Vec<Option<TalkLine>>>;
}

/// Goes through all pages of [`TalkReader::talks`], holding one at a time.
pub async fn for_each_talk(
    store: &dyn TalkReader,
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
