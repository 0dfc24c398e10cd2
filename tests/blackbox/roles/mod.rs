//! Roles in separate processes, and what happens when they or their servers fail.

mod apart;
mod chaos;
mod character;
mod outages;
mod restarts;
mod starting;
