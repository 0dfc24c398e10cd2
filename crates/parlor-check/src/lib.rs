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

use context::CheckContext;
pub use context::with_slashes;
pub use document::BACKSLASH_HELP;
use document::Document;
use findings::Findings;
pub use located_file::{LocatedFile, schema_of};
use parlor_model::files::file_problem::FileProblems;
use parlor_world::World;
use parlor_world::file::WorldFile;
use parlor_world::vocabulary::Vocabulary;
pub use schema::schema;
use shape::Extent;
use std::cell::{Cell, RefCell};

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
    // Syntax, then shape, then meaning: each stage continues with what the previous one left intact.
    let mut findings = Findings::default();
    let Some(document) = Document::parse(source, &mut findings) else {
        return Err(FileProblems(findings.into_problems(source, file)));
    };

    let syntax_errors = findings.len();
    let mut json = document.to_json(&mut findings);
    let dialects = dialects::names(&json);
    let is_access_written = json.pointer("/world/access").is_some();
    let extent = Extent::after(syntax_errors);
    let schema = schema::for_file(vocabulary, &json);
    shape::check(&document, &mut json, &schema, extent, &mut findings);
    if extent == Extent::Fragment {
        // What a name refers to may be in the part that could not be read.
        findings.drop_echoes(source, syntax_errors);
        return Err(FileProblems(findings.into_problems(source, file)));
    }

    let context = CheckContext {
        document: &document,
        vocabulary,
        read,
        dialects,
        is_access_written,
        card_bytes: Cell::new(0),
        findings: RefCell::new(findings),
    };
    let world = match serde_json::from_value::<WorldFile>(json) {
        Ok(tables) => context.build_world(tables),
        Err(error) => {
            context.report("", format!("the file can't be read: {error}"));
            None
        }
    };

    let findings = context.findings.into_inner();
    match world {
        Some(world) if findings.is_empty() => Ok(world),
        _ => Err(FileProblems(findings.into_problems(source, file))),
    }
}
