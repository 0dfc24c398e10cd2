//! The devices from which a mystery is built. Each is a file in `devices/`, whose README describes the keys.

use crate::language::ENGLISH;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

macro_rules! bundled {
    ($($name:literal),* $(,)?) => {
        [$(($name, include_str!(concat!("../devices/", $name, ".toml")))),*]
    };
}

pub(crate) static DEVICES: LazyLock<BTreeMap<&str, CaseDevice>> = LazyLock::new(|| {
    let files = bundled![
        "broken-alibi",
        "exchanged-rooms",
        "false-time",
        "fast-asleep",
        "forged-peace",
        "hidden-skill",
        "lie-for-another",
        "locked-in",
        "made-amends",
        "opened-letter",
        "out-of-reach",
        "pawned-key",
        "rash",
        "swapped-key",
        "too-much-to-lose",
        "wrong-person"
    ];
    files
        .map(|(name, text)| {
            (
                name,
                toml::from_str(text).expect("a test reads every bundled device"),
            )
        })
        .into()
});

/// What the culprit must have had, and what each innocent lacks one of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum GuiltElement {
    Motive,
    Means,
    Opportunity,
}

impl GuiltElement {
    pub(crate) const ALL: [Self; 3] = [Self::Motive, Self::Means, Self::Opportunity];
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DeviceRole {
    /// Seems to be ruled out, and is not.
    Shielded,
    /// Is ruled out in the end.
    Cleared,
    Witness,
}

impl DeviceRole {
    pub(crate) fn placeholder(self) -> &'static str {
        match self {
            Self::Shielded => "shielded",
            Self::Cleared => "cleared",
            Self::Witness => "witness",
        }
    }
}

/// The question to which a suspect answers with a note.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum NoteTopic {
    When,
    Found,
    Means,
    Where,
    Odd,
    Suspect,
    Access,
    Terms,
    Others,
    More,
}

impl NoteTopic {
    /// The phrasebook's key for the question that is suggested to a player.
    pub(crate) fn question_key(self) -> &'static str {
        let (question, _) = self.phrase_keys();
        question
    }

    /// The phrasebook's key for the words by which a player can ask about this topic.
    pub(crate) fn asking_words_key(self) -> &'static str {
        let (_, asking_words) = self.phrase_keys();
        asking_words
    }

    /// The keys of the phrases for its question, and for the words that ask it.
    fn phrase_keys(self) -> (&'static str, &'static str) {
        match self {
            Self::When => ("when-question", "when"),
            Self::Found => ("found-question", "found"),
            Self::Means => ("means-question", "means"),
            Self::Where => ("where-were-you", "where"),
            Self::Odd => ("what-did-you-notice", "odd"),
            Self::Suspect => ("whom-do-you-suspect", "suspect"),
            Self::Access => ("access-question", "access"),
            Self::Terms => ("terms-question", "terms"),
            Self::Others => ("others-question", "others"),
            Self::More => ("more-question", "more"),
        }
    }
}

type TextsByLanguage = BTreeMap<String, BTreeMap<String, String>>;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CaseDevice {
    pub(crate) rules_out: GuiltElement,
    pub(crate) fields: BTreeMap<String, DeviceField>,
    pub(crate) notes: Vec<DeviceNote>,
    phrases: TextsByLanguage,
    #[serde(default)]
    fallbacks: TextsByLanguage,
    /// By language: what the shielded suspect says to the notes that destroy their defence.
    #[serde(default)]
    pub(crate) exposed: BTreeMap<String, String>,
}

/// Something that the model invents, so that the device fits the story.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeviceField {
    pub(crate) kind: DeviceFieldKind,
    pub(crate) ask: String,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DeviceFieldKind {
    Place,
    Thing,
    Speech,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct DeviceNote {
    pub(crate) id: String,
    /// `None` if a bystander tells it.
    pub(crate) teller: Option<DeviceRole>,
    pub(crate) topic: Option<NoteTopic>,
    /// For a note without a topic of its own: the topics among which the seed chooses one. The note is then told after
    /// the teller's own answer on that topic.
    pub(crate) aside_on: Vec<NoteTopic>,
    pub(crate) after: Option<String>,
    pub(crate) covers: Option<String>,
    /// The note, or the two contradicting notes, that a player must show to be told this one. If the list is empty,
    /// this note is no secret.
    pub(crate) opened_by: Vec<String>,
    pub(crate) clears: Vec<DeviceRole>,
}

impl CaseDevice {
    pub(crate) fn roles(&self) -> BTreeSet<DeviceRole> {
        self.notes
            .iter()
            .filter_map(|note| note.teller)
            .chain(self.cleared_roles())
            .collect()
    }

    pub(crate) fn cleared_roles(&self) -> impl Iterator<Item = DeviceRole> {
        self.notes.iter().flat_map(|note| &note.clears).copied()
    }

    /// The secret that a contradiction opens. A plain device has none: there, a suspect's excuse is simply true.
    pub(crate) fn twist(&self) -> Option<&DeviceNote> {
        self.notes.iter().find(|note| note.opened_by.len() == 2)
    }

    /// Its phrases in a language, or else the English ones.
    pub(crate) fn phrases(&self, language: &str) -> &BTreeMap<String, String> {
        self.phrases.get(language).unwrap_or(&self.phrases[ENGLISH])
    }

    pub(crate) fn fallback(&self, language: &str, field: &str) -> Option<&String> {
        self.fallbacks
            .get(language)
            .or(self.fallbacks.get(ENGLISH))?
            .get(field)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::phrasebook::placeholders;

    #[test]
    fn every_device_has_a_phrase_for_each_note_in_each_language() {
        for (name, device) in DEVICES.iter() {
            for id in device
                .notes
                .iter()
                .map(|note| note.id.as_str())
                .chain(["solution"])
            {
                for language in ["German", "Spanish", "French"] {
                    assert_eq!(
                        placeholders(&device.phrases[language][id]),
                        placeholders(&device.phrases[ENGLISH][id]),
                        "{name}: {id} in {language}"
                    );
                }
            }
        }
    }

    #[test]
    fn every_device_that_shields_somebody_has_their_reaction_in_each_language() {
        for (name, device) in DEVICES.iter() {
            let languages = device.twist().map(|_| device.phrases.keys());
            assert!(
                device.exposed.keys().eq(languages.into_iter().flatten()),
                "{name}"
            );
        }
    }

    #[test]
    fn every_file_in_the_folder_of_devices_is_bundled() {
        let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/devices")).unwrap();
        let devices = files.filter(|file| file.as_ref().unwrap().file_name() != "README.md");
        assert_eq!(devices.count(), DEVICES.len());
    }
}
