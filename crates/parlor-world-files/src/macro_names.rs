//! Finds the macros in a world's texts whose names refer to nothing, such as a misspelt `{{getvar::coins}}`.

use crate::located::{self, PointedProblem};
use parlor_cards::MacroNames;
use parlor_model::text::spelling::{shorten, suggest};
use parlor_world::World;
use serde_json::Value;
use std::collections::BTreeSet;

/// Limits the time that is spent on suggestions.
const PROBLEMS_MAX: usize = 100;

/// Reports each unknown macro, and each variable that is read although it is no value and nothing sets it.
pub(crate) fn unknown_names(world: &World, text: &str) -> Vec<PointedProblem> {
    let has_values = !world.plot.values.is_empty();
    if !has_values && !text.contains("{{") {
        return Vec::new();
    }

    let mut in_file = Vec::new();
    collect_from(&located::readable_part(text), "", &mut in_file);
    let mut in_cards = names_in_cards(world, &in_file);

    let known: BTreeSet<String> = (in_file.iter().chain(&in_cards))
        .flat_map(|(_, names)| &names.written_variables)
        .chain(world.plot.values.iter().map(|(name, _)| name))
        .cloned()
        .collect();
    // A card from another program may read variables that only that program sets. They can't be misspelt values in a
    // world that has none.
    if !has_values {
        in_cards.clear();
    }

    let macros = in_file.iter().flat_map(|(pointer, names)| {
        let unknown = names.unknown_macros.iter();
        unknown.map(move |name| unknown_macro(pointer, name))
    });
    let variables = in_file
        .iter()
        .chain(&in_cards)
        .flat_map(|(pointer, names)| {
            let known = &known;
            let unknown = names.read_variables.difference(known);
            unknown.map(move |name| unknown_value(pointer, name, known))
        });
    macros.chain(variables).take(PROBLEMS_MAX).collect()
}

/// Adds the names in each text below `value`, with the text's pointer.
fn collect_from(value: &Value, pointer: &str, found: &mut Vec<(String, MacroNames)>) {
    match value {
        Value::String(text) if text.contains("{{") => {
            let mut names = MacroNames::of([text.as_str()]);
            // Elsewhere, braces may belong to the syntax of a template.
            if !pointer.starts_with("/characters/") {
                names.unknown_macros.clear();
            }
            found.push((pointer.to_owned(), names));
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_from(item, &format!("{pointer}/{index}"), found);
            }
        }
        Value::Object(table) => {
            for (key, item) in table {
                let key = key.replace('~', "~0").replace('/', "~1");
                collect_from(item, &format!("{pointer}/{key}"), found);
            }
        }
        _ => {}
    }
}

/// The names in each character's card and lorebooks, with the pointer of that character.
fn names_in_cards(world: &World, in_file: &[(String, MacroNames)]) -> Vec<(String, MacroNames)> {
    // A card may include texts of the file, whose mistakes are reported where they are written.
    let read_in_file: BTreeSet<_> = in_file
        .iter()
        .flat_map(|(_, names)| &names.read_variables)
        .collect();
    (world.cast.iter().enumerate())
        .filter_map(|(index, who)| {
            let mut names = who.card.as_ref()?.macro_names();
            names
                .read_variables
                .retain(|name| !read_in_file.contains(name));
            Some((format!("/characters/{index}/name"), names))
        })
        .collect()
}

fn unknown_macro(pointer: &str, name: &str) -> PointedProblem {
    PointedProblem {
        pointer: pointer.to_owned(),
        message: format!(
            "the macro '{}' is unknown or incomplete, so it would be left as written",
            shorten(name)
        ),
        help: Some("write it like {{char}}, {{user}} or {{getvar::NAME}}".to_owned()),
    }
}

fn unknown_value(pointer: &str, name: &str, known: &BTreeSet<String>) -> PointedProblem {
    let help = suggest(name, "there are", known.iter().map(String::as_str))
        .unwrap_or_else(|| "declare it under [values]".to_owned());
    let reader = if pointer.ends_with("/name") {
        "a macro in this character's card or lorebooks"
    } else {
        "a macro"
    };
    PointedProblem {
        pointer: pointer.to_owned(),
        message: format!(
            "{reader} reads '{}', but the world has no such value, so it would always be empty",
            shorten(name)
        ),
        help: Some(help),
    }
}
