//! How long a server keeps what: a world's file, the operator's settings, and the rule that an upgrade deletes nothing.

use parlor_model::retention::Retention;
use parlor_model::{Slug, World};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What the operator says about the worlds' own life.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum RetentionSetting {
    /// As each world's file says, in any store.
    World,
    All(Retention),
}

impl TryFrom<String> for RetentionSetting {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        if text == "world" {
            return Ok(Self::World);
        }
        text.parse()
            .map(Self::All)
            .map_err(|invalid| format!("{invalid}, or world for what each world's file says"))
    }
}

impl From<RetentionSetting> for String {
    fn from(setting: RetentionSetting) -> Self {
        match setting {
            RetentionSetting::World => "world".to_owned(),
            RetentionSetting::All(retention) => retention.into(),
        }
    }
}

#[derive(Debug, Clone, Default)]
pub struct RetentionPolicy {
    pub setting: Option<RetentionSetting>,
    /// For people's talks and notebooks.
    pub talks: Retention,
    /// In a store that predates retention: the bounds of the bundled worlds, which its operator never chose. They are
    /// told by name and value, since an upgrade also changes the files of a checkout.
    pub came_by_upgrade: BTreeMap<Slug, Retention>,
}

impl RetentionPolicy {
    pub fn of(&self, world: &World) -> Retention {
        match self.setting {
            Some(RetentionSetting::All(retention)) => retention,
            None if self.came_by_upgrade.get(&world.name) == Some(&world.retention) => {
                Retention::Keep
            }
            None | Some(RetentionSetting::World) => world.retention,
        }
    }

    /// For the operator: what is kept of these worlds, and how to change it.
    pub fn in_words<'w>(&self, worlds: impl IntoIterator<Item = &'w World>) -> String {
        let mut bounds = Vec::new();
        for world in worlds {
            if self.of(world) != Retention::Keep {
                bounds.push(format!("{} of {}", self.of(world), world.name));
            }
        }
        if self.talks != Retention::Keep {
            bounds.push(format!("{} of people's talks", self.talks));
        }
        let kept = if bounds.is_empty() {
            "everything".to_owned()
        } else {
            format!("{}; the rest for ever", bounds.join(", "))
        };
        match self.setting {
            Some(_) => format!("{kept} (the setting 'retention')"),
            None if self.came_by_upgrade.is_empty() => {
                format!("{kept} (to change: PARLOR_RETENTION=30d, or =keep)")
            }
            None => format!(
                "{kept}, as before the upgrade (PARLOR_RETENTION=30d deletes what is older, =world as each file says)"
            ),
        }
    }
}
