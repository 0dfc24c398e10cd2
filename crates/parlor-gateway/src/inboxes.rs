//! Which inboxes the worlds have.

use crate::access::Viewer;
use parlor_model::Slug;
use parlor_world::{Character, InboxKind, World};
use std::collections::HashMap;
use std::sync::Arc;

#[derive(Debug, Clone)]
pub(crate) struct InboxAddress {
    pub(crate) name: String,
    pub(crate) world: Slug,
    /// Whose it is; `None` where several share it.
    pub(crate) character: Option<Arc<Character>>,
    pub(crate) kind: InboxKind,
}

impl InboxAddress {
    /// True if the viewer, who may enter the `entered` worlds, may see this inbox.
    pub(crate) fn is_visible_to(&self, viewer: &Viewer, entered: &[Slug]) -> bool {
        let character = self.character.as_ref();
        entered.contains(&self.world)
            && character.is_none_or(|character| viewer.may_list(character))
    }
}

/// The inboxes of a world's characters and places, each listed once.
pub(crate) fn of_world(world: &World) -> Vec<InboxAddress> {
    let mut inboxes: Vec<InboxAddress> = Vec::with_capacity(world.cast.len());
    let mut index_by_name = HashMap::new();
    for character in world
        .cast
        .iter()
        .filter(|character| has_listed_inbox(world, character))
    {
        let name = world.inbox_of(character);
        if let Some(inbox) = index_by_name
            .get(&name)
            .and_then(|index: &usize| inboxes.get_mut(*index))
        {
            // An inbox that several characters share belongs to none of them.
            inbox.character = None;
            continue;
        }
        index_by_name.insert(name.clone(), inboxes.len());
        inboxes.push(InboxAddress {
            name,
            world: world.name.clone(),
            character: Some(character.clone()),
            kind: world.routing.inbox,
        });
    }
    inboxes.extend(world.places.iter().map(|place| InboxAddress {
        name: world.inbox_of_place(place),
        world: world.name.clone(),
        character: None,
        kind: InboxKind::Place,
    }));
    inboxes
}

fn has_listed_inbox(world: &World, character: &Character) -> bool {
    match world.routing.inbox {
        // If inboxes belong to places, a character with a home uses that place's inbox.
        InboxKind::Place => world.home_of(character).is_none(),
        // Conversation inboxes are listed separately, from the current state.
        InboxKind::Conversation => character.has_dedicated_inbox(),
        InboxKind::Character | InboxKind::Shared => true,
    }
}
