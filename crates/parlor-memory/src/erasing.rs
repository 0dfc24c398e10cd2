//! Changes what a character remembers of a person, at that person's request.

use crate::parts::MemoryParts;
use parlor_model::talks::session::character_id;
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::{PortError, PortResult};
use std::collections::BTreeMap;

/// Maximum number of attempts at a change that conflicts with a new summary.
const CHANGE_TRIES_MAX: usize = 5;

/// Makes a character forget all that a person has said so far, and remember only `notes`. That includes what it has
/// heard in other worlds. A talk that the person continues still has its own lines.
pub async fn forget_person(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    notes: &str,
) -> PortResult<()> {
    for elsewhere in in_other_worlds(parts, acquaintance).await? {
        forget_in_world(parts, &elsewhere, "").await?;
    }
    forget_in_world(parts, acquaintance, notes).await
}

/// Replaces a character's summary of a person with their own text, and forgets no line.
pub async fn replace_summary(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    notes: &str,
) -> PortResult<()> {
    change_memory(parts, acquaintance, |memory| PersonMemory {
        notes: notes.to_owned(),
        summary: String::new(),
        pinned: String::new(),
        ..memory
    })
    .await
}

/// The same character in the other worlds in which it may know the person: its home, and those of its rooms.
async fn in_other_worlds(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
) -> PortResult<Vec<Acquaintance>> {
    let id = character_id(&acquaintance.world, &acquaintance.character);

    let mut by_world = BTreeMap::new();
    for (world, character) in parts.store().room_characters(acquaintance.owner).await? {
        if character_id(&world, &character.slug) == id {
            by_world.insert(world, character.slug);
        }
    }
    for world in parts.process.worlds().with_placeholders() {
        if let Some(character) = world.character_of_id(id) {
            by_world.insert(world.name.clone(), character.slug.clone());
        }
    }
    by_world.remove(&acquaintance.world);

    Ok(by_world
        .into_iter()
        .map(|(world, character)| Acquaintance {
            owner: acquaintance.owner,
            world,
            character,
        })
        .collect())
}

/// Makes a character forget all that a person has said until now, in one world. `notes` become the person's notes.
async fn forget_in_world(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    notes: &str,
) -> PortResult<()> {
    let now = parts.clock().now();
    change_memory(parts, acquaintance, |memory| PersonMemory {
        notes: notes.to_owned(),
        since: now,
        through: now,
        revision: memory.revision,
        ..PersonMemory::default()
    })
    .await?;

    // The marks that withhold answers are kept, so that those stay out of the talks that the person continues.
    let store = parts.store();
    let keys: Vec<_> = store
        .notebook_marks(
            &acquaintance.world,
            &acquaintance.character,
            &[acquaintance.owner],
        )
        .await?
        .into_iter()
        .filter(|(_, mark)| !mark.is_withholding())
        .map(|(_, mark)| mark.key)
        .collect();
    if !keys.is_empty() {
        store.change_notebook(acquaintance, &[], &keys).await?;
    }
    Ok(())
}

/// Applies `change` to the stored memory. If another writer has changed the memory meanwhile, it is read again.
async fn change_memory(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    change: impl Fn(PersonMemory) -> PersonMemory,
) -> PortResult<()> {
    let store = parts.store();
    for _ in 0..CHANGE_TRIES_MAX {
        let memory = change(store.memory(acquaintance).await?);
        if store
            .save_memory(acquaintance, &memory, ReplacedText::Erase)
            .await?
        {
            return Ok(());
        }
    }
    Err(PortError::retryable(
        "a memory can't be changed",
        "it is being summarized right now",
    ))
}
