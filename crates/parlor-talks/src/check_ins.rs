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
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, SeatNumber, Talk, TalkLine};
use parlor_model::{AccountId, ConversationStatus, MessageId, Session};
use parlor_ports::PortResult;
use parlor_ports::check_ins::KeptCheckIn;
use parlor_ports::memories::Acquaintance;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::sessions::SessionFilter;
use parlor_ports::store::TalkStore;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_world::World;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const POLL_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of a world's check-ins handled per poll.
const AT_ONCE: u32 = 200;
/// How many of the latest sessions are considered when choosing one.
const SESSIONS_MAX: u32 = 50;
/// After this many unanswered lines, the character waits for the person.
const UNANSWERED_MAX: u32 = 4;
/// How many of a room's latest lines are searched for unanswered ones. Others speak there too.
const ROOM_LINES_MAX: u32 = 200;

pub struct CheckInWatch {
    pub chats: ChatParts,
    pub rooms: RoomService,
}

/// A talk in which a character could write to a person.
enum SharedTalk {
    Chat(Box<Session>),
    Room {
        room: Box<Talk>,
        character: SeatNumber,
        person: SeatNumber,
    },
}

impl CheckInWatch {
    /// Runs the check-ins of all worlds until cancelled.
    pub async fn run(self, cancel: CancellationToken) {
        let polling = async {
            loop {
                tokio::time::sleep(POLL_EVERY).await;
                let worlds = self.chats.runner.worlds().with_stand_ins();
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
        for mut due in store.due_check_ins(&world.name, now, AT_ONCE).await? {
            let due_at = due.due_at;
            if now - due_at <= LATE_MAX && self.ask(world, &due).await? {
                due.allowed.note_sent(due_at);
            }
            due.due_at = due.allowed.next_after(now);
            store.keep_check_in(&due, Some(due_at)).await?;
        }
        Ok(())
    }

    /// Asks the character to write. Returns false if the character should not write.
    async fn ask(&self, world: &World, due: &KeptCheckIn) -> PortResult<bool> {
        let store = self.store();
        let of = &due.of;
        let me = world.partner(&of.character, of.owner);
        let account = store
            .account(AccountId(of.owner))
            .await?
            .filter(|account| account.suspended_at.is_none());
        let (Some(me), Some(account)) = (me, account) else {
            return Ok(false);
        };

        let cause = format!("check-in/{}/{}/{}", of.world, of.character, due.due_at);
        let line = MessageId::derive(of.owner, &cause);
        let talk = match latest_talk(store, of).await? {
            Some(talk) => talk,
            None => {
                let begun = self.chats.begin_for_check_in(world, me, &account, line);
                SharedTalk::Chat(Box::new(begun.await?))
            }
        };
        if talk.unanswered(store).await? >= UNANSWERED_MAX as usize {
            return Ok(false);
        }

        let reason = &due.allowed.reason;
        match talk {
            SharedTalk::Chat(session) => {
                let asked = self
                    .chats
                    .write_first(world, me, &account, session.id, line, reason);
                asked.await.map(|()| true)
            }
            SharedTalk::Room { room, .. } => {
                self.rooms.write_first(room.id, of, line, reason).await
            }
        }
    }
}

/// The talk that the person is in, or else the one in which they talked last.
async fn latest_talk(store: &dyn TalkStore, of: &Acquaintance) -> PortResult<Option<SharedTalk>> {
    let filter = SessionFilter {
        owner: of.owner,
        with: Some((of.world.clone(), of.character.clone())),
    };
    let chats = store.sessions(&filter, None, SESSIONS_MAX).await?.items;
    let chats = chats.into_iter().map(Box::new).map(SharedTalk::Chat);

    let rooms = store.rooms_of(of.owner, ROOMS_LISTED_MAX).await?;
    let rooms = rooms.into_iter().filter(|room| room.world == of.world);
    let rooms = rooms.filter_map(|room| {
        let (character, person) = RoomRules::seats_for_check_in(&room, &of.character, of.owner)?;
        Some(SharedTalk::Room {
            room: Box::new(room),
            character,
            person,
        })
    });

    Ok(chats.chain(rooms).max_by_key(SharedTalk::rank))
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
        match self {
            Self::Chat(session) => TalkRank {
                is_person_in: session.status == ConversationStatus::Active,
                has_lines: session.lines > 0,
                updated_at: session.updated_at,
            },
            Self::Room { room, person, .. } => TalkRank {
                is_person_in: room.present().any(|member| member.seat == *person),
                has_lines: room.state.lines > 0,
                updated_at: room.updated_at,
            },
        }
    }

    /// Counts the lines that the character has said to the person since the person's latest line.
    async fn unanswered(&self, store: &dyn TalkStore) -> PortResult<usize> {
        match self {
            Self::Chat(session) => {
                let after = session.lines.saturating_sub(UNANSWERED_MAX);
                let lines = store.session_lines(session.id, after, UNANSWERED_MAX);
                let lines = lines.await?.into_iter();
                let lines = Vec::from_iter(lines.map(|one| TalkLine::of_chat(one, session.owner)));
                Ok(unanswered(&lines, CHARACTER_SEAT, PERSON_SEAT))
            }
            Self::Room {
                room,
                character,
                person,
            } => {
                let latest = TalkLineFilter::latest_of(room.id, *person, ROOM_LINES_MAX);
                let lines = store.room_lines(latest.in_pieces()).await?;
                Ok(unanswered(&lines, *character, *person))
            }
        }
    }
}

fn unanswered(lines: &[TalkLine], character: SeatNumber, person: SeatNumber) -> usize {
    let since = lines.iter().rev().take_while(|line| line.seat != person);
    let is_to_them = |line: &&TalkLine| line.seat == character && line.to.contains(&person);
    since.filter(is_to_them).count()
}
