//! Formats the output of the commands that write a dialect's file.

use parlor_model::text::with_thousands_separators;
use std::path::Path;

/// The lines of a world file that use a dialect's file.
pub(super) fn usage(kind: &str, path: &Path, who: Option<&str>) -> String {
    let mut name = path.file_stem().unwrap_or_default().display().to_string();
    name.retain(|c| c.is_ascii_alphanumeric() || c == '-');
    let name = if name.is_empty() { "mine" } else { &name };
    let file = path.file_name().unwrap_or_default().to_string_lossy();
    let mut lines = format!(
        "use it in a world file beside it:\n  [dialects.{name}]\n  kind = \"{kind}\"\n  file = {}",
        toml_string(&file)
    );
    if let Some(who) = who {
        lines.push_str(&format!("\n  who = {}", toml_string(who)));
    }
    lines
}

fn toml_string(text: &str) -> String {
    toml::Value::String(text.to_owned()).to_string()
}

/// A human-readable size.
pub(super) fn size(bytes: u64) -> String {
    // The units change at 10 KiB and at 10 MiB.
    match bytes {
        0..10_240 => format!("{} bytes", with_thousands_separators(bytes)),
        10_240..10_485_760 => format!("{} KiB", with_thousands_separators(bytes >> 10)),
        _ => format!("{} MiB", with_thousands_separators(bytes >> 20)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_sizes_are_formatted_readably() {
        assert_eq!(with_thousands_separators(0), "0");
        assert_eq!(with_thousands_separators(999), "999");
        assert_eq!(with_thousands_separators(1_234_567), "1,234,567");
        assert_eq!(size(20_480), "20 KiB");
    }
}
