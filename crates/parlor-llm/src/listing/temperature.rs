//! Which models accept a temperature and then ignore it. This can't be learned from their replies.

use crate::list_entry::ListEntry;
use crate::spec::NamedModel;

/// Google's models ignore the temperature after this version, and Flash-Lite does so in this version too.
const LAST_GEMINI_WITH_TEMPERATURE: (u32, u32) = (3, 5);

/// Aliases that Google keeps pointed at a current Flash model, the cheaper one first.
pub(crate) const FLASH_ALIASES: [&str; 2] = ["gemini-flash-lite-latest", "gemini-flash-latest"];

/// True if Google says so of this model, whoever serves it, or if its server's list does.
pub(crate) async fn ignores_temperature(
    model: &NamedModel,
    entry: &ListEntry,
    http: &reqwest::Client,
) -> bool {
    is_recent_gemini(model.model()) || entry.lacks_parameter("temperature", model, http).await
}

/// True if the name of a model, with its provider in front, is enough to tell that it ignores the temperature.
pub fn is_known_to_ignore_temperature(name: &str) -> bool {
    name.split_once(':')
        .is_some_and(|(_, model)| is_recent_gemini(model))
}

fn is_recent_gemini(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name).to_lowercase();
    let Some((version, kind)) = gemini_version(&name) else {
        return FLASH_ALIASES.contains(&name.as_str());
    };
    version > LAST_GEMINI_WITH_TEMPERATURE
        || (version == LAST_GEMINI_WITH_TEMPERATURE && kind.starts_with("flash-lite"))
}

/// Splits `gemini-3.5-flash-lite` into `(3, 5)` and `flash-lite`.
pub(crate) fn gemini_version(name: &str) -> Option<((u32, u32), &str)> {
    let (version, kind) = name.strip_prefix("gemini-")?.split_once('-')?;
    let (major, minor) = version.split_once('.').unwrap_or((version, "0"));
    Some(((major.parse().ok()?, minor.parse().ok()?), kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gemini_ignores_the_temperature_from_flash_lite_3_5_on() {
        for name in [
            "gemini-3.5-flash-lite",
            "gemini-3.6-flash",
            "gemini-3.10-flash",
            "gemini-4-neon",
            "gemini-flash-latest",
            "google/gemini-3.5-flash-lite:nitro",
        ] {
            assert!(is_recent_gemini(name), "{name}");
        }
        for name in [
            "gemini-3.5-flash",
            "gemini-3.1-flash-lite",
            "gemini-2.5-pro",
            "gemini-exp-1206",
            "gemma-4-31b",
        ] {
            assert!(!is_recent_gemini(name), "{name}");
        }
    }
}
