//! An outage of the store or a frozen process does not make anybody expire.

mod client;
mod frozen_gateway;
mod store_away;
