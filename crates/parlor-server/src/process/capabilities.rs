//! Checks that a bus can do what a world needs. Done at startup, because a later failure would cost someone a
//! conversation.

use anyhow::bail;
use parlor_model::World;
use parlor_model::world::InboxKind;
use parlor_ports::bus::BusCapabilities;

/// Refuses a world whose routing the bus doesn't support.
pub fn fits(world: &World, bus: BusCapabilities) -> anyhow::Result<()> {
    let name = &world.name;
    let on = bus.name;
    if world.routing.inbox == InboxKind::Conversation && !bus.passing {
        bail!(
            "'{name}' gives every conversation an inbox of its own, and on {on} inboxes can't come and go \
             so quickly: set --bus amqp://.. (RabbitMQ) or embedded, or inbox = \"character\" or \"shared\" \
             in its [routing]"
        );
    }
    Ok(())
}
