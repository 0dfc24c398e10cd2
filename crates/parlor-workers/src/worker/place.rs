//! The place role: receives arrivals at a place, lets something happen there, and sends travellers on. It is the
//! [`crate::worker::character`] role on a place's inbox; events for the characters who live there come to the same
//! inbox.

use crate::relay::RelayHandle;
use crate::step::StepRunner;
use crate::worker::character::{CharacterOptions, CharacterRole, Concurrency, Handling};
use parlor_model::World;
use parlor_model::world::Place;
use parlor_ports::bus::Bus;
use std::sync::Arc;
use std::time::Duration;

/// Minimum time between the starts of two batches: writing and publishing three arrivals costs the store and the
/// broker little more than one.
const APART: Duration = Duration::from_millis(8);

/// The role of one place.
pub fn place_role(
    world: &Arc<World>,
    place: &Place,
    load: Concurrency,
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    relay: RelayHandle,
) -> CharacterRole {
    let inbox = world.inbox_of_place(place);
    let options = CharacterOptions {
        world: world.clone(),
        group: group_of(&inbox),
        inboxes: vec![inbox],
        load: Concurrency {
            // While one batch is written, the next accumulates.
            lanes: 1,
            apart: APART,
            ..load
        },
        handling: Handling::default(),
    };
    CharacterRole::new(options, runner, bus, relay)
}

/// The consumer group of a place's inbox: `library-group` for `library-messages`.
pub fn group_of(inbox: &str) -> String {
    let place = inbox.strip_suffix("-messages").unwrap_or(inbox);
    format!("{place}-group")
}
