//! Characters that are added to a world while it runs, by its operator or by people.
//!
//! [`Characters`] is the service of a running server, which the HTTP API and the library call. The command line has no
//! server, and calls the [`importer`] below it.

mod cards;
mod edit;
mod entry;
mod error;
mod fit;
pub mod importer;
mod moving_in;
mod pictures;
mod publishing;
mod quota;
mod saving;
mod versions;

pub use cards::{AddedCharacter, CardExport, card_warnings};
pub use edit::{CharacterEdit, PictureChange};
pub use entry::entry_of;
pub use error::CharacterError;
pub use pictures::{PictureConverter, PictureFile};
pub use publishing::unlist;
pub use quota::{CatalogueQuota, DEFAULT_ACCOUNT_QUOTA, Requester, SERVER_IS_FULL};
pub use saving::{CardOwner, SavedCharacter};
pub use versions::CardVersions;

use parlor_model::Clock;
use parlor_model::id::Ids;
use parlor_ports::catalogue::{Catalogue, QuotaRule};
use parlor_ports::imports::ImportRecords;
use parlor_services::completion::CharacterCompletion;
use parlor_services::director::Director;
use parlor_services::worlds::Worlds;
use parlor_world::{World, WorldStanding};
use std::sync::Arc;

/// Saves, publishes and removes characters, and keeps the casts up to date. Cheap to clone.
#[derive(Clone)]
pub struct Characters {
    pub store: Arc<dyn Catalogue>,
    pub imports: Arc<dyn ImportRecords>,
    pub worlds: Worlds,
    pub director: Arc<dyn Director>,
    /// Tells whether a card fits into the context of a world's model.
    pub completion: Arc<dyn CharacterCompletion>,
    pub clock: Arc<dyn Clock>,
    pub ids: Ids,
    pub converter: Arc<PictureConverter>,
}

impl Characters {
    /// The home of a new character: the world whose model and settings its talks use. Unless a world is `named`, that is
    /// the first one for chats that the server was started with, or else the built-in one. A world that was opened on the
    /// page is never chosen, since it may be gone tomorrow.
    ///
    /// # Errors
    /// Fails if the named world is not open for chats. Without any such world, only operators may add characters.
    pub fn home_for(
        &self,
        owner: CardOwner,
        named: Option<&str>,
    ) -> Result<Arc<World>, CharacterError> {
        let open_worlds = self.worlds.all();
        let mut for_chats = open_worlds
            .iter()
            .filter(|world| world.has_chat())
            .cloned()
            .peekable();
        let may_add = owner.requester.is_exempt() || for_chats.peek().is_some();
        let built_in = self.worlds.built_in().filter(|_| may_add);

        let mut homes = for_chats.chain(built_in);
        let found = match named {
            Some(name) => homes.find(|world| world.name.as_str() == name),
            // `false` sorts first, so a world that was opened on the page comes last.
            None => homes.min_by_key(|world| world.edition.standing == WorldStanding::Opened),
        };
        found.ok_or(CharacterError::UnknownWorld)
    }

    /// Brings people's characters and the casts up to date with the store.
    pub async fn refresh_casts(&self) {
        let worlds = self.worlds.with_placeholders();
        // One check covers all worlds.
        if let Some(world) = worlds.iter().find(|world| world.has_chat()) {
            self.director.look_for_newcomers(&world.name).await;
        }
    }
}
