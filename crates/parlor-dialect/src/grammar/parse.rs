//! Parses a rule's text into a tree. This happens once, so nothing is parsed while generating a line.

use super::modifier::Modifier;
use std::collections::HashMap;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) struct SymbolId(pub(super) u32);

#[derive(Debug, Clone)]
pub(super) enum RuleNode {
    Text(Box<str>),
    /// `#symbol#`.
    Symbol(SymbolId),
    /// `#[action]symbol.modifier#`.
    Tag(Box<Tag>),
    /// `[action]`.
    Act(Action),
}

impl RuleNode {
    /// The symbol that this node expands, if any.
    pub(super) fn symbol(&self) -> Option<SymbolId> {
        match self {
            Self::Symbol(id) => Some(*id),
            Self::Tag(tag) => tag.symbol,
            Self::Text(_) | Self::Act(_) => None,
        }
    }

    pub(super) fn actions(&self) -> &[Action] {
        match self {
            Self::Tag(tag) => &tag.actions,
            Self::Act(action) => std::slice::from_ref(action),
            Self::Text(_) | Self::Symbol(_) => &[],
        }
    }
}

pub(super) type Rule = Box<[RuleNode]>;

/// A tag with actions before its symbol or modifiers after it.
#[derive(Debug, Clone)]
pub(super) struct Tag {
    /// In effect while the symbol is expanded.
    pub(super) actions: Vec<Action>,
    /// `None` if the tag has only actions.
    pub(super) symbol: Option<SymbolId>,
    /// Applied in order.
    pub(super) modifiers: Vec<Modifier>,
}

/// An action in square brackets.
#[derive(Debug, Clone)]
pub(super) enum Action {
    /// `[key:rule,rule]`: expands the rules now, and from here on the symbol is one of the results.
    Push(SymbolId, Vec<Rule>),
    /// `[key:POP]`: restores the symbol's previous value.
    Pop(SymbolId),
    /// `[#symbol#]`: expanded only for its actions; its text is discarded.
    Run(Rule),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SyntaxError {
    /// 1-based, counted in characters.
    pub(super) column: usize,
    pub(super) message: String,
}

/// Assigns ids to a grammar's symbols.
#[derive(Debug, Clone, Default)]
pub(super) struct SymbolTable {
    by_name: HashMap<Box<str>, SymbolId>,
    names: Vec<Box<str>>,
}

impl SymbolTable {
    /// Returns the id of `name`, assigning one if the name is new.
    pub(super) fn intern(&mut self, name: &str) -> SymbolId {
        if let Some(id) = self.by_name.get(name) {
            return *id;
        }
        let id = SymbolId(u32::try_from(self.names.len()).unwrap_or(u32::MAX));
        self.by_name.insert(name.into(), id);
        self.names.push(name.into());
        id
    }

    pub(super) fn find(&self, name: &str) -> Option<SymbolId> {
        self.by_name.get(name).copied()
    }

    pub(super) fn name(&self, id: SymbolId) -> &str {
        &self.names[id.0 as usize]
    }

    /// All names, in id order.
    pub(super) fn all(&self) -> &[Box<str>] {
        &self.names
    }
}

/// Maximum nesting depth of tags and actions in one rule.
const NESTING_MAX: usize = 32;

pub(super) fn parse_rule(text: &str, names: &mut SymbolTable) -> Result<Rule, SyntaxError> {
    let mut parser = RuleParser {
        text,
        offset: 0,
        names,
        nesting: 0,
    };
    let rule = parser.nodes(NodesEnd::AtBracket)?;
    match parser.peek() {
        None => Ok(rule),
        Some(_) => Err(parser.fault(parser.offset, "']' without '[': write \\] for a bracket")),
    }
}

struct RuleParser<'a> {
    text: &'a str,
    /// A byte offset, always on a character boundary.
    offset: usize,
    names: &'a mut SymbolTable,
    nesting: usize,
}

/// What ends a list of nodes, besides the end of the text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NodesEnd {
    AtBracket,
    /// In the values of an action, which commas separate.
    AtBracketOrComma,
}

impl RuleParser<'_> {
    fn peek(&self) -> Option<char> {
        self.text[self.offset..].chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.offset += c.len_utf8();
        Some(c)
    }

    /// Consumes the next character if it is `c`.
    fn eat(&mut self, c: char) -> bool {
        self.peek() == Some(c) && self.next().is_some()
    }

    fn fault(&self, at: usize, message: impl Into<String>) -> SyntaxError {
        SyntaxError {
            column: self.text[..at].chars().count() + 1,
            message: message.into(),
        }
    }

    fn nested<T>(
        &mut self,
        inner: impl FnOnce(&mut Self) -> Result<T, SyntaxError>,
    ) -> Result<T, SyntaxError> {
        self.nesting += 1;
        if self.nesting > NESTING_MAX {
            return Err(self.fault(self.offset, format!("nested more than {NESTING_MAX} deep")));
        }
        let result = inner(self);
        self.nesting -= 1;
        result
    }

    /// Parses up to the end of the text or a delimiter. The delimiter is not consumed.
    fn nodes(&mut self, end: NodesEnd) -> Result<Rule, SyntaxError> {
        let mut nodes = Vec::new();
        let mut words = String::new();
        while let Some(c) = self.peek() {
            if c == ']' || (end == NodesEnd::AtBracketOrComma && c == ',') {
                break;
            }
            if c != '#' && c != '[' {
                words.push(self.literal(c));
                continue;
            }
            if !words.is_empty() {
                nodes.push(RuleNode::Text(std::mem::take(&mut words).into()));
            }
            nodes.push(if c == '#' {
                self.nested(Self::tag)?
            } else {
                RuleNode::Act(self.nested(Self::action)?)
            });
        }
        if !words.is_empty() {
            nodes.push(RuleNode::Text(words.into()));
        }
        Ok(nodes.into())
    }

    /// Consumes one character of text. A backslash escapes the next one.
    fn literal(&mut self, c: char) -> char {
        self.next();
        if c == '\\' {
            self.next().unwrap_or(c)
        } else {
            c
        }
    }

    /// Parses `#[action]symbol.modifier#`, starting at the opening `#`. Actions and modifiers are optional.
    fn tag(&mut self) -> Result<RuleNode, SyntaxError> {
        let start = self.offset;
        self.next();
        let mut actions = Vec::new();
        while self.peek() == Some('[') {
            actions.push(self.nested(Self::action)?);
        }
        let name = self.read_until(&['.', '#', '[', ']']);
        if name.is_empty() && actions.is_empty() {
            let help = "a tag without a name: write #symbol#, or \\# for the character";
            return Err(self.fault(start, help));
        }
        let symbol = (!name.is_empty()).then(|| self.names.intern(&name));
        let mut modifiers = Vec::new();
        loop {
            match self.next() {
                Some('#') => break,
                Some('.') => modifiers.push(self.modifier()?),
                Some(c) => {
                    return Err(
                        self.fault(self.offset - c.len_utf8(), format!("'{c}' inside a tag"))
                    );
                }
                None => {
                    let help = "this # is not closed: write #symbol#, or \\# for the character";
                    return Err(self.fault(start, help));
                }
            }
        }
        let is_plain = actions.is_empty() && modifiers.is_empty();
        Ok(match symbol {
            Some(symbol) if is_plain => RuleNode::Symbol(symbol),
            _ => RuleNode::Tag(Box::new(Tag {
                actions,
                symbol,
                modifiers,
            })),
        })
    }

    fn modifier(&mut self) -> Result<Modifier, SyntaxError> {
        let start = self.offset;
        let name = self.read_until(&['.', '#', '(']);
        let mut parameters = Vec::new();
        if self.eat('(') {
            let inside = self.read_until(&[')']);
            if self.next().is_none() {
                return Err(self.fault(start, "this modifier's ( is not closed"));
            }
            parameters = inside.split(',').map(str::to_owned).collect();
        }
        if name.is_empty() {
            return Err(self.fault(start, "a modifier without a name after '.'"));
        }
        Modifier::new(&name, &parameters).map_err(|message| self.fault(start, message))
    }

    /// Parses `[key:rule,rule]`, `[key:POP]` or `[#symbol#]`, starting at the opening bracket.
    fn action(&mut self) -> Result<Action, SyntaxError> {
        let start = self.offset;
        self.next();
        if self.peek() == Some('#') {
            let rule = self.nodes(NodesEnd::AtBracket)?;
            self.close_action(start)?;
            return Ok(Action::Run(rule));
        }
        let key = self.read_until(&[':', ']', '#', '[']);
        if !key.is_empty() && self.eat(']') {
            // Tracery treats this as a function call, but has no functions.
            return Ok(Action::Run(Rule::default()));
        }
        if key.is_empty() || !self.eat(':') {
            let help = "is not an action: write [key:value], or \\[ for a bracket";
            return Err(self.fault(start, format!("'[{key}' {help}")));
        }
        let symbol = self.names.intern(&key);
        let mut rules = vec![self.nodes(NodesEnd::AtBracketOrComma)?];
        while self.eat(',') {
            rules.push(self.nodes(NodesEnd::AtBracketOrComma)?);
        }
        self.close_action(start)?;
        Ok(match rules.as_slice() {
            [only] if matches!(&**only, [RuleNode::Text(text)] if &**text == "POP") => {
                Action::Pop(symbol)
            }
            _ => Action::Push(symbol, rules),
        })
    }

    fn close_action(&mut self, start: usize) -> Result<(), SyntaxError> {
        if self.eat(']') {
            return Ok(());
        }
        let help = "this [ is not closed: end it with ], or write \\[ for a bracket";
        Err(self.fault(start, help))
    }

    /// Reads up to one of `stops`, without consuming it. A backslash escapes the next character.
    fn read_until(&mut self, stops: &[char]) -> String {
        let mut text = String::new();
        while let Some(c) = self.peek().filter(|c| !stops.contains(c)) {
            text.push(self.literal(c));
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Rule, SyntaxError> {
        parse_rule(text, &mut SymbolTable::default())
    }

    #[test]
    fn a_parse_error_names_its_column_and_the_remedy() {
        for (text, column, part) in [
            ("one #two", 5, "# is not closed"),
            ("ä #two", 3, "# is not closed"),
            ("[]", 1, "write [key:value], or \\["),
            ("[sighs", 1, "write [key:value], or \\["),
            ("a]", 2, "without '['"),
            ("[a:b", 1, "not closed"),
            ("##", 1, "without a name"),
            ("#a.#", 4, "without a name"),
            ("#a.replace(b#", 4, "not closed"),
            ("#a.replace(b)#", 4, "replace(old,new)"),
            ("#a[b]#", 3, "inside a tag"),
        ] {
            let error = parse(text).unwrap_err();
            assert_eq!(error.column, column, "{text}: {error:?}");
            assert!(error.message.contains(part), "{text}: {error:?}");
        }
    }

    #[test]
    fn nesting_is_bounded() {
        assert!(parse(&"[a:#".repeat(1_000)).is_err());
        assert!(parse(&"#[a:".repeat(100_000)).is_err());
    }

    #[test]
    fn an_escaped_hash_or_bracket_is_text() {
        let rule = parse(r"\#1 \[x\] \\").unwrap();
        assert!(matches!(&*rule, [RuleNode::Text(text)] if &**text == r"#1 [x] \"));
    }
}
