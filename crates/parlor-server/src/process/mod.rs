//! How a server process is put together, started and stopped.

pub mod all_roles;
pub mod auth;
pub mod capabilities;
pub mod catalogue;
pub mod chat;
pub mod connector;
pub mod faults;
pub mod gateway;
pub mod gauges;
pub mod lifecycle;
pub mod model_slot;
pub mod models;
pub mod one_role;
mod open_files;
pub mod opened_file;
pub mod opening;
pub mod own_life;
mod own_life_switches;
pub mod ownership;
pub mod presence;
pub mod recording;
pub mod resolve;
pub mod schedule;
pub mod server;
pub mod steps;
pub mod wiring;
pub mod workers;
