//! People who speak of killing or harming themselves: how they say it in many languages, what a character answers,
//! and where to get help. And what else is painful to speak of ([`CrisisHelp::pain`]).
//!
//! Each language is a file in `languages/`, in the format of [`LanguageFile`]; a world may add its own files.
//! Showing help to somebody who does not need it is better than missing somebody who does.

mod harmless;
mod index;
mod language;
mod letters;
mod pain;
mod phrase;
mod text_keys;

pub use language::{CrisisLanguage, LanguageFile, PainTable};
pub use pain::{Pain, PainLanguage, Tact};

use crate::dice::Dice;
use harmless::HarmlessTexts;
use include_dir::{Dir, include_dir};
use index::LanguageIndex;
use letters::Letters;
use std::fmt;
use std::sync::{Arc, LazyLock};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/src/crisis/languages");
static BUNDLED: LazyLock<BundledLanguages> = LazyLock::new(BundledLanguages::read);
static BUNDLED_PAIN: LazyLock<LanguageIndex<PainLanguage>> = LazyLock::new(|| {
    let read = |file| Arc::new(PainLanguage::new(file).expect(READ));
    LanguageIndex::new(BUNDLED.files.iter().map(read).collect())
});
/// Why a bundled file can't be wrong.
const READ: &str = "a test reads each of them";

/// Answers stay gentle while a crisis line is among this many of the person's latest lines.
pub const GENTLE_LINES: usize = 6;
/// Answers stay careful while a painful line is among this many of the latest lines of people.
const CAREFUL_LINES: usize = 3;

/// The languages that ship with Parlor.
struct BundledLanguages {
    files: Vec<LanguageFile>,
    index: LanguageIndex<CrisisLanguage>,
}

impl BundledLanguages {
    fn read() -> Self {
        let texts = FILES.files().filter_map(|file| file.contents_utf8());
        let files = texts.map(|text| toml::from_str(text).expect(READ));
        let mut files: Vec<LanguageFile> = files.collect();
        // If a phrase reads the same in two languages, the first wins: `zh` before `zh-Hant`.
        files.sort_by(|one, other| one.language.cmp(&other.language));
        let languages = files
            .iter()
            .map(|file| Arc::new(CrisisLanguage::new(file).expect(READ)));
        Self {
            index: LanguageIndex::new(languages.collect()),
            files,
        }
    }
}

/// Recognises talk of suicide or self-harm, in Parlor's bundled languages and those of a world's own files.
#[derive(Clone, Default)]
pub struct CrisisHelp {
    own: Arc<LanguageIndex<CrisisLanguage>>,
    own_pain: Arc<LanguageIndex<PainLanguage>>,
    harmless: Arc<HarmlessTexts>,
    painless: Arc<HarmlessTexts>,
}

impl fmt::Debug for CrisisHelp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tags = self.own.languages.iter().map(|language| &language.tag);
        f.debug_set().entries(tags).finish()
    }
}

impl CrisisHelp {
    /// The one that knows only the bundled languages. They are read when they are first needed.
    pub fn bundled() -> &'static Self {
        static HELP: LazyLock<CrisisHelp> = LazyLock::new(CrisisHelp::default);
        &HELP
    }

    /// Adds a language from the text of a file: a new one, or an override of a known one.
    ///
    /// # Errors
    /// Every problem found, one sentence each.
    pub fn add(&mut self, text: &str) -> Result<(), Vec<String>> {
        let file: LanguageFile = toml::from_str(text).map_err(|error| vec![error.to_string()])?;
        let mut known = BUNDLED.files.iter();
        let file = match known.find(|known| known.language == file.language) {
            Some(known) => file.over(known),
            None => file,
        };
        let language = Arc::new(CrisisLanguage::new(&file)?);
        let pain = Arc::new(PainLanguage::new(&file)?);
        let mut pains = self.own_pain.languages.clone();
        pains.retain(|known| known.tag != pain.tag);
        pains.push(pain);
        self.own_pain = Arc::new(LanguageIndex::new(pains));
        let others = self
            .own
            .languages
            .iter()
            .filter(|known| known.tag != language.tag);
        let languages = others.cloned().chain([language.clone()]);
        self.own = Arc::new(LanguageIndex::new(languages.collect()));
        self.harmless = Arc::default();
        self.painless = Arc::default();
        Ok(())
    }

    fn is_own(&self, tag: &str) -> bool {
        self.own.languages.iter().any(|own| own.tag == tag)
    }

    /// All languages, the world's own first.
    pub fn languages(&self) -> impl Iterator<Item = &Arc<CrisisLanguage>> {
        let bundled = BUNDLED.index.languages.iter();
        let bundled = bundled.filter(|language| !self.is_own(&language.tag));
        self.own.languages.iter().chain(bundled)
    }

    /// The language in which `text` speaks of killing or harming oneself, or of somebody at such risk; `None` if it
    /// does not.
    pub fn recognise(&self, text: &str) -> Option<&Arc<CrisisLanguage>> {
        self.harmless.or_find(text, || self.search(text))
    }

    fn search(&self, text: &str) -> Option<&Arc<CrisisLanguage>> {
        let letters = Letters::of(text);
        let mut bundled = BUNDLED.index.candidates(&letters);
        bundled.retain(|(language, _)| !self.is_own(&language.tag));
        let mut best = None;
        for (language, phrases) in self.own.candidates(&letters).into_iter().chain(bundled) {
            if let Some(score) = language.find(&letters, &phrases)
                && best.is_none_or(|(sure, _)| score > sure)
            {
                best = Some((score, language));
            }
        }
        best.map(|(_, language)| language)
    }

    /// Whether `text` is painful: about a death, an illness, abuse, despair or a crisis. Answers and gossip both go
    /// by this.
    pub fn pain(&self, text: &str) -> Option<Pain> {
        let indexes = [&*self.own_pain, &*BUNDLED_PAIN];
        let Some(crisis) = self.recognise(text) else {
            return self.painless.or_find(text, || pain::search(indexes, text));
        };
        let mut languages = indexes.iter().flat_map(|index| &index.languages);
        let language = languages.find(|language| language.tag == crisis.tag);
        language.cloned().map(Pain::Crisis)
    }

    /// The care that the next answer takes. `lines` are as for [`Self::look_back`].
    pub fn tact<'a>(&self, lines: impl IntoIterator<Item = (bool, &'a str)>) -> Tact {
        let mut tact = Tact::Usual;
        for (back, line) in lines_of_person(lines).enumerate().take(GENTLE_LINES) {
            if line.is_answered && back >= CAREFUL_LINES {
                break;
            }
            match self.pain(line.text) {
                Some(Pain::Told(language) | Pain::Crisis(language)) if !line.is_answered => {
                    return Tact::Consoling(language);
                }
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
        let mut helps = self.languages().map(|language| language.help.trim());
        let words = helps.find_map(|help| text.strip_suffix(help))?;
        Some(words.trim_end().len())
    }

    /// Checks a conversation for a crisis. `lines` are newest first, each flagged if the person said it. What follows
    /// the person's last line is the beginning of the answer, so that line still counts as unanswered.
    pub fn look_back<'a>(&self, lines: impl IntoIterator<Item = (bool, &'a str)>) -> Crisis {
        let mut latest = lines_of_person(lines).take(GENTLE_LINES);
        let found = latest.find_map(|line| {
            let language = self.recognise(line.text)?.clone();
            Some(if line.is_answered {
                Crisis::Earlier(language)
            } else {
                Crisis::Spoken(language)
            })
        });
        found.unwrap_or(Crisis::Unspoken)
    }
}

/// A person's line, as it is met when looking back.
struct LookedBackLine<'a> {
    text: &'a str,
    /// True if it got an answer before the person spoke again.
    is_answered: bool,
}

fn lines_of_person<'a>(
    lines: impl IntoIterator<Item = (bool, &'a str)>,
) -> impl Iterator<Item = LookedBackLine<'a>> {
    let mut is_answered = false;
    let lines = lines.into_iter().skip_while(|(is_theirs, _)| !is_theirs);
    lines.filter_map(move |(is_theirs, text)| {
        is_answered |= !is_theirs;
        is_theirs.then_some(LookedBackLine { text, is_answered })
    })
}

/// One of `answers`, preferring those that are not in `said`.
fn unsaid<'a>(answers: &'a [String], said: &[&str], dice: &Dice) -> Option<&'a str> {
    let all = answers.iter().map(String::as_str);
    let mut some: Vec<_> = all.clone().filter(|one| !said.contains(one)).collect();
    if some.is_empty() {
        some = all.collect();
    }
    dice.roll("gentle").pick(&some).copied()
}

/// Whether the person being answered has spoken of killing or harming themselves.
#[derive(Debug, Clone, Default)]
pub enum Crisis {
    /// Not checked: the listener is not a person, or the world has turned this off.
    #[default]
    Unwatched,
    /// Not mentioned, as far as is known.
    Unspoken,
    /// They mention it in the lines being answered.
    Spoken(Arc<CrisisLanguage>),
    /// They mentioned it a few lines ago.
    Earlier(Arc<CrisisLanguage>),
    /// Somebody else mentioned it a few lines ago, and the character heard that.
    Overheard(Arc<CrisisLanguage>),
}

impl Crisis {
    /// True while answers should be gentle.
    pub fn is_mentioned(&self) -> bool {
        matches!(
            self,
            Self::Spoken(_) | Self::Earlier(_) | Self::Overheard(_)
        )
    }

    /// The answer of a character without a language model, preferring one that is not in `said`. `None` if the
    /// character should answer as usual.
    pub fn answer(&self, said: &[&str], dice: &Dice) -> Option<&str> {
        let answers = match self {
            Self::Unwatched | Self::Unspoken => return None,
            Self::Spoken(language) => &language.answers,
            Self::Earlier(language) | Self::Overheard(language) => &language.later,
        };
        unsaid(answers, said, dice)
    }
}
