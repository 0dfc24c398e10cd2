//! Parses durations as people write them: `0`, `30ms`, `2.5s`, `30 min`, `1.5h`, `2d`.

/// Parses a number followed by one of `units` into seconds. Only zero may be written without a unit.
///
/// The known units are `ms`, `s`, `m`, `min`, `h` and `d`. The result may be negative or infinite, so the caller must
/// check its range.
pub fn parse_seconds(text: &str, units: &[&str]) -> Option<f64> {
    let text = text.trim();
    let unit_at = text.find(|c: char| c.is_ascii_alphabetic());
    let (number, unit) = text.split_at(unit_at.unwrap_or(text.len()));
    let number: f64 = number.trim().parse().ok()?;

    match unit {
        "" if number == 0.0 => Some(0.0),
        _ if !units.contains(&unit) => None,
        "ms" => Some(number / 1_000.0),
        "s" => Some(number),
        "m" | "min" => Some(number * 60.0),
        "h" => Some(number * 3_600.0),
        "d" => Some(number * 86_400.0),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_listed_units_are_accepted() {
        let units = ["ms", "min", "d"];
        for (text, expected) in [
            ("250ms", Some(0.25)),
            (" 1.5 min ", Some(90.0)),
            ("2d", Some(172_800.0)),
            ("0", Some(0.0)),
            ("1", None),
            ("1s", None),
            ("0h", None),
            ("1e3ms", None),
            ("ms", None),
            ("", None),
        ] {
            assert_eq!(parse_seconds(text, &units), expected, "{text}");
        }
    }
}
