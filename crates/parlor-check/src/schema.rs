//! Assembles the JSON Schema of a world file from the structs of [`parlor_world::file`] and the settings of the
//! mechanics.

use parlor_world::file::WorldFile;
use parlor_world::vocabulary::{MechanicEntry, Vocabulary};
use schemars::schema_for;
use serde_json::{Map, Value, json};

/// The schema for checking this file: the cast is optional if one of its mechanics brings its own.
pub(super) fn for_file(vocabulary: &Vocabulary, file: &Value) -> Value {
    let mut schema = strict_schema(vocabulary);
    let mut with_own_cast = mechanics_with_own_cast(vocabulary);
    if with_own_cast.any(|name| !file["mechanics"][name].is_null()) {
        make_cast_optional(&mut schema);
    }
    schema
}

/// The JSON Schema (draft 2020-12) of a world file, for editors. A conditional says when the cast is optional.
pub fn schema(vocabulary: &Vocabulary) -> Value {
    let mut schema = strict_schema(vocabulary);
    let with_own_cast: Vec<_> = mechanics_with_own_cast(vocabulary).collect();
    if with_own_cast.is_empty() {
        return schema;
    }
    let min_items = make_cast_optional(&mut schema);
    let any_of: Vec<_> = with_own_cast
        .iter()
        .map(|name| json!({ "required": [name] }))
        .collect();
    schema["if"] =
        json!({ "required": ["mechanics"], "properties": { "mechanics": { "anyOf": any_of } } });
    schema["else"] = json!({ "required": ["characters"], "properties": { "characters": { "minItems": min_items } } });
    schema
}

fn mechanics_with_own_cast(vocabulary: &Vocabulary) -> impl Iterator<Item = &'static str> {
    vocabulary
        .mechanics
        .iter()
        .filter(|entry| entry.brings_cast)
        .map(|entry| entry.name)
}

/// Makes the cast optional; returns its former minimum size.
fn make_cast_optional(schema: &mut Value) -> Value {
    if let Some(required) = schema["required"].as_array_mut() {
        required.retain(|name| name != "characters");
    }
    schema
        .pointer_mut("/properties/characters")
        .and_then(Value::as_object_mut)
        .and_then(|cast| cast.shift_remove("minItems"))
        .unwrap_or_default()
}

/// The schema with the settings of all mechanics, in which the cast is required.
fn strict_schema(vocabulary: &Vocabulary) -> Value {
    let mut schema = schema_for!(WorldFile).to_value();
    let mut definitions = Map::new();
    let settings: Map<String, Value> = vocabulary
        .mechanics
        .iter()
        .map(|entry| {
            (
                entry.name.to_owned(),
                embed_mechanic_schema(entry, &mut definitions),
            )
        })
        .collect();
    let mechanics = &mut schema["properties"]["mechanics"];
    mechanics["properties"] = Value::Object(settings);
    mechanics["additionalProperties"] = json!(false);
    if let Some(root_definitions) = schema.pointer_mut("/$defs").and_then(Value::as_object_mut) {
        root_definitions.extend(definitions);
    }
    tidy(&mut schema);
    schema
}

/// The schema of a mechanic's settings, prepared for embedding: its definitions move to the root, prefixed with the
/// mechanic's name.
fn embed_mechanic_schema(entry: &MechanicEntry, definitions: &mut Map<String, Value>) -> Value {
    let mut schema = (entry.schema)();
    let Some(object) = schema.as_object_mut() else {
        return schema;
    };
    object.remove("$schema");
    object.remove("$id");
    if object.contains_key("properties") && !object.contains_key("additionalProperties") {
        object.insert("additionalProperties".to_owned(), json!(false));
    }
    let local_definitions = object.remove("$defs");
    point_to_root(&mut schema, entry.name);
    if let Some(Value::Object(local_definitions)) = local_definitions {
        for (name, mut definition) in local_definitions {
            point_to_root(&mut definition, entry.name);
            definitions.insert(format!("{}.{name}", entry.name), definition);
        }
    }
    schema
}

/// Rewrites every `$ref` to the name that its definition has at the root, with the mechanic's prefix.
fn point_to_root(schema: &mut Value, mechanic: &str) {
    if let Some(Value::String(target)) = schema.get_mut("$ref")
        && let Some(name) = target.strip_prefix("#/$defs/")
    {
        *target = format!("#/$defs/{mechanic}.{name}");
    }
    match schema {
        Value::Object(object) => {
            for value in object.values_mut() {
                point_to_root(value, mechanic);
            }
        }
        Value::Array(list) => {
            for value in list {
                point_to_root(value, mechanic);
            }
        }
        _ => {}
    }
}

/// Tidies a schema for editors: unwraps the source's line breaks in descriptions, and removes empty defaults, which
/// an author could not write.
pub(super) fn tidy(schema: &mut Value) {
    match schema {
        Value::Object(object) => {
            if object.get("default").is_some_and(is_empty) {
                object.shift_remove("default");
            }
            if let Some(Value::String(description)) = object.get_mut("description") {
                let paragraphs: Vec<_> = description
                    .split("\n\n")
                    .map(|text| text.replace('\n', " "))
                    .collect();
                *description = paragraphs.join("\n\n");
            }
            object.values_mut().for_each(tidy);
        }
        Value::Array(list) => list.iter_mut().for_each(tidy),
        _ => {}
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(list) => list.is_empty(),
        Value::Object(object) => object.is_empty(),
        _ => false,
    }
}
