//! The prefix of all names on the bus, so that servers with separate stores can share a broker.

use parlor_world::World;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A longer prefix would leave too little space for a queue's or a topic's name.
const BYTES_MAX: usize = 40;

/// The setting `bus_prefix`; usually empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct BusPrefix(String);

impl BusPrefix {
    /// These worlds with the prefix applied to their bus names.
    pub fn on(&self, worlds: Vec<Arc<World>>) -> Vec<Arc<World>> {
        worlds.into_iter().map(|world| self.on_one(world)).collect()
    }

    /// A world with the prefix applied to its bus names.
    pub fn on_one(&self, world: Arc<World>) -> Arc<World> {
        if self.0.is_empty() {
            return world;
        }
        Arc::new(world.with_bus_prefix(&self.0))
    }
}

impl TryFrom<String> for BusPrefix {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let has_valid_characters = text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-'));
        if text.len() > BYTES_MAX || !has_valid_characters {
            return Err(format!(
                "expected at most {BYTES_MAX} letters, digits, '.', '_' and '-', as in \"ann.\""
            ));
        }
        if text.starts_with("amq.") {
            return Err("names that begin with 'amq.' are the broker's own".to_owned());
        }
        Ok(Self(text))
    }
}

impl From<BusPrefix> for String {
    fn from(prefix: BusPrefix) -> Self {
        prefix.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_must_be_valid_on_every_broker() {
        for good in ["", "ann.", "class-7_", "7"] {
            assert!(BusPrefix::try_from(good.to_owned()).is_ok(), "{good}");
        }
        for bad in ["ann ", "zoë.", "{world}", "amq.", &"a".repeat(41)] {
            assert!(BusPrefix::try_from(bad.to_owned()).is_err(), "{bad}");
        }
    }
}
