//! Reads a world file and reports every problem in it, each with its location.

mod answers;
mod cards;
mod cast;
mod context;
mod crisis;
mod dialects;
mod document;
mod faces;
mod findings;
mod located_file;
mod meaning;
mod places;
mod plot;
mod routes;
mod schema;
mod shape;
mod slugs;
mod words;

use crate::world::file::WorldFile;
use crate::world::{DialectKind, DialectSpec, World};
pub use cards::CardReaders;
use context::CheckContext;
pub use context::with_slashes;
pub use document::BACKSLASH_HELP;
use document::Document;
use findings::Findings;
pub use located_file::{LocatedFile, schema_of};
pub use schema::schema;
use shape::Extent;
use std::cell::{Cell, RefCell};
use std::fmt;

/// The parts of the file format that other crates define: the engine's mechanics, the kinds of
/// dialect that this program has, and the readers of cards. The binary puts them together.
#[derive(Debug, Clone, Default)]
pub struct Vocabulary {
    /// Tables allowed under `[mechanics]`.
    pub mechanics: Vec<MechanicEntry>,
    /// Values allowed for `[dialects.*] kind`.
    pub dialects: Vec<DialectEntry>,
    /// The readers of the files that `card` and `lorebooks` name.
    pub cards: CardReaders,
}

/// The kind of dialect that a setting requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Needs {
    Any,
    /// Anything but a language model: it must answer immediately.
    Script,
    /// A language model: it is asked for more than words.
    Model,
}

/// A mechanic, as far as the file format is concerned.
#[derive(Debug, Clone, Copy)]
pub struct MechanicEntry {
    /// The table's name under `[mechanics]`.
    pub name: &'static str,
    /// JSON Schema of its settings.
    pub schema: fn() -> serde_json::Value,
    /// Characters (slugs) that its settings name, each with its key: they must be in the cast.
    pub characters: fn(&serde_json::Value) -> Vec<(&'static str, String)>,
    /// Dialects that its settings name, each with its key and what it must be.
    pub dialects: fn(&serde_json::Value) -> Vec<(&'static str, String, Needs)>,
    /// The mistakes in its settings that only the whole world shows. It is asked if the file has no others.
    pub problems: fn(&World) -> Vec<SettingsProblem>,
    /// True if it needs places, and a home for every character.
    pub needs_places: bool,
    /// True if it creates its own cast, so that the file need not have one.
    pub brings_cast: bool,
    /// True if what it creates belongs to a person, so the world must require signing in.
    pub needs_sessions: bool,
}

/// A mistake in a mechanic's settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SettingsProblem {
    /// Where it is: a JSON pointer into the mechanic's table.
    pub pointer: String,
    pub message: String,
    /// How to fix it.
    pub help: String,
}

/// A kind of dialect, as far as the file format is concerned.
#[derive(Debug, Clone, Copy)]
pub struct DialectEntry {
    pub kind: DialectKind,
    /// Returns the problems of a dialect's file or rules, one sentence each.
    pub check: fn(&DialectSpec) -> Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct FileProblem {
    /// The file, as the caller named it.
    pub file: String,
    /// The line number, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    pub message: String,
    /// How to fix it.
    pub help: Option<String>,
}

impl fmt::Display for FileProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}: ", self.file, self.line, self.column)?;
        f.write_str(&self.message)?;
        if let Some(help) = &self.help {
            write!(f, " ({help})")?;
        }
        Ok(())
    }
}

/// Everything that is wrong with a world file, in the file's order; never empty.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
pub struct FileProblems(pub Vec<FileProblem>);

/// Reads a world from the text of its file. `file` is its name for messages; `read` returns the bytes of a
/// referenced file, given its path relative to the world file (paths that leave that directory are rejected first).
///
/// # Errors
/// [`FileProblems`] with every problem that can be found, not just the first.
pub fn load(
    source: &str,
    file: &str,
    vocabulary: &Vocabulary,
    read: &dyn Fn(&str) -> Result<Vec<u8>, String>,
) -> Result<World, FileProblems> {
    let problems = |findings: Findings| FileProblems(findings.into_problems(source, file));

    // Syntax, then shape, then meaning: each stage continues with what the previous one left intact.
    let mut findings = Findings::default();
    let Some(document) = Document::parse(source, &mut findings) else {
        return Err(problems(findings));
    };

    let syntax_errors = findings.len();
    let mut json = document.to_json(&mut findings);
    let dialects = dialects::names(&json);
    let extent = Extent::after(syntax_errors);
    let schema = schema::for_file(vocabulary, &json);
    shape::check(&document, &mut json, &schema, extent, &mut findings);
    if extent == Extent::Fragment {
        // What a name refers to may be in the part that could not be read.
        findings.drop_echoes(source, syntax_errors);
        return Err(problems(findings));
    }

    let context = CheckContext {
        document: &document,
        vocabulary,
        read,
        dialects,
        card_bytes: Cell::new(0),
        findings: RefCell::new(findings),
    };
    let world = match serde_json::from_value::<WorldFile>(json) {
        Ok(tables) => context.world(tables),
        Err(error) => {
            context.report("", format!("the file can't be read: {error}"));
            None
        }
    };

    let findings = context.findings.into_inner();
    match world {
        Some(world) if findings.is_empty() => Ok(world),
        _ => Err(problems(findings)),
    }
}
