//! The engine's error.

/// Why a world can't run.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EngineError {
    #[error("there is no mechanic '{0}'")]
    UnknownMechanic(String),
    #[error("the settings of mechanic '{name}' can't be read: {reason}")]
    MechanicSettings { name: &'static str, reason: String },
}
