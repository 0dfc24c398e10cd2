//! What every part of Parlor reports with. The server installs what records and exports it.

mod crisis_help;
pub mod exemplar;
pub mod log_quota;
pub mod metric;

pub use crisis_help::count_crisis_help;
