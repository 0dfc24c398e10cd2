//! The facts of a mystery: those of its devices, and around them what every case has.

use super::cues;
use crate::casting::CastDevice;
use crate::device::{DeviceNote, DeviceRole, NoteTopic};
use crate::draft::numbered;
use crate::forms::ODDITIES;
use crate::part::DraftPart;
use crate::plan::shuffled;
use crate::text::lines::{TomlLines, inline_table};
use crate::text::wording::DraftWording;
use parlor_model::{Dice, Roll};
use toml_edit::Array;
use uuid::Uuid;

/// A fact before it is written. Suspects are given by their numbers, and other notes by their keys.
#[derive(Default)]
struct CaseNote {
    key: String,
    text: String,
    says: Option<String>,
    is_fallback: bool,
    /// `None` if everybody knows it.
    teller: Option<usize>,
    topic: Option<NoteTopic>,
    /// True if it doesn't answer its topic's question, but is mentioned afterwards.
    is_aside: bool,

    /// Replaces the topic's usual question.
    question: Option<String>,
    /// The name of the device that it belongs to.
    device: Option<String>,
    after: Option<String>,
    covers: Option<String>,
    opened_by: Vec<String>,
    clears: Vec<usize>,
    accuses: Option<usize>,
    /// A suspect whom it concerns, and what they say to it.
    reply: Option<(usize, String)>,
}

pub(super) struct CaseNotes<'a> {
    wording: &'a DraftWording<'a>,
    roll: Roll,
    notes: Vec<CaseNote>,
    /// The number in each note's id. Programs see the ids, so these must not say what a note is for.
    numbers: Vec<usize>,
}

impl<'a> CaseNotes<'a> {
    /// Collects the notes of the case: those of each device, of the scene, and of each suspect.
    pub(super) fn of(wording: &'a DraftWording<'a>) -> Self {
        let roll = Dice::new(wording.draft.brief.seed, Uuid::nil()).roll("notes");
        let mut case = Self {
            wording,
            roll,
            notes: Vec::new(),
            numbers: Vec::new(),
        };

        // Topics are offered in the order of the file, so the culprit's device must not always come first.
        let mut devices: Vec<_> = wording.draft.devices.iter().collect();
        devices.sort_by_key(|cast| &cast.name);
        for cast in devices {
            for note in &cast.device().notes {
                case.add_from_device(cast, note);
            }
        }
        case.add_scene();
        for number in wording.character_numbers() {
            case.add_motive(number);
            case.add_background(number);
        }

        // The notes about the time, the discovery and the means come first. The sort keeps the order of the others.
        case.notes.sort_by_key(|note| {
            !matches!(
                note.topic,
                Some(NoteTopic::When | NoteTopic::Found | NoteTopic::Means)
            )
        });
        case.numbers = shuffled(case.notes.len(), &mut case.roll);
        case
    }

    /// The text of the first note on a topic.
    pub(super) fn text_on(&self, topic: NoteTopic) -> Option<&str> {
        self.notes
            .iter()
            .find(|note| note.topic == Some(topic))
            .map(|note| note.text.as_str())
    }

    /// The id of the note that tells a suspect's motive.
    pub(super) fn motive_of(&self, suspect: usize) -> String {
        self.id_of(&numbered("motive", suspect))
    }

    /// The words with which a suspect is asked about their grudge. There is always at least one phrase.
    pub(super) fn cues_of_motive(&self, suspect: usize) -> Vec<String> {
        let mut cues = self.cues_of(|note| note.key == numbered("motive", suspect));
        if cues.is_empty() {
            cues = self.wording.asking_words("terms");
        }
        cues
    }

    /// The ids of the secrets of the device that shields the culprit.
    pub(super) fn against_culprit(&self) -> Vec<String> {
        let cast = &self.wording.draft.devices[0];
        cast.device()
            .notes
            .iter()
            .filter(|note| !note.opened_by.is_empty())
            .map(|note| self.id_of(&cast.key_of(&note.id)))
            .collect()
    }

    /// Adds one of a device's notes, with the suspects of `cast` in its roles.
    fn add_from_device(&mut self, cast: &CastDevice, note: &DeviceNote) {
        let wording = self.wording;
        let teller = match note.teller {
            Some(role) => cast.roles[&role],
            None => self.bystander(&Vec::from_iter(cast.roles.values().copied())),
        };
        let phrase = wording.device_phrase(cast, &note.id);
        let base_note = self.spoken_note(cast, note, teller, phrase.text);

        self.notes.push(CaseNote {
            key: cast.key_of(&note.id),
            is_fallback: phrase.has_fallback,
            // Everybody knows when the crime happened.
            teller: (note.topic != Some(NoteTopic::When)).then_some(teller),
            topic: note.topic.or_else(|| self.topic_of_aside(cast, note)),
            is_aside: !note.aside_on.is_empty(),
            device: Some(cast.name.clone()),
            question: Some(wording.device_phrase(cast, "question").text)
                .filter(|question| note.topic == Some(NoteTopic::More) && !question.is_empty()),
            after: note.after.as_ref().map(|id| cast.key_of(id)),
            covers: note.covers.as_ref().map(|id| cast.key_of(id)),
            opened_by: note.opened_by.iter().map(|id| cast.key_of(id)).collect(),
            clears: note.clears.iter().map(|role| cast.roles[role]).collect(),
            ..base_note
        });
    }

    /// The words of a device's note: its `text` as an observation or as a quotation of `teller`, and what the suspect
    /// whom it exposes replies. The other fields have their defaults.
    fn spoken_note(
        &self,
        cast: &CastDevice,
        note: &DeviceNote,
        teller: usize,
        text: String,
    ) -> CaseNote {
        let twist = cast.device().twist();
        let shielded = cast.roles.get(&DeviceRole::Shielded).copied();

        // A bystander's note and the two halves of a contradiction are plain observations, which don't name their
        // teller.
        let is_impersonal =
            note.teller.is_none() || twist.is_some_and(|twist| twist.opened_by.contains(&note.id));
        let mut spoken = if is_impersonal {
            CaseNote {
                text,
                ..CaseNote::default()
            }
        } else if note.opened_by.is_empty() {
            self.quoted("statement", teller, text)
        } else {
            self.quoted("admission", teller, text)
        };

        // The twist begins with its teller's exclamation, and accuses the suspect whom the device has shielded.
        let is_twist = twist.is_some_and(|twist| twist.id == note.id);
        if is_twist {
            let cornered = self
                .wording
                .field(DraftPart::Suspect(teller), "cornered")
                .text;
            spoken.says = spoken.says.map(|says| format!("{cornered} {says}"));
            spoken.accuses = shielded;
        }
        if !note.opened_by.is_empty()
            && let Some(shielded) = shielded
        {
            spoken.reply = Some((shielded, self.reaction_to_exposure(cast, shielded)));
        }
        spoken
    }

    /// Draws one of the topics on which an aside may be told, if the note is an aside. The halves of contradictions are
    /// spread over the topics in this way, so that no pair of buttons gives them away.
    fn topic_of_aside(&self, cast: &CastDevice, note: &DeviceNote) -> Option<NoteTopic> {
        let dice = Dice::new(self.wording.draft.brief.seed, Uuid::nil());
        dice.roll(&cast.key_of(&note.id))
            .pick(&note.aside_on)
            .copied()
    }

    /// What the shielded suspect says when their defence is destroyed. It is the same for the culprit and for an
    /// innocent. A language for which the device has no such words gets a general phrase.
    fn reaction_to_exposure(&self, cast: &CastDevice, shielded: usize) -> String {
        let wording = self.wording;
        let device_reaction = cast.device().exposed.get(&wording.draft.brief.language);
        device_reaction.cloned().unwrap_or_else(|| {
            let cornered = wording.field(DraftPart::Suspect(shielded), "cornered").text;
            format!("{cornered} {}", wording.phrase("note-exposed", &[]))
        })
    }

    /// Adds the notes on the time, the means and the discovery, and some observations that lead nowhere.
    fn add_scene(&mut self) {
        let wording = self.wording;
        if self.text_on(NoteTopic::When).is_none() {
            self.add(
                "time".to_owned(),
                NoteTopic::When,
                wording.phrase("when-note", &[]),
            );
        }

        let [store, sight] = ["store", "sight"].map(|key| wording.field(DraftPart::Scene, key));
        let tool = wording.tool();
        let means = wording.phrase("means-note", &[("thing", tool.text), ("place", store.text)]);
        self.add("means".to_owned(), NoteTopic::Means, means)
            .is_fallback = tool.is_fallback || store.is_fallback;

        let finder = wording.plan.scene_finder;
        let values = [
            ("name", wording.name(finder)),
            ("place", wording.field(DraftPart::Crime, "scene").text),
            ("sight", sight.text),
        ];
        let discovery = self.add(
            "discovery".to_owned(),
            NoteTopic::Found,
            wording.phrase("found-note", &values),
        );
        discovery.says = Some(wording.phrase("found-says", &values));
        discovery.teller = Some(finder);
        discovery.is_fallback = sight.is_fallback;

        self.add_oddities();
    }

    /// Adds the odd observations that lead nowhere, each told by a bystander.
    fn add_oddities(&mut self) {
        let wording = self.wording;
        for number in 0..ODDITIES {
            let oddity = wording.entry(DraftPart::Scene, "oddity", number);
            let teller = self.bystander(&[]);
            let note = self.add(
                numbered("oddity", number),
                NoteTopic::Odd,
                oddity.text.to_owned(),
            );
            note.teller = Some(teller);
            note.is_fallback = oddity.is_fallback;
        }
    }

    fn add_motive(&mut self, suspect: usize) {
        let wording = self.wording;
        let motive = wording.entry(DraftPart::Motives, "grudge", suspect);
        let note = self.add(
            numbered("motive", suspect),
            NoteTopic::Suspect,
            motive.text.to_owned(),
        );
        note.says = Some(wording.variant("motive-says", suspect, &[("motive", motive.text)]));
        note.is_fallback = motive.is_fallback;
        note.teller = Some(wording.plan.informers[suspect]);
        note.accuses = Some(suspect);
        let hurt = wording.field(DraftPart::Suspect(suspect), "hurt");
        note.reply = Some((suspect, hurt.text.to_owned()));
    }

    /// Gives a suspect whereabouts and a habit unless a device has, so that having them gives nothing away.
    fn add_background(&mut self, suspect: usize) {
        let wording = self.wording;
        let has_whereabouts = self.notes.iter().any(|note| {
            note.teller == Some(suspect) && note.topic == Some(NoteTopic::Where) && !note.is_aside
        });
        if !has_whereabouts {
            let place = wording.entry(DraftPart::Places, "room", suspect);
            let words = wording.variant("no-alibi", suspect, &[("place", place.text)]);
            self.notes.push(CaseNote {
                key: numbered("whereabouts", suspect),
                is_fallback: place.is_fallback,
                teller: Some(suspect),
                topic: Some(NoteTopic::Where),
                ..self.quoted("statement", suspect, words)
            });
        }

        let has_habit = wording.draft.devices.iter().any(|cast| {
            cast.roles.get(&DeviceRole::Cleared) == Some(&suspect)
                && cast
                    .device()
                    .notes
                    .iter()
                    .any(|note| note.topic == Some(NoteTopic::Others))
        });
        if !has_habit {
            let quirk = wording.field(DraftPart::Suspect(suspect), "quirk");
            let teller = self.bystander(&[suspect]);
            let note = self.add(
                numbered("quirk", suspect),
                NoteTopic::Others,
                quirk.text.to_owned(),
            );
            note.teller = Some(teller);
            note.is_fallback = quirk.is_fallback;
        }
    }

    fn add(&mut self, key: String, topic: NoteTopic, text: String) -> &mut CaseNote {
        self.notes.push(CaseNote {
            key,
            text,
            topic: Some(topic),
            ..CaseNote::default()
        });
        self.notes.last_mut().expect("it was just added")
    }

    /// A note that quotes what a suspect says in the first person.
    fn quoted(&self, phrase: &str, teller: usize, words: String) -> CaseNote {
        CaseNote {
            text: self.wording.phrase(
                phrase,
                &[("name", self.wording.name(teller)), ("words", &words)],
            ),
            says: Some(words),
            ..CaseNote::default()
        }
    }

    /// Chooses who tells a note: among the suspects who are not `involved`, the one with the least to tell so far. If
    /// all are involved, it is the last of them.
    fn bystander(&mut self, involved: &[usize]) -> usize {
        let quietest = shuffled(self.wording.slugs.len(), &mut self.roll)
            .into_iter()
            .filter(|suspect| !involved.contains(suspect))
            .min_by_key(|suspect| {
                self.notes
                    .iter()
                    .filter(|note| note.teller == Some(*suspect) && note.topic.is_some())
                    .count()
            });
        quietest.or(involved.last().copied()).unwrap_or_default()
    }

    fn question_of(&self, note: &CaseNote, topic: NoteTopic) -> String {
        let victim = self.wording.field(DraftPart::Crime, "victim").text;
        note.question.clone().unwrap_or_else(|| {
            self.wording
                .phrase(topic.question_key(), &[("victim", victim)])
        })
    }

    /// The words that only the notes which `is_chosen` selects have. Words that other notes, the premise or the general
    /// questions have too are left out.
    fn cues_of(&self, is_chosen: impl Fn(&CaseNote) -> bool) -> Vec<String> {
        let mut chosen_texts = Vec::new();
        let mut other_texts = vec![self.wording.draft.premise_and_place()];
        for note in &self.notes {
            if is_chosen(note) {
                chosen_texts.push(note.text.as_str());
            } else {
                other_texts.push(note.text.clone());
            }
            if note.question.is_none()
                && let Some(topic) = note.topic
            {
                other_texts.push(self.question_of(note, topic));
            }
        }
        cues::peculiar_to(&chosen_texts.join(" "), &other_texts.join(" "))
    }

    /// The id under which the note with this key is written. A key that no note has is returned as it is.
    fn id_of(&self, key: &str) -> String {
        self.notes
            .iter()
            .position(|note| note.key == key)
            .map_or_else(
                || key.to_owned(),
                |position| numbered("note-", self.numbers[position]),
            )
    }

    pub(super) fn write(&self, out: &mut TomlLines) {
        out.comment("The notes. Their ids are shuffled, because a player's program can read them.");

        // Of two notes on one topic, a suspect tells the earlier one first.
        let mut notes: Vec<_> = self.notes.iter().collect();
        notes.sort_by_key(|note| note.is_aside);
        for note in notes {
            self.write_note(out.comment(&note.key), note);
        }
    }

    /// Writes a note as a fact: its text and teller, how a player gets it, and whom it clears or accuses.
    fn write_note(&self, out: &mut TomlLines, note: &CaseNote) {
        let wording = self.wording;
        let slugs = &wording.slugs;
        wording
            .begin_fact(out, &self.id_of(&note.key))
            .set("text", &note.text)
            .mark_if_fallback(note.is_fallback);
        if let Some(teller) = note.teller {
            out.list("known_by", [&slugs[teller]]);
        }
        if let Some(says) = &note.says {
            out.set("says", says);
        }

        self.write_ways_to_learn(out, note);

        if !note.clears.is_empty() {
            out.list("clears", note.clears.iter().map(|suspect| &slugs[*suspect]));
        }
        if let Some(accused) = note.accuses {
            out.list("accuses", [&slugs[accused]]);
        }
        if let Some((suspect, reply)) = &note.reply {
            out.set("replies", inline_table([(&slugs[*suspect], reply)]));
        }
    }

    /// Writes the keys that say when a note is told: what asks for it, and which notes must be known first.
    fn write_ways_to_learn(&self, out: &mut TomlLines, note: &CaseNote) {
        let wording = self.wording;
        if let Some(topic) = note.topic {
            out.set("question", self.question_of(note, topic))
                .list("asked_by", cues::of_topic(wording, topic));
        } else if note.opened_by.len() == 1 {
            // Whoever has the note that opens it can also name anything from that part of the story.
            out.list(
                "asked_by",
                self.cues_of(|other| other.device == note.device),
            );
        }
        if let Some(after) = &note.after {
            out.list("question_after", [self.id_of(after)]);
        }
        if let Some(secret) = &note.covers {
            out.set("covers", self.id_of(secret));
        }
        if !note.opened_by.is_empty() {
            let kind = if note.opened_by.len() == 2 {
                "contradiction"
            } else {
                "knows"
            };
            let ids: Array = note.opened_by.iter().map(|key| self.id_of(key)).collect();
            out.set("secret", true)
                .set("tell_if", inline_table([(kind, ids)]));
        }
    }
}
