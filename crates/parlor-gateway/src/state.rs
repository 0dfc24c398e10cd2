//! What the handlers share: the worlds and the ports.

use crate::access::Viewer;
use crate::admission::{AccountGate, NetworkAllowance, NetworkGate};
use crate::inboxes::{self, InboxAddress};
use crate::json;
use crate::limits::RequestLimits;
use crate::live::LiveView;
use crate::operator::Operator;
use crate::options::{AuthMode, GatewayOptions};
use crate::problem::Problem;
use crate::request_memory::RequestMemory;
use axum::extract::{FromRef, FromRequestParts};
use axum::http::request::Parts;
use parking_lot::Mutex;
use parlor_accounts::Auth;
use parlor_characters::Characters;
use parlor_engine::companions::CompanionRules;
use parlor_engine::mechanics::exchange_limit::expected_lines;
use parlor_model::{AccountId, Conversation, ConversationId, ConversationKind, Slug};
use parlor_ports::presence::{ROLES_MAX, RoleReport, RoleStatus};
use parlor_services::chat::Chat;
use parlor_services::worlds::WorldList;
use parlor_talks::Talks;
use parlor_world::World;
use std::collections::HashMap;
use std::convert::Infallible;
use std::ops::Deref;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The cached inboxes, and the worlds they were listed from.
type InboxCache = Option<(WorldList, Arc<[InboxAddress]>)>;

/// Shared by all handlers, which reach the options and their ports through it: `app.store`.
///
/// It is a single pointer, because each layer of middleware clones the states of all layers inside it for every request.
#[derive(Clone)]
pub(crate) struct AppState(Arc<AppParts>);

pub(crate) struct AppParts {
    pub(crate) options: Arc<GatewayOptions>,
    pub(crate) live: Arc<LiveView>,
    pub(crate) auth: Auth,
    pub(crate) admission: Arc<AccountGate>,
    pub(crate) network_gate: Arc<NetworkGate>,
    pub(crate) memory: RequestMemory,
    pub(crate) talks: Talks,
    pub(crate) characters: Characters,
    inboxes: Mutex<InboxCache>,
    pub(crate) stats: Arc<StatsCache>,
}

impl Deref for AppState {
    type Target = AppParts;

    fn deref(&self) -> &AppParts {
        &self.0
    }
}

impl Deref for AppParts {
    type Target = GatewayOptions;

    fn deref(&self) -> &GatewayOptions {
        &self.options
    }
}

impl FromRef<AppState> for Auth {
    fn from_ref(app: &AppState) -> Self {
        app.auth.clone()
    }
}

impl FromRef<AppState> for RequestLimits {
    fn from_ref(app: &AppState) -> Self {
        app.limits
    }
}

impl FromRequestParts<AppState> for Viewer {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, app: &AppState) -> Result<Self, Infallible> {
        Ok(app.viewer(parts).await)
    }
}

impl FromRequestParts<AppState> for Operator {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, app: &AppState) -> Result<Self, Problem> {
        let viewer = app.viewer(parts).await;
        viewer.require_operator().map(|()| Self)
    }
}

impl AppState {
    /// Builds the services that the handlers share from the gateway's options.
    pub(crate) fn new(options: GatewayOptions) -> Self {
        let clock = options.clock.clone();
        let auth = match &options.sign_in {
            // Share the service's state, so that a sign-out takes effect here at once.
            AuthMode::Here(service) => service.auth.with_clock(clock),
            AuthMode::There(_) => {
                Auth::new(options.store.clone(), clock).with_issuer(options.issuer.clone())
            }
        };
        let talks = options.talks();
        let admission = AccountGate::new(
            auth.clone(),
            talks.clone(),
            options.ops,
            &options.allowed_hosts,
        );

        Self(Arc::new(AppParts {
            admission: Arc::new(admission),
            network_gate: NetworkGate::new(options.networks.clone(), auth.clone(), options.ops),
            memory: RequestMemory::new(talks.data_cache()),
            auth,
            talks,
            characters: options.characters(),
            live: Arc::new(LiveView::new(&options)),
            options: Arc::new(options),
            inboxes: Mutex::default(),
            stats: Arc::default(),
        }))
    }

    /// Identifies the caller from the request's head.
    pub(crate) async fn viewer(&self, parts: &mut Parts) -> Viewer {
        let hosts = &self.allowed_hosts;
        Viewer::of_request(parts, &self.auth, &*self.store, self.ops, hosts).await
    }

    /// The inboxes of all worlds; recomputed when a cast has changed.
    pub(crate) fn inboxes(&self) -> Arc<[InboxAddress]> {
        let worlds = self.worlds.all();
        let mut cache = self.inboxes.lock();
        match &*cache {
            Some((cached_worlds, addresses)) if Arc::ptr_eq(cached_worlds, &worlds) => {
                addresses.clone()
            }
            _ => {
                let addresses: Arc<[_]> = worlds
                    .iter()
                    .flat_map(|world| inboxes::of_world(world))
                    .collect();
                *cache = Some((worlds, addresses.clone()));
                addresses
            }
        }
    }

    /// The latest reports of the live roles.
    pub(crate) async fn live_role_reports(&self) -> Result<Vec<RoleReport>, Problem> {
        let now = self.clock.now();
        let records = self.store.roles(ROLES_MAX).await?;
        Ok(records
            .into_iter()
            .filter(|record| record.status(now) == RoleStatus::Up)
            .map(|record| record.report)
            .collect())
    }

    /// The world with this name, without checking access.
    pub(crate) fn world(&self, name: &str) -> Result<Arc<World>, Problem> {
        Ok(self.talks.world(name)?)
    }

    /// See [`parlor_talks::Talks::world_of_talks`].
    pub(crate) fn world_of_talks(&self, name: &str) -> Result<Arc<World>, Problem> {
        Ok(self.talks.world_of_talks(name)?)
    }

    /// The world with this name, if the viewer may enter it. The request counts as watching the world.
    pub(crate) fn enter(&self, viewer: &Viewer, name: &str) -> Result<Arc<World>, Problem> {
        let world = self.world(name)?;
        if viewer.may_enter(&world) {
            self.worlds.watchers().note_look(Some(&world.name));
            return Ok(world);
        }
        Err(viewer.entry_refusal(&world))
    }

    /// The worlds that the viewer may enter.
    pub(crate) fn enterable_worlds(&self, viewer: &Viewer) -> Vec<Arc<World>> {
        self.worlds
            .all()
            .iter()
            .filter(|world| viewer.may_enter(world))
            .cloned()
            .collect()
    }

    /// The world with this name, or all worlds that the viewer may enter.
    pub(crate) fn enter_or_all(
        &self,
        viewer: &Viewer,
        name: Option<&str>,
    ) -> Result<Vec<Slug>, Problem> {
        let worlds = match name {
            Some(name) => vec![self.enter(viewer, name)?],
            None => self.enterable_worlds(viewer),
        };
        Ok(worlds.iter().map(|world| world.name.clone()).collect())
    }

    /// Like [`AppState::enter_or_all`], but without the worlds where everything said is private: companions' lines
    /// are only for their owners.
    pub(crate) fn overhearable_worlds(
        &self,
        viewer: &Viewer,
        name: Option<&str>,
    ) -> Result<Vec<Slug>, Problem> {
        let mut worlds = self.enter_or_all(viewer, name)?;
        // A world whose rules for companions can't be read counts as private, too.
        worlds.retain(|name| {
            self.worlds
                .get(name)
                .is_some_and(|world| matches!(CompanionRules::of(&world), Ok(None)))
        });
        Ok(worlds)
    }

    /// True if this world is among the viewer's [`AppState::overhearable_worlds`].
    pub(crate) fn may_overhear(&self, viewer: &Viewer, world: &World) -> Result<bool, Problem> {
        let worlds = self.overhearable_worlds(viewer, None)?;
        Ok(worlds.contains(&world.name))
    }

    /// A world's current state, as the viewer may see it.
    pub(crate) async fn world_state(
        &self,
        viewer: &Viewer,
        world: &World,
    ) -> Result<json::World, Problem> {
        let paused = self.store.is_paused(&world.name).await?;
        let pace = self
            .store
            .pace(&world.name)
            .await?
            .or_else(|| self.director.own_pace(&world.name))
            .unwrap_or_default();

        let mut state = json::World::seen_by(
            viewer,
            world,
            paused,
            pace,
            &*self.models,
            self.limits.text_bytes_max,
        );

        // Roles that run in other processes may use other models than this process does.
        if state.takes_model {
            let now = self.clock.now();
            let mut records = self.store.roles(ROLES_MAX).await?;
            records
                .retain(|record| matches!(record.status(now), RoleStatus::Up | RoleStatus::Late));
            let running: Vec<_> = records.into_iter().map(|record| record.report).collect();
            state.follow_roles(world, &running);
        }

        if let Some(life) = state.own_life.as_mut().filter(|life| life.uses_model) {
            let limits = self.models.daily_limits();
            life.spent_until =
                crate::usage::own_life_spent_until(&*self.store, world, limits, self.clock.now())
                    .await?;
        }
        Ok(state)
    }

    /// How many answers `lines` lines of a world's own life cost the caller's network.
    pub(crate) async fn answers_in(
        &self,
        world: &World,
        allowance: &NetworkAllowance,
        lines: u32,
    ) -> Result<u64, Problem> {
        if !allowance.is_limited() {
            return Ok(0);
        }
        let state = self.world_state(&Viewer::from(None), world).await?;
        let uses_model = state.own_life.is_some_and(|life| life.uses_model);
        Ok(if uses_model { lines.into() } else { 0 })
    }

    /// Admits a conversation that the caller begins in a world, or a run of its travellers.
    pub(crate) async fn admit_conversation(
        &self,
        world: &World,
        allowance: &NetworkAllowance,
    ) -> Result<(), Problem> {
        let answers = self
            .answers_in(world, allowance, expected_lines(world))
            .await?;
        allowance.admit_conversation(answers).await
    }

    /// The conversation with this id, if the viewer may see it. Somebody else's conversation is reported as unknown.
    pub(crate) async fn conversation(
        &self,
        viewer: &Viewer,
        id: ConversationId,
    ) -> Result<Conversation, Problem> {
        let unknown = || {
            let detail = format!("there is no conversation {id}");
            Problem::not_found("unknown_conversation", detail)
        };
        let Some(conversation) = self.store.conversation(id).await? else {
            self.refuse_if_archived(id, |world| viewer.may_enter(world))
                .await?;
            return Err(unknown());
        };
        // A store can hold the conversations of worlds that this server does not show.
        let world = self
            .worlds
            .get_open(&conversation.world)
            .ok_or_else(unknown)?;

        let may_look = match (conversation.kind, viewer.account()) {
            // Only companions talk in groups, and only their owner may read what they say.
            (ConversationKind::Group, Some(account)) => self
                .store
                .owned_conversation(AccountId(account), id)
                .await?
                .is_some(),
            (ConversationKind::Group, None) => false,
            _ => viewer.may_enter(&world),
        };
        if may_look {
            Ok(conversation)
        } else {
            Err(unknown())
        }
    }

    /// Fails if the conversation is in an archive of a world that the caller may know of.
    pub(crate) async fn refuse_if_archived(
        &self,
        id: ConversationId,
        may_know: impl Fn(&World) -> bool,
    ) -> Result<(), Problem> {
        if let Some((world_name, month)) = self.store.archived_in(id.0).await?
            && let Some(world) = self.worlds.get_open(&world_name)
            && may_know(&world)
        {
            return Err(crate::removed::archived(id, month));
        }
        Ok(())
    }

    /// The chat service, if this world or an open one has chat.
    pub(crate) fn chat_in_use(&self, world: &World) -> Option<&Arc<dyn Chat>> {
        let has_chat = world.has_chat() || self.worlds.all().iter().any(|world| world.has_chat());
        self.chat.as_ref().filter(|_| has_chat)
    }
}

/// How long cached statistics stay valid.
const STATS_AGE_MAX: Duration = Duration::from_secs(1);

/// Statistics that were computed a moment ago, by their scope.
#[derive(Debug, Default)]
pub(crate) struct StatsCache(Mutex<HashMap<String, (Instant, json::Stats)>>);

impl StatsCache {
    pub(crate) fn fresh(&self, scope: &str) -> Option<json::Stats> {
        let cache = self.0.lock();
        let (computed_at, stats) = cache.get(scope)?;
        (computed_at.elapsed() < STATS_AGE_MAX).then(|| stats.clone())
    }

    pub(crate) fn insert(&self, scope: String, stats: json::Stats) {
        self.0.lock().insert(scope, (Instant::now(), stats));
    }
}
