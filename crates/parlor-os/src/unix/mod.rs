//! Linux and macOS. The contract of each function is documented here.

pub mod files;
pub mod private;
pub mod process;
pub mod signals;
pub mod terminal;
