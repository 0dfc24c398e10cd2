//! Changes to a talk that need no subscription.

use crate::talk::answer::Answerer;
use crate::talk::prompt_view::PromptViewer;
use crate::{TalkRef, Talks};
use parlor_crisis::CrisisHelp;
use parlor_model::talks::talk::{PERSON_SEAT, Talk, TalkChange};
use parlor_model::talks::talk_options::is_unprintable;
use parlor_model::{AccountId, ConversationId, MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::recaps::RecapPoint;
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::prompt_view::{PromptRequest, PromptView};
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;
use uuid::Uuid;

const SUMMARY_CHARS_MAX: usize = 12_000;

impl Talks {
    /// Checks the text of a person's line.
    pub fn check_line(text: &str, bytes_max: usize) -> TalkResult<()> {
        if text.trim().is_empty() || text.contains('\0') {
            return Err(TalkError::InvalidLine);
        }
        if text.len() > bytes_max {
            // The talk is not known yet, so only what counts in a story too gets help.
            let beginning = &text[..text.floor_char_boundary(bytes_max)];
            let alarm = CrisisHelp::bundled().in_story().alarm(beginning, &[]);
            let help = alarm.map(|alarm| alarm.language.help_for(alarm.danger).to_owned());
            return Err(TalkError::LineTooLong { bytes_max }.with_help(help));
        }
        Ok(())
    }

    /// Edits, regenerates or branches at a line, stops an answer, or dismisses an alarm. It doesn't wait for answers.
    pub async fn command(
        &self,
        visitor: &Visitor,
        talk: TalkRef,
        command: TalkCommand,
    ) -> TalkResult<TalkOutcome> {
        let kind = self.kind_of(talk).await?;
        let id = (self.ids)();
        if command == TalkCommand::FalseAlarm {
            self.load_for(visitor.account, talk).await?;
            self.end_alarm_elsewhere(visitor, talk.id).await?;
        }
        if !matches!(command, TalkCommand::Branch(_)) {
            return self
                .port(kind)?
                .command(visitor, talk.id, id, command)
                .await;
        }

        // A branch copies a talk's lines, so it runs as a bulk job.
        let visitor = visitor.clone();
        self.run_bulk(visitor.account, move |talks| async move {
            talks
                .port(kind)?
                .command(&visitor, talk.id, id, command)
                .await
        })
        .await
    }

    /// Ends the person's alarm in the other talks that it has reached, whose lines would otherwise keep it going.
    async fn end_alarm_elsewhere(&self, visitor: &Visitor, here: ConversationId) -> TalkResult<()> {
        let stretch = self
            .store
            .care_context(visitor.account, here)
            .await?
            .stretch;
        let now = self.parts.clock().now();
        let reached = stretch.filter(|stretch| stretch.is_running(now));
        for other in reached.into_iter().flat_map(|stretch| stretch.talks) {
            let talk = self
                .load(other.into())
                .await?
                .filter(|talk| talk.id != here);
            let Some(port) = talk.and_then(|talk| self.port(talk.kind).ok()) else {
                continue;
            };
            // Any other error means that the person can't talk there any more.
            let ended = port.command(visitor, other, (self.ids)(), TalkCommand::FalseAlarm);
            if let Err(TalkError::Port(error)) = ended.await {
                return Err(error.into());
            }
        }
        Ok(())
    }

    /// Changes the title or the options of a talk that this person owns, or their persona in any of their talks. Returns
    /// the talk.
    pub async fn change(
        &self,
        account: Uuid,
        talk: TalkRef,
        change: TalkChange,
    ) -> TalkResult<Talk> {
        let current = self.find(account, talk).await?;
        if current.state.options.is_imported && change.edited_greeting.is_some() {
            let why = "the greeting of an imported talk is its first line: edit that line";
            return Err(TalkError::Impossible(why));
        }

        let world = self.worlds.get(&current.world);
        let greeter = world
            .as_ref()
            .and_then(|world| world.chosen_greeter(&current));
        let last_line_at = (current.state.lines > 0).then_some(current.updated_at);
        let mut change = change
            .checked(greeter)?
            .with_checked_date(&current.state.options.dates, last_line_at)?;

        if let Some(is_separate) = change.is_separate
            && is_separate != current.state.options.is_separate
            && current.owner == account
        {
            parlor_memory::set_apart(&**self.parts.store(), &current, is_separate).await?;
            change.rejoined_at = (!is_separate).then(|| self.parts.clock().now());
        }

        // Setting whether a talk with lines is separate can change what characters remember, so their summaries are
        // voided below.
        let changes_memories = change.is_separate.is_some() && last_line_at.is_some();
        let changed = match current.kind {
            TalkKind::Room => {
                Arc::unwrap_or_clone(self.change_room(account, talk.id, change).await?)
            }
            TalkKind::Chat if self.change_chat(&current, change).await? => {
                self.find(account, talk).await?
            }
            TalkKind::Chat => return Err(talk.unknown_error()),
        };

        if changes_memories {
            for acquaintance in Acquaintance::all_in(&current) {
                self.store.void_summary(&acquaintance).await?;
            }
        }
        Ok(changed)
    }

    /// Returns false if the chat is gone. `chat` must have its owner's name filled in, because their earlier lines keep
    /// that name if the persona changes.
    pub(super) async fn change_chat(
        &self,
        chat: &Talk,
        mut change: TalkChange,
    ) -> PortResult<bool> {
        if let Some(choice) = &change.persona {
            let mut changed = chat.clone();
            changed.choose_persona(PERSON_SEAT, choice.persona().map(|persona| persona.id));
            change.earlier_personas = changed
                .member(PERSON_SEAT)
                .map(|owner| owner.earlier_personas.clone());
        }
        self.store
            .change_session(chat.id, chat.owner, &change)
            .await
    }

    /// Changes a room, and then the person's persona in it.
    /// Only the owner may make the first change, so the persona stays as it is if that is refused.
    async fn change_room(
        &self,
        account: Uuid,
        id: ConversationId,
        mut change: TalkChange,
    ) -> TalkResult<Arc<Talk>> {
        let rooms = self.rooms()?;
        let Some(choice) = change.persona.take() else {
            return rooms
                .rearrange(account, id, RoomCommand::Change(change))
                .await;
        };
        if change != TalkChange::default() {
            rooms
                .rearrange(account, id, RoomCommand::Change(change))
                .await?;
        }

        let appear = RoomCommand::Appear {
            persona: choice.persona().map(|persona| persona.id),
            name: match choice.persona() {
                Some(persona) => Some(persona.name.clone()),
                None => self.visitor(account).await?.name,
            },
        };
        rooms.rearrange(account, id, appear).await
    }

    /// Permanently deletes a talk that this person owns, and ends all subscriptions to it.
    pub async fn delete(&self, account: Uuid, talk: TalkRef) -> TalkResult<()> {
        let found = self
            .load(talk)
            .await?
            .filter(|found| found.owner == account);
        if let Some(found) = &found {
            self.withhold_answers_to_talk(found).await?;
        }

        let kind = self.kind_of(talk).await?;
        let result = self
            .run_bulk(account, move |talks| async move {
                talks.port(kind)?.delete(account, talk.id).await
            })
            .await;
        match (result, found) {
            (Ok(()), Some(deleted)) => {
                Ok(parlor_memory::delete_notebooks(&**self.parts.store(), &deleted).await?)
            }
            (Err(TalkError::UnknownSession(_)), _) => Err(talk.unknown_error()),
            (result, _) => result,
        }
    }

    /// Permanently deletes an account with all its data, and ends the subscriptions to its chats. Returns false if there
    /// is no such account.
    pub async fn delete_person(&self, account: Uuid) -> TalkResult<bool> {
        self.withhold_answers_to_person(account).await?;
        if let Some(chats) = &self.chats {
            chats.delete_all(account).await?;
        }
        Ok(self.store.delete_account(AccountId(account)).await?)
    }

    /// The prompt behind an answer that this person got. An operator also reads the texts of the worlds' own characters.
    pub async fn prompt_view(
        &self,
        account: Uuid,
        talk: TalkRef,
        answer: MessageId,
        is_operator: bool,
    ) -> TalkResult<PromptView> {
        let talk = self.find(account, talk).await?;
        let viewer = PromptViewer {
            parts: &self.parts,
            answerer: &Answerer::new(self.parts.clone()),
            person: &self.visitor(account).await?,
        };
        let request = PromptRequest {
            talk: talk.id,
            answer,
            is_operator,
        };
        viewer.view(request).await
    }

    /// Replaces the summary of the story in the prompt behind an answer. Later summaries are written from the new text.
    pub async fn correct_summary(
        &self,
        account: Uuid,
        talk: TalkRef,
        answer: MessageId,
        text: &str,
    ) -> TalkResult<()> {
        let text = text.trim();
        if text.is_empty()
            || text.chars().count() > SUMMARY_CHARS_MAX
            || text.contains(is_unprintable)
        {
            let why = "give a 'text' of 1 to 12,000 characters, without control characters";
            return Err(TalkError::Impossible(why));
        }

        let why = "you can correct only a summary that a prompt has, in a talk without other people: choose a later answer";
        let view = self.prompt_view(account, talk, answer, false).await?;
        let summary = view.summary.ok_or(TalkError::Impossible(why))?;
        // A branch may be using the summary of its source, which stays as it is.
        let point = RecapPoint {
            talk: talk.id,
            ..summary.point
        };
        Ok(self.store.correct_recap(point, text).await?)
    }
}
