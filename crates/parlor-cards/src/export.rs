//! Exports cards for other programs: JSON of versions 2 and 3.

use super::lore::{forms, without_decorators};
use super::members::Members;
use super::parsed::ParsedParts;
use super::{Card, TEXTS_V1, Version};
use serde_json::json;

/// List fields that version 2 or 3 requires.
const LISTS: [&str; 3] = ["alternate_greetings", "group_only_greetings", "tags"];
/// Text fields that version 2 requires.
const TEXTS: [&str; 11] = [
    "name",
    "description",
    "personality",
    "scenario",
    "first_mes",
    "mes_example",
    "creator_notes",
    "system_prompt",
    "post_history_instructions",
    "creator",
    "character_version",
];
/// The notice for version 2 readers when the card uses newer features.
const NEWER_VERSION_NOTICE: &str = "This character card is of version 3 of the format. A program that reads version 2 does not show all of it.";

impl Card {
    /// A card of version 3 with these fields, which Parlor has written itself.
    pub fn of_fields(mut data: Members) -> Self {
        add_required_fields(&mut data);
        Self {
            version: Version::V3,
            foreign: None,
            outer: Members::envelope("chara_card_v3", "3.0"),
            parsed: ParsedParts::default(),
            data,
            picture: None,
            warnings: Vec::new(),
        }
    }

    /// The card as version 3 JSON. A version 3 card is returned as it was read; an older one gains the fields that
    /// version 3 requires.
    pub fn to_v3_json(&self) -> String {
        self.v3_with(self.data.clone()).to_json()
    }

    /// The card as version 3 JSON without its inline picture, for callers that store the picture separately.
    pub fn into_v3_without_picture(mut self) -> Members {
        let icon = self.fields().icon().cloned();
        self.parsed = ParsedParts::default();
        let mut data = std::mem::take(&mut self.data);

        if let Some(icon) = icon.filter(|icon| icon.uri.starts_with("data:"))
            && let Some(assets) = data.list("assets")
        {
            let assets: Vec<_> = assets
                .into_iter()
                .map(|raw| match Members::of(raw) {
                    Some(mut asset) if asset.text("uri") == icon.uri => {
                        asset.put("uri", &"ccdefault:");
                        asset.to_raw()
                    }
                    _ => raw.to_owned(),
                })
                .collect();
            data.put("assets", &assets);
        }
        self.v3_with(data)
    }

    /// The outer object of version 3 around this card's `data`.
    fn v3_with(&self, mut data: Members) -> Members {
        if self.version == Version::V3 {
            let mut whole = self.outer.clone();
            whole.put("data", &data);
            return whole;
        }
        add_required_fields(&mut data);
        edit_book(&mut data, |entry| entry.put_missing("use_regex", &false));
        self.enveloped("chara_card_v3", "3.0", &data)
    }

    /// The card as version 2 JSON, for programs that support nothing newer. It keeps all fields, including those of
    /// version 3, but no decorators. The version 1 fields are repeated at the top level for programs that support
    /// only those.
    pub fn to_v2_json(&self) -> String {
        let mut data = self.data.clone();
        add_required_fields(&mut data);
        if self.version == Version::V3 && self.is_more_than_v2() {
            edit_book(&mut data, |entry| {
                let content = entry.text("content");
                entry.put("content", &without_decorators(&content));
            });
            let fields = self.fields();
            let notes = fields.creator_notes.trim();
            let notes =
                [notes, NEWER_VERSION_NOTICE].join(if notes.is_empty() { "" } else { "\n\n" });
            data.put("creator_notes", &notes);
        }

        let mut card = self.enveloped("chara_card_v2", "2.0", &data);
        for key in std::iter::once("name").chain(TEXTS_V1) {
            card.put_missing(key, &data.text(key));
        }
        card.to_json()
    }

    fn enveloped(&self, spec: &str, version: &str, data: &Members) -> Members {
        let mut outer = Members::envelope(spec, version);
        outer.put("data", data);
        outer.adopt(&self.outer);
        outer
    }

    /// True if the card has content that a version 2 reader would miss.
    fn is_more_than_v2(&self) -> bool {
        let fields = self.fields();
        fields.nickname.is_some()
            || !fields.group_only_greetings.is_empty()
            || self.data.has("creator_notes_multilingual")
            || fields.assets.iter().any(|asset| asset.uri != "ccdefault:")
            || self.book().is_some_and(|book| book.has_decorators())
    }
}

/// Adds the fields that the format requires and the card lacks.
fn add_required_fields(data: &mut Members) {
    for key in TEXTS {
        data.put_missing(key, &"");
    }
    for key in LISTS {
        data.put_missing(key, &json!([]));
    }
    data.put_missing("extensions", &json!({}));
}

/// Edits each entry of the lorebook, if there is one, and adds what the format requires of it.
fn edit_book(data: &mut Members, edit: impl Fn(&mut Members)) {
    let Some(mut book) = data.object("character_book") else {
        return;
    };
    // A book may be most of the card, so each copy of it is freed as soon as possible.
    data.put("character_book", &());

    let mut entries = Vec::new();
    for mut entry in forms::entries(&book) {
        entry.put_missing("extensions", &json!({}));
        edit(&mut entry);
        entries.push(entry.to_raw());
    }
    book.put("entries", &entries);
    drop(entries);
    book.put_missing("extensions", &json!({}));
    data.put("character_book", &book);
}
