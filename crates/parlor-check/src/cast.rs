//! Checks the characters: names, slugs, dialects.

use super::context::CheckContext;
use super::findings::Diagnosis;
use super::slugs;
use parlor_cards::Card;
use parlor_model::text::name::{NAME_CHARS_MAX, Slug};
use parlor_model::text::spelling::{list, shorten};
use parlor_world::file::{CharacterTable, DEFAULT_DIALECT};
use parlor_world::{Character, Style};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The characters that passed the check.
pub(super) struct CheckedCast {
    pub(super) characters: Vec<Character>,
    /// False if a character could not be read, in which case an unknown name may be theirs.
    pub(super) is_complete: bool,
    /// Maps each slug to the index of its character's table in the file.
    slugs: HashMap<Slug, usize>,
}

impl CheckedCast {
    pub(super) fn has(&self, slug: &str) -> bool {
        self.slugs.contains_key(slug)
    }

    /// The characters' slugs, in the file's order.
    pub(super) fn slugs(&self) -> impl Iterator<Item = &str> + Clone {
        self.characters.iter().map(|who| who.slug.as_str())
    }
}

/// Checks the cast. A faulty character is left out if the later checks could not work with it. `dialect` is that of the
/// characters who name none.
pub(super) fn check(
    context: &CheckContext<'_>,
    tables: &[CharacterTable],
    dialect: Option<&str>,
) -> CheckedCast {
    let mut names = HashSet::with_capacity(tables.len());
    let mut cast = CheckedCast {
        characters: Vec::with_capacity(tables.len()),
        is_complete: !tables.is_empty(),
        slugs: HashMap::with_capacity(tables.len()),
    };

    let names_and_slugs = tables
        .iter()
        .map(|table| (table.name.as_str(), table.slug.as_deref()));
    let derived_slugs = slugs::derive(names_and_slugs);
    for ((index, table), derived_slug) in tables.iter().enumerate().zip(derived_slugs) {
        let entry = CastEntry {
            context,
            index,
            table,
            world_dialect: dialect,
        };
        let name_and_slug = (table.name.as_str(), table.slug.as_deref());
        let Some(slug) = checked_slug(context, "a character", name_and_slug, derived_slug, |key| {
            entry.at(key)
        }) else {
            cast.is_complete = false;
            continue;
        };

        if !names.insert(&table.name) {
            let message = format!("there are two characters '{}'", shorten(&table.name));
            context.report_with_help(&entry.at("name"), message, "give one of them another name");
            continue;
        }
        if let Some(other_index) = cast.slugs.get(&slug) {
            let other_name = tables.get(*other_index).map_or("", |table| &table.name);
            context.report_lazily(&entry.at("slug"), || {
                entry.slug_conflict(&slug, other_name, |slug| !cast.slugs.contains_key(slug))
            });
            continue;
        }

        cast.slugs.insert(slug.clone(), index);
        let dialect = entry.dialect();
        context.check_model(table.model.as_deref(), &entry.at("model"));
        let card = entry.with_lorebooks(entry.with_greeting(entry.card()));
        cast.characters.push(entry.character(slug, dialect, card));
    }
    cast
}

/// Checks the name of a character or place (`what`) and returns its slug: the written one, or else `derived`. `at`
/// gives the pointer to a key of its table.
pub(super) fn checked_slug(
    context: &CheckContext<'_>,
    what: &str,
    (name, slug): (&str, Option<&str>),
    derived: Option<Slug>,
    at: impl Fn(&str) -> String,
) -> Option<Slug> {
    if name.is_empty() {
        return None; // the schema has reported it
    }
    if let Some(problem) = name_problem(name) {
        context.report(&at("name"), format!("{what}'s name {problem}"));
        return None;
    }
    let Some(slug) = slug else {
        return derived;
    };
    valid_slug(context, slug, &at("slug"))
}

/// A slug as it is written in the file; an invalid one is reported.
pub(super) fn valid_slug(context: &CheckContext<'_>, text: &str, at: &str) -> Option<Slug> {
    Slug::new(text)
        .map_err(|invalid| context.report_lazily(at, || (invalid.to_string(), slug_example(text))))
        .ok()
}

/// What is wrong with a display name, worded as the end of a sentence.
pub(super) fn name_problem(name: &str) -> Option<String> {
    if name.contains(['{', '}']) {
        return Some("has a brace, which only templates may have".to_owned());
    }
    if name.chars().any(char::is_control) {
        return Some("has a line break or another control character".to_owned());
    }
    if name.trim() != name {
        return Some("begins or ends with a space".to_owned());
    }
    (name.chars().count() > NAME_CHARS_MAX)
        .then(|| format!("has more than {NAME_CHARS_MAX} characters"))
}

/// Suggests a slug to replace an invalid one.
fn slug_example(text: &str) -> Option<String> {
    Slug::of_name(text)?;
    let slug = Slug::candidates(text).next()?;
    Some(format!("for example '{slug}'"))
}

/// Advice for two characters with the same slug. The file doesn't say which had it first, so neither is given a new
/// one automatically, which would lose their conversations.
pub(super) fn slug_conflict_advice(name: &str, is_free: impl Fn(&Slug) -> bool) -> String {
    let free_slug = Slug::candidates(name)
        .find(is_free)
        .map_or_else(|| "..".to_owned(), |slug| slug.to_string());
    format!("keep it for whoever had it, and give the other one slug = \"{free_slug}\"")
}

/// One entry of the file's list.
struct CastEntry<'a> {
    context: &'a CheckContext<'a>,
    index: usize,
    table: &'a CharacterTable,
    world_dialect: Option<&'a str>,
}

impl CastEntry<'_> {
    /// The JSON pointer to a key of this character's table.
    fn at(&self, key: &str) -> String {
        format!("/characters/{}/{key}", self.index)
    }

    fn card(&self) -> Option<Arc<Card>> {
        let path = self.table.card.as_deref()?;
        let parse = self.context.vocabulary.cards.card;
        let card = self.context.read_card_file(&self.at("card"), path, parse)?;
        Some(Arc::new(card))
    }

    /// The card with the character's lorebooks added; without a card, one is built from the file.
    fn with_lorebooks(&self, card: Option<Arc<Card>>) -> Option<Arc<Card>> {
        let parse = self.context.vocabulary.cards.lorebook;
        let mut books = Vec::new();
        for (nth, path) in self.table.lorebooks.iter().enumerate() {
            let at = self.at(&format!("lorebooks/{nth}"));
            books.extend(self.context.read_card_file(&at, path, parse));
        }
        if books.is_empty() {
            return card;
        }
        let at = self.at("lorebooks");
        let mut card_with_books = card.unwrap_or_else(|| self.bare_card());
        for book in books {
            match card_with_books.with_lorebook(&book) {
                Ok(card) => card_with_books = Arc::new(card),
                Err(error) => self.context.report(&at, error.to_string()),
            }
        }
        Some(card_with_books)
    }

    fn slug_conflict(
        &self,
        slug: &Slug,
        other: &str,
        is_free: impl Fn(&Slug) -> bool,
    ) -> Diagnosis {
        let name = shorten(&self.table.name);
        let other = shorten(other);
        let message = format!("'{name}' and '{other}' have the same slug '{slug}'");
        Diagnosis::new(message, slug_conflict_advice(&self.table.name, is_free))
    }

    /// The dialect that the character names, or the world's default, or its only one.
    fn dialect(&self) -> String {
        if let (None, Some(default)) = (&self.table.dialect, self.world_dialect) {
            return default.to_owned();
        }

        let dialects = &self.context.dialects;
        match (&self.table.dialect, dialects.as_slice()) {
            (Some(name), _) => {
                // This reports an unknown dialect. The name is kept in either case.
                self.context
                    .check_dialect_exists(name, &self.at("dialect"), "'dialect'");
                name.clone()
            }
            (None, []) => DEFAULT_DIALECT.to_owned(),
            (None, [only]) => only.clone(),
            (None, _) => {
                let at = &format!("/characters/{}", self.index);
                let message = format!(
                    "'{}' needs a dialect, as the world has several: {}",
                    shorten(&self.table.name),
                    list(dialects.iter().map(String::as_str))
                );
                self.context.report_with_help(
                    at,
                    message,
                    "add the line dialect = \"..\", here or for everybody under [world]",
                );
                DEFAULT_DIALECT.to_owned()
            }
        }
    }

    /// Builds a card from the table, for a character that has none.
    fn bare_card(&self) -> Arc<Card> {
        // The character exists only to be turned into a card, so its slug and dialect are placeholders.
        let slug = Slug::of_name("name").expect("it is a slug");
        self.character(slug, String::new(), None).to_card()
    }

    fn with_greeting(&self, card: Option<Arc<Card>>) -> Option<Arc<Card>> {
        if self.table.greeting.is_empty() {
            return card;
        }
        let card = card.unwrap_or_else(|| self.bare_card());
        Some(Arc::new(card.with_greeting(&self.table.greeting)))
    }

    fn character(&self, slug: Slug, dialect: String, card: Option<Arc<Card>>) -> Character {
        let table = self.table;
        let persona = match &card {
            Some(card) if table.persona.is_empty() => card.persona(),
            None if table.persona.is_empty() => table.about.clone(),
            _ => table.persona.clone(),
        };
        let card_style = card.as_ref().map(|card| card.style());
        Character {
            wants: table.wants.clone(),
            life: table.life.clone(),
            groups: table
                .groups
                .iter()
                .map(|group| group.trim().to_lowercase())
                .collect(),
            persona,
            about: table.about.clone(),
            traits: table.traits.given(),
            likes: table.likes.clone(),
            dislikes: table.dislikes.clone(),
            catchphrases: table.catchphrases.clone(),
            dialect,
            model: table.model.clone(),
            sampling: table.llm,
            style: table.style.or(card_style).unwrap_or(Style::Line),
            picture: card.as_ref().is_some_and(|card| card.picture().is_some()),
            card,
            ..Character::new(slug, table.name.clone())
        }
    }
}
