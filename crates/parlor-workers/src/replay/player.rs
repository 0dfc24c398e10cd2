//! Replays a recording: the steps happen again, in the order of their commits, with the words from
//! the file.

use super::digest::digest;
use super::file::{ChangeKind, RecordedLine, Recording};
use super::prompt_notes::message_of;
use crate::play::{DueQueue, PlayError, play_until_idle, show_changes};
use crate::step::{RecordedConfidants, StepResult, StepRunner};
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{
    Conversation, ConversationId, LineMarks, ManualClock, Message, MessageId, MessageKind,
    OutboxRow,
};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Happening};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::Dialects;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::Prompt;
use serde_json::{Value, json};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// Why a recording can't be replayed.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    #[error(transparent)]
    Play(#[from] PlayError),
    #[error(transparent)]
    Port(#[from] PortError),
    #[error("conversation {0} was opened by somebody who is not in the cast")]
    Stranger(ConversationId),
    #[error("message {0} of the recording is not caused by anything before it")]
    Unexplained(MessageId),
    #[error(
        "message {id} comes out differently: {field} is {now}, but was recorded as {then} (--lenient continues \
         with the recorded words)"
    )]
    Different {
        id: MessageId,
        field: &'static str,
        now: String,
        then: String,
    },
    #[error("the recording has no message '{0}': give an id, or CONVERSATION:ORDER")]
    UnknownMessage(String),
    /// The prefix matches the ids of several conversations.
    #[error(
        "'{0}' matches several messages: give more of the conversation's id, which --format jsonl shows"
    )]
    SeveralMessages(String),
}

/// The recorded words, by message. As a dialect, it returns those words instead of generating new ones.
struct RecordedWords {
    lines: HashMap<MessageId, RecordedLine>,
    /// The first line of each conversation.
    first_lines: HashMap<ConversationId, MessageId>,
    /// The prompts that differed from the recording: the id of each one's message, and its new digest.
    changed_prompts: Mutex<Vec<(MessageId, String)>>,
}

#[async_trait]
impl Dialect for RecordedWords {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        let id = message_of(prompt);
        let Some(recorded) = self.lines.get(&id) else {
            let why = format!("the recording has no words for message {id}");
            return Err(PortError::retryable("replay", why));
        };
        if let Some(recorded_digest) = &recorded.prompt {
            let new_digest = digest(prompt);
            if new_digest != *recorded_digest {
                self.changed_prompts.lock().push((id, new_digest));
            }
        }
        Ok(Utterance {
            sentiment: recorded.meant,
            marks: LineMarks {
                fallback: recorded.message.fallback,
                ..LineMarks::default()
            },
            ..Utterance::new(recorded.message.text.clone())
        })
    }
}

/// How a recording is replayed.
#[derive(Debug, Clone, Default)]
pub struct Playback {
    /// The last message to replay; `None` replays everything.
    pub until: Option<MessageId>,
    /// Continue even if the world or the program has changed.
    pub tolerates_changes: bool,
}

pub struct Player<'a> {
    recording: &'a Recording,
    words: Arc<RecordedWords>,
    queue: DueQueue,
    /// How far the log of changes has been shown.
    cursor: Cursor,
    /// The messages that have been replayed. One step may produce several.
    replayed: HashSet<MessageId>,
}

impl<'a> Player<'a> {
    /// Indexes the recording's lines by their id, and each conversation's first line by the conversation.
    pub fn new(recording: &'a Recording) -> Self {
        let recorded_lines = recording
            .entries
            .iter()
            .filter_map(|entry| entry.what.said());
        let lines = recorded_lines
            .clone()
            .map(|line| (line.message.id, RecordedLine::clone(line)));
        let first_lines = recorded_lines
            .map(|line| &line.message)
            .filter(|message| message.kind == MessageKind::Line && message.order == 1)
            .map(|message| (message.conversation_id, message.id));
        Self {
            recording,
            words: Arc::new(RecordedWords {
                lines: lines.collect(),
                first_lines: first_lines.collect(),
                changed_prompts: Mutex::default(),
            }),
            queue: DueQueue::default(),
            cursor: Cursor::START,
            replayed: HashSet::new(),
        }
    }

    /// Dialects with these names that read from the recording.
    pub fn dialects(&self, names: impl IntoIterator<Item = String>) -> Dialects {
        let reader: Arc<dyn Dialect> = self.words.clone();
        names
            .into_iter()
            .map(|name| (name, reader.clone()))
            .collect()
    }

    /// Finds a message by its id, or a line by `CONVERSATION:ORDER`, where a prefix of the conversation's id is
    /// enough.
    pub fn find(&self, text: &str) -> Result<MessageId, ReplayError> {
        let mut found = self
            .words
            .lines
            .values()
            .map(|said| &said.message)
            .filter(|message| is_named_by(message, text));
        let excerpt = text.chars().take(100).collect();
        match (found.next(), found.next()) {
            (Some(message), None) => Ok(message.id),
            (Some(_), Some(_)) => Err(ReplayError::SeveralMessages(excerpt)),
            (None, _) => Err(ReplayError::UnknownMessage(excerpt)),
        }
    }

    /// Replays on `runner`, which must have this player's dialects, `clock` as its clock and an empty store. Calls
    /// `show` with every change. Stops before a last step that was only partly recorded because its process was
    /// killed.
    pub async fn replay(
        &mut self,
        runner: &StepRunner,
        clock: &ManualClock,
        playback: &Playback,
        mut show: impl FnMut(&Change),
    ) -> Result<(), ReplayError> {
        // Gossip must go to the same characters as in the recording.
        runner.recorded_confidants.get_or_init(|| self.confidants());

        for (index, entry) in self.recording.entries.iter().enumerate() {
            match &entry.what {
                ChangeKind::Opened(conversation) => self.open(runner, clock, conversation).await?,
                // This has no effect if a step has already closed the conversation.
                ChangeKind::Closed(closed) => {
                    let at = closed.ended_at.unwrap_or(closed.created_at);
                    runner.store().close_conversation(closed.id, at).await?;
                }
                // An earlier step may have produced this message too.
                ChangeKind::Said(said) if self.replayed.contains(&said.message.id) => {}
                ChangeKind::Said(said) => {
                    let has_all_words = self.say(runner, clock, &said.message).await?;
                    if !has_all_words {
                        // Words may be missing only from the last step, which a killed process may have left
                        // incomplete.
                        if self.nothing_comes_after(index) {
                            return Ok(());
                        }
                        return Err(ReplayError::Unexplained(said.message.id));
                    }
                }
            }

            self.check_and_show(runner, playback, &mut show).await?;
            let said = entry.what.said();
            if said.is_some_and(|said| playback.until == Some(said.message.id)) {
                return Ok(());
            }
        }
        Ok(())
    }

    /// Continues after [`Player::replay`], on a runner whose dialects generate their own words.
    pub async fn continue_playing(
        &mut self,
        runner: &StepRunner,
        clock: &ManualClock,
        show: impl FnMut(&Change),
    ) -> Result<(), ReplayError> {
        Ok(play_until_idle(runner, clock, &mut self.queue, self.cursor, show).await?)
    }

    fn confidants(&self) -> RecordedConfidants {
        let messages = self
            .recording
            .entries
            .iter()
            .filter_map(|entry| entry.what.said())
            .map(|said| &said.message);
        RecordedConfidants {
            by_line: messages
                .clone()
                .filter(|message| !message.heard_from.is_empty())
                .filter_map(|message| Some((message.id, message.to.first()?.clone())))
                .collect(),
            last: messages.map(|message| message.id).next_back(),
        }
    }

    /// Reopens a conversation that was started by request; one that a step opened already exists.
    async fn open(
        &mut self,
        runner: &StepRunner,
        clock: &ManualClock,
        conversation: &Conversation,
    ) -> Result<(), ReplayError> {
        if conversation.parent_id.is_some() {
            return Ok(());
        }

        clock.set(conversation.created_at);
        let runtime = runner
            .runtime(&conversation.world)
            .ok_or(ReplayError::Stranger(conversation.id))?;
        let given = self.supplied_first_line(conversation);
        let effects = runtime
            .engine
            .reopen(conversation.clone(), given)
            .ok_or(ReplayError::Stranger(conversation.id))?;
        let sends = effects.sends.clone();
        runner.store().commit(&[effects]).await?;
        self.queue.extend(sends);
        Ok(())
    }

    /// A conversation's first line, if the caller supplied it and so no dialect was asked.
    fn supplied_first_line(&self, conversation: &Conversation) -> Option<String> {
        let id = self.words.first_lines.get(&conversation.id)?;
        let first = self.words.lines.get(id)?;
        first.prompt.is_none().then(|| first.message.text.clone())
    }

    /// Performs the event that leads to a message. Returns false if some of its words were not recorded.
    async fn say(
        &mut self,
        runner: &StepRunner,
        clock: &ManualClock,
        message: &Message,
    ) -> Result<bool, ReplayError> {
        let row = self
            .queue
            .remove_first(|row| leads_to(row, message.id))
            .ok_or(ReplayError::Unexplained(message.id))?;
        clock.set(message.created_at);
        for step in runner.perform(std::slice::from_ref(&row.envelope)).await {
            match step {
                StepResult::Done(rows) => self.queue.extend(rows),
                StepResult::Waits(_) => {
                    self.queue.extend(vec![row]);
                    return Ok(false);
                }
                StepResult::Nothing | StepResult::Parked => {
                    return Err(ReplayError::Unexplained(message.id));
                }
                StepResult::Refused(reason) => return Err(PlayError::Refused(reason).into()),
            }
        }
        Ok(true)
    }

    /// Whether no message is recorded after the entry at `index`, which means that a process was killed mid-step.
    fn nothing_comes_after(&self, index: usize) -> bool {
        self.recording
            .entries
            .iter()
            .skip(index + 1)
            .all(|entry| entry.what.said().is_none())
    }

    /// Shows the changes since the last call. Unless the playback is lenient, each message must match the recording.
    async fn check_and_show(
        &mut self,
        runner: &StepRunner,
        playback: &Playback,
        show: &mut impl FnMut(&Change),
    ) -> Result<(), ReplayError> {
        let mut changes = Vec::new();
        self.cursor = show_changes(runner, self.cursor, &mut |change| {
            changes.push(change.clone())
        })
        .await?;
        for change in &changes {
            if let Happening::Message(message) = &change.happening {
                self.replayed.insert(message.id);
                if !playback.tolerates_changes {
                    self.compare(message)?;
                }
            }
            show(change);
        }
        Ok(())
    }

    /// Fails if a replayed message, or its prompt, differs from the recording.
    fn compare(&self, replayed: &Message) -> Result<(), ReplayError> {
        let recorded = self
            .words
            .lines
            .get(&replayed.id)
            .ok_or(ReplayError::Unexplained(replayed.id))?;
        let differs = |field, now, then| ReplayError::Different {
            id: recorded.message.id,
            field,
            now,
            then,
        };

        let mut changed_prompts = self.words.changed_prompts.lock();
        if let Some((_, digest)) = changed_prompts.drain(..).find(|(id, _)| *id == replayed.id) {
            let then = recorded.prompt.clone().unwrap_or_default();
            return Err(differs("the digest of its prompt", digest, then));
        }

        let replayed_json = json!(replayed);
        let recorded_json = json!(recorded.message);
        let fields = [
            "from",
            "to",
            "text",
            "order",
            "kind",
            "sentiment",
            "heardFrom",
            "fallback",
            "createdAt",
            "conversationId",
            "parentId",
            "conversationKind",
            "role",
        ];
        for field in fields {
            let now = replayed_json.get(field);
            let then = recorded_json.get(field);
            if now != then {
                let as_text =
                    |value: Option<&Value>| value.map(Value::to_string).unwrap_or_default();
                return Err(differs(field, as_text(now), as_text(then)));
            }
        }
        Ok(())
    }
}

/// Whether an event leads to a message, by the message's id.
fn leads_to(row: &OutboxRow, message: MessageId) -> bool {
    let event = row.envelope.original_event().id.0;
    ["reply", "open", "aside", "gossip"]
        .iter()
        .any(|part| MessageId::derive(event, part) == message)
}

/// Characters of a conversation's id that the terminal shows.
const ID_CHARS_MIN: usize = 4;

/// Whether `text` names this message, by its id or as `CONVERSATION:ORDER`.
fn is_named_by(message: &Message, text: &str) -> bool {
    if message.id.to_string() == text {
        return true;
    }
    text.rsplit_once(':').is_some_and(|(conversation, order)| {
        let id = message.conversation_id.to_string();
        conversation.len() >= ID_CHARS_MIN
            && id.starts_with(&conversation.to_lowercase())
            && message.kind == MessageKind::Line
            && message.order.to_string() == order
    })
}
