//! The metrics and log helpers with which every part of Parlor reports. The server installs what records and exports
//! them.

mod crisis_help;
pub mod exemplar;
pub mod log_quota;
pub mod metric;

pub use crisis_help::count_crisis_help;
