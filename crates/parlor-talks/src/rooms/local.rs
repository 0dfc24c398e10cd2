//! A room as one process holds it: its latest state, and the only way to change it.

use super::RoomHost;
use super::requests::{claim_new_turns, request_turn};
use crate::talk::announcement::Announcement;
use crate::talk::values::{moves_values, rules_of};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, MessageId, SpeakerRole};
use parlor_ports::backoff::Backoff;
use parlor_ports::room_store::{RoomAppend, RoomCommit, TalkLineFilter};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::retry::wait_to_retry;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::turn::AddedLine;
use parlor_workers::step::root_span::RootSpan;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::sync::{Mutex, MutexGuard, watch};
use tokio::time::Instant;

/// How many of other processes' lines are read per query.
const READ_AT_ONCE: u32 = 200;
/// How long a change is tried while the store is unavailable, or other changes keep coming first.
pub(super) const CHANGE_TIME_MAX: Duration = Duration::from_secs(3);
/// Maximum number of attempts at a change that has to read lines again for each.
pub(super) const CHANGE_TRIES_MAX: usize = 16;

pub(super) fn too_many_changes() -> TalkError {
    PortError::retryable("a talk can't be changed", "too many changes at once").into()
}

pub(crate) struct LocalRoom {
    pub(super) id: ConversationId,
    /// The room's latest known state; `None` once the room is deleted.
    room: watch::Sender<Option<Arc<Talk>>>,
    /// True while the store may have a later revision that nobody will announce.
    is_stale: AtomicBool,
    /// Held from reading the room until all local listeners are notified of the change, so that they get lines in
    /// order.
    changing: Mutex<()>,
    /// Held by the task that takes the characters' turns.
    pub(crate) speaking: Arc<Mutex<()>>,
}

/// The right to change a room in this process.
pub(crate) struct LockedRoom<'a> {
    host: &'a RoomHost,
    local: &'a LocalRoom,
    _changing: MutexGuard<'a, ()>,
}

impl LocalRoom {
    pub(super) fn new(room: Arc<Talk>) -> Self {
        Self {
            id: room.id,
            room: watch::Sender::new(Some(room)),
            is_stale: AtomicBool::new(false),
            changing: Mutex::default(),
            speaking: Arc::default(),
        }
    }

    /// The room as this process knows it.
    pub(crate) fn room(&self) -> Result<Arc<Talk>, TalkError> {
        self.room.borrow().clone().ok_or(TalkError::UnknownRoom)
    }

    pub(super) fn changes(&self) -> watch::Receiver<Option<Arc<Talk>>> {
        self.room.subscribe()
    }

    pub(super) fn is_stale(&self) -> bool {
        self.is_stale.load(Ordering::Relaxed)
    }

    pub(super) fn mark_stale(&self) {
        self.is_stale.store(true, Ordering::Relaxed);
    }

    pub(crate) async fn lock<'a>(&'a self, host: &'a RoomHost) -> LockedRoom<'a> {
        LockedRoom {
            host,
            local: self,
            _changing: self.changing.lock().await,
        }
    }

    pub(super) fn try_lock<'a>(&'a self, host: &'a RoomHost) -> Option<LockedRoom<'a>> {
        Some(LockedRoom {
            host,
            local: self,
            _changing: self.changing.try_lock().ok()?,
        })
    }
}

/// How one attempt at a change has ended.
enum ChangeEnd {
    Done,
    /// The room already had this line under the new line's id.
    Duplicate(Box<TalkLine>),
    Overtaken,
}

impl LockedRoom<'_> {
    /// Changes the room, stores it with the line that `change` returns, and notifies local listeners. If another
    /// process commits first, or the store is unavailable for a moment, `change` is called again. Returns the stored
    /// line if one with the same id already existed.
    pub(super) async fn change(
        &self,
        mut change: impl FnMut(&mut Talk) -> Result<Option<TalkLine>, TalkError> + Send,
    ) -> Result<Option<TalkLine>, TalkError> {
        let began = Instant::now();
        let mut backoff = Backoff::default();

        loop {
            let end = self.try_change(&mut change).await;
            let has_time = began.elapsed() < CHANGE_TIME_MAX;

            match end {
                Ok(ChangeEnd::Done) => return Ok(None),
                Ok(ChangeEnd::Duplicate(line)) => return Ok(Some(*line)),
                Ok(ChangeEnd::Overtaken) if has_time => {}
                Ok(ChangeEnd::Overtaken) => return Err(too_many_changes()),
                Err(TalkError::Port(error)) if error.is_retryable() && has_time => {
                    wait_to_retry("append", &mut backoff).await;
                }
                Err(error) => return Err(error),
            }
        }
    }

    async fn try_change(
        &self,
        change: &mut (impl FnMut(&mut Talk) -> Result<Option<TalkLine>, TalkError> + Send),
    ) -> Result<ChangeEnd, TalkError> {
        let host = self.host;
        let before = self.local.room()?;
        let world = host.parts.worlds().get(&before.world);

        // Apply the change to a copy of the room, together with the rules that follow every change.
        let mut room = Talk::clone(&before);
        if let Some(world) = &world {
            RoomRules::follow_cast(&mut room, world);
        }
        let line = change(&mut room)?;
        RoomRules::yield_to_newcomers(&mut room, &before);
        RoomRules::follow_lapses(&mut room, &before, line.as_ref(), host.id);
        claim_new_turns(&mut room, &before, host.id);

        // Only an append can carry the request of a turn. After any other commit, the speaker makes that request.
        let is_append = room.chat == before.chat
            && line
                .as_ref()
                .is_none_or(|line| line.changes.is_unedited() && !moves_values(room.id, line));
        let event = world
            .filter(|_| is_append)
            .and_then(|world| request_turn(&mut room, line.as_ref(), &world));
        if event.is_none() && room == *before {
            return Ok(ChangeEnd::Done);
        }

        room.revision += 1;
        let members = room.members.iter();
        let next = RoomAppend {
            members: members
                .filter(|member| before.member(member.seat) != Some(*member))
                .cloned()
                .collect(),
            room: Arc::new(room),
            line,
            event,
        };

        // If this future is dropped or the store's reply is lost, the commit may still succeed.
        self.local.mark_stale();
        let span = RootSpan::begin(&host.runner);
        let is_stored = if is_append {
            host.batches.append(&host.parts, next.clone()).await?
        } else {
            Box::pin(self.commit_alone(&next)).await?
        };

        if is_stored {
            self.record(&next, span);
            self.publish(&before, Some(next.room), Vec::from_iter(next.line));
            return Ok(ChangeEnd::Done);
        }

        Box::pin(self.refresh()).await?;

        // The commit may have failed because this new line was stored before, for example by an earlier send.
        let stored = match next.line.filter(|line| line.changes.is_unedited()) {
            Some(line) => host.store().room_line(before.id, line.id).await?,
            None => None,
        };

        Ok(stored.map_or(ChangeEnd::Overtaken, |line| {
            ChangeEnd::Duplicate(Box::new(line))
        }))
    }

    /// Stores and announces a revision that needs a transaction of its own. Returns false if another change came first.
    async fn commit_alone(&self, next: &RoomAppend) -> Result<bool, TalkError> {
        let parts = &self.host.parts;
        let commit = RoomCommit {
            room: Talk::clone(&next.room),
            lines: Vec::from_iter(next.line.clone()),
        };
        let rules = rules_of(parts.worlds(), &next.room.world);

        let is_stored = parts
            .store()
            .commit_with_values(vec![commit], next.members.clone(), &rules)
            .await??;
        if is_stored {
            let announcement = Announcement {
                is_known_here: true,
                ..Announcement::of(&next.room, next.line.as_slice())
            };
            parts.announce(announcement).await;
        }

        Ok(is_stored)
    }

    /// Logs, counts and traces a new line of a chat.
    fn record(&self, stored: &RoomAppend, span: RootSpan) {
        let (room, runner) = (&stored.room, &self.host.runner);
        let line = stored
            .line
            .as_ref()
            .filter(|line| line.changes.is_unedited());
        let Some((line, character)) = line.zip(room.partner()) else {
            return;
        };

        let what = if line.role == SpeakerRole::Ai {
            runner.traffic.stored(&room.world, 1);
            "stored an answer"
        } else {
            "stored a line"
        };
        runner
            .activity
            .session_line(room.id, character, line.role, line.order, what);

        if let Some(event) = stored.event.as_ref().filter(|_| span.wants(room.id.0)) {
            span.said(room.id, line.id, &room.world, event.clone());
        }
    }

    /// Takes a line that another process has added, unless a revision before it is missing. Returns true if it did.
    pub(super) fn take_line(&self, added: AddedLine) -> bool {
        let known = self.local.room().ok();
        let Some(before) = known.filter(|before| before.revision + 1 == added.revision) else {
            return false;
        };

        let room = Talk {
            revision: added.revision,
            updated_at: added.updated_at,
            state: added.state,
            world: before.world.clone(),
            members: before.members.clone(),
            chat: before.chat.clone(),
            ..*before
        };
        self.publish(&before, Some(Arc::new(room)), vec![added.line]);

        true
    }

    /// Like [`Self::change`], for a change that adds no line and can't be refused.
    pub(crate) async fn update(&self, update: impl Fn(&mut Talk) + Sync) -> Result<(), TalkError> {
        self.change(|room| {
            update(room);
            Ok(None)
        })
        .await
        .map(drop)
    }

    /// Like [`Self::change`], for a change based on a line's current state. Returns the line that `change` returns.
    pub(super) async fn change_line(
        &self,
        id: MessageId,
        mut change: impl FnMut(&mut Talk, &TalkLine) -> Result<Option<TalkLine>, TalkError> + Send,
    ) -> Result<Option<TalkLine>, TalkError> {
        for _ in 0..CHANGE_TRIES_MAX {
            let seen = self.local.room()?;
            let line = self
                .host
                .store()
                .room_line(self.local.id, id)
                .await?
                .ok_or(TalkError::UnknownLine(id))?;

            // This stays `None` if a line or an audience has changed since `line` was read, which means another try.
            let mut outcome = None;
            self.change(|room| {
                let is_current = room.state.changes == seen.state.changes
                    && room.state.admissions == seen.state.admissions;
                if !is_current {
                    outcome = None;
                    return Ok(None);
                }
                let changed = change(room, &line)?;
                outcome = Some(changed.clone());
                Ok(changed)
            })
            .await?;
            if let Some(changed) = outcome {
                return Ok(changed);
            }
        }
        Err(too_many_changes())
    }

    /// Loads other processes' changes to the room and notifies local listeners.
    pub(crate) async fn refresh(&self) -> PortResult<()> {
        let (host, id) = (self.host, self.local.id);
        let Ok(before) = self.local.room() else {
            return Ok(());
        };
        let room = host.batches.read(&host.parts, id).await?;

        let mut lines = Vec::new();
        if let Some(room) = room.as_ref().filter(|_| host.has_listeners(id)) {
            let state = &room.state;
            lines = self.lines_between(before.state.lines, state.lines).await?;

            // Also read the older lines that were edited since. The room lists the ids of its most recently edited lines.
            let unseen_edits = state.changes.saturating_sub(before.state.changes) as usize;
            let mut edited =
                state.changed[state.changed.len().saturating_sub(unseen_edits)..].to_vec();
            edited.dedup();
            for changed in edited {
                let line = host.store().room_line(id, changed).await?;
                lines.extend(line.filter(|line| line.order <= before.state.lines));
            }

            host.withhold_from_struck(&before, room);
        }

        self.publish(&before, room, lines);

        Ok(())
    }

    /// All lines after the order `after`, up to and including `last`.
    pub(super) async fn lines_between(&self, after: u32, last: u32) -> PortResult<Vec<TalkLine>> {
        let mut lines = Vec::new();
        let mut filter = TalkLineFilter {
            after,
            before: last + 1,
            ..TalkLineFilter::first(self.local.id, READ_AT_ONCE)
        };
        while filter.after < last {
            let more = self.host.store().room_lines(filter).await?;
            filter.after = more.last().map_or(last, |line| line.order);
            lines.extend(more);
        }
        Ok(lines)
    }

    /// Makes `room` the known state, and notifies local listeners. `None` means that the room was deleted.
    fn publish(&self, before: &Talk, room: Option<Arc<Talk>>, lines: Vec<TalkLine>) {
        self.local.is_stale.store(false, Ordering::Relaxed);
        self.local.room.send_replace(room.clone());

        match &room {
            Some(room) => self.host.publish_revision(before, room, lines),
            None => self.host.hub.close(self.local.id),
        }
    }
}
