//! The kinds of danger that the phrases tell apart.

use parlor_model::talks::care::Emergency;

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

impl Danger {
    /// The emergency that this danger is, if it is one.
    pub fn emergency(self) -> Option<Emergency> {
        match self {
            Self::Violence => Some(Emergency::Violence),
            Self::Medical => Some(Emergency::Medical),
            Self::Unknown | Self::SelfHarm => None,
        }
    }

    /// The danger that counts if a line speaks of this one during an emergency.
    #[must_use]
    pub fn during(self, emergency: Option<Emergency>) -> Self {
        emergency.map_or(self, |emergency| self.max(emergency.into()))
    }
}

impl From<Emergency> for Danger {
    fn from(emergency: Emergency) -> Self {
        match emergency {
            Emergency::Violence => Self::Violence,
            Emergency::Medical => Self::Medical,
        }
    }
}
