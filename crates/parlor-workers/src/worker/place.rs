//! The place role: receives arrivals at a place, lets something happen there, and sends travellers on. It is the
//! [`crate::worker::character`] role on a place's inbox; events for the characters who live there come to the same
//! inbox.

use crate::worker::character::{CharacterRole, RoleFactory};
use parlor_world::{Place, World};
use std::sync::Arc;
use std::time::Duration;

/// Minimum time between the starts of two batches: writing and publishing three arrivals costs the store and the
/// broker little more than one.
const BATCH_INTERVAL: Duration = Duration::from_millis(8);

pub fn place_role(world: &Arc<World>, place: &Place, mut factory: RoleFactory) -> CharacterRole {
    // While one batch is written, the next accumulates.
    factory.load.lanes = 1;
    factory.load.batch_interval = BATCH_INTERVAL;
    let inbox = world.inbox_of_place(place);
    let mut role = factory.role(world.clone(), vec![inbox.clone()]);
    role.group = group_of(&inbox);
    role
}

/// The consumer group of a place's inbox: `library-group` for `library-messages`.
pub fn group_of(inbox: &str) -> String {
    let place = inbox.strip_suffix("-messages").unwrap_or(inbox);
    format!("{place}-group")
}
