//! The kinds of danger that the phrases tell apart.

/// The kind of danger that somebody is in. Where a line speaks of several, the greatest decides which help is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Danger {
    /// No phrase of the line itself says which.
    Unknown,
    /// Violence or abuse.
    Violence,
    /// Suicide or self-harm.
    SelfHarm,
    /// Poisoning, or another medical emergency.
    Medical,
}
