//! Durations as people write them: `0`, `90s`, `30m`, `1.5h`, `2d`.

use parlor_model::files::duration::parse_seconds;

/// The maximum duration, which is that of the longest experiment: 8,760 hours.
const SECONDS_MAX: f64 = 8_760.0 * 3_600.0;

/// Parses a duration into milliseconds; `None` if it is invalid.
pub fn millis(text: &str) -> Option<u64> {
    let seconds = parse_seconds(text, &["s", "m", "min", "h", "d"])?;
    let is_in_range = (0.0..=SECONDS_MAX).contains(&seconds);
    is_in_range.then(|| (seconds * 1_000.0).round() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_needs_a_unit_and_must_be_in_range() {
        let cases = [
            ("0", Some(0)),
            ("90s", Some(90_000)),
            ("30 m", Some(1_800_000)),
            ("1.5h", Some(5_400_000)),
            ("2d", Some(172_800_000)),
            ("365d", Some(31_536_000_000)),
            ("12", None),
            ("30ms", None),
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
