//! The retention that one process asks for, from its settings and its worlds' files, and how that reaches the store.

use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::retention::{
    Retention, RetentionRequest, RetentionScope, RetentionSetting, RetentionState,
};
use parlor_ports::store::ExpiryStore;
use parlor_ports::{PortError, PortResult, expiry};
use parlor_world::World;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How often a change is tried while other processes change the state too.
const TRIES_MAX: usize = 100;

#[derive(Debug, Clone, Default)]
pub struct RetentionPolicy {
    /// For the worlds' own life; `None` if the process has no such setting.
    pub setting: Option<RetentionSetting>,
    /// For people's talks and notebooks, likewise.
    pub talks: Option<Retention>,
    /// In a store that predates retention: the bounds of the bundled worlds, which its operator never chose. They are
    /// recognized by name and value, since an upgrade also changes the files of a checkout.
    pub came_by_upgrade: BTreeMap<Slug, Retention>,
}

impl RetentionPolicy {
    /// Records the time and what this process asks for, and returns the state that results. Writes only if that differs
    /// from the stored one.
    pub async fn record(
        &self,
        store: &dyn ExpiryStore,
        worlds: &[Arc<World>],
        now: DateTime<Utc>,
    ) -> PortResult<RetentionState> {
        self.update(store, worlds, now, None).await
    }

    /// Like [`Self::record`], but the setting also reaches the store's other worlds, as far as it deletes nothing. That
    /// is done only at a start, or two servers with different worlds and settings would keep undoing each other's.
    pub async fn record_start(
        &self,
        store: &dyn ExpiryStore,
        worlds: &[Arc<World>],
        now: DateTime<Utc>,
    ) -> PortResult<RetentionState> {
        self.update(store, worlds, now, self.setting).await
    }

    /// Applies this process's requests to the stored state, and returns the new state. It starts over if another
    /// process changes the state meanwhile. `for_other_worlds` is a setting for the stored worlds that are not among
    /// `worlds`.
    async fn update(
        &self,
        store: &dyn ExpiryStore,
        worlds: &[Arc<World>],
        now: DateTime<Utc>,
        for_other_worlds: Option<RetentionSetting>,
    ) -> PortResult<RetentionState> {
        for _ in 0..TRIES_MAX {
            let (stored, revision) = store.retention_state().await?;
            let mut state = stored.clone();
            state.observe_clock(now);

            for (scope, _) in stored.rules() {
                if let (RetentionScope::World(name), Some(setting)) = (scope, for_other_worlds)
                    && worlds.iter().all(|world| world.name != name)
                {
                    state.extend_setting_to(&name, setting);
                }
            }

            for (scope, request) in self.requests(&stored, worlds) {
                let is_new = stored.rule(&scope).is_none() && request.retention != Retention::Keep;
                // A scope that has nothing in it yet needs no notice.
                if is_new && expiry::is_empty(store, &scope, now).await? {
                    state.adopt(&scope, request);
                } else {
                    state.request(&scope, request, now);
                }
            }
            // The setting is remembered only once no world's retention waits for its notice to end.
            let has_world_notice = state
                .notices()
                .any(|(scope, _)| scope != RetentionScope::Talks);
            if !has_world_notice {
                state.setting = self.setting.or(state.setting);
            }

            if state == stored || store.replace_retention_state(revision, &state).await? {
                return Ok(state);
            }
        }
        let why = "other processes keep changing it: give them all the same settings";
        Err(PortError::terminal("can't store the retention", why))
    }

    fn requests(
        &self,
        state: &RetentionState,
        worlds: &[Arc<World>],
    ) -> Vec<(RetentionScope, RetentionRequest)> {
        let world_requests = worlds.iter().filter_map(|world| {
            let request = self.request_for(state, world)?;
            Some((RetentionScope::World(world.name.clone()), request))
        });
        let talks_request = self.talks.map(|retention| RetentionRequest {
            retention,
            overrides_file: true,
            is_explicit: true,
        });
        world_requests
            .chain(talks_request.map(|request| (RetentionScope::Talks, request)))
            .collect()
    }

    /// The retention that this process asks for in a world. Returns `None` if this process has no setting, and an
    /// earlier process's setting decides.
    fn request_for(&self, state: &RetentionState, world: &World) -> Option<RetentionRequest> {
        let rule = state.rule(&RetentionScope::World(world.name.clone()));
        let setting = match (self.setting, rule) {
            (Some(own), _) => Some(own),
            (None, Some(rule)) if rule.overrides_file => return None,
            // The remembered setting applies unless it keeps less than the world's file does.
            (None, Some(_)) => state.setting.filter(|remembered| match remembered {
                RetentionSetting::World => true,
                RetentionSetting::All(retention) => !retention.is_shorter_than(world.retention),
            }),
            (None, None) => state.setting,
        };

        let came_by_upgrade = self.came_by_upgrade.get(&world.name) == Some(&world.retention);
        let retention = match setting {
            Some(RetentionSetting::All(retention)) => retention,
            None if came_by_upgrade => Retention::Keep,
            None | Some(RetentionSetting::World) => world.retention,
        };
        Some(RetentionRequest {
            retention,
            overrides_file: matches!(setting, Some(RetentionSetting::All(_))),
            is_explicit: self.setting.is_some(),
        })
    }
}
