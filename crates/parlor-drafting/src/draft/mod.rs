//! A draft as it is saved: its brief, and the fields of the parts that are done.

mod devices;

use crate::brief::DraftBrief;
use crate::casting::{CastDevice, devices_for};
use crate::field::{FormField, likeness_key};
use crate::form::{FieldValues, PartForm};
use crate::part::DraftPart;
use crate::phrasebook::DraftPhrases;
use parlor_model::Slug;
use parlor_model::text::spelling::{shorten, suggest};
use parlor_services::world_drafter::DraftCost;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, HashSet};

/// The version of the saved form. A plan follows from the seed, so a change to how it does needs a new version too.
const FORMAT: u32 = 2;

/// How many of the texts that a draft has produced are recognised later.
const TEXTS_MAX: usize = 20;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct DraftedWorld {
    format: u32,
    pub brief: DraftBrief,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) devices: Vec<CastDevice>,
    /// By the parts' names.
    parts: BTreeMap<String, SavedPart>,
    /// The characters' slugs, by their numbers, once a text has them. They stay when the names are redone, because
    /// people's talks are stored under them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    slugs: Vec<String>,
    pub spent: DraftCost,
    /// How many parts were asked for a second time since the draft began, or since parts were last redone.
    pub(crate) second_tries: usize,
    /// What had been spent when parts were last redone.
    #[serde(default)]
    pub(crate) tokens_before_redo: u64,
    /// The hashes of the world files that it has produced, the latest first. They tell its own output from a person's
    /// edits.
    texts: Vec<String>,
    /// True if the world's file has the latest of them.
    pub is_written: bool,
    /// Why the latest run ended early.
    pub stopped_because: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedPart {
    pub(crate) fields: FieldValues,
    /// The keys of the fields that have a plain fallback.
    pub(crate) fallbacks: Vec<String>,
    /// The keys of the fields that have their earlier value, because redoing them gave nothing usable.
    pub(crate) kept: Vec<String>,
    pub(crate) is_locked: bool,
    /// It is to be redone. Its old fields stay until then, for as long as they fit the parts that it builds on.
    pub(crate) is_due: bool,
}

impl DraftedWorld {
    pub fn new(brief: DraftBrief) -> Self {
        Self {
            format: FORMAT,
            devices: devices_for(&brief),
            brief,
            parts: BTreeMap::new(),
            slugs: Vec::new(),
            spent: DraftCost::default(),
            second_tries: 0,
            tokens_before_redo: 0,
            texts: Vec::new(),
            is_written: false,
            stopped_because: None,
        }
    }

    /// # Errors
    /// Returns why the text is not a draft that this version can continue.
    pub fn from_json(json: &str) -> Result<Self, String> {
        let mut draft: Self =
            serde_json::from_str(json).map_err(|error| format!("it is not a draft: {error}"))?;
        let knows_all_devices = draft
            .devices
            .iter()
            .all(|cast| cast.is_valid(draft.brief.cast_size));
        if draft.format > FORMAT || !knows_all_devices {
            return Err(
                "it was begun by a newer version of Parlor: continue it with that one".to_owned(),
            );
        }
        draft.brief.check()?;

        // Earlier releases didn't save the slugs, so they are derived from the names, as they were when the file was
        // written.
        if draft.is_written && draft.finished_part(DraftPart::Cast).is_some() {
            draft.pin_slugs();
        }
        Ok(draft)
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("its maps have texts as keys")
    }

    pub fn parts(&self) -> Vec<DraftPart> {
        DraftPart::all(&self.brief, self.pattern(), self.untranslated().len())
    }

    /// The parts that have yet to be filled in, in order.
    pub fn due_parts(&self) -> Vec<DraftPart> {
        let mut parts = self.parts();
        parts.retain(|part| self.finished_part(*part).is_none());
        parts
    }

    /// True if all parts are filled in, and the world's file has them.
    pub fn is_done(&self) -> bool {
        self.is_written && self.due_parts().is_empty()
    }

    /// The saved fields of a part, unless it has yet to be filled in or is marked to be redone.
    pub(crate) fn finished_part(&self, part: DraftPart) -> Option<&SavedPart> {
        self.parts
            .get(&part.to_string())
            .filter(|saved| !saved.is_due)
    }

    /// The value of a field. It is empty if its part is not done.
    pub(crate) fn value(&self, part: DraftPart, key: &str) -> &str {
        self.finished_part(part)
            .and_then(|saved| saved.fields.get(key))
            .map_or("", String::as_str)
    }

    /// The premise, followed by the description of the place. A draft of format 1 has only the description.
    pub(crate) fn premise_and_place(&self) -> String {
        let place = self.value(DraftPart::Setting, "about");
        match self.premise() {
            premise if premise == place => place.to_owned(),
            premise => format!("{premise} {place}").trim().to_owned(),
        }
    }

    /// The story as players read it. If the author's version [`Self::conflicts_with_frame`], this is the model's
    /// retelling.
    pub(crate) fn premise(&self) -> &str {
        match self.value(DraftPart::Crime, "retold") {
            "" => self.value(DraftPart::Setting, "premise"),
            retold => retold,
        }
    }

    /// True if the author's story doesn't fit the frame of every drafted mystery, in which the crime happens unseen at
    /// night.
    pub(crate) fn conflicts_with_frame(&self) -> bool {
        self.value(DraftPart::Setting, "fits") == "no"
    }

    /// The name of the character with this number.
    pub(crate) fn name(&self, number: usize) -> &str {
        self.value(DraftPart::Cast, &numbered("name", number))
    }

    /// The characters' slugs, by their numbers. Until they are pinned, they follow from the names.
    pub(crate) fn slugs(&self) -> Vec<String> {
        if self.slugs.len() == self.brief.cast_size {
            return self.slugs.clone();
        }

        let mut slugs = Vec::new();
        for number in 0..self.brief.cast_size {
            let unused_slug = Slug::candidates(self.name(number))
                .map(String::from)
                .find(|slug| !slugs.contains(slug));
            slugs.push(unused_slug.unwrap_or_default());
        }
        slugs
    }

    pub(crate) fn pin_slugs(&mut self) {
        self.slugs = self.slugs();
    }

    pub(crate) fn has_fallback(&self, part: DraftPart, key: &str) -> bool {
        self.finished_part(part)
            .is_some_and(|saved| saved.fallbacks.iter().any(|other| other == key))
    }

    /// The value that a model's words give for a field, if they are usable and no other field has them. `accepted` holds
    /// the values that the part has so far.
    pub(crate) fn accept(
        &self,
        part: DraftPart,
        field: &FormField,
        words: &str,
        accepted: &FieldValues,
    ) -> Option<String> {
        let value = field.accept(words, DraftPhrases::of(&self.brief.language))?;
        let key = likeness_key(&value, self.brief.phrasebook());
        (field.may_repeat || !self.used_likeness_keys(part, accepted).contains(&key))
            .then_some(value)
    }

    /// The likeness keys of all values that a new value for `part` must differ from: its `accepted` ones, and those of
    /// the other parts. The summaries of a story don't count, because its names are meant to be used again.
    fn used_likeness_keys(&self, part: DraftPart, accepted: &FieldValues) -> HashSet<String> {
        let others = self
            .parts()
            .into_iter()
            .filter(|other| *other != part && !matches!(other, DraftPart::Story(_)));
        let mut values: Vec<_> = accepted.values().collect();
        for (other, saved) in others.filter_map(|other| Some((other, self.finished_part(other)?))) {
            // A world may be named after one of its people or places.
            let fields = saved
                .fields
                .iter()
                .filter(|(key, _)| (other, key.as_str()) != (DraftPart::Setting, "title"));
            values.extend(fields.map(|(_, value)| value));
        }

        let book = self.brief.phrasebook();
        values
            .into_iter()
            .map(|value| likeness_key(value, book))
            .collect()
    }

    /// Saves a part with the values that were accepted. Its other fields keep what the model has written for
    /// them before, or else get plain fallbacks.
    pub(crate) fn complete(&mut self, part: DraftPart, form: &PartForm, mut fields: FieldValues) {
        fields.extend(form.given.clone());
        let earlier = self.parts.remove(&part.to_string()).unwrap_or_default();
        let mut kept = Vec::new();
        let mut fallbacks = Vec::new();
        for field in &form.fields {
            if fields.contains_key(&field.key) {
                continue;
            }

            if !earlier.fallbacks.contains(&field.key)
                && let Some(old) = earlier.fields.get(&field.key)
                && let Some(old) = self.accept(part, field, old, &fields)
            {
                fields.insert(field.key.clone(), old);
                kept.push(field.key.clone());
                continue;
            }
            if field.is_optional {
                continue;
            }

            let fallback = self.unused_fallback(part, field, &fields);
            fields.insert(field.key.clone(), fallback);
            fallbacks.push(field.key.clone());
        }

        // The parts that quote this one no longer fit if its words have changed.
        if fields != earlier.fields {
            self.parts()
                .into_iter()
                .filter(|other| other.builds_on(part))
                .for_each(|other| self.forget(other));
        }
        let saved = SavedPart {
            fields,
            kept,
            fallbacks,
            ..SavedPart::default()
        };
        self.parts.insert(part.to_string(), saved);
        self.is_written = false;
        if part == DraftPart::Language {
            self.adopt_language();
        }
    }

    /// The field's first fallback that repeats no other value of the draft or of `accepted`, or else its very first.
    fn unused_fallback(
        &self,
        part: DraftPart,
        field: &FormField,
        accepted: &FieldValues,
    ) -> String {
        let used_keys = self.used_likeness_keys(part, accepted);
        let unused = field.fallbacks.iter().find(|value| {
            field.may_repeat || !used_keys.contains(&likeness_key(value, self.brief.phrasebook()))
        });
        unused
            .or(field.fallbacks.first())
            .cloned()
            .unwrap_or_default()
    }

    /// Makes the language that the model has named the draft's language.
    fn adopt_language(&mut self) {
        self.brief.language = self.value(DraftPart::Language, "language").to_owned();
        // The slugs are pinned when the world is first written. From then on, its cast and devices must stay.
        if self.slugs.is_empty() {
            self.brief.derive_cast_size_again();
            self.devices = devices_for(&self.brief);
        }
    }

    pub(crate) fn forget(&mut self, part: DraftPart) {
        self.parts.remove(&part.to_string());
    }

    /// Marks parts to be filled in again, with those that build on them. A name may also be `all`, for whatever is not
    /// locked, or `fallbacks`. Returns the parts that were marked.
    ///
    /// # Errors
    /// Returns the remedy if a name is unknown, or if a lock keeps one of the named parts.
    pub fn redo(&mut self, names: &[String]) -> Result<Vec<DraftPart>, String> {
        let mut wanted = Vec::new();
        for name in names {
            let unlocked_parts = self
                .parts()
                .into_iter()
                .filter(|part| self.locked_by(*part).is_none());
            match name.as_str() {
                "all" => wanted.extend(unlocked_parts),
                "fallbacks" => wanted.extend(unlocked_parts.filter(|part| {
                    self.finished_part(*part)
                        .is_some_and(|saved| !saved.fallbacks.is_empty())
                })),
                name => wanted.push(self.unlocked_part_named(name)?),
            }
        }

        let mut marked = self.parts();
        marked.retain(|part| {
            wanted
                .iter()
                .any(|other| part == other || part.builds_on(*other))
        });
        if marked.is_empty() && !names.is_empty() {
            return Err("there is nothing to redo: no such part is unlocked".to_owned());
        }
        for part in &marked {
            self.parts.entry(part.to_string()).or_default().is_due = true;
        }
        // A redo gets a fresh allowance of retries.
        if !marked.is_empty() {
            self.second_tries = 0;
            self.tokens_before_redo = self.spent.tokens;
        }
        Ok(marked)
    }

    /// The part with this name, or an error if a lock forbids redoing it.
    fn unlocked_part_named(&self, name: &str) -> Result<DraftPart, String> {
        let part = self.part_named(name)?;
        match self.locked_by(part) {
            None => Ok(part),
            Some(keeper) if keeper == part => Err(format!("'{part}' is locked: unlock it first")),
            Some(keeper) => Err(format!(
                "'{keeper}' is locked, and builds on '{part}': unlock it first"
            )),
        }
    }

    /// The locked part that keeps this one as it is: itself, or one that builds on it.
    pub(crate) fn locked_by(&self, part: DraftPart) -> Option<DraftPart> {
        let dependent = self
            .parts()
            .into_iter()
            .filter(|other| other.builds_on(part));
        std::iter::once(part).chain(dependent).find(|keeper| {
            self.finished_part(*keeper)
                .is_some_and(|saved| saved.is_locked)
        })
    }

    /// # Errors
    /// Returns the remedy if there is no such part, or if it is not done.
    pub fn lock(&mut self, name: &str, is_locked: bool) -> Result<(), String> {
        let part = self.part_named(name)?;
        let saved = self
            .parts
            .get_mut(&part.to_string())
            .filter(|saved| !saved.is_due)
            .ok_or_else(|| format!("'{part}' is not done yet: let the draft continue first"))?;
        saved.is_locked = is_locked;
        Ok(())
    }

    fn part_named(&self, name: &str) -> Result<DraftPart, String> {
        let parts = self.parts();
        let names: Vec<_> = parts.iter().map(DraftPart::to_string).collect();
        let position = names
            .iter()
            .position(|part_name| part_name.eq_ignore_ascii_case(name));
        position.map(|position| parts[position]).ok_or_else(|| {
            let help = suggest(name, "there are", names.iter().map(String::as_str));
            format!(
                "the draft has no part '{}' ({})",
                shorten(name),
                help.unwrap_or_default()
            )
        })
    }

    /// True if the draft has produced this very text, so that replacing it loses nobody's changes.
    pub fn has_produced(&self, text: &str) -> bool {
        self.texts.contains(&hash_of(text))
    }

    /// Remembers a text that the draft has produced, for [`Self::has_produced`].
    pub(crate) fn note_text(&mut self, text: &str) {
        self.texts.insert(0, hash_of(text));
        self.texts.dedup();
        self.texts.truncate(TEXTS_MAX);
    }
}

/// The key of a field that a part has once for each character, or for each item of a list.
pub(crate) fn numbered(key: &str, number: usize) -> String {
    format!("{key}{}", number + 1)
}

/// Line endings don't count, because Git or an editor may convert them.
fn hash_of(text: &str) -> String {
    hex::encode(&Sha256::digest(text.replace("\r\n", "\n"))[..12])
}
