//! The file names that Windows forbids.

/// Names that stand for a device in every directory, whatever their extension is.
const DEVICES: [&str; 6] = ["CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$"];
/// Names that stand for a device if a digit follows.
const NUMBERED_DEVICES: [&str; 2] = ["COM", "LPT"];

/// True if Windows would refuse a file or directory of this name, or would open something else instead: a device, a
/// stream inside another file (`a:b`), or the name without its final dot or space.
pub fn is_forbidden_on_windows(name: &str) -> bool {
    let stem = name
        .split('.')
        .next()
        .unwrap_or_default()
        .trim_end_matches(' ')
        .to_ascii_uppercase();
    let without_digit = stem.strip_suffix(|c: char| c.is_ascii_digit() || "¹²³".contains(c));

    DEVICES.contains(&stem.as_str())
        || without_digit.is_some_and(|device| NUMBERED_DEVICES.contains(&device))
        || name.contains(|c: char| c < ' ' || r#"<>:"/\|?*"#.contains(c))
        || name.ends_with(['.', ' '])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn devices_special_characters_and_final_dots_are_forbidden() {
        let devices = [
            "con",
            "NUL.txt",
            "aux.world.zip",
            "Com1",
            "lpt².png",
            "prn .x",
        ];
        let others = ["a:b", "why?", "tab\there", "parlor.toml.", "name "];
        for name in devices.into_iter().chain(others) {
            assert!(is_forbidden_on_windows(name), "{name}");
        }
    }

    #[test]
    fn names_that_only_resemble_a_device_are_allowed() {
        for name in [
            "con-2",
            "connor.png",
            "com",
            "com10",
            "a.con",
            ".env",
            "Zoë 李白.png",
        ] {
            assert!(!is_forbidden_on_windows(name), "{name}");
        }
    }
}
