//! Changes single values of a TOML text, and leaves its comments, its order and its layout as they are.

use parlor_services::world_editor::FormChange;
use serde_json::Value as Json;
use toml_edit::{Array, ArrayOfTables, DocumentMut, InlineTable, Item, RawString, Table, Value};

/// The maximum number of keys in a pointer.
const DEPTH_MAX: usize = 16;
/// Stands in for a comment while the place of that comment is looked up. Valid TOML can't contain it.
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
                edit(document.as_item_mut(), &path, 0, false, &|item, inline| {
                    write(item, value, &path, inline)
                })
            }
            FormChange::Append(pointer, value) => {
                let path = keys_of(pointer)?;
                edit(document.as_item_mut(), &path, 0, false, &|item, inline| {
                    append(item, value, &path, inline)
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

/// Follows `path` from its key number `depth`, and calls `change` for the item at its end. `inline` is true inside a
/// value, where a table can't have a header.
fn edit(
    item: &mut Item,
    path: &[String],
    depth: usize,
    inline: bool,
    change: &dyn Fn(&mut Item, bool) -> Result<(), String>,
) -> Result<(), String> {
    let Some(key) = path.get(depth) else {
        return change(item, inline);
    };
    if item.is_none() && key.parse::<usize>().is_err() {
        *item = new_table(&path[..depth], inline);
        if let Some(table) = item.as_table_mut() {
            table.set_implicit(true);
        }
    }

    let keys_before = item.as_inline_table().map(InlineTable::len);
    let is_value = item.is_value();
    let next = Some(&mut *item)
        .filter(|item| !item.is_none())
        .and_then(|item| child(item, key));
    edit(
        next.ok_or_else(|| format!("the file has nothing at /{}", path[..=depth].join("/")))?,
        path,
        depth + 1,
        is_value,
        change,
    )?;

    if item
        .as_array_of_tables()
        .is_some_and(|tables| tables.iter().count() < tables.len())
    {
        return Err(format!(
            "/{} must be a table, like the other entries of its list",
            path[..=depth].join("/")
        ));
    }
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
fn new_table(path: &[String], inline: bool) -> Item {
    let keys: Vec<_> = path.iter().map(String::as_str).collect();
    let has_header = matches!(
        keys[..],
        [_] | ["mechanics" | "dialects", _] | [.., "answers" | "replies" | "rules"]
    );
    if has_header && !inline {
        Item::Table(Table::new())
    } else {
        Item::Value(InlineTable::new().into())
    }
}

/// Makes `item` hold `json`, and keeps every part of it that is right already.
fn write(item: &mut Item, json: &Json, path: &[String], inline: bool) -> Result<(), String> {
    match (json, &mut *item) {
        (Json::Object(_), _) => write_table(item, json, path, inline),
        (Json::Array(entries), Item::ArrayOfTables(tables)) => {
            while tables.len() > entries.len() {
                tables.remove(tables.len() - 1);
            }
            for (index, entry) in entries.iter().enumerate() {
                match item.get_mut(index) {
                    Some(table) if entry.is_object() => write_table(table, entry, path, false)?,
                    _ => append(item, entry, path, inline)?,
                }
            }
            Ok(())
        }
        (Json::Array(entries), Item::Value(Value::Array(list))) => write_list(list, entries),
        (Json::Array(entries), Item::None) if entries.iter().any(Json::is_object) => entries
            .iter()
            .try_for_each(|entry| append(item, entry, path, inline)),
        (_, Item::Value(value)) => replace(value, json),
        _ => {
            *item = Item::Value(to_value(json)?);
            Ok(())
        }
    }
}

fn write_table(item: &mut Item, json: &Json, path: &[String], inline: bool) -> Result<(), String> {
    let entries = json.as_object().into_iter().flatten();
    if !item.is_table_like() {
        *item = new_table(path, inline);
    }

    let keys_before = item.as_inline_table().map(InlineTable::len);
    if let Some(table) = item.as_table_like_mut() {
        let keys = table.iter().map(|(key, _)| key.to_owned());
        for key in Vec::from_iter(keys.filter(|key| json.get(key).is_none())) {
            table.remove(&key);
        }
    }

    let is_value = item.is_value();
    for (key, value) in entries {
        let path = [path, std::slice::from_ref(key)].concat();
        write(&mut item[key.as_str()], value, &path, is_value)?;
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

/// Changes only the entries between the beginning and the end that both lists share.
fn write_list(list: &mut Array, entries: &[Json]) -> Result<(), String> {
    let old: Vec<_> = list.iter().collect();
    let start = old
        .iter()
        .copied()
        .zip(entries)
        .take_while(|(value, json)| is_same(value, json))
        .count();
    let end = old[start..]
        .iter()
        .copied()
        .rev()
        .zip(entries[start..].iter().rev())
        .take_while(|(value, json)| is_same(value, json))
        .count();

    let changed = &entries[start..entries.len() - end];
    let old_count = old.len() - end - start;
    for _ in changed.len()..old_count {
        remove_entry(list, start + changed.len());
    }
    for (offset, json) in changed.iter().enumerate() {
        match list.get_mut(start + offset) {
            Some(value) if offset < old_count => replace(value, json)?,
            _ => insert_entry(list, start + offset, to_value(json)?),
        }
    }
    Ok(())
}

fn append(item: &mut Item, json: &Json, path: &[String], inline: bool) -> Result<(), String> {
    let is_empty = item.is_none() || item.as_array().is_some_and(Array::is_empty);
    if is_empty && json.is_object() && !inline && path.len() == 1 {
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
                false,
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
    // Without a comma after the last entry, what follows that entry belongs to it.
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
    let old = gap(list, index);
    let is_last = index == list.len();
    let (before, after) = match old.split_once('\n') {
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
        None if index > 0 => (" ".to_owned(), old),
        None if is_last => (String::new(), old),
        None => (old, " ".to_owned()),
    };

    list.insert_formatted(index, value.decorated(before, ""));
    set_gap(list, index + 1, after);
}

/// Removes an entry together with the comments on it.
fn remove_entry(list: &mut Array, index: usize) {
    let before = gap(list, index);
    let after = gap(list, index + 1);
    list.remove(index);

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

    let above = replace_lines_above(parent, key, MARK).unwrap_or_default();
    let detached = above.rfind("\n\n").map_or("", |end| &above[..=end]);
    let place = detached
        .contains('#')
        .then(|| document.to_string().find(MARK))
        .flatten();

    let Some(parent) = find(document, parents) else {
        return Ok(());
    };
    let index = key.parse::<usize>().unwrap_or(usize::MAX);
    match &mut *parent {
        Item::ArrayOfTables(tables) if index < tables.len() => drop(tables.remove(index)),
        Item::Value(Value::Array(list)) if index < list.len() => remove_entry(list, index),
        other => drop(
            other
                .as_table_like_mut()
                .and_then(|table| table.remove(key)),
        ),
    }
    tidy(parent);

    // An empty `tell_if = {}` would be a mistake, whereas an empty table with a header switches a mechanic on.
    let is_left_empty = parent.as_inline_table().is_some_and(InlineTable::is_empty);
    let is_keyed = parents
        .last()
        .is_some_and(|key| key.parse::<usize>().is_err());
    if is_left_empty && is_keyed && parents[0] != "mechanics" {
        return remove(document, parents);
    }

    let mut text = document.to_string();
    if let Some(place) = place.filter(|place| text.is_char_boundary(*place)) {
        text.insert_str(place, detached);
        *document = parse(&text)?;
    }
    Ok(())
}

/// The existing item at `path`.
fn find<'a>(document: &'a mut DocumentMut, path: &[String]) -> Option<&'a mut Item> {
    path.iter().try_fold(document.as_item_mut(), |item, key| {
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
