//! Finds and loads world files: those that come with the program, and people's own.
//!
//! The modules change a file's text ([`text_changes`], [`references`]), limit what it may name ([`confinement`]), compare
//! it with its earlier versions ([`identity`]), and pack it with its files ([`bundle`], [`packing`]).

pub mod bundle;
pub mod bundled;
pub mod confinement;
pub mod conversion;
pub mod footprint;
pub mod identity;
pub mod located;
mod macro_names;
pub mod own;
pub mod packing;
pub mod references;
pub mod review;
pub mod starters;
mod switches;
pub mod text_changes;
pub mod topics;
pub mod watched;
pub mod whereabouts;

use crate::bundled::BUNDLED;
use crate::topics::feed;
use anyhow::{Context, bail};
use parlor_console::output::unreadable;
use parlor_model::files::encoding;
use parlor_model::files::file_problem::{FileProblem, FileProblems};
use parlor_model::text::spelling::suggest;
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;
use review::PlotReview;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The largest world file that is read at all. The check has a lower limit, with a better message.
const FILE_BYTES_MAX: u64 = 64 << 20;

/// What the world file may name: the mechanics of the engine, the dialects of this program, and cards.
pub fn vocabulary() -> Vocabulary {
    Vocabulary {
        mechanics: parlor_engine::mechanics::vocabulary(),
        dialects: parlor_dialect::registry::vocabulary(),
        cards: parlor_import::card::READERS,
    }
}

/// Where a world's file is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WorldLocation {
    /// The world of this name that comes with the program.
    Bundled(String),
    File(PathBuf),
}

impl WorldLocation {
    /// The location that a name on the command line stands for: a file if there is one, and otherwise the bundled world
    /// with this name or title. A title is not used if somebody seems to mean a file and has left out its extension.
    pub fn of(name: &str) -> Self {
        if Path::new(name).is_file() {
            return Self::File(name.into());
        }
        let may_be_title =
            !bundled_names().contains(&name) && !Path::new(&format!("{name}.toml")).is_file();
        let name_of_title = if may_be_title {
            bundled::with_title(name)
        } else {
            None
        };
        Self::Bundled(name_of_title.unwrap_or(name).to_owned())
    }

    pub fn path(&self) -> Option<&Path> {
        match self {
            Self::Bundled(_) => None,
            Self::File(path) => Some(path),
        }
    }

    fn source(&self) -> anyhow::Result<WorldSource> {
        match self {
            Self::Bundled(name) => find_bundled(name),
            Self::File(path) => Ok(WorldSource::at(path, read_text(path)?)),
        }
    }
}

/// A world file, read but not yet checked.
struct WorldSource {
    /// The file's name, for messages.
    name: String,
    text: String,
    /// Where the files that it names are; `None` for a bundled one.
    dir: Option<PathBuf>,
}

impl WorldSource {
    /// The source of a file at `path` that has this text.
    fn at(path: &Path, text: String) -> Self {
        Self {
            name: path.display().to_string(),
            text,
            dir: Some(directory_of(path)),
        }
    }
}

/// The directory in which a world file finds the files that it names.
pub fn directory_of(path: &Path) -> PathBuf {
    path.parent()
        .filter(|dir| !dir.as_os_str().is_empty())
        .map_or_else(|| PathBuf::from("."), Path::to_path_buf)
}

/// Reads and checks a world, given a path or the name of a bundled world.
///
/// # Errors
/// Fails if there is no such world, or with all of its problems ([`FileProblems`]).
pub fn load(name: &str) -> anyhow::Result<Arc<World>> {
    let source = find(name)?;
    Ok(Arc::new(parse(&source)?))
}

/// Reads a bundled world, even if a file with its name exists.
pub fn load_bundled(name: &str) -> anyhow::Result<Arc<World>> {
    Ok(Arc::new(parse(&find_bundled(name)?)?))
}

/// The name of the built-in home of people's own characters.
pub const BUILT_IN_HOME: &str = "own-characters";

/// Reads the built-in home of people's own characters. It has no cast.
pub fn load_built_in_home() -> anyhow::Result<World> {
    let name = format!("{BUILT_IN_HOME}.toml.template");
    let text = bundled::text(&name).context("the program lacks its built-in world")?;
    // The check requires a character, so a dummy is added for it and then removed again.
    let text = format!("{text}\n[[characters]]\nname = \"Nobody\"\n");
    Ok(parse(&WorldSource {
        name,
        text,
        dir: None,
    })?
    .without_cast())
}

/// A world with the files that it is made of.
pub struct WithFiles {
    pub world: Arc<World>,
    /// The world file's name, for messages.
    pub file: String,
    pub text: String,
    /// The files that it names.
    pub files: BTreeMap<String, Vec<u8>>,
}

/// Reads and checks a world, and keeps the files that it was built from.
pub fn load_with_files(name: &str) -> anyhow::Result<WithFiles> {
    load_with_files_at(&WorldLocation::of(name))
}

/// As [`load_with_files`], for a world whose location is known.
pub fn load_with_files_at(location: &WorldLocation) -> anyhow::Result<WithFiles> {
    let source = location.source()?;
    let files = RefCell::new(BTreeMap::new());
    let read_and_keep = |file: &str| {
        let bytes = read_file(&source, file)?;
        files.borrow_mut().insert(file.to_owned(), bytes.clone());
        Ok(bytes)
    };

    let mut world = parlor_check::load(&source.text, &source.name, &vocabulary(), &read_and_keep)?;
    let mut files = files.into_inner();
    files.extend(find_topics(&source, &mut world)?);
    Ok(WithFiles {
        world: Arc::new(world),
        file: source.name,
        text: source.text,
        files,
    })
}

/// Checks a world whose files are in memory. Also returns the names of the files that it refers to.
///
/// # Errors
/// Fails with all of its problems ([`FileProblems`]).
pub fn load_from(
    name: &str,
    text: &str,
    files: &BTreeMap<String, Vec<u8>>,
) -> anyhow::Result<(Arc<World>, BTreeSet<String>)> {
    let named_files = RefCell::new(BTreeSet::new());
    let read_and_note = |file: &str| {
        named_files.borrow_mut().insert(file.to_owned());
        files
            .get(file)
            .cloned()
            .ok_or_else(|| "there is no such file".to_owned())
    };

    let world = parlor_check::load(text, name, &vocabulary(), &read_and_note)?;
    let topics = topics::file_of(&world).filter(|file| files.contains_key(file));
    named_files.borrow_mut().extend(topics);
    Ok((Arc::new(world), named_files.into_inner()))
}

/// A world with a review of its plot, or everything that is wrong with it.
///
/// # Errors
/// There is no such file.
pub fn reviewed(name: &str) -> anyhow::Result<Result<(World, PlotReview), FileProblems>> {
    let source = find(name)?;
    Ok(parse(&source).map(|world| {
        let review = PlotReview::of(&world, &source.text, &source.name);
        (world, review)
    }))
}

/// Loads several worlds.
///
/// # Errors
/// As [`load`]; two worlds of the same name.
pub fn load_all(names: &[String]) -> anyhow::Result<Vec<Arc<World>>> {
    Ok(watched::read_all(names)?
        .into_iter()
        .map(|reading| reading.world)
        .collect())
}

/// The slugs of a world's first characters, for the error message about an unknown character.
pub fn cast_list(world: &World) -> String {
    world
        .cast
        .iter()
        .map(|character| character.slug.as_str())
        .take(20)
        .collect::<Vec<_>>()
        .join(", ")
}

pub fn bundled_names() -> Vec<&'static str> {
    BUNDLED
        .files()
        .filter_map(|file| file.path().to_str()?.strip_suffix(".toml"))
        .collect()
}

fn find(name: &str) -> anyhow::Result<WorldSource> {
    WorldLocation::of(name).source()
}

fn find_bundled(name: &str) -> anyhow::Result<WorldSource> {
    if let Some(text) = bundled::text(&format!("{name}.toml")) {
        return Ok(WorldSource {
            name: format!("{name}.toml"),
            text: text.to_owned(),
            dir: None,
        });
    }
    let help = suggest(name, "there are", bundled_names()).unwrap_or_default();
    bail!("there is no world '{name}' ({help}): give the path of a world file")
}

fn parse(source: &WorldSource) -> Result<World, FileProblems> {
    parse_with(source, &|file| read_file(source, file))
}

/// Checks a world, and reads the files that it names with `read`.
fn parse_with(
    source: &WorldSource,
    read: &dyn Fn(&str) -> Result<Vec<u8>, String>,
) -> Result<World, FileProblems> {
    let mut world = parlor_check::load(&source.text, &source.name, &vocabulary(), read)?;
    find_topics(source, &mut world)?;
    Ok(world)
}

/// Finds and checks a world's topics file. Returns its name and contents if it is one of the world's own files.
///
/// A relative path is looked for beside the world file, and then among the bundled files. A file with an absolute path
/// belongs to the server, and so does a bundled one, unless the world is bundled too.
fn find_topics(
    source: &WorldSource,
    world: &mut World,
) -> Result<Option<(String, Vec<u8>)>, FileProblems> {
    let Some(file) = topics::file_of(world) else {
        return Ok(None);
    };

    let problem = |message: String| FileProblems(vec![problem_of_topics(source, &file, message)]);
    let beside_world_file = source
        .dir
        .as_ref()
        .map(|dir| (dir, read_inside(dir, &file)));
    let (bytes, belongs_to_world) = match beside_world_file {
        Some((dir, Ok(bytes))) => {
            // The server reads the file again from time to time, so the world gets its full path.
            if let Some(pool) = world.mechanics.get_mut(topics::POOL) {
                pool["source"] = dir.join(&file).to_string_lossy().into();
            }
            (bytes, !Path::new(&file).is_absolute())
        }
        _ if Path::new(&file).is_absolute() => {
            let bytes =
                read_bytes(Path::new(&file)).map_err(|error| problem(format!("{error:#}")))?;
            (bytes, false)
        }
        _ => match bundled::text(&file) {
            Some(text) => (text.as_bytes().to_vec(), source.dir.is_none()),
            None => {
                return Err(problem(format!(
                    "there is no file '{file}' beside this one"
                )));
            }
        },
    };

    feed::topics_of(&bytes, None).map_err(|error| {
        problem(format!(
            "'{file}' has no topics that can be read: {error:#}"
        ))
    })?;
    Ok(belongs_to_world.then_some((file, bytes)))
}

/// A problem with the source of topics, located at its line in the world file.
fn problem_of_topics(source: &WorldSource, file: &str, message: String) -> FileProblem {
    let (number, column) = (1..)
        .zip(source.text.lines())
        .find(|(_, line)| line.trim_start().starts_with("source") && line.contains(file))
        .map_or((1, 1), |(number, line)| {
            // The value begins with the quotation mark before the file's name.
            let before = line.find(file).map_or(0, |start| start.saturating_sub(1));
            (number, 1 + line[..before].chars().count())
        });

    FileProblem {
        file: source.name.clone(),
        line: number,
        column,
        message,
        help: None,
    }
}

/// Reads a file that a world names, from the world's directory or from the bundled files.
fn read_file(source: &WorldSource, file: &str) -> Result<Vec<u8>, String> {
    match &source.dir {
        Some(dir) => read_inside(dir, file),
        None => BUNDLED
            .get_file(file)
            .map(|file| file.contents().to_vec())
            .ok_or_else(|| "there is no such file".to_owned()),
    }
}

/// Reads a file below `dir`. Links that lead out of it are refused.
pub fn read_inside(dir: &Path, file: &str) -> Result<Vec<u8>, String> {
    parlor_os::files::check_name(Path::new(file)).map_err(|e| e.to_string())?;
    let path = dir.join(file).canonicalize().map_err(|e| e.to_string())?;
    let dir = dir.canonicalize().map_err(|e| e.to_string())?;
    if !path.starts_with(dir) {
        return Err("it leads out of the directory of the file that names it".to_owned());
    }
    read_bytes(&path).map_err(|e| format!("{e:#}"))
}

/// Reads a text file.
pub fn read_text(path: &Path) -> anyhow::Result<String> {
    let bytes = read_bytes(path)?;
    let decoded = encoding::decode(&bytes).with_context(|| format!("'{}'", path.display()))?;
    Ok(decoded.into_owned())
}

pub fn read_bytes(path: &Path) -> anyhow::Result<Vec<u8>> {
    read_at_most(path, FILE_BYTES_MAX)
}

/// Reads a file's bytes, and refuses a file with more than `max` of them.
pub fn read_at_most(path: &Path, max: u64) -> anyhow::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    parlor_os::files::check_name(path)
        .and_then(|()| File::open(path))
        // One more byte than allowed shows that the file is too large, without reading all of it.
        .and_then(|file| file.take(max + 1).read_to_end(&mut bytes))
        .with_context(|| unreadable(path))?;
    if bytes.len() as u64 > max {
        bail!(
            "'{}' is too large: at most {} MiB are read",
            path.display(),
            max >> 20
        );
    }
    Ok(bytes)
}
