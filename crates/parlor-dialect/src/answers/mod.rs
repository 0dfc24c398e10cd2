//! Answers a person from a world's `[answers]`, in front of any scripted dialect.
//!
//! A line is cut into [`clauses`]. Each has a [`meaning`] by the forms of [`english`], or asks one of the world's
//! own questions, which are cues as in a grammar. That gives the [`points`] to answer, and each answer is expanded
//! as a rule of a grammar. The dialect itself speaks where the world has no answer, and between characters.
//!
//! A script can't tell a grave line from a harmless one. So it never repeats a person's words, and what it has not
//! understood gets only a plain, attentive answer, which is marked as unmatched. What it can answer, it
//! [`offers`] as questions.
//!
//! An answer depends on its prompt alone: what the person has [`told`] is collected from the prompt's lines and
//! memories.

mod answering;
mod caution;
mod clauses;
mod defaults;
mod english;
mod meaning;
mod offers;
mod pattern;
mod points;
mod told;

pub(crate) use answering::AnsweringDialect;

use crate::grammar::{CueId, CueIndex, Grammar};
use crate::phrases::in_quotes;
use clauses::{NamesAround, TypedClause, TypedWord, text_of, words_of};
use foldhash::{HashMap, HashSet};
use offers::OfferList;
use parlor_crisis::{CrisisHelp, Pain};
use parlor_model::text::nameless::{NAMELESS, said_to};
use parlor_model::text::searchable;
use parlor_model::text::text_cache::TextCache;
use parlor_model::text::words::ends_sentence;
use parlor_model::{Dice, Slug};
use parlor_world::answers::ScriptedAnswers;
use parlor_world::{Character, Origin, Prompt, World};
use points::{ABOUT_THE_SPEAKER, LinePoint};
use std::sync::{Arc, OnceLock};
use told::{ToldByLine, stems};
use uuid::Uuid;

/// A sentence is said this often in a talk, and no more while there is another.
const TIMES_SAID_MAX: usize = 2;
/// Sentences with fewer words may come as often as they like: "And you?"
const SENTENCE_WORDS_MIN: usize = 3;
/// Lines that ask nothing about the speaker, so that everybody's answers suit them when their own are used up.
#[rustfmt::skip] // one word a line would be half a page
const SMALL_TALK: [&str; 36] = [
    "hello", "thanks", "sorry", "praise", "insult", "laugh", "okay", "good-day", "bad-day", "good-night", "goodbye",
    "introduced", "not-sure", "remembered", "not-told", "no-name", "again", "unknown", "listening", "unwritten", "same",
    "really", "why", "more", "offer", "taste", "favourite", "opinion", "decision", "talking-about", "noted",
    "noted-home", "noted-work", "noted-pet", "noted-like", "take-care",
];

/// The sizes of the caches of analysed lines. The first is enough for the latest lines of a few thousand talks.
const TOLD_BYTES_MAX: usize = 24 << 20;
const QUESTIONS_BYTES_MAX: usize = 1 << 20;

/// How many of a world's answers are read to detect its language.
const LANGUAGE_SAMPLE_MAX: usize = 40;

/// A world's answers, and what they need to know about its cast.
pub(crate) struct AnswerBook {
    answers: Arc<ScriptedAnswers>,
    /// The world's own questions, numbered in the order of their names.
    questions: CueIndex,
    crisis: Arc<CrisisHelp>,
    /// The cast of the world's file. Characters that people made may be private.
    cast: HashMap<Slug, Arc<Character>>,
    /// Who has this word in their name; `None` if several have.
    cast_by_name_word: HashMap<String, Option<Arc<Character>>>,
    /// The names of the places, by slug.
    places: HashMap<Slug, String>,
    /// The stems of what the cast likes. A person who likes one of these says nothing grave.
    liked_stems: HashSet<String>,
    /// Found out when it is first needed, because it would delay the start.
    is_english: OnceLock<bool>,
    offer_list: OnceLock<OfferList>,
    told_by_lines: TextCache<Arc<ToldByLine>>,
    /// Whether a line asks what the speaker remembers.
    asks_back: TextCache<bool>,
}

impl AnswerBook {
    /// `None` for a world without answers.
    pub(crate) fn of(world: &World) -> Option<Self> {
        let answers = &world.visiting.answers;
        if answers.is_empty() {
            return None;
        }

        let mut questions = CueIndex::default();
        for (id, phrases) in (0..).map(CueId).zip(answers.questions.values()) {
            for phrase in phrases {
                questions.add(&searchable(phrase), id);
            }
        }

        let cast = world
            .cast
            .iter()
            .filter(|character| character.origin == Origin::World);
        let cast_by_name_word = index_by_name_word(world, cast.clone());
        let liked = liked_words(answers, cast.clone());

        let places = world.places.iter();
        Some(Self {
            answers: answers.clone(),
            questions,
            // A world that shows no help still must not say such a line back.
            crisis: world.crisis_phrases.clone(),
            cast: cast
                .map(|character| (character.slug.clone(), character.clone()))
                .collect(),
            cast_by_name_word,
            places: places
                .map(|place| (place.slug.clone(), place.name.to_string()))
                .collect(),
            liked_stems: stems(&liked).map(str::to_owned).collect(),
            is_english: OnceLock::new(),
            offer_list: OnceLock::new(),
            told_by_lines: TextCache::new(TOLD_BYTES_MAX, |told| told.bytes()),
            asks_back: TextCache::new(QUESTIONS_BYTES_MAX, |_| 0),
        })
    }

    /// True if the answers are in English, so that the [`defaults`] fit them.
    fn is_english(&self) -> bool {
        *self.is_english.get_or_init(|| {
            let sample: Vec<_> = [&self.answers.everybody]
                .into_iter()
                .chain(self.answers.by_character.values())
                .flat_map(|table| table.0.values().flatten())
                .map(String::as_str)
                .take(LANGUAGE_SAMPLE_MAX)
                .collect();
            self.crisis
                .language_of(&sample)
                .is_some_and(|language| language.tag == "en")
        })
    }

    /// False for a line that is never remembered, nor answered from the book.
    fn is_harmless(&self, line: &str) -> bool {
        matches!(self.crisis.pain(line), None | Some(Pain::Hinted))
    }

    /// The clauses of a person's line; none if it is painful.
    fn clauses_of(&self, line: &str, prompt: &Prompt) -> Vec<TypedClause> {
        let names = NamesAround {
            own: &prompt.speaker.name,
            other: &|word| self.name_with(word, prompt),
        };
        if self.is_harmless(line) {
            clauses::clauses(line, &names)
        } else {
            Vec::new()
        }
    }

    /// The name of somebody else who has `word` in their name: in the cast, or in the room.
    fn name_with(&self, word: &str, prompt: &Prompt) -> Option<String> {
        let cast_member = self
            .cast_by_name_word
            .get(word)
            .and_then(Option::as_ref)
            .filter(|member| member.slug != prompt.speaker.slug);
        let mut present = prompt.present.iter();
        let name = cast_member.map(|member| &member.name).or_else(|| {
            present.find(|name| name.eq_ignore_ascii_case(word) && !prompt.to.contains(name))
        })?;
        (*name != prompt.speaker.name).then(|| name.to_string())
    }

    fn slug_of(&self, name: &str) -> Option<&Slug> {
        self.cast
            .values()
            .find(|member| member.name == name)
            .map(|member| &member.slug)
    }

    /// The first of the world's own questions that a clause asks and the speaker can answer.
    fn own_question(&self, clause: &TypedClause, speaker: &Character) -> Option<&str> {
        let written = clause.words.iter().map(|word| searchable(&word.written));
        let written: Vec<_> = clause.openers.iter().cloned().chain(written).collect();
        let texts = [written.join(" "), text_of(&clause.words)];
        texts
            .iter()
            .flat_map(|text| self.questions.find(text).cues)
            .filter_map(|cue| self.answers.questions.keys().nth(cue.0.into()))
            .find(|name| self.has_answer(name, speaker))
            .map(String::as_str)
    }

    fn has_answer(&self, question: &str, character: &Character) -> bool {
        self.answers.has_answer(question, character)
    }

    fn own_answers(&self, question: &str, character: &Character) -> &[String] {
        self.answers.own_answers(question, character)
    }

    /// The symbols that every answer may use, each with its words. Symbols without words here are left out. `name` is
    /// the name that the person has given in the talk.
    fn symbol_values(&self, prompt: &Prompt, name: Option<&str>) -> Vec<(&'static str, String)> {
        let speaker = &prompt.speaker;
        let home = speaker
            .place
            .as_ref()
            .and_then(|slug| self.places.get(slug));
        let friend = prompt
            .dice
            .roll("answers.friend")
            .pick(&speaker.friends)
            .and_then(|slug| self.cast.get(slug));
        let addressee = prompt.to.first().filter(|name| !name.starts_with(NAMELESS));
        // Nobody is called by a name that is somebody else's here.
        let you = name
            .filter(|name| !self.is_name_taken(name, prompt))
            .or(addressee.map(|name| name.as_str()))
            .unwrap_or(NAMELESS);
        let values = [
            ("you", Some(you.to_owned())),
            ("home", home.cloned()),
            ("here", prompt.place.clone()),
            ("friend", friend.map(|friend| friend.name.to_string())),
        ];
        values
            .into_iter()
            .filter_map(|(symbol, words)| Some((symbol, words?)))
            .collect()
    }

    fn is_name_taken(&self, name: &str, prompt: &Prompt) -> bool {
        *name == *prompt.speaker.name
            || words_of(name)
                .iter()
                .any(|word| self.name_with(&word.plain, prompt).is_some())
    }

    /// The answer to a point that was said least often. `None` if the speaker has none.
    fn answer(&self, point: &LinePoint, prompt: &Prompt, name: Option<&str>) -> Option<String> {
        let values = self.values_for_point(point, prompt, name);
        let values: Vec<_> = values
            .iter()
            .map(|(name, words)| (*name, &**words))
            .collect();

        let mut roll = prompt.dice.roll(&format!("answers/{}", point.question));
        let is_about_speaker = ABOUT_THE_SPEAKER.contains(&point.question.as_str());
        let fixed_dice = Dice::new(0, Uuid::nil());

        let mut best = None;
        for (rank, (rules, delay)) in self.answer_lists(point, prompt).into_iter().enumerate() {
            let usable_rules = rules
                .iter()
                .filter(|rule| can_be_filled(rule, &values, prompt));
            for (position, rule) in (0..).zip(usable_rules) {
                let Some(text) = Grammar::fill(rule, prompt, &values, &mut roll) else {
                    continue;
                };
                let text = if values.contains(&("you", NAMELESS)) {
                    said_to(&[NAMELESS.into()], text)
                } else {
                    text
                };
                let times = times_said(&text, prompt);
                let tie_breaker = match (is_about_speaker, rank) {
                    // The first answer is the plain one, and the others add to it.
                    (true, 0) if position == 0 && point.is_further => u64::MAX,
                    (true, 0) => position,
                    // Fixed dice give a speaker without answers of their own the same common answer in every talk,
                    // and different speakers different ones.
                    (true, _) => fixed_dice
                        .roll(&format!("{}/{rule}", prompt.speaker.slug))
                        .bits(),
                    (false, _) => roll.bits(),
                };
                // The least key wins: not yet worn out, then said least often, then from the better list.
                let order = (times >= TIMES_SAID_MAX, times + delay, rank, tie_breaker);
                if best.as_ref().is_none_or(|(least, _)| order < *least) {
                    best = Some((order, text));
                }
            }
            // An undelayed list after the speaker's own holds the common answers. If neither has a usable one, only
            // `again` is left, which makes no sense when nothing was said a first time.
            let is_common_list = delay == 0 && rank > 0;
            if best.is_none() && is_common_list {
                return None;
            }
        }

        best.map(|(_, text)| text)
            .or_else(|| self.default_answer(&point.question, prompt, name))
    }

    /// The [`Self::symbol_values`], plus the symbol that the point itself gives. If that names somebody against whom
    /// the speaker holds a grudge, `recalled` is the line that caused it.
    fn values_for_point(
        &self,
        point: &LinePoint,
        prompt: &Prompt,
        name: Option<&str>,
    ) -> Vec<(&'static str, String)> {
        let mut values = self.symbol_values(prompt, name);
        values.extend(point.given.clone());
        if let Some((_, other)) = &point.given
            && let Some(grudge) = prompt.quarrels.grudge_against(other)
        {
            values.push(("recalled", in_quotes(&grudge.cause.text).into_owned()));
        }
        values
    }

    /// The answer to a question for which the world has none.
    fn default_answer(
        &self,
        question: &str,
        prompt: &Prompt,
        name: Option<&str>,
    ) -> Option<String> {
        let speaker = &prompt.speaker;
        if question == "not-sure" {
            return Some(defaults::NOT_SURE.to_owned());
        }
        if question == "take-care" {
            return self
                .is_english()
                .then(|| defaults::TAKE_CARE.to_owned())
                .or_else(|| self.answer(&LinePoint::of("goodbye"), prompt, name));
        }

        let acknowledgement = defaults::noted(question)
            .iter()
            .min_by_key(|text| times_said(text, prompt))?;
        if question != "noted" && self.has_answer("noted", speaker) {
            return self.answer(&LinePoint::of("noted"), prompt, name);
        }
        // A world without `listening` leaves all statements to its dialect.
        let listening = self.answer(&LinePoint::of("listening"), prompt, name)?;
        Some(if self.is_english() {
            (*acknowledgement).to_owned()
        } else {
            listening
        })
    }

    /// The world's own words for the reaction of a suspect in a mystery.
    fn reaction(&self, prompt: &Prompt) -> Option<String> {
        let reaction = prompt.reaction()?;
        let point = LinePoint {
            given: reaction.other.clone().map(|name| ("other", name)),
            ..LinePoint::of(reaction.answers?)
        };
        self.answer(&point, prompt, None)
    }

    /// The lists to choose an answer from, best first. Each comes with a delay, which is added to the number of times
    /// that its answers were said, so that the lists before it are used that often first.
    fn answer_lists(&self, point: &LinePoint, prompt: &Prompt) -> Vec<(&[String], usize)> {
        let question = point.question.as_str();
        let speaker = &*prompt.speaker;
        let own = self.own_answers(question, speaker);
        let common = self.answers.everybody.answers_to(question);
        if prompt
            .reaction()
            .is_some_and(|reaction| reaction.answers == Some(question))
        {
            return vec![(own, 0), (common, 1)];
        }
        // Somebody's only hello has usually opened the talk already.
        if question == "hello" && own.len() == 1 {
            return vec![(own, 0), (common, 0)];
        }
        if SMALL_TALK.contains(&question) {
            return vec![(own, 0), (common, TIMES_SAID_MAX)];
        }
        let common = if own.is_empty() { common } else { &[] };
        let own_again = self.own_answers("again", speaker);
        let common_again = self.answers.everybody.answers_to("again");
        vec![(own, 0), (common, 0), (own_again, 1), (common_again, 1)]
    }
}

/// Maps each word in the names of `cast` to the character who has it, or to `None` if several have.
fn index_by_name_word<'a>(
    world: &World,
    cast: impl Iterator<Item = &'a Arc<Character>>,
) -> HashMap<String, Option<Arc<Character>>> {
    let briefing = world
        .plot
        .mystery
        .as_ref()
        .map_or("", |mystery| &mystery.briefing);
    let mut by_word = HashMap::default();
    for character in cast {
        // A surname that the briefing gives to somebody else, who is usually the victim, names no suspect.
        let briefing_words = words_of(&briefing.replace(character.name.as_str(), ""));
        for word in searchable(&character.name).split_whitespace() {
            if briefing_words.iter().any(|other| other.plain == word) {
                continue;
            }
            by_word
                .entry(word.replace('\'', ""))
                .and_modify(|owner| *owner = None)
                .or_insert_with(|| Some(character.clone()));
        }
    }
    by_word
}

/// The words of what `cast` likes, eats, drinks and listens to, except those that may be grave.
fn liked_words<'a>(
    answers: &'a ScriptedAnswers,
    cast: impl Iterator<Item = &'a Arc<Character>>,
) -> Vec<TypedWord> {
    cast.flat_map(|character| {
        character
            .likes
            .iter()
            .chain(answers.own_answers("food", character))
            .chain(answers.own_answers("drink", character))
            .chain(answers.own_answers("music", character))
    })
    .flat_map(|text| words_of(text))
    .filter(|word| !caution::is_dark(word))
    .collect()
}

/// False for an answer with a symbol that has no words here.
fn can_be_filled(rule: &str, values: &[(&str, &str)], prompt: &Prompt) -> bool {
    let speaker = &prompt.speaker;
    let symbols = ["home", "here", "friend", "told", "like", "catchphrase"];
    symbols.into_iter().all(|symbol| {
        let has_words = match symbol {
            "like" if !speaker.likes.is_empty() => true,
            "catchphrase" => !speaker.catchphrases.is_empty(),
            _ => values.iter().any(|(known, _)| *known == symbol),
        };
        has_words || !rule.contains(&format!("#{symbol}"))
    })
}

/// How often the speaker has said `text`, or one of its sentences.
fn times_said(text: &str, prompt: &Prompt) -> usize {
    let own_lines = prompt
        .memory
        .iter()
        .filter(|line| line.from == prompt.speaker.name);
    long_sentences(text)
        .chain([text])
        .map(|sentence| {
            own_lines
                .clone()
                .filter(|line| line.text.contains(sentence))
                .count()
        })
        .max()
        .unwrap_or(0)
}

fn long_sentences(text: &str) -> impl Iterator<Item = &str> {
    text.split(ends_sentence)
        .map(str::trim)
        .filter(|sentence| sentence.split(' ').count() >= SENTENCE_WORDS_MIN)
}
