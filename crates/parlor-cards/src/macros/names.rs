//! Lists the names in a text's macros, so that a check can report those that refer to nothing.

use super::meaning::{Macro, VariableUse};
use super::syntax::MacroText;
use super::variables::VariableOperation;
use std::collections::BTreeSet;

/// A variable whose name is computed by another macro is not listed.
#[derive(Debug, Default)]
pub struct MacroNames {
    pub read_variables: BTreeSet<String>,
    pub written_variables: BTreeSet<String>,
    pub unknown_macros: BTreeSet<String>,
}

impl MacroNames {
    pub fn of<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let mut names = Self::default();
        for text in texts.into_iter().filter(|text| text.contains("{{")) {
            let source = MacroText::of(text);
            source.for_each_macro(|tag, meaning| match meaning {
                None if !tag.name.is_empty() => {
                    names.unknown_macros.insert(tag.name.clone());
                }
                Some(Macro::Variable(variable)) => names.add(&source, &variable),
                Some(Macro::If { condition, .. }) => {
                    let (_, condition) = source.split_negation(&condition);
                    if let Some(Macro::Variable(variable)) = source.named_by(&condition) {
                        names.add(&source, &variable);
                    }
                }
                _ => {}
            });
        }
        names
    }

    fn add(&mut self, source: &MacroText<'_>, variable: &VariableUse) {
        let name = source.get(&variable.name).trim();
        if name.contains("{{") {
            return;
        }
        let operation = variable.operation;
        if operation == VariableOperation::Set || operation.is_update() {
            self.written_variables.insert(name.to_owned());
        } else {
            self.read_variables.insert(name.to_owned());
        }
    }
}
