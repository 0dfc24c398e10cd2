//! The data format: one number for the schemas of both stores, by which the upgrade notes go.

/// The format that this version writes. It opens all earlier ones; `tests/stored/` has an example of each.
pub const DATA_FORMAT: u32 = 38;

/// Says that a store comes from a later version, and what this one can open.
pub fn too_new_message() -> String {
    format!(
        "its data format is newer than format {DATA_FORMAT}, the latest that Parlor {} can open",
        env!("CARGO_PKG_VERSION")
    )
}

/// Says that a store comes from an earlier version, and what this one needs.
pub fn too_old_message() -> String {
    format!(
        "its data format is older than format {DATA_FORMAT}, which Parlor {} uses",
        env!("CARGO_PKG_VERSION")
    )
}
