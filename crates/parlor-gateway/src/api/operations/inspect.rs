//! The packet inspector: one message, with everything known about its delivery.

use crate::access::Viewer;
use crate::api::operations::json::{BusDelivery, BusEnvelope, Hop, InspectedMessage};
use crate::described::IntoParams;
use crate::extract::{Id, Query};
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::{Conversation, ConversationId, Envelope, Message, MessageId, MessageKind};
use parlor_ports::inspect::{InspectionResult, NEWEST_SEARCHED};
use parlor_world::{Character, World};
use serde::Deserialize;
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of parents followed to reach the root conversation.
const PARENTS_MAX: usize = 100;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct InspectQuery {
    /// Its conversation. Without it only the newest 10,000 messages are searched.
    conversation: Option<Uuid>,
}

/// Inspect a message
///
/// With the envelopes that were sent, exactly as on the bus, and how long each stage took.
#[operation(get, path = "/api/messages/{id}", tag = "messages",
    params(("id" = Uuid, Path, description = "Id of the message."), InspectQuery),
    responses(
        (status = 200, body = InspectedMessage, description = "All that is known."),
        (status = 401, description = "`sign_in_required`, `invalid_token`"),
        (status = 403, description = "`not_admin`"),
        (status = 404, description = "`unknown_message`"),
        IdErrors,
    ))]
pub(crate) async fn message(
    viewer: Viewer,
    State(app): State<AppState>,
    Id(id): Id<MessageId>,
    Query(query): Query<InspectQuery>,
) -> Result<Json<InspectedMessage>, Problem> {
    let within = query.conversation.map(ConversationId);
    let inspected = app
        .store
        .inspect(id, within)
        .await?
        .ok_or_else(|| unknown_message(id, query.conversation))?;

    let conversation_id = inspected.message.conversation_id;
    let conversation = match app.conversation(&viewer, conversation_id).await {
        // A message in a conversation that the viewer may not see is reported as unknown.
        Err(problem) if problem.code() == "unknown_conversation" => {
            return Err(unknown_message(id, query.conversation));
        }
        other => other?,
    };

    let world = app.world(conversation.world.as_str())?;
    let trace = trace_id(&app, &inspected.message).await?;
    let deliveries = deliveries(&world, &conversation, &inspected, trace);
    let first = deliveries.first();
    Ok(Json(InspectedMessage {
        trace_id: trace.simple().to_string(),
        envelope: first.map(|delivery| delivery.envelope.clone()),
        inbox: first.map(|delivery| delivery.inbox.clone()),
        hop: Hop::of(&inspected),
        message: inspected.message,
        deliveries,
    }))
}

fn unknown_message(id: MessageId, conversation: Option<Uuid>) -> Problem {
    let detail = match conversation {
        Some(conversation) => format!("there is no message {id} in conversation {conversation}"),
        None => format!(
            "there is no message {id} among the newest {NEWEST_SEARCHED}: for an older one name its \
             conversation, ?conversation=.."
        ),
    };
    Problem::not_found("unknown_message", detail)
}

/// The id of the root conversation.
async fn trace_id(app: &AppState, message: &Message) -> Result<Uuid, Problem> {
    let mut root = message.conversation_id;
    let mut parent = message.parent_id;
    for _ in 0..PARENTS_MAX {
        let Some(id) = parent else { break };
        root = id;
        let conversation = app.store.conversation(id).await?;
        parent = conversation.and_then(|conversation| conversation.parent_id);
    }
    Ok(root.0)
}

/// The envelopes sent: first to the addressees, then to those who overheard. Only lines are sent.
fn deliveries(
    world: &World,
    conversation: &Conversation,
    inspected: &InspectionResult,
    trace: Uuid,
) -> Vec<BusDelivery> {
    let message = &Arc::new(inspected.message.clone());
    if message.kind != MessageKind::Line {
        return Vec::new();
    }

    let delivery = |to: &Arc<Character>, envelope: &Envelope| BusDelivery {
        recipient: to.slug.to_string(),
        inbox: world.inbox_in(conversation, to),
        exchange: world.routing.exchange.clone(),
        routing_key: world.routing_key_in(conversation, to),
        envelope: BusEnvelope::of(envelope, message),
    };

    let said = message
        .to
        .iter()
        .filter_map(|name| world.character_named(name))
        .map(|to| {
            let envelope = Envelope::said(&world.name, message, &to.slug, trace);
            delivery(to, &envelope)
        });

    let overheard = inspected
        .audience
        .iter()
        .filter(|name| **name != message.from && !message.to.contains(name))
        .filter_map(|name| world.character_named(name))
        .map(|to| {
            let envelope = Envelope::overheard(&world.name, message, &to.slug, trace);
            delivery(to, &envelope)
        });
    said.chain(overheard).collect()
}
