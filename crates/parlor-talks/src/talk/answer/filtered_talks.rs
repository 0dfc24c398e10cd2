//! Remembers the talks whose prompts a content filter rejects whatever people say. Searching them for a line to blame
//! would send the blocked text several more times for every line, which providers count as abuse.

use parlor_model::process::cached::{CachedMap, DataCache};
use parlor_model::{ConversationId, Slug};
use parlor_runtime::WorldRuntime;
use parlor_world::Prompt;
use std::collections::HashSet;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::{Arc, Weak};

/// What a prompt had besides its lines and memories.
struct StandingParts {
    /// Another version of the world, or another model, has another runtime.
    runtime: Weak<WorldRuntime>,
    card_version: u64,
    /// The hashes of the author's note, of each description of somebody, and of each active lorebook entry.
    texts: HashSet<u64>,
}

impl StandingParts {
    /// A fingerprint of the parts of a prompt that stay the same from line to line: the card, lore, personas and
    /// author's note.
    fn of(runtime: &Arc<WorldRuntime>, prompt: &Prompt) -> Self {
        let talk_texts = prompt.chat.iter().flat_map(|chat| {
            chat.personas
                .iter()
                .chain(&chat.company)
                .map(|persona| persona.description.as_str())
                .chain([chat.authors_note.as_str()])
        });
        let texts = prompt
            .lore
            .iter()
            .map(|lore| lore.text.as_str())
            .chain(talk_texts)
            .filter(|text| !text.is_empty())
            .map(|text| BuildHasherDefault::<DefaultHasher>::default().hash_one(text));

        Self {
            runtime: Arc::downgrade(runtime),
            card_version: prompt.speaker.card_version,
            texts: texts.collect(),
        }
    }

    /// True if a `later` prompt has the same runtime and card, and still all of these texts.
    fn are_all_in(&self, later: &Self) -> bool {
        self.runtime.ptr_eq(&later.runtime)
            && self.card_version == later.card_version
            && self.texts.is_subset(&later.texts)
    }
}

/// By talk and speaker, the parts of the prompt that was last searched in vain.
pub(super) struct FilteredTalks(CachedMap<(ConversationId, Slug), StandingParts>);

impl FilteredTalks {
    pub(super) fn new(cache: &DataCache) -> Self {
        Self(cache.new_map())
    }

    pub(super) fn remember(
        &self,
        talk: ConversationId,
        runtime: &Arc<WorldRuntime>,
        prompt: &Prompt,
    ) {
        let parts = Arc::new(StandingParts::of(runtime, prompt));
        let bytes = parts.texts.capacity() * size_of::<u64>();
        self.0
            .slot((talk, prompt.speaker.slug.clone()))
            .set(&parts, bytes);
    }

    /// True if this prompt still has everything that the search could not rule out.
    pub(super) fn is_still_filtered(
        &self,
        talk: ConversationId,
        runtime: &Arc<WorldRuntime>,
        prompt: &Prompt,
    ) -> bool {
        self.0
            .get(&(talk, prompt.speaker.slug.clone()))
            .is_some_and(|searched| searched.are_all_in(&StandingParts::of(runtime, prompt)))
    }

    /// True if the latest search was in vain, and no answer has passed since.
    pub(super) fn contains(&self, talk: ConversationId, speaker: &Slug) -> bool {
        self.0.get(&(talk, speaker.clone())).is_some()
    }

    pub(super) fn forget(&self, talk: ConversationId, prompt: &Prompt) {
        self.0.remove(&(talk, prompt.speaker.slug.clone()));
    }
}
