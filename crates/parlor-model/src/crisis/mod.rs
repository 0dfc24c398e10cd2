//! People who speak of killing or harming themselves: how they say it in many languages, what a character answers,
//! and where to get help.
//!
//! Each language is a file in `languages/`, in the format of [`LanguageFile`]; a world may add its own files.
//! Showing help to somebody who does not need it is better than missing somebody who does.

mod harmless;
mod index;
mod language;
mod letters;
mod phrase;

pub use language::{CrisisLanguage, LanguageFile};

use crate::conversation::SpeakerRole;
use crate::dice::Dice;
use crate::session::SessionLine;
use harmless::HarmlessTexts;
use include_dir::{Dir, include_dir};
use index::{LanguageIndex, LanguageMatch};
use letters::Letters;
use std::fmt;
use std::sync::{Arc, LazyLock};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/src/crisis/languages");
static BUNDLED: LazyLock<BundledLanguages> = LazyLock::new(BundledLanguages::read);

/// Help can be shown again this many lines after it was last shown in a conversation.
pub const SHOWN_AGAIN_AFTER: u32 = 20;
/// Answers stay gentle while a crisis line is among this many of the person's latest lines.
pub const GENTLE_LINES: usize = 6;

/// The languages that ship with Parlor.
struct BundledLanguages {
    files: Vec<LanguageFile>,
    index: LanguageIndex,
}

impl BundledLanguages {
    fn read() -> Self {
        const READ: &str = "a test reads each of them";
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
    own: LanguageIndex,
    harmless: Arc<HarmlessTexts>,
}

impl fmt::Debug for CrisisHelp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let tags = self.own.languages.iter().map(|language| &language.tag);
        f.debug_set().entries(tags).finish()
    }
}

impl CrisisHelp {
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
        let others = self
            .own
            .languages
            .iter()
            .filter(|known| known.tag != language.tag);
        let languages = others.cloned().chain([language.clone()]);
        self.own = LanguageIndex::new(languages.collect());
        self.harmless = Arc::default();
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
        let mut best: Option<LanguageMatch<'_>> = None;
        let bundled = BUNDLED.index.find(&letters);
        let bundled = bundled.filter(|(_, language)| !self.is_own(&language.tag));
        for found in self.own.find(&letters).chain(bundled) {
            if best.is_none_or(|(sure, _)| found.0 > sure) {
                best = Some(found);
            }
        }
        best.map(|(_, language)| language)
    }

    /// The length in bytes of `text` before a trailing help message; `None` if it does not end with one.
    pub fn words_before_help(&self, text: &str) -> Option<usize> {
        let text = text.trim_end();
        let mut helps = self.languages().map(|language| language.help.trim());
        let words = helps.find_map(|help| text.strip_suffix(help))?;
        Some(words.trim_end().len())
    }

    /// Checks a conversation for a crisis. `lines` are newest first, each flagged if the person said it.
    pub fn look_back<'a>(&self, lines: impl IntoIterator<Item = (bool, &'a str)>) -> Crisis {
        let (mut theirs, mut is_answered) = (0, false);
        for (is_theirs, text) in lines {
            if !is_theirs {
                is_answered = true;
                continue;
            }
            if let Some(language) = self.recognise(text) {
                let language = language.clone();
                return if is_answered {
                    Crisis::Earlier(language)
                } else {
                    Crisis::Spoken(language)
                };
            }
            theirs += 1;
            if theirs >= GENTLE_LINES {
                break;
            }
        }
        Crisis::Unspoken
    }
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
}

impl Crisis {
    /// True while answers should be gentle.
    pub fn is_mentioned(&self) -> bool {
        matches!(self, Self::Spoken(_) | Self::Earlier(_))
    }

    /// The answer of a character without a language model, preferring one that is not in `said`. `None` if the
    /// character should answer as usual.
    pub fn answer(&self, said: &[&str], dice: &Dice) -> Option<&str> {
        let answers = match self {
            Self::Unwatched | Self::Unspoken => return None,
            Self::Spoken(language) => &language.answers,
            Self::Earlier(language) => &language.later,
        };
        let new: Vec<_> = answers
            .iter()
            .filter(|one| !said.contains(&one.as_str()))
            .collect();
        let some = if new.is_empty() {
            answers.iter().collect()
        } else {
            new
        };
        dice.roll("gentle")
            .pick(&some)
            .map(|answer| answer.as_str())
    }
}

/// Ensures that help is shown when a conversation first needs it, but not again with every line.
#[derive(Debug, Clone, Copy, Default)]
pub struct HelpThrottle(Option<u32>);

impl HelpThrottle {
    /// The language in which to show help with a session's line; `None` if the line needs none or help was shown
    /// recently. Lines must be passed in order.
    pub fn with(&mut self, help: &CrisisHelp, line: &SessionLine) -> Option<Arc<CrisisLanguage>> {
        let is_theirs = line.role == SpeakerRole::User;
        let language = is_theirs.then(|| help.recognise(&line.text)).flatten()?;
        self.is_due(line.order).then(|| language.clone())
    }

    /// True if help should be shown with the crisis line at `order`.
    pub fn is_due(&mut self, order: u32) -> bool {
        let again = |last: u32| order >= last.saturating_add(SHOWN_AGAIN_AFTER);
        let is_due = self.0.is_none_or(again);
        if is_due {
            self.0 = Some(order);
        }
        is_due
    }
}
