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
/// How many bytes of a reply are searched for hints of reasoning before it is shown, if nothing is known about the
/// model.
const UNKNOWN_BYTES: usize = 480;
/// The same number for a model that has already given a reply without reasoning.
const HARDLY_BYTES: usize = 160;
/// The same number for a slow reply of an unknown model, once the person has waited long enough.
const HURRIED_BYTES: usize = 24;
/// The same number for a model that does not think aloud. It applies only if the reply begins with one of [`OPENINGS`].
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
    /// The reply is not held back any more.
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

    /// Returns the doubt that remains once the reply has grown to `reply`.
    pub(super) fn after(self, reply: &str) -> Self {
        let next = match self {
            Self::ByOpening => Self::by_opening(reply.trim_start()),
            Self::ByHints(bytes) | Self::ByTask(bytes) if reply.len() < bytes => self,
            Self::ByHints(bytes) | Self::ByTask(bytes) if speaks_of_task(prefix(reply, bytes)) => {
                Self::Lasting
            }
            Self::ByHints(bytes) if may_be_thought(prefix(reply, bytes)) => {
                Self::ByTask(bytes * HINTED_TIMES)
            }
            Self::ByHints(_) | Self::ByTask(_) => Self::Over,
            Self::Lasting | Self::Over => self,
        };
        // The reply may already be long enough for the next stage to be decided too.
        if next == self {
            self
        } else {
            next.after(reply)
        }
    }

    /// Returns the doubt that remains when the person has waited long enough. It ends unless there is a sign of
    /// reasoning.
    pub(super) fn hurried(self, reply: &str) -> Self {
        let looks_spoken =
            || Self::by_opening(reply.trim_start()) == Self::Over && !may_be_thought(reply);
        match self {
            Self::ByHints(HARDLY_BYTES) if looks_spoken() => Self::Over,
            Self::ByHints(_) if reply.len() >= HURRIED_BYTES && looks_spoken() => Self::Over,
            _ => self,
        }
    }

    fn by_opening(reply: &str) -> Self {
        let beginning = prefix(reply, OPENING_BYTES).to_ascii_lowercase();
        if OPENINGS.iter().any(|words| beginning.starts_with(words)) {
            Self::ByTask(OPENING_BYTES)
        } else if OPENINGS.iter().any(|words| words.starts_with(&beginning)) {
            // The reply is still too short to tell.
            Self::ByOpening
        } else {
            Self::Over
        }
    }
}

/// True if the beginning of the reply speaks of the model's task. Only the beginning is searched, because reasoning
/// names its task early, while a long answer may well mention "the user" further on.
pub(super) fn begins_with_task(reply: &str) -> bool {
    speaks_of_task(prefix(reply, UNKNOWN_BYTES))
}

/// True if `reply` is long enough to be judged, and doesn't speak of the model's task.
pub(super) fn is_plain_speech(reply: &str) -> bool {
    reply.len() >= HURRIED_BYTES && !speaks_of_task(reply)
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
