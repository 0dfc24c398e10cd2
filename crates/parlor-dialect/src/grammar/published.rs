//! Detects grammars that were written for plain Tracery and know nothing about conversations.

use super::check::{each_node, pushed_symbols};
use super::entrance::{EntranceName, OCCASIONS};
use super::parse::SymbolId;
use super::{Grammar, ORIGIN};
use std::collections::HashSet;

/// True for a grammar that starts at `origin` and uses no conversation features: no cues, no speakers, and no symbol
/// that only the prompt provides. It may still have symbols named `open` or `reply` if other rules use them, whereas
/// a symbol for an occasion is not used by other rules.
pub(super) fn is_plain_tracery(grammar: &Grammar) -> bool {
    let mut has_origin = false;
    let mut occasions = Vec::new();
    for (id, symbol) in grammar.defined() {
        let name = grammar.name(id);
        has_origin |= name == ORIGIN && !symbol.rules.is_empty();
        let is_occasion = OCCASIONS.iter().any(|(occasion, _)| *occasion == name);
        if is_occasion {
            occasions.push(id);
        } else if name.starts_with("cue:") || EntranceName::read(name).is_some() {
            return false;
        }
    }

    let used = used_symbols(grammar);
    let pushed = pushed_symbols(grammar);
    let needs_prompt = used.iter().any(|id| {
        let symbol = grammar.symbol(*id);
        symbol.given.is_some() && !symbol.is_defined && !pushed.contains(id)
    });
    has_origin && occasions.iter().all(|id| used.contains(id)) && !needs_prompt
}

/// Symbols that are referenced by other symbols' rules.
fn used_symbols(grammar: &Grammar) -> HashSet<SymbolId> {
    let mut used = HashSet::new();
    for (owner, symbol) in grammar.defined() {
        for rule in &symbol.rules {
            each_node(rule, &mut |node| {
                used.extend(node.symbol().filter(|id| *id != owner));
            });
        }
    }
    used
}
