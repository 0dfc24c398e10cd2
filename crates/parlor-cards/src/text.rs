//! A card's own text, as its author edits it. Macros are not expanded, and only what differs is written back.

use super::limits::{GREETINGS_MAX, LORE_ENTRIES_MAX, TAGS_MAX, TEXT_BYTES_MAX};
use super::lore::entry_text::LoreEntryText;
use super::lore::forms;
use super::{Card, CardError, Members};
use serde_json::json;

/// The parts of a card that an editor shows, except for the name.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct CardText {
    pub nickname: String,
    pub description: String,
    pub personality: String,
    pub scenario: String,
    pub examples: String,
    pub instructions: String,
    pub closing_instructions: String,
    pub creator_notes: String,
    pub greeting: String,
    pub alternate_greetings: Vec<String>,
    pub group_greetings: Vec<String>,
    /// `None` leaves them as they are.
    pub tags: Option<Vec<String>>,
    /// The text of the note that stands among the latest lines. `None` leaves it as it is.
    pub note: Option<String>,
    /// `None` leaves it as it is.
    pub creator: Option<String>,
    /// What everybody may know of the character. `None` leaves it as it is.
    pub about: Option<String>,
    /// The entries that are used. Those beyond the limit stay in the card.
    pub lore: Vec<LoreEntryText>,
}

impl CardText {
    /// Each text, with its key in a card and its name in an editor.
    fn texts(&self) -> [(&'static str, &'static str, &String); 9] {
        [
            ("nickname", "nickname", &self.nickname),
            ("description", "description", &self.description),
            ("personality", "personality", &self.personality),
            ("scenario", "scenario", &self.scenario),
            ("mes_example", "example dialogue", &self.examples),
            ("system_prompt", "system prompt", &self.instructions),
            (
                "post_history_instructions",
                "post-history instructions",
                &self.closing_instructions,
            ),
            ("creator_notes", "creator's notes", &self.creator_notes),
            ("first_mes", "greeting", &self.greeting),
        ]
    }

    fn lists(&self) -> [(&'static str, &Vec<String>); 2] {
        [
            ("alternate_greetings", &self.alternate_greetings),
            ("group_only_greetings", &self.group_greetings),
        ]
    }
}

impl Card {
    /// The card's tags. Some programs write several into one string, with commas.
    pub fn tags(&self) -> Vec<String> {
        let written = self.data.text_or_texts("tags", TAGS_MAX);
        written
            .iter()
            .flat_map(|tags| tags.split(','))
            .map(str::trim)
            .filter(|tag| !tag.is_empty())
            .take(TAGS_MAX)
            .map(str::to_owned)
            .collect()
    }

    pub fn text(&self) -> CardText {
        let data = &self.data;
        let book = data.object("character_book").unwrap_or_default();
        let entries = forms::entries(&book).take(LORE_ENTRIES_MAX);
        CardText {
            nickname: data.text("nickname"),
            description: data.text("description"),
            personality: data.text("personality"),
            scenario: data.text("scenario"),
            examples: data.text("mes_example"),
            instructions: data.text("system_prompt"),
            closing_instructions: data.text("post_history_instructions"),
            creator_notes: data.text("creator_notes"),
            greeting: data.text("first_mes"),
            alternate_greetings: data.texts("alternate_greetings", usize::MAX),
            group_greetings: data.texts("group_only_greetings", usize::MAX),
            tags: Some(self.tags()),
            note: Some(self.note_members().text("prompt")),
            creator: Some(self.creator()),
            about: Some(self.parlor_extension().about),
            lore: entries.map(LoreEntryText::of).collect(),
        }
    }

    /// A copy of the card with this text. A field whose text is the same stays as it is, byte for byte.
    ///
    /// # Errors
    /// [`CardError`] if a changed part exceeds a limit, or the settings of a lore entry can't be read.
    pub fn with_text(&self, text: &CardText) -> Result<Self, CardError> {
        let before = self.text();
        let mut card = self.clone();
        if *text == before {
            return Ok(card);
        }

        card.put_changed_fields(text, &before)?;
        card.put_changed_optional_fields(text, &before)?;

        let keeps_lore = text.lore.len() == before.lore.len()
            && text
                .lore
                .iter()
                .zip(&before.lore)
                .all(|(new, old)| new.leaves_unchanged(old));
        if !keeps_lore {
            card.put_lore(&text.lore)?;
        }
        // Reading the card again checks its limits and renews its parsed parts.
        Self::from_json(card.to_v3_json().as_bytes()).map(|read| read.with_picture(card.picture))
    }

    /// Writes the texts and the lists of greetings that differ from those `before`.
    fn put_changed_fields(&mut self, text: &CardText, before: &CardText) -> Result<(), CardError> {
        for ((key, label, new), (_, _, old)) in text.texts().into_iter().zip(before.texts()) {
            if new != old {
                check_length(label, new)?;
                self.data.put(key, new);
            }
        }
        for ((key, new), (_, old)) in text.lists().into_iter().zip(before.lists()) {
            if new != old {
                check_count("greetings", new.len(), GREETINGS_MAX)?;
                self.data.put(key, new);
            }
        }
        Ok(())
    }

    /// Writes the note, creator, introduction and tags, each only if it is given and differs from the one `before`.
    fn put_changed_optional_fields(
        &mut self,
        text: &CardText,
        before: &CardText,
    ) -> Result<(), CardError> {
        if text.note != before.note
            && let Some(note) = &text.note
        {
            check_length("character's note", note)?;
            self.put_note(note);
        }
        if text.creator != before.creator
            && let Some(creator) = &text.creator
        {
            check_length("creator", creator)?;
            self.data.put("creator", creator);
        }
        if text.about != before.about
            && let Some(about) = &text.about
        {
            check_length("public introduction", about)?;
            self.edit_parlor_extension(|own| own.put("about", about));
        }
        if text.tags != before.tags
            && let Some(tags) = &text.tags
        {
            check_count("tags", tags.len(), TAGS_MAX)?;
            self.data.put("tags", tags);
        }
        Ok(())
    }

    /// Replaces the lorebook's entries by `lore`. Entries beyond the limit, which an editor is not shown, are kept.
    fn put_lore(&mut self, lore: &[LoreEntryText]) -> Result<(), CardError> {
        check_count("lorebook entries", lore.len(), LORE_ENTRIES_MAX)?;
        let mut entries: Vec<_> = lore
            .iter()
            .map(|entry| Ok(entry.to_members()?.to_raw()))
            .collect::<Result<_, CardError>>()?;
        let mut book = self.data.object("character_book").unwrap_or_default();
        entries.extend(
            forms::entries(&book)
                .skip(LORE_ENTRIES_MAX)
                .map(|unused| unused.to_raw()),
        );
        book.put("entries", &entries);
        super::lore::check_keys(&book)?;

        // An entry with SillyTavern's settings would switch recursion on for those that were there before.
        if self
            .book()
            .is_some_and(|old| !old.is_recursive && !old.entries.is_empty())
        {
            book.put_missing("recursive_scanning", &false);
        }
        book.put_missing("extensions", &json!({}));
        self.data.put("character_book", &book);
        Ok(())
    }

    fn note_members(&self) -> Members {
        self.data
            .object("extensions")
            .and_then(|extensions| extensions.object("depth_prompt"))
            .unwrap_or_default()
    }

    /// Keeps the note's depth and role.
    fn put_note(&mut self, text: &str) {
        let mut note = self.note_members();
        note.put("prompt", &text);
        let mut extensions = self.data.object("extensions").unwrap_or_default();
        extensions.put("depth_prompt", &note);
        self.data.put("extensions", &extensions);
    }
}

fn check_length(label: &'static str, text: &str) -> Result<(), CardError> {
    if text.len() > TEXT_BYTES_MAX {
        return Err(CardError::TextTooLong {
            label,
            bytes_max: TEXT_BYTES_MAX,
        });
    }
    Ok(())
}

fn check_count(what: &'static str, count: usize, max: usize) -> Result<(), CardError> {
    if count > max {
        return Err(CardError::TooMany { what, max });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARD: &str = r#"{"spec":"chara_card_v3","spec_version":"3.0","data":{"name":"Orla","odd":1.10,"description":"Caf\u00e9\r\n{{user}}","character_book":{"scan_depth":3,"entries":[{"keys":"gull, tern","content":"Birds.","comment":"Birds","extensions":{"sticky":2}},{"keys":["lamp"],"content":"Lit.","id":12345678901234567890123}]}}}"#;

    fn card() -> Card {
        Card::from_json(CARD.as_bytes()).unwrap()
    }

    #[test]
    fn a_change_leaves_every_other_field_as_it_was_written() {
        let mut text = card().text();
        assert_eq!(text.description, "Café\r\n{{user}}");
        assert_eq!(card().with_text(&text).unwrap().to_v3_json(), CARD);

        text.scenario = "A storm.".to_owned();
        let expected = CARD.replace("]}}}", r#"]},"scenario":"A storm."}}"#);
        assert_eq!(card().with_text(&text).unwrap().to_v3_json(), expected);
    }

    #[test]
    fn a_lore_entry_keeps_its_settings_when_it_is_moved_or_changed() {
        let mut text = card().text();
        assert_eq!(text.lore[0].keys, ["gull", "tern"]);
        text.lore.swap(0, 1);
        text.lore[1].name = "Seabirds".to_owned();
        text.lore[1].is_enabled = false;

        let json = card().with_text(&text).unwrap().to_v3_json();
        let entries = r#"{"scan_depth":3,"entries":[{"keys":["lamp"],"content":"Lit.","id":12345678901234567890123},{"keys":"gull, tern","content":"Birds.","comment":"Seabirds","extensions":{"sticky":2},"enabled":false}]"#;
        assert!(json.contains(entries), "{json}");
    }

    #[test]
    fn an_edited_note_keeps_its_depth_and_parts_that_are_left_out_stay() {
        let json = json!({ "name": "Bo", "creator": "Ann", "tags": ["sea"], "extensions": { "depth_prompt": { "prompt": "Calm.", "depth": 1 } } });
        let card = Card::from_json(json.to_string().as_bytes()).unwrap();
        let text = CardText {
            note: Some("Angry.".to_owned()),
            ..CardText::default()
        };

        let edited = card.with_text(&text).unwrap();
        let note = edited.fields().depth_prompt.clone().unwrap();
        assert_eq!((note.text.as_str(), note.depth), ("Angry.", 1));
        assert_eq!(
            (edited.creator(), edited.tags()),
            (card.creator(), card.tags())
        );
    }

    #[test]
    fn more_greetings_than_are_used_are_refused() {
        let text = CardText {
            alternate_greetings: vec!["Hello.".to_owned(); GREETINGS_MAX + 1],
            ..card().text()
        };
        let refusal = card().with_text(&text).unwrap_err().to_string();
        assert_eq!(
            refusal,
            "a card can have at most 500 greetings: remove some"
        );
    }

    #[test]
    fn entries_beyond_the_limit_are_not_shown_and_survive_an_edit() {
        let mut entries = vec![json!({}); LORE_ENTRIES_MAX];
        entries.push(json!({ "content": "The last one." }));
        let card = json!({ "name": "Bo", "character_book": { "entries": entries } });
        let card = Card::from_json(card.to_string().as_bytes()).unwrap();

        let mut text = card.text();
        assert_eq!(text.lore.len(), LORE_ENTRIES_MAX);
        text.lore.clear();
        assert_eq!(
            card.with_text(&text).unwrap().text().lore[0].content,
            "The last one."
        );
    }
}
