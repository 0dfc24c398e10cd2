//! Reasoning that was opened by the chat template looks like an answer until its end marker arrives. This module
//! decides how long such a reply is held back from the person who is waiting for it.

use super::shape::prefix;
use crate::model::ThinksAloud;

/// Phrases typical of a model's reasoning, one per line. Weaker hints are prefixed with `? `.
const PHRASES: &str = include_str!("thoughts.txt");
/// How reasoning usually begins.
const OPENINGS: [&str; 16] = [
    "okay,",
    "ok,",
    "alright,",
    "hmm,",
    "so,",
    "first,",
    "let me",
    "let's",
    "we need",
    "we must",
    "i need",
    "i should",
    "the user",
    "thinking process",
    "好的，",
    "嗯，",
];
/// How many bytes of a reply are searched for hints of reasoning before it is shown. The number depends on what is
/// known about the model.
const UNKNOWN_BYTES: usize = 480;
const HARDLY_BYTES: usize = 160;
/// For a reply that arrives slowly, until the model has given one without reasoning. After that, its opening is enough.
const HURRIED_BYTES: usize = 24;
/// For a model that does not think aloud, and only after one of [`OPENINGS`].
const OPENING_BYTES: usize = 64;
/// After a weak hint, this many times more text is searched.
const HINTED_TIMES: usize = 4;

/// How long a reply is held back because it may be reasoning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Doubt {
    /// The reply is held back only if it begins the way reasoning does.
    ByOpening,
    /// It is held back until it has this many bytes, and longer after a weak hint.
    ByHints(usize),
    /// It is held back until it has this many bytes, and as for `Lasting` if the model talks about its task.
    ByTask(usize),
    /// It is held back until a marker arrives or the reply ends.
    Lasting,
    Over,
}

impl Doubt {
    pub(super) fn of(thinks: ThinksAloud) -> Self {
        match thinks {
            ThinksAloud::No => Self::ByOpening,
            ThinksAloud::Hardly => Self::ByHints(HARDLY_BYTES),
            ThinksAloud::Unknown => Self::ByHints(UNKNOWN_BYTES),
            ThinksAloud::Perhaps => Self::Lasting,
        }
    }

    /// Returns the doubt that remains once the reply has grown to `said`.
    pub(super) fn after(self, said: &str) -> Self {
        let next = match self {
            Self::ByOpening => Self::by_opening(said.trim_start()),
            Self::ByHints(bytes) | Self::ByTask(bytes) if said.len() < bytes => self,
            Self::ByHints(bytes) | Self::ByTask(bytes) if speaks_of_task(prefix(said, bytes)) => {
                Self::Lasting
            }
            Self::ByHints(bytes) if may_be_thought(prefix(said, bytes)) => {
                Self::ByTask(bytes * HINTED_TIMES)
            }
            Self::ByHints(_) | Self::ByTask(_) => Self::Over,
            Self::Lasting | Self::Over => self,
        };
        if next == self { self } else { next.after(said) }
    }

    /// Returns the doubt that remains when the person has waited long enough. It ends unless there is a sign of
    /// reasoning.
    pub(super) fn hurried(self, said: &str) -> Self {
        let looks_spoken =
            || Self::by_opening(said.trim_start()) == Self::Over && !may_be_thought(said);
        match self {
            Self::ByHints(HARDLY_BYTES) if looks_spoken() => Self::Over,
            Self::ByHints(_) if said.len() >= HURRIED_BYTES && looks_spoken() => Self::Over,
            _ => self,
        }
    }

    fn by_opening(said: &str) -> Self {
        let begun = prefix(said, OPENING_BYTES).to_ascii_lowercase();
        if OPENINGS.iter().any(|words| begun.starts_with(words)) {
            Self::ByTask(OPENING_BYTES)
        } else if OPENINGS.iter().any(|words| words.starts_with(&begun)) {
            Self::ByOpening
        } else {
            Self::Over
        }
    }
}

/// Reasoning names its task early, while a long answer may well mention "the user" further on.
pub(super) fn begins_with_task(said: &str) -> bool {
    speaks_of_task(prefix(said, UNKNOWN_BYTES))
}

/// True if `said` is long enough to be judged, and doesn't speak of the model's task.
pub(super) fn is_plain_speech(said: &str) -> bool {
    said.len() >= HURRIED_BYTES && !speaks_of_task(said)
}

/// True if the model talks about its task, which indicates reasoning opened by the chat template.
pub(super) fn speaks_of_task(text: &str) -> bool {
    let text = text.to_lowercase();
    phrases()
        .filter(|line| !line.starts_with("? "))
        .any(|phrase| text.contains(phrase))
}

/// True if `text` may be such reasoning. Only the end marker, which may still come, would confirm it.
pub(super) fn may_be_thought(text: &str) -> bool {
    let text = text.to_lowercase();
    phrases().any(|line| text.contains(line.strip_prefix("? ").unwrap_or(line)))
}

fn phrases() -> impl Iterator<Item = &'static str> {
    PHRASES.lines().filter(|line| !line.starts_with('#'))
}
