//! Parses a grammar's JSON so that errors keep their position.

use super::InvalidGrammar;
use serde::de::value::SeqAccessDeserializer;
use serde::de::{Deserialize, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use std::collections::HashSet;
use std::fmt;

/// Symbols with their rules, in the file's order.
pub(super) type Sheet = Vec<(String, Vec<String>)>;

pub(super) fn read(json: &str) -> Result<Sheet, InvalidGrammar> {
    let mut json = serde_json::Deserializer::from_str(json);
    let sheet = json.deserialize_map(SymbolsVisitor).map_err(invalid)?;
    json.end().map_err(invalid)?;
    Ok(sheet)
}

/// Reads rules written inline in a world file.
pub(super) fn from_value(rules: &serde_json::Value) -> Result<Sheet, InvalidGrammar> {
    rules.deserialize_map(SymbolsVisitor).map_err(invalid)
}

fn invalid(error: impl fmt::Display) -> InvalidGrammar {
    InvalidGrammar(vec![format!("not a grammar: {error}")])
}

struct SymbolsVisitor;

impl<'de> Visitor<'de> for SymbolsVisitor {
    type Value = Sheet;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object of symbols, each with a rule or a list of rules")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Sheet, A::Error> {
        let mut seen = HashSet::new();
        let mut sheet = Vec::new();
        while let Some(name) = map.next_key::<String>()? {
            if !seen.insert(name.clone()) {
                return Err(A::Error::custom(format_args!(
                    "the symbol '{name}' is defined twice"
                )));
            }
            let SymbolRules(rules) = map.next_value()?;
            sheet.push((name, rules));
        }
        Ok(sheet)
    }
}

struct SymbolRules(Vec<String>);

impl<'de> Deserialize<'de> for SymbolRules {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(RulesVisitor)
    }
}

struct RulesVisitor;

impl<'de> Visitor<'de> for RulesVisitor {
    type Value = SymbolRules;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a rule or a list of rules (texts)")
    }

    fn visit_str<E: Error>(self, rule: &str) -> Result<SymbolRules, E> {
        Ok(SymbolRules(vec![rule.to_owned()]))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<SymbolRules, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(list)).map(SymbolRules)
    }
}
