//! One chat or room, for one person.

use super::{LibraryParts, ParlorPerson, new_fact};
use crate::library::events::{EventBacklog, LINES_PER_PAGE};
use crate::library::lines::SeatView;
use crate::library::{ParlorError, ParlorLine, TalkEvents};
use parlor_model::talks::talk::{Talk, TalkChange, TalkLine};
use parlor_model::talks::talk_options::ReplyLength;
use parlor_model::{AnswerState, ConversationId, LineEdit, MessageId, TalkKind};
use parlor_ports::retention::UsedThing;
use parlor_services::rooms::{LastLine, RoomCommand};
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{
    AwaitedAnswer, CastView, LinePage, SeatRequest, SubscriptionEvent, TalkSubscription, Talks,
};
use std::sync::Arc;
use tokio::time::timeout;
use uuid::Uuid;

/// A chat or a room, as one person takes part in it. It stays valid when a chat becomes a room. Cheap to clone.
#[derive(Debug, Clone)]
pub struct TalkHandle {
    pub(super) person: ParlorPerson,
    pub(super) id: ConversationId,
}

impl TalkHandle {
    /// Store this to find the talk again with [`ParlorPerson::talk`].
    pub fn id(&self) -> Uuid {
        self.id.0
    }

    /// The running server and the person. Every call on a talk begins here, and counts as a use of it.
    async fn begin_call(&self) -> Result<(Arc<LibraryParts>, Visitor), ParlorError> {
        let (parts, visitor) = self.person.visitor().await?;
        parts.record_use(visitor.account, UsedThing::Talk(self.id));
        Ok((parts, visitor))
    }

    async fn stored_talk(&self, parts: &LibraryParts) -> Result<Talk, ParlorError> {
        parts
            .talks
            .find(self.person.account, self.id.into())
            .await
            .map_err(ParlorError::from_talk_error)
    }

    /// Its title, which is empty for a chat in which nothing has been said.
    pub async fn title(&self) -> Result<String, ParlorError> {
        let parts = self.person.talks.parts()?;
        Ok(self.stored_talk(&parts).await?.state.title)
    }

    /// Says a line, and waits for all the answers that follow from it. A room has none if no character felt addressed.
    /// If you cancel the call, the line may still be said and answered.
    pub async fn say(&self, text: &str) -> Result<Vec<ParlorLine>, ParlorError> {
        self.say_to(&[], text).await
    }

    /// Like [`Self::say`], but only the named members of a room hear it.
    pub async fn whisper(&self, to: &[&str], text: &str) -> Result<Vec<ParlorLine>, ParlorError> {
        if to.is_empty() {
            return Err(ParlorError::Invalid(
                "name who is to hear the whisper".to_owned(),
            ));
        }
        self.say_to(to, text).await
    }

    async fn say_to(&self, to: &[&str], text: &str) -> Result<Vec<ParlorLine>, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let line = SentRoomLine {
            id: MessageId((parts.talks.ids)()),
            text: checked_text(&parts, text)?,
            to: to.iter().map(|name| (*name).to_owned()).collect(),
            is_whisper: !to.is_empty(),
            is_owed: true,
            actions: None,
        };
        self.ask(parts, visitor, SeatRequest::Line(line)).await
    }

    /// Has a character write another version of its line, and returns that as the only item. For a line of the person,
    /// its answer is written again.
    pub async fn regenerate(&self, line: Uuid) -> Result<Vec<ParlorLine>, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let command = TalkCommand::Regenerate(MessageId(line));
        self.ask(parts, visitor, SeatRequest::Command(command))
            .await
    }

    /// Sends a request to the talk, and waits for its answers. This runs on a task of its own, so that a cancelled call
    /// still leaves the talk.
    async fn ask(
        &self,
        parts: Arc<LibraryParts>,
        visitor: Visitor,
        request: SeatRequest,
    ) -> Result<Vec<ParlorLine>, ParlorError> {
        let id = self.id;
        let asking = tokio::spawn(async move {
            let wants_pieces = false;
            let resume_after = None;
            let subscribed =
                parts
                    .talks
                    .subscribe(visitor.clone(), id.into(), resume_after, wants_pieces);
            let (talk, mut subscription) =
                subscribed.await.map_err(ParlorError::from_talk_error)?;

            let answered = parts
                .shutdown
                .run_until_cancelled(async {
                    check_can_whisper(&request, &subscription)?;
                    let awaited = subscription.seat.ask(&talk, request).await;
                    let awaited = awaited.map_err(ParlorError::from_talk_error)?;
                    wait_for_answers(awaited, &mut subscription).await
                })
                .await;
            subscription.seat.step_out().await;

            // `None` means that the server has shut down meanwhile.
            let awaited = answered.ok_or(ParlorError::Stopped)??;
            let reader = SeatView::new(&parts.talks.worlds, &talk, &visitor);
            Ok(answers_with_help(&awaited, &reader))
        });
        asking.await.map_err(|_| ParlorError::Stopped)?
    }

    /// Everything that the person has said and heard here, oldest first.
    pub async fn lines(&self) -> Result<Vec<ParlorLine>, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let talk = self.stored_talk(&parts).await?;
        let reader = SeatView::new(&parts.talks.worlds, &talk, &visitor);

        let mut all: Vec<ParlorLine> = Vec::new();
        loop {
            let page = LinePage {
                after: all.last().map(|line| line.order),
                before: None,
                limit: LINES_PER_PAGE,
            };
            let lines = parts
                .talks
                .lines(&talk, visitor.account, page)
                .await
                .map_err(ParlorError::from_talk_error)?;
            if lines.is_empty() {
                return Ok(all);
            }

            let reasons = parts
                .talks
                .withheld_reasons(&talk, visitor.account, &lines)
                .await
                .map_err(ParlorError::from_talk_error)?;
            all.extend(lines.iter().zip(reasons).map(|(line, reason)| ParlorLine {
                is_withheld: reason.is_some(),
                ..reader.convert_line(line)
            }));
        }
    }

    /// Subscribes to what happens from now on, or from the line after the one with the id `after`. In a room, a person
    /// hears other people's lines only while they are subscribed.
    pub async fn events(&self, after: Option<Uuid>) -> Result<TalkEvents, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let id = self.id;
        let backlog = match after {
            Some(line) => Some(self.backlog_after(&parts, MessageId(line)).await?),
            None => None,
        };
        let after = after.map(|line| LastLine::Id(MessageId(line)));

        // On a task of its own, so that a cancelled call doesn't leak a subscription.
        let subscribing = tokio::spawn(async move {
            let wants_pieces = true;
            let subscribed = parts
                .talks
                .subscribe(visitor.clone(), id.into(), after, wants_pieces);
            let (talk, subscription) = subscribed.await.map_err(ParlorError::from_talk_error)?;
            let reader = SeatView::new(&parts.talks.worlds, &talk, &visitor);
            Ok(TalkEvents::spawn(
                subscription,
                reader,
                backlog,
                parts.shutdown.clone(),
            ))
        });
        subscribing.await.map_err(|_| ParlorError::Stopped)?
    }

    async fn backlog_after(
        &self,
        parts: &LibraryParts,
        id: MessageId,
    ) -> Result<EventBacklog, ParlorError> {
        let talk = self.stored_talk(parts).await?;
        let line = parts
            .talks
            .line(&talk, id)
            .await
            .map_err(ParlorError::from_talk_error)?
            .ok_or_else(|| ParlorError::from_talk_error(TalkError::UnknownLine(id)))?;
        Ok(EventBacklog {
            talks: parts.talks.clone(),
            talk,
            reader: self.person.account,
            after: line.order,
        })
    }

    /// Makes something happen in this talk alone, which all its characters witness. The person must own the talk. Returns
    /// the id of its line.
    pub async fn narrate(&self, text: &str) -> Result<Uuid, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let talk = self.stored_talk(&parts).await?;
        if talk.owner != visitor.account {
            return Err(ParlorError::from_talk_error(TalkError::NotOwner));
        }

        let world = parts
            .talks
            .world_of_talks(talk.world.as_str())
            .map_err(ParlorError::from_talk_error)?;
        let fact = new_fact(&parts, CastView::of(&visitor), &world, text, &[]).await?;
        Talks::check_witnesses(&talk, &world, &fact.known_by)
            .map_err(ParlorError::from_talk_error)?;

        let line = TalkLine::narration(MessageId(fact.id.0), fact.text, fact.at);
        parts
            .talks
            .narrate(&talk, line, &fact.known_by)
            .await
            .map(|()| fact.id.0)
            .map_err(ParlorError::from_talk_error)
    }

    /// Replaces the text of one of the person's lines, or of an answer to them.
    pub async fn edit_line(&self, line: Uuid, text: &str) -> Result<(), ParlorError> {
        let text = checked_text(&*self.person.talks.parts()?, text)?;
        self.command(TalkCommand::Edit(MessageId(line), LineEdit::Replace(text)))
            .await
    }

    /// Permanently deletes the text of such a line, also from the characters' memory.
    pub async fn delete_line(&self, line: Uuid) -> Result<(), ParlorError> {
        self.command(TalkCommand::Edit(MessageId(line), LineEdit::Delete))
            .await
    }

    /// Returns a line that is [withheld](ParlorLine::is_withheld) to the characters' prompts.
    pub async fn restore_line(&self, line: Uuid) -> Result<(), ParlorError> {
        self.command(TalkCommand::Edit(MessageId(line), LineEdit::Restore))
            .await
    }

    /// Lets the characters tell one line to the people who missed it, also if it drew on a whisper.
    pub async fn share_line(&self, line: Uuid) -> Result<(), ParlorError> {
        self.command(TalkCommand::Edit(MessageId(line), LineEdit::Share))
            .await
    }

    /// Stops the characters, who say no more until somebody speaks.
    pub async fn stop_answers(&self) -> Result<(), ParlorError> {
        self.command(TalkCommand::Stop).await
    }

    /// Says that the [help](ParlorLine::help) was not needed, so that the characters answer as usual again.
    pub async fn dismiss_alarm(&self) -> Result<(), ParlorError> {
        self.command(TalkCommand::FalseAlarm).await
    }

    async fn command(&self, command: TalkCommand) -> Result<(), ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        parts
            .talks
            .command(&visitor, self.id.into(), command)
            .await
            .map(drop)
            .map_err(ParlorError::from_talk_error)
    }

    pub async fn set_title(&self, title: &str) -> Result<(), ParlorError> {
        self.change(TalkChange {
            title: Some(title.to_owned()),
            ..TalkChange::default()
        })
        .await
    }

    /// Replaces the [author's note](super::NewTalk::note). An empty one removes it.
    pub async fn set_note(&self, note: &str) -> Result<(), ParlorError> {
        self.change(TalkChange {
            note: Some(note.to_owned()),
            ..TalkChange::default()
        })
        .await
    }

    /// Sets how long a language model is asked to make its replies.
    pub async fn set_reply_length(&self, length: ReplyLength) -> Result<(), ParlorError> {
        self.change(TalkChange {
            reply_length: Some(length),
            ..TalkChange::default()
        })
        .await
    }

    /// Sets whether the lines from here on are part of a story, whose deaths and dangers are fiction, or real life.
    pub async fn set_story(&self, is_story: bool) -> Result<(), ParlorError> {
        self.change(TalkChange {
            is_story: Some(is_story),
            ..TalkChange::default()
        })
        .await
    }

    /// Sets the story's date from here on: a day such as `1891-11-14`, words of your own, `real` or `none`. An empty
    /// one goes back to the world's date.
    pub async fn set_date(&self, date: &str) -> Result<(), ParlorError> {
        self.change(TalkChange {
            date: Some(date.to_owned()),
            ..TalkChange::default()
        })
        .await
    }

    /// Lets those who join know what was said while this person was the only one here, and the note.
    pub async fn share_story(&self) -> Result<(), ParlorError> {
        self.change(TalkChange {
            shares_story: Some(true),
            ..TalkChange::default()
        })
        .await
    }

    /// Lets the characters tell those who join what they have said aloud so far, even if it came from other talks,
    /// unless it drew on a whisper.
    pub async fn share_answers(&self) -> Result<(), ParlorError> {
        self.change(TalkChange {
            shares_answers: Some(true),
            ..TalkChange::default()
        })
        .await
    }

    async fn change(&self, change: TalkChange) -> Result<(), ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        parts
            .talks
            .change(visitor.account, self.id.into(), change)
            .await
            .map(drop)
            .map_err(ParlorError::from_talk_error)
    }

    /// Returns a new code for [`ParlorPerson::accept`], and ends the previous one. A chat becomes a room.
    pub async fn invite(&self) -> Result<String, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        parts
            .talks
            .invite(visitor.account, self.id.into())
            .await
            .map(|(_, code)| code)
            .map_err(ParlorError::from_talk_error)
    }

    /// Brings in another character, who knows nothing of what was said before. A chat becomes a room.
    pub async fn bring(&self, character: &str) -> Result<(), ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        parts
            .talks
            .bring(visitor.account, self.id.into(), character)
            .await
            .map(drop)
            .map_err(ParlorError::from_talk_error)
    }

    /// The names of the people and characters who have a seat in it, whether or not they are present.
    pub async fn members(&self) -> Result<Vec<String>, ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let room = self.stored_talk(&parts).await?;
        // A chat doesn't store its person's name.
        let own_name = visitor.name.filter(|_| room.is_chat());

        Ok(room
            .members
            .iter()
            .filter(|member| member.has_seat())
            .map(|member| match &own_name {
                Some(name) if member.is_person() => name.clone(),
                _ => member.name.to_string(),
            })
            .collect())
    }

    /// Gives up the person's seat in a room.
    pub async fn leave(self) -> Result<(), ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        let room = self.stored_talk(&parts).await?;
        let Some(seat) = room.seat_of(visitor.account).filter(|_| !room.is_chat()) else {
            return Err(ParlorError::Invalid(
                "a chat can't be left: delete it".to_owned(),
            ));
        };

        let command = RoomCommand::Remove(seat);
        parts
            .talks
            .rearrange(visitor.account, self.id, command)
            .await
            .map(drop)
            .map_err(ParlorError::from_talk_error)
    }

    /// Permanently deletes the talk, which the person must own.
    pub async fn delete(self) -> Result<(), ParlorError> {
        let (parts, visitor) = self.begin_call().await?;
        parts
            .talks
            .delete(visitor.account, self.id.into())
            .await
            .map_err(ParlorError::from_talk_error)
    }
}

fn checked_text(parts: &LibraryParts, text: &str) -> Result<String, ParlorError> {
    Talks::check_line(text, parts.text_bytes_max).map_err(ParlorError::from_talk_error)?;
    Ok(text.to_owned())
}

/// Follows the subscription until all answers have come. Fails if there is none because the character's dialect failed.
async fn wait_for_answers(
    mut awaited: AwaitedAnswer,
    subscription: &mut TalkSubscription,
) -> Result<AwaitedAnswer, ParlorError> {
    while !awaited.is_over {
        match timeout(AwaitedAnswer::LOOK_EVERY, subscription.next()).await {
            Ok(SubscriptionEvent::Update(TalkUpdate::Gone) | SubscriptionEvent::FellBehind) => {
                return Err(ParlorError::Interrupted);
            }
            Ok(SubscriptionEvent::Update(update)) => {
                subscription.track(&mut awaited, Some(&update)).await;
            }
            Ok(SubscriptionEvent::ConfirmDue) => subscription.confirm().await,
            // No update has come in time.
            Err(_) => subscription.track(&mut awaited, None).await,
        }
    }

    // A room may have dropped the turn before the update with the reason was read.
    let mut state = awaited.state;
    while let Some(update) = subscription.waiting() {
        if let TalkUpdate::Status { state: latest, .. } = update {
            state = Some(latest);
        }
    }
    let has_failed = state.is_some_and(|state| {
        !matches!(
            state.general(),
            AnswerState::Writing | AnswerState::Slow | AnswerState::Stopped
        )
    });
    if has_failed && awaited.answers.is_empty() {
        return Err(ParlorError::NoAnswer);
    }
    Ok(awaited)
}

/// Refuses a whisper in a chat. Every other request passes.
fn check_can_whisper(
    request: &SeatRequest,
    subscription: &TalkSubscription,
) -> Result<(), ParlorError> {
    let is_whisper = matches!(request, SeatRequest::Line(line) if line.is_whisper);
    if is_whisper && subscription.seat.kind() == TalkKind::Chat {
        return Err(ParlorError::Invalid(
            "a chat has no whispers: use `say`".to_owned(),
        ));
    }
    Ok(())
}

/// Converts the answers. The caller doesn't get the person's own line, so its crisis help goes with the first answer.
fn answers_with_help(awaited: &AwaitedAnswer, reader: &SeatView) -> Vec<ParlorLine> {
    let mut answers: Vec<_> = awaited
        .answers
        .iter()
        .map(|line| reader.convert_line(line))
        .collect();
    if let Some(first) = answers.first_mut().filter(|first| first.help.is_none()) {
        first.help = reader.convert_line(&awaited.line).help;
    }
    answers
}
