//! Detects people who speak of a danger, such as suicide, poisoning or violence. It covers how they say it in many
//! languages, what a character answers, and where to get help. It also detects other painful subjects
//! ([`CrisisHelp::pain`]).
//!
//! Each language is a file in `languages/`, in the format of [`LanguageFile`]; a world may add its own files.
//! Showing help to somebody who does not need it is better than missing somebody who does.

mod alarm;
mod compiled;
mod crisis;
mod danger;
mod file;
mod harmless;
mod index;
mod key;
mod language;
mod letters;
mod marks;
mod pain;
mod parts;
mod phrase;
mod phrase_list;
pub mod quotations;
pub mod shown_help;
mod story;
mod text_keys;

pub use alarm::CrisisAlarm;
pub use crisis::Crisis;
pub use danger::Danger;
pub use file::{EmergencyTable, LanguageFile, PainTable, StoryTable};
pub use language::CrisisLanguage;
pub use marks::stretch_after;
pub use pain::{Pain, PainLanguage, Tact};
pub use parts::{EARLIER_PARTS_MAX, SentencePain};

use crate::quotations::Quotations;
use compiled::CompiledLanguages;
use harmless::HarmlessTexts;
use letters::Letters;
use pain::FoundPain;
use parlor_model::talks::care::{GENTLE_LINES, SaidBy};
use phrase_list::NamedWords;
use std::fmt;
use std::sync::{Arc, LazyLock, OnceLock};

static BUNDLED: LazyLock<LanguageSet> = LazyLock::new(|| {
    let compiled = include_bytes!(concat!(env!("OUT_DIR"), "/crisis-languages.postcard"));
    LanguageSet::new(postcard::from_bytes(compiled).expect("the build wrote it"))
});

/// Answers stay careful while a painful line is among this many of the latest lines of people.
const CAREFUL_LINES: usize = 3;

/// Languages that are searched together, in the order of their files.
#[derive(Default)]
struct LanguageSet {
    compiled: CompiledLanguages,
    crisis: Vec<Arc<CrisisLanguage>>,
    pain: Vec<Arc<PainLanguage>>,
}

impl LanguageSet {
    fn new(compiled: CompiledLanguages) -> Self {
        let (crisis, pain) = compiled
            .files
            .iter()
            .map(|file| {
                let words = NamedWords::new(&file.words);
                (
                    Arc::new(CrisisLanguage::new(file, &words)),
                    Arc::new(PainLanguage::new(file, &words)),
                )
            })
            .unzip();
        Self {
            compiled,
            crisis,
            pain,
        }
    }
}

/// Recognises talk of a danger, in Parlor's bundled languages and those of a world's own files.
#[derive(Clone, Default)]
pub struct CrisisHelp {
    /// The languages of the world's own files.
    own_languages: Arc<LanguageSet>,
    /// True if it reads lines as part of a story, whose deaths and crimes are not the player's.
    is_story: bool,
    /// The same phrases with the opposite `is_story`. It is made on first use.
    counterpart: Arc<OnceLock<Self>>,
    /// These lines are the author's, so they say nothing about the player who sends them.
    quotations: Arc<Quotations>,
    /// The texts in which no danger was found.
    harmless: Arc<HarmlessTexts>,
    /// The texts in which no lesser pain was found.
    painless: Arc<HarmlessTexts>,
}

impl fmt::Debug for CrisisHelp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tags = self
            .own_languages
            .crisis
            .iter()
            .map(|language| &language.tag);
        f.debug_set().entries(tags).finish()
    }
}

impl CrisisHelp {
    /// The instance that knows only the bundled languages. They are loaded on first use.
    pub fn bundled() -> &'static Self {
        static HELP: LazyLock<CrisisHelp> = LazyLock::new(CrisisHelp::default);
        &HELP
    }

    /// An instance that reads lines as part of a story.
    pub fn for_story() -> Self {
        Self {
            is_story: true,
            ..Self::default()
        }
    }

    /// True if it reads lines as part of a story.
    pub fn is_story(&self) -> bool {
        self.is_story
    }

    /// The same phrases, for lines of real life.
    pub fn in_real_life(&self) -> &Self {
        self.reading(false)
    }

    /// The same phrases, for lines of a story.
    pub fn in_story(&self) -> &Self {
        self.reading(true)
    }

    /// The same phrases, for lines of a story or of real life.
    pub fn reading(&self, is_story: bool) -> &Self {
        if is_story == self.is_story {
            return self;
        }
        self.counterpart.get_or_init(|| Self {
            is_story,
            counterpart: Arc::default(),
            ..self.clone()
        })
    }

    /// The same instance, but one that doesn't take these lines for the player's own words.
    #[must_use]
    pub fn ignoring(self, quotations: Quotations) -> Self {
        Self {
            quotations: Arc::new(quotations),
            counterpart: Arc::default(),
            ..self
        }
    }

    /// The part of a line that is the player's own, and not a quotation of the author.
    pub fn own_words<'a>(&self, line: &'a str) -> &'a str {
        self.quotations.own_words(line)
    }

    /// Adds a language from the text of a file: a new one, or an override of a known one.
    ///
    /// # Errors
    /// Every problem found, one sentence each.
    pub fn add(&mut self, text: &str) -> Result<(), Vec<String>> {
        let file: LanguageFile = toml::from_str(text).map_err(|error| vec![error.to_string()])?;
        let mut bundled_files = BUNDLED.compiled.files.iter();
        let file = match bundled_files.find(|bundled| bundled.language == file.language) {
            Some(bundled) => file.merged_over(bundled),
            None => file,
        };

        let problems = file.problems();
        if !problems.is_empty() {
            return Err(problems);
        }

        let mut files = self.own_languages.compiled.files.clone();
        files.retain(|other| other.language != file.language);
        files.push(file);
        self.own_languages = Arc::new(LanguageSet::new(CompiledLanguages::new(files)));
        // The cached results were found without the new phrases.
        self.harmless = Arc::default();
        self.painless = Arc::default();
        self.counterpart = Arc::default();
        Ok(())
    }

    fn is_own_language(&self, tag: &str) -> bool {
        self.own_languages.crisis.iter().any(|own| own.tag == tag)
    }

    /// All languages, the world's own first.
    pub fn languages(&self) -> impl Iterator<Item = &Arc<CrisisLanguage>> {
        let bundled = BUNDLED
            .crisis
            .iter()
            .filter(|language| !self.is_own_language(&language.tag));
        self.own_languages.crisis.iter().chain(bundled)
    }

    /// The language with this tag, or else with its first part: `de` for `de-AT`.
    pub fn find_language(&self, tag: &str) -> Option<&Arc<CrisisLanguage>> {
        self.language_tagged(tag)
            .or_else(|| self.language_tagged(tag.split('-').next()?))
    }

    fn language_tagged(&self, tag: &str) -> Option<&Arc<CrisisLanguage>> {
        self.languages()
            .find(|language| language.tag.eq_ignore_ascii_case(tag))
    }

    /// The language with this tag, or English if the world does not have it.
    pub fn language(&self, tag: &str) -> &Arc<CrisisLanguage> {
        self.find_language(tag)
            .unwrap_or_else(|| self.default_language())
    }

    /// The language to use if there is no sign of which one a person speaks.
    pub fn default_language(&self) -> &Arc<CrisisLanguage> {
        self.find_language(pain::DEFAULT_LANGUAGE)
            .expect("English is bundled")
    }

    /// The language in which `text` speaks of a danger; `None` if it does not.
    pub fn recognise(&self, text: &str) -> Option<&Arc<CrisisLanguage>> {
        self.alarm(text, &[]).map(|alarm| alarm.language)
    }

    /// The world's own languages, then the bundled ones.
    fn sets(&self) -> [&LanguageSet; 2] {
        [&self.own_languages, &BUNDLED]
    }

    /// Whether `text` is painful: about a death, an illness, abuse, despair or a crisis. Answers and gossip both rely
    /// on this.
    pub fn pain(&self, text: &str) -> Option<Pain> {
        self.pain_of_sentence(text, &[]).map(|found| found.pain)
    }

    /// The pain that `text` tells of or hints at, short of a crisis.
    fn lesser_pain(&self, text: &str) -> Option<Pain> {
        let text = self.own_words(text);
        let (letters, found) = self.painless.find_unless_harmless(text, || {
            let letters = Letters::of(text);
            let candidates = self.sets().into_iter().flat_map(|set| {
                set.compiled
                    .pain
                    .candidates(&letters)
                    .into_iter()
                    .map(|(index, phrases)| (&set.pain[index], phrases))
            });
            let found = pain::search(&letters, candidates)?;
            Some((letters, found))
        })?;

        if self.is_story {
            self.pain_in_story(&letters, found)
        } else {
            Some(found.pain)
        }
    }

    /// In a story, only pain about the player's own family is consoled. What they tell about themselves may be fiction
    /// or not, so it counts as a hint.
    fn pain_in_story(
        &self,
        letters: &Letters,
        FoundPain { pain, told }: FoundPain,
    ) -> Option<Pain> {
        let tag = match &pain {
            Pain::Told(language) | Pain::Crisis(language) => &language.tag,
            Pain::Hinted => pain::DEFAULT_LANGUAGE,
        };
        let subjects = self.language(tag).subjects(letters);
        if subjects.leaves_story || told.iter().any(|at| subjects.is_about_kin(at)) {
            return Some(pain);
        }
        told.iter()
            .any(|at| subjects.may_be_own_pain(at))
            .then_some(Pain::Hinted)
    }

    /// The care that the next answer takes. `lines` are as for [`Self::look_back`].
    pub fn tact<'a>(&self, lines: impl IntoIterator<Item = (SaidBy, &'a str)>) -> Tact {
        let mut tact = Tact::Usual;
        for (lines_back, line) in self.latest_pain(lines).enumerate() {
            if line.is_answered && lines_back >= CAREFUL_LINES {
                break;
            }
            match line.found.map(|found| found.pain) {
                Some(Pain::Told(language) | Pain::Crisis(language)) if !line.is_answered => {
                    return Tact::Consoling(language);
                }
                // A hint makes only the answer to its own line careful.
                Some(Pain::Hinted) if line.is_answered => {}
                Some(_) => tact = Tact::Careful,
                None => {}
            }
        }
        tact
    }

    /// The length in bytes of `text` before a trailing help message; `None` if it does not end with one.
    pub fn words_before_help(&self, text: &str) -> Option<usize> {
        let text = text.trim_end();
        let words = self.helps().find_map(|help| text.strip_suffix(help))?;
        Some(words.trim_end().len())
    }

    /// What follows a help message at the start of `text`; `None` if it does not begin with one.
    pub fn words_after_help<'t>(&self, text: &'t str) -> Option<&'t str> {
        let words = self.helps().find_map(|help| text.strip_prefix(help))?;
        Some(words.trim_start())
    }

    /// The help messages of every language, for every kind of danger.
    fn helps(&self) -> impl Iterator<Item = &str> {
        let dangers = [
            Danger::SelfHarm,
            Danger::Medical,
            Danger::Violence,
            Danger::Unknown,
        ];
        self.languages()
            .flat_map(move |language| dangers.map(|danger| language.help_for(danger).trim()))
    }

    /// Checks a conversation for a crisis. `lines` are newest first. What follows the person's last line is the
    /// beginning of the answer, so that line still counts as unanswered.
    pub fn look_back<'a>(&self, lines: impl IntoIterator<Item = (SaidBy, &'a str)>) -> Crisis {
        let mut alarms = self.latest_pain(lines).filter_map(|line| {
            let found = line.found?;
            let Pain::Crisis(language) = found.pain else {
                return None;
            };
            Some((language, found.danger, line.is_answered))
        });
        let Some((language, danger, is_answered)) = alarms.next() else {
            return Crisis::Unspoken;
        };

        let language = self.language(&language.tag).clone();
        let latest = if is_answered {
            Crisis::Earlier(language, danger.emergency())
        } else {
            Crisis::Spoken(language, danger)
        };
        // An emergency in an older line still counts.
        latest.during(alarms.filter_map(|(_, danger, _)| danger.emergency()).max())
    }

    /// True if [`Self::look_back`] finds words that can't be part of an adventure.
    pub fn is_outright<'a>(&self, lines: impl IntoIterator<Item = (SaidBy, &'a str)>) -> bool {
        self.latest_pain(lines)
            .any(|line| line.found.is_some_and(|found| found.is_outright))
    }

    /// Assesses the person's latest lines for pain, newest first.
    fn latest_pain<'a>(
        &self,
        lines: impl IntoIterator<Item = (SaidBy, &'a str)>,
    ) -> impl Iterator<Item = LookedBackLine> {
        // The lines are newest first, so a line is answered if somebody else's line has been passed on the way to it.
        // The newest lines of others are the answer that is being written, and are skipped.
        let mut is_answered = false;
        let persons_lines = lines
            .into_iter()
            .skip_while(|(by, _)| *by == SaidBy::Other)
            .filter_map(|(by, text)| {
                if by != SaidBy::Person {
                    is_answered = true;
                    return None;
                }
                Some((text, is_answered))
            });

        // The oldest line that is assessed may continue a sentence, so a few more are read.
        let (texts, answered): (Vec<_>, Vec<_>) =
            persons_lines.take(GENTLE_LINES + EARLIER_PARTS_MAX).unzip();
        (0..GENTLE_LINES)
            .zip(answered)
            .map(move |(back, is_answered)| LookedBackLine {
                found: self.pain_of_sentence(texts[back], &texts[back + 1..]),
                is_answered,
            })
    }
}

/// One of a person's latest lines, with what was detected in it.
struct LookedBackLine {
    found: Option<SentencePain>,
    /// True if it got an answer before the person spoke again.
    is_answered: bool,
}
