//! A world's own life, as the API shows it.

use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_ports::presence::RoleReport;
use parlor_services::model_connector::{OwnLife, OwnLifeMode};
use parlor_world::{DialectKind, WhenWatched, World};
use serde::Serialize;

/// What characters say and do among themselves, and what that takes with a model.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnLifeState {
    /// It uses the model.
    pub(crate) uses_model: bool,
    /// The models that it uses. Where roles run apart, they may differ from the model that answers people.
    #[schema(required = true)]
    model: Option<String>,
    /// Some characters speak scripted lines all the same.
    partly_scripted: bool,
    /// Conversations that begin because somebody watches are scripted all the same.
    scripted_when_watched: bool,
    /// False where roles run apart, or the run is recorded.
    can_switch: bool,
    /// About how many calls an hour it takes with a quick model; null where a schedule decides.
    #[schema(required = true)]
    calls_per_hour: Option<u64>,
    /// Its share of the world's calls; null for no limit.
    #[schema(required = true)]
    calls_per_day_max: Option<u64>,
    /// The day's calls are spent, and return at this time. Left out while there are some.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) spent_until: Option<DateTime<Utc>>,
}

impl OwnLifeState {
    /// `model` names the models that this process would use.
    pub(crate) fn of(life: OwnLife, world: &World, model: Option<String>) -> Self {
        let begins_when_watched = !world.has_travel()
            && !world.has_bots()
            && world.trigger.when_watched == WhenWatched::Scripted;
        let uses_model = life.mode != OwnLifeMode::Scripted;
        let has_scripted_character = world
            .public_cast()
            .filter_map(|character| world.dialects.get(&character.dialect))
            .any(|dialect| dialect.kind != DialectKind::Llm);

        Self {
            uses_model,
            model: model.filter(|_| uses_model),
            partly_scripted: uses_model && has_scripted_character && !world.has_travel(),
            scripted_when_watched: life.mode == OwnLifeMode::AsStarted && begins_when_watched,
            can_switch: life.can_switch,
            calls_per_hour: life.calls_per_hour,
            calls_per_day_max: life.calls_per_day_max,
            spent_until: None,
        }
    }
}

impl super::World {
    /// Corrects what this process knows about models by the reports of the `running` roles, which may have other
    /// settings.
    pub(crate) fn follow_roles(&mut self, world: &World, running: &[RoleReport]) {
        let name = &world.name;
        if !world.has_chat() {
            self.follow_writers(world, running);
        }

        // `mind` writes the answers of chats. Otherwise any role's model is shown, because people must not be told that
        // no model reads their lines.
        let mut minds = running
            .iter()
            .filter(|role| role.role == "mind" && role.worlds.contains(name))
            .peekable();
        if minds.peek().is_some() {
            self.model = minds.find_map(|role| role.models.get(name).cloned());
        } else if self.model.is_none() {
            self.model = running
                .iter()
                .find_map(|role| role.models.get(name).cloned());
        }
    }

    /// Describes the world's own life by the roles that write it, if any of them runs apart.
    fn follow_writers(&mut self, world: &World, running: &[RoleReport]) {
        let writers: Vec<_> = running
            .iter()
            .filter(|role| role.writes_own_life(&world.name))
            .collect();
        if writers.iter().all(|role| role.role == "all") {
            return;
        }

        // A process with all roles reports no model, because it is its own gateway.
        let local_model = self.own_life.as_ref().and_then(|life| life.model.clone());
        let reported: Vec<_> = writers
            .iter()
            .map(|role| match role.role.as_str() {
                "all" => local_model.as_deref(),
                _ => role.models.get(&world.name).map(String::as_str),
            })
            .collect();
        let mut models: Vec<_> = reported.iter().flatten().copied().collect();
        models.sort_unstable();
        models.dedup();

        if models.is_empty() {
            if let Some(life) = &mut self.own_life {
                life.uses_model = false;
                life.model = None;
                life.partly_scripted = false;
            }
            return;
        }

        // Other processes write with a model, and this one can neither switch that nor tell their limits.
        let remote_life = OwnLife {
            mode: OwnLifeMode::AsStarted,
            can_switch: false,
            calls_per_hour: None,
            calls_per_day_max: None,
        };
        let life = self
            .own_life
            .get_or_insert_with(|| OwnLifeState::of(remote_life, world, None));
        if life.uses_model {
            life.model = Some(models.join(", "));
            // A writer that reports no model speaks scripted lines.
            life.partly_scripted |= reported.contains(&None);
        }
    }
}
