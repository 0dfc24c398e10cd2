//! How a server process is put together, started and stopped.

pub(crate) mod auth;
pub(crate) mod capabilities;
pub(crate) mod catalogue;
pub(crate) mod chat;
pub(crate) mod connector;
pub(crate) mod faults;
pub(crate) mod gateway;
pub(crate) mod gauges;
pub(crate) mod lifecycle;
pub(crate) mod model_slot;
pub(crate) mod models;
mod open_files;
pub(crate) mod opened_file;
pub(crate) mod opening;
pub(crate) mod own_life;
mod own_life_switches;
pub(crate) mod ownership;
pub(crate) mod presence;
pub(crate) mod process;
pub(crate) mod recording;
pub(crate) mod resolve;
pub(crate) mod schedule;
pub(crate) mod split;
pub(crate) mod supervisor;
pub(crate) mod transcript;
pub(crate) mod wiring;
pub(crate) mod workers;
