//! What a process is given or shares: its time, its dice, its cache and its surroundings.

pub mod cached;
pub mod clock;
pub mod container;
pub mod dice;
pub mod http;
