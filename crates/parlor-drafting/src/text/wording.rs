//! The words from which a draft's file is written: the model's fields, and the phrases around them.

use super::lines::TomlLines;
use crate::casting::CastDevice;
use crate::draft::{DraftedWorld, numbered};
use crate::part::DraftPart;
use crate::phrasebook::fill;
use crate::plan::DraftPlan;
use parlor_world::plot::id_of_fact;
use std::collections::BTreeMap;

/// The grammar's symbol for the one who is spoken to.
const YOU: &str = "#you#";

pub(super) struct DraftWording<'a> {
    pub(super) draft: &'a DraftedWorld,
    pub(super) plan: DraftPlan,
    /// The characters' slugs, by their numbers.
    pub(super) slugs: Vec<String>,
    phrases: BTreeMap<String, Vec<&'a str>>,
}

/// A field's value.
#[derive(Clone, Copy)]
pub(super) struct FieldText<'a> {
    pub(super) text: &'a str,
    pub(super) is_fallback: bool,
}

pub(super) struct DevicePhrase {
    pub(super) text: String,
    /// Whether any of the fields in it has a plain fallback.
    pub(super) has_fallback: bool,
}

impl<'a> DraftWording<'a> {
    /// Gathers a draft's phrases from its phrasebook and its devices. A model's translations replace them.
    pub(super) fn of(draft: &'a DraftedWorld) -> Self {
        let brief = &draft.brief;
        let mut phrases: BTreeMap<_, _> = brief
            .phrasebook()
            .phrases(draft.pattern())
            .map(|(key, variants)| (key.clone(), variants.iter().map(String::as_str).collect()))
            .collect();
        phrases.extend(
            draft
                .device_phrases()
                .map(|(key, phrase)| (key, vec![phrase])),
        );
        let translated = draft
            .parts()
            .into_iter()
            .filter(|part| matches!(part, DraftPart::Phrases(_)))
            .filter_map(|part| draft.finished_part(part))
            .flat_map(|saved| &saved.fields);
        phrases.extend(translated.map(|(key, phrase)| (key.clone(), vec![phrase.as_str()])));

        Self {
            draft,
            plan: DraftPlan::of(brief),
            slugs: draft.slugs(),
            phrases,
        }
    }

    /// Begins the table of a fact. Its uid is the one that its id alone would give, so it stays when a draft of an earlier
    /// release is redone.
    pub(super) fn begin_fact<'o>(&self, out: &'o mut TomlLines, id: &str) -> &'o mut TomlLines {
        let uid = id_of_fact(self.draft.brief.name.as_str(), id);
        out.table("[[facts]]")
            .set("id", id)
            .set("uid", uid.to_string())
    }

    /// The numbers of the characters.
    pub(super) fn character_numbers(&self) -> std::ops::Range<usize> {
        0..self.slugs.len()
    }

    pub(super) fn name(&self, number: usize) -> &'a str {
        self.draft.name(number)
    }

    pub(super) fn field(&self, part: DraftPart, key: &str) -> FieldText<'a> {
        FieldText {
            text: self.draft.value(part, key),
            is_fallback: self.draft.has_fallback(part, key),
        }
    }

    /// What the culprit needed. In a murder, that is the weapon.
    pub(super) fn tool(&self) -> FieldText<'a> {
        let tool = self.field(DraftPart::Scene, "tool");
        if tool.text.is_empty() {
            self.field(DraftPart::Crime, "object")
        } else {
            tool
        }
    }

    /// The entry with this number in a part that is a list.
    pub(super) fn entry(&self, part: DraftPart, key: &str, number: usize) -> FieldText<'a> {
        self.field(part, &numbered(key, number))
    }

    /// All variants of a phrase.
    pub(super) fn variants(&self, key: &str, values: &[(&str, &str)]) -> Vec<String> {
        self.phrases
            .get(key)
            .into_iter()
            .flatten()
            .map(|phrase| fill(&fill(phrase, values), &[("you", YOU)]))
            .collect()
    }

    /// One variant of a phrase. Characters with neighbouring numbers get different ones.
    pub(super) fn variant(&self, key: &str, number: usize, values: &[(&str, &str)]) -> String {
        let variants = self.variants(key, values);
        variants
            .get((self.plan.variant + number) % variants.len().max(1))
            .cloned()
            .unwrap_or_default()
    }

    pub(super) fn phrase(&self, key: &str, values: &[(&str, &str)]) -> String {
        self.variant(key, 0, values)
    }

    /// A phrase of a device, with its names and fields filled in.
    pub(super) fn device_phrase(&self, cast: &CastDevice, id: &str) -> DevicePhrase {
        let mut phrase = self.phrase(&cast.key_of(id), &self.draft.names_in(cast));
        let mut has_fallback = false;
        for name in cast.device().fields.keys() {
            let (part, key) = self.draft.field_of(cast, name);
            let field = self.field(part, &key);
            let filled = fill(&phrase, &[(name, field.text)]);
            // A fallback only counts if this phrase uses the field.
            has_fallback |= field.is_fallback && filled != phrase;
            phrase = filled;
        }
        DevicePhrase {
            text: phrase,
            has_fallback,
        }
    }

    /// The words with which people ask for something.
    pub(super) fn asking_words(&self, key: &str) -> Vec<String> {
        let list = self.phrase(&format!("ask-{key}"), &[]);
        list.split([',', '，', '、', '،'])
            .map(str::trim)
            .filter(|entry| entry.contains(char::is_alphanumeric))
            .map(str::to_owned)
            .collect()
    }
}
