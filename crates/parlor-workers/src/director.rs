//! Carries out what people ask for: start, close, pause, resume.

use crate::opening_writer::OpeningWriter;
use crate::relay::RelayHandle;
use crate::step::StepRunner;
use crate::step::root_span::RootSpan;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_engine::Engine;
use parlor_engine::opening::OpeningRequest;
use parlor_engine::settings::travel::Travel;
use parlor_engine::travel::{self, Departure};
use parlor_macros::outlined;
use parlor_model::conversations::pace::Pace;
use parlor_model::conversations::quarrel::Quarrel;
use parlor_model::{
    Conversation, ConversationId, Effects, EventId, Guard, Move, MoveState, MovedBy, Name, NewMove,
    NewTravelRun, RunId, Slug,
};
use parlor_ports::PortResult;
use parlor_ports::batcher::Batcher;
use parlor_ports::page::Cursor;
use parlor_ports::store::CommitOutcome;
use parlor_ports::stored_enum::StoredEnum;
use parlor_ports::trace::ActiveSpan;
use parlor_ports::travel::{RunFilter, Whereabouts};
use parlor_runtime::WorldRuntime;
use parlor_services::director::{Director, DirectorError, ManualMove, StartRequest, StartResult};
use parlor_telemetry::metric;
use parlor_world::{Character, Place, World};
use std::slice;
use std::sync::Arc;
use uuid::Uuid;

/// A director of the worlds of this process.
pub struct WorldDirector {
    runner: Arc<StepRunner>,
    relay: RelayHandle,
    openings: Arc<Batcher<Effects, CommitOutcome>>,
}

impl WorldDirector {
    pub fn new(runner: Arc<StepRunner>, relay: RelayHandle) -> Self {
        Self {
            runner,
            relay,
            openings: Arc::default(),
        }
    }

    /// Commits an opening and sends its outbox rows. It is stale if the conversation exists already.
    async fn commit_opening(&self, opening: Effects) -> PortResult<CommitOutcome> {
        let writer = OpeningWriter {
            runner: self.runner.clone(),
            relay: self.relay.clone(),
        };
        self.openings.write(writer, opening).await
    }

    /// Stores a new run of travel and sends its first events.
    async fn start_run(&self, run: NewTravelRun) -> Result<RunId, DirectorError> {
        let id = run.id;
        let sends = run.sends.clone();
        let span = RootSpan::begin(&self.runner);
        let store = self.runner.store().clone();
        let write_run = async move { store.begin_travel(run).await };
        let is_new = self.relay.write_and_send(sends.clone(), write_run).await?;
        if is_new {
            // Each group of a run has its own trace, and the request that began the run belongs to none of them.
            // Asking for the request's span context fixes its trace, so that it can't join a group's.
            if let Some(request) = ActiveSpan::current() {
                request.context();
            }
            for group in &sends {
                let world = &group.envelope.world;
                let trace = group.envelope.trace_id();
                span.started("start journey", world, trace, slice::from_ref(group));
            }
        }
        Ok(id)
    }

    /// Commits a step and sends its outbox rows. Returns false if its guard did not hold.
    async fn commit(&self, effects: Effects) -> PortResult<bool> {
        let store = self.runner.store().clone();
        let sends = effects.sends.clone();
        let commit = async move {
            let outcomes = store.commit(&[effects]).await?;
            Ok(outcomes.first() == Some(&CommitOutcome::Applied))
        };
        self.relay.write_and_send(sends, commit).await
    }

    /// Finds the move with this id among the recent moves of the group's first member. It exists if the same request
    /// was made before.
    async fn earlier_move(
        &self,
        world: &World,
        group: &TravelParty,
        id: EventId,
    ) -> Result<Option<Move>, DirectorError> {
        let Some(first) = group.members.first() else {
            return Ok(None);
        };
        let store = self.runner.store();
        let world = &world.name;
        let traveller = &first.slug;

        let latest = store.where_is(world, traveller).await?;
        // A journey's cursor counts the character's moves, so this one skips all but the latest.
        let skipped_moves =
            latest.map_or(0, |found| found.moves.saturating_sub(RECENT_MOVES.into()));
        let after = Cursor {
            major: 0,
            minor: i64::try_from(skipped_moves).unwrap_or(i64::MAX),
        };
        let journey = store
            .journey(
                world,
                traveller,
                RunFilter::Latest,
                Some(after),
                RECENT_MOVES,
            )
            .await?;
        Ok(journey.items.into_iter().find(|made| made.id == id))
    }

    fn runtime(&self, world: &Slug) -> Result<Arc<WorldRuntime>, DirectorError> {
        self.runner
            .runtime(world)
            .ok_or_else(|| DirectorError::UnknownWorld(world.to_string()))
    }
}

/// How many of a character's latest moves are searched to recognise a repeated request.
const RECENT_MOVES: u32 = 20;
/// Maximum number of characters that can be sent by hand in one message.
const BY_HAND_MAX: usize = 20;

/// The characters to send, and their destination.
struct TravelParty {
    members: Vec<Arc<Character>>,
    to: Arc<Place>,
}

impl TravelParty {
    /// Looks up the characters and the destination that a request names. A character who is named twice counts once.
    fn from_request(world: &World, request: &ManualMove) -> Result<Self, DirectorError> {
        let mut members: Vec<Arc<Character>> =
            Vec::with_capacity(request.who.len().min(BY_HAND_MAX));
        for name in &request.who {
            let member = find_public_character(world, name)?;
            if !members.iter().any(|known| known.slug == member.slug) {
                members.push(member);
            }
            if members.len() > BY_HAND_MAX {
                let reason = format!("at most {BY_HAND_MAX} travel in one message");
                return Err(DirectorError::Refused(reason));
            }
        }

        let to =
            world
                .find_place(&request.to)
                .cloned()
                .ok_or_else(|| DirectorError::UnknownPlace {
                    // The name is the caller's text, so the error repeats only its start.
                    name: request.to.chars().take(80).collect(),
                    world: world.name.clone(),
                    places: list_choices(world.places.iter().map(|place| &place.slug)),
                })?;
        if members.is_empty() {
            let reason = "name at least one character to send";
            return Err(DirectorError::Refused(reason.to_owned()));
        }
        Ok(Self { members, to })
    }

    /// Builds the move of this party, whose `whereabouts` are in the order of its members. Fails unless all are at the
    /// same place and it is not the destination.
    fn build_move(
        &self,
        world: &World,
        whereabouts: &[Whereabouts],
        id: EventId,
        run: RunId,
        now: DateTime<Utc>,
    ) -> Result<NewMove, DirectorError> {
        let from = self.common_place(world, whereabouts)?;
        let departure = Departure {
            go: self.members.clone(),
            to: self.to.clone(),
            bound_for: None,
            stay: Vec::new(),
        };
        let travellers: Vec<_> = self
            .members
            .iter()
            .zip(whereabouts)
            .map(|(character, found)| {
                travel::traveller(world, character, found.tired, &self.to.slug)
            })
            .collect();

        Ok(NewMove {
            capacity: self.to.capacity,
            journey: Move {
                id,
                world: world.name.clone(),
                run,
                group: ConversationId::derive(id.0, "group"),
                hop: 1,
                // The party makes this one move, and doesn't travel on by itself.
                left: Some(0),
                from: Some(from.name_and_slug()),
                to: self.to.name_and_slug(),
                bound_for: None,
                inbox: world.inbox_of_place(&self.to),
                characters: self.members.iter().map(|c| c.name_and_slug()).collect(),
                tired: travellers.iter().map(|who| who.tired).collect(),
                incident: travel::incident_of(from, &departure, None),
                by: MovedBy::Hand,
                state: MoveState::Sent,
                sent_at: now,
                arrived_at: None,
            },
            travellers,
        })
    }

    /// Returns the place at which all members are. Fails if one of them is travelling, is elsewhere, or is already at
    /// the destination.
    fn common_place<'w>(
        &self,
        world: &'w World,
        whereabouts: &[Whereabouts],
    ) -> Result<&'w Arc<Place>, DirectorError> {
        let first_place = whereabouts.first().map(|found| &found.place);
        for (character, found) in self.members.iter().zip(whereabouts).rev() {
            let name = &character.name;
            let place = world
                .place(&found.place)
                .map_or(found.place.as_str(), |place| &place.name);
            let refusal = if found.state == MoveState::Sent {
                format!("{name} is on the way to {place}: wait until they arrive")
            } else if Some(&found.place) != first_place {
                format!("{name} is elsewhere, at {place}: send them separately")
            } else if found.place == self.to.slug {
                format!("{name} is at {place} already")
            } else {
                continue;
            };
            return Err(DirectorError::NotTogether(refusal));
        }

        first_place
            .and_then(|slug| world.place(slug))
            .ok_or_else(|| {
                DirectorError::NotTogether("their place is not in the world any more".to_owned())
            })
    }
}

fn require_travel(engine: &Engine) -> Result<&Travel, DirectorError> {
    engine.travel().ok_or_else(|| {
        let world = &engine.world().name;
        DirectorError::Refused(format!(
            "nobody travels in '{world}': its file has no [mechanics.travel]"
        ))
    })
}

fn find_public_character(world: &World, name: &str) -> Result<Arc<Character>, DirectorError> {
    world
        .find_character(name)
        .filter(|character| character.is_public())
        .cloned()
        .ok_or_else(|| DirectorError::UnknownCharacter {
            name: name.chars().take(80).collect(),
            world: world.name.clone(),
            cast: list_choices(world.public_cast().map(|character| &character.slug)),
        })
}

/// The first few slugs, for an error that lists the choices.
fn list_choices<'a>(slugs: impl IntoIterator<Item = &'a Slug>) -> String {
    let first: Vec<_> = slugs.into_iter().take(20).map(Slug::as_str).collect();
    first.join(", ")
}

#[async_trait]
#[outlined]
impl Director for WorldDirector {
    /// Opens a conversation and sends its first event. Repeating a request with the same key returns the same
    /// conversation.
    async fn start(
        &self,
        world: &Slug,
        request: StartRequest,
    ) -> Result<StartResult, DirectorError> {
        let runtime = self.runtime(world)?;
        let engine = &runtime.engine;
        let opening = OpeningRequest {
            from: request
                .from
                .map(|name| find_public_character(engine.world(), &name))
                .transpose()?,
            to: request
                .to
                .map(|name| find_public_character(engine.world(), &name))
                .transpose()?,
            topic: request.topic,
            message: request.message,
            is_of_visitor: request.is_of_visitor,
            // A dialect that keeps own life scripted overrides the request.
            is_scripted: request.is_scripted
                || runtime
                    .dialects
                    .values()
                    .any(|dialect| dialect.keeps_own_life_scripted()),
        };
        let opened = engine
            .open(opening, request.key, self.runner.clock().now())
            .map_err(|error| DirectorError::Refused(error.to_string()))?;

        if let Some(account) = request.payer {
            // The payer must be stored before the commit, which triggers the first line.
            self.runner
                .store()
                .set_payer(opened.conversation.id, account)
                .await?;
        }

        let sends = opened.effects.sends.clone();
        let span = RootSpan::begin(&self.runner);
        let outcome = self.commit_opening(opened.effects).await?;
        let conversation = if outcome == CommitOutcome::Applied {
            metrics::counter!(metric::CONVERSATIONS_OPENED).increment(1);
            let trace = opened.conversation.id.0;
            span.started("start conversation", world, trace, &sends);
            self.runner.activity.opened(&opened.conversation);
            opened.conversation
        } else {
            // A request with the same key has started it before.
            self.runner
                .store()
                .conversation(opened.conversation.id)
                .await?
                .unwrap_or(opened.conversation)
        };

        let mut names = conversation.participants.iter().map(Name::to_string);
        Ok(StartResult {
            from: names.next().unwrap_or_default(),
            with: names.next().unwrap_or_default(),
            conversation,
        })
    }

    async fn close(&self, id: ConversationId) -> Result<Conversation, DirectorError> {
        let now = self.runner.clock().now();
        let closed = self.runner.store().close_conversation(id, now).await?;
        // A conversation that was closed before has an earlier end, and is not counted again.
        let is_newly_closed = closed.as_ref().is_some_and(|c| c.ended_at == Some(now));
        if is_newly_closed {
            metrics::counter!(metric::CONVERSATIONS_CLOSED).increment(1);
        }
        closed.ok_or(DirectorError::UnknownConversation(id))
    }

    async fn set_paused(&self, world: &Slug, is_paused: bool) -> Result<(), DirectorError> {
        // This fails for an unknown world.
        self.runtime(world)?;
        let now = self.runner.clock().now();
        Ok(self
            .runner
            .store()
            .set_paused(world, is_paused, now)
            .await?)
    }

    async fn set_pace(&self, world: &Slug, pace: Pace) -> Result<(), DirectorError> {
        // This fails for an unknown world.
        self.runtime(world)?;
        let now = self.runner.clock().now();
        Ok(self.runner.store().set_pace(world, pace, now).await?)
    }

    fn own_pace(&self, world: &Slug) -> Option<Pace> {
        Some(Pace::new(self.runner.runtime(world)?.engine.pace()))
    }

    async fn begin_run(&self, world: &Slug, key: Uuid) -> Result<RunId, DirectorError> {
        let runtime = self.runtime(world)?;
        let engine = &runtime.engine;
        let travel = require_travel(engine)?;
        let id = RunId::derive(key, "run");
        let now = self.runner.clock().now();
        let pace = self.runner.pace_now(engine).await?;
        let run = travel::begin(engine.world(), travel, id, engine.seed(), now, pace);
        self.start_run(run).await
    }

    async fn send_home(&self, world: &Slug, key: Uuid) -> Result<RunId, DirectorError> {
        let runtime = self.runtime(world)?;
        require_travel(&runtime.engine)?;
        let id = RunId::derive(key, "reset");
        let now = self.runner.clock().now();
        self.start_run(travel::at_home(runtime.engine.world(), id, now))
            .await
    }

    /// Sends characters who are at one place to another, in the world's current run. Repeating a request with the same
    /// key returns the same move.
    async fn send_by_hand(&self, world: &Slug, request: ManualMove) -> Result<Move, DirectorError> {
        let runtime = self.runtime(world)?;
        let engine = &runtime.engine;
        require_travel(engine)?;
        let world = engine.world();
        let store = self.runner.store();
        let Some(run) = store.run(&world.name).await? else {
            let reason = "nobody is anywhere yet: begin a run first";
            return Err(DirectorError::NotTogether(reason.to_owned()));
        };

        let party = TravelParty::from_request(world, &request)?;
        let id = EventId::derive(request.key, "by hand");
        let mut whereabouts = Vec::with_capacity(party.members.len());
        for character in &party.members {
            let found = store.where_is(&world.name, &character.slug).await?;
            whereabouts.push(found.ok_or_else(|| {
                let name = &character.name;
                DirectorError::NotTogether(format!("{name} is not in this run: begin a new one"))
            })?);
        }
        let now = self.runner.clock().now();
        let new_move = match party.build_move(world, &whereabouts, id, run.id, now) {
            Ok(new_move) => new_move,
            // The refusal may be due to an earlier attempt of the same request, which has moved the group.
            Err(refusal) => return self.earlier_move(world, &party, id).await?.ok_or(refusal),
        };

        // Store the move together with the event of its arrival.
        let row = travel::arrival_row(&new_move.journey, self.runner.pace_now(engine).await?);
        let mut effects = Effects::none(id);
        effects.guard = Guard::Travel {
            world: world.name.clone(),
            run: run.id,
            arrives: None,
            at: new_move.journey.sent_at,
        };
        effects.sends = vec![row.clone()];
        let sent_move = new_move.journey.clone();
        effects.moves = vec![new_move];

        let span = RootSpan::begin(&self.runner);
        let is_applied = self.commit(effects).await?;
        if !is_applied {
            // Here too, an earlier attempt of the same request may be the reason.
            let refusal = DirectorError::NotTogether(format!(
                "one of them has just left, or there is no room for them at {}: look who is where and try again",
                sent_move.to.name
            ));
            return self.earlier_move(world, &party, id).await?.ok_or(refusal);
        }

        metrics::counter!(metric::MOVES, "by" => MovedBy::Hand.word()).increment(1);
        span.started("start journey", &world.name, sent_move.group.0, &[row]);
        Ok(sent_move)
    }

    async fn quarrels(&self, world: &Slug) -> Result<Vec<Quarrel>, DirectorError> {
        let runtime = self.runtime(world)?;
        let Some(quarrels) = self.runner.process.quarrels(world).await? else {
            return Ok(Vec::new());
        };
        Ok(quarrels.all(runtime.engine.world(), self.runner.clock().now()))
    }

    async fn look_for_newcomers(&self, world: &Slug) {
        self.runner.look_for_newcomers(world).await;
    }

    fn casts_change(&self) -> bool {
        self.runner.casts_change()
    }
}
