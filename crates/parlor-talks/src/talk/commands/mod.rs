//! Runs a person's command in a chat or a room. [`rules`] decides what is allowed and what the
//! command refers to, this module charges quotas and orders the steps, and [`TalkTables`] stores
//! the result.

mod across;
mod alarms;
mod rules;
mod settled;
mod tables;

pub(crate) use rules::cause_of;
pub(crate) use tables::{FurtherLine, TalkTables};

use super::accept::ID_IS_TAKEN;
use super::quota::LineQuota;
use super::{guests, help, stretch, typed};
use crate::talk::parts::TalkParts;
use parlor_memory::{Forgetting, copy_notebooks, return_to_notebooks, withhold_for_line};
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::{ChatTask, ConversationId, LineEdit, MessageId, SpeakerRole};
use parlor_ports::PortError;
use parlor_ports::PortResult;
use parlor_ports::guests::GuestSpending;
use parlor_ranking::amendment;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use rules::Deed;
use uuid::Uuid;

/// Maximum number of attempts at a change when concurrent changes keep committing first.
pub(crate) const CHANGE_TRIES_MAX: usize = 16;
/// How many nearby lines are searched for a line's answer or its cause, or for one that is not deleted.
pub(crate) const NEAR_LINES: u32 = 200;

/// The error after [`CHANGE_TRIES_MAX`] attempts.
pub(crate) fn too_many_changes() -> TalkError {
    PortError::retryable("a talk can't be changed", "too many changes at once").into()
}

/// One person's command in one talk.
pub(crate) struct CommandRun<'a, Tables> {
    pub(crate) tables: Tables,
    pub(crate) parts: &'a TalkParts,
    pub(crate) quota: &'a LineQuota,
    pub(crate) visitor: &'a Visitor,
    /// A fresh id, used if the command needs one and supplies none.
    pub(crate) id: Uuid,
}

type Outcome = Result<TalkOutcome, TalkError>;

impl<Tables: TalkTables> CommandRun<'_, Tables> {
    /// Runs a command. An edit that is refused still gets the help that its words call for.
    pub(crate) async fn carry_out(&self, command: TalkCommand) -> Outcome {
        let replacement = match &command {
            TalkCommand::Edit(line, LineEdit::Replace(text))
            | TalkCommand::EditKeepingBranches(line, LineEdit::Replace(text)) => {
                Some((*line, text.clone()))
            }
            _ => None,
        };
        match (self.charge_and_run(command).await, replacement) {
            (Err(refusal), Some((line, text))) => Err(self.with_help(line, text, refusal).await?),
            (outcome, _) => outcome,
        }
    }

    /// Charges the command to the person's quotas, and runs it.
    async fn charge_and_run(&self, command: TalkCommand) -> Outcome {
        // Somebody who has used up their quota can still stop what they have started.
        if !matches!(command, TalkCommand::Stop | TalkCommand::FalseAlarm) {
            self.quota.take(self.visitor.account).await?;
        }
        if command.stores_text() {
            // The new text's size is not known yet, so this only checks that the account has any space left.
            self.parts.storage.admit(self.visitor.account, 0).await?;
        }

        match command {
            TalkCommand::Regenerate(line) => self.regenerate(line, None).await,
            TalkCommand::RegenerateWith(line, instruction) => {
                self.regenerate(line, Some(instruction)).await
            }
            TalkCommand::Continue(line) => {
                let (talk, line) = self.line_for(Deed::Change, line).await?;
                rules::check_continuable(&line)?;
                self.rewrite(&talk, line, ChatTask::Continue, None).await
            }
            TalkCommand::Edit(line, edit) => self.edit(line, &edit, EditScope::WithBranches).await,
            TalkCommand::EditKeepingBranches(line, edit) => {
                self.edit(line, &edit, EditScope::ThisTalk).await
            }
            TalkCommand::GoOn { id, to } => {
                let asked = id.unwrap_or(MessageId(self.id));
                self.go_on(asked, to.as_deref()).await
            }
            TalkCommand::Stop => {
                // Only a member may stop an answer.
                self.seat_in(&self.tables.talk().await?)?;
                self.tables.stop().await?;
                Ok(TalkOutcome::Stopped)
            }
            TalkCommand::FalseAlarm => self.dismiss_alarm().await,
            TalkCommand::Branch(line) => self.branch(line).await,
        }
    }

    fn seat_in(&self, talk: &Talk) -> Result<SeatNumber, TalkError> {
        talk.seat_of(self.visitor.account)
            .ok_or(TalkError::UnknownRoom)
    }

    /// Loads the talk and one of its lines, and checks that the person may do `deed` to the line.
    async fn line_for(&self, deed: Deed, id: MessageId) -> Result<(Talk, TalkLine), TalkError> {
        let talk = self.tables.talk().await?;
        let found = self.tables.line(id).await?;
        let line = rules::permitted(&talk, self.visitor.account, deed, id, found)?;
        Ok((talk, line))
    }

    /// Charges a guest for a command that may make a character write. Call this after all other
    /// checks have passed.
    async fn spend_as_guest(&self, talk: &Talk) -> Result<(), TalkError> {
        if !self.visitor.is_guest() {
            return Ok(());
        }
        let spending = Some(GuestSpending::Answer);
        guests::admit(self.parts, self.visitor.account, &talk.world, spending).await
    }

    /// Has a new version of a character's line written. For a person's line, it rewrites that line's answer, or asks
    /// for one if there is none.
    async fn regenerate(&self, id: MessageId, instruction: Option<String>) -> Outcome {
        let (talk, mut line) = self.line_for(Deed::Change, id).await?;
        if line.role == SpeakerRole::User {
            let later = self
                .tables
                .heard_after(line.seat, line.order, NEAR_LINES)
                .await?;
            line = rules::to_regenerate(&talk, &line, &later)?.clone();
        }

        if line.role == SpeakerRole::Ai {
            return self
                .rewrite(&talk, line, ChatTask::Answer, instruction)
                .await;
        }

        // The line is a person's, and has no answer.
        if instruction.is_some() {
            let why = "this line has no answer yet: ask for one without an instruction";
            return Err(TalkError::Impossible(why));
        }

        self.spend_as_guest(&talk).await?;
        self.play_on(&talk).await?;
        self.tables.answer(&line).await?;
        Ok(TalkOutcome::Answering(line))
    }

    async fn rewrite(
        &self,
        talk: &Talk,
        line: TalkLine,
        task: ChatTask,
        instruction: Option<String>,
    ) -> Outcome {
        rules::check_present(talk, line.seat)?;
        self.check_remembered(talk, &line).await?;
        if task.is_answer() {
            self.check_unsettled(talk, &line, None).await?;
            self.parts.check_values(talk, &line, None).await?;
        }
        self.spend_as_guest(talk).await?;
        self.play_on_at(talk, &line).await?;
        self.tables.rewrite(&line, task, instruction).await?;
        Ok(TalkOutcome::Rewriting(line))
    }

    /// Fails if the person has had the speaker of this line forget everything since it was said.
    async fn check_remembered(&self, talk: &Talk, line: &TalkLine) -> Result<(), TalkError> {
        let Some(speaker) = talk
            .member(line.seat)
            .and_then(|member| member.character.as_ref())
        else {
            return Ok(());
        };
        let account = self.visitor.account;
        let people = [account].into_iter().collect();
        let forgetting =
            Forgetting::in_talk(&**self.parts.store(), talk, &speaker.slug, people).await?;
        if forgetting.has_cleared(Some(account), talk.id, line) {
            let why = "the character has forgotten this line and all before it: say something new";
            return Err(TalkError::Impossible(why));
        }
        Ok(())
    }

    /// Has a character say another line unprompted. `asked` identifies the request, which can be repeated safely.
    async fn go_on(&self, asked: MessageId, to: Option<&str>) -> Outcome {
        let talk = self.tables.talk().await?;
        let seat = self.seat_in(&talk)?;

        // The character's line exists already if this request is a repetition.
        let existing = self.tables.line(asked.answer_id()).await?;
        if existing
            .as_ref()
            .is_some_and(|line| !line.audience.contains(&seat))
        {
            return Err(TalkError::Impossible(ID_IS_TAKEN));
        }

        let before = existing
            .as_ref()
            .map_or(talk.state.lines + 1, |existing| existing.order);
        let heard = self.tables.heard_before(seat, before, NEAR_LINES).await?;
        let last = heard
            .into_iter()
            .rfind(|line| !line.changes.deleted)
            .ok_or(TalkError::NothingSaid)?;
        if existing.is_some() {
            return Ok(TalkOutcome::GoingOn(last));
        }

        let named_seat = to
            .map(|who| self.tables.seat_called(&talk, who))
            .transpose()?;
        // If the person spoke last and an answer is on its way, that answer is the next line.
        let may_await_answer = named_seat.is_none() && last.seat == seat;
        if may_await_answer && self.tables.is_being_answered(&talk, &last).await? {
            return Ok(TalkOutcome::Answering(last));
        }

        let further = FurtherLine {
            asked,
            last: &last,
            speaker: rules::to_go_on(&talk, seat, named_seat, &last)?,
        };
        self.spend_as_guest(&talk).await?;
        self.play_on(&talk).await?;
        self.tables.go_on(further).await?;
        Ok(TalkOutcome::GoingOn(last))
    }

    /// Replaces a line's words, chooses one of its versions, restores or shares it, or deletes it.
    async fn edit(&self, id: MessageId, edit: &LineEdit, scope: EditScope) -> Outcome {
        let account = self.visitor.account;
        let deed = match edit {
            LineEdit::Delete => Deed::Delete,
            LineEdit::Restore | LineEdit::Share => Deed::Restore,
            _ => Deed::Change,
        };
        // Each attempt reads the line afresh. Another one is needed if the line or one of its copies changes meanwhile.
        for _ in 0..CHANGE_TRIES_MAX {
            let (talk, mut line) = self.line_for(deed, id).await?;
            let edit = self.checked_edit(&talk, &line, edit, deed).await?;
            if edit == LineEdit::Restore {
                return_to_notebooks(&**self.parts.store(), &talk, self.visitor.account, &line)
                    .await?;
            } else if edit != LineEdit::Share {
                line.care = stretch::mark_changed(self.parts, &talk, &line, &edit).await?;
            }

            let world = self.parts.worlds().get(&talk.world);
            let is_solo_story = world
                .as_ref()
                .is_some_and(|world| world.is_solo_story(&talk));
            let edit = match edit {
                LineEdit::Replace(text) if is_solo_story => amendment(&line, text),
                other => other,
            };

            let kept_in = if scope == EditScope::ThisTalk && edit.takes_back() {
                across::own_branches_with(&**self.parts.store(), account, &talk, &line).await?
            } else {
                Vec::new()
            };
            // This comes first, since the words can't be found again if the process dies after the edit.
            let after_edit = line.edited(&edit).filter(|_| edit.takes_back());
            self.withhold_answers(&talk, &line, after_edit.as_ref(), &kept_in)
                .await?;

            // Edit the copies in talks of the other kind (rooms for a chat, chats for a room), and then the line
            // itself.
            let spared_owner = (scope == EditScope::ThisTalk).then_some(account);
            if !across::take_back(self.parts, &talk, &line, &edit, spared_owner).await? {
                continue;
            }
            if let Some(edited) = self.tables.edit(&line, &edit, scope).await? {
                // An answer may have been stored in the meantime.
                self.withhold_answers(&talk, &line, after_edit.as_ref(), &kept_in)
                    .await?;

                if let Some((seat, world)) = talk.seat_of(self.visitor.account).zip(world) {
                    help::count_for_line(self.parts, &world, seat, &edited).await;
                }
                return Ok(TalkOutcome::Changed(talk.named(edited)));
            }
        }
        Err(too_many_changes())
    }

    /// Returns the edit with the names in its new words filled in. Fails if the line is settled, if the edit would take
    /// a value out of its bounds, or if it chooses a version that the line doesn't have.
    async fn checked_edit(
        &self,
        talk: &Talk,
        line: &TalkLine,
        edit: &LineEdit,
        deed: Deed,
    ) -> Result<LineEdit, TalkError> {
        let edit = match edit {
            LineEdit::Replace(text) => {
                LineEdit::Replace(self.with_names_filled_in(talk, line, text)?)
            }
            other => other.clone(),
        };
        match line.edited(&edit) {
            Some(edited) => {
                if deed != Deed::Restore {
                    self.check_unsettled(talk, line, Some(&edited)).await?;
                }
                self.parts.check_values(talk, line, Some(&edited)).await?;
            }
            None if deed == Deed::Change => {
                let why = "the line has no such version: they count from 0";
                return Err(TalkError::Impossible(why));
            }
            None => {}
        }
        Ok(edit)
    }

    /// Withholds the answers that drew on the words which a line has lost. `edited` is `None` if nothing is taken back.
    async fn withhold_answers(
        &self,
        talk: &Talk,
        line: &TalkLine,
        edited: Option<&TalkLine>,
        kept_in: &[ConversationId],
    ) -> PortResult<()> {
        let Some(edited) = edited else {
            return Ok(());
        };
        Box::pin(withhold_for_line(
            &self.parts.memory,
            talk,
            line,
            &edited.text,
            kept_in,
        ))
        .await
    }

    /// Fills in the placeholders in a line's new text. In a character's line, `{{char}}` is its
    /// speaker.
    fn with_names_filled_in(
        &self,
        talk: &Talk,
        line: &TalkLine,
        text: &str,
    ) -> Result<String, TalkError> {
        let seat = self.seat_in(talk)?;
        let to: Vec<_> = [&line.seat].into_iter().chain(&line.to).copied().collect();
        typed::fill_in_names(talk, text.to_owned(), seat, &to)
    }

    async fn branch(&self, id: MessageId) -> Outcome {
        for attempt in 0..CHANGE_TRIES_MAX {
            let (talk, last) = self.line_for(Deed::Copy, id).await?;
            let (copies, bytes) = self.tables.copies(&talk, &last).await?;
            // The person is charged only once, however many attempts it takes.
            if attempt == 0 {
                self.quota.admit_branch(self.visitor.account, bytes).await?;
                self.parts
                    .storage
                    .admit(self.visitor.account, bytes)
                    .await?;
                self.spend_as_guest(&talk).await?;
                // A branch that ends with the person's line gets an answer.
                if last.role == SpeakerRole::User {
                    self.play_on(&talk).await?;
                }
                let branch = ConversationId(self.id);
                copy_notebooks(&self.parts.memory, &talk, branch, self.visitor.account).await?;
            }

            if let Some(branch) = self.tables.branch(&talk, &last, copies).await? {
                return Ok(TalkOutcome::Branched(branch));
            }
        }
        Err(too_many_changes())
    }
}
