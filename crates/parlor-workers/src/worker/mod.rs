//! Workers that consume inboxes and take their events through the [step](crate::step).

pub mod cast;
pub mod character;
mod gathering;
pub mod place;
pub mod slow;
