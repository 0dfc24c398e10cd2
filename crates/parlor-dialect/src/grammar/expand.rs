//! Expands a grammar by walking its tree and rolling the dice at every choice.

use super::Grammar;
use super::given::Facts;
use super::modifier::{BYTES_MAX, add};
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
        self.symbol(origin, 0);
        self.out
    }

    /// Gives a symbol its words, as an action would.
    pub(super) fn push(&mut self, symbol: SymbolId, words: &str) {
        self.saved.push((symbol, vec![words.to_owned()]));
    }

    fn exhausted(&mut self, depth: u32) -> bool {
        self.steps += 1;
        depth > DEPTH_MAX || self.steps > STEPS_MAX || self.out.len() >= BYTES_MAX
    }

    /// Appends words, up to the line's length limit.
    fn say(&mut self, words: &str) {
        let start = self.out.len();
        add(&mut self.out, words);
        self.steps += (self.out.len() - start) / STEP_BYTES;
    }

    fn rule(&mut self, nodes: &'a [RuleNode], depth: u32) {
        for node in nodes {
            match node {
                RuleNode::Text(text) => self.say(text),
                RuleNode::Symbol(symbol) => self.symbol(*symbol, depth + 1),
                RuleNode::Tag(tag) => self.tag(tag, depth + 1),
                RuleNode::Act(action) => {
                    self.act(action, depth + 1);
                }
            }
        }
    }

    /// Pushed values take priority, then the prompt's, then the grammar's own rules.
    fn symbol(&mut self, id: SymbolId, depth: u32) {
        if self.exhausted(depth) {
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
            [only] => self.rule(only, depth),
            many => {
                let rule = &many[self.roll.below(many.len())];
                self.rule(rule, depth);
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

    fn tag(&mut self, tag: &'a Tag, depth: u32) {
        let pushed: Vec<_> = tag
            .actions
            .iter()
            .filter_map(|action| self.act(action, depth))
            .collect();
        let start = self.out.len();
        if let Some(symbol) = tag.symbol {
            self.symbol(symbol, depth);
        }
        if !tag.modifiers.is_empty() {
            let mut words = self.out.split_off(start);
            for modifier in &tag.modifiers {
                if self.exhausted(depth) {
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
    fn act(&mut self, action: &'a Action, depth: u32) -> Option<SymbolId> {
        if self.exhausted(depth) {
            return None;
        }
        match action {
            Action::Push(symbol, rules) => {
                let mut words = Vec::new();
                for rule in rules {
                    if self.exhausted(depth) {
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
        self.rule(rule, depth);
        self.out.split_off(start)
    }
}
