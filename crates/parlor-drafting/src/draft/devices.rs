//! The devices of a draft, and where it keeps their fields and phrases.

use super::{DraftedWorld, numbered};
use crate::brief::DraftBrief;
use crate::casting::CastDevice;
use crate::device::GuiltElement;
use crate::part::DraftPart;
use crate::phrasebook::{DraftPattern, DraftPhrases};

/// How many phrases a call translates. Those of devices are longer.
const PHRASES_PER_PART: usize = 13;
const DEVICE_PHRASES_PER_PART: usize = 7;

/// How many seeds are compared for a mystery that is to differ from earlier ones.
const SEEDS_COMPARED: u64 = 60;

impl DraftedWorld {
    /// A new draft whose seed was left to chance. Among the seeds near the brief's, it takes the one whose mystery
    /// repeats the fewest twists of the `earlier` drafts.
    pub fn unlike(brief: &DraftBrief, earlier: &[Self]) -> Self {
        let mut best = Self::new(brief.clone());
        for step in 1..SEEDS_COMPARED {
            if best.repeated_twists(earlier) == 0 {
                break;
            }
            let mut other = brief.clone();
            other.seed ^= step;
            best = std::cmp::min_by_key(best, Self::new(other), |draft| {
                draft.repeated_twists(earlier)
            });
        }
        best
    }

    /// How many devices with a twist in the `earlier` drafts this draft uses too.
    fn repeated_twists(&self, earlier: &[Self]) -> usize {
        earlier
            .iter()
            .flat_map(|draft| &draft.devices)
            .filter(|cast| cast.device().twist().is_some())
            .filter(|cast| self.devices.iter().any(|device| device.name == cast.name))
            .count()
    }

    pub(crate) fn pattern(&self) -> DraftPattern {
        if !self.brief.is_mystery {
            DraftPattern::World
        } else if self.devices.is_empty() {
            DraftPattern::Rings
        } else {
            DraftPattern::Devices
        }
    }

    /// The phrases of its devices with their keys, in its language or else in English.
    pub(crate) fn device_phrases(&self) -> impl Iterator<Item = (String, &'static str)> {
        self.devices.iter().flat_map(|cast| {
            cast.device()
                .phrases(&self.brief.language)
                .iter()
                .map(|(id, phrase)| (cast.key_of(id), phrase.as_str()))
        })
    }

    /// The English phrases that the model has to translate, with their keys, in a list for each call.
    pub(crate) fn untranslated(&self) -> Vec<Vec<(String, &'static str)>> {
        if !self.brief.needs_translation() {
            return Vec::new();
        }

        let stock_phrases: Vec<_> = DraftPhrases::english()
            .phrases(self.pattern())
            .map(|(key, variants)| (key.clone(), variants[0].as_str()))
            .collect();
        let device_phrases: Vec<_> = self.device_phrases().collect();
        stock_phrases
            .chunks(PHRASES_PER_PART)
            .chain(device_phrases.chunks(DEVICE_PHRASES_PER_PART))
            .map(<[_]>::to_vec)
            .collect()
    }

    pub(crate) fn devices_of(&self, element: GuiltElement) -> impl Iterator<Item = &CastDevice> {
        self.devices
            .iter()
            .filter(move |cast| cast.device().rules_out == element)
    }

    /// The part that has a field of a device, and the field's key there.
    pub(crate) fn field_of(&self, cast: &CastDevice, name: &str) -> (DraftPart, String) {
        let element = cast.device().rules_out;
        let position = self.devices_of(element).position(|other| other == cast);
        (
            DraftPart::Clues(element as usize),
            numbered(name, position.unwrap_or_default()),
        )
    }

    /// The values of the placeholders that a device may use besides its own fields.
    pub(crate) fn names_in(&self, cast: &CastDevice) -> Vec<(&'static str, &str)> {
        cast.roles
            .iter()
            .map(|(role, number)| (role.placeholder(), self.name(*number)))
            .chain([
                ("victim", self.value(DraftPart::Crime, "victim")),
                ("store", self.value(DraftPart::Scene, "store")),
            ])
            .collect()
    }
}
