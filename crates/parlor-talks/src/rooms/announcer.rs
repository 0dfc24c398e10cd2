//! Makes commits known: to the cache, to `mind`, and to the other processes that hold a talk.
//!
//! All of this only speeds things up. An event that is not sent waits in the outbox, and a process that is not told
//! finds the change in the store.

use super::{RoomHost, RoomService};
use crate::talk::announcement::Announcement;
use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use futures::future::join_all;
use parlor_model::{ConversationId, OutboxRow};
use parlor_ports::PortResult;
use parlor_ports::cache::SessionHolder;
use parlor_services::talk::turn::{Courier, TalkNews};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

/// The most announcements that wait, and that are made together. Further commits wait for space.
const WAITING_MAX: usize = 4_096;
/// The least time between two rounds that send to a durable broker. It needs the disk for each round, and so do the
/// lines of people who are waiting for their echo.
const SEND_INTERVAL: Duration = Duration::from_millis(16);
/// Limits on the rounds that wait for the bus, and on the events that are retried. The excess waits in the outbox.
const UNSENT_MAX: usize = 1_024;
const RETRY_ROWS_MAX: usize = 10_000;
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// The most talks in one call to the cache.
pub(super) const CALL_MAX: usize = 1_000;

pub(super) fn open_queue(parts: &TalkParts) -> mpsc::Receiver<Announcement> {
    let (sender, announcements) = mpsc::channel(WAITING_MAX);
    assert!(
        parts.announcer.set(sender).is_ok(),
        "a process has one service for its talks"
    );

    announcements
}

impl RoomHost {
    /// Makes announcements in rounds until shutdown, and then those that are still waiting.
    pub(super) async fn keep_announcing(
        self: Arc<Self>,
        mut waiting: mpsc::Receiver<Announcement>,
    ) {
        let (to_sender, unsent) = mpsc::channel(UNSENT_MAX);

        let announcing = async {
            let to_sender = to_sender;
            let mut round = Vec::new();
            loop {
                tokio::select! {
                    biased;
                    _ = waiting.recv_many(&mut round, WAITING_MAX) => {}
                    () = self.shutdown.cancelled() => return waiting.close(),
                }

                let began = Instant::now();
                if self.announce(std::mem::take(&mut round), &to_sender).await {
                    sleep_until(began + SEND_INTERVAL).await;
                }
            }
        };

        tokio::join!(announcing, self.keep_sending(unsent));
    }

    /// Makes one round. Returns true if it has events for a durable bus.
    async fn announce(
        self: &Arc<Self>,
        round: Vec<Announcement>,
        to_sender: &mpsc::Sender<Vec<OutboxRow>>,
    ) -> bool {
        let mut lines = BTreeMap::<_, Vec<_>>::new();
        let mut rows = Vec::new();
        let mut all_news = Vec::with_capacity(round.len());

        for announcement in round {
            let talk = announcement.talk;
            if !announcement.is_known_here {
                self.take_news(talk, announcement.news.clone());
            }
            if !announcement.chat_lines.is_empty() {
                lines
                    .entry(talk)
                    .or_default()
                    .extend(announcement.chat_lines);
            }
            rows.extend(announcement.event);
            all_news.push((talk, announcement.news));
        }

        // The lines are cached before `mind` is asked, so that it finds them. An unavailable cache logs its own error.
        let talks: Vec<_> = all_news.iter().map(|(talk, _)| *talk).collect();
        let (_, holders) = tokio::join!(self.cache.add_lines(&lines), self.other_holders(&talks));

        // The relay holds what is not due yet. People's lines never wait for an unavailable broker.
        let now = self.parts.clock().now();
        let is_durable = !self.runner.outbox_is_the_durability();
        let (for_sender, for_relay): (Vec<_>, Vec<_>) = rows
            .into_iter()
            .partition(|row| is_durable && row.due_at <= now);
        let is_sending = !for_sender.is_empty() && to_sender.try_send(for_sender).is_ok();

        tokio::join!(self.relay.send(for_relay), self.deliver(all_news, holders));

        is_sending
    }

    /// Sends events in order: those that the bus did not accept are retried before later ones.
    async fn keep_sending(&self, mut unsent: mpsc::Receiver<Vec<OutboxRow>>) {
        while let Some(mut rows) = unsent.recv().await {
            while !rows.is_empty() {
                while rows.len() < RETRY_ROWS_MAX
                    && let Ok(more_rows) = unsent.try_recv()
                {
                    rows.extend(more_rows);
                }

                let results = self.relay.send_unwritten(rows.clone()).await;
                let mut sent = Vec::with_capacity(rows.len());
                let mut last_error = None;
                for (row, result) in std::mem::take(&mut rows).into_iter().zip(results) {
                    match result {
                        Ok(()) => sent.push(row.envelope.id),
                        Err(error) => {
                            rows.extend(error.is_retryable().then_some(row));
                            last_error = Some(error);
                        }
                    }
                }
                self.runner.mark_sent(sent);

                if let Some(error) = last_error {
                    tracing::warn!(lines = rows.len(), %error, "lines not sent to the responder yet; they are in the outbox");
                    if unsent.is_closed() {
                        return;
                    }
                    sleep(RETRY_AFTER).await;
                }
            }
        }
    }

    /// The other processes that hold each of these talks. `None` while the cache is unavailable.
    pub(super) async fn other_holders(
        &self,
        talks: &[ConversationId],
    ) -> Option<Vec<Vec<SessionHolder>>> {
        if self.courier.is_none() || !self.cache.capabilities().is_shared {
            return Some(Vec::new());
        }

        let mut holders = self.cache.holders(talks).await.ok()?;
        for of_talk in &mut holders {
            of_talk.retain(|holder| holder.instance != self.here.instance);
        }

        Some(holders)
    }

    /// Sends each item of news to the holders that have the same index, with one call for each process.
    pub(super) async fn deliver(
        &self,
        news: Vec<(ConversationId, TalkNews)>,
        holders: Option<Vec<Vec<SessionHolder>>>,
    ) {
        let (Some(courier), Some(holders)) = (&self.courier, holders) else {
            return;
        };

        let mut by_holder = HashMap::<_, Vec<_>>::new();
        for (news, holders) in news.into_iter().zip(holders) {
            let copies = std::iter::repeat_n(news, holders.len());
            for (holder, copy) in holders.into_iter().zip(copies) {
                by_holder.entry(holder).or_default().push(copy);
            }
        }

        join_all(by_holder.into_iter().map(|(holder, news)| async move {
            if let Err(error) = courier.deliver(&holder, news).await {
                tracing::debug!(%error, address = %holder.address, "can't push lines to a process");
            }
        }))
        .await;
    }

    /// Removes these talks from the cache, and sends the news to the processes that held them.
    pub(super) async fn uncache(self: &Arc<Self>, talks: &[ConversationId], news: TalkNews) {
        for talks in talks.chunks(CALL_MAX) {
            let holders = self.other_holders(talks).await;
            // An unavailable cache logs its own error, and its entries expire.
            let _ = self.cache.forget(talks).await;

            let all_news: Vec<_> = talks.iter().map(|talk| (*talk, news.clone())).collect();
            for (talk, news) in &all_news {
                self.take_news(*talk, news.clone());
            }
            self.deliver(all_news, holders).await;
        }
    }

    /// Passes news on to a room, if this process holds it.
    fn take_news(self: &Arc<Self>, talk: ConversationId, news: TalkNews) {
        let Some(local) = self.held_room(talk) else {
            return;
        };
        let known_revision = local.room().map_or(u32::MAX, |room| room.revision);

        let is_current = match news {
            TalkNews::Notice(seats, notice) => {
                self.tell_here(&local, &seats, notice);
                true
            }
            TalkNews::Line(added) => {
                added.revision <= known_revision
                    || local
                        .try_lock(self)
                        .is_some_and(|locked| locked.take_line(*added))
            }
            TalkNews::Revised(revision) => revision <= known_revision,
            TalkNews::Gone => false,
        };

        if !is_current {
            // If this fails, the room is polled until it succeeds.
            local.mark_stale();
            tokio::spawn(self.clone().catch_up(local));
        }
    }
}

impl RoomService {
    /// Ends the connections to talks that have been deleted, in all processes.
    pub(crate) async fn announce_gone(&self, talks: &[ConversationId]) {
        self.0.uncache(talks, TalkNews::Gone).await;
    }
}

/// Receives what other processes deliver to this one.
#[async_trait]
impl Courier for RoomService {
    async fn deliver(
        &self,
        _: &SessionHolder,
        news: Vec<(ConversationId, TalkNews)>,
    ) -> PortResult<()> {
        for (talk, news) in news {
            self.0.take_news(talk, news);
        }

        Ok(())
    }
}
