//! Expands a grammar by walking its tree and rolling the dice at every choice.

use super::Grammar;
use super::given::Facts;
use super::modifier::{BYTES_MAX, push_limited};
use super::parse::{Action, RuleNode, SymbolId, Tag};
use parlor_model::process::dice::Roll;

/// Maximum nesting depth of symbol expansions.
const DEPTH_MAX: u32 = 100;
/// Maximum symbols, actions and modifiers per line. Stops a grammar that branches endlessly.
const STEPS_MAX: usize = 10_000;
/// Writing this many bytes counts as one step. This also bounds the text that actions save.
const STEP_BYTES: usize = 100;

pub(super) struct Expansion<'a> {
    grammar: &'a Grammar,
    facts: Option<Facts<'a>>,
    roll: &'a mut Roll,
    /// The values pushed by actions, newest last. They are expanded text and are never parsed again.
    saved: Vec<(SymbolId, Vec<String>)>,
    out: String,
    steps: usize,
}

impl<'a> Expansion<'a> {
    pub(super) fn new(grammar: &'a Grammar, facts: Option<Facts<'a>>, roll: &'a mut Roll) -> Self {
        Self {
            grammar,
            facts,
            roll,
            saved: Vec::new(),
            out: String::with_capacity(160),
            steps: 0,
        }
    }

    pub(super) fn run(mut self, origin: SymbolId) -> String {
        self.expand_symbol(origin, 0);
        self.out
    }

    /// Gives a symbol its words, as an action would.
    pub(super) fn push(&mut self, symbol: SymbolId, words: &str) {
        self.saved.push((symbol, vec![words.to_owned()]));
    }

    /// Counts a step, and returns true if the expansion has reached one of its limits.
    fn step_exceeds_limits(&mut self, depth: u32) -> bool {
        self.steps += 1;
        depth > DEPTH_MAX || self.steps > STEPS_MAX || self.out.len() >= BYTES_MAX
    }

    /// Appends words, up to the line's length limit.
    fn say(&mut self, words: &str) {
        let start = self.out.len();
        push_limited(&mut self.out, words);
        self.steps += (self.out.len() - start) / STEP_BYTES;
    }

    fn expand_rule(&mut self, nodes: &'a [RuleNode], depth: u32) {
        for node in nodes {
            match node {
                RuleNode::Text(text) => self.say(text),
                RuleNode::Symbol(symbol) => self.expand_symbol(*symbol, depth + 1),
                RuleNode::Tag(tag) => self.expand_tag(tag, depth + 1),
                RuleNode::Act(action) => {
                    self.run_action(action, depth + 1);
                }
            }
        }
    }

    /// Pushed values take priority, then the prompt's, then the grammar's own rules.
    fn expand_symbol(&mut self, id: SymbolId, depth: u32) {
        if self.step_exceeds_limits(depth) {
            return;
        }
        if let Some((_, words)) = self.saved.iter().rev().find(|(saved, _)| *saved == id) {
            let words = self.roll.pick(words).cloned().unwrap_or_default();
            self.say(&words);
            return;
        }
        let symbol = self.grammar.symbol(id);
        if let (Some(given), Some(facts)) = (symbol.given, &self.facts)
            && let Some(words) = facts.words(given, self.roll)
        {
            self.say(&words);
            return;
        }
        match symbol.rules.as_slice() {
            [] => self.without_rules(id),
            [only] => self.expand_rule(only, depth),
            many => {
                let rule = &many[self.roll.below(many.len())];
                self.expand_rule(rule, depth);
            }
        }
    }

    /// A provided symbol falls back to its default words; an unknown one is printed as `((name))`.
    fn without_rules(&mut self, id: SymbolId) {
        if let Some(given) = self.grammar.symbol(id).given {
            self.say(given.default_words());
        } else {
            self.say("((");
            self.say(self.grammar.name(id));
            self.say("))");
        }
    }

    fn expand_tag(&mut self, tag: &'a Tag, depth: u32) {
        // What a tag's actions push lasts only until the end of the tag.
        let mut pushed = Vec::new();
        for action in &tag.actions {
            if let Some(symbol) = self.run_action(action, depth) {
                pushed.push(symbol);
            }
        }
        let start = self.out.len();
        if let Some(symbol) = tag.symbol {
            self.expand_symbol(symbol, depth);
        }
        if !tag.modifiers.is_empty() {
            let mut words = self.out.split_off(start);
            for modifier in &tag.modifiers {
                if self.step_exceeds_limits(depth) {
                    break;
                }
                words = modifier.apply(&words);
            }
            self.say(&words);
        }
        for symbol in pushed.into_iter().rev() {
            self.pop(symbol);
        }
    }

    /// Runs an action and returns the symbol it pushed, if any.
    fn run_action(&mut self, action: &'a Action, depth: u32) -> Option<SymbolId> {
        if self.step_exceeds_limits(depth) {
            return None;
        }
        match action {
            Action::Push(symbol, rules) => {
                let mut words = Vec::new();
                for rule in rules {
                    if self.step_exceeds_limits(depth) {
                        break;
                    }
                    words.push(self.expand_apart(rule, depth));
                }
                self.saved.push((*symbol, words));
                return Some(*symbol);
            }
            Action::Pop(symbol) => self.pop(*symbol),
            Action::Run(rule) => {
                self.expand_apart(rule, depth);
            }
        }
        None
    }

    fn pop(&mut self, symbol: SymbolId) {
        if let Some(at) = self.saved.iter().rposition(|(saved, _)| *saved == symbol) {
            self.saved.remove(at);
        }
    }

    /// Expands a rule without adding it to the line.
    fn expand_apart(&mut self, rule: &'a [RuleNode], depth: u32) -> String {
        let start = self.out.len();
        self.expand_rule(rule, depth);
        self.out.split_off(start)
    }
}
