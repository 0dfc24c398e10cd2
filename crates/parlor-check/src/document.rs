//! A world file parsed into a tree that records each node's source position.

use super::findings::Findings;
use parlor_model::text::spelling::shorten;
use serde_json::{Map, Number, Value};
use toml::Spanned;
use toml::de::{DeInteger, DeTable, DeValue};
use toml_parser::decoder::Encoding;
use toml_parser::lexer::Token;
use toml_parser::parser::{Event, EventKind, EventReceiver, parse_document};
use toml_parser::{ErrorSink, ParseError, Source, Span};

/// The maximum size of a world file, in bytes. It is enough for the largest cast.
pub(super) const SOURCE_BYTES_MAX: usize = 32 << 20;
/// The maximum nesting depth of tables and lists.
pub(super) const DEPTH_MAX: usize = 64;
/// With more syntax errors than this, checking stops.
const SYNTAX_ERRORS_MAX: usize = 200;
/// The remedy for a Windows path in double quotes.
pub const BACKSLASH_HELP: &str = "in double quotes a backslash begins an escape: put a Windows path in single quotes, or write / for \\";

pub(super) struct Document<'s> {
    root: Spanned<DeValue<'s>>,
}

/// The byte offsets of a key and its value.
#[derive(Clone, Copy, Default)]
struct ByteSpan {
    key: usize,
    value: usize,
}

impl<'s> Document<'s> {
    /// Parses as much as possible. `None` if the file is too large, too deep or too broken to check further; the
    /// findings say which.
    pub(super) fn parse(source: &'s str, findings: &mut Findings) -> Option<Self> {
        if source.len() > SOURCE_BYTES_MAX {
            let bytes = source.len();
            let mib = SOURCE_BYTES_MAX >> 20;
            let message = format!("the file has {bytes} bytes, but at most {mib} MiB are allowed");
            let help = "move long texts into separate files and refer to them";
            findings.add_with_help(0, message, help);
            return None;
        }
        if !is_parseable(source, findings) {
            return None;
        }

        let (table, errors) = DeTable::parse_recoverable(source);
        for error in errors {
            let span = error.span().unwrap_or(0..0);
            findings.add(span.start, || {
                describe_syntax_error(error.message(), source.get(span))
            });
        }
        Some(Self {
            root: Spanned::new(0..0, DeValue::Table(table.into_inner())),
        })
    }

    /// The offset of the value that a JSON pointer names, or of the innermost table around it.
    pub(super) fn value_at(&self, pointer: &str) -> usize {
        self.locate(pointer).value
    }

    /// The offset of a JSON pointer's last key; for a list entry, the offset of the entry.
    pub(super) fn key_at(&self, pointer: &str) -> usize {
        self.locate(pointer).key
    }

    fn locate(&self, pointer: &str) -> ByteSpan {
        let mut node = &self.root;
        let mut span = ByteSpan::default();
        for segment in pointer.split('/').skip(1).map(unescape) {
            let next = match node.get_ref() {
                DeValue::Table(table) => table
                    .get_key_value(segment.as_str())
                    .map(|(key, value)| (key.span().start, value)),
                DeValue::Array(list) => segment
                    .parse()
                    .ok()
                    .and_then(|index: usize| list.get(index))
                    .map(|value| (value.span().start, value)),
                _ => None,
            };
            let Some((key, value)) = next else { break };
            span = ByteSpan {
                key,
                value: value.span().start,
            };
            node = value;
        }
        span
    }

    /// Converts the document to JSON. Dates become strings; values that JSON can't hold are reported and left out.
    pub(super) fn to_json(&self, findings: &mut Findings) -> Value {
        json_value(&self.root, findings).unwrap_or_default()
    }
}

pub(super) fn unescape(segment: &str) -> String {
    segment.replace("~1", "/").replace("~0", "~")
}

fn json_value(value: &Spanned<DeValue<'_>>, findings: &mut Findings) -> Option<Value> {
    let number = match value.get_ref() {
        DeValue::String(text) => return Some(Value::String(text.as_ref().to_owned())),
        DeValue::Boolean(truth) => return Some(Value::Bool(*truth)),
        DeValue::Datetime(time) => return Some(Value::String(time.to_string())),
        DeValue::Array(list) => {
            // An entry that JSON can't hold keeps its index.
            let entries = list
                .iter()
                .map(|entry| json_value(entry, findings).unwrap_or_default());
            return Some(Value::Array(entries.collect()));
        }
        DeValue::Table(table) => return Some(Value::Object(json_object(table, findings))),
        DeValue::Integer(integer) => parse_integer(integer),
        DeValue::Float(float) => float.as_str().parse().ok().and_then(normalize_float),
    };
    if number.is_none() {
        findings.add(value.span().start, || {
            "this number is not finite, or too large for 64 bits".to_owned()
        });
    }
    number.map(Value::Number)
}

fn json_object(table: &DeTable<'_>, findings: &mut Findings) -> Map<String, Value> {
    table
        .iter()
        .filter_map(|(key, value)| {
            Some((
                key.get_ref().as_ref().to_owned(),
                json_value(value, findings)?,
            ))
        })
        .collect()
}

fn parse_integer(integer: &DeInteger<'_>) -> Option<Number> {
    let digits = integer.as_str();
    let radix = integer.radix();
    i64::from_str_radix(digits, radix)
        .map(Number::from)
        .or_else(|_| u64::from_str_radix(digits, radix).map(Number::from))
        .ok()
}

/// `10.0` becomes `10`: JSON Schema treats it as an integer, so the code that reads the setting must too.
fn normalize_float(float: f64) -> Option<Number> {
    // Up to 2^53, an `f64` holds every integer exactly.
    const EXACT_MAX: f64 = 9_007_199_254_740_992.0;
    if float.fract() == 0.0 && float.abs() <= EXACT_MAX {
        return Some(Number::from(float as i64));
    }
    Number::from_f64(float)
}

/// Rewords a syntax error to be helpful, and returns its message and its help. `source_text` is the text at the error.
fn describe_syntax_error(message: &str, source_text: Option<&str>) -> (String, Option<String>) {
    let text = source_text
        .filter(|text| !text.trim().is_empty())
        .map(shorten);
    match (message, text) {
        ("duplicate key", Some(key)) => (
            format!("'{key}' is there twice"),
            Some("keep one of them".to_owned()),
        ),
        (message, Some(text))
            if message.starts_with("invalid boolean") || message.contains("must be quoted") =>
        {
            let help = match text.to_lowercase().as_str() {
                truth @ ("true" | "false") => format!("write {truth}, in lower case"),
                _ => format!("put a text in quotes: \"{text}\""),
            };
            (format!("'{text}' is not a valid value"), Some(help))
        }
        (message, _) if message.contains("escaped value") || message.contains("unicode value") => (
            format!("not TOML: {message}"),
            Some(BACKSLASH_HELP.to_owned()),
        ),
        (message, Some(text)) => (format!("not TOML: {message}, at '{text}'"), None),
        (message, None) => (format!("not TOML: {message}"), None),
    }
}

/// Scans the file without building a tree; false if it is too deeply nested or hopelessly broken. Later stages can
/// then recurse safely.
fn is_parseable(source: &str, findings: &mut Findings) -> bool {
    let tokens = Source::new(source).lex().into_vec();
    let mut gauge = DepthGauge::default();
    let mut errors = FirstErrors::default();
    parse_document(&tokens, &mut gauge, &mut errors);
    if let Some(at) = gauge.too_deep {
        let message = format!("tables and lists are nested more than {DEPTH_MAX} deep here");
        findings.add_with_help(at, message, "such a file needs no more than four levels");
        return false;
    }

    check_contents(source, &tokens, &mut errors);
    // A few errors are left to the real parser, which reports them and recovers.
    if !errors.has_more {
        return true;
    }
    for error in errors.list {
        let span = error
            .unexpected()
            .map_or(0..0, |span| span.start()..span.end());
        findings.add(span.start, || {
            describe_syntax_error(error.description(), source.get(span))
        });
    }
    false
}

/// Reports the mistakes inside keys, values and comments. A single string can have one in every byte.
fn check_contents(source: &str, tokens: &[Token], errors: &mut FirstErrors) {
    let source = Source::new(source);
    let mut decode = |event: Event| match (event.kind(), source.get(event)) {
        (EventKind::SimpleKey, Some(raw)) => raw.decode_key(&mut (), errors),
        // Only the errors matter here, and not which kind of scalar it is.
        (EventKind::Scalar, Some(raw)) => _ = raw.decode_scalar(&mut (), errors),
        (EventKind::Comment, Some(raw)) => raw.decode_comment(errors),
        (EventKind::Newline, Some(raw)) => raw.decode_newline(errors),
        _ => {}
    };
    parse_document(tokens, &mut decode, &mut ());
}

/// Keeps the first errors.
#[derive(Default)]
struct FirstErrors {
    list: Vec<ParseError>,
    has_more: bool,
}

impl ErrorSink for FirstErrors {
    fn report_error(&mut self, error: ParseError) {
        if self.list.len() < SYNTAX_ERRORS_MAX {
            self.list.push(error);
        } else {
            self.has_more = true;
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Bracket {
    List,
    Table,
}

/// Follows the parser and counts nesting levels: the dotted keys of a header, of a key, and brackets. A bracket
/// counts as open until its matching bracket arrives, so the count is never below the depth of the tree built from
/// these events, even in a broken file.
#[derive(Default)]
struct DepthGauge {
    /// Levels of the latest table header.
    header: usize,
    /// Dots of the key that is being read.
    dots: usize,
    /// True if the next key follows a dot.
    after_dot: bool,
    /// Open brackets, each with the levels that it adds.
    open: Vec<(Bracket, usize)>,
    /// Sum of those levels.
    inside: usize,
    /// The byte offset at which the nesting first became too deep.
    too_deep: Option<usize>,
}

impl DepthGauge {
    /// Records if the nesting is too deep here; returns false once it has been too deep anywhere.
    fn check(&mut self, span: Span) -> bool {
        if self.too_deep.is_none() && self.header + self.inside + self.dots > DEPTH_MAX {
            self.too_deep = Some(span.start());
        }
        self.too_deep.is_none()
    }

    /// Records an opening bracket. Returns false if the parser must not descend into it.
    fn open(&mut self, bracket: Bracket, span: Span) -> bool {
        let levels = self.dots + 1;
        self.dots = 0;
        if self.too_deep.is_some() {
            return false;
        }
        self.open.push((bracket, levels));
        self.inside += levels;
        self.check(span)
    }

    fn close(&mut self, bracket: Bracket) {
        if let Some((_, levels)) = self.open.pop_if(|(opened, _)| *opened == bracket) {
            self.inside -= levels;
        }
        self.dots = 0;
    }

    fn start_header(&mut self) {
        self.header = 0;
        self.dots = 0;
    }

    fn end_header(&mut self, span: Span) {
        self.header = self.dots + 1;
        self.dots = 0;
        self.check(span);
    }
}

impl EventReceiver for DepthGauge {
    fn std_table_open(&mut self, _: Span, _: &mut dyn ErrorSink) {
        self.start_header();
    }
    fn array_table_open(&mut self, _: Span, _: &mut dyn ErrorSink) {
        self.start_header();
    }
    fn std_table_close(&mut self, span: Span, _: &mut dyn ErrorSink) {
        self.end_header(span);
    }
    fn array_table_close(&mut self, span: Span, _: &mut dyn ErrorSink) {
        self.end_header(span);
    }
    fn inline_table_open(&mut self, span: Span, _: &mut dyn ErrorSink) -> bool {
        self.open(Bracket::Table, span)
    }
    fn array_open(&mut self, span: Span, _: &mut dyn ErrorSink) -> bool {
        self.open(Bracket::List, span)
    }
    fn inline_table_close(&mut self, _: Span, _: &mut dyn ErrorSink) {
        self.close(Bracket::Table);
    }
    fn array_close(&mut self, _: Span, _: &mut dyn ErrorSink) {
        self.close(Bracket::List);
    }
    fn simple_key(&mut self, _: Span, _: Option<Encoding>, _: &mut dyn ErrorSink) {
        if !self.after_dot {
            self.dots = 0;
        }
        self.after_dot = false;
    }
    fn key_sep(&mut self, span: Span, _: &mut dyn ErrorSink) {
        self.dots += 1;
        self.after_dot = true;
        self.check(span);
    }
}
