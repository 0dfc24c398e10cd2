//! Parses dates as chats write them: in some country's format, without saying which.

use super::is_space_or_mark;
use chrono::{Datelike, NaiveDate, NaiveDateTime};
use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

/// Longest date and time, in bytes.
const STAMP_BYTES_MAX: usize = 90;
/// Maximum number of letters in unknown words within a date ("klo", "a las").
const WORD_CHARS_MAX: usize = 12;
/// No chat export is older than this year.
const YEAR_MIN: i32 = 2009;
/// The zero of each script that has its own digits; the other nine digits follow it.
const ZEROS: [char; 17] = [
    '\u{660}', '\u{6f0}', '\u{966}', '\u{9e6}', '\u{a66}', '\u{ae6}', '\u{b66}', '\u{be6}',
    '\u{c66}', '\u{ce6}', '\u{d66}', '\u{e50}', '\u{ed0}', '\u{1040}', '\u{17e0}', '\u{1946}',
    '\u{ff10}',
];

/// Words for parts of the day, each with the hour at which its twelve-hour range starts.
static DAY_PERIODS: LazyLock<HashMap<&'static str, u32>> = LazyLock::new(|| {
    include_str!("day_periods.txt")
        .lines()
        .filter_map(|line| line.split_once('\t'))
        .filter_map(|(hour, words)| Some((hour.parse().ok()?, words)))
        .flat_map(|(hour, words)| words.split(' ').map(move |word| (word, hour)))
        .collect()
});

/// A date and time before it is known which number is the day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Stamp {
    numbers: [u32; 3],
    time: (u32, u32, u32),
    /// The stamp's format, which is the same throughout an export.
    pub(super) form: StampFormat,
    day_period: DayPeriod,
    /// The first number begins with a zero.
    is_padded: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct StampFormat {
    /// The separator between the numbers of the date.
    separator: char,
    has_seconds: bool,
}

/// What the words around the time indicate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DayPeriod {
    /// There are no words, or they say nothing about the date order.
    Plain,
    /// The part of the day, in US style ("PM").
    American,
    /// Unrecognised words, which may be the part of the day.
    Unknown,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DateOrder {
    DayMonthYear,
    MonthDayYear,
    /// For two-digit years; a four-digit year is recognised whatever the order.
    YearMonthDay,
}

const ORDERS: [DateOrder; 3] = [
    DateOrder::DayMonthYear,
    DateOrder::MonthDayYear,
    DateOrder::YearMonthDay,
];

impl Stamp {
    /// Parses `31/12/23, 11:59 PM`, `31.12.2023 klo 23.59.58`, `2023-12-31 23 h 59` and similar: three numbers
    /// separated by `/`, `.` or `-`, then two or three separated by `:`, `.` or `h`. Digits may be in any script.
    pub(super) fn read(text: &str) -> Option<Self> {
        if text.len() > STAMP_BYTES_MAX || !text.starts_with(|c| digit(c).is_some()) {
            return None;
        }
        let text = with_ascii_digits(text);

        // Three numbers are the date, and the rest the time.
        let StampParts {
            numbers,
            gaps,
            count,
            end,
        } = StampParts::of(&text)?;

        let (Some(separator), Some(_)) = (separator(gaps[1]), separator(gaps[2])) else {
            return None;
        };
        let has_seconds = count == 6;
        let is_time = is_between_times(gaps[4]) && (!has_seconds || is_between_times(gaps[5]));
        if count < 5 || !is_time {
            return None;
        }

        let (hour, day_period) = hour_of(numbers[3], gaps[3], trim_gap(&text[end..]))?;
        Some(Self {
            numbers: [numbers[0], numbers[1], numbers[2]],
            time: (hour, numbers[4], if has_seconds { numbers[5] } else { 0 }),
            form: StampFormat {
                separator,
                has_seconds,
            },
            day_period,
            is_padded: text.starts_with('0'),
        })
    }

    /// The date and time in this order, if the numbers form a valid one.
    pub(super) fn at(&self, order: DateOrder) -> Option<NaiveDateTime> {
        let (hour, minute, second) = self.time;
        date(self.numbers, order)?.and_hms_opt(hour, minute, second)
    }
}

/// The numbers in a stamp, and the text between them.
struct StampParts<'a> {
    numbers: [u32; 6],
    /// Each gap is the text before the number of the same index.
    gaps: [&'a str; 6],
    /// How many numbers were found.
    count: usize,
    /// The offset at which the last number ends.
    end: usize,
}

impl<'a> StampParts<'a> {
    /// `None` if `text` has more than six numbers, or one of more than four digits.
    fn of(text: &'a str) -> Option<Self> {
        let mut numbers = [0u32; 6];
        let mut gaps = [""; 6];
        let mut count = 0;
        let mut end = 0;
        let bytes = text.as_bytes();
        while let Some(gap) = bytes[end..].iter().position(u8::is_ascii_digit) {
            let start = end + gap;
            let width = bytes[start..]
                .iter()
                .take_while(|b| b.is_ascii_digit())
                .count();
            if count == numbers.len() || width > 4 {
                return None;
            }
            gaps[count] = trim_gap(&text[end..start]);
            numbers[count] = bytes[start..start + width]
                .iter()
                .fold(0, |number: u32, digit: &u8| {
                    10 * number + u32::from(digit - b'0')
                });
            count += 1;
            end = start + width;
        }
        Some(Self {
            numbers,
            gaps,
            count,
            end,
        })
    }
}

/// Replaces the digits of other scripts by ASCII digits.
fn with_ascii_digits(text: &str) -> Cow<'_, str> {
    // The UTF-8 lead bytes of other scripts' digits.
    let may_have_other_digits = text
        .bytes()
        .any(|byte| matches!(byte, 0xd9 | 0xdb | 0xe0 | 0xe1 | 0xef));
    if may_have_other_digits {
        text.chars().map(|c| digit(c).unwrap_or(c)).collect()
    } else {
        text.into()
    }
}

fn date([a, b, c]: [u32; 3], order: DateOrder) -> Option<NaiveDate> {
    let (year, month, day) = match order {
        // A year of four digits comes first, whatever the order.
        _ if a > 99 => (a, b, c),
        DateOrder::DayMonthYear => (c, b, a),
        DateOrder::MonthDayYear => (c, a, b),
        DateOrder::YearMonthDay => (a, b, c),
    };
    let year = match year {
        0..100 => year + 2_000,
        // The Thai calendar.
        2_500..2_700 => year - 543,
        _ => year,
    };
    let date = NaiveDate::from_ymd_opt(i32::try_from(year).ok()?, month, day)?;
    (date.year() >= YEAR_MIN).then_some(date)
}

/// The ASCII form of a digit in any script.
pub(super) fn digit(c: char) -> Option<char> {
    if c.is_ascii() {
        return c.is_ascii_digit().then_some(c);
    }
    ZEROS
        .iter()
        .filter_map(|zero| u32::from(c).checked_sub(u32::from(*zero)))
        .find_map(|value| char::from_digit(value, 10))
}

fn trim_gap(gap: &str) -> &str {
    gap.trim_matches(|c: char| is_space_or_mark(c) || ",،、;".contains(c))
}

/// The date separator that a gap consists of, with its variants unified.
fn separator(gap: &str) -> Option<char> {
    let mut chars = gap.chars();
    let separator = chars.next().filter(|c| "/.-‐‑–年月".contains(*c))?;
    chars.next().is_none().then_some(match separator {
        '年' | '月' => '年',
        '‐' | '‑' | '–' => '-',
        known => known,
    })
}

fn is_between_times(gap: &str) -> bool {
    matches!(
        gap,
        ":" | "." | "h" | "：" | "∶" | "min" | "時" | "时" | "시" | "分" | "분"
    )
}

/// The hour of the day, given the words before and after the time.
fn hour_of(hour: u32, before: &str, after: &str) -> Option<(u32, DayPeriod)> {
    // Strip the date's suffix ("2023. 12. 31.", "31.12.2023 г."), which comes before those words.
    let before = before.trim_start_matches(['.', '日', '일', 'г']);
    let mut period_start = None;
    let mut period = DayPeriod::Plain;
    for (words, is_after) in [(before, false), (after, true)] {
        let words = trim_gap(words);
        if words.is_empty() {
            continue;
        }
        if let Some(start_hour) = day_period_start(words) {
            period_start = Some(start_hour);
            period = match words {
                "AM" | "PM" if is_after => DayPeriod::American,
                _ => DayPeriod::Plain,
            };
        } else if words.chars().filter(|c| c.is_alphabetic()).count() > WORD_CHARS_MAX {
            return None;
        } else if is_after && !is_word_for_hours(words) {
            period = DayPeriod::Unknown;
        }
    }

    let hour = match period_start {
        // The first hour at or after `start` that a twelve-hour clock shows as `hour`.
        Some(start) if hour <= 12 => (start + (12 + hour % 12 - start % 12) % 12) % 24,
        _ => hour,
    };
    Some((hour, period))
}

/// The hour at which the part of the day that `words` name starts.
fn day_period_start(words: &str) -> Option<u32> {
    if words.eq_ignore_ascii_case("am") {
        return Some(0);
    }
    if words.eq_ignore_ascii_case("pm") {
        return Some(12);
    }
    let word: String = words
        .chars()
        .filter(|c| !is_space_or_mark(*c) && !".,'’".contains(*c))
        .collect();
    DAY_PERIODS.get(word.to_lowercase().as_str()).copied()
}

/// True for a word that can follow a 24-hour time.
fn is_word_for_hours(words: &str) -> bool {
    let word = words.trim_matches('.').to_lowercase();
    matches!(
        word.as_str(),
        "" | "h" | "uhr" | "ч" | "val" | "分" | "분" | "s" | "秒" | "초"
    )
}

/// Infers the date order from successive dates: time moves forward, and mostly in small steps.
#[derive(Debug, Default)]
pub(super) struct DateOrderGuess {
    last_numbers: Option<[u32; 3]>,
    /// How many times the date has changed, counting the first.
    dates: u32,
    /// The evidence against each of [`ORDERS`].
    evidence: [Evidence; 3],
    is_american: bool,
    has_unknown_clock: bool,
}

/// The evidence against a date order.
#[derive(Debug, Default, Clone, Copy)]
struct Evidence {
    /// The number of invalid dates.
    impossible: u32,
    /// The number of steps back in time.
    steps_back: u32,
    /// The total number of days between consecutive dates.
    days: u64,
    last: Option<NaiveDate>,
}

impl Evidence {
    /// Lower is likelier.
    fn weight(self) -> (u32, u32, u64) {
        (self.impossible, self.steps_back, self.days)
    }

    fn observe(&mut self, date: Option<NaiveDate>) {
        let Some(date) = date else {
            self.impossible += 1;
            return;
        };
        if let Some(last) = self.last.replace(date) {
            let days = (date - last).num_days();
            self.steps_back += u32::from(days < 0);
            self.days += days.unsigned_abs();
        }
    }
}

impl DateOrderGuess {
    pub(super) fn observe_stamp(&mut self, stamp: &Stamp) {
        self.is_american |= stamp.day_period == DayPeriod::American && !stamp.is_padded;
        self.has_unknown_clock |= stamp.day_period == DayPeriod::Unknown;
        if self.last_numbers == Some(stamp.numbers) {
            return;
        }
        self.last_numbers = Some(stamp.numbers);
        self.dates = self.dates.saturating_add(1);
        for (evidence, order) in self.evidence.iter_mut().zip(ORDERS) {
            evidence.observe(date(stamp.numbers, order));
        }
    }

    /// Whether the dates have left no doubt about their order.
    pub(super) fn is_certain(&self) -> bool {
        let [may_be_day_first, may_be_month_first, may_be_year_first] =
            self.evidence.map(|evidence| evidence.impossible == 0);
        let is_written_out = self.last_numbers.is_some_and(|numbers| numbers[0] > 99);
        let is_clear = if may_be_day_first && may_be_month_first {
            false
        } else if may_be_day_first || may_be_month_first {
            // A leading year can be distinguished from a leading day by the second date at the latest.
            !may_be_year_first || self.dates > 1
        } else {
            may_be_year_first
        };
        is_written_out || is_clear
    }

    pub(super) fn likeliest(&self) -> DateOrder {
        (0..ORDERS.len())
            .min_by_key(|&index| {
                (
                    self.evidence[index].weight(),
                    self.is_unusual(ORDERS[index]),
                    index,
                )
            })
            .map_or(DateOrder::DayMonthYear, |index| ORDERS[index])
    }

    fn is_unusual(&self, order: DateOrder) -> bool {
        match order {
            DateOrder::DayMonthYear => self.is_american,
            DateOrder::MonthDayYear => !self.is_american,
            DateOrder::YearMonthDay => true,
        }
    }

    /// Notes for the user about ambiguous dates and times.
    pub(super) fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        let [day_first_weight, month_first_weight, _] = self.evidence.map(Evidence::weight);
        // The order matters only if the first number could be a month, and differs from the second.
        let is_ambiguous = self.last_numbers.is_some_and(|[a, b, _]| a <= 12 && a != b);
        if day_first_weight == month_first_weight && self.dates > 0 && is_ambiguous {
            let first = if self.likeliest() == DateOrder::MonthDayYear {
                "month"
            } else {
                "day"
            };
            notes.push(format!(
                "its dates don't tell whether the day or the month comes first: assuming the {first}"
            ));
        }
        if self.has_unknown_clock {
            notes.push(
                "its times contain unknown words and may be off by half a day; messages keep the file's order"
                    .to_owned(),
            );
        }
        notes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str, order: DateOrder) -> String {
        let stamp = Stamp::read(text).unwrap_or_else(|| panic!("{text}"));
        stamp.at(order).unwrap().to_string()
    }

    #[test]
    fn dates_of_many_countries_are_read() {
        use DateOrder::{DayMonthYear, MonthDayYear, YearMonthDay};
        for (text, order, right) in [
            ("12/31/23, 11:59 PM", MonthDayYear, "2023-12-31 23:59:00"),
            (
                "12/31/23, 12:05\u{202f}AM",
                MonthDayYear,
                "2023-12-31 00:05:00",
            ),
            ("31.12.23, 23:59", DayMonthYear, "2023-12-31 23:59:00"),
            ("31/12/2023, 23:59:58", DayMonthYear, "2023-12-31 23:59:58"),
            (
                "31/12/2023, 11:59 p. m.",
                DayMonthYear,
                "2023-12-31 23:59:00",
            ),
            (
                "12.3.2022 klo 14.08.18",
                DayMonthYear,
                "2022-03-12 14:08:18",
            ),
            (
                "2023-12-31, 9:05:01 PM",
                DayMonthYear,
                "2023-12-31 21:05:01",
            ),
            (
                "2023. 12. 31. 오후 1:02",
                DayMonthYear,
                "2023-12-31 13:02:00",
            ),
            (
                "23. 12. 31. 오전 12:02",
                YearMonthDay,
                "2023-12-31 00:02:00",
            ),
            ("2023/12/31 下午11:59", DayMonthYear, "2023-12-31 23:59:00"),
            (
                "2023年12月31日 凌晨1:20",
                DayMonthYear,
                "2023-12-31 01:20:00",
            ),
            ("2023/12/31 中午12:20", DayMonthYear, "2023-12-31 12:20:00"),
            ("31/12/23, 1:20 μ.μ.", DayMonthYear, "2023-12-31 13:20:00"),
            (
                "31/12/23, 1:20 e pasdites",
                DayMonthYear,
                "2023-12-31 13:20:00",
            ),
            ("31/12/23, 9:20 PTG", DayMonthYear, "2023-12-31 21:20:00"),
            ("31/12/23, 1:20 ከሰዓት", DayMonthYear, "2023-12-31 13:20:00"),
            ("31/12/2566, 13:20", DayMonthYear, "2023-12-31 13:20:00"),
            (
                "٣١\u{200f}/١٢\u{200f}/٢٠٢٣، ١١:٥٩ م",
                DayMonthYear,
                "2023-12-31 23:59:00",
            ),
            ("2023-12-31 09 h 05", DayMonthYear, "2023-12-31 09:05:00"),
            (
                "2023-12-31 21 h 05 min 07 s",
                DayMonthYear,
                "2023-12-31 21:05:07",
            ),
            (
                "31.12.2023 г., 9:05 ч.",
                DayMonthYear,
                "2023-12-31 09:05:00",
            ),
        ] {
            assert_eq!(at(text, order), right, "{text}");
        }
    }

    #[test]
    fn other_texts_are_not_parsed_as_dates() {
        for text in [
            "",
            "12/5",
            "1.2.3",
            "10:30",
            "on 31/12/23, 23:59",
            "1/2/3 say 4:5 o'clock whenever you like",
        ] {
            assert_eq!(Stamp::read(text), None, "{text}");
        }
        let none = Stamp::read("31/31/23, 1:00").unwrap();
        assert_eq!(none.at(DateOrder::DayMonthYear), None);
    }

    fn guess(texts: &[&str]) -> DateOrderGuess {
        let mut guess = DateOrderGuess::default();
        for text in texts {
            guess.observe_stamp(&Stamp::read(text).unwrap());
        }
        guess
    }

    #[test]
    fn the_date_order_is_inferred_from_the_dates() {
        use DateOrder::{DayMonthYear, MonthDayYear, YearMonthDay};
        for (texts, right) in [
            (&["1/2/23, 1:00", "13/2/23, 1:00"][..], DayMonthYear),
            (&["1/2/23, 1:00", "2/13/23, 1:00"], MonthDayYear),
            // No number is above 12: the one that changes faster is the day.
            (
                &["1/2/23, 1:00", "2/2/23, 1:00", "3/2/23, 1:00"],
                DayMonthYear,
            ),
            (
                &["1/2/23, 1:00", "1/3/23, 1:00", "1/4/23, 1:00"],
                MonthDayYear,
            ),
            // Time doesn't go back.
            (
                &["1/2/23, 1:00", "2/1/23, 1:00", "3/1/23, 1:00"],
                MonthDayYear,
            ),
            (
                &["23/12/30, 1:00", "23/12/31, 1:00", "24/1/1, 1:00"],
                YearMonthDay,
            ),
            (&["23/12/30, 1:00", "23/12/31, 1:00"], YearMonthDay),
            (&["30/12/23, 1:00", "31/12/23, 1:00"], DayMonthYear),
        ] {
            assert_eq!(guess(texts).likeliest(), right, "{texts:?}");
            assert_eq!(guess(texts).notes(), [""; 0], "{texts:?}");
        }
    }

    #[test]
    fn an_ambiguous_date_order_is_reported() {
        for (text, right) in [
            ("1/2/23, 1:00 AM", DateOrder::MonthDayYear),
            ("01/02/23, 1:00 am", DateOrder::DayMonthYear),
            ("1/2/23, 1:00", DateOrder::DayMonthYear),
        ] {
            let guess = guess(&[text]);
            assert_eq!(guess.likeliest(), right, "{text}");
            assert_eq!(guess.notes().len(), 1, "{text}");
        }
        assert_eq!(guess(&["13/2/23, 1:00 quux"]).notes().len(), 1);
    }
}
