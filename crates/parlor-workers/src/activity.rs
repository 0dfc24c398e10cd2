//! Reports a process's settled steps as they happen: on the terminal if somebody is watching, otherwise line by line
//! in the log. The log contains no message text and no login names.

use parlor_model::{Conversation, ConversationId, Effects, MoveState, Slug, SpeakerRole};
use parlor_ports::store::Happening;
use parlor_telemetry::log_quota::{LogQuota, Permit};
use std::sync::OnceLock;
use std::time::Duration;
use tokio::sync::mpsc;
use tracing::{Level, enabled, info};

/// Maximum number of events waiting to be shown; a stalled terminal misses the rest.
const WAITING_MAX: usize = 256;

#[derive(Debug, Default)]
pub struct ActivityLog {
    /// The channel to the terminal, once [`Self::show`] has been called.
    terminal: OnceLock<mpsc::Sender<Happening>>,
    quota: LogQuota,
}

impl ActivityLog {
    /// Sends future activity to the returned channel instead of the log. Only the first caller receives it.
    pub fn show(&self) -> mpsc::Receiver<Happening> {
        let (sender, receiver) = mpsc::channel(WAITING_MAX);
        let _ = self.terminal.set(sender);
        receiver
    }

    /// Whether activity is reported at all: a cheap check for callers with a lot to report.
    pub fn is_wanted(&self) -> bool {
        self.terminal.get().is_some() || enabled!(Level::INFO)
    }

    /// Reports effects that were written.
    pub(crate) fn settled(&self, effects: &Effects) {
        for conversation in &effects.opened {
            self.report(|| Happening::Opened(conversation.clone()));
        }
        for new in &effects.messages {
            self.report(|| Happening::Message((*new.message).clone()));
        }
        for new in &effects.moves {
            self.report(|| Happening::Moved(Box::new(new.journey.clone())));
        }
    }

    /// Reports a conversation that was started on request.
    pub(crate) fn opened(&self, conversation: &Conversation) {
        if self.is_wanted() {
            self.report(|| Happening::Opened(conversation.clone()));
        }
    }

    /// Reports a line in a session between a person and a character.
    pub fn session_line(
        &self,
        session: ConversationId,
        character: &Slug,
        role: SpeakerRole,
        order: u32,
        what: &'static str,
    ) {
        if !enabled!(Level::INFO) || !self.may_report() {
            return;
        }
        let by = match role {
            SpeakerRole::Ai => "character",
            SpeakerRole::User => "person",
        };
        info!(%session, character.slug = %character, order, by, "{what}");
    }

    /// Reports that a character's answer to a person is ready.
    pub fn answer_found(
        &self,
        session: ConversationId,
        character: &Slug,
        fallback: bool,
        took: Duration,
    ) {
        if enabled!(Level::INFO) && self.may_report() {
            let seconds = took.as_secs_f64();
            info!(%session, character.slug = %character, fallback, seconds, "generated an answer");
        }
    }

    fn report(&self, make_happening: impl FnOnce() -> Happening) {
        if !self.may_report() {
            return;
        }
        let happening = make_happening();
        match self.terminal.get() {
            Some(terminal) => {
                // A stalled terminal misses events rather than holding up the step.
                let _ = terminal.try_send(happening);
            }
            None => log(&happening),
        }
    }

    /// Uses up one report of the log quota. Returns false if none is left.
    fn may_report(&self) -> bool {
        match self.quota.take() {
            Permit::Granted => true,
            Permit::Last => {
                info!(
                    "too much is happening to show: some is left out from here on, and /metrics counts it"
                );
                true
            }
            Permit::Refused => false,
        }
    }
}

fn log(happening: &Happening) {
    match happening {
        Happening::Opened(conversation) => {
            info!(conversation = %conversation.id, world.name = %conversation.world, "a conversation begins");
        }
        Happening::Message(message) => info!(
            conversation = %message.conversation_id,
            order = message.order,
            from = %message.from,
            "a line was said"
        ),
        Happening::Moved(made) if made.state == MoveState::Sent => info!(
            world.name = %made.world,
            from = made.from.as_ref().map(|from| from.slug.as_str()),
            to = %made.to.slug,
            characters = made.characters.len(),
            "a group has set out"
        ),
        _ => {}
    }
}
