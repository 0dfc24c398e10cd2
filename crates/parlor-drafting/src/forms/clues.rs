//! The forms of a mystery that is built from devices.

use super::FormWriter;
use crate::casting::CastDevice;
use crate::device::{DeviceFieldKind, GuiltElement};
use crate::draft::numbered;
use crate::field::{FieldKind, FormField};
use crate::form::PartForm;
use crate::part::DraftPart;
use crate::phrasebook::fill;
use parlor_model::text::words;

/// How many observations have nothing to do with the crime.
pub(crate) const ODDITIES: usize = 2;
/// Anything longer tends to be a confession of its own.
const EXCLAMATION_CHARS_MAX: usize = 60;

impl FormWriter<'_> {
    /// Asks for the details around the crime: the victim's portrait, the sight in the morning, the tool and its store,
    /// and some oddities that lead nowhere.
    pub(super) fn scene(&self) -> PartForm {
        let victim = self.victim();
        let object = self.draft.value(DraftPart::Crime, "object");
        let mut fields = vec![
            self.stock_field(
                "portrait",
                FieldKind::Sentence,
                0,
                format!(
                    "one sentence for the briefing, with the name {victim}: their \
                 position there, and what they were like"
                ),
            )
            .requiring_one_of(words::query_terms(victim)),
            self.stock_field(
                "sight",
                FieldKind::Sentence,
                0,
                "one short sentence in the past tense: how the room looked this \
                 morning, without people, clocks or keys",
            ),
        ];

        let is_murder = self.draft.value(DraftPart::Crime, "crime") == "murder";
        if !is_murder {
            fields.push(self.stock_field(
                "tool",
                FieldKind::Thing,
                0,
                self.with_beginning("the tool that the culprit needed", "a"),
            ));
        }
        let tool = if is_murder { object } else { "that tool" };
        fields.push(
            self.place_field(
                "store".to_owned(),
                &format!("the locked storeroom, away from the scene, in which {tool} was kept"),
            )
            .with_fallbacks(self.fallbacks("store", 0, &[])),
        );

        fields.extend((0..ODDITIES).map(|number| {
            let ask = "one short sentence without names: an odd but harmless thing that \
                 was noticed there this week, to distract the detective";
            FormField::new(numbered("oddity", number), FieldKind::Sentence, ask)
                .with_fallbacks(self.fallbacks("oddity", number, &[]))
        }));
        self.form(&self.premise(), &self.case_summary(), fields)
    }

    /// Asks for the places where suspects without an alibi say that they were.
    pub(super) fn haunts(&self) -> PartForm {
        let fields = self.character_numbers().map(|number| {
            self.place_field(numbered("room", number), "the name of a room or spot")
                .with_fallbacks(self.fallbacks("haunt", 0, &[]))
        });
        let task = format!(
            "Suspects will say where they spent the evening alone. Name different places there. {}",
            self.taken_places()
        );
        self.form(&self.premise(), &task, fields.collect())
    }

    /// Asks for a suspect's answers to the detective, and for gossip about them. Every suspect is asked alike, so the
    /// culprit doesn't sound guiltier than the others.
    pub(super) fn suspect(&self, number: usize) -> PartForm {
        let name = self.draft.name(number);
        let victim = self.victim();
        let speeches = [
            (
                "memory",
                format!("your answer to \"What was {victim} like?\", in one short sentence"),
            ),
            (
                "hurt",
                "your answer when the detective brings up your grudge: say how it \
                 felt at the time, and not how things stand now"
                    .to_owned(),
            ),
            (
                "denial",
                "your indignant answer to \"Did you do it?\", without an alibi".to_owned(),
            ),
            (
                "cornered",
                "the three to six words that you exclaim before you own up \
                 to something embarrassing"
                    .to_owned(),
            ),
        ];

        let [memory, hurt, denial, mut cornered] = speeches.map(|(key, ask)| {
            self.stock_field(key, FieldKind::Speech, number, ask)
                .forbidding(self.name_words(number))
                .allowing_duplicates()
        });
        cornered.chars_max = EXCLAMATION_CHARS_MAX;
        let mut fields = vec![memory, hurt, denial, cornered];

        let ask = format!(
            "one short sentence of gossip about a harmless habit of {name}, beginning with \"{name}\""
        );
        fields.push(
            FormField::new("quirk", FieldKind::Sentence, ask)
                .requiring_one_of(self.name_words(number))
                .with_fallbacks(self.fallbacks("looks", number, &[("name", name)])),
        );

        let task = format!(
            "{} You are {}. Your grudge: {} A detective is questioning you. Speak as this person would.",
            self.case_summary(),
            self.introduction(number),
            self.draft
                .value(DraftPart::Motives, &numbered("grudge", number))
        );
        self.form(&self.premise(), &task, fields)
    }

    /// The fields of the devices for one of motive, means and opportunity.
    pub(super) fn clues(&self, element: usize) -> PartForm {
        let devices = self.draft.devices_of(GuiltElement::ALL[element]);
        let mut fields = Vec::new();
        for (position, cast) in devices.enumerate() {
            let field_names = cast.device().fields.keys();
            fields.extend(field_names.map(|name| self.device_field(cast, position, name)));
        }

        // A thing or a sentence may refer to a place, so the model writes the places first.
        fields.sort_by_key(|field| {
            (
                field.kind != FieldKind::Place,
                field.kind == FieldKind::Speech,
            )
        });

        let people: Vec<_> = self
            .character_numbers()
            .map(|number| format!("{} ({})", self.draft.name(number), self.job(number)))
            .collect();
        let task = format!(
            "{} The suspects are {}. Invent details for their statements that belong to this very place and time. {}",
            self.case_summary(),
            people.join(", "),
            self.taken_places()
        );
        self.form(&self.premise(), &task, fields)
    }

    /// One field of a device. `position` is that of the device among those of its part.
    fn device_field(&self, cast: &CastDevice, position: usize, name: &str) -> FormField {
        let device_field = &cast.device().fields[name];
        let key = numbered(name, position);
        let ask = fill(&device_field.ask, &self.draft.names_in(cast));

        let (field, stock_key) = match device_field.kind {
            DeviceFieldKind::Place => (self.place_field(key, &ask), "place"),
            DeviceFieldKind::Thing => (
                FormField::new(
                    key,
                    FieldKind::Thing,
                    self.with_beginning(&format!("{ask}; two to five words"), "a"),
                ),
                "thing",
            ),
            DeviceFieldKind::Speech => (
                self.speech_field(key, &ask, &self.words_before(cast, name)),
                "confession",
            ),
        };

        let fallbacks = match cast.device().fallback(&self.draft.brief.language, name) {
            Some(fallback) => vec![fallback.clone()],
            None => self.fallbacks(stock_key, position, &[]),
        };
        field.with_fallbacks(fallbacks)
    }

    /// A sentence within a suspect's statement, which must add something to the words `before` it.
    fn speech_field(&self, key: String, ask: &str, before: &str) -> FormField {
        let full_ask = self.with_beginning(
            &format!("{ask}. They have just said \"{before}\" Write their next short sentence"),
            "I",
        );
        FormField::new(key, FieldKind::Speech, full_ask)
            .forbidding(self.speaker_of(ask))
            .not_only_from(before)
    }

    /// What precedes a field in the phrase of a device that uses it.
    fn words_before(&self, cast: &CastDevice, field: &str) -> String {
        let (before, _) = cast
            .device()
            .phrases(&self.draft.brief.language)
            .values()
            .find_map(|phrase| phrase.split_once(&format!("{{{field}}}")))
            .unwrap_or_default();
        let mut values = self.draft.names_in(cast);
        values.extend(
            cast.device()
                .fields
                .keys()
                .map(|other| (other.as_str(), "…")),
        );
        fill(before.trim(), &values)
    }

    /// The words of the name with which the request for a speech begins.
    fn speaker_of(&self, ask: &str) -> Vec<String> {
        self.character_numbers()
            .find(|number| ask.starts_with(self.draft.name(*number)))
            .map_or_else(Vec::new, |number| self.name_words(number))
    }

    fn case_summary(&self) -> String {
        let [crime, scene, object] =
            ["crime", "scene", "object"].map(|key| self.draft.value(DraftPart::Crime, key));
        format!(
            "Last night's crime was {crime} {scene}. The victim was {}, and it involved {object}.",
            self.victim()
        )
    }

    /// A sentence that tells the model which places are in use. It must invent others, because two statements about one
    /// place could contradict each other by accident.
    fn taken_places(&self) -> String {
        let mut places = vec![
            self.draft.value(DraftPart::Crime, "scene"),
            self.draft.value(DraftPart::Scene, "store"),
        ];
        places.extend(self.character_numbers().map(|number| {
            self.draft
                .value(DraftPart::Places, &numbered("room", number))
        }));
        for cast in &self.draft.devices {
            let fields = cast
                .device()
                .fields
                .iter()
                .filter(|(_, field)| matches!(field.kind, DeviceFieldKind::Place));
            places.extend(fields.map(|(name, _)| {
                let (part, key) = self.draft.field_of(cast, name);
                self.draft.value(part, &key)
            }));
        }
        places.retain(|place| !place.is_empty());
        format!("These places are taken: {}.", places.join("; "))
    }

    /// A place other than the scene.
    fn place_field(&self, key: String, ask: &str) -> FormField {
        let scene = self
            .draft
            .brief
            .phrasebook()
            .bare(self.draft.value(DraftPart::Crime, "scene"));
        FormField::new(
            key,
            FieldKind::Place,
            self.with_beginning(&format!("{ask}; three to six words"), "in the"),
        )
        .unlike(scene)
        .not_only_from(scene)
    }

    /// A field whose fallbacks are in the phrasebook under its key.
    fn stock_field(
        &self,
        key: &str,
        kind: FieldKind,
        number: usize,
        ask: impl Into<String>,
    ) -> FormField {
        FormField::new(key, kind, ask).with_fallbacks(self.fallbacks(
            key,
            number,
            &[("victim", self.victim())],
        ))
    }
}
