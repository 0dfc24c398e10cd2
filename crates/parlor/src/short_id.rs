//! Finds conversations by a prefix of their id, as the terminal shows it.

use anyhow::bail;
use parlor_console::render::minute;
use parlor_model::{Conversation, ConversationId};
use parlor_ports::store::{ConversationFilter, Store};

/// How many of the latest conversations are searched for a prefix.
const SEARCHED_MAX: usize = 100_000;
const READ_AT_ONCE: u32 = 1_000;
/// The maximum number of candidates that are listed in an error.
const NAMED_MAX: usize = 5;
/// The shortest prefix: as many characters as the terminal shows.
const CHARS_MIN: usize = 4;

/// Whether the text could be an id or a prefix of one.
pub(crate) fn could_be_id(text: &str) -> bool {
    text.parse::<ConversationId>().is_ok()
        || (text.len() >= CHARS_MIN && text.chars().all(|c| c.is_ascii_hexdigit() || c == '-'))
}

/// The conversation with this id, or the only one whose id has this prefix.
pub(crate) async fn conversation(store: &dyn Store, text: &str) -> anyhow::Result<Conversation> {
    let mut candidates = Vec::new();
    if let Ok(id) = text.parse::<ConversationId>() {
        candidates.extend(store.conversation(id).await?);
        if candidates.is_empty()
            && let Some((_, month)) = store.archived_in(id.0).await?
        {
            bail!(month.archive_notice(format_args!("conversation {id}")));
        }
        if candidates.is_empty() {
            refuse_talk(store, id).await?;
        }
    } else if could_be_id(text) {
        candidates = search_by_prefix(store, text).await?;
    }
    single_match(text, candidates)
}

/// The conversations whose id begins with `prefix`, newest first. Only the latest [`SEARCHED_MAX`] are searched.
async fn search_by_prefix(store: &dyn Store, prefix: &str) -> anyhow::Result<Vec<Conversation>> {
    let mut matches = Vec::new();
    let mut after = None;
    for _ in 0..SEARCHED_MAX / READ_AT_ONCE as usize {
        let page = store
            .conversations(&ConversationFilter::default(), after, READ_AT_ONCE)
            .await?;
        matches.extend(
            page.items
                .into_iter()
                .filter(|conversation| has_prefix(conversation.id, prefix)),
        );
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    Ok(matches)
}

/// Fails if the id is that of a person's chat or room, and says where to find what the commands show of conversations.
async fn refuse_talk(store: &dyn Store, id: ConversationId) -> anyhow::Result<()> {
    if store.talk(id, None).await?.is_some() {
        bail!(
            "{id} is a person's chat or room, and this command reads only conversations among characters. On the page, \
             its members download it from the talk's menu (GET /me/rooms/{id}/export), and open the prompt behind an \
             answer under 'More' at that line (GET /me/rooms/{id}/messages/LINE/prompt)"
        );
    }
    Ok(())
}

pub(crate) fn has_prefix(id: ConversationId, text: &str) -> bool {
    id.to_string().starts_with(&text.to_lowercase())
}

/// The only conversation in `candidates`, which holds the matches for `text`, newest first.
pub(crate) fn single_match(
    text: &str,
    mut candidates: Vec<Conversation>,
) -> anyhow::Result<Conversation> {
    if candidates.len() > 1 {
        let latest: String = candidates
            .iter()
            .take(NAMED_MAX)
            .map(|conversation| {
                let created_at = minute(conversation.created_at);
                let participants = conversation.participants.join(", ");
                format!(
                    "\n  {}  {created_at}  {}: {participants}",
                    conversation.id, conversation.world
                )
            })
            .collect();
        bail!(
            "the ids of {} conversations begin with '{text}': give more characters{latest}",
            candidates.len()
        );
    }
    match candidates.pop() {
        Some(conversation) => Ok(conversation),
        None if could_be_id(text) => bail!("the store has no conversation {text}"),
        None => bail!(
            "'{text}' is not a conversation's id, nor its first {CHARS_MIN} characters or more"
        ),
    }
}
