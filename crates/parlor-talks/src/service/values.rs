//! Reads and sets a player's values.

use crate::Talks;
use crate::error::excerpt;
use crate::talk::values::rules_of;
use parlor_model::Slug;
use parlor_model::talks::plot::{StoryValue, ValueMap, ValueRules};
use parlor_ports::PortResult;
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::value_writes::{SetValuesResult, ValueSetting};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::World;
use uuid::Uuid;

impl Talks {
    /// All of a player's values, the hidden ones too. Empty if the world declares none, or is closed.
    pub async fn values(&self, world: &Slug, player: Uuid) -> PortResult<ValueMap> {
        let rules = rules_of(&self.worlds, world);
        if rules.is_empty() {
            return Ok(ValueMap::new());
        }
        Ok(self
            .parts
            .player_values(world, player)
            .await?
            .current(&rules))
    }

    /// The values that a player may see.
    pub async fn shown_values(&self, world: &Slug, player: Uuid) -> PortResult<ValueMap> {
        let values = self.values(world, player).await?;
        Ok(rules_of(&self.worlds, world).visible_values(values))
    }

    /// Sets some of a player's values, either all of them or none. Returns all values.
    pub async fn set_values(
        &self,
        world: &World,
        player: &WorldPlayer,
        setting: &ValueSetting,
    ) -> TalkResult<ValueMap> {
        let rules = &world.plot.values;
        for (name, value) in &setting.values {
            check_setting(rules, name, *value)?;
        }
        if let Some(name) = setting
            .expected
            .keys()
            .find(|name| rules.get(name).is_none())
        {
            return Err(unknown_value(rules, name));
        }

        match self.store.set_values(player, setting, rules).await? {
            SetValuesResult::Set(values) => Ok(values),
            SetValuesResult::Unexpected(values) => Err(TalkError::UnexpectedValues(values)),
            SetValuesResult::NoAccount => Err(TalkError::NoAccount),
        }
    }
}

fn check_setting(rules: &ValueRules, name: &str, value: StoryValue) -> TalkResult<()> {
    let rule = rules.get(name).ok_or_else(|| unknown_value(rules, name))?;
    let why = match (rule.start, value) {
        (StoryValue::Flag(_), StoryValue::Flag(_)) => return Ok(()),
        (StoryValue::Flag(_), StoryValue::Number(_)) => {
            "is a flag: set it to true or false".to_owned()
        }
        (StoryValue::Number(_), StoryValue::Flag(_)) => {
            "is a number: set it to a whole number".to_owned()
        }
        (_, StoryValue::Number(number)) if number < *rule.range.start() => {
            format!("can't go below {}", rule.range.start())
        }
        (_, StoryValue::Number(number)) if number > *rule.range.end() => {
            format!("can't go above {}", rule.range.end())
        }
        (_, StoryValue::Number(_)) => return Ok(()),
    };
    Err(TalkError::InvalidValue(format!("'{name}' {why}")))
}

fn unknown_value(rules: &ValueRules, name: &str) -> TalkError {
    let names: Vec<_> = rules.iter().map(|(name, _)| name.as_str()).collect();
    let remedy = if names.is_empty() {
        "declare it under [values] in the world file".to_owned()
    } else {
        format!("it has {}", names.join(", "))
    };
    TalkError::InvalidValue(format!(
        "the world has no value '{}': {remedy}",
        excerpt(name)
    ))
}
