//! An outage of the store, or a frozen process, is nobody's death.

mod client;
mod frozen_gateway;
mod store_away;
