//! Reads all of a person's talks with all that they know of them, a little at a time.

use crate::{TalkRef, Talks};
use parlor_model::talks::talk::{NamedTalkLine, Talk};
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::recaps::{RecapStore, StoredRecap};
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::talks::{TalkSelection, for_each_talk};
use std::collections::VecDeque;
use std::sync::Arc;
use uuid::Uuid;

/// Goes through a person's chats or rooms. It waits for its reader, so it holds only their ids.
pub struct TalkExport {
    talks: Talks,
    account: Uuid,
    kind: TalkKind,
    ids: VecDeque<ConversationId>,
}

/// One talk of an export, and how far its lines have been read. A clone reads the same lines again.
#[derive(Clone)]
pub struct TalkExportLines {
    talks: Talks,
    account: Uuid,
    /// The talk as the person knows it.
    pub known: Arc<Talk>,
    /// The talk as it really is.
    whole: Arc<Talk>,
    /// The order of the last line that has been read.
    after: u32,
    /// The talk's own lines come first, and then the gossip about the person's.
    is_at_gossip: bool,
}

impl Talks {
    /// Begins an export. It includes the rooms in which the person no longer has a seat.
    pub async fn export(&self, account: Uuid, kind: TalkKind) -> PortResult<TalkExport> {
        let mut ids = VecDeque::new();
        match kind {
            TalkKind::Chat => {
                for_each_talk(&*self.store, account, &TalkSelection::Chats, |chat| {
                    ids.push_back(chat.id)
                })
                .await?;
            }
            TalkKind::Room => {
                for room in self.rooms_ever_joined(account).await? {
                    // Somebody who leaves a room just now may be listed twice.
                    if !ids.contains(&room.id) {
                        ids.push_back(room.id);
                    }
                }
            }
        }

        Ok(TalkExport {
            talks: self.clone(),
            account,
            kind,
            ids,
        })
    }
}

impl TalkExport {
    pub async fn next_talk(&mut self) -> PortResult<Option<TalkExportLines>> {
        while let Some(id) = self.ids.pop_front() {
            if let Some(talk) = self.talks.load(TalkRef::new(id, self.kind)).await?
                && let Some(lines) = self.open(talk).await?
            {
                return Ok(Some(lines));
            }
        }
        Ok(None)
    }

    /// Returns `None` if the talk only names the person, as somebody else's branch may.
    async fn open(&self, talk: Talk) -> PortResult<Option<TalkExportLines>> {
        let Some(reader) = talk.person(self.account) else {
            return Ok(None);
        };
        let is_member = reader.has_seat() || reader.had_seat;
        if !is_member && !talk.state.branched_from.is_empty() {
            return Ok(None);
        }

        let lines = TalkExportLines {
            talks: self.talks.clone(),
            account: self.account,
            known: Arc::new(talk.as_known_to(reader)),
            whole: Arc::new(talk),
            after: 0,
            is_at_gossip: false,
        };
        // Without a record of their seat, only a line can show that they were there.
        let was_there = is_member || !lines.clone().next_lines().await?.is_empty();
        Ok(was_there.then_some(lines))
    }
}

impl TalkExportLines {
    /// The next lines, oldest first. Returns none at the end of the talk.
    pub async fn next_lines(&mut self) -> PortResult<Vec<NamedTalkLine>> {
        let talk = &self.whole;
        loop {
            let filter = TalkLineFilter {
                gossip_about: self.is_at_gossip.then_some(self.account),
                ..TalkLineFilter::piece_after(talk.id, self.after)
            };
            let mut lines = self.talks.store.talk_lines(talk, filter).await?;
            match lines.last() {
                Some(last) => self.after = last.order,
                None if self.is_at_gossip => return Ok(Vec::new()),
                None => {
                    self.after = 0;
                    self.is_at_gossip = true;
                }
            }

            let reader = talk.person(self.account);
            lines.retain(|line| {
                self.is_at_gossip || reader.is_some_and(|reader| talk.is_known_to(reader, line))
            });
            if !lines.is_empty() {
                return Ok(self.known.named_lines(lines));
            }
        }
    }
}

/// A talk of the person who exports their data.
#[derive(Debug, Clone, Copy)]
pub struct OwnedTalk {
    pub id: ConversationId,
    has_had_others: bool,
}

impl TalkExportLines {
    /// `None` if the talk is somebody else's.
    pub fn as_owned(&self) -> Option<OwnedTalk> {
        let talk = &self.whole;
        let people = talk.members.iter().filter(|member| member.is_person());
        (talk.owner == self.account).then(|| OwnedTalk {
            id: talk.id,
            has_had_others: people.count() > 1,
        })
    }
}

impl OwnedTalk {
    /// The summaries that its owner may read. Among several people, a model's may cover lines that the owner didn't hear.
    pub async fn summaries(self, store: &dyn RecapStore) -> PortResult<Vec<StoredRecap>> {
        let mut summaries = store.recaps(self.id).await?;
        summaries.retain(|summary| summary.is_corrected || !self.has_had_others);
        Ok(summaries)
    }
}
