//! Changes what a character remembers of a person, at that person's request.

use crate::forgetting::Forgetting;
use crate::parts::MemoryParts;
use chrono::{DateTime, Utc};
use parlor_model::talks::session::character_id;
use parlor_model::{ConversationId, LineKey};
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::notebook::{Notebook, NotebookMark};
use parlor_ports::store::PersonMemoryStore;
use parlor_ports::{PortError, PortResult};
use std::collections::BTreeMap;

/// Maximum number of attempts at a change that conflicts with a new summary.
const CHANGE_TRIES_MAX: usize = 5;

/// Makes a character forget all that has been said in a notebook's talks, and what the person has written into it. The
/// common notebook includes what the character has heard in other worlds.
pub async fn forget_everything(parts: &MemoryParts, notebook: &Notebook) -> PortResult<()> {
    let acquaintance = &notebook.acquaintance;
    if let Some(story) = notebook.story_id() {
        clear(parts, acquaintance, Some(story)).await?;
        if !notebook.is_apart() {
            parts.store().void_summary(acquaintance).await?;
        }
        return Ok(());
    }

    let elsewhere = in_other_worlds(parts, acquaintance).await?;
    for acquaintance in elsewhere.iter().chain([acquaintance]) {
        // The lines come first. A summary that is being written from them then can't be stored.
        clear(parts, acquaintance, None).await?;
        change_memory(parts, acquaintance, |mut memory| {
            memory.notes.clear();
            memory.void_summary();
            memory
        })
        .await?;
    }
    Ok(())
}

/// When the person last had the character forget everything in this notebook, if they ever did.
pub async fn forgotten_until(
    store: &dyn PersonMemoryStore,
    notebook: &Notebook,
) -> PortResult<Option<DateTime<Utc>>> {
    let Acquaintance {
        owner,
        world,
        character,
    } = &notebook.acquaintance;
    let forgetting = Forgetting::load(store, world, character, [*owner].into_iter().collect())
        .await?
        .asked_in(notebook.story.as_ref());
    let cleared_at = forgetting.cleared_at(*owner, notebook.story_id());

    // The epoch means that nothing was forgotten.
    let unrecalled_until = forgetting.unrecalled_until(*owner);
    Ok(cleared_at.max(unrecalled_until.filter(|until| *until != DateTime::UNIX_EPOCH)))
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

/// Marks the lines of one notebook as forgotten until now, and deletes what the person has written and pinned in it.
async fn clear(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    story: Option<ConversationId>,
) -> PortResult<()> {
    let store = parts.store();
    let mut marks = store.marks_of(acquaintance).await?;
    marks.retain(|mark| mark.is_in_notebook(story) && !mark.is_clearing());

    let (mut kept, removed) = without_own_words(marks);
    kept.push(NotebookMark::clearing(story, parts.clock().now()));
    store.change_notebook(acquaintance, &kept, &removed).await
}

/// The marks to store and the keys to remove, so that nothing of these marks is left but the lines that they hide. Those
/// stay hidden, because a branch with a notebook of its own may have copies of them.
pub(crate) fn without_own_words(marks: Vec<NotebookMark>) -> (Vec<NotebookMark>, Vec<LineKey>) {
    let (hiding, others): (Vec<_>, Vec<_>) = marks.into_iter().partition(|mark| mark.hides_line);
    let emptied = hiding
        .into_iter()
        .filter(|mark| mark.text.is_some())
        .map(|mark| NotebookMark {
            text: None,
            is_pinned: false,
            ..mark
        });
    (
        emptied.collect(),
        others.iter().map(|mark| mark.key).collect(),
    )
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
