//! What characters answer a person when no language model speaks for them.

use super::{Character, Origin, World};
use parlor_model::text::name::Slug;
use parlor_model::text::searchable;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The kinds of line that Parlor recognises in every world, each with its description for authors.
#[rustfmt::skip] // a table
pub const SHARED_QUESTIONS: [(&str, &str); 83] = [
    ("hello", "A greeting."),
    ("how-are-you", "How are you? How was your day?"),
    ("doing", "What are you doing? Any plans?"),
    ("talking-about", "What are you talking about? For somebody who has joined a talk about #topic#."),
    ("who", "Who are you? What is your name?"),
    ("age", "How old are you?"),
    ("work", "What do you do for a living?"),
    ("home", "Where do you live? Where are you from?"),
    ("family", "Do you have a family?"),
    ("love", "Are you married, or seeing anybody?"),
    ("friends", "Who are your friends?"),
    ("pets", "Do you have pets?"),
    ("likes", "What do you like? What are your hobbies?"),
    ("liked", "A question about one of the character's likes, which is #like#."),
    ("dislikes", "What can't you stand?"),
    ("food", "What do you like to eat or drink?"),
    ("drink", "What do you drink? Do you like coffee? Default: the answers to food."),
    ("music", "What music do you like?"),
    ("books", "What do you read or watch?"),
    ("films", "What do you watch? Default: the answers to books."),
    ("sport", "Do you do any sport?"),
    ("travel", "Have you travelled? Where would you go?"),
    ("sleep", "Did you sleep well? Are you a morning person?"),
    ("colour", "What is your favourite colour?"),
    ("favourite", "What is your favourite ..? Used if there is no key for the thing that is asked about. #topic# gives only the word \"one\"."),
    ("taste", "Do you like ..? For anything that the character's answers don't mention. #topic# gives only the word \"that\"."),
    ("fear", "What are you afraid of?"),
    ("dream", "What do you dream of?"),
    ("joke", "Tell me a joke."),
    ("story", "Tell me a story, a secret, something interesting."),
    ("advice", "Any advice? How do I make friends?"),
    ("decision", "Should I do it? The character does not know what the person is considering, so the answer must not say yes. Default: the answers to unknown."),
    ("real", "Are you real, or a program?"),
    ("place", "Where are we? What is this place?"),
    ("weather", "What is the weather like?"),
    ("subjects", "What can you do? What shall we talk about?"),
    ("offer", "Would you like some? Shall we go?"),
    ("why", "Why? What do you mean? About what the character has just said."),
    ("really", "Really? Are you sure?"),
    ("more", "Tell me more, or another question about what the character has just said."),
    ("opinion", "What do you think of #other#? The key about-SLUG answers this for one character."),
    ("cross-with", "Used instead of opinion and about-SLUG while the character holds a grudge against #other#. #recalled# is the line that began the quarrel, which either of the two may have said."),
    ("about-me", "What do you think of me? Can we be friends?"),
    ("thanks", "Thank you."),
    ("sorry", "An apology."),
    ("praise", "A compliment."),
    ("insult", "An insult."),
    ("laugh", "Laughter."),
    ("okay", "Yes, no, I see."),
    ("same", "Me too. Default: the answers to okay."),
    ("good-day", "The person is well, or has good news."),
    ("bad-day", "The person is tired, bored or worried."),
    ("good-night", "Good night. Default: the answers to goodbye."),
    ("goodbye", "The person leaves."),
    ("take-care", "Used instead of goodbye and good-night after a line that was not understood. No jokes. Default: a sentence in English."),
    ("introduced", "The person says their name, which is #you# from now on."),
    ("told", "Not used: a script does not repeat what a person states. It is accepted so that older files load."),
    ("noted", "The person states something harmless about themselves, such as their age. Answer warmly. Default, here and for the four keys below: plain sentences in English."),
    ("noted-home", "The person says where they live, or come from."),
    ("noted-work", "The person says what their job is."),
    ("noted-pet", "The person says that they have a pet."),
    ("noted-like", "The person likes something that one of the cast likes."),
    ("remembered", "The person asks for their name, home, job or pet's name. #told# gives it: \"you live in Lisbon\". Pass no judgement on it."),
    ("not-sure", "Used instead of remembered and not-told if the answer may be in a line that was not understood. Default: a plain sentence."),
    ("not-told", "The person asks something about themselves, and has not told anything yet that could answer it."),
    ("no-name", "The person asks for their own name, which the script has not caught. After an answer that ends in \"your name?\", a reply of one word is taken as their name."),
    ("again", "A question whose answers have all been given twice."),
    ("unwritten", "Any other short and harmless question about the character. Default: the answers to unknown."),
    ("unknown", "Any other question. It may be about something serious, and the character may well know the answer. So ask for other words, without a joke and without saying \"I don't know\"."),
    ("listening", "Any other line. It may be good news or something serious, so the answer should only invite the person to say more. It should not comfort, praise, urge or joke."),
    ("scripted", "Not used: a note beside the answer says that a script has not understood. It is accepted so that older files load."),
    ("note-own", "In a mystery: the player puts a note to the suspect who told it. Default, here and for the keys below: plain sentences."),
    ("note-lie", "In a mystery: the note is the suspect's own lie, which is not exposed yet. Default: the answers to note-own, which don't give the lie away."),
    ("note-exposed", "In a mystery: the note is the suspect's own lie, and the player has heard the truth."),
    ("note-witnessed", "In a mystery: the suspect has witnessed what somebody else has already told the player."),
    ("note-about-me", "In a mystery: the note names the suspect, who has not witnessed it."),
    ("note-news", "In a mystery: the suspect knows nothing about the note at first hand."),
    ("note-not-enough", "In a mystery: one of the suspect's secrets needs the note, and something else besides."),
    ("notes-unrelated", "In a mystery: the player puts two notes to the suspect that open no secret together."),
    ("notes-for-another", "In a mystery: the player puts a contradiction to the suspect that somebody else has to explain."),
    ("nothing-new", "In a mystery: the player asks for more, and the suspect has told all that they can."),
    ("accused", "In a mystery: a line accuses the suspect. The case is still open, so the answer must not confess."),
    ("other-accused", "In a mystery: a line accuses another suspect, who is #other#."),
];

/// The shared questions whose answers state lasting facts about a character, the most important first.
#[rustfmt::skip] // one word a line would be half a page
const LIFE_QUESTIONS: [&str; 23] = [
    "who", "age", "work", "home", "family", "love", "friends", "pets", "likes", "dislikes", "place", "fear", "dream",
    "food", "drink", "music", "books", "films", "sport", "travel", "sleep", "colour", "story",
];

/// The start of the key that answers a question about another character: `about-ross`.
pub const ABOUT_PREFIX: &str = "about-";
/// The symbols that an answer may use besides those of every grammar.
pub const ANSWER_SYMBOLS: [&str; 3] = ["home", "here", "friend"];
/// The symbol for what the person said about themselves.
pub const TOLD_SYMBOL: &str = "told";
/// The questions whose answers may use [`TOLD_SYMBOL`].
pub const QUESTIONS_WITH_TOLD: [&str; 2] = ["told", "remembered"];

/// Lists of answers, by the question that they answer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct AnswersTable(pub BTreeMap<String, Vec<String>>);

impl AnswersTable {
    /// The answers to a question; empty if there are none.
    pub fn answers_to(&self, question: &str) -> &[String] {
        self.0.get(question).map_or(&[], Vec::as_slice)
    }
}

impl JsonSchema for AnswersTable {
    fn schema_name() -> Cow<'static, str> {
        "AnswersTable".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let shared: Map<_, _> = SHARED_QUESTIONS
            .iter()
            .map(|(name, description)| ((*name).to_owned(), answer_list_schema(description)))
            .collect();
        let custom =
            answer_list_schema("Answers to one of [questions], or about a character (about-SLUG).");
        json_schema!({
            "description": "Lists of answers, by question. An answer may use #me#, #you#, #like#, #catchphrase#, #home#, #here# and #friend#.",
            "type": "object",
            "properties": shared,
            "additionalProperties": custom,
        })
    }
}

fn answer_list_schema(description: &str) -> Value {
    let answer = json!({ "type": "string", "minLength": 1, "maxLength": 600 });
    json!({ "description": description, "type": "array", "items": answer, "minItems": 1, "maxItems": 100 })
}

/// All answers of a world.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ScriptedAnswers {
    /// The world's own questions, each with the phrases that ask it.
    pub questions: BTreeMap<String, Vec<String>>,
    /// The names of those questions, by the [`letters_of`] each of their phrases.
    by_phrase: BTreeMap<String, Vec<String>>,
    /// For characters who have no answer of their own.
    pub everybody: AnswersTable,
    pub by_character: BTreeMap<Slug, AnswersTable>,
}

impl ScriptedAnswers {
    pub fn new(
        questions: BTreeMap<String, Vec<String>>,
        everybody: AnswersTable,
        by_character: BTreeMap<Slug, AnswersTable>,
    ) -> Self {
        let mut by_phrase: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (name, phrases) in &questions {
            for phrase in phrases {
                by_phrase
                    .entry(letters_of(phrase))
                    .or_default()
                    .push(name.clone());
            }
        }
        Self {
            questions,
            by_phrase,
            everybody,
            by_character,
        }
    }

    /// A character's own answers to a question. Only those of the world's file have any.
    pub fn own_answers(&self, question: &str, character: &Character) -> &[String] {
        match self.by_character.get(&character.slug) {
            Some(table) if character.origin == Origin::World => table.answers_to(question),
            _ => &[],
        }
    }

    /// What a character's own answers say about their life, the most important first. Each entry is a subject and the
    /// answers on it.
    pub fn life_of(&self, character: &Character) -> Vec<String> {
        let opinion_keys = self
            .by_character
            .get(&character.slug)
            .into_iter()
            .flat_map(|table| table.0.keys())
            .map(String::as_str)
            .filter(|key| key.starts_with(ABOUT_PREFIX) && *key != "about-me");
        LIFE_QUESTIONS
            .into_iter()
            .chain(opinion_keys)
            .filter_map(|key| self.entry(key, &key.replace('-', " "), character))
            .collect()
    }

    /// A character's answers to the world's own questions, each after the first phrase that asks it.
    pub fn replies_of(&self, character: &Character) -> Vec<String> {
        self.questions
            .iter()
            .filter_map(|(key, phrases)| {
                self.entry(key, &format!("to \"… {} …\"", phrases.first()?), character)
            })
            .collect()
    }

    /// A character's own answers to a question, after a label. `None` if none of them has fixed words.
    fn entry(&self, question: &str, label: &str, character: &Character) -> Option<String> {
        let answers: Vec<_> = self
            .own_answers(question, character)
            .iter()
            .filter_map(|text| fixed_words(text, character))
            .collect();
        (!answers.is_empty()).then(|| format!("{label}: {}", answers.join(" ")))
    }

    /// True if the world has an answer that this character may give.
    pub fn has_answer(&self, question: &str, character: &Character) -> bool {
        !self.own_answers(question, character).is_empty()
            || !self.everybody.answers_to(question).is_empty()
    }

    /// The world's own question for which `line` is exactly one of the phrases, if `character` can answer it. Case,
    /// accents and punctuation make no difference, and neither does the character's name at either end.
    pub fn exact_question(&self, line: &str, character: &Character) -> Option<&str> {
        if self.by_phrase.is_empty() {
            return None;
        }
        let letters = letters_of(line);
        let names: Vec<_> = character
            .name
            .split(' ')
            .chain([character.name.as_str()])
            .map(letters_of)
            .collect();
        let without_name = names
            .iter()
            .flat_map(|name| [letters.strip_prefix(name), letters.strip_suffix(name)]);

        [letters.as_str()]
            .into_iter()
            .chain(without_name.flatten())
            .filter_map(|phrase| self.by_phrase.get(phrase))
            .flatten()
            .find(|question| self.has_answer(question, character))
            .map(String::as_str)
    }

    pub fn is_empty(&self) -> bool {
        self.everybody.0.is_empty() && self.by_character.is_empty()
    }
}

impl World {
    /// See [`ScriptedAnswers::exact_question`].
    pub fn authored_question(&self, line: &str, character: &Character) -> Option<&str> {
        self.visiting.answers.exact_question(line, character)
    }

    /// A character's first answer to `hello`, written with the macros of a greeting. `None` for one who has a greeting,
    /// or whom a person has made.
    pub fn hello_of(&self, character: &Character) -> Option<String> {
        if character.origin != Origin::World || character.greeting_text(0).is_some() {
            return None;
        }

        let answers = &self.visiting.answers;
        answers
            .own_answers("hello", character)
            .iter()
            .chain(answers.everybody.answers_to("hello"))
            .map(|answer| {
                answer
                    .replace("#you#", "{{user}}")
                    .replace("#me#", "{{char}}")
            })
            .find(|text| !has_symbols(text))
    }
}

/// The words of an answer. `None` if they depend on the talk or on dice.
fn fixed_words<'a>(answer: &'a str, character: &Character) -> Option<Cow<'a, str>> {
    if !has_symbols(answer) {
        return Some(answer.into());
    }

    let parts: Vec<_> = answer.split("#me#").collect();
    let is_fixed = parts.iter().all(|part| !has_symbols(part));
    is_fixed.then(|| parts.join(character.name.as_str()).into())
}

/// True if a text has grammar syntax: a `#symbol#`, an `[action]` or an escape.
fn has_symbols(text: &str) -> bool {
    ['#', '[', '\\'].into_iter().any(|sign| text.contains(sign))
}

/// The letters and digits of a text, in lower case and without accents.
fn letters_of(text: &str) -> String {
    let mut letters = searchable(text);
    letters.retain(char::is_alphanumeric);
    letters
}
