//! The engine's error.

/// Why a world can't run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EngineError {
    /// It switches on a mechanic that doesn't exist.
    #[error("there is no mechanic '{0}'")]
    UnknownMechanic(String),
    /// A mechanic's settings can't be read.
    #[error("the settings of mechanic '{name}' can't be read: {reason}")]
    MechanicSettings {
        /// The mechanic.
        name: &'static str,
        /// The parser's error message.
        reason: String,
    },
}
