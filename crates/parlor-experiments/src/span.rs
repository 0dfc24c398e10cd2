//! Durations as people write them: `0`, `90s`, `30m`, `1.5h`, `2d`.

/// The maximum duration, which is that of the longest experiment.
const HOURS_MAX: f64 = 8_760.0;

/// Parses a duration into milliseconds; `None` if it is invalid.
pub fn millis(text: &str) -> Option<u64> {
    let text = text.trim();
    let split = text
        .find(|c: char| c.is_ascii_alphabetic())
        .unwrap_or(text.len());
    let (number, unit) = text.split_at(split);
    let number: f64 = number.trim().parse().ok()?;
    let hours = match unit {
        "s" => number / 3_600.0,
        "m" | "min" => number / 60.0,
        "h" => number,
        "d" => number * 24.0,
        "" if number == 0.0 => 0.0,
        _ => return None,
    };
    if !(0.0..=HOURS_MAX).contains(&hours) {
        return None;
    }
    Some((hours * 3_600_000.0).round() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_has_a_unit() {
        let cases = [
            ("0", Some(0)),
            ("90s", Some(90_000)),
            ("30 m", Some(1_800_000)),
            ("1.5h", Some(5_400_000)),
            ("2d", Some(172_800_000)),
            ("12", None),
            ("-1h", None),
            ("366d", None),
            ("1e99d", None),
            ("nanh", None),
            ("soon", None),
            ("", None),
        ];
        for (text, expected) in cases {
            assert_eq!(millis(text), expected, "{text}");
        }
    }
}
