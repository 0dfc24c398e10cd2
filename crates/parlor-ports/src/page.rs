//! Pagination of lists.

use chrono::{DateTime, Utc};
use std::fmt;
use std::str::FromStr;

#[derive(Debug, Clone, PartialEq)]
pub struct Page<T> {
    pub items: Vec<T>,
    /// The cursor for the next page; `None` at the end.
    pub next: Option<Cursor>,
}

/// A position in a list. Opaque to callers; `Display` and `FromStr` round-trip.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Cursor {
    /// The primary sort key (0 if unused).
    pub major: i64,
    /// The sort key within `major`.
    pub minor: i64,
}

impl Cursor {
    /// Before everything.
    pub const START: Self = Self { major: 0, minor: 0 };
    /// The start of a list that is ordered by time, newest first ([`Page::of_times`]).
    pub const NEWEST: Self = Self {
        major: i64::MAX,
        minor: 0,
    };
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:x}-{:x}", self.major, self.minor)
    }
}

impl FromStr for Cursor {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parts = text
            .split_once('-')
            .map(|(major, minor)| (parse_hex(major), parse_hex(minor)));
        match parts {
            Some((Some(major), Some(minor))) => Ok(Self { major, minor }),
            _ => Err("not a cursor of this server: use a nextCursor or event id as given".into()),
        }
    }
}

fn parse_hex(text: &str) -> Option<i64> {
    i64::from_str_radix(text, 16)
        .ok()
        .filter(|number| *number >= 0)
}

impl<T> Default for Page<T> {
    fn default() -> Self {
        Self::empty()
    }
}

impl<T> Page<T> {
    /// The only page of a list with nothing in it.
    pub fn empty() -> Self {
        Self {
            items: Vec::new(),
            next: None,
        }
    }

    /// Builds a page from up to `limit` + 1 items, each with its cursor. The extra item shows that there is a next
    /// page.
    pub fn of_items(mut items: Vec<(Cursor, T)>, limit: u32) -> Self {
        let has_more = items.len() > limit as usize;
        items.truncate(limit as usize);
        Self {
            next: items.last().filter(|_| has_more).map(|(cursor, _)| *cursor),
            items: items.into_iter().map(|(_, item)| item).collect(),
        }
    }

    /// Builds a page of a list ordered by time, newest first, from up to `limit` + 1 items read from the cursor
    /// `from`. The cursor is a time (microseconds) and the number of items with that time already shown.
    pub fn of_times(
        items: Vec<T>,
        limit: u32,
        from: Cursor,
        time: impl Fn(&T) -> DateTime<Utc>,
    ) -> Self {
        Self::of_descending(items, limit, from, |item| time(item).timestamp_micros())
    }

    /// Like [`Self::of_times`], for any descending key that several items may share.
    pub fn of_descending(
        mut items: Vec<T>,
        limit: u32,
        from: Cursor,
        key: impl Fn(&T) -> i64,
    ) -> Self {
        let has_more = items.len() > limit as usize;
        items.truncate(limit as usize);

        let next = items.last().filter(|_| has_more).map(&key).map(|last_key| {
            // The cursor counts the items with the last key that have been shown, on this page and on earlier ones.
            let on_this_page = items.iter().filter(|item| key(item) == last_key).count();
            let on_earlier_pages = if last_key == from.major {
                from.minor
            } else {
                0
            };
            Cursor {
                major: last_key,
                minor: on_earlier_pages + i64::try_from(on_this_page).unwrap_or(i64::MAX),
            }
        });
        Self { items, next }
    }
}
