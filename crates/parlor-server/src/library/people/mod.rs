//! The way into talks: people, their chats and rooms, and facts.

mod cards;
mod mystery;
mod talk;

pub use cards::OwnCharacter;
pub use mystery::MysteryVerdict;
pub use talk::TalkHandle;

use super::ParlorError;
use parlor_accounts::Auth;
use parlor_characters::{CatalogueQuota, Characters};
use parlor_model::people::account::{NAME_RULE, is_person_name};
use parlor_model::talks::plot::{FactPoster, PostedFact};
use parlor_model::talks::talk::TalkChange;
use parlor_model::talks::talk_options::TalkChoices;
use parlor_model::{Clock, ConversationId, FactId};
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::NotebookQuery;
use parlor_ports::retention::UsedThing;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{CastView, ChatPartner, RoomCast, Talks};
use parlor_world::{Character, World};
use std::fmt;
use std::sync::{Arc, Weak};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// What the library's handles need of a running server.
pub(super) struct LibraryParts {
    pub(super) talks: Talks,
    pub(super) characters: Characters,
    pub(super) quota: CatalogueQuota,
    pub(super) auth: Auth,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) text_bytes_max: usize,
    pub(super) shutdown: CancellationToken,
}

impl LibraryParts {
    /// Records a use, so that retention keeps what the program still uses.
    pub(super) fn record_use(&self, account: Uuid, thing: UsedThing) {
        self.auth.record_use(account, thing);
    }
}

/// Stored chats and rooms, with the same rules as in the HTTP API. Cheap to clone. Once Parlor has stopped, every call
/// fails with [`ParlorError::Stopped`].
#[derive(Debug, Clone)]
pub struct ParlorTalks(pub(super) Weak<LibraryParts>);

impl ParlorTalks {
    pub(super) fn parts(&self) -> Result<Arc<LibraryParts>, ParlorError> {
        self.0
            .upgrade()
            .filter(|parts| !parts.shutdown.is_cancelled())
            .ok_or(ParlorError::Stopped)
    }

    /// The person whom your program knows as `user`. Their account is created on first use, and is the one that
    /// `POST /api/tokens` signs in for the same `user`. Characters call them `name`, and never learn `user`.
    pub async fn person(&self, user: &str, name: &str) -> Result<ParlorPerson, ParlorError> {
        if !is_person_name(name.trim()) {
            return Err(ParlorError::Invalid(NAME_RULE.to_owned()));
        }
        let parts = self.parts()?;
        let account = parts
            .auth
            .backend_account(user, Some(name))
            .await
            .map_err(ParlorError::from_account_error)?;

        Ok(ParlorPerson {
            talks: self.clone(),
            account: account.id.0,
        })
    }

    /// Makes something happen in a world, and returns the fact's id. `known_by` names the characters, groups or places
    /// that witness it; if it is empty, everybody does.
    pub async fn post_fact(
        &self,
        world: &str,
        text: &str,
        known_by: &[&str],
    ) -> Result<Uuid, ParlorError> {
        let parts = self.parts()?;
        let world = parts
            .talks
            .world(world)
            .map_err(ParlorError::from_talk_error)?;
        let fact = new_fact(&parts, CastView::default(), &world, text, known_by).await?;
        parts
            .talks
            .post_fact(&world, &fact)
            .await
            .map(|()| fact.id.0)
            .map_err(ParlorError::from_talk_error)
    }

    /// Withdraws a posted fact, so that characters no longer know it. Returns false if it was never posted.
    pub async fn withdraw_fact(&self, world: &str, fact: Uuid) -> Result<bool, ParlorError> {
        let parts = self.parts()?;
        let world = parts
            .talks
            .world(world)
            .map_err(ParlorError::from_talk_error)?;
        parts
            .talks
            .withdraw_fact(&world, FactId(fact), FactPoster::Game)
            .await
            .map_err(ParlorError::from_talk_error)
    }
}

pub(super) async fn new_fact(
    parts: &LibraryParts,
    view: CastView,
    world: &World,
    text: &str,
    known_by: &[&str],
) -> Result<PostedFact, ParlorError> {
    let names: Vec<_> = known_by.iter().map(|name| (*name).to_owned()).collect();
    // Without names, everybody witnesses the fact.
    let names = Some(&names[..]).filter(|names| !names.is_empty());
    let known_by = parts.talks.witnesses(view, world, names).await;
    Ok(PostedFact {
        id: FactId((parts.talks.ids)()),
        text: Talks::fact_text(text).map_err(ParlorError::from_talk_error)?,
        known_by: known_by.map_err(ParlorError::from_talk_error)?,
        secret: false,
        at: parts.clock.now(),
        poster: FactPoster::Game,
    })
}

/// The choices for a talk that begins. The default has none.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct NewTalk(TalkChoices);

impl NewTalk {
    /// The title in lists. Without one, a chat is named after its first line, and a room after its characters.
    pub fn title(mut self, title: impl Into<String>) -> Self {
        self.changeable().title = Some(title.into());
        self
    }

    /// An author's note, which a language model or your own dialect is given with every line.
    pub fn note(mut self, note: impl Into<String>) -> Self {
        self.changeable().note = Some(note.into());
        self
    }

    /// Begins without what the characters know from other talks. Nothing is erased.
    pub fn blank(mut self) -> Self {
        self.0.is_blank = true;
        self
    }

    /// Keeps the talk apart: it recalls no other talk, and is recalled in none.
    pub fn separate(mut self) -> Self {
        self.changeable().is_separate = Some(true);
        self
    }

    fn changeable(&mut self) -> &mut TalkChange {
        &mut self.0.changeable
    }
}

/// Acts for one person. Cheap to clone.
#[derive(Clone)]
pub struct ParlorPerson {
    pub(super) talks: ParlorTalks,
    pub(super) account: Uuid,
}

impl fmt::Debug for ParlorPerson {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ParlorPerson").field(&self.account).finish()
    }
}

impl ParlorPerson {
    /// The id of their account, as the HTTP API and webhooks have it.
    pub fn id(&self) -> Uuid {
        self.account
    }

    /// The running server, and this person as they are now.
    pub(super) async fn visitor(&self) -> Result<(Arc<LibraryParts>, Visitor), ParlorError> {
        let parts = self.talks.parts()?;
        let visitor = parts.talks.visitor(self.account).await;
        Ok((parts, visitor.map_err(ParlorError::from_talk_error)?))
    }

    fn handle(&self, id: ConversationId) -> TalkHandle {
        let person = self.clone();
        TalkHandle { person, id }
    }

    /// Begins a chat with a character, who is named by slug or name.
    pub async fn begin_chat(
        &self,
        world: &str,
        character: &str,
        choices: NewTalk,
    ) -> Result<TalkHandle, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let (world, character) = find_character(&parts, &visitor, world, character)?;
        let partner = ChatPartner { world, character };

        let begun = parts.talks.begin_chat(visitor, partner, choices.0).await;
        Ok(self.handle(begun.map_err(ParlorError::from_talk_error)?.id))
    }

    /// Creates a room with these characters, who are named by slug or name.
    pub async fn begin_room(
        &self,
        world: &str,
        characters: &[&str],
        choices: NewTalk,
    ) -> Result<TalkHandle, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let cast = RoomCast::Characters(characters.iter().map(|name| (*name).to_owned()).collect());
        let (room, _) = parts
            .talks
            .begin_room(&visitor, Some(world), cast, choices.0)
            .await
            .map_err(ParlorError::from_talk_error)?;
        Ok(self.handle(room.id))
    }

    /// Takes the seat that a code from [`TalkHandle::invite`] gives. They know nothing of what was said before.
    pub async fn accept(&self, invitation: &str) -> Result<TalkHandle, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let room = parts.talks.accept(&visitor, invitation).await;
        Ok(self.handle(room.map_err(ParlorError::from_talk_error)?.id))
    }

    /// One of their talks, by its [id](TalkHandle::id).
    pub async fn talk(&self, id: Uuid) -> Result<TalkHandle, ParlorError> {
        let id = ConversationId(id);
        self.talks
            .parts()?
            .talks
            .find(self.account, id.into())
            .await
            .map(|_| self.handle(id))
            .map_err(ParlorError::from_talk_error)
    }

    /// Their latest 10,000 chats and as many rooms, most recently active first.
    pub async fn talks(&self) -> Result<Vec<TalkHandle>, ParlorError> {
        let parts = self.talks.parts()?;
        let latest = parts
            .talks
            .list(self.account, ROOMS_LISTED_MAX)
            .await
            .map_err(ParlorError::from_talk_error)?;
        Ok(latest
            .talks
            .iter()
            .map(|talk| self.handle(talk.id))
            .collect())
    }

    /// What a character remembers of this person that fits these words, best first. With no words, it is what the
    /// person has told about themselves.
    pub async fn memories(
        &self,
        world: &str,
        character: &str,
        words: &str,
    ) -> Result<Vec<String>, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let (world, character) = find_character(&parts, &visitor, world, character)?;
        let acquaintance = Acquaintance {
            owner: self.account,
            world: world.name.clone(),
            character: character.slug.clone(),
        };
        parts.record_use(
            self.account,
            UsedThing::Notebook(acquaintance.world.clone()),
        );

        let query = match words.trim() {
            "" => NotebookQuery::Overview,
            words => NotebookQuery::Search(words.to_owned()),
        };
        let entries = parts
            .talks
            .notebook(&acquaintance.into(), query)
            .await
            .map_err(ParlorError::from_talk_error)?;
        Ok(entries.into_iter().map(|entry| entry.text).collect())
    }

    /// Permanently deletes their account with all its data.
    pub async fn delete(self) -> Result<(), ParlorError> {
        let parts = self.talks.parts()?;
        parts
            .talks
            .delete_person(self.account)
            .await
            .map(drop)
            .map_err(ParlorError::from_talk_error)
    }
}

/// Looks up a world and a character in it by name. Fails unless this visitor may talk with that character.
fn find_character(
    parts: &LibraryParts,
    visitor: &Visitor,
    world: &str,
    name: &str,
) -> Result<(Arc<World>, Arc<Character>), ParlorError> {
    let world = parts
        .talks
        .world_of_talks(world)
        .map_err(ParlorError::from_talk_error)?;
    let view = CastView::of(visitor);
    if !view.may_talk_in(&world) {
        return Err(ParlorError::Invalid(format!(
            "people can't talk with the characters of '{}': its file can allow that with [mechanics.rooms]",
            world.name
        )));
    }

    let character = view.find_named(&world, name).cloned().ok_or_else(|| {
        ParlorError::from_talk_error(TalkError::UnknownCharacter(name.to_owned()))
    })?;
    Ok((world, character))
}
