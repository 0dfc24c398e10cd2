//! Lines from a [Tracery](https://tracery.io) grammar that responds to what was said.
//!
//! A grammar is a JSON object: symbol → rule or list of rules. A rule is text with `#symbol#`, `#symbol.modifier#`
//! and actions `[key:value]`, `[key:#symbol#]`, `[key:POP]`; a backslash escapes `#`, `[`, `]` and `,`. Modifiers:
//! `capitalize`, `capitalizeAll`, `a`, `s`, `firstS`, `ed`, `uppercase`, `lowercase`, `inQuotes`, `comma`,
//! `replace(old,new)`. An action without a colon (`[sighs]`) outputs nothing and has no effect, as in other Tracery
//! implementations.
//!
//! # Where a line begins
//! At the grammar's most specific symbol for the *occasion*, *cue* and speaker: `reply:food@joey`, then `reply:food`
//! (then the same for the next cue), `reply@joey`, `reply`, and finally `origin`. Occasions: `open`, `reply`,
//! `gossip` (falls back to `open`), `aside` (falls back to `reply`), and `last`, a reply that closes the
//! conversation (falls back to `reply`).
//!
//! # Cues
//! A symbol `cue:food` lists words and phrases. The cue is on if one of them occurs in the line being answered (for
//! an opening, in the topic; for gossip, in the quoted line). Matches in the last sentence rank first, then longer
//! before shorter, then earlier before later.
//!
//! Built-in cues need no word list. `angry` (an insult, a threat, contempt) ranks above the other cues, except for a
//! multi-word phrase in the last sentence, because anger is answered first. Four times in ten `grudge` ranks even
//! higher: the speaker recalls something that the addressee once said in anger. Last come `kind` (praise or
//! affection), `question` (ends with `?`), `shout` (ends with `!`) and `before` (the other speaker said something
//! earlier to come back to; lines that match `cue:grief` don't count). In a world with `[mechanics.grudges]`, the cues
//! for quarrels (`quarrel`) come before all of these.
//!
//! # Provided symbols
//! `#me#`, `#you#`, `#topic#`, `#heard#` (the line, shortened), `#keyword#` (its most distinctive word; from a
//! person's line, only one that looks like a noun), `#before#`
//! (a distinctive word from an earlier line of the other speaker), `#who#` and `#quote#` (for gossip),
//! `#catchphrase#`, `#like#`, `#other#` (someone else who is present or was mentioned), `#recalled#` (a relevant
//! older line, if the world's `[memory] recall` is above 0) and `#recalled_who#` (who said it). A grammar's own
//! rules for these names are used when the prompt has no value. Provided values are data: `#x#` in a heard line is
//! not expanded.
//!
//! # Published grammars
//! A grammar written for plain Tracery uses none of this, although its symbols may have the same names: `open` for a
//! verb, `like` for a comparison. It starts at `origin` and uses only its own rules (`published`).

mod check;
mod entrance;
mod expand;
mod given;
mod grief;
mod modifier;
mod parse;
mod published;
mod quarrel;
mod sheet;
mod words;

use crate::phrases::heard;
use async_trait::async_trait;
use entrance::{EntranceName, Entrances, Occasion};
use expand::Expansion;
use given::{Facts, PromptSymbol};
use parlor_model::Name;
use parlor_model::process::dice::Roll;
use parlor_model::text::tidy;
use parlor_ports::error::{PortError, PortResult};
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::{Prompt, Purpose};
use parse::{Rule, SymbolId, SymbolTable};
use words::LineAnalysis;
pub(crate) use words::{CueId, CueIndex, is_stop_word};

/// The start symbol for any occasion, as in every Tracery grammar.
const ORIGIN: &str = "origin";
/// How many times a line is rerolled if it repeats a recent one.
const REPEATS_MAX: usize = 3;
/// Lines that share a prefix of this many bytes sound the same, whatever their slots contain.
const ALIKE_BYTES: usize = 20;
/// Sentiment at or above this counts as kind to the addressee; at or below its negative, as angry.
pub(crate) const STRONG_FEELING: f64 = 0.5;
/// The probability that an existing grudge comes up: a friend who talks of nothing else is no fun.
const GRUDGE_CHANCE: f64 = 0.4;

/// Cues that need no word list, in priority order.
const BUILT_IN_CUES: [(&str, BuiltInCue); 6] = [
    ("grudge", BuiltInCue::Grudge),
    ("angry", BuiltInCue::Angry),
    ("kind", BuiltInCue::Kind),
    ("question", BuiltInCue::Question),
    ("shout", BuiltInCue::Shout),
    ("before", BuiltInCue::Before),
];

#[derive(Debug, Clone, Copy)]
enum BuiltInCue {
    Grudge,
    Angry,
    Kind,
    Question,
    Shout,
    Before,
}

/// Every error found while parsing a grammar.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", .0.join("; "))]
pub struct InvalidGrammar(pub Vec<String>);

#[derive(Debug, Clone, Default)]
pub struct Grammar {
    names: SymbolTable,
    symbols: Vec<Symbol>,
    entrances: Entrances,
    cue_index: CueIndex,
    cue_names: Vec<String>,
    cast: Vec<Name>,
}

#[derive(Debug, Clone, Default)]
struct Symbol {
    rules: Vec<Rule>,
    /// The grammar lists this symbol, with or without rules.
    is_defined: bool,
    /// Set if the symbol has the name of one that the prompt provides.
    given: Option<PromptSymbol>,
}

impl Grammar {
    /// Compiles the text of a grammar's JSON file.
    ///
    /// # Errors
    /// [`InvalidGrammar`] for invalid JSON (with line and column) or for rules that don't parse (with symbol, rule
    /// number and column).
    pub fn parse(json: &str) -> Result<Self, InvalidGrammar> {
        sheet::read(json).and_then(|sheet| Self::compile(&sheet))
    }

    /// Compiles rules written inline in a world file.
    pub fn from_rules(rules: &serde_json::Value) -> Result<Self, InvalidGrammar> {
        sheet::from_value(rules).and_then(|sheet| Self::compile(&sheet))
    }

    /// The display names that `#other#` may find in what was said.
    #[must_use]
    pub fn with_cast(mut self, names: Vec<Name>) -> Self {
        self.cast = names;
        self
    }

    /// Problems in a grammar that parses, one sentence each: unknown symbols, modifiers and cues, a missing start
    /// symbol, and symbols that never terminate.
    pub fn problems(&self) -> Vec<String> {
        check::problems(self)
    }

    /// The distinct slugs of the characters that the grammar has lines for.
    pub fn slugs(&self) -> Vec<&str> {
        let mut slugs: Vec<_> = self.entrances.slugs().collect();
        slugs.sort_unstable();
        slugs.dedup();
        slugs
    }

    /// Expands one symbol as plain Tracery does, without a prompt.
    #[must_use]
    pub fn expand(&self, symbol: &str, roll: &mut Roll) -> String {
        match self.names.find(symbol) {
            Some(id) => Expansion::new(self, None, roll).run(id),
            None => format!("(({symbol}))"),
        }
    }

    /// Generates a line for a prompt. `None` if the grammar has no start symbol for it.
    pub fn line(&self, prompt: &Prompt) -> Option<String> {
        let facts = Facts {
            prompt,
            grammar: self,
        };
        let origin = self
            .consolation(prompt)
            .or_else(|| self.start_symbol(prompt, &facts))?;
        let mut roll = prompt.dice.roll("dialect.grammar");
        let mut draw = || tidy(Expansion::new(self, Some(facts), &mut roll).run(origin));
        let mut line = draw();
        for _ in 0..REPEATS_MAX {
            if !prompt.memory.iter().any(|said| is_alike(&said.text, &line)) {
                break;
            }
            line = draw();
        }
        Some(line)
    }

    /// Expands a rule that belongs to no grammar. `values` are symbols with their words, which are data. `None` if
    /// the rule does not parse.
    pub(crate) fn fill(
        rule: &str,
        prompt: &Prompt,
        values: &[(&str, &str)],
        roll: &mut Roll,
    ) -> Option<String> {
        const RULE: &str = "the rule";
        let grammar = &Self::compile(&[(RULE.to_owned(), vec![rule.to_owned()])]).ok()?;
        let mut expansion = Expansion::new(grammar, Some(Facts { prompt, grammar }), roll);
        for (symbol, words) in values {
            if let Some(id) = grammar.names.find(symbol) {
                expansion.push(id, words);
            }
        }
        Some(expansion.run(grammar.names.find(RULE)?))
    }

    /// True if the speaker has a reply for one of the cues whose words are in `line`.
    pub(crate) fn has_reply_to(&self, line: &str, slug: &str) -> bool {
        let cues = self.cue_index.find(line).cues;
        let with_cues = self
            .entrances
            .find(&[Occasion::Reply], &cues, slug, &|_| true);
        let without_cues = self
            .entrances
            .find(&[Occasion::Reply], &[], slug, &|_| true);
        // The results differ only if one of the cues has an entrance of its own.
        with_cues != without_cues
    }

    /// The symbol at which the line for a prompt begins.
    fn start_symbol(&self, prompt: &Prompt, facts: &Facts<'_>) -> Option<SymbolId> {
        let occasions = occasions_of(prompt);
        if let Some(entrance) = self.quarrel_entrance(prompt, occasions) {
            return Some(entrance);
        }

        let analysis = self.cues_heard(prompt);
        let slug = prompt.speaker.slug.as_str();
        let is_cue_on = |cue: CueId| {
            // The built-in cues have the first ids.
            let built_in = BUILT_IN_CUES.get(usize::from(cue.0));
            analysis.cues.contains(&cue)
                || built_in.is_some_and(|(_, built_in)| is_on(*built_in, prompt, facts))
        };
        self.entrances
            .find(occasions, &with_built_in(&analysis), slug, &is_cue_on)
    }

    /// Builds a grammar from pairs of a symbol's name and the texts of its rules. Unless it is plain Tracery, it also
    /// gets its cues and start symbols.
    fn compile(sheet: &[(String, Vec<String>)]) -> Result<Self, InvalidGrammar> {
        let mut grammar = Self {
            cue_names: BUILT_IN_CUES.map(|(name, _)| name.to_owned()).into(),
            ..Self::default()
        };
        let rules = grammar.parse_rules(sheet)?;
        grammar.symbols = (grammar.names.all().iter())
            .map(|name| Symbol {
                given: PromptSymbol::named(name),
                ..Symbol::default()
            })
            .collect();
        for (id, rules) in rules {
            let symbol = &mut grammar.symbols[id.0 as usize];
            symbol.rules = rules;
            symbol.is_defined = true;
        }
        if published::is_plain_tracery(&grammar) {
            grammar.keep_to_tracery();
            return Ok(grammar);
        }
        grammar.add_cues(sheet)?;
        for (name, _) in quarrel::QUARREL_CUES {
            if grammar.cue(name).is_none() {
                grammar.new_cue(name)?;
            }
        }
        grammar.add_entrances();
        Ok(grammar)
    }

    /// Makes the grammar start only at `origin` and use only its own rules, whatever its symbols are named.
    fn keep_to_tracery(&mut self) {
        for symbol in &mut self.symbols {
            symbol.given = None;
        }
        self.entrances.origin = self.names.find(ORIGIN);
    }

    /// Parses the rules of every symbol, and interns the names in them. The error lists all syntax errors.
    fn parse_rules(
        &mut self,
        sheet: &[(String, Vec<String>)],
    ) -> Result<Vec<(SymbolId, Vec<Rule>)>, InvalidGrammar> {
        let mut faults = Vec::new();
        let mut compiled = Vec::with_capacity(sheet.len());
        for (name, rules) in sheet {
            let id = self.names.intern(name);
            let mut trees = Vec::with_capacity(rules.len());
            for (number, rule) in rules.iter().enumerate() {
                match parse::parse_rule(rule, &mut self.names) {
                    Ok(tree) => trees.push(tree),
                    Err(fault) => faults.push(format!(
                        "symbol '{name}', rule {}, column {}: {}",
                        number + 1,
                        fault.column,
                        fault.message
                    )),
                }
            }
            compiled.push((id, trees));
        }
        if faults.is_empty() {
            Ok(compiled)
        } else {
            Err(InvalidGrammar(faults))
        }
    }

    fn add_cues(&mut self, sheet: &[(String, Vec<String>)]) -> Result<(), InvalidGrammar> {
        for (name, phrases) in sheet {
            let Some(cue) = name.strip_prefix("cue:") else {
                continue;
            };
            let id = match self.cue(cue) {
                Some(id) => id,
                None => self.new_cue(cue)?,
            };
            for phrase in phrases {
                self.cue_index.add(phrase, id);
            }
        }
        Ok(())
    }

    fn new_cue(&mut self, name: &str) -> Result<CueId, InvalidGrammar> {
        let id = u16::try_from(self.cue_names.len())
            .map_err(|_| InvalidGrammar(vec![format!("more than {} cues", u16::MAX)]))?;
        self.cue_names.push(name.to_owned());
        Ok(CueId(id))
    }

    fn add_entrances(&mut self) {
        let symbols = (0..).map(SymbolId).zip(&self.symbols);
        for (id, _) in symbols.filter(|(_, symbol)| !symbol.rules.is_empty()) {
            let name = self.names.name(id);
            if name == ORIGIN {
                self.entrances.origin = Some(id);
            } else if let Some(entrance) = EntranceName::read(name) {
                let cue = match entrance.cue {
                    Some(cue_name) => match self.cue(cue_name) {
                        Some(cue) => Some(cue),
                        // An unknown cue is never on. The grammar check reports it.
                        None => continue,
                    },
                    None => None,
                };
                self.entrances
                    .add(entrance.occasion, cue, entrance.slug, id);
            }
        }
    }

    fn symbol(&self, id: SymbolId) -> &Symbol {
        &self.symbols[id.0 as usize]
    }

    fn name(&self, id: SymbolId) -> &str {
        self.names.name(id)
    }

    /// The symbols that the grammar lists, in their order.
    fn defined(&self) -> impl Iterator<Item = (SymbolId, &Symbol)> {
        (0..)
            .map(SymbolId)
            .zip(&self.symbols)
            .filter(|(_, symbol)| symbol.is_defined)
    }

    fn cue(&self, name: &str) -> Option<CueId> {
        let at = self.cue_names.iter().position(|cue| cue == name)?;
        u16::try_from(at).ok().map(CueId)
    }
}

/// The occasions whose rules fit a prompt, the best first.
fn occasions_of(prompt: &Prompt) -> &'static [Occasion] {
    match (&prompt.purpose, prompt.is_last) {
        (Purpose::Reply, true) => &[Occasion::Last, Occasion::Reply],
        (Purpose::Reply, false) => &[Occasion::Reply],
        (Purpose::Open, _) => &[Occasion::Open],
        (Purpose::Gossip(_), _) => &[Occasion::Gossip, Occasion::Open],
        (Purpose::Aside, _) => &[Occasion::Aside, Occasion::Reply],
    }
}

/// The cues matched in the line plus all built-in ones, in priority order.
fn with_built_in(analysis: &LineAnalysis) -> Vec<CueId> {
    let mut cues = analysis.cues.clone();
    for (number, (_, built_in)) in (0..).zip(BUILT_IN_CUES) {
        let at = match built_in {
            BuiltInCue::Grudge => 0,
            // Anger ranks after the grudge, and after a phrase in the last sentence if there is one.
            BuiltInCue::Angry => usize::from(analysis.has_final_phrase) + 1,
            _ => cues.len(),
        };
        cues.insert(at, CueId(number));
    }
    cues
}

fn is_alike(said: &str, line: &str) -> bool {
    let start = line.as_bytes().get(..ALIKE_BYTES);
    said == line || (start.is_some() && said.as_bytes().get(..ALIKE_BYTES) == start)
}

fn is_on(built_in: BuiltInCue, prompt: &Prompt, facts: &Facts<'_>) -> bool {
    let feeling = match prompt.purpose {
        Purpose::Reply | Purpose::Aside => {
            prompt.line_to_answer().map_or(0.0, |line| line.sentiment)
        }
        Purpose::Open | Purpose::Gossip(_) => 0.0,
    };
    match built_in {
        BuiltInCue::Grudge => {
            facts.has_grudge(-STRONG_FEELING)
                && prompt.dice.chance("dialect.grammar/grudge", GRUDGE_CHANCE)
        }
        BuiltInCue::Angry => feeling <= -STRONG_FEELING,
        BuiltInCue::Kind => feeling >= STRONG_FEELING,
        BuiltInCue::Question => heard_ends_with(prompt, '?'),
        BuiltInCue::Shout => heard_ends_with(prompt, '!'),
        BuiltInCue::Before => matches!(prompt.purpose, Purpose::Reply) && facts.before().is_some(),
    }
}

/// True if the line that was heard ends with `mark`, apart from closing quotes and brackets.
fn heard_ends_with(prompt: &Prompt, mark: char) -> bool {
    heard(prompt).is_some_and(|line| {
        line.trim_end_matches([' ', '"', '”', '\'', ')'])
            .ends_with(mark)
    })
}

#[async_trait]
impl Dialect for Grammar {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        self.line(prompt).map(Utterance::new).ok_or_else(|| {
            PortError::terminal("grammar", "no symbol fits: add 'origin' to its rules")
        })
    }

    fn consoles(&self, prompt: &Prompt) -> bool {
        self.consolation(prompt).is_some()
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        heard(prompt).is_some_and(|line| self.has_reply_to(line, prompt.speaker.slug.as_str()))
    }

    fn takes_turn(&self, prompt: &Prompt) -> bool {
        self.quarrel_entrance(prompt, occasions_of(prompt))
            .is_some()
    }
}
