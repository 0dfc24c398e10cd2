//! What a person has chosen for their other chats: which are kept apart, and who they were in each.

use super::search::MemorySearch;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::talks::talk::TalkOptions;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{AccountId, ConversationId, Name};
use parlor_ports::PortResult;
use parlor_ports::store::PersonMemoryStore;
use uuid::Uuid;

/// The options of a person's chats with one character.
#[derive(Default)]
pub(crate) struct OtherChats {
    by_chat: HashMap<ConversationId, TalkOptions>,
    /// The name of their account. It is read only if they play a persona in the current talk.
    own_name: Option<String>,
}

impl OtherChats {
    /// Reads the options of the person's chats with the character. Empty if the search doesn't cover chats.
    pub(crate) async fn load(
        store: &dyn PersonMemoryStore,
        search: &MemorySearch,
    ) -> PortResult<Self> {
        if !search.searches_chats() {
            return Ok(Self::default());
        }
        let Some(acquaintance) = search.acquaintance() else {
            return Ok(Self::default());
        };

        // The account's own name is needed only while the person plays a persona.
        let account = match search.persona() {
            Some(_) => store.account(AccountId(acquaintance.owner)).await?,
            None => None,
        };
        Ok(Self {
            by_chat: store
                .chat_options(&acquaintance)
                .await?
                .into_iter()
                .collect(),
            own_name: account.and_then(|account| account.chosen_name()),
        })
    }

    pub(crate) fn is_separate(&self, chat: ConversationId) -> bool {
        self.by_chat
            .get(&chat)
            .is_some_and(|options| options.is_separate)
    }

    pub(crate) fn have_personas(&self) -> bool {
        self.by_chat
            .values()
            .filter(|options| !options.is_separate)
            .any(|options| options.persona.is_some() || !options.earlier_personas.is_empty())
    }

    /// The id of the persona that they had in a chat at that time, if they had one, and their name then.
    pub(crate) fn persona_at(
        &self,
        chat: ConversationId,
        time: DateTime<Utc>,
    ) -> (Option<Uuid>, Name) {
        let options = self.by_chat.get(&chat);
        if let Some(earlier) = options.and_then(|options| options.earlier_personas.persona_at(time))
        {
            return (earlier.id, earlier.name.clone());
        }
        match options.and_then(|options| options.persona.as_ref()) {
            Some(persona) => (Some(persona.id), persona.name.as_str().into()),
            None => (None, self.own_name.as_deref().unwrap_or(NAMELESS).into()),
        }
    }
}
