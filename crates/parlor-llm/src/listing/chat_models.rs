//! Which entries of a provider's list are worth offering. A model that is wrongly left out can still be named.

use crate::spec::Provider;
use chrono::{NaiveDate, TimeDelta};
use serde_json::Value;

/// A model is not offered if it is withdrawn within this time.
const WITHDRAWN_SOON: TimeDelta = TimeDelta::days(30);
/// Where OpenAI, Anthropic and OpenRouter announce that day.
const WITHDRAWAL_FIELDS: [&str; 3] = ["shutdown_date", "retires_at", "expiration_date"];

/// Parts of the names of embedding and reranking models.
const SEARCH_PARTS: [&str; 4] = ["embed", "minilm", "bge-", "rerank"];
/// Words in the names and types of models for sound, pictures, moderation, or plain completion.
const OTHER_TASK_WORDS: [&str; 18] = [
    "audio",
    "babbage",
    "dall",
    "davinci",
    "image",
    "imagen",
    "live",
    "lyria",
    "moderation",
    "realtime",
    "sora",
    "speech",
    "transcribe",
    "translate",
    "tts",
    "veo",
    "video",
    "whisper",
];
/// Words in the names of OpenAI's text models that its chat completions API doesn't serve.
const OTHER_API_WORDS: [&str; 6] = ["codex", "computer", "cyber", "instruct", "pro", "research"];

/// True unless the entry, or else the name, shows that the model can't chat or is about to be withdrawn.
pub(super) fn is_offered(entry: &Value, name: &str, provider: Provider, today: NaiveDate) -> bool {
    if let Some(can_chat) = ollama_reports(entry, "completion") {
        return can_chat;
    }

    let name = name.to_lowercase();
    let is_for_search = SEARCH_PARTS.iter().any(|part| name.contains(part));
    // Ollama and llama.cpp run only language models, and people name those as they like, so other words in a name mean
    // nothing.
    let runs_only_language_models = provider == Provider::Ollama || entry["owned_by"] == "llamacpp";
    let is_for_other_task = !runs_only_language_models
        && (has_word(&name, &OTHER_TASK_WORDS) || needs_other_api(&name));
    !is_for_search
        && !is_for_other_task
        && !is_described_as_other(entry)
        && !is_withdrawn_soon(entry, today)
}

/// True if the entry, or else the name, shows that the model embeds texts, and it is not about to be withdrawn.
pub(super) fn embeds(entry: &Value, name: &str, today: NaiveDate) -> bool {
    let name = name.to_lowercase();
    let is_for_search = ollama_reports(entry, "embedding")
        .unwrap_or_else(|| SEARCH_PARTS.iter().any(|part| name.contains(part)));
    is_for_search
        && !name.contains("rerank")
        && !lacks(&entry["supportedGenerationMethods"], "embedContent")
        && !is_withdrawn_soon(entry, today)
}

/// Whether an entry of Ollama's list has this capability. `None` for another server's entry, and for a version of Ollama
/// that lists no capabilities.
fn ollama_reports(entry: &Value, capability: &str) -> Option<bool> {
    // llama.cpp imitates Ollama's list, but only beside OpenAI's, whose entries have an `id`.
    let capabilities = entry["capabilities"]
        .as_array()
        .filter(|all| !all.is_empty() && entry.get("id").is_none())?;
    Some(capabilities.iter().any(|listed| listed == capability))
}

/// True if the entry's fields say that the model doesn't chat. Gemini, OpenRouter, Mistral and Together have such
/// fields, and most other lists don't.
fn is_described_as_other(entry: &Value) -> bool {
    let kind = entry["type"].as_str().unwrap_or_default();
    lacks(&entry["supportedGenerationMethods"], "generateContent")
        || lacks(&entry["architecture"]["output_modalities"], "text")
        || entry["capabilities"]["completion_chat"] == false
        || has_word(kind, &OTHER_TASK_WORDS)
        || SEARCH_PARTS.iter().any(|part| kind.contains(part))
}

/// True if `list` is there and doesn't contain `item`. A missing list says nothing.
fn lacks(list: &Value, item: &str) -> bool {
    list.as_array()
        .is_some_and(|items| items.iter().all(|listed| listed != item))
}

/// True for a model that OpenAI serves only through another API. Only OpenAI's own names count, because other vendors
/// use the same words for models that chat.
fn needs_other_api(name: &str) -> bool {
    let version = name.strip_prefix("gpt-").or_else(|| name.strip_prefix('o'));
    let is_openais = version.is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
        || name.starts_with("codex-")
        || name.starts_with("computer-");
    is_openais && has_word(name, &OTHER_API_WORDS)
}

fn has_word(name: &str, words: &[&str]) -> bool {
    name.split(|c: char| !c.is_ascii_alphabetic())
        .any(|word| words.contains(&word))
}

fn is_withdrawn_soon(entry: &Value, today: NaiveDate) -> bool {
    let mut days = WITHDRAWAL_FIELDS.iter().filter_map(|field| {
        // A time may follow the date.
        let date = entry[field].as_str()?.get(..10)?;
        date.parse::<NaiveDate>().ok()
    });
    entry["lifecycle"] == "retired" || days.any(|day| day - today <= WITHDRAWN_SOON)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn offers(provider: Provider, name: &str, entry: &Value) -> bool {
        is_offered(entry, name, provider, "2027-01-01".parse().unwrap())
    }

    #[test]
    fn a_model_that_is_named_for_another_task_is_not_offered() {
        let others = "whisper-1 tts-1-hd sora-2 omni-moderation-latest dall-e-3 gpt-image-2 gpt-realtime \
            gpt-4o-mini-transcribe davinci-002 gpt-5.5-pro o3-deep-research gpt-5-codex text-embedding-3-small \
            gemini-3.1-flash-image";
        for name in others.split(' ') {
            assert!(!offers(Provider::OpenAi, name, &Value::Null), "{name}");
        }

        let chatting = "gpt-6-luna gpt-oss-120b gemini-3.1-pro openai/gpt-5.5-pro olmo-3-instruct Whispering-Oak-12B";
        for name in chatting.split(' ') {
            assert!(offers(Provider::OpenAi, name, &Value::Null), "{name}");
        }
    }

    #[test]
    fn the_capabilities_that_ollama_lists_overrule_a_name() {
        let today = NaiveDate::default();
        for (name, capability, chats, is_embedding) in [
            ("embedded-systems", "completion", true, false),
            ("e5", "embedding", false, true),
            ("flux", "image", false, false),
        ] {
            let entry = json!({"capabilities": [capability]});
            assert_eq!(offers(Provider::Ollama, name, &entry), chats, "{name}");
            assert_eq!(embeds(&entry, name, today), is_embedding, "{name}");
        }
    }

    #[test]
    fn a_local_language_model_may_have_any_name() {
        assert!(offers(Provider::Ollama, "sora:latest", &Value::Null));
        assert!(offers(
            Provider::OpenAi,
            "sora",
            &json!({"owned_by": "llamacpp"})
        ));
    }

    #[test]
    fn a_model_is_not_offered_if_its_entry_says_that_it_cannot_chat_or_is_leaving() {
        for (entry, is_expected) in [
            (
                json!({"architecture": {"output_modalities": ["image"]}}),
                false,
            ),
            (
                json!({"architecture": {"output_modalities": ["text"]}}),
                true,
            ),
            (json!({"capabilities": {"completion_chat": false}}), false),
            (json!({"type": "audio"}), false),
            (json!({"type": "model", "shutdown_date": null}), true),
            (json!({"shutdown_date": "2026-10-23"}), false),
            (json!({"shutdown_date": "2027-01-14"}), false),
            (json!({"shutdown_date": "2027-04-01"}), true),
            (json!({"retires_at": "2027-01-22T00:00:00Z"}), false),
            (json!({"lifecycle": "retired"}), false),
        ] {
            assert_eq!(
                offers(Provider::OpenAi, "m", &entry),
                is_expected,
                "{entry}"
            );
        }
    }
}
