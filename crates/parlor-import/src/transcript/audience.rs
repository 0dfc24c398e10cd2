//! Reads and writes who heard a line. Both formats use the same fields for that.

use super::SPEAKERS_MAX;
use parlor_cards::Members;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptAudience};
use serde_json::{Map, Value, json};

/// The fields for a line's audience. There are none if everybody heard it.
pub(super) fn write(audience: &TranscriptAudience, chat: &ChatTranscript) -> Map<String, Value> {
    let mut fields = Map::new();
    if let Some(heard) = &audience.characters {
        let names: Vec<_> = heard.iter().map(|index| chat.character(*index)).collect();
        fields.insert("heard_by".into(), json!(names));
    }
    if audience.is_whisper {
        fields.insert("whisper".into(), json!(true));
    }
    fields
}

/// Names that are not among `characters` are dropped, and a whisper that names nobody was heard by nobody. So a damaged
/// file never widens an audience.
pub(super) fn read(fields: &Members, characters: &[String]) -> TranscriptAudience {
    let is_whisper = fields.get("whisper") == Some(true);
    let heard = (is_whisper || fields.has("heard_by")).then(|| {
        let names: Vec<_> = names_in(fields, "heard_by")
            .iter()
            .map(|name| name.to_lowercase())
            .collect();
        (0..characters.len())
            .filter(|index| names.contains(&characters[*index].to_lowercase()))
            .collect()
    });

    TranscriptAudience {
        characters: heard,
        is_whisper,
    }
}

/// The different names in a list.
pub(super) fn names_in(object: &Members, key: &str) -> Vec<String> {
    let mut names = Vec::new();
    for item in object
        .list(key)
        .unwrap_or_default()
        .into_iter()
        .take(SPEAKERS_MAX)
    {
        if let Ok(name) =
            serde_json::from_str::<String>(item.get()).map(|name| super::short_name(&name))
            && !names.contains(&name)
        {
            names.push(name);
        }
    }
    names
}
