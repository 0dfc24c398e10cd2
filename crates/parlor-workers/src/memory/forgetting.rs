//! What people have had a character forget: their own lines, the answers to them, and gossip about them. It goes by
//! the person and the time of a line, so it holds for copies in branches too.

use crate::turn::TurnContext;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

/// For each person, the time until which one character has forgotten them.
#[derive(Default)]
pub(crate) struct Forgetting(HashMap<Uuid, DateTime<Utc>>);

impl Forgetting {
    /// What the character whose turn it is has forgotten of these people.
    pub(crate) async fn load(
        store: &dyn Store,
        context: &TurnContext<'_>,
        people: HashSet<Uuid>,
    ) -> PortResult<Self> {
        if people.is_empty() {
            return Ok(Self::default());
        }
        let people: Vec<_> = people.into_iter().collect();
        let found = store.forgotten_until(&context.room.world, &context.me.slug, &people);
        Ok(Self(found.await?.into_iter().collect()))
    }

    /// True if a line that was said `at` this time by, to or about `person` is forgotten.
    pub(crate) fn covers(&self, person: Option<Uuid>, at: DateTime<Utc>) -> bool {
        let until = person.and_then(|person| self.0.get(&person));
        until.is_some_and(|until| at <= *until)
    }
}
