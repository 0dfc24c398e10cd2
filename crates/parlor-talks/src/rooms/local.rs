//! A room as one process holds it: its latest state, and the only way to change it.

use super::source::RoomHub;
use crate::talk::commands::{CHANGE_TRIES_MAX, too_many_changes};
use crate::talk::hub::NewListener;
use crate::talk::parts::TalkParts;
use crate::talk::values::{moves_values, rules_of};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::{RoomCommit, TalkLineFilter};
use parlor_ports::store::TalkRecords;
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::worlds::Worlds;
use std::sync::Arc;
use tokio::sync::{Mutex, MutexGuard, mpsc, watch};
use uuid::Uuid;

/// How many of other processes' lines are read per query.
const READ_AT_ONCE: u32 = 200;

pub(super) struct LocalRoom {
    pub(super) id: ConversationId,
    /// This process.
    host: Uuid,
    store: Arc<dyn TalkRecords>,
    worlds: Worlds,
    /// The room's latest known state; `None` once the room is deleted.
    room: watch::Sender<Option<Arc<Talk>>>,
    /// Held from reading the room until all local listeners are notified of the change, so that they get lines in
    /// order.
    changing: Mutex<()>,
    hub: Arc<RoomHub>,
    /// Held by the task that takes the characters' turns.
    pub(super) speaking: Arc<Mutex<()>>,
}

/// The right to change a room in this process.
pub(super) struct LockedRoom<'a> {
    local: &'a LocalRoom,
    _changing: MutexGuard<'a, ()>,
}

impl LocalRoom {
    pub(super) fn new(parts: &TalkParts, hub: Arc<RoomHub>, room: Talk, host: Uuid) -> Self {
        Self {
            id: room.id,
            host,
            store: parts.store().clone(),
            worlds: parts.worlds().clone(),
            room: watch::Sender::new(Some(Arc::new(room))),
            changing: Mutex::default(),
            hub,
            speaking: Arc::default(),
        }
    }

    /// The room as this process knows it.
    pub(super) fn room(&self) -> Result<Arc<Talk>, TalkError> {
        self.room.borrow().clone().ok_or(TalkError::UnknownRoom)
    }

    pub(super) fn changes(&self) -> watch::Receiver<Option<Arc<Talk>>> {
        self.room.subscribe()
    }

    pub(super) async fn lock(&self) -> LockedRoom<'_> {
        LockedRoom {
            local: self,
            _changing: self.changing.lock().await,
        }
    }

    /// Whether anybody is connected here. The hub has an entry for a room only while that is so.
    pub(super) fn has_listeners(&self) -> bool {
        self.hub.with(self.id, |_| ()).is_some()
    }

    /// Records in the room which members are connected to `host`, based on the local listeners.
    pub(super) fn note_connections(&self, room: &mut Talk, host: Uuid) {
        self.hub.record_connections(room, host);
    }

    /// Sends an update to the local connections of these seats.
    pub(super) fn send(&self, seats: &[SeatNumber], update: &TalkUpdate) {
        self.hub
            .with(self.id, |open| open.listeners.tell(seats, update));
    }
}

impl LockedRoom<'_> {
    /// Subscribes a connection to all further changes.
    pub(super) fn listen(&self, listener: NewListener) -> mpsc::Receiver<TalkUpdate> {
        self.local
            .hub
            .open(self.local.id, || (), |open| open.listeners.add(listener))
    }

    /// Changes the room, stores it with the line that `change` returns, and notifies local listeners. If another
    /// process commits first, `change` is called again. Returns the stored line if one with the same id already
    /// existed.
    pub(super) async fn change(
        &self,
        mut change: impl FnMut(&mut Talk) -> Result<Option<TalkLine>, TalkError> + Send,
    ) -> Result<Option<TalkLine>, TalkError> {
        let store = &self.local.store;
        for _ in 0..CHANGE_TRIES_MAX {
            // Apply the change to a copy of the room, together with the rules that follow every change.
            let before = self.local.room()?;
            let mut room = Talk::clone(&before);
            if let Some(world) = self.local.worlds.get(&room.world) {
                RoomRules::follow_cast(&mut room, &world);
            }
            let line = change(&mut room)?;
            RoomRules::yield_to_newcomers(&mut room, &before);
            RoomRules::follow_lapses(&mut room, &before, line.as_ref(), self.local.host);
            if room == *before {
                return Ok(None);
            }

            room.revision += 1;
            let changed_members: Vec<_> = room
                .members
                .iter()
                .filter(|member| before.member(member.seat) != Some(*member))
                .collect();
            if self.commit(&room, &changed_members, line.as_ref()).await? {
                self.publish(&before, Some(room), Vec::from_iter(line));
                return Ok(None);
            }

            self.refresh().await?;
            // The commit may have failed because this new line was stored before, for example by an earlier send.
            if let Some(line) = line.filter(|line| line.changes.is_unedited())
                && let Some(stored) = store.room_line(room.id, line.id).await?
            {
                return Ok(Some(stored));
            }
        }
        Err(too_many_changes())
    }

    /// Stores the room's next revision. Returns false if another change came first.
    async fn commit(
        &self,
        room: &Talk,
        members: &[&TalkMember],
        line: Option<&TalkLine>,
    ) -> Result<bool, TalkError> {
        let store = &self.local.store;
        let Some(line) = line.filter(|line| moves_values(room.id, line)) else {
            let lines = line.map_or(&[][..], std::slice::from_ref);
            return Ok(store.commit_room(room, members, lines).await?);
        };

        let commit = RoomCommit {
            room: room.clone(),
            lines: vec![line.clone()],
        };
        let members = members.iter().map(|&member| member.clone()).collect();
        let rules = rules_of(&self.local.worlds, &room.world);
        Ok(store
            .commit_with_values(vec![commit], members, &rules)
            .await??)
    }

    /// Like [`Self::change`], for a change that adds no line and can't be refused.
    pub(super) async fn update(&self, update: impl Fn(&mut Talk) + Sync) -> Result<(), TalkError> {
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
                .local
                .store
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
    pub(super) async fn refresh(&self) -> PortResult<()> {
        let store = &self.local.store;
        let id = self.local.id;
        let Ok(before) = self.local.room() else {
            return Ok(());
        };

        let room = store.room(id).await?;
        let last_order = room.as_ref().map_or(0, |room| room.state.lines);
        let mut lines = self.lines_between(before.state.lines, last_order).await?;
        // Also read the older lines that were edited since. The room lists the ids of its most recently edited lines.
        if let Some(state) = room.as_ref().map(|room| &room.state) {
            let unseen_edits = state.changes.saturating_sub(before.state.changes) as usize;
            for changed in &state.changed[state.changed.len().saturating_sub(unseen_edits)..] {
                let line = store.room_line(id, *changed).await?;
                lines.extend(line.filter(|line| line.order <= before.state.lines));
            }
        }

        if let Some(room) = &room {
            self.local
                .hub
                .withhold_from_struck(&before, room, self.local.host);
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
            let more = self.local.store.room_lines(filter).await?;
            filter.after = more.last().map_or(last, |line| line.order);
            lines.extend(more);
        }
        Ok(lines)
    }

    /// Makes `room` the known state, and notifies local listeners. `None` means that the room was deleted.
    fn publish(&self, before: &Talk, room: Option<Talk>, lines: Vec<TalkLine>) {
        let room = room.map(Arc::new);
        match &room {
            Some(room) => self.local.hub.publish_revision(before, room, lines),
            None => self.local.hub.close(self.local.id),
        }
        self.local.room.send_replace(room);
    }
}
