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
mod pictures;
mod publishing;
mod quota;
mod saving;
mod versions;

pub use cards::{AddedCharacter, CardExport, card_warnings};
pub use edit::{CharacterEdit, PictureChange};
pub use entry::entry_of;
pub use error::CharacterError;
pub use pictures::PictureFile;
pub use quota::{CatalogueQuota, DEFAULT_ACCOUNT_QUOTA, Requester, SERVER_IS_FULL};
pub use saving::{CardOwner, SavedCharacter};
pub use versions::CardVersions;

use parlor_model::Clock;
use parlor_model::id::Ids;
use parlor_ports::catalogue::Catalogue;
use parlor_services::completion::CharacterCompletion;
use parlor_services::director::Director;
use parlor_services::worlds::Worlds;
use parlor_world::World;
use std::sync::Arc;

/// Saves, publishes and removes characters, and keeps the casts up to date. Cheap to clone.
#[derive(Clone)]
pub struct Characters {
    pub store: Arc<dyn Catalogue>,
    pub worlds: Worlds,
    pub director: Arc<dyn Director>,
    /// Tells whether a card fits into the context of a world's model.
    pub completion: Arc<dyn CharacterCompletion>,
    pub clock: Arc<dyn Clock>,
    pub ids: Ids,
}

impl Characters {
    /// The world with this name in which people can make characters, or the first such world.
    pub fn world_for_people(&self, name: Option<&str>) -> Result<Arc<World>, CharacterError> {
        let worlds = self.worlds.all();
        let mut open = worlds.iter().filter(|world| world.has_chat());
        let found = open.find(|world| name.is_none_or(|name| world.name.as_str() == name));
        found.cloned().ok_or(CharacterError::UnknownWorld)
    }

    /// Brings the casts of those worlds up to date with the store.
    pub async fn refresh_casts(&self) {
        for world in self.worlds.all().iter() {
            if world.has_chat() {
                self.director.look_for_newcomers(&world.name).await;
            }
        }
    }
}
