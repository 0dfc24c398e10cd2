//! Switches a table of a world file off by turning its lines into comments, so that it comes back as it was written.

use super::located::document_of;
use serde_json::Value;

/// Begins every line of a table that is switched off.
const MARK: &str = "#off ";

/// Comments out `[mechanics.NAME]`. Returns `None` if the table is not written as one block under that header.
pub(super) fn switch_off(text: &str, name: &str) -> Option<String> {
    let lines: Vec<_> = text.split_inclusive('\n').collect();
    let start = lines.iter().position(|line| is_header(line, name))?;
    let body = lines[start + 1..]
        .iter()
        .take_while(|line| !is_foreign_header(line, name));

    // The block ends with its last value, because any comments after that are about what follows.
    let body: Vec<_> = body.copied().collect();
    let last_value = body
        .iter()
        .rposition(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    let end = last_value.map_or(start, |offset| start + 1 + offset);
    let block = start..=end;
    let marked = lines.iter().enumerate().flat_map(|(number, line)| {
        let mark = if block.contains(&number) { MARK } else { "" };
        [mark, line]
    });

    let switched = String::from_iter(marked);
    differs_only_in(text, &switched, name).then_some(switched)
}

/// Restores what [`switch_off`] has commented out. Returns `None` if there is no such block, or it no longer fits.
pub(super) fn switch_on(text: &str, name: &str) -> Option<String> {
    let mut lines: Vec<_> = text.split_inclusive('\n').collect();
    let start = lines
        .iter()
        .position(|line| unmarked(line).is_some_and(|line| is_header(line, name)))?;
    // The first line is the mechanic's own header. The block ends at an unmarked line, or at another table's header.
    for (number, line) in lines[start..].iter_mut().enumerate() {
        match unmarked(line) {
            Some(plain) if number == 0 || !is_foreign_header(plain, name) => *line = plain,
            _ => break,
        }
    }

    let switched = lines.concat();
    differs_only_in(&switched, text, name).then_some(switched)
}

/// The line without its [`MARK`], or `None` if it has none.
fn unmarked(line: &str) -> Option<&str> {
    // Many editors remove the space at the end of an otherwise empty line.
    line.strip_prefix(MARK).or_else(|| {
        line.strip_prefix(MARK.trim_end())
            .filter(|rest| rest.trim().is_empty())
    })
}

fn is_header(line: &str, name: &str) -> bool {
    line.starts_with(&format!("[mechanics.{name}]"))
}

/// True for the header of any table that is not inside the mechanic's own.
fn is_foreign_header(line: &str, name: &str) -> bool {
    let inner = format!("mechanics.{name}.");
    line.starts_with('[') && !line.trim_start_matches('[').starts_with(&inner)
}

/// True if both texts are valid, and mean the same except that only `on` has the mechanic.
fn differs_only_in(on: &str, off: &str, name: &str) -> bool {
    let (Some((on, mut on_mechanics)), Some((off, off_mechanics))) =
        (split_off_mechanics(on), split_off_mechanics(off))
    else {
        return false;
    };
    on_mechanics.remove(name).is_some() && on_mechanics == off_mechanics && on == off
}

/// A text's document without its mechanics, and those mechanics. `None` if the text is invalid.
fn split_off_mechanics(text: &str) -> Option<(Value, serde_json::Map<String, Value>)> {
    let mut document = document_of(text)?;
    let mechanics = match document.as_object_mut()?.remove("mechanics") {
        Some(Value::Object(mechanics)) => mechanics,
        _ => serde_json::Map::new(),
    };
    Some((document, mechanics))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "[mechanics.gossip]  # whispers\nprobability = 0.5  # often\n\n[mechanics.gossip.more]\nx = 1\n\n\
        # About the next.\n[mechanics.aside]\nby = \"bo\"\n[mechanics.feed]\n\n[world]\nname = \"w\"\n";

    #[test]
    fn tables_come_back_as_they_were_in_any_order() {
        let mut text = TEXT.to_owned();
        for name in ["gossip", "aside", "feed"] {
            text = switch_off(&text, name).unwrap();
        }
        assert!(document_of(&text).unwrap().get("mechanics").is_none());

        for name in ["aside", "gossip", "feed"] {
            text = switch_on(&text, name).unwrap();
        }
        assert_eq!(text, TEXT);
    }

    #[test]
    fn a_text_that_only_looks_like_the_table_is_left_alone() {
        let quoted = "[world]\nabout = '''\n[mechanics.feed]\n#off [mechanics.aside]\n'''\n";
        assert_eq!(switch_off(quoted, "feed"), None);
        assert_eq!(switch_on(quoted, "aside"), None);
        assert_eq!(switch_off("[mechanics]\nfeed = {}\n", "feed"), None);
    }
}
