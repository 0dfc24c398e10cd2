//! Check-ins: a character writes to a person unprompted, if the person allows it and a check-in is due. The line goes
//! into their latest talk, which may be a chat or a room.
//!
//! The turn is on disk before the check-in is rescheduled, and its line's id is derived from the due time. So there
//! is exactly one line, even if a process is killed in between or several poll at once.

use crate::chat::ChatParts;
use crate::rooms::RoomService;
use chrono::{DateTime, Utc};
use parlor_engine::rooms::RoomRules;
use parlor_engine::settings::rooms::has_talks;
use parlor_model::people::check_in::LATE_MAX;
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, SeatNumber, Talk};
use parlor_model::{AccountId, MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::check_ins::KeptCheckIn;
use parlor_ports::memories::Acquaintance;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::TalkStore;
use parlor_ports::talks::TalkSelection;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_world::World;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const POLL_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of a world's check-ins handled per poll.
const CHECK_INS_PER_POLL: u32 = 200;
/// How many of the latest chats are considered when choosing one.
const CHATS_MAX: u32 = 50;
/// After this many unanswered lines, the character waits for the person.
const UNANSWERED_MAX: u32 = 4;
/// How many of a talk's latest lines are searched for unanswered ones. Others may speak there too.
const LINES_MAX: u32 = 200;

/// Polls for check-ins that are due, and asks their characters to write.
pub struct CheckInWatch {
    pub chats: ChatParts,
    pub rooms: RoomService,
}

/// A talk in which a character could write to a person.
struct SharedTalk {
    talk: Talk,
    character: SeatNumber,
    person: SeatNumber,
}

impl CheckInWatch {
    /// Runs the check-ins of all worlds until cancelled.
    pub async fn run(self, cancel: CancellationToken) {
        let polling = async {
            loop {
                tokio::time::sleep(POLL_EVERY).await;
                let worlds = self.chats.runner.worlds().with_placeholders();
                for world in &worlds {
                    if let Err(error) = self.poll(world).await {
                        tracing::warn!(%error, world.name = %world.name, "check-ins failed, trying again");
                    }
                }
            }
        };
        cancel.run_until_cancelled(polling).await;
    }

    fn store(&self) -> &dyn TalkStore {
        &**self.chats.talks.store()
    }

    async fn poll(&self, world: &World) -> PortResult<()> {
        if !has_talks(world) {
            return Ok(());
        }
        let store = self.store();
        let now = self.chats.runner.clock().now();
        for mut due in store
            .due_check_ins(&world.name, now, CHECK_INS_PER_POLL)
            .await?
        {
            let due_at = due.due_at;
            // A check-in that is too late is skipped, but still rescheduled.
            let is_in_time = now - due_at <= LATE_MAX;
            if is_in_time && self.ask_to_write(world, &due).await? {
                due.check_in.record_sent(due_at);
            }
            due.due_at = due.check_in.next_after(now);
            store.save_check_in(&due, Some(due_at)).await?;
        }
        Ok(())
    }

    /// Asks the character to write. Returns false if the character should not write.
    async fn ask_to_write(&self, world: &World, due: &KeptCheckIn) -> PortResult<bool> {
        let store = self.store();
        let acquaintance = &due.acquaintance;
        let character = world.chat_partner(&acquaintance.character, acquaintance.owner);
        let account = store
            .account(AccountId(acquaintance.owner))
            .await?
            .filter(|account| account.suspended_at.is_none());
        let (Some(character), Some(account)) = (character, account) else {
            return Ok(false);
        };

        // The line's id depends on the due time, so a repeated attempt writes the same line.
        let cause = format!(
            "check-in/{}/{}/{}",
            acquaintance.world, acquaintance.character, due.due_at
        );
        let line = MessageId::derive(acquaintance.owner, &cause);
        // If the two share no talk, the check-in begins a new chat.
        let shared = match latest_talk(store, acquaintance).await? {
            Some(shared) => shared,
            None => SharedTalk {
                talk: self
                    .chats
                    .begin_for_check_in(world, character, &account, line)
                    .await?,
                character: CHARACTER_SEAT,
                person: PERSON_SEAT,
            },
        };
        if shared.count_unanswered(store).await? >= UNANSWERED_MAX as usize {
            return Ok(false);
        }

        let talk = shared.talk;
        let reason = &due.check_in.reason;
        match talk.kind {
            TalkKind::Chat => {
                self.chats
                    .write_first(world, character, &account, talk.id, line, reason)
                    .await?;
                Ok(true)
            }
            TalkKind::Room => {
                self.rooms
                    .write_first(talk.id, acquaintance, line, reason)
                    .await
            }
        }
    }
}

/// The talk that the person is in, or else the one in which they talked last.
async fn latest_talk(
    store: &dyn TalkStore,
    acquaintance: &Acquaintance,
) -> PortResult<Option<SharedTalk>> {
    let chats = store
        .talks(acquaintance.owner, &acquaintance.into(), None, CHATS_MAX)
        .await?;
    let rooms = store
        .talks(
            acquaintance.owner,
            &TalkSelection::Rooms,
            None,
            ROOMS_LISTED_MAX,
        )
        .await?;

    Ok(chats
        .items
        .into_iter()
        .chain(rooms.items)
        .filter(|talk| talk.world == acquaintance.world)
        .filter_map(|talk| {
            let (character, person) =
                RoomRules::seats_for_check_in(&talk, &acquaintance.character, acquaintance.owner)?;
            Some(SharedTalk {
                talk,
                character,
                person,
            })
        })
        .max_by_key(SharedTalk::rank))
}

/// Orders talks by preference: a check-in goes to the talk with the highest rank.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TalkRank {
    is_person_in: bool,
    has_lines: bool,
    updated_at: DateTime<Utc>,
}

impl SharedTalk {
    fn rank(&self) -> TalkRank {
        TalkRank {
            is_person_in: self.talk.is_attended_by(self.person),
            has_lines: self.talk.state.lines > 0,
            updated_at: self.talk.updated_at,
        }
    }

    /// Counts the lines that the character has said to the person since the person's latest line.
    async fn count_unanswered(&self, store: &dyn TalkStore) -> PortResult<usize> {
        let latest =
            TalkLineFilter::latest_heard_by(self.talk.id, self.person, LINES_MAX).in_pieces();
        Ok(store
            .talk_lines(&self.talk, latest)
            .await?
            .iter()
            .rev()
            .take_while(|line| line.seat != self.person)
            .filter(|line| line.seat == self.character && line.to.contains(&self.person))
            .count())
    }
}
