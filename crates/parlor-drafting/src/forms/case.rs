//! The forms that only a mystery has.

use super::FormWriter;
use crate::draft::numbered;
use crate::field::{FieldKind, FormField};
use crate::form::PartForm;
use crate::part::DraftPart;
use parlor_model::text::words;

const CRIMES: &[&str] = &["murder", "theft", "sabotage"];

impl FormWriter<'_> {
    /// Asks for the kind of crime, its victim, its object and its scene. A story whose crime doesn't happen unseen at
    /// night is also retold.
    pub(super) fn crime(&self) -> PartForm {
        let mut fields = vec![
            FormField::new(
                "crime",
                FieldKind::Choice(CRIMES),
                "murder, theft or sabotage, whichever fits the story",
            )
            .with_fallbacks(vec![CRIMES[0].to_owned()]),
            FormField::new(
                "victim",
                FieldKind::Name,
                "first and last name of the victim",
            )
            .with_fallbacks(self.fallbacks("victim", 0, &[])),
            FormField::new(
                "object",
                FieldKind::Thing,
                self.with_beginning(
                    "the weapon or poison, or the thing that was stolen or wrecked",
                    "a",
                ),
            )
            .with_fallbacks(self.fallbacks("weapon", 0, &[])),
            FormField::new(
                "scene",
                FieldKind::Place,
                self.with_beginning("the room or spot where it happened", "in the"),
            )
            .with_fallbacks(self.fallbacks("scene", 0, &[])),
        ];

        if self.draft.conflicts_with_frame() {
            let ask = "the story in one or two full sentences, changed so that the crime happened last night with nobody \
                       watching. Name no hour, and keep all other details";
            let retold = FormField::new("retold", FieldKind::Paragraph, ask).unlike(&self.idea());
            fields.push(
                retold
                    .with_fallbacks(vec![self.place().to_owned()])
                    .allowing_duplicates(),
            );
        }
        self.form(
            &self.idea_and_place(),
            "A crime was committed there last night.",
            fields,
        )
    }

    /// Asks for a room for each ring of innocent suspects. None of them may be the scene of the crime.
    pub(super) fn places(&self) -> PartForm {
        let scene = self
            .draft
            .brief
            .phrasebook()
            .bare(self.draft.value(DraftPart::Crime, "scene"));
        let task = "Name small back rooms where people there could hide from their work.";
        let fields = (0..self.plan.rings.len()).map(|number| {
            FormField::new(
                numbered("room", number),
                FieldKind::Place,
                self.with_beginning("the name of a room", "in the"),
            )
            .not_only_from(&format!("{} {scene}", self.place()))
            .unlike(scene)
            .with_fallbacks(self.fallbacks("place", number, &[]))
        });
        self.form(&self.premise(), task, fields.collect())
    }

    pub(super) fn things(&self) -> PartForm {
        let task = format!(
            "List {} different small personal things that somebody there could drop from a pocket.",
            self.draft.brief.cast_size
        );
        let fields = self.character_numbers().map(|number| {
            FormField::new(
                numbered("thing", number),
                FieldKind::Thing,
                self.with_beginning("a thing in two to four words", "a"),
            )
            .with_fallbacks(self.fallbacks("thing", number, &[]))
        });
        self.form(&self.premise(), &task, fields.collect())
    }

    /// Asks for each suspect's grudge against the victim.
    pub(super) fn motives(&self) -> PartForm {
        let victim = self.victim();

        let people = self
            .character_numbers()
            .map(|number| format!("{} ({})", self.draft.name(number), self.job(number)));
        let task = format!(
            "{} each had a different grudge against {victim}. Use their names. \
                 The detective hears these as motives, so each must be serious, some \
                 months old, and known to others.",
            people.collect::<Vec<_>>().join(", ")
        );

        let fields = self.character_numbers().map(|number| {
            let name = self.draft.name(number);
            let ask = format!("one short sentence: what {victim} had done to {name}");
            FormField::new(numbered("grudge", number), FieldKind::Sentence, ask)
                .requiring_one_of(self.name_words(number))
                .with_fallbacks(self.fallbacks(
                    "motive",
                    number,
                    &[("name", name), ("victim", victim)],
                ))
        });
        self.form(&self.premise(), &task, fields.collect())
    }

    /// Asks how the culprit did it and, in a mystery with devices, for their confession.
    pub(super) fn truth(&self) -> PartForm {
        let culprit = self.plan.culprit;
        let name = self.draft.name(culprit);
        let grudge = self
            .draft
            .value(DraftPart::Motives, &numbered("grudge", culprit));
        let crime = self.draft.value(DraftPart::Crime, "crime");
        let scene = self.draft.value(DraftPart::Crime, "scene");
        let object = self.draft.value(DraftPart::Crime, "object");
        let mut task = format!(
            "{grudge} So last night {name} committed a {crime} {scene}. The victim was {}, and \
             it involved {object}. Players read your sentence when the case is closed.",
            self.victim()
        );

        let tool = self.draft.value(DraftPart::Scene, "tool");
        if !tool.is_empty() {
            task += &format!(" The tool was {tool}.");
        }

        let bare_object = self.draft.brief.phrasebook().bare(object);
        let ask = format!("one short sentence in the past tense: what {name} did with {object}");
        let field = FormField::new("how", FieldKind::Sentence, ask)
            .requiring_one_of(words::query_terms(bare_object))
            .forbidding(self.name_words_of_others(culprit))
            .with_fallbacks(self.fallbacks("how", 0, &[("name", name)]));
        let mut fields = vec![field];
        if !self.draft.devices.is_empty() {
            let ask = self.with_beginning(
                &format!(
                    "what {name} says on being unmasked: why last night, in two short sentences"
                ),
                "I",
            );
            fields.push(
                FormField::new("confession", FieldKind::Speech, ask)
                    .forbidding(self.name_words(culprit))
                    .with_fallbacks(self.fallbacks("last-words", 0, &[])),
            );
        }
        self.form(&self.premise(), &task, fields)
    }
}
