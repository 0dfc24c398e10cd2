//! What is derived from a card's members. Each part is made when it is needed and stays in a cache, because it can
//! take many times the card's size, and most cards of a large collection are only ever listed.

use super::lore::Book;
use super::{Card, CardFields, MacroAllowance, MacroValues, Members, blurb};
use parlor_model::process::cached::{Cached, DataCache};
use parlor_model::process::dice::Dice;
use std::sync::Arc;
use uuid::Uuid;

/// The members that a character's talks, lists and searches read, besides the note among the extensions.
const USED_MEMBERS: [&str; 15] = [
    "name",
    "nickname",
    "description",
    "personality",
    "scenario",
    "first_mes",
    "alternate_greetings",
    "group_only_greetings",
    "mes_example",
    "system_prompt",
    "post_history_instructions",
    "character_book",
    "creator_notes",
    "creator",
    "tags",
];

#[derive(Debug, Clone)]
pub(super) struct ParsedParts {
    fields: Cached<CardFields>,
    book: Cached<Book>,
    persona: Cached<String>,
    blurb: Cached<String>,
}

impl Default for ParsedParts {
    /// A card has a cache of its own until a server takes it in.
    fn default() -> Self {
        let cache = DataCache::default();
        Self {
            fields: cache.new_slot(),
            book: cache.new_slot(),
            persona: cache.new_slot(),
            blurb: cache.new_slot(),
        }
    }
}

impl Card {
    /// Keeps what is derived from the card in a server's cache from now on.
    pub fn use_cache(&self, cache: &DataCache) {
        self.parsed.fields.move_to(cache);
        self.parsed.book.move_to(cache);
        self.parsed.persona.move_to(cache);
        self.parsed.blurb.move_to(cache);
    }

    pub fn fields(&self) -> Arc<CardFields> {
        self.parsed.fields.get_or_insert_with(|| {
            let fields = CardFields::read(&self.data);
            let bytes = fields.memory_bytes();
            (fields, bytes)
        })
    }

    /// True if the card has a lorebook. Asking doesn't compile it.
    pub fn has_book(&self) -> bool {
        self.data.has_object("character_book")
    }

    /// The lore that the character recalls when the conversation touches on it.
    pub fn book(&self) -> Option<Arc<Book>> {
        self.has_book().then(|| {
            self.parsed.book.get_or_insert_with(|| {
                let book = self.read_book(&mut Vec::new());
                let bytes = book.text_bytes() + book.overhead_bytes();
                (book, bytes)
            })
        })
    }

    /// Compiles the lorebook without keeping it.
    pub(super) fn read_book(&self, warnings: &mut Vec<String>) -> Book {
        let members = self.data.object("character_book").unwrap_or_default();
        Book::read(&members, warnings)
    }

    /// The start of the creator's notes, as plain words.
    pub fn blurb(&self) -> String {
        cached_text(&self.parsed.blurb, || {
            blurb::blurb(&self.data.text("creator_notes"), &self.name())
        })
    }

    /// A short description of the character, for people and for dialects that do not use cards.
    pub fn persona(&self) -> String {
        cached_text(&self.parsed.persona, || {
            let macros = self.macros_for_nobody();
            let parts = [self.description(&macros), self.personality(&macros)];
            parts.into_iter().flatten().collect::<Vec<_>>().join("\n\n")
        })
    }

    /// The values of macros outside any talk.
    pub(super) fn macros_for_nobody(&self) -> MacroValues {
        let dice = Dice::new(0, Uuid::nil());
        let nickname = self.nickname();
        MacroValues {
            character_name: nickname.unwrap_or_else(|| self.name()),
            other: "the other".to_owned(),
            persona: String::new(),
            group: String::new(),
            dice,
            lasting: dice,
            at: None,
            shared: None,
            allowance: self.macro_allowance(),
        }
    }

    /// A fresh allowance for the card's texts in one prompt, or for all its greetings.
    pub fn macro_allowance(&self) -> MacroAllowance {
        let sizes = USED_MEMBERS.iter().map(|key| self.data.written_bytes(key));
        MacroAllowance::of(sizes.sum())
    }

    /// The texts that make up the character, with its lorebook and the name of the one that it links to. They stay the same
    /// when another program saves the card again, which adds empty members and may change the endings of lines.
    pub fn essence(&self) -> Vec<String> {
        let fields = self.fields();
        let extensions = self.data.object("extensions").unwrap_or_default();
        let book = self.data.object("character_book").unwrap_or_default();

        [&fields.name, &extensions.text("world"), &book.to_json()]
            .into_iter()
            .chain(&fields.nickname)
            .map(String::as_str)
            .chain(fields.spoken_texts())
            .map(|text| text.replace('\r', ""))
            .collect()
    }

    /// The card with only the members that a character in a cast reads, so that it takes no more memory than their text. It
    /// is no longer fit for an export.
    #[must_use]
    pub fn without_unused_members(mut self) -> Self {
        let mut data = self.data.take_only(&USED_MEMBERS);
        if let Some(mut extensions) = self.data.object("extensions") {
            data.put("extensions", &extensions.take_only(&["depth_prompt"]));
        }
        Self {
            outer: Members::default(),
            data,
            parsed: ParsedParts::default(),
            ..self
        }
    }
}

fn cached_text(cached: &Cached<String>, make: impl FnOnce() -> String) -> String {
    let text = cached.get_or_insert_with(|| {
        let text = make();
        let bytes = text.capacity();
        (text, bytes)
    });
    String::clone(&text)
}
