//! The frames that the server sends: JSON objects, each with a `type`.

use crate::problem::{DISK_FULL, Problem};
use crate::ws::action::ActionShape;
use crate::ws::line::LineFrame;
use crate::ws::values::ValuesShape;
use axum::extract::ws::Utf8Bytes;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ActionId, AnswerState, ConversationId, MessageId, SpeakerRole};
use parlor_services::talk::error::TalkError;
use serde::Serialize;
use uuid::Uuid;

#[derive(Debug, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum ServerFrame<'a> {
    /// The first frame of a connection.
    Connection {
        message: &'static str,
        session_id: ConversationId,
        username: &'a str,
        character_id: Uuid,
        character: &'a str,
        resumed: bool,
        timestamp: String,
        /// The character's greeting, which comes before line 1.
        #[serde(skip_serializing_if = "Option::is_none")]
        greeting: Option<String>,
    },
    /// A line has changed to this.
    Changed(LineFrame),
    /// The character is regenerating or continuing one of its lines.
    Rewriting {
        session_id: ConversationId,
        line: MessageId,
        continues: bool,
    },
    /// A piece of the rewritten line. The `changed` frame that follows is authoritative.
    RewriteDelta {
        session_id: ConversationId,
        line: MessageId,
        content: &'a str,
    },
    /// The status of the answer being written.
    Status {
        session_id: ConversationId,
        state: AnswerState,
        #[serde(skip_serializing_if = "Option::is_none")]
        cause: Option<AnswerState>,
        #[serde(skip_serializing_if = "Option::is_none")]
        quota_returns_at: Option<DateTime<Utc>>,
        message: String,
        over: bool,
    },
    /// The new session created by a branch.
    Branched {
        session_id: ConversationId,
        branch: ConversationId,
    },
    /// The person's line, now stored; sent to all their tabs.
    Echo(LineFrame),
    /// What the character said.
    AiResponse(LineFrame),
    /// Something that a character does with a line.
    Action {
        session_id: ConversationId,
        line: MessageId,
        #[serde(flatten)]
        action: ActionShape,
    },
    /// The line has been regenerated.
    ActionWithdrawn {
        session_id: ConversationId,
        line: MessageId,
        id: ActionId,
    },
    /// The person's values in a world that shows any: after a character's line, and within a second of any other change.
    Values {
        session_id: ConversationId,
        values: ValuesShape,
    },
    /// The character is writing an answer.
    Typing { session_id: ConversationId },
    /// A piece of the answer to the line `answers`. The whole line follows and is authoritative.
    Delta {
        session_id: ConversationId,
        answers: MessageId,
        content: &'a str,
    },
    /// Where to get help, for somebody who speaks of killing or harming themselves. Not the character's words.
    Help {
        session_id: ConversationId,
        /// The line that prompted the help.
        answers: MessageId,
        language: &'a str,
        content: &'a str,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        emergency: bool,
    },
    Error {
        code: &'static str,
        message: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        retry_after: Option<u64>,
        /// Where to get help, if a line that speaks of a danger was refused. The message begins with it too.
        #[serde(skip_serializing_if = "Option::is_none")]
        help: Option<String>,
    },
}

/// Describes an answer's state to the person waiting for it.
pub(crate) fn state_in_words(state: AnswerState) -> String {
    let words = match state {
        AnswerState::Writing => "The answer is being written.",
        AnswerState::Slow => {
            "Waiting for the answer: it is slow to come, or others are ahead. You can wait, or stop it."
        }
        AnswerState::Stopped => "You have stopped the answer.",
        AnswerState::Outdated => "The talk has moved on.",
        AnswerState::BrokenOff => "The model broke off. Have it continue, or try again.",
        AnswerState::CutOff => {
            "The answer was cut off at its length limit (reply_tokens_max), or by the provider."
        }
        AnswerState::TooSlow => {
            "The model was too slow. Try again, or ask whoever runs this server to raise llm_timeout."
        }
        AnswerState::Refused => {
            "The model gave no answer to this. Try again, or put it another way."
        }
        AnswerState::Filtered => {
            "The content filter of the model's provider stopped this answer. Try again, or put it another way."
        }
        AnswerState::LineFiltered => {
            "The content filter of the model's provider rejected that line, so the characters no longer see it. Edit it, or go on with another line."
        }
        AnswerState::PromptFiltered => {
            "The content filter of the model's provider rejects this talk even without the latest line. The cause is in the character's description or lore, a persona, the author's note, a memory or an earlier line. Change that, or use another model."
        }
        AnswerState::OutOfBounds => {
            "Your values have changed meanwhile, and the new version would break a bound. The line stays as it was."
        }
        AnswerState::Unavailable => "The model can't be reached. Try again in a moment.",
        AnswerState::OutOfBudget => {
            "The budget for the model is spent until midnight UTC. Try again then, or ask whoever runs this server."
        }
        AnswerState::BadKey => {
            "The key for the model is wrong or missing. Whoever runs this server has to enter one that the provider accepts."
        }
        AnswerState::UnknownModel => {
            "The provider doesn't know this model. Whoever runs this server has to choose another one."
        }
        AnswerState::NoCredit => {
            "The account at the model's provider has no credit or quota left. Whoever runs this server can add some, or change the model."
        }
        AnswerState::QuotaSpentUntil(at) => &format!(
            "The daily quota at the model's provider is used up. It returns at {}.",
            at.format("%H:%M UTC")
        ),
        AnswerState::RateLimited => {
            "The model's provider wants fewer requests. Try again in a minute."
        }
        AnswerState::BadRequest => {
            "The model's provider rejected the request. Whoever runs this server finds the reason under Operations."
        }
    };
    words.to_owned()
}

impl<'a> ServerFrame<'a> {
    pub(crate) fn line(session_id: ConversationId, line: &'a TalkLine) -> Self {
        let frame = LineFrame::of(session_id, line);
        match line.role {
            SpeakerRole::User => Self::Echo(frame),
            SpeakerRole::Ai => Self::AiResponse(frame),
        }
    }

    pub(crate) fn changed(session_id: ConversationId, line: &'a TalkLine) -> Self {
        Self::Changed(LineFrame::of(session_id, line))
    }

    pub(crate) fn status(session_id: ConversationId, state: AnswerState, over: bool) -> Self {
        Self::Status {
            session_id,
            state: state.general(),
            cause: state.cause(),
            quota_returns_at: state.quota_returns_at(),
            message: state_in_words(state),
            over,
        }
    }

    /// The error frame for a request that failed.
    pub(crate) fn refusal(error: TalkError) -> Self {
        let (refusal, help) = match &error {
            TalkError::WithHelp { help, refusal } => (&**refusal, Some(help.clone())),
            refusal => (refusal, None),
        };
        let (code, retry_after) = match refusal {
            TalkError::NoAccount => ("no_account", None),
            TalkError::Full(_) => ("full", Some(5)),
            TalkError::TooFast(wait) => ("too_fast", Some(wait.as_secs().max(1))),
            TalkError::Port(error) if error.is_retryable() => ("unavailable", Some(1)),
            TalkError::Port(_) => ("internal", None),
            // The others have the same code as over HTTP.
            other => (Problem::from(other.clone()).code(), None),
        };
        let message = match error {
            // A port's error message is only for the log.
            TalkError::Port(error) if error.is_disk_full() => DISK_FULL.to_owned(),
            TalkError::Port(_) => {
                "your line may not have been saved: resend it, with the same id if it had one"
                    .to_owned()
            }
            other => Problem::from(other).detail().to_owned(),
        };
        Self::Error {
            code,
            message,
            retry_after,
            help,
        }
    }

    pub(crate) fn text(&self) -> Utf8Bytes {
        serde_json::to_string(self)
            .expect("a frame has only texts and numbers")
            .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::DateTime;
    use parlor_model::{LineChanges, SessionLine};
    use serde_json::{Value, json};

    #[test]
    fn frames_have_the_fields_of_the_brief() {
        let line = SessionLine {
            id: MessageId(Uuid::from_u128(7)),
            order: 2,
            role: SpeakerRole::Ai,
            text: "hi".to_owned(),
            fallback: false,
            at: DateTime::UNIX_EPOCH,
            changes: LineChanges::default(),
            care: None,
        };
        let line = TalkLine::of_chat(line, Uuid::nil());
        let session = ConversationId(Uuid::from_u128(1));
        let frame: Value =
            serde_json::from_str(ServerFrame::line(session, &line).text().as_str()).unwrap();
        let expected = json!({
            "type": "ai_response",
            "role": "ai",
            "content": "hi",
            "id": line.id,
            "order": 2,
            "session_id": session,
            "timestamp": "1970-01-01T00:00:00.000000Z",
        });
        assert_eq!(frame, expected);
        let said = TalkLine {
            role: SpeakerRole::User,
            ..line
        };
        let frame: Value =
            serde_json::from_str(ServerFrame::line(session, &said).text().as_str()).unwrap();
        assert_eq!(
            (&frame["type"], &frame["role"]),
            (&json!("echo"), &json!("user"))
        );
    }
}
