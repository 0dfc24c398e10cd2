//! Checks `[questions]`, `[answers]` and the answers of each character.

use super::cast::CheckedCast;
use super::context::CheckContext;
use parlor_model::files::json_schema::escape;
use parlor_model::text::spelling::{nearest, shorten, suggest};
use parlor_world::answers::{
    ABOUT_PREFIX, ANSWER_SYMBOLS, AnswersTable, QUESTIONS_WITH_TOLD, SHARED_QUESTIONS,
    ScriptedAnswers, TOLD_SYMBOL,
};
use parlor_world::file::WorldFile;
use parlor_world::{DialectKind, DialectSpec};
use serde_json::json;
use std::collections::BTreeMap;

const SYMBOLS_HELP: &str = "an answer may use #me#, #you#, #like#, #catchphrase#, #home#, #here# and #friend#, and \
    under 'remembered' #told#; for the signs themselves write \\#, \\[ and \\]";

#[rustfmt::skip] // a table
const SUSPECTS_ANSWERS: [(&str, [&str; 2]); 8] = [
    ("hello", ["Good day. What do you want to know?", "I was expecting you."]),
    ("introduced", ["How do you do?", "So you are the one who asks the questions."]),
    ("thanks", ["Not at all.", "Was there anything else?"]),
    ("praise", ["That is kind of you.", "You are kinder than I expected."]),
    ("insult", ["There is no call for that.", "That won't make me say more."]),
    ("goodbye", ["You know where to find me.", "Good day to you."]),
    ("unknown", ["I don't follow. Could you put it another way?", "Please ask me that in other words."]),
    ("listening", ["I am listening.", "I don't quite follow. What do you want to know?"]),
];

/// Checks the questions and every table of answers, and returns the world's scripted answers.
pub(super) fn check(
    context: &CheckContext<'_>,
    file: &WorldFile,
    cast: &CheckedCast,
) -> ScriptedAnswers {
    let check = AnswersCheck {
        context,
        file,
        cast,
    };
    check.check_questions();
    check.check_table(&file.answers, "/answers");

    let mut by_character = BTreeMap::new();
    for (index, table) in file.characters.iter().enumerate() {
        if table.answers.0.is_empty() {
            continue;
        }
        check.check_table(&table.answers, &format!("/characters/{index}/answers"));
        // An invalid character is left out of the cast, which shifts the indexes. That is harmless,
        // because no world is built then.
        if let Some(character) = cast.characters.get(index) {
            by_character.insert(character.slug.clone(), table.answers.clone());
        }
    }

    ScriptedAnswers::new(file.questions.clone(), common_answers(file), by_character)
}

/// The table `[answers]`. A mystery without a dialect gets plain answers, since its suspects would otherwise speak
/// gibberish between their clues.
fn common_answers(file: &WorldFile) -> AnswersTable {
    let mut answers = file.answers.clone();
    if file.mystery.is_some() && file.dialects.is_empty() {
        for (question, plain) in SUSPECTS_ANSWERS {
            let entry = answers.0.entry(question.to_owned());
            entry.or_insert_with(|| plain.map(str::to_owned).into());
        }
    }
    answers
}

fn shared_question_names() -> impl Iterator<Item = &'static str> + Clone {
    SHARED_QUESTIONS.iter().map(|(name, _)| *name)
}

struct AnswersCheck<'a> {
    context: &'a CheckContext<'a>,
    file: &'a WorldFile,
    cast: &'a CheckedCast,
}

impl AnswersCheck<'_> {
    /// Checks that each of the world's own questions has phrases, and that somebody answers it.
    fn check_questions(&self) {
        for (name, phrases) in &self.file.questions {
            let at = format!("/questions/{}", escape(name));
            let short_name = shorten(name);
            let have_words = phrases
                .iter()
                .all(|phrase| phrase.contains(char::is_alphanumeric));
            if phrases.is_empty() || !have_words {
                let message =
                    format!("the question '{short_name}' needs words in each of its phrases");
                let help = "list what people say when they ask it: [\"bus\", \"how long\"]";
                self.context.report_with_help(&at, message, help);
            }
            let mut tables = self
                .file
                .characters
                .iter()
                .map(|table| &table.answers)
                .chain([&self.file.answers]);
            if !tables.any(|table| table.0.contains_key(name)) {
                let message = format!("nobody answers the question '{short_name}'");
                let help =
                    format!("add {short_name} = [\"..\"] to [answers] or [characters.answers]");
                self.context.report_with_help(&at, message, &help);
            }
        }
    }

    fn check_table(&self, table: &AnswersTable, at: &str) {
        for (question, answers) in &table.0 {
            let at = format!("{at}/{}", escape(question));
            self.check_question_key(question, &at);
            for (index, answer) in answers.iter().enumerate() {
                self.check_answer(question, answer, &format!("{at}/{index}"));
            }
        }
    }

    /// Checks that a key in a table of answers names a shared question, one of the world's own, or a member of the
    /// cast.
    fn check_question_key(&self, question: &str, at: &str) {
        if shared_question_names().any(|name| name == question)
            || self.file.questions.contains_key(question)
        {
            return;
        }
        let short_name = shorten(question);
        match question.strip_prefix(ABOUT_PREFIX) {
            Some(slug) if self.cast.has(slug) || !self.cast.is_complete => {}
            Some(slug) => self.context.report_lazily(at, || {
                let message = format!("'{short_name}' is about nobody in the cast");
                (message, suggest(slug, "the cast", self.cast.slugs()))
            }),
            None => self.context.report_lazily(at, || {
                let mut known_questions: Vec<&str> = shared_question_names().collect();
                known_questions.extend(self.file.questions.keys().map(String::as_str));
                let advice = format!(
                    "list the words that ask it under [questions]: {short_name} = [\"..\"]"
                );
                let help = match nearest(question, known_questions) {
                    Some(near) => format!("did you mean '{near}'? otherwise {advice}"),
                    None => advice,
                };
                (format!("there is no question '{short_name}'"), help)
            }),
        }
    }

    /// Checks an answer as a grammar rule, using the check of the `grammar` dialect kind.
    fn check_answer(&self, question: &str, answer: &str, at: &str) {
        let mut kinds = self.context.vocabulary.dialects.iter();
        let Some(entry) = kinds.find(|entry| entry.kind == DialectKind::Grammar) else {
            return;
        };
        // An answer without any of the grammar's special characters can't be wrong.
        if !answer.contains(['#', '[', ']', '\\']) || self.context.is_full() {
            return;
        }

        let mut rules = json!({ "origin": answer });
        let told_symbol = QUESTIONS_WITH_TOLD
            .contains(&question)
            .then_some(TOLD_SYMBOL);
        // Each symbol that an answer may use gets a placeholder rule, so that only other symbols are reported.
        for symbol in ANSWER_SYMBOLS.into_iter().chain(told_symbol) {
            rules[symbol] = json!(symbol);
        }
        let spec = DialectSpec {
            rules: Some(rules),
            ..DialectSpec::new(DialectKind::Grammar)
        };

        for sentence in (entry.check)(&spec) {
            let problem = bare_problem(&sentence);
            let message = format!("in an answer to '{}': {problem}", shorten(question));
            self.context.report_with_help(at, message, SYMBOLS_HELP);
        }
    }
}

/// Strips the location and the remedy from a grammar's problem, because they refer to a grammar's file.
fn bare_problem(sentence: &str) -> &str {
    let with_remedy = sentence.split_once(": ").map_or(sentence, |(_, rest)| rest);
    with_remedy
        .split_once(" (")
        .map_or(with_remedy, |(problem, _)| problem)
}
