//! Who pays for the lines of a conversation among characters: the person who started it, if anybody did.

use parlor_engine::{Plan, WordSource};
use parlor_model::Conversation;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use uuid::Uuid;

/// Sets the payer in each prompt of a step in `conversation`, unless the prompt already has one.
pub(super) async fn set_in_prompts(
    plan: &mut Plan,
    conversation: &Conversation,
    store: &dyn Store,
) {
    let payer = find(conversation, store).await.unwrap_or_else(|error| {
        tracing::warn!(%error, "who pays for a line is unknown, so its world alone does");
        None
    });
    for line in &mut plan.lines {
        if let WordSource::Prompt(prompt) = &mut line.words {
            prompt.payer = prompt.payer.or(payer);
        }
    }
}

/// Finds the payer. A side thread, however deeply nested, has the payer of the conversation at its root.
async fn find(conversation: &Conversation, store: &dyn Store) -> PortResult<Option<Uuid>> {
    let mut root = conversation.id;
    let mut parent = conversation.parent_id;
    while let Some(id) = parent {
        root = id;
        parent = store
            .conversation(id)
            .await?
            .and_then(|found| found.parent_id);
    }
    store.payer(root).await
}
