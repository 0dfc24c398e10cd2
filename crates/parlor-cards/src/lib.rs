//! Character cards: their fields, their lorebook, and their JSON in versions 1, 2 and 3. Version 3 is written and
//! stored. `parlor-import` reads the files that cards come in (PNG, CHARX, other programs' formats).
//!
//! A card is untrusted input. Everything here works on bytes in memory, within the limits of [`limits`], and uses
//! neither the network nor the disk nor a clock.
//!
//! A card's content is preserved byte for byte ([`Members`]), so that fields which Parlor does not know survive an
//! export. The fields that it does know are parsed into [`CardFields`].

mod blurb;
mod error;
mod export;
mod extension;
mod fields;
pub mod limits;
pub mod lore;
mod macros;
mod members;
mod notes;
mod packed_assets;
mod parsed;
mod picture;
pub mod png;
mod search;
mod sides;
mod text;
mod words;

pub use error::CardError;
pub use extension::{ParlorExtension, Style, TRAITS, Visibility};
pub use fields::{Asset, CardFields, DepthPrompt};
pub use lore::entry_options::LoreEntryOptions;
pub use lore::entry_text::LoreEntryText;
pub use lore::file::Lorebook;
pub use macros::{MacroAllowance, MacroNames, MacroValues, SharedMacros, with_names};
pub use members::Members;
pub use picture::{Media, Picture};
pub use png::{BASE64, into_png, plain_picture};
pub use search::{SearchWord, search_key};
pub use text::CardText;

use parlor_model::files::json_extent::JsonExtent;
use parlor_model::text::name::{NAME_CHARS_MAX, Slug};
use parsed::ParsedParts;
use std::sync::Arc;

/// The text fields of version 1 of the format, except the name.
pub const TEXTS_V1: [&str; 5] = [
    "description",
    "personality",
    "scenario",
    "first_mes",
    "mes_example",
];

/// Version of the format that a card was written in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Version {
    /// Six fields, without an envelope.
    V1 = 1,
    /// `chara_card_v2`.
    V2 = 2,
    /// `chara_card_v3`, or something newer.
    V3 = 3,
}

#[derive(Debug, Clone)]
pub struct Card {
    version: Version,
    /// What the file was, if it was not a card.
    foreign: Option<&'static str>,
    /// The outer object without `data`; empty for version 1.
    outer: Members,
    /// The fields of the character, as they were read.
    data: Members,
    parsed: ParsedParts,
    picture: Option<Arc<Picture>>,
    warnings: Vec<String>,
}

/// Two cards are equal if their content is identical byte for byte and they have the same picture.
impl PartialEq for Card {
    fn eq(&self, other: &Self) -> bool {
        self.version == other.version
            && self.outer == other.outer
            && self.data == other.data
            && self.picture == other.picture
    }
}

impl Card {
    /// Reads a card from JSON as Parlor writes it: one object, in UTF-8.
    ///
    /// # Errors
    /// [`CardError`] if it is not a card's JSON, is too large, is nested too deeply, or has no name.
    pub fn from_json(json: &[u8]) -> Result<Self, CardError> {
        limits::check("the card's JSON", json.len(), limits::JSON_BYTES_MAX)?;
        let text = str::from_utf8(json).map_err(|error| CardError::Json(error.to_string()))?;
        // A card that is in a store must stay readable, however many entries it has.
        let extent = JsonExtent {
            depth_max: limits::JSON_DEPTH_MAX,
            items_max: usize::MAX,
            values_max: usize::MAX,
        };
        let mut objects: Vec<_> = Members::parse_within(text, extent)?.collect();
        match objects.len() {
            0 => Err(CardError::Unknown),
            1 => Self::from_trusted(objects.remove(0)),
            count => Err(CardError::Several(count)),
        }
    }

    /// Reads a card that Parlor has checked and stored, in one pass. It has no warnings, and its picture stays in the store.
    ///
    /// # Errors
    /// As for [`Self::from_json`].
    pub fn from_stored(json: &str) -> Result<Self, CardError> {
        let Some((outer, mut data)) = Members::with_data_apart(json) else {
            return Self::from_json(json.as_bytes());
        };
        complete_from_outside(&mut data, &outer);
        // Anything but a valid card of version 3 takes the full path, which also reports the errors.
        if outer.text("spec") != "chara_card_v3" || display_name(&data.text("name")).is_empty() {
            return Self::from_json(json.as_bytes());
        }

        Ok(Self {
            version: Version::V3,
            foreign: None,
            outer,
            data,
            parsed: ParsedParts::default(),
            picture: None,
            warnings: Vec::new(),
        })
    }

    /// The card that an object of version 1, 2 or 3 describes. It must have a name.
    pub fn from_members(outer: Members) -> Result<Self, CardError> {
        check_book_of(outer.object("data").as_ref().unwrap_or(&outer))?;
        Self::from_trusted(outer)
    }

    /// Like [`Self::from_members`], but without checking how many keys the lorebook lists.
    fn from_trusted(mut outer: Members) -> Result<Self, CardError> {
        let Some(mut data) = outer.take_object("data") else {
            return Self::new(Version::V1, Members::default(), outer, Vec::new());
        };

        complete_from_outside(&mut data, &outer);
        let spec = outer.text("spec");
        let is_v3_or_newer = spec.starts_with("chara_card_v") && spec != "chara_card_v2";
        let version = if is_v3_or_newer {
            Version::V3
        } else {
            Version::V2
        };
        let mut warnings = Vec::new();

        if version == Version::V3
            && (spec != "chara_card_v3" || outer.text("spec_version") != "3.0")
        {
            warnings.push(
                "the card is of a newer version of the format; what is new in it is kept, but not used"
                    .to_owned(),
            );
        }
        Self::new(version, outer, data, warnings)
    }

    /// A card with fields that were taken from another program's file. `what` names that file ("a character of
    /// Agnai"); `warnings` say what was left out.
    pub fn from_foreign(
        what: &'static str,
        data: Members,
        warnings: Vec<String>,
    ) -> Result<Self, CardError> {
        check_book_of(&data)?;
        let mut card = Self::new(Version::V1, Members::default(), data, warnings)?;
        card.foreign = Some(what);
        Ok(card)
    }

    /// Makes a card of its parsed JSON, and adds to `warnings` what can't be used. Fails if it has no name.
    fn new(
        version: Version,
        outer: Members,
        data: Members,
        warnings: Vec<String>,
    ) -> Result<Self, CardError> {
        if display_name(&data.text("name")).is_empty() {
            return Err(CardError::NoName);
        }

        let mut card = Self {
            version,
            foreign: None,
            outer,
            data,
            parsed: ParsedParts::default(),
            picture: None,
            warnings,
        };
        let mut part_warnings = Vec::from_iter(card.fields().warning_of_remote_assets());
        // The book is compiled here only for its warnings.
        if card.has_book() {
            card.read_book(&mut part_warnings);
        }
        card.warnings.append(&mut part_warnings);

        card.take_inline_picture();
        card.warn_of_texts();
        Ok(card)
    }

    /// What the file was, if it was not a card: "a character of Agnai".
    pub fn foreign(&self) -> Option<&'static str> {
        self.foreign
    }

    /// An estimate of the memory that a character with this card takes, in bytes.
    pub fn memory_bytes(&self) -> usize {
        let book = self.book().map_or(0, |book| book.overhead_bytes());
        let picture = self
            .picture
            .as_ref()
            .map_or(0, |picture| picture.bytes().len());
        self.outer.memory_bytes() + self.data.memory_bytes() + book + picture
    }

    /// True if both describe their character in the same words. The envelope, where programs note the time of an export, and
    /// the picture are not compared.
    pub fn has_content_of(&self, other: &Self) -> bool {
        // A CHARX lists its picture among the assets.
        self.data.is_like(&other.data, "assets")
    }

    pub fn version(&self) -> Version {
        self.version
    }

    /// Warnings for the person importing the card, one sentence for each thing dropped or unused.
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    pub fn warn(&mut self, warning: String) {
        self.warnings.push(warning);
    }

    /// The character's picture, with any embedded card removed.
    pub fn picture(&self) -> Option<&Arc<Picture>> {
        self.picture.as_ref()
    }

    #[must_use]
    pub fn with_picture(mut self, picture: Option<Arc<Picture>>) -> Self {
        self.picture = picture;
        self
    }

    /// The display name: the card's name without characters reserved for templates, truncated to the length that a
    /// world allows.
    pub fn name(&self) -> String {
        display_name(&self.data.text("name"))
    }

    /// What replaces the name as the value of `{{char}}`. It is no longer than a name in a world.
    pub fn nickname(&self) -> Option<String> {
        nickname_in(&self.data)
    }

    /// The character's slug, unless it is already taken (`Zoë Quince` → `zoe-quince`).
    pub fn slug(&self) -> Slug {
        Slug::candidates(&self.name())
            .next()
            .expect("every name has some")
    }

    /// A copy of the card with this display name. Its texts still call the character by the old name.
    #[must_use]
    pub fn renamed_to(&self, name: &str) -> Self {
        let mut card = self.clone();
        if card.name() == name {
            return card;
        }
        if self.nickname().is_none() {
            card.data.put("nickname", &self.name());
        }
        card.data.put("name", &name);
        card
    }

    #[must_use]
    pub fn with_greeting(&self, greeting: &str) -> Self {
        let mut card = self.clone();
        card.data.put("first_mes", &greeting);
        card
    }
}

fn nickname_in(data: &Members) -> Option<String> {
    Some(display_name(&data.text("nickname"))).filter(|name| !name.is_empty())
}

fn check_book_of(data: &Members) -> Result<(), CardError> {
    lore::check_keys(&data.object("character_book").unwrap_or_default())
}

/// Fills fields missing from `data` from the top level: some programs write only one or the other.
fn complete_from_outside(data: &mut Members, outer: &Members) {
    if data.text("name").trim().is_empty() && !outer.text("name").trim().is_empty() {
        data.put_from("name", outer, "name");
    }
    for key in TEXTS_V1 {
        if !data.has(key) {
            data.put_from(key, outer, key);
        }
    }
}

fn display_name(name: &str) -> String {
    let clean: String = parlor_model::text::without_invisible(name)
        .chars()
        .map(|c| match c {
            '{' => '(',
            '}' => ')',
            c if c.is_control() => ' ',
            c => c,
        })
        .collect();
    let short: String = clean.trim().chars().take(NAME_CHARS_MAX).collect();
    short.trim_end().to_owned()
}
