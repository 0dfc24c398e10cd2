//! The HTTP API as a whole.

mod bad_input;
mod clients;
mod events;
mod memory_load;
mod routes;
mod uploads;
mod webhooks;
