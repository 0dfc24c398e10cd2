//! Turns a card into what the catalogue stores.

use parlor_cards::{Card, Visibility, limits};
use parlor_model::Slug;
use parlor_ports::catalogue::CatalogueEntry;
use parlor_world::World;
use uuid::Uuid;

/// Builds the entry for a card in a world's catalogue.
///
/// # Errors
/// Why the card can't be stored, as a sentence that says how to fix it.
pub fn entry_of(
    world: &World,
    slug: Slug,
    address: Slug,
    card: &Card,
) -> Result<CatalogueEntry, String> {
    let json = card.to_v3_json();
    // An older card grows when it is upgraded to version 3.
    if json.len() > limits::JSON_BYTES_MAX {
        let mib = limits::JSON_BYTES_MAX >> 20;
        return Err(format!("its JSON has more than {mib} MiB: shorten it"));
    }

    let parlor_fields = card.parlor_extension();
    Ok(CatalogueEntry {
        world: world.name.clone(),
        slug,
        address,
        name: card.name(),
        owner: parlor_fields.owner,
        is_owner_scoped: is_owner_scoped(world, parlor_fields.owner, parlor_fields.visibility),
        card: json,
        picture: card.picture().map(|picture| picture.bytes().to_vec()),
    })
}

/// See [`CatalogueEntry::is_owner_scoped`].
pub(crate) fn is_owner_scoped(world: &World, owner: Option<Uuid>, visibility: Visibility) -> bool {
    world.has_chat() && owner.is_some() && visibility != Visibility::Public
}
