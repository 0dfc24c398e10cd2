//! A talk that recalls no other has a notebook of its own. Its marks follow the talk when that is set apart, branched
//! or deleted.

use crate::erasing::without_own_words;
use crate::forgetting::Forgetting;
use crate::parts::MemoryParts;
use parlor_model::talks::talk::Talk;
use parlor_model::{ConversationId, LineKey};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{Notebook, NotebookMark};
use parlor_ports::store::PersonMemoryStore;
use parlor_world::{PeopleMemory, World};
use uuid::Uuid;

/// True if nothing from a person's other talks counts in this one.
pub fn has_own_notebook(world: &World, talk: &Talk) -> bool {
    !talk.state.options.recalls_other_talks() || world.memory.people == PeopleMemory::Session
}

/// The notebook that a character uses in a talk.
pub fn notebook_in(parts: &MemoryParts, acquaintance: Acquaintance, talk: Talk) -> Notebook {
    let is_own = match parts.process.worlds().get(&talk.world) {
        Some(world) => has_own_notebook(&world, &talk),
        None => !talk.state.options.recalls_other_talks(),
    };
    Notebook {
        acquaintance,
        story: is_own.then_some(talk),
    }
}

/// Moves a talk's marks out of the common notebooks, or into them. Call it before the talk is changed.
pub async fn set_apart(
    store: &dyn PersonMemoryStore,
    talk: &Talk,
    is_apart: bool,
) -> PortResult<()> {
    for acquaintance in Acquaintance::all_in(talk) {
        let mut marks = marks_in(store, &acquaintance, talk.id).await?;
        marks.retain(|mark| !mark.is_clearing());
        for mark in &mut marks {
            mark.is_apart = is_apart;
        }

        // What was forgotten with the common notebook stays forgotten.
        let person = acquaintance.owner;
        let people = [person].into_iter().collect();
        let forgetting = Forgetting::in_talk(store, talk, &acquaintance.character, people).await?;
        let cleared_at = forgetting.cleared_at(person, Some(talk.id));
        marks.extend(cleared_at.map(|at| NotebookMark::clearing(Some(talk.id), at)));
        if !marks.is_empty() {
            store.change_notebook(&acquaintance, &marks, &[]).await?;
        }
    }
    Ok(())
}

/// Gives a branch what is forgotten in its source, and the entries that its `owner` has in the source's own notebooks.
/// Call it before the branch is made, since that may be answered at once.
pub async fn copy_notebooks(
    parts: &MemoryParts,
    source: &Talk,
    branch: ConversationId,
    owner: Uuid,
) -> PortResult<()> {
    let store = &**parts.store();
    for acquaintance in Acquaintance::all_in(source) {
        let marks = marks_in(store, &acquaintance, source.id).await?;
        if marks.is_empty() {
            continue;
        }

        let notebook = notebook_in(parts, acquaintance, source.clone());
        let copies_entries = notebook.story.is_some() && notebook.acquaintance.owner == owner;
        let copies: Vec<_> = marks
            .into_iter()
            .filter(|mark| mark.is_clearing() || (copies_entries && mark.text.is_some()))
            .map(|mark| copy_for(branch, mark))
            .collect();
        if !copies.is_empty() {
            store
                .change_notebook(&notebook.acquaintance, &copies, &[])
                .await?;
        }
    }
    Ok(())
}

/// A correction becomes an entry of its own, because the mark in the source hides the line in both talks.
fn copy_for(branch: ConversationId, mark: NotebookMark) -> NotebookMark {
    if mark.is_clearing() {
        return NotebookMark::clearing(Some(branch), mark.at);
    }
    NotebookMark {
        key: LineKey(Uuid::new_v5(&branch.0, mark.key.0.as_bytes())),
        talk: Some(branch),
        hides_line: false,
        is_apart: true,
        ..mark
    }
}

/// Deletes the own notebooks of a talk that has been deleted.
pub async fn delete_notebooks(store: &dyn PersonMemoryStore, talk: &Talk) -> PortResult<()> {
    for acquaintance in Acquaintance::all_in(talk) {
        let mut marks = marks_in(store, &acquaintance, talk.id).await?;
        marks.retain(|mark| mark.is_apart || mark.is_clearing());

        let (kept, removed) = without_own_words(marks);
        if !kept.is_empty() || !removed.is_empty() {
            store
                .change_notebook(&acquaintance, &kept, &removed)
                .await?;
        }
    }
    Ok(())
}

async fn marks_in(
    store: &dyn PersonMemoryStore,
    acquaintance: &Acquaintance,
    talk: ConversationId,
) -> PortResult<Vec<NotebookMark>> {
    let mut marks = store.marks_of(acquaintance).await?;
    marks.retain(|mark| mark.talk == Some(talk));
    Ok(marks)
}
