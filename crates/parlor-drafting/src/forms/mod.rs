//! What the model is asked for each part of a draft.
//!
//! Each task is small, says what the fields are for, and asks for lists in one call, because a small model repeats itself
//! across calls but not within one.

mod case;
mod clues;
mod names;
mod opening;

pub(crate) use self::clues::ODDITIES;

use crate::draft::{DraftedWorld, numbered};
use crate::field::{FieldKind, FormField};
use crate::form::{FieldValues, PartForm};
use crate::part::DraftPart;
use crate::phrasebook::{DraftPattern, fill};
use crate::plan::DraftPlan;
use crate::story;
use parlor_llm::tokens::head;
use parlor_model::text::words::ends_sentence;

pub(crate) const QUESTIONS: usize = 4;
pub(crate) const NEWS: usize = 2;
/// How much of a long story a prompt quotes about one person, and how much of each passage's summary.
const EXCERPT_TOKENS_MAX: usize = 250;
const SUMMARY_TOKENS_MAX: usize = 70;

/// The form of a part. The parts that it builds on must be done.
pub(crate) fn form_of(draft: &DraftedWorld, part: DraftPart) -> PartForm {
    let forms = FormWriter {
        draft,
        plan: DraftPlan::of(&draft.brief),
        passages: story::passages(&draft.brief.source),
    };
    match part {
        DraftPart::Language => forms.language(),
        DraftPart::Story(number) => forms.story(number),
        DraftPart::Setting => forms.setting(),
        DraftPart::Crime => forms.crime(),
        DraftPart::Cast => forms.cast(),
        DraftPart::Person(number) => forms.person(number),
        DraftPart::Topics => forms.topics(),
        DraftPart::Talk(number) => forms.talk(number),
        DraftPart::Scene => forms.scene(),
        DraftPart::Suspect(number) => forms.suspect(number),
        DraftPart::Clues(number) => forms.clues(number),
        DraftPart::Places if draft.pattern() == DraftPattern::Rings => forms.places(),
        DraftPart::Places => forms.haunts(),
        DraftPart::Things => forms.things(),
        DraftPart::Motives => forms.motives(),
        DraftPart::Secret(number) => forms.secret(number),
        DraftPart::Truth => forms.truth(),
        DraftPart::Phrases(number) => forms.phrases(number),
    }
}

struct FormWriter<'a> {
    draft: &'a DraftedWorld,
    plan: DraftPlan,
    passages: Vec<&'a str>,
}

impl FormWriter<'_> {
    /// Asks for each character's name and job. Names that the story already has are given, and not asked for.
    fn cast(&self) -> PartForm {
        let story_names = self.people_of_story();
        let mut fields = Vec::new();
        let mut given = FieldValues::new();
        for number in self.character_numbers() {
            let key = numbered("name", number);
            let job_request =
                match story_names.get(number) {
                    Some(name) => {
                        given.insert(key, name.clone());
                        format!("the job or role of {name}, in one to three words")
                    }
                    None => {
                        let ask = format!("first and last name of person {}", number + 1);
                        fields.push(
                            FormField::new(key, FieldKind::Name, ask)
                                .with_fallbacks(self.fallbacks("name", number, &[])),
                        );
                        "their job, in one to three words".to_owned()
                    }
                };
            let job = FormField::new(numbered("job", number), FieldKind::Phrase, job_request);
            fields.push(
                job.with_fallbacks(self.fallbacks("job", number, &[]))
                    .allowing_duplicates(),
            );
        }

        let mut task = format!(
            "Name {} different people who live or work there. Keep any names that the story gives.",
            self.draft.brief.cast_size
        );
        if self.draft.brief.is_mystery {
            task += &format!(" Leave out {}.", self.victim());
        }
        PartForm {
            given,
            reply_tokens_min: 0,
            ..self.form(&self.idea_and_place(), &task, fields)
        }
    }

    /// Asks for one character's greeting, motto, work, wants, hobby and looks.
    fn person(&self, number: usize) -> PartForm {
        let name = self.draft.name(number);
        let field = |key: &str, kind, ask: String| {
            FormField::new(key, kind, ask).with_fallbacks(self.fallbacks(
                key,
                number,
                &[("name", name)],
            ))
        };
        // A greeting with the character's own name is a description and not a speech, so the name is forbidden.
        let speech =
            |key, ask| field(key, FieldKind::Speech, ask).forbidding(self.name_words(number));

        let fields = vec![
            speech(
                "greeting",
                "your exact words when you greet somebody".to_owned(),
            ),
            speech("saying", "a short motto of yours".to_owned()),
            speech(
                "work",
                self.with_beginning("one short sentence about your job", "I"),
            ),
            field(
                "wants",
                FieldKind::Sentence,
                self.with_beginning("what you want most", "To"),
            ),
            field(
                "like",
                FieldKind::Phrase,
                "a hobby of yours, in one or two words".to_owned(),
            )
            .allowing_duplicates(),
            field(
                "looks",
                FieldKind::Sentence,
                format!("one short sentence about how {name} looks, beginning with \"{name}\""),
            ),
        ];

        let mut task = format!(
            "You are {}. Speak as this person would.",
            self.introduction(number)
        );
        if self.draft.brief.is_mystery {
            task += " This is how a detective first meets you, so say nothing about the crime.";
        }
        self.form(&self.idea_and_place_for(number), &task, fields)
    }

    fn topics(&self) -> PartForm {
        let questions = (0..QUESTIONS).map(|number| {
            let ask = "a short personal question that one of them asks another";
            FormField::new(numbered("question", number), FieldKind::Question, ask)
                .with_fallbacks(self.aligned_fallback("question", number))
        });
        let news = (0..NEWS).map(|number| {
            let ask = "one short sentence about a small event there today, without names";
            FormField::new(numbered("news", number), FieldKind::Sentence, ask)
                .with_fallbacks(self.aligned_fallback("news", number))
        });
        let task = "List different things that the people there talk about every day.";
        self.form(
            &self.idea_and_place(),
            task,
            questions.chain(news).collect(),
        )
    }

    fn talk(&self, number: usize) -> PartForm {
        let name = self.draft.name(number);
        let friend = self.draft.name(self.plan.cast[number].friends[0]);

        let mut fields: Vec<_> = (0..QUESTIONS)
            .map(|question| self.answer_field(question))
            .collect();
        let opinion = FormField::new(
            "opinion",
            FieldKind::Speech,
            format!("the answer to \"What do you think of {friend}?\""),
        );
        fields.push(opinion.with_fallbacks(self.fallbacks("opinion", number, &[("name", friend)])));
        let task = format!(
            "You are {}. Answer each question as {name} would, in one short sentence in the first person.",
            self.introduction(number)
        );
        self.form(&self.idea_and_place_for(number), &task, fields)
    }

    fn answer_field(&self, question: usize) -> FormField {
        let key = numbered("question", question);
        // The plain answers fit only the plain questions, and the last of them fits any.
        let fallback_number = if self.draft.has_fallback(DraftPart::Topics, &key) {
            question
        } else {
            QUESTIONS - 1
        };
        let ask = format!(
            "the answer to \"{}\"",
            self.draft.value(DraftPart::Topics, &key)
        );
        FormField::new(numbered("answer", question), FieldKind::Speech, ask)
            .with_fallbacks(self.aligned_fallback("answer", fallback_number))
    }

    /// The culprit's secret is asked for like any other, and serves as an excuse.
    fn secret(&self, number: usize) -> PartForm {
        let name = self.draft.name(number);
        let ask = self.with_beginning(
            &format!("{name} admits what exactly it is, in one short sentence"),
            "I",
        );
        let field = FormField::new("confession", FieldKind::Speech, ask)
            .forbidding(self.name_words(number))
            .with_fallbacks(self.fallbacks("confession", number, &[]));
        let task = format!(
            "{name} ({}) has a harmless secret. It is about {}.",
            self.job(number),
            self.plan.cast[number].secret_theme
        );
        self.form(&self.premise(), &task, vec![field])
    }

    /// Asks for the translation of the batch of stock phrases with this `number`.
    fn phrases(&self, number: usize) -> PartForm {
        let phrases = self
            .draft
            .untranslated()
            .into_iter()
            .nth(number)
            .unwrap_or_default();
        let fields = phrases.into_iter().map(|(key, phrase)| {
            FormField::new(key, FieldKind::Translation(phrase.to_owned()), phrase)
                .with_fallbacks(vec![phrase.to_owned()])
        });
        let task = format!(
            "Translate each field into {}. Keep the words in braces as they are. They stand for names, things, and \
             places that include their preposition.",
            self.draft.brief.language
        );
        self.form(
            head(&self.premise(), SUMMARY_TOKENS_MAX),
            &task,
            fields.collect(),
        )
    }

    fn form(&self, background: &str, task: &str, fields: Vec<FormField>) -> PartForm {
        PartForm {
            language: self.draft.brief.language.clone(),
            background: background.to_owned(),
            task: task.to_owned(),
            fields,
            given: FieldValues::new(),
            reply_tokens_min: 0,
        }
    }

    /// Adds to a request how the value is to begin. That keeps a small model to the form. In another language it would
    /// copy the English words, so the form is described instead.
    fn with_beginning(&self, ask: &str, beginning: &str) -> String {
        if self.draft.brief.is_english() {
            return format!("{ask}, beginning with \"{beginning}\"");
        }
        let form = match beginning {
            "a" => ", with an indefinite article",
            "in the" => ", with its preposition",
            "I" => ", in the first person",
            _ => "",
        };
        format!("{ask}{form}")
    }

    /// The plain values for a field, beginning with one that depends on the seed and on `number`.
    fn fallbacks(&self, key: &str, number: usize, values: &[(&str, &str)]) -> Vec<String> {
        let all = self.draft.brief.phrasebook().fallbacks(key);
        all.iter()
            .cycle()
            .skip((self.plan.variant + number) % all.len().max(1))
            .take(all.len())
            .map(|phrase| fill(phrase, values))
            .collect()
    }

    /// Only the plain value at position `number`, whatever the seed. Questions and answers at the same position fit
    /// together.
    fn aligned_fallback(&self, key: &str, number: usize) -> Vec<String> {
        let all = self.draft.brief.phrasebook().fallbacks(key);
        all.iter().skip(number).take(1).cloned().collect()
    }

    /// The numbers of the characters.
    fn character_numbers(&self) -> std::ops::Range<usize> {
        0..self.draft.brief.cast_size
    }

    /// The person's sentence, or the summaries of their story.
    fn idea(&self) -> String {
        if self.passages.is_empty() {
            return self.draft.brief.source.clone();
        }
        let summaries: Vec<_> = (0..self.passages.len())
            .map(|number| self.draft.value(DraftPart::Story(number), "summary"))
            .map(|summary| head(summary, SUMMARY_TOKENS_MAX))
            .collect();
        summaries.join(" ")
    }

    fn place(&self) -> &str {
        self.draft.value(DraftPart::Setting, "about")
    }

    /// What every call is told: the person's own sentence, or what the model has made of their story, and the place.
    fn premise(&self) -> String {
        if self.passages.is_empty() && !self.draft.conflicts_with_frame() {
            self.idea_and_place()
        } else {
            self.draft.premise_and_place()
        }
    }

    fn idea_and_place(&self) -> String {
        let idea = self.idea();
        let stop = if idea.ends_with(ends_sentence) {
            ""
        } else {
            "."
        };
        format!("{idea}{stop} {}", self.place())
    }

    /// Like [`Self::idea_and_place`], but of a long story only what it says about one character.
    fn idea_and_place_for(&self, number: usize) -> String {
        if self.passages.is_empty() {
            return self.idea_and_place();
        }
        let excerpt = story::sentences_with(&self.draft.brief.source, &self.name_words(number));
        format!("{} {}", self.premise(), head(&excerpt, EXCERPT_TOKENS_MAX))
    }

    fn victim(&self) -> &str {
        self.draft.value(DraftPart::Crime, "victim")
    }

    fn job(&self, number: usize) -> &str {
        self.draft.value(DraftPart::Cast, &numbered("job", number))
    }

    /// A character's name, job and two traits, as in "Ann (cook), who is shy and warm".
    fn introduction(&self, number: usize) -> String {
        let [(.., first), (.., second)] = self.plan.cast[number].traits;
        format!(
            "{} ({}), who is {first} and {second}",
            self.draft.name(number),
            self.job(number)
        )
    }
}
