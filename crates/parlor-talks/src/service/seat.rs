//! A person's seat in a talk, for as long as they are subscribed to it.

use super::player_rights::is_play;
use crate::rooms::find_seat;
use crate::service::awaited::{AskedLine, AwaitedAnswer};
use crate::{CastView, TalkRef, Talks};
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{NamedTalkLine, Talk, TalkLine};
use parlor_model::{MessageId, Slug, TalkKind};
use parlor_ports::PortError;
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;

/// What a subscriber asks for.
#[derive(Debug, PartialEq, Eq)]
pub enum SeatRequest {
    Line(SentRoomLine),
    Command(TalkCommand),
    Seating(RoomCommand),
}

/// Its holder must call [`Self::leave`] or [`Self::step_out`] at the end.
pub struct TalkSeat {
    pub(crate) talks: Talks,
    pub(crate) kind: TalkKind,
    pub(crate) world: Slug,
    /// See [`Talk::partner`].
    pub(crate) partner: Option<Slug>,
    pub(crate) visitor: Visitor,
    pub(crate) slot: TalkSlot,
}

impl TalkSeat {
    pub fn slot(&self) -> TalkSlot {
        self.slot
    }

    pub fn kind(&self) -> TalkKind {
        self.kind
    }

    fn port(&self) -> TalkResult<&dyn TalkPort> {
        self.talks.port(self.kind())
    }

    fn check_may_edit(&self) -> TalkResult<()> {
        self.talks.check_may_edit(&self.visitor, &self.world)
    }

    /// False once a chat's character is hidden from the person. If the character has left the cast, saying a line
    /// reports that.
    pub fn may_meet(&self) -> bool {
        let Some(partner) = &self.partner else {
            return true;
        };
        self.talks
            .worlds
            .get(&self.world)
            .as_ref()
            .and_then(|world| world.character(partner))
            .is_none_or(|character| CastView::of(&self.visitor).may_see(character))
    }

    /// Says a line. Returns the stored line if it is a duplicate. A new line may or may not be returned.
    pub async fn say(&self, line: SentRoomLine) -> TalkResult<Option<NamedTalkLine>> {
        if line.actions.is_some() {
            self.check_may_edit()?;
        }
        let parts = &self.talks.parts;
        // The time is taken first, because the answer may be stored before this call goes on.
        let now = parts.clock().now();
        let stored = self.port()?.say(self.slot, &self.visitor, line).await?;
        // A duplicate counts at the time of its original.
        let at = stored.as_ref().map_or(now, |stored| stored.line.at);
        parts
            .record_play(&self.world, self.slot.account, at)
            .await?;
        Ok(stored)
    }

    pub async fn command(&self, command: TalkCommand) -> TalkResult<TalkOutcome> {
        if !is_play(&command) {
            self.check_may_edit()?;
        }
        let talk = TalkRef::new(self.slot.talk, self.kind());
        self.talks.command(&self.visitor, talk, command).await
    }

    /// Adds an event to the person's own talk as narration, and returns the request that makes a character react to it.
    /// Repeating both with the same id has no further effect. `talk` is as it was on subscribing.
    pub async fn narrate_for_reaction(
        &self,
        talk: &Talk,
        event: SentRoomLine,
        at: DateTime<Utc>,
    ) -> TalkResult<SeatRequest> {
        self.check_may_edit()?;
        if talk.owner != self.slot.account {
            return Err(TalkError::NotOwner);
        }
        if event.is_whisper || event.to.len() > 1 {
            let why = "everybody at the table witnesses an event, and one character reacts: name at most one in 'to'";
            return Err(TalkError::Impossible(why));
        }

        // Checked first, because the event stays even if nobody reacts to it.
        let runtime = self.talks.parts.runtime(&talk.world);
        let rules = runtime.as_ref().and_then(|runtime| runtime.engine.rooms());
        if let Some((rules, who)) = rules.zip(event.to.first()) {
            find_seat(rules, talk, who)?;
        }

        let world = self.talks.world_of_talks(talk.world.as_str())?;
        let allowed = world
            .plot
            .plot_allowing(event.actions)
            .map_err(TalkError::Impossible)?;
        let mut line = TalkLine::narration(event.id, Talks::fact_text(&event.text)?, at);
        line.changes.add_plot(allowed);

        self.talks.count_as_line(self.slot.account).await?;
        let bytes = line.text.len() as u64;
        self.talks.storage().admit(self.slot.account, bytes).await?;
        self.port()?
            .narrate(talk.id, line, &CastCircle::everybody())
            .await?;
        Ok(SeatRequest::Command(TalkCommand::GoOn {
            id: Some(TalkLine::reaction_request_id(event.id)),
            to: event.to.into_iter().next(),
        }))
    }

    /// Changes who is in the room.
    pub async fn rearrange(&self, command: RoomCommand) -> TalkResult<()> {
        // Even a player who only plays may come back to the room.
        let is_return = command == RoomCommand::SetPresent(None, true);
        if !is_return {
            self.check_may_edit()?;
        }
        self.talks
            .rearrange(self.slot.account, self.slot.talk, command)
            .await
            .map(drop)
    }

    /// Carries out a request that makes a character write, and begins to wait for what follows from it. `talk` is as it
    /// was on subscribing.
    pub async fn ask(&self, talk: &Talk, request: SeatRequest) -> TalkResult<AwaitedAnswer> {
        let asked_line = match request {
            SeatRequest::Line(line) => AskedLine {
                line: self.say_and_read(talk, line).await?,
                next: None,
            },
            SeatRequest::Command(mut command) => {
                let next = self.id_of_next_line(&mut command);
                match self.command(command).await? {
                    TalkOutcome::Answering(line) => AskedLine { line, next: None },
                    TalkOutcome::GoingOn(line) => AskedLine { line, next },
                    TalkOutcome::Rewriting(line) => {
                        return Ok(AwaitedAnswer::change_of(talk.named(line)));
                    }
                    _ => return Err(no_answer_follows().into()),
                }
            }
            SeatRequest::Seating(_) => return Err(no_answer_follows().into()),
        };

        Ok(AwaitedAnswer::for_line(&*self.talks.store, self.slot, talk, asked_line).await?)
    }

    async fn say_and_read(&self, talk: &Talk, line: SentRoomLine) -> TalkResult<TalkLine> {
        let id = line.id;
        if let Some(said) = self.say(line).await? {
            return Ok(said.line);
        }
        let stored = self.talks.store.talk_line(talk, id).await?;
        stored.ok_or(TalkError::UnknownLine(id))
    }

    /// Gives a request to go on an id if it has none, and returns the id that the character's line will have.
    fn id_of_next_line(&self, command: &mut TalkCommand) -> Option<MessageId> {
        let TalkCommand::GoOn { id, .. } = command else {
            return None;
        };
        let id = id.get_or_insert_with(|| MessageId((self.talks.ids)()));
        Some(id.answer_id())
    }

    /// Asks for the lines that a room has withheld.
    pub(crate) async fn confirm(&self) -> TalkResult<()> {
        self.port()?.confirm(self.slot).await
    }

    /// Ends the subscription.
    pub async fn leave(&self) {
        if let Ok(port) = self.port() {
            port.leave(self.slot).await;
        }
    }

    /// Ends a subscription that another may soon follow, such as that of one request.
    pub async fn step_out(&self) {
        if let Ok(port) = self.port() {
            port.step_out(self.slot).await;
        }
    }
}

fn no_answer_follows() -> PortError {
    PortError::terminal("can't wait for an answer", "none follows from this request")
}
