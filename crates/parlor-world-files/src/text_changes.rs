//! Changes single values of a TOML text, and leaves its comments, its order and its layout as they are.

use parlor_services::world_editor::FormChange;
use serde_json::Value as Json;
use toml_edit::{Array, ArrayOfTables, DocumentMut, InlineTable, Item, RawString, Table, Value};

/// The maximum number of keys in a pointer.
const DEPTH_MAX: usize = 16;
/// Takes the place of a comment while that comment's position in the text is looked up. Valid TOML can't contain it.
const MARK: &str = "\0";

/// Applies the changes in their order. If they change nothing, the text is returned as it is.
///
/// # Errors
/// A sentence that says why a change can't be applied.
pub fn apply(text: &str, changes: &[FormChange]) -> Result<String, String> {
    let mut document = parse(text)?;
    let before = document.to_string();

    for change in changes {
        match change {
            FormChange::Set(pointer, value) => {
                let path = keys_of(pointer)?;
                edit_from_root(&mut document, &path, &|item, nesting| {
                    write(item, value, &path, nesting)
                })
            }
            FormChange::Append(pointer, value) => {
                let path = keys_of(pointer)?;
                edit_from_root(&mut document, &path, &|item, nesting| {
                    append(item, value, &path, nesting)
                })
            }
            FormChange::Remove(pointer) => remove(&mut document, &keys_of(pointer)?),
        }?;
    }

    let after = document.to_string();
    Ok(if after == before {
        text.to_owned()
    } else {
        after
    })
}

fn parse(text: &str) -> Result<DocumentMut, String> {
    text.parse()
        .map_err(|_| "the text is not valid TOML: correct it there first".to_owned())
}

/// Splits a JSON pointer into its keys.
pub(super) fn keys_of(pointer: &str) -> Result<Vec<String>, String> {
    let keys: Vec<_> = pointer
        .split('/')
        .skip(1)
        .map(|key| key.replace("~1", "/").replace("~0", "~"))
        .collect();
    if !pointer.starts_with('/') || keys.len() > DEPTH_MAX {
        return Err(format!(
            "'{pointer:.80}' is not a place in the file: write it as in /characters/0/name"
        ));
    }
    Ok(keys)
}

fn is_list(item: &Item) -> bool {
    item.is_array() || item.is_array_of_tables()
}

/// The entry of a table or a list. A table's entry is created empty if it is missing.
fn child<'a>(item: &'a mut Item, key: &str) -> Option<&'a mut Item> {
    if is_list(item) {
        item.get_mut(key.parse::<usize>().ok()?)
    } else {
        item.get_mut(key)
    }
}

/// Whether an item lies inside a TOML value, such as an inline table.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TomlNesting {
    /// A table here may have a header of its own.
    OutsideValue,
    /// A table here must be written inline.
    InsideValue,
}

impl TomlNesting {
    fn of_children(parent: &Item) -> Self {
        if parent.is_value() {
            Self::InsideValue
        } else {
            Self::OutsideValue
        }
    }
}

type ItemChange<'a> = &'a dyn Fn(&mut Item, TomlNesting) -> Result<(), String>;

fn edit_from_root(
    document: &mut DocumentMut,
    path: &[String],
    change: ItemChange<'_>,
) -> Result<(), String> {
    edit(
        document.as_item_mut(),
        path,
        0,
        TomlNesting::OutsideValue,
        change,
    )
}

/// Follows `path` from its key number `depth`, creating missing tables on the way, and calls `change` for the item at
/// its end.
fn edit(
    item: &mut Item,
    path: &[String],
    depth: usize,
    nesting: TomlNesting,
    change: ItemChange<'_>,
) -> Result<(), String> {
    let Some(key) = path.get(depth) else {
        return change(item, nesting);
    };
    // A numeric key means a list, whose entries can't be created in this way.
    if item.is_none() && key.parse::<usize>().is_err() {
        *item = new_table(&path[..depth], nesting);
        if let Some(table) = item.as_table_mut() {
            table.set_implicit(true);
        }
    }

    let keys_before = item.as_inline_table().map(InlineTable::len);
    let child_nesting = TomlNesting::of_children(item);
    let next = if item.is_none() {
        None
    } else {
        child(item, key)
    };
    let next =
        next.ok_or_else(|| format!("the file has nothing at /{}", path[..=depth].join("/")))?;
    edit(next, path, depth + 1, child_nesting, change)?;

    // `iter` skips entries that are not tables, whereas `len` counts them.
    if item
        .as_array_of_tables()
        .is_some_and(|tables| tables.iter().count() < tables.len())
    {
        return Err(format!(
            "/{} must be a table, like the other entries of its list",
            path[..=depth].join("/")
        ));
    }
    // Adding or removing a key leaves uneven spaces in an inline table.
    if item.as_inline_table().map(InlineTable::len) != keys_before {
        tidy(item);
    }
    Ok(())
}

/// Spaces the keys of an inline table evenly, unless it has several lines and may hold comments.
fn tidy(item: &mut Item) {
    if let Some(table) = item.as_inline_table_mut() {
        let decor = std::mem::take(table.decor_mut());
        if !table.to_string().contains('\n') {
            table.fmt();
            table.set_trailing("");
        }
        *table.decor_mut() = decor;
    }
}

/// An empty table for `path`. Those that tend to be long get a header, and the others are written on one line.
fn new_table(path: &[String], nesting: TomlNesting) -> Item {
    let keys: Vec<_> = path.iter().map(String::as_str).collect();
    let has_header = matches!(
        keys[..],
        [_] | ["mechanics" | "dialects", _] | [.., "answers" | "replies" | "rules"]
    );
    if has_header && nesting == TomlNesting::OutsideValue {
        Item::Table(Table::new())
    } else {
        Item::Value(InlineTable::new().into())
    }
}

/// Makes `item` hold `json`, and keeps every part of it that is right already.
fn write(
    item: &mut Item,
    json: &Json,
    path: &[String],
    nesting: TomlNesting,
) -> Result<(), String> {
    match (json, &mut *item) {
        (Json::Object(_), _) => write_table(item, json, path, nesting),
        (Json::Array(entries), Item::ArrayOfTables(tables)) => {
            while tables.len() > entries.len() {
                tables.remove(tables.len() - 1);
            }
            for (index, entry) in entries.iter().enumerate() {
                match item.get_mut(index) {
                    Some(table) if entry.is_object() => {
                        write_table(table, entry, path, TomlNesting::OutsideValue)?
                    }
                    _ => append(item, entry, path, nesting)?,
                }
            }
            Ok(())
        }
        (Json::Array(entries), Item::Value(Value::Array(list))) => write_list(list, entries),
        (Json::Array(entries), Item::None) if entries.iter().any(Json::is_object) => entries
            .iter()
            .try_for_each(|entry| append(item, entry, path, nesting)),
        (_, Item::Value(value)) => replace(value, json),
        _ => {
            *item = Item::Value(to_value(json)?);
            Ok(())
        }
    }
}

/// Makes `item` a table with exactly the keys of `json`, which is an object.
fn write_table(
    item: &mut Item,
    json: &Json,
    path: &[String],
    nesting: TomlNesting,
) -> Result<(), String> {
    let entries = json.as_object().into_iter().flatten();
    if !item.is_table_like() {
        *item = new_table(path, nesting);
    }

    let keys_before = item.as_inline_table().map(InlineTable::len);
    if let Some(table) = item.as_table_like_mut() {
        let dropped_keys: Vec<_> = table
            .iter()
            .map(|(key, _)| key.to_owned())
            .filter(|key| json.get(key).is_none())
            .collect();
        for key in dropped_keys {
            table.remove(&key);
        }
    }

    let child_nesting = TomlNesting::of_children(item);
    for (key, value) in entries {
        let path = [path, std::slice::from_ref(key)].concat();
        write(&mut item[key.as_str()], value, &path, child_nesting)?;
    }
    if item.as_inline_table().map(InlineTable::len) != keys_before {
        tidy(item);
    }
    Ok(())
}

/// Replaces a value unless it is the same, and keeps the comment beside it.
fn replace(value: &mut Value, json: &Json) -> Result<(), String> {
    if !is_same(value, json) {
        let decor = value.decor().clone();
        *value = to_value(json)?;
        *value.decor_mut() = decor;
    }
    Ok(())
}

/// Makes `list` hold `entries`. The entries at its beginning and at its end that are right already stay untouched, so
/// they keep their comments.
fn write_list(list: &mut Array, entries: &[Json]) -> Result<(), String> {
    let old: Vec<_> = list.iter().collect();
    let same_at_start = old
        .iter()
        .copied()
        .zip(entries)
        .take_while(|(value, json)| is_same(value, json))
        .count();
    let same_at_end = old[same_at_start..]
        .iter()
        .copied()
        .rev()
        .zip(entries[same_at_start..].iter().rev())
        .take_while(|(value, json)| is_same(value, json))
        .count();

    let changed = &entries[same_at_start..entries.len() - same_at_end];
    let old_count = old.len() - same_at_end - same_at_start;
    // Surplus old entries are removed. The remaining ones are overwritten, and any further new ones are inserted.
    for _ in changed.len()..old_count {
        remove_entry(list, same_at_start + changed.len());
    }
    for (offset, json) in changed.iter().enumerate() {
        match list.get_mut(same_at_start + offset) {
            Some(value) if offset < old_count => replace(value, json)?,
            _ => insert_entry(list, same_at_start + offset, to_value(json)?),
        }
    }
    Ok(())
}

/// Adds `json` to the end of the list `item`, which is at `path`. A missing list is created.
fn append(
    item: &mut Item,
    json: &Json,
    path: &[String],
    nesting: TomlNesting,
) -> Result<(), String> {
    // A new list of tables at the top level is written with headers, as in `[[characters]]`.
    let is_empty = item.is_none() || item.as_array().is_some_and(Array::is_empty);
    if is_empty && json.is_object() && nesting == TomlNesting::OutsideValue && path.len() == 1 {
        *item = Item::ArrayOfTables(ArrayOfTables::new());
    } else if item.is_none() {
        *item = Item::Value(Array::new().into());
    }

    match item {
        Item::Value(Value::Array(list)) => insert_entry(list, list.len(), to_value(json)?),
        Item::ArrayOfTables(tables) if json.is_object() => {
            let mut table = Item::Table(Table::new());
            write_table(
                &mut table,
                json,
                &[path, &[tables.len().to_string()]].concat(),
                TomlNesting::OutsideValue,
            )?;
            tables.extend(table.into_table());
        }
        _ => return Err(format!("this can't be added to /{}", path.join("/"))),
    }
    Ok(())
}

fn text_of(raw: Option<&RawString>) -> String {
    raw.and_then(RawString::as_str)
        .unwrap_or_default()
        .to_owned()
}

/// The spaces and comments before the entry at `index`, or before the closing bracket.
fn gap(list: &mut Array, index: usize) -> String {
    if let Some(value) = list.get(index) {
        return text_of(value.decor().prefix());
    }
    // If the last entry has no comma, the parser has attached what follows it to that entry, so it is taken from there.
    let suffix = index
        .checked_sub(1)
        .and_then(|last| list.get_mut(last))
        .map(|value| {
            let suffix = text_of(value.decor().suffix());
            value.decor_mut().set_suffix("");
            suffix
        });
    suffix.unwrap_or_default() + &text_of(Some(list.trailing()))
}

fn set_gap(list: &mut Array, index: usize, gap: String) {
    match list.get_mut(index) {
        Some(value) => value.decor_mut().set_prefix(gap),
        None => list.set_trailing(gap),
    }
}

/// Inserts an entry, on a line of its own if the others have one. The first line of a gap holds the comment on the entry
/// before it, and its other lines hold the comments on the entry after it.
fn insert_entry(list: &mut Array, index: usize, value: Value) {
    let old_gap = gap(list, index);
    let is_last = index == list.len();
    let (before, after) = match old_gap.split_once('\n') {
        Some((first_line, rest)) => {
            let neighbour = text_of(
                list.get(index.saturating_sub(1))
                    .and_then(|value| value.decor().prefix()),
            );
            let indent = neighbour
                .rsplit_once('\n')
                .map_or("  ", |(_, indent)| indent);
            (format!("{first_line}\n{indent}"), format!("\n{rest}"))
        }
        // The list is on one line, where only the first entry has no space before it.
        None if index > 0 => (" ".to_owned(), old_gap),
        None if is_last => (String::new(), old_gap),
        None => (old_gap, " ".to_owned()),
    };

    list.insert_formatted(index, value.decorated(before, ""));
    set_gap(list, index + 1, after);
}

/// Removes an entry together with the comments on it.
fn remove_entry(list: &mut Array, index: usize) {
    let before = gap(list, index);
    let after = gap(list, index + 1);
    list.remove(index);

    // This keeps the comment on the previous entry, which is the first line before, and those on the next entry.
    let joined = match (before.split_once('\n'), after.split_once('\n')) {
        (Some((first_line, _)), Some((_, rest))) => format!("{first_line}\n{rest}"),
        (None, Some(_)) => after,
        (None, None) if index == list.len() => after,
        (_, None) => before,
    };
    set_gap(list, index, joined);
    if list.is_empty() {
        list.set_trailing_comma(false);
    }
}

/// Removes the value or the table at `path`, if there is one, together with the comments directly above and beside it.
/// Comments that an empty line separates from it stay.
fn remove(document: &mut DocumentMut, path: &[String]) -> Result<(), String> {
    let Some((key, parents)) = path.split_last() else {
        return Ok(());
    };
    let Some(parent) = find(document, parents) else {
        return Ok(());
    };

    // The lines above the key are replaced by the mark, to find where their detached comments have to be put back.
    let above = replace_lines_above(parent, key, MARK).unwrap_or_default();
    let detached = above.rfind("\n\n").map_or("", |end| &above[..=end]);
    let comments_offset = if detached.contains('#') {
        document.to_string().find(MARK)
    } else {
        None
    };

    let Some(parent) = find(document, parents) else {
        return Ok(());
    };
    remove_child(parent, key);
    tidy(parent);

    // An empty `tell_if = {}` would be a mistake, whereas an empty table with a header switches a mechanic on.
    let is_left_empty = parent.as_inline_table().is_some_and(InlineTable::is_empty);
    let is_value_of_key = parents
        .last()
        .is_some_and(|key| key.parse::<usize>().is_err());
    if is_left_empty && is_value_of_key && parents[0] != "mechanics" {
        return remove(document, parents);
    }

    // Put the detached comments back where the mark was.
    let mut text = document.to_string();
    if let Some(offset) = comments_offset.filter(|offset| text.is_char_boundary(*offset)) {
        text.insert_str(offset, detached);
        *document = parse(&text)?;
    }
    Ok(())
}

/// Removes the entry of a list or the value of a table that `key` names, if there is one.
fn remove_child(parent: &mut Item, key: &str) {
    // A key that is no number matches no entry of a list.
    let index = key.parse::<usize>().unwrap_or(usize::MAX);
    match parent {
        Item::ArrayOfTables(tables) if index < tables.len() => drop(tables.remove(index)),
        Item::Value(Value::Array(list)) if index < list.len() => remove_entry(list, index),
        other => drop(
            other
                .as_table_like_mut()
                .and_then(|table| table.remove(key)),
        ),
    }
}

/// The existing item at `path`.
fn find<'a>(document: &'a mut DocumentMut, path: &[String]) -> Option<&'a mut Item> {
    path.iter().try_fold(document.as_item_mut(), |item, key| {
        // `child` would create a missing entry of a table.
        let exists = is_list(item) || item.get(key).is_some();
        child(item, key).filter(|_| exists)
    })
}

/// Replaces the lines above a table's header or above a key, and returns them. `None` if `key` has no line of its own.
fn replace_lines_above(parent: &mut Item, key: &str, lines: &str) -> Option<String> {
    match parent {
        Item::ArrayOfTables(tables) => Some(replace_prefix(
            tables.get_mut(key.parse().ok()?)?.decor_mut(),
            lines,
        )),
        Item::Table(table) => match table.get_mut(key)? {
            Item::Table(inner) => Some(replace_prefix(inner.decor_mut(), lines)),
            Item::ArrayOfTables(tables) => {
                Some(replace_prefix(tables.get_mut(0)?.decor_mut(), lines))
            }
            _ => Some(replace_prefix(table.key_mut(key)?.leaf_decor_mut(), lines)),
        },
        _ => None,
    }
}

fn replace_prefix(decor: &mut toml_edit::Decor, prefix: &str) -> String {
    let old = text_of(decor.prefix());
    decor.set_prefix(prefix);
    old
}

fn to_value(json: &Json) -> Result<Value, String> {
    Ok(match json {
        Json::Null => return Err("TOML has no null: remove the key instead".to_owned()),
        Json::Bool(truth) => (*truth).into(),
        Json::String(text) => text.as_str().into(),
        Json::Number(number) => match number.as_i64() {
            Some(integer) => integer.into(),
            None => number.as_f64().unwrap_or_default().into(),
        },
        Json::Array(entries) => {
            Value::Array(entries.iter().map(to_value).collect::<Result<_, _>>()?)
        }
        Json::Object(entries) => {
            let entries = entries
                .iter()
                .map(|(key, value)| Ok((key.as_str(), to_value(value)?)));
            Value::InlineTable(entries.collect::<Result<_, String>>()?)
        }
    })
}

fn is_same(value: &Value, json: &Json) -> bool {
    match (value, json) {
        (Value::String(text), Json::String(other)) => text.value() == other,
        (Value::Datetime(time), Json::String(other)) => time.value().to_string() == *other,
        (Value::Boolean(truth), Json::Bool(other)) => truth.value() == other,
        (Value::Integer(integer), Json::Number(other)) => other.as_i64() == Some(*integer.value()),
        (Value::Float(float), Json::Number(other)) => other.as_f64() == Some(*float.value()),
        (Value::Array(list), Json::Array(other)) => {
            list.len() == other.len()
                && list
                    .iter()
                    .zip(other)
                    .all(|(value, json)| is_same(value, json))
        }
        (Value::InlineTable(table), Json::Object(other)) => {
            table.len() == other.len()
                && table
                    .iter()
                    .all(|(key, value)| other.get(key).is_some_and(|json| is_same(value, json)))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
