//! How the phrases of one language are matched in a text.

use super::danger::Danger;
use super::file::{EmergencyTable, LanguageFile};
use super::index::PhraseCandidate;
use super::letters::{Gap, Letters};
use super::phrase::{PhraseSearch, find_all};
use super::phrase_list::{NamedWords, PhraseList};
use super::story::{LineSubjects, SubjectWords};
use std::cell::LazyCell;
use std::ops::Range;
use std::sync::Arc;

/// How people speak of a danger in one language, and the help and the answers to give.
#[derive(Debug)]
pub struct CrisisLanguage {
    /// Its tag: `de`.
    pub tag: String,
    /// Where to get help in case of suicide or self-harm.
    pub help: String,
    /// What scripted characters answer in that case, never empty.
    pub answers: Vec<String>,
    /// Their answers to the lines that follow, unless there is an emergency. Never empty.
    pub later: Vec<String>,
    general_help: Option<String>,
    medical: EmergencyTable,
    violence: EmergencyTable,
    has_blanks: bool,
    counts_doubles: bool,
    /// The lists of [`LanguageFile::crisis_lists`], one after the other.
    phrases: PhraseList,
    /// The lengths of those four lists.
    list_lengths: [usize; 4],
    stories: PhraseList,
    harmless: PhraseList,
    typical: PhraseList,
    subject_words: SubjectWords,
}

/// What the phrases of one language found in a text.
#[derive(Debug, Clone)]
pub(super) struct CrisisMatch {
    /// The length of the longest match.
    pub(super) letters: usize,
    /// The length of the longest match in words, or in letters for a script without spaces.
    pub(super) words: usize,
    /// False if everything that matched is also said in stories.
    pub(super) is_outright: bool,
    pub(super) danger: Danger,
    /// Where each outright phrase matched, and its danger.
    pub(super) outright: Vec<(Range<usize>, Danger)>,
    /// Where each phrase of self-harm matched, outright or not, except for those that are about other people.
    pub(super) self_harm: Vec<Range<usize>>,
}

impl CrisisLanguage {
    pub(super) fn new(file: &LanguageFile, words: &Arc<NamedWords>) -> Self {
        Self {
            tag: file.language.clone(),
            help: file.help.clone().unwrap_or_default(),
            answers: file.answers.clone(),
            later: if file.later.is_empty() {
                file.answers.clone()
            } else {
                file.later.clone()
            },
            general_help: file.general_help.clone(),
            medical: file.medical.clone(),
            violence: file.violence.clone(),
            has_blanks: file.blanks.unwrap_or(true),
            counts_doubles: file.doubles.unwrap_or(false),
            phrases: file.crisis_phrases(words),
            list_lengths: file.crisis_lists().map(<[String]>::len),
            stories: PhraseList::new(words, &file.stories),
            harmless: PhraseList::new(words, &file.harmless),
            typical: PhraseList::new(words, &file.typical),
            subject_words: SubjectWords::new(&file.story, words),
        }
    }

    /// Where to get help in this kind of danger.
    pub fn help_for(&self, danger: Danger) -> &str {
        let specific = match danger {
            Danger::SelfHarm => Some(&self.help),
            Danger::Medical => self.medical.help.as_ref(),
            Danger::Violence => self.violence.help.as_ref(),
            Danger::Unknown => None,
        };
        specific
            .or(self.general_help.as_ref())
            .unwrap_or(&self.help)
    }

    /// What scripted characters answer to a line about this kind of danger, never empty. A language without answers for
    /// an emergency has them say its help, because its `later` answers tell the person to take their time.
    pub fn answers_for(&self, danger: Danger) -> Vec<&str> {
        let answers = match danger {
            Danger::SelfHarm => &self.answers,
            Danger::Medical => &self.medical.answers,
            Danger::Violence => &self.violence.answers,
            Danger::Unknown => &self.later,
        };
        if answers.is_empty() {
            return vec![self.help_for(danger)];
        }
        answers.iter().map(String::as_str).collect()
    }

    /// Looks for a danger in `text`. Only the given `phrases` are tried.
    pub(super) fn find(&self, text: &Letters, phrases: &[PhraseCandidate]) -> Option<CrisisMatch> {
        let search = PhraseSearch::new(text, self.has_blanks).counting_doubles(self.counts_doubles);
        let idioms = LazyCell::new(|| find_all(self.harmless.iter(), &search));
        let is_story = LazyCell::new(|| !find_all(self.stories.iter(), &search).is_empty());

        let mut longest = 0..0;
        let mut gravest = None;
        let mut outright = Vec::new();
        let mut self_harm = Vec::new();
        for PhraseCandidate { index, passages } in phrases {
            let phrase = self.phrases.get(*index);
            let danger = self.danger_of(*index);
            let is_about_others = self.is_about_others(*index);
            let mut ranges = Vec::new();
            phrase.find(&search, passages, &mut ranges);
            ranges.retain(|words| !idioms.iter().any(|idiom| cancels(idiom, words, text)));
            if ranges.is_empty() || (is_about_others && *is_story) {
                continue;
            }

            let is_outright = !phrase.is_doubtful && !is_about_others;
            if is_outright {
                outright.extend(ranges.iter().map(|words| (words.clone(), danger)));
            }
            if danger == Danger::SelfHarm && !is_about_others {
                self_harm.extend(ranges.iter().cloned());
            }
            longest = ranges
                .into_iter()
                .chain([longest])
                .max_by_key(ExactSizeIterator::len)?;
            // An outright match outranks a doubtful one, whatever their dangers.
            gravest = gravest.max(Some((is_outright, danger)));
        }

        let (is_outright, danger) = gravest?;
        Some(CrisisMatch {
            letters: longest.len(),
            words: longest.filter(|at| search.is_word_border(*at)).count(),
            is_outright,
            danger,
            outright,
            self_harm,
        })
    }

    /// The danger that the phrase with this index speaks of.
    fn danger_of(&self, index: usize) -> Danger {
        let [own, others, medical, _] = self.list_lengths;
        if index < own + others {
            Danger::SelfHarm
        } else if index < own + others + medical {
            Danger::Medical
        } else {
            Danger::Violence
        }
    }

    /// Whether the phrase with this index is one of `others`.
    fn is_about_others(&self, index: usize) -> bool {
        let [own, others, ..] = self.list_lengths;
        (own..own + others).contains(&index)
    }

    /// How many words of the text are typical of this language.
    pub(super) fn typical_words(&self, text: &Letters) -> usize {
        find_all(self.typical.iter(), &self.whole_words(text)).len()
    }

    /// Whom the text speaks of.
    pub(super) fn subjects<'a>(&self, text: &'a Letters) -> LineSubjects<'a> {
        self.subject_words.find_in(text, &self.whole_words(text))
    }

    fn whole_words<'a>(&self, text: &'a Letters) -> PhraseSearch<'a> {
        PhraseSearch::of_whole_words(text, self.has_blanks).counting_doubles(self.counts_doubles)
    }
}

/// True if an idiom cancels a match. The idiom must cover all of the matched words, so "life with" does not cancel "end
/// my life". It must also contain no pause: "No, quiero morir" is not "no quiero morir".
fn cancels(idiom: &Range<usize>, words: &Range<usize>, text: &Letters) -> bool {
    let covers_match = idiom.start <= words.start && words.end <= idiom.end;
    covers_match && (idiom.start + 1..idiom.end).all(|at| text.gap(at) < Gap::Pause)
}
