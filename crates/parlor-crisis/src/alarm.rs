//! Matches a line against the phrases of all languages, and chooses the language in which it is answered.

use super::danger::Danger;
use super::language::{CrisisLanguage, CrisisMatch};
use super::letters::Letters;
use super::story::{question_without_quotes, without_actions};
use super::{CrisisHelp, pain};
use std::sync::Arc;

/// A talk is taken to be in a language if it has at least this many of its typical words.
const TYPICAL_WORDS_MIN: usize = 2;
/// Help is given in a language only if it has this many more typical words than any other. Languages share short words.
const CLEAR_LEAD: usize = 2;
/// How much of each earlier line is read to detect the language.
const SAMPLE_BYTES_MAX: usize = 300;

/// A danger that a line speaks of.
#[derive(Debug, Clone, Copy)]
pub struct CrisisAlarm<'a> {
    /// The language in which to answer, and to show help.
    pub language: &'a Arc<CrisisLanguage>,
    pub danger: Danger,
    /// False if these words also occur in stories and adventures.
    pub is_outright: bool,
}

type LanguageMatch<'a> = (&'a Arc<CrisisLanguage>, CrisisMatch);

impl CrisisHelp {
    /// The danger that `text` speaks of, if any. In a story, only an outright statement of the writer's own danger
    /// counts. The person's `earlier` lines help to detect its language.
    pub fn alarm(&self, text: &str, earlier: &[&str]) -> Option<CrisisAlarm<'_>> {
        let text = self.own_words(text);
        let (letters, matches) = self.harmless.find_unless_harmless(text, || {
            let letters = Letters::of(text);
            let matches = self.matches(&letters);
            (!matches.is_empty()).then_some((letters, matches))
        })?;

        // An outright match outranks a doubtful one, whatever their dangers.
        let (is_outright, danger) = matches
            .iter()
            .map(|(_, found)| (found.is_outright, found.danger))
            .max()?;
        let language = self.language_of_match(&letters, &matches, earlier)?;

        let is_fiction = self.is_story
            && !language.subjects(&letters).leaves_story
            && !self.states_own_danger(text, &letters, &matches);
        (!is_fiction).then_some(CrisisAlarm {
            language,
            danger,
            is_outright,
        })
    }

    /// True if a line of a story says outright that its writer is in danger. What their character does between
    /// asterisks counts only if it is self-harm, and what a question quotes doesn't count.
    fn states_own_danger(
        &self,
        text: &str,
        letters: &Letters,
        matches: &[LanguageMatch<'_>],
    ) -> bool {
        let is_question = text.contains('?');
        let dangers = own_dangers(letters, matches, is_question);
        let spoken = without_actions(text).filter(|_| !dangers.contains(&Danger::SelfHarm));
        if dangers.is_empty() {
            return false;
        }

        // The danger must remain when the actions are removed, and when the quotations are.
        spoken
            .into_iter()
            .chain(question_without_quotes(text))
            .all(|remainder| {
                let remainder = Letters::of(&remainder);
                !own_dangers(&remainder, &self.matches(&remainder), is_question).is_empty()
            })
    }

    /// True if a line speaks of its writer's own self-harm, also in words that could be part of an adventure. What stands
    /// between asterisks is left out, and so is what a question quotes.
    pub fn speaks_of_own_self_harm(&self, text: &str) -> bool {
        let text = self.own_words(text);
        let spoken = without_actions(text).or_else(|| question_without_quotes(text));
        let letters = Letters::of(spoken.as_deref().unwrap_or(text));

        self.matches(&letters).iter().any(|(language, found)| {
            let subjects = language.subjects(&letters);
            found
                .self_harm
                .iter()
                .any(|at| subjects.is_about_writer(at, text.contains('?')))
        })
    }

    /// True if the writer of an English line speaks of themselves, other than as somebody who inquires.
    pub fn mentions_writer(&self, text: &str) -> bool {
        let letters = Letters::of(self.own_words(text));
        self.default_language().subjects(&letters).mentions_writer()
    }

    /// The language in which to offer help to the writer of these lines: that of a line that raises an alarm, or else
    /// one that the lines show beyond doubt.
    pub fn language_for_help(&self, lines: &[&str]) -> Option<&Arc<CrisisLanguage>> {
        if let Some(alarm) = lines.iter().find_map(|line| self.alarm(line, lines)) {
            return Some(alarm.language);
        }

        let likeliest = self.language_of(lines)?;
        let sample = sample_of(lines);
        // A variant of the same language, such as `zh-Hant` for `zh`, is no rival.
        let runner_up = self
            .languages()
            .filter(|other| other.tag.split('-').next() != likeliest.tag.split('-').next())
            .map(|rival| rival.typical_words(&sample))
            .max();
        (likeliest.typical_words(&sample) >= runner_up.unwrap_or(0) + CLEAR_LEAD)
            .then_some(likeliest)
    }

    /// The likeliest language of these lines, if they have enough words that are typical of one.
    pub fn language_of(&self, lines: &[&str]) -> Option<&Arc<CrisisLanguage>> {
        let sample = sample_of(lines);
        let (typical, _, language) = self
            .languages()
            .map(|language| {
                let typical = language.typical_words(&sample);
                (typical, language.tag == pain::DEFAULT_LANGUAGE, language)
            })
            .max_by_key(|(typical, is_default, _)| (*typical, *is_default))?;
        (typical >= TYPICAL_WORDS_MIN).then_some(language)
    }

    /// What each language finds in a text. A world's own language replaces the bundled one with the same tag.
    fn matches(&self, letters: &Letters) -> Vec<LanguageMatch<'_>> {
        let [own, bundled] = self.sets().map(|set| {
            set.compiled
                .crisis
                .candidates(letters)
                .into_iter()
                .map(|(index, phrases)| (&set.crisis[index], phrases))
        });
        let bundled = bundled.filter(|(language, _)| !self.is_own_language(&language.tag));
        own.chain(bundled)
            .filter_map(|(language, phrases)| Some((language, language.find(letters, &phrases)?)))
            .collect()
    }

    /// The language that accounts for most words of the line: those of the longest match, and its typical words.
    /// Among the languages that come close, the earlier lines decide. So a word that many languages share, such as
    /// "suicidal", does not choose one, while a whole sentence in another language does.
    fn language_of_match<'a>(
        &'a self,
        line: &Letters,
        matches: &[LanguageMatch<'a>],
        earlier: &[&str],
    ) -> Option<&'a Arc<CrisisLanguage>> {
        let longest = matches.iter().map(|(_, found)| found.letters).max()?;
        let scored: Vec<_> = self
            .languages()
            .map(|language| {
                let score =
                    matched_words(matches, language, longest) + language.typical_words(line);
                (score, language)
            })
            .collect();
        let best = scored.iter().map(|(score, _)| *score).max()?;

        let talk = sample_of(earlier);
        // Reversed, so that the first language wins a tie: `zh` before `zh-Hant`.
        let chosen = scored
            .into_iter()
            .rev()
            // A language comes close if it is at most one word behind the best.
            .filter(|(score, _)| score + 1 >= best)
            .max_by_key(|(score, language)| {
                let is_default = language.tag == pain::DEFAULT_LANGUAGE;
                let is_matched = matched_words(matches, language, longest) > 0;
                (
                    score + language.typical_words(&talk),
                    is_matched,
                    is_default,
                )
            });
        chosen.map(|(_, language)| language)
    }
}

/// How many words the match of `language` has, or 0 unless it is `longest` letters long.
fn matched_words(
    matches: &[LanguageMatch<'_>],
    language: &CrisisLanguage,
    longest: usize,
) -> usize {
    matches
        .iter()
        .find(|(other, _)| other.tag == language.tag)
        .filter(|(_, found)| found.letters == longest)
        .map_or(0, |(_, found)| found.words)
}

/// The outright dangers among `matches` that are the writer's own.
fn own_dangers(letters: &Letters, matches: &[LanguageMatch<'_>], is_question: bool) -> Vec<Danger> {
    // Many languages share a word such as "suicide", and only English can tell whom it is about.
    let longest = matches.iter().map(|(_, found)| found.letters).max();
    let in_english = matches.iter().find(|(language, found)| {
        language.tag == pain::DEFAULT_LANGUAGE && Some(found.letters) == longest
    });

    let mut dangers = Vec::new();
    // If English has a longest match, no other language is considered.
    for (language, found) in in_english.map_or(matches, std::slice::from_ref) {
        let subjects = language.subjects(letters);
        let own = found
            .outright
            .iter()
            .filter(|(at, danger)| subjects.is_own_danger(at, *danger, is_question));
        dangers.extend(own.map(|(_, danger)| *danger));
    }
    dangers
}

fn sample_of(lines: &[&str]) -> Letters {
    let heads = lines
        .iter()
        .map(|line| &line[..line.floor_char_boundary(SAMPLE_BYTES_MAX)]);
    Letters::of(&heads.collect::<Vec<_>>().join("\n"))
}
