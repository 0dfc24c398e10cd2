//! Ephemeral lines (`?lines=passing`): active conversations, the outbox and the latest changes live in this
//! process's memory, behind one lock, and are never written to disk. Everything else (the directory, follows,
//! accounts, keys, the catalogue, ..) is in the SQLite store that holds this one.
//!
//! Everything here is bounded: closed conversations are evicted first, then the oldest open ones.

mod conversations;
mod feeds;
mod log;
mod outbox;
mod read;

use self::conversations::{EphemeralConversations, LinePlacement};
use self::feeds::EphemeralPosts;
use self::log::ChangeLog;
use self::outbox::Outbox;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::conversations::pace::Pace;
use parlor_model::{Clock, Conversation, ConversationId, Effects, Guard, MessageId, Slug};
use parlor_ports::store::{CommitOutcome, Happening};
use parlor_ports::{PortError, PortResult};
use std::collections::HashSet;
use std::sync::Arc;
use tokio::sync::watch;

/// An index into [`EphemeralState::worlds`].
type WorldId = usize;

/// The in-memory store for everything ephemeral.
pub struct EphemeralStore {
    state: Mutex<EphemeralState>,
    clock: Arc<dyn Clock>,
    commits: watch::Sender<u64>,
}

/// A world's pause state and pace.
struct WorldSettings {
    name: Slug,
    is_paused: bool,
    pace: Option<Pace>,
}

#[derive(Default)]
struct EphemeralState {
    /// There are few worlds, and they are never evicted.
    worlds: Vec<WorldSettings>,
    conversations: EphemeralConversations,
    log: ChangeLog,
    outbox: Outbox,
    feeds: EphemeralPosts,
}

impl EphemeralStore {
    pub fn new(clock: Arc<dyn Clock>) -> Self {
        Self {
            state: Mutex::default(),
            clock,
            commits: watch::Sender::new(0),
        }
    }

    /// A receiver that is notified after each change that adds to the log.
    pub fn commits(&self) -> watch::Receiver<u64> {
        self.commits.subscribe()
    }

    /// Applies a change, and wakes the log's readers if the log grew.
    fn change<T>(&self, work: impl FnOnce(&mut EphemeralState) -> T) -> T {
        let mut state = self.state.lock();
        let latest_before = state.log.latest();
        let result = work(&mut state);
        let grew = state.log.latest() != latest_before;
        drop(state);
        if grew {
            self.commits.send_modify(|count| *count += 1);
        }
        result
    }

    /// See [`parlor_ports::store::StepStore::commit`].
    ///
    /// # Errors
    /// Fails, writing nothing, if a line belongs to no conversation or a step needs data that is not kept.
    pub fn commit(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        let now = self.clock.now();
        self.change(|state| {
            state.validate_steps(steps)?;
            let mut outcomes = Vec::with_capacity(steps.len());
            for step in steps {
                let follows_stale_step =
                    step.depends_on_previous && outcomes.last() == Some(&CommitOutcome::Stale);
                outcomes.push(if follows_stale_step {
                    CommitOutcome::Stale
                } else {
                    state.write_step(step, now)
                });
            }
            state.conversations.evict_to_limits();
            Ok(outcomes)
        })
    }

    pub fn close_conversation(
        &self,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> Option<Conversation> {
        self.change(|state| {
            state.close(id, now);
            Some((*state.conversations.get(id)?.conversation).clone())
        })
    }

    pub fn set_paused(&self, world: &Slug, is_paused: bool) {
        self.change(|state| {
            let id = state.world(world);
            let was_paused = std::mem::replace(&mut state.worlds[id].is_paused, is_paused);
            if was_paused != is_paused {
                state.log.log_happening(id, Happening::Paused(is_paused));
            }
        });
    }

    pub fn set_pace(&self, world: &Slug, pace: Pace) {
        self.change(|state| {
            let id = state.world(world);
            let old_pace = state.worlds[id].pace.replace(pace);
            if old_pace != Some(pace) {
                state.log.log_happening(id, Happening::Paced(pace));
            }
        });
    }
}

impl EphemeralState {
    fn find_world(&self, name: &Slug) -> Option<WorldId> {
        self.worlds.iter().position(|world| world.name == *name)
    }

    /// A world's index, adding the world if it is new.
    fn world(&mut self, name: &Slug) -> WorldId {
        self.find_world(name).unwrap_or_else(|| {
            self.worlds.push(WorldSettings {
                name: name.clone(),
                is_paused: false,
                pace: None,
            });
            self.worlds.len() - 1
        })
    }

    /// Rejects steps that can never be written, before anything is written.
    fn validate_steps(&self, steps: &[Effects]) -> PortResult<()> {
        let mut opened = HashSet::new();
        for step in steps {
            if matches!(step.guard, Guard::Travel { .. }) || !step.moves.is_empty() {
                let why = "nobody travels where lines are not kept: use another store";
                return Err(PortError::terminal("can't commit", why));
            }
            opened.extend(step.opened.iter().map(|conversation| conversation.id));
            if matches!(step.guard, Guard::Advance { .. } | Guard::Aside { .. }) {
                // If the conversation is missing, such a step is only stale.
                continue;
            }
            for new in &step.messages {
                let id = new.message.conversation_id;
                if !opened.contains(&id) && self.conversations.get(id).is_none() {
                    return Err(PortError::terminal(
                        "can't commit",
                        format!(
                            "message {} belongs to conversation {id}, which was never opened",
                            new.message.id
                        ),
                    ));
                }
            }
        }
        Ok(())
    }

    /// Applies a step if its guard holds. The outbox rows that it clears are removed either way.
    fn write_step(&mut self, step: &Effects, now: DateTime<Utc>) -> CommitOutcome {
        for id in &step.clears {
            self.outbox.clear(id);
        }
        if !self.guard_holds(step) {
            return CommitOutcome::Stale;
        }

        // A conversation that is opened as already ended is closed only after its messages have been added.
        let mut to_close = Vec::new();
        for conversation in &step.opened {
            let is_new = self.open(conversation.clone());
            if is_new && let Some(ended_at) = conversation.ended_at {
                to_close.push((conversation.id, ended_at));
            }
        }

        self.add_messages(step);

        if let Guard::Advance {
            conversation,
            close_at,
            ..
        } = step.guard
        {
            if let Some(entry) = self.conversations.get_mut(conversation) {
                Arc::make_mut(&mut entry.conversation).exchanges += 1;
            }
            to_close.extend(close_at.map(|at| (conversation, at)));
        }
        for (id, at) in to_close {
            self.close(id, at);
        }

        for row in &step.sends {
            let world = self.world(&row.envelope.world);
            self.outbox.put(world, row.clone(), now);
        }
        CommitOutcome::Applied
    }

    /// Adds a step's messages to their conversations and to the log.
    fn add_messages(&mut self, step: &Effects) {
        for new in &step.messages {
            let id = new.message.conversation_id;
            let placement = match step.guard {
                Guard::Advance { conversation, .. } if conversation == id => LinePlacement::Next,
                Guard::Aside { conversation, .. } if conversation == id => LinePlacement::Numbered,
                // No guard covers this conversation, so the message may be a duplicate.
                _ => LinePlacement::Once,
            };
            if let Some((world, line)) =
                self.conversations.add_line(new, placement, self.log.next())
            {
                self.log.log_line(world, line);
            }
        }
    }

    fn guard_holds(&self, step: &Effects) -> bool {
        match step.guard {
            Guard::None => true,
            Guard::Open => step
                .opened
                .iter()
                .all(|conversation| self.conversations.get(conversation.id).is_none()),
            Guard::Advance {
                conversation,
                exchanges,
                ..
            } => self.conversations.get(conversation).is_some_and(|entry| {
                entry.conversation.is_active() && entry.conversation.exchanges == exchanges
            }),
            Guard::Aside {
                conversation,
                allows_closed,
            } => {
                let Some(entry) = self.conversations.get(conversation) else {
                    return false;
                };
                (allows_closed || entry.conversation.is_active())
                    && !entry
                        .lines
                        .iter()
                        .any(|line| has_message(step, line.message.id))
            }
            // `validate_steps` has already refused these.
            Guard::Travel { .. } => false,
        }
    }

    /// Returns false if the conversation already exists.
    fn open(&mut self, conversation: Conversation) -> bool {
        if self.conversations.get(conversation.id).is_some() {
            return false;
        }
        let world = self.world(&conversation.world);
        let seq = self.log.log_opening(world, &conversation);
        self.conversations.open(world, conversation, seq);
        true
    }

    fn close(&mut self, id: ConversationId, at: DateTime<Utc>) {
        if let Some((world, closed)) = self.conversations.close(id, at) {
            self.log.log_happening(world, Happening::Closed(closed));
        }
    }
}

fn has_message(step: &Effects, id: MessageId) -> bool {
    step.messages.iter().any(|new| new.message.id == id)
}
