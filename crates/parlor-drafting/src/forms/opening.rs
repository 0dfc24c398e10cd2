//! The first forms of every draft, which read what the person has written.

use super::{FormWriter, SUMMARY_TOKENS_MAX};
use crate::field::{FieldKind, FormField};
use crate::form::PartForm;
use crate::language;
use crate::phrasebook::{DraftPattern, capitalised};
use parlor_llm::tokens::head;
use parlor_model::text::words;
use parlor_ranking::TermSet;

/// An idea up to this long fits into the premise with all its details.
const WHOLE_IDEA_CHARS_MAX: usize = 300;

impl FormWriter<'_> {
    pub(super) fn language(&self) -> PartForm {
        let brief = &self.draft.brief;
        let field = FormField::new(
            "language",
            FieldKind::Language,
            "the name of that language, as one word",
        )
        .with_fallbacks(vec![brief.language.clone()])
        .allowing_duplicates();
        let task = "In which language is the text in quotation marks written? It \
                 doesn't matter where the story is set.";
        PartForm {
            language: language::ENGLISH.to_owned(),
            ..self.form(head(&brief.source, SUMMARY_TOKENS_MAX), task, vec![field])
        }
    }

    pub(super) fn story(&self, number: usize) -> PartForm {
        let passage = self.passages[number];
        let beginning = head(passage, SUMMARY_TOKENS_MAX).to_owned();
        let fields = vec![
            FormField::new(
                "people",
                FieldKind::Names,
                "the names of the people in it, with commas between them",
            ),
            FormField::new(
                "summary",
                FieldKind::Sentence,
                "one sentence that says where it is set and what happens",
            )
            .with_fallbacks(vec![beginning]),
        ];
        self.form(passage, "Read this passage.", fields)
    }

    /// Asks for the title, the place and the premise. For a mystery with devices, it also asks whether the story fits a
    /// crime that happens unseen at night.
    pub(super) fn setting(&self) -> PartForm {
        let title = capitalised(&self.draft.brief.name.as_str().replace('-', " "));
        let mut fields = vec![
            FormField::new("title", FieldKind::Phrase, "a title of two to five words")
                .with_fallbacks(vec![title])
                .allowing_duplicates(),
            FormField::new(
                "about",
                FieldKind::Sentence,
                "one short sentence that describes the place, without people or events",
            )
            .with_fallbacks(self.fallbacks("about", 0, &[])),
            self.premise_field(),
        ];

        let mut task = "Name the story, and set the scene.".to_owned();
        if self.draft.pattern() == DraftPattern::Devices {
            task += " In this game, the crime happens unseen at eleven at night, and is discovered in the morning.";
            let ask = "no if the story says that the crime happens at another time or while people watch, otherwise yes";
            fields.push(FormField {
                is_optional: true,
                ..FormField::new("fits", FieldKind::Choice(&["yes", "no"]), ask)
            });
        }
        self.form(&self.idea(), &task, fields)
    }

    /// The person's own words are the fallback if the model loses their details, such as a year.
    fn premise_field(&self) -> FormField {
        let brief = &self.draft.brief;
        let idea = self.idea();
        let ask = "the story in one or two full sentences, which players read first. \
                 Keep its words and all its details, such as the year";
        let mut field = FormField::new("premise", FieldKind::Paragraph, ask).allowing_duplicates();
        field.fallbacks.extend(field.accept(&idea, None));

        if self.passages.is_empty() && idea.chars().count() <= WHOLE_IDEA_CHARS_MAX {
            field.required = words::query_terms(&idea);
            // Only numbers of three or more digits, such as years, are required.
            field
                .required
                .retain(|word| word.len() > 2 && word.bytes().all(|byte| byte.is_ascii_digit()));
            // The idea's words can only be kept if the draft is in the idea's language.
            if brief.asks_language || language::of_text(&idea) == brief.language {
                field.retained = TermSet::of_subjects(&idea);
            }
        }
        field
    }
}
