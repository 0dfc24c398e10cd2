//! Measures JSON before it is parsed. A parsed value takes a hundred times the memory of `0,`, so a limit on the bytes
//! of a text doesn't limit the memory that reading it takes.

use crate::text::with_thousands_separators;

/// A list or an object takes about as much memory as this many plain values.
const CONTAINER_WEIGHT: usize = 3;
/// The number of values that a text of any length may have. Parsed, they take about 8 MiB.
const VALUES_FREE: usize = 65_000;

/// How much structure a JSON text may have.
#[derive(Debug, Clone, Copy)]
pub struct JsonExtent {
    pub depth_max: usize,
    /// The maximum number of items in one list or object, or of rows in JSON Lines.
    pub items_max: usize,
    /// The maximum number of values in the whole text. A list or an object counts as three.
    pub values_max: usize,
}

/// The limit of a [`JsonExtent`] that a text exceeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum JsonExcess {
    #[error("it is nested more than {0} deep")]
    Depth(usize),
    #[error("it has a list or an object with more than {} entries", with_thousands_separators(*.0))]
    Items(usize),
    #[error("it has more than {} values, where a list or an object counts as three", with_thousands_separators(*.0))]
    Values(usize),
}

impl JsonExtent {
    /// The extent for a text of this length that is parsed into a tree of values.
    pub fn for_text_size(bytes: usize) -> Self {
        Self {
            depth_max: 128,
            items_max: usize::MAX,
            values_max: VALUES_FREE + bytes / 256,
        }
    }

    /// Scans `json` up to the first limit that it exceeds. Mistakes of syntax are left to the parser.
    pub fn check(self, json: &[u8]) -> Result<(), JsonExcess> {
        // The counts of items in the containers around the current one.
        let mut outer_item_counts = Vec::new();
        let mut items = 0;
        let mut values = 0;
        let mut offset = 0;
        while let Some(byte) = json.get(offset) {
            offset += 1;
            match byte {
                b'"' => offset = end_of_string(json, offset),
                b'{' | b'[' => {
                    // No comma separates the rows of JSON Lines.
                    let is_row = outer_item_counts.is_empty();
                    outer_item_counts.push(items + usize::from(is_row));
                    items = 1;
                    values += CONTAINER_WEIGHT;
                }
                b'}' | b']' => items = outer_item_counts.pop().unwrap_or(items),
                b',' => {
                    items += 1;
                    values += 1;
                }
                _ => continue,
            }

            if outer_item_counts.len() > self.depth_max {
                return Err(JsonExcess::Depth(self.depth_max));
            }
            if items > self.items_max {
                return Err(JsonExcess::Items(self.items_max));
            }
            if values > self.values_max {
                return Err(JsonExcess::Values(self.values_max));
            }
        }
        Ok(())
    }
}

/// The offset after the closing quote of the string whose content begins at `offset`.
fn end_of_string(json: &[u8], mut offset: usize) -> usize {
    while let Some(distance) = json
        .get(offset..)
        .and_then(|rest| memchr::memchr2(b'"', b'\\', rest))
    {
        offset += distance + 1;
        if json[offset - 1] == b'"' {
            return offset;
        }
        // It was a backslash, so skip the character that it escapes.
        offset += 1;
    }
    json.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(json: &str) -> Result<(), JsonExcess> {
        let extent = JsonExtent {
            depth_max: 2,
            items_max: 3,
            values_max: 15,
        };
        extent.check(json.as_bytes())
    }

    #[test]
    fn each_limit_allows_its_maximum_and_refuses_one_more() {
        for (fitting, larger, excess) in [
            ("[[]]", "[[[]]]", JsonExcess::Depth(2)),
            ("[1,[2],3]", "[1,[2],3,4]", JsonExcess::Items(3)),
            ("{}\n{}\n{}", "{}\n{}\n{}\n{}", JsonExcess::Items(3)),
            ("[[],[],[1,2]]", "[[],[],[1,2,3]]", JsonExcess::Values(15)),
        ] {
            assert_eq!(check(fitting), Ok(()), "{fitting}");
            assert_eq!(check(larger), Err(excess), "{larger}");
        }
    }

    #[test]
    fn the_content_of_strings_is_not_counted() {
        assert_eq!(check(r#"["[[[,,,\"[[[", "\"#), Ok(()));
        assert_eq!(check(r#"["\\",[[]]]"#), Err(JsonExcess::Depth(2)));
    }
}
