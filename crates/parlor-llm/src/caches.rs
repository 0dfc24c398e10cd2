//! Prompt caching marks for the providers that need them. Cached input costs about a tenth of the normal price.
//!
//! Anthropic caches nothing without marks. OpenAI's current models match the cache only at marks. If Parlor sets none,
//! they charge for caching the last turn including its note, which no later request repeats. Gemini, Ollama and the
//! other providers need no marks.

use super::model::{CacheMark, PromptTurn, TurnRole};
use super::spec::{NamedModel, Provider};
use serde_json::{Value, json};

/// Both providers write the cache at up to four marks. One or two are in the system text. The others end the latest user
/// turns, because OpenAI finds what the previous request cached only if this request has a mark in the same place.
const CACHE_MARKS_MAX: usize = 4;
/// The first OpenAI model version that accepts marks.
const FIRST_MARKED_GPT: (u32, u32) = (5, 6);

/// The provider whose style of marks a model accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MarkStyle {
    Anthropic,
    OpenAi,
}

impl MarkStyle {
    /// The decision has to rest on the model's name. A gateway that uses OpenAI's format gives no other indication of
    /// whose model it serves, and many servers reject multi-part messages without saying why.
    pub(super) fn of(model: &NamedModel) -> Option<Self> {
        let name = model.model().to_lowercase();
        match model.provider() {
            Provider::Anthropic => Some(Self::Anthropic),
            Provider::OpenAi if name.contains("claude") => Some(Self::Anthropic),
            Provider::OpenAi => match gpt_version(&name) {
                Some(version) => (version >= FIRST_MARKED_GPT).then_some(Self::OpenAi),
                // OpenAI's own models with other names are assumed to be current, but another server's are not.
                None => model.is_official().then_some(Self::OpenAi),
            },
            Provider::Gemini | Provider::Ollama => None,
        }
    }

    /// Tells the provider to cache nothing beyond the marks.
    pub(super) fn add_options(self, body: &mut Value) {
        if self == Self::OpenAi {
            body["prompt_cache_options"] = json!({ "mode": "explicit" });
        }
    }

    fn marked_part(self, text: &str) -> Value {
        let mut part = plain_part(text);
        match self {
            Self::Anthropic => part["cache_control"] = json!({ "type": "ephemeral" }),
            Self::OpenAi => part["prompt_cache_breakpoint"] = json!({ "mode": "explicit" }),
        }
        part
    }
}

/// `(5, 6)` for `openai/gpt-5.6-luna`.
fn gpt_version(name: &str) -> Option<(u32, u32)> {
    let (_, rest) = name.split_once("gpt-")?;
    let version = rest
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .next()?;
    let (major, minor) = version.split_once('.').unwrap_or((version, "0"));
    // Azure writes 3.5 as "35".
    let major = major.parse().ok().filter(|major| *major != 35)?;
    Some((major, minor.parse().ok()?))
}

/// The system text as the parts of a message: the part that lasts, and the part that changes. Each has a mark.
pub(super) fn marked_system(system: &str, mark: CacheMark, style: MarkStyle) -> Vec<Value> {
    let (lasting, changing) = system
        .split_at_checked(mark.lasting_system_bytes)
        .unwrap_or((system, ""));
    [lasting, changing]
        .into_iter()
        .filter(|part| !part.trim().is_empty())
        .map(|part| style.marked_part(part))
        .collect()
}

/// The text of each turn as the parts of a message, with marks up to `mark`. The system text has `system_marks`.
pub(super) fn marked_contents(
    turns: &[PromptTurn],
    mark: CacheMark,
    style: MarkStyle,
    system_marks: usize,
) -> Vec<Value> {
    // The turns are visited in reverse, so that the latest ones get the few marks.
    let mut marks_left = CACHE_MARKS_MAX - system_marks;
    let latest_first = turns.iter().enumerate().rev().map(|(index, turn)| {
        let cached_bytes = match index.cmp(&mark.turn) {
            std::cmp::Ordering::Less => turn.text.len(),
            std::cmp::Ordering::Equal => mark.bytes,
            std::cmp::Ordering::Greater => 0,
        };
        let (cached, uncached) = turn
            .text
            .split_at_checked(cached_bytes)
            .unwrap_or(("", &turn.text));

        let mut parts = vec![plain_part(&turn.text)];
        if turn.role == TurnRole::User && marks_left > 0 && !cached.trim().is_empty() {
            marks_left -= 1;
            parts = vec![style.marked_part(cached)];
            parts.extend((!uncached.trim().is_empty()).then(|| plain_part(uncached)));
        }
        Value::from(parts)
    });

    let mut contents: Vec<_> = latest_first.collect();
    contents.reverse();
    contents
}

fn plain_part(text: &str) -> Value {
    json!({ "type": "text", "text": text })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ModelSpec;

    #[test]
    fn only_models_that_take_marks_get_them() {
        let anthropic = Some(MarkStyle::Anthropic);
        let openai = Some(MarkStyle::OpenAi);
        for (spec, style) in [
            ("anthropic:any", anthropic),
            (
                "openai:anthropic/claude-haiku-4.5@https://example.com/api/v1",
                anthropic,
            ),
            (
                "openai:openai/gpt-5.6-luna@https://example.com/api/v1",
                openai,
            ),
            ("openai:gpt-5.10", openai),
            ("openai:gpt-6", openai),
            ("openai:not-yet-invented", openai),
            ("openai:gpt-5.5", None),
            ("openai:gpt-4o", None),
            ("openai:gpt-35-turbo@https://example.com/v1", None),
            ("openai:openai/gpt-oss-120b@https://example.com/v1", None),
            ("ollama:gpt-6", None),
            ("gemini:any", None),
        ] {
            let parsed: ModelSpec = spec.parse().unwrap();
            assert_eq!(MarkStyle::of(parsed.named().unwrap()), style, "{spec}");
        }
    }
}
