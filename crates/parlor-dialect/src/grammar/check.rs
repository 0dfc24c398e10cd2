//! Finds the problems in a grammar that parses, before it is used.

use super::entrance::EntranceName;
use super::parse::{Action, Rule, RuleNode, SymbolId};
use super::{Grammar, given, modifier};
use std::collections::HashSet;

/// Maximum number of problems reported at once.
const PROBLEMS_MAX: usize = 50;

/// All problems with `grammar`, one sentence each.
pub(super) fn problems(grammar: &Grammar) -> Vec<String> {
    let mut problems = Vec::new();
    let pushed = pushed_symbols(grammar);
    for (id, symbol) in grammar.defined() {
        let name = grammar.name(id);
        if symbol.rules.is_empty() {
            problems.push(format!(
                "the symbol '{name}' has no rules: give it one, or take it out"
            ));
        }
        for (number, rule) in symbol.rules.iter().enumerate() {
            let location = format!("symbol '{name}', rule {}", number + 1);
            each_node(rule, &mut |node| {
                let symbol = node
                    .symbol()
                    .and_then(|id| unknown_symbol(grammar, id, &pushed));
                let found = symbol.into_iter().chain(unknown_modifiers(node));
                problems.extend(found.map(|problem| format!("{location}: {problem}")));
            });
        }
        problems.extend(unknown_cue(grammar, name));
    }
    if !grammar.entrances.serves_everybody() {
        problems.push(
            "the grammar has no start symbol: give it the symbol 'origin', or both 'open' and 'reply'"
                .to_owned(),
        );
    }
    problems.extend(endless_symbols(grammar, &pushed));
    problems.truncate(PROBLEMS_MAX);
    problems
}

fn unknown_cue(grammar: &Grammar, name: &str) -> Option<String> {
    let cue = EntranceName::read(name)?.cue?;
    if grammar.cue(cue).is_some() {
        return None;
    }
    let help = match nearest(cue, grammar.cue_names.iter().map(String::as_str)) {
        Some(near) => format!("is it '{near}'? otherwise add a list of words 'cue:{cue}'"),
        None => format!("add a list of words 'cue:{cue}'"),
    };
    Some(format!(
        "the symbol '{name}' answers to '{cue}', which is not a cue ({help})"
    ))
}

fn unknown_modifiers(node: &RuleNode) -> impl Iterator<Item = String> {
    let modifiers = match node {
        RuleNode::Tag(tag) => tag.modifiers.as_slice(),
        _ => &[],
    };
    modifiers.iter().filter_map(|modifier| {
        let modifier::Modifier::Unknown(name) = modifier else {
            return None;
        };
        let known = modifier::PLAIN.map(|(name, _)| name).join(", ");
        Some(format!(
            "there is no modifier '{name}' (there are {known}, replace)"
        ))
    })
}

fn unknown_symbol(grammar: &Grammar, id: SymbolId, pushed: &HashSet<SymbolId>) -> Option<String> {
    let symbol = grammar.symbol(id);
    if symbol.is_defined || symbol.given.is_some() || pushed.contains(&id) {
        return None;
    }
    let known = grammar
        .defined()
        .map(|(id, _)| grammar.name(id))
        .chain(given::ALL.iter().map(|(name, ..)| *name));
    let name = grammar.name(id);
    let help = nearest(name, known).map_or_else(
        || "give it rules, or write \\# for the character".to_owned(),
        |near| format!("is it '{near}'?"),
    );
    Some(format!("there is no symbol '{name}' ({help})"))
}

/// Symbols that some action sets.
pub(super) fn pushed_symbols(grammar: &Grammar) -> HashSet<SymbolId> {
    let mut pushed = HashSet::new();
    for rule in grammar.defined().flat_map(|(_, symbol)| &symbol.rules) {
        each_node(rule, &mut |node| {
            for action in node.actions() {
                if let Action::Push(symbol, _) = action {
                    pushed.insert(*symbol);
                }
            }
        });
    }
    pushed
}

/// Reports symbols that never terminate, because each of their rules leads to such a symbol.
fn endless_symbols(grammar: &Grammar, pushed: &HashSet<SymbolId>) -> Vec<String> {
    let mut terminating: HashSet<SymbolId> = pushed.clone();
    // Adds the symbols that have a terminating rule, until a pass finds no new one.
    loop {
        let before = terminating.len();
        for (id, symbol) in grammar.defined() {
            if !terminating.contains(&id)
                && symbol
                    .rules
                    .iter()
                    .any(|rule| rule_terminates(grammar, rule, &terminating))
            {
                terminating.insert(id);
            }
        }
        if terminating.len() == before {
            break;
        }
    }
    grammar
        .defined()
        .filter(|(id, symbol)| !terminating.contains(id) && !symbol.rules.is_empty())
        .map(|(id, _)| {
            let name = grammar.name(id);
            format!("the symbol '{name}' can never end: every rule of it leads back to itself (add one that does not)")
        })
        .collect()
}

/// True if every symbol that the rule uses is known to terminate.
fn rule_terminates(grammar: &Grammar, rule: &Rule, terminating: &HashSet<SymbolId>) -> bool {
    let mut all_end = true;
    each_node(rule, &mut |node| {
        if let Some(id) = node.symbol() {
            // An unknown symbol or an empty list is reported separately, so treat it as terminating.
            all_end &= terminating.contains(&id) || grammar.symbol(id).rules.is_empty();
        }
    });
    all_end
}

/// Visits every node of a rule, including those inside actions. The parser bounds the depth.
pub(super) fn each_node<'a>(rule: &'a [RuleNode], visit: &mut dyn FnMut(&'a RuleNode)) {
    for node in rule {
        visit(node);
        for action in node.actions() {
            match action {
                Action::Push(_, rules) => rules.iter().for_each(|rule| each_node(rule, visit)),
                Action::Run(rule) => each_node(rule, visit),
                Action::Pop(_) => {}
            }
        }
    }
}

/// The known name closest to `name`, if any is close enough.
fn nearest<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    known
        .map(|candidate| (strsim::damerau_levenshtein(name, candidate), candidate))
        .filter(|(distance, candidate)| *distance <= 2.min(candidate.chars().count() / 2))
        .min()
        .map(|(_, candidate)| candidate)
}
