//! The cast role acts for a whole cast, including characters that join it while the role runs.

use crate::worker::character::{CharacterRole, RoleFactory};
use parlor_model::Slug;
use parlor_ports::PortError;
use parlor_world::{InboxKind, Origin};
use std::collections::HashSet;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Which members of a cast to act for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CastFilter {
    /// Everyone except those who register themselves; their own host acts for them.
    All,
    /// Only the characters that are not in the world's file.
    Newcomers,
}

/// Runs one [`CharacterRole`] for the initial cast, and another for each group that joins later.
pub struct CastRole {
    /// The runner must be running this world.
    pub world: Slug,
    pub whom: CastFilter,
    pub factory: RoleFactory,
}

impl CastRole {
    /// Starts a character role for the cast's inboxes, and another whenever newcomers bring new ones. Runs until
    /// cancelled, finishing the batches in flight first.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses a subscription.
    pub async fn run(self, cancel: CancellationToken) -> Result<(), PortError> {
        let cancel = cancel.child_token();
        let mut changes = self.factory.runner.worlds().changes();
        if self.whom == CastFilter::All {
            self.factory.runner.local_cast.add_all(&self.world);
        }

        let mut served = HashSet::new();
        let mut roles = JoinSet::new();
        let ended = loop {
            // Marking the current worlds as seen makes `changed` wait for the next change.
            changes.borrow_and_update();
            if let Some(role) = self.role_for_newcomers(&mut served) {
                roles.spawn(role.run(cancel.clone()));
            }
            tokio::select! {
                () = cancel.cancelled() => break Ok(()),
                // The runner, which announces the changes, lives as long as this role.
                _ = changes.changed() => {}
                Some(ended) = roles.join_next() => match ended {
                    Ok(Ok(())) => {}
                    Ok(Err(error)) => break Err(error),
                    Err(error) => break Err(PortError::terminal("can't act for a cast", error)),
                },
            }
        };

        cancel.cancel();
        while roles.join_next().await.is_some() {}
        ended
    }

    /// Returns a role for the inboxes that are not yet in `served`, if there are any, and adds them to it.
    fn role_for_newcomers(&self, served: &mut HashSet<String>) -> Option<CharacterRole> {
        let world = self.factory.runner.worlds().get(&self.world)?;
        if world.routing.inbox == InboxKind::Place {
            // Their messages go to their places, which have their own roles.
            return None;
        }

        let mut new_inboxes = Vec::new();
        for character in &world.cast {
            let is_included = match character.origin {
                Origin::World => self.whom == CastFilter::All,
                Origin::Catalogue => true,
                Origin::Registered => false,
            };
            if !is_included {
                continue;
            }

            let inbox = world.inbox_of(character);
            let is_new = served.insert(inbox.clone());
            if is_new {
                new_inboxes.push(inbox);
            }
        }

        if new_inboxes.is_empty() {
            return None;
        }
        Some(self.factory.role(world, new_inboxes))
    }
}
