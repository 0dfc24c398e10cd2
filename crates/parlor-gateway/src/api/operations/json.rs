//! JSON types for operators: roles, inboxes, dead letters, statistics, and inspected messages.

use crate::described::ToSchema;
use crate::json::{Message, same_variants};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::steps::envelope;
use parlor_model::steps::envelope::{TYPE_ARRIVAL, TYPE_OPENING, TYPE_OVERHEARD, TYPE_SAID};
use parlor_model::{self as model, Envelope, LatencyBreakdown};
use parlor_ports::bus;
use parlor_ports::inspect::InspectionResult;
use parlor_ports::presence::{self, DesiredState, RoleRecord};
use parlor_world::{InboxKind, World};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The state of a role: it reported a moment ago (`up`), is silent (`late`), has been silent for long (`gone`), or was
/// stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RoleStatus {
    Up,
    Late,
    Gone,
    Stopped,
}

same_variants!(presence::RoleStatus => RoleStatus: Up, Late, Gone, Stopped);

/// A process of a role.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "id": "3e0b6a52-5f0e-4a0f-9a55-0d9d5b6f2a11", "role": "character", "worlds": ["friends"],
    "names": ["rachel"], "pid": 4711, "host": "stage-2",
    "startedAt": "2026-01-31T18:00:00Z", "lastSeen": "2026-01-31T18:05:00Z",
    "status": "up", "wanted": "running", "supervised": true
}))]
pub(crate) struct Role {
    /// Stays the same when its supervisor restarts it.
    pub(crate) id: Uuid,
    /// `gateway`, `character`, `relay`, `jobs`, or `all` in one process.
    pub(crate) role: String,
    /// Slugs of the worlds that it serves.
    pub(crate) worlds: Vec<String>,
    /// Slugs of the characters that it acts for; empty for one that acts for the whole cast, or for
    /// nobody.
    pub(crate) names: Vec<String>,
    /// Its process id, if it has one; null unless the caller is an operator.
    #[schema(required = true)]
    pub(crate) pid: Option<u32>,
    /// The machine's name; empty unless the caller is an operator.
    pub(crate) host: String,
    /// When its process began.
    pub(crate) started_at: DateTime<Utc>,
    /// When it last reported; null if it never has.
    #[schema(required = true)]
    pub(crate) last_seen: Option<DateTime<Utc>>,
    /// Its state.
    pub(crate) status: RoleStatus,
    /// Its desired state: `running` or `stopped`.
    #[schema(value_type = crate::word_sets::WantedStateName)]
    pub(crate) wanted: &'static str,
    /// True if a supervisor can stop and start it.
    pub(crate) supervised: bool,
}

impl Role {
    /// A role as of `now`. Its pid and host are included only if the caller may operate the server.
    pub(crate) fn of(record: RoleRecord, now: DateTime<Utc>, is_operator: bool) -> Self {
        let status = record.status(now);
        let supervised = record.is_supervised(now);
        let report = record.report;
        Self {
            id: record.id,
            role: report.role,
            worlds: report.worlds.into_iter().map(Into::into).collect(),
            names: report.names.into_iter().map(Into::into).collect(),
            pid: report.pid.filter(|_| is_operator),
            host: if is_operator {
                report.host
            } else {
                String::new()
            },
            started_at: report.started_at,
            last_seen: record.seen_at,
            status: status.into(),
            wanted: match record.desired_state {
                DesiredState::Running => "running",
                DesiredState::Stopped => "stopped",
            },
            supervised,
        }
    }
}

/// An inbox of the bus.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "name": "q-Rachel", "world": "friends", "character": "rachel", "kind": "character",
    "ready": 3, "unacked": 1, "consumers": 1,
    "publishedPerSecond": 12.5, "deliveredPerSecond": 12.0
}))]
pub(crate) struct Inbox {
    /// Queue or topic.
    pub(crate) name: String,
    /// Slug of its world.
    pub(crate) world: String,
    /// Slug of the character whose inbox it is; null if several share it.
    #[schema(required = true)]
    pub(crate) character: Option<String>,
    /// What has an inbox in this world: `character`, `conversation`, `place` or `shared`.
    #[schema(value_type = crate::word_sets::InboxKindName)]
    pub(crate) kind: InboxKind,
    /// Waiting to be delivered.
    pub(crate) ready: u64,
    /// Delivered but not yet acknowledged, as reported by the roles: up to a second old.
    pub(crate) unacked: u64,
    /// Consumers attached.
    pub(crate) consumers: u64,
    /// Sent to it in the last second, as reported by the roles.
    pub(crate) published_per_second: f64,
    /// Taken from it in the last second, as reported by the roles.
    pub(crate) delivered_per_second: f64,
}

/// A header of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct Header {
    /// Its name.
    pub(crate) name: String,
    /// Its value, as text.
    pub(crate) value: String,
}

/// A message that was put aside.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({
    "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55", "world": "friends", "inbox": "q-Rachel",
    "reason": "not a Parlor envelope: the CloudEvents attribute 'specversion' is missing",
    "at": "2026-01-31T18:00:01Z", "headers": [], "body": "hello?"
}))]
pub(crate) struct DeadLetter {
    /// Names it for `replay` and `drop`.
    pub(crate) id: String,
    /// Slug of its world.
    pub(crate) world: String,
    /// The inbox that it was in.
    pub(crate) inbox: String,
    /// Why it was put aside.
    pub(crate) reason: String,
    /// When.
    pub(crate) at: DateTime<Utc>,
    /// CloudEvents attributes, or the headers of a foreign message. Only the type is shown if it may be something that
    /// a person said to a character.
    pub(crate) headers: Vec<Header>,
    /// The body as text, shortened; empty if it may hold what somebody said to a character.
    pub(crate) body: String,
}

/// Event types that never contain people's private data.
const PUBLIC_TYPES: [&str; 4] = [TYPE_OPENING, TYPE_SAID, TYPE_OVERHEARD, TYPE_ARRIVAL];

impl DeadLetter {
    /// Converts a world's dead letter for display. What people say to characters, and to which ones, is private, so
    /// both are removed.
    pub(crate) fn of(mut letter: bus::DeadLetter, world: &World) -> Self {
        let is_public = letter
            .headers
            .iter()
            .any(|(_, value)| PUBLIC_TYPES.contains(&value.as_str()));
        if world.has_chat() && !is_public {
            letter.body.clear();
            // Keep only the event type.
            letter
                .headers
                .retain(|(_, value)| value.starts_with("parlor."));
        }

        Self {
            id: letter.id,
            world: letter.world.into(),
            inbox: letter.inbox,
            reason: letter.reason,
            at: letter.at,
            headers: letter
                .headers
                .into_iter()
                .map(|(name, value)| Header { name, value })
                .collect(),
            body: letter.body,
        }
    }
}

/// The number of dead letters affected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"count": 2}))]
pub(crate) struct DeadLettersTaken {
    /// How many were sent again, or thrown away.
    pub(crate) count: u64,
}

/// A message as it is on the bus: a CloudEvents 1.0 event. Its data is the message.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct BusEnvelope {
    /// Version of CloudEvents.
    pub(crate) specversion: &'static str,
    /// The event's id.
    pub(crate) id: Uuid,
    /// `/worlds/{world}`.
    pub(crate) source: String,
    /// What happened: `parlor.message.said` or `parlor.message.overheard`.
    #[serde(rename = "type")]
    pub(crate) kind: &'static str,
    /// The conversation.
    pub(crate) subject: Uuid,
    /// When it was created.
    pub(crate) time: DateTime<Utc>,
    /// Slug of the character that it is for.
    pub(crate) recipient: String,
    /// Media type of the data.
    pub(crate) datacontenttype: &'static str,
    /// W3C trace context.
    pub(crate) traceparent: String,
    /// The message, as it was when it was sent.
    #[schema(value_type = Message)]
    pub(crate) data: model::Message,
}

impl BusEnvelope {
    /// Converts an envelope that carries `message`.
    pub(crate) fn of(event: &Envelope, message: &model::Message) -> Self {
        Self {
            specversion: envelope::SPEC_VERSION,
            id: event.id.0,
            source: format!("/worlds/{}", event.world),
            kind: event.kind(),
            subject: event.conversation.0,
            time: event.time,
            recipient: event.recipient.to_string(),
            datacontenttype: envelope::CONTENT_TYPE,
            traceparent: event.traceparent.to_string(),
            data: message.clone(),
        }
    }
}

/// A message on its way to one recipient.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct BusDelivery {
    /// Slug of the character.
    pub(crate) recipient: String,
    /// Its queue or topic.
    pub(crate) inbox: String,
    /// The exchange that it goes through.
    pub(crate) exchange: String,
    /// The key under which the exchange finds the inbox.
    pub(crate) routing_key: String,
    /// What is sent.
    pub(crate) envelope: BusEnvelope,
}

/// How long each leg took, in microseconds: exact up to 2 ms, then to a thousandth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct HopMicros {
    /// From the event that it answers until a role received that event: commit, pace, outbox, bus.
    pub(crate) waited: u64,
    /// Until the scene was loaded.
    pub(crate) loaded: u64,
    /// Until it was decided what to say.
    pub(crate) decided: u64,
    /// Until the words were found.
    pub(crate) spoke: u64,
    /// Until a role received this message in turn: commit, pace, outbox, bus; null if nobody answered.
    #[schema(required = true)]
    pub(crate) committed: Option<u64>,
}

/// A message's timeline, from the event that it answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Hop {
    /// When the event was created: the line before was said, or the conversation was opened.
    pub(crate) sent_at: DateTime<Utc>,
    /// When a role received it.
    pub(crate) received_at: DateTime<Utc>,
    /// When the scene was loaded.
    pub(crate) loaded_at: DateTime<Utc>,
    /// When it was decided what to say.
    pub(crate) decided_at: DateTime<Utc>,
    /// When the words were found: the message's own time.
    pub(crate) spoken_at: DateTime<Utc>,
    /// When a role received the message, which was committed by then. Null if nobody answered.
    #[schema(required = true)]
    pub(crate) committed_at: Option<DateTime<Utc>>,
    /// The same as durations.
    pub(crate) micros: HopMicros,
}

impl Hop {
    /// A message's timings, or `None` if its legs weren't measured.
    pub(crate) fn of(inspected: &InspectionResult) -> Option<Self> {
        let LatencyBreakdown {
            waited,
            loaded,
            decided,
            spoke,
        } = inspected.latency?;

        // Only durations are stored, so the times are computed backwards from the message's own time.
        let spoken_at = inspected.message.created_at;
        let decided_at = micros_before(spoken_at, spoke);
        let loaded_at = micros_before(decided_at, decided);
        let received_at = micros_before(loaded_at, loaded);

        // Clock skew between two machines can exceed the transit time, so the receipt is moved up to `spoken_at`
        // if it seems to come first.
        let committed_at = inspected
            .next
            .and_then(|next| next.received_at())
            .map(|at| at.max(spoken_at));
        let committed = committed_at
            .and_then(|at| (at - spoken_at).num_microseconds())
            .map(i64::unsigned_abs);

        Some(Self {
            sent_at: micros_before(received_at, waited),
            received_at,
            loaded_at,
            decided_at,
            spoken_at,
            committed_at,
            micros: HopMicros {
                waited,
                loaded,
                decided,
                spoke,
                committed,
            },
        })
    }
}

fn micros_before(at: DateTime<Utc>, micros: u64) -> DateTime<Utc> {
    let leg = TimeDelta::microseconds(i64::try_from(micros).unwrap_or(i64::MAX));
    at.checked_sub_signed(leg).unwrap_or(at)
}

/// A message with everything known about its delivery.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct InspectedMessage {
    /// The message.
    #[schema(value_type = Message)]
    pub(crate) message: model::Message,
    /// The trace that it belongs to, as in `traceparent`: that of the conversation that began it all.
    pub(crate) trace_id: String,
    /// What was sent to the one who was spoken to; null for what is sent to nobody.
    #[schema(required = true)]
    pub(crate) envelope: Option<BusEnvelope>,
    /// The inbox that it was sent to.
    #[schema(required = true)]
    pub(crate) inbox: Option<String>,
    /// All that was sent, those who overheard it last.
    pub(crate) deliveries: Vec<BusDelivery>,
    /// Its timings; null if they were not measured.
    #[schema(required = true)]
    pub(crate) hop: Option<Hop>,
}
