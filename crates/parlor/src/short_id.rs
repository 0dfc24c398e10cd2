//! Conversations by the beginning of their id, as the terminal shows it.

use anyhow::bail;
use parlor_model::{Conversation, ConversationId};
use parlor_ports::store::{ConversationFilter, Store};

/// The latest conversations among which a beginning is looked for.
const SEARCHED_MAX: usize = 100_000;
const READ_AT_ONCE: u32 = 1_000;
/// Candidates that are named.
const NAMED_MAX: usize = 5;
/// Characters that the terminal shows.
const CHARS_MIN: usize = 4;

/// True for what could be an id or its beginning.
pub(crate) fn could_be(text: &str) -> bool {
    text.parse::<ConversationId>().is_ok()
        || (text.len() >= CHARS_MIN && text.chars().all(|c| c.is_ascii_hexdigit() || c == '-'))
}

/// The conversation with this id, or the only one whose id begins so.
///
/// # Errors
/// There is none, or there are several; the store is away.
pub(crate) async fn conversation(store: &dyn Store, text: &str) -> anyhow::Result<Conversation> {
    let mut found = Vec::new();
    if let Ok(id) = text.parse() {
        found.extend(store.conversation(id).await?);
    } else if could_be(text) {
        let mut after = None;
        for _ in 0..SEARCHED_MAX / READ_AT_ONCE as usize {
            let page = store
                .conversations(&ConversationFilter::default(), after, READ_AT_ONCE)
                .await?;
            found.extend(page.items.into_iter().filter(|one| begins(one.id, text)));
            after = page.next;
            if after.is_none() {
                break;
            }
        }
    }
    only(text, found)
}

/// True where an id begins with this.
pub(crate) fn begins(id: ConversationId, text: &str) -> bool {
    id.to_string().starts_with(&text.to_lowercase())
}

/// The one of those that were found for `text`, newest first.
///
/// # Errors
/// There is none, or there are several.
pub(crate) fn only(text: &str, mut found: Vec<Conversation>) -> anyhow::Result<Conversation> {
    if found.len() > 1 {
        let line = |one: &Conversation| {
            let at = one.created_at.format("%Y-%m-%d %H:%M");
            format!(
                "\n  {}  {at}  {}: {}",
                one.id,
                one.world,
                one.participants.join(", ")
            )
        };
        let latest: String = found.iter().take(NAMED_MAX).map(line).collect();
        bail!(
            "the ids of {} conversations begin with '{text}': give more of one{latest}",
            found.len()
        );
    }
    match found.pop() {
        Some(one) => Ok(one),
        None if could_be(text) => bail!("the store has no conversation {text}"),
        None => bail!(
            "'{text}' is not a conversation's id, nor its first {CHARS_MIN} characters or more"
        ),
    }
}
