//! The kinds of dialect that this program has, and the dialects of a world by name.

use crate::answers::{AnswerBook, AnsweringDialect};
use crate::gibberish::Gibberish;
use crate::grammar::{Grammar, InvalidGrammar};
use crate::scripted;
use crate::template::Phrasebook;
use crate::voice::{DialectWithFallback, FirstChoice};
use parlor_llm::dialect::LlmDialect;
use parlor_llm::{ModelSpec, Models};
use parlor_services::decision::DecisionModel;
use parlor_services::dialect::{Dialect, Phrasing};
use parlor_world::vocabulary::DialectEntry;
use parlor_world::{DialectKind, DialectSpec, World};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// The kinds of dialect that a world file may name, each with the function that validates its rules.
pub fn vocabulary() -> Vec<DialectEntry> {
    vec![
        DialectEntry {
            kind: DialectKind::Gibberish,
            check: check_gibberish,
        },
        DialectEntry {
            kind: DialectKind::Markov,
            check: |spec| problem(scripted::markov(spec)),
        },
        DialectEntry {
            kind: DialectKind::Grammar,
            check: check_grammar,
        },
        DialectEntry {
            kind: DialectKind::Template,
            check: |spec| problem(scripted::templates(spec)),
        },
        DialectEntry {
            kind: DialectKind::Replay,
            check: |spec| problem(scripted::check_replay(spec)),
        },
        DialectEntry {
            kind: DialectKind::Llm,
            check: check_llm,
        },
    ]
}

fn problem<T>(built: Result<T, String>) -> Vec<String> {
    built.err().into_iter().collect()
}

fn check_gibberish(spec: &DialectSpec) -> Vec<String> {
    let has_rules = spec.source.is_some() || spec.rules.is_some();
    let problem =
        "gibberish takes no rules: take 'file' and 'rules' out, or set kind = \"grammar\"";
    has_rules.then(|| problem.to_owned()).into_iter().collect()
}

fn check_grammar(spec: &DialectSpec) -> Vec<String> {
    match scripted::grammar(spec) {
        Ok(grammar) => grammar.problems(),
        Err(InvalidGrammar(faults)) => faults,
    }
}

fn check_llm(spec: &DialectSpec) -> Vec<String> {
    let has_rules = spec.source.is_some() || spec.rules.is_some();
    let problem = "a language model takes no rules: put them into a dialect of kind \"grammar\" and name that as 'fallback'";
    let no_rules = has_rules.then(|| problem.to_owned());
    let bad_model = spec
        .model
        .as_deref()
        .map(str::parse::<ModelSpec>)
        .and_then(Result::err)
        .map(|error| error.to_string());
    no_rules.into_iter().chain(bad_model).collect()
}

/// Why a world's dialects can't be built. None of these occurs for a world that passed the check.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BuildError {
    /// Its file or rules can't be used, or it names a model that it may not use.
    #[error("dialect '{name}': {cause}")]
    Unusable { name: String, cause: String },
    /// A character or a fallback names a dialect that the world lacks.
    #[error("{user} names the dialect '{name}', which the world lacks: add [dialects.{name}]")]
    UnknownDialect {
        /// The character or fallback that names the dialect.
        user: String,
        name: String,
    },
}

fn unusable(name: &str, cause: impl fmt::Display) -> BuildError {
    let name = name.to_owned();
    let cause = cause.to_string();
    BuildError::Unusable { name, cause }
}

/// The dialects of a world by name, ready to speak.
pub type BuiltDialects = foldhash::HashMap<String, Arc<dyn Dialect>>;

/// Builds the dialects of a world. Without `models`, the fallbacks of those of kind `llm` speak.
pub fn build(world: &World, models: Option<&Models>) -> Result<BuiltDialects, BuildError> {
    let book = AnswerBook::of(world).map(Arc::new);
    // The scripted dialects are built first, because the others name them as fallbacks. A model's entry is `None`.
    let mut scripts = BTreeMap::new();
    for (name, spec) in &world.dialects {
        let dialect = build_scripted(world, name, spec, book.clone())
            .map_err(|cause| unusable(name, cause))?;
        scripts.insert(name.as_str(), dialect);
    }
    let mut by_name = BuiltDialects::default();
    for (name, spec) in &world.dialects {
        let fallback = fallback_of(name, spec, &scripts)?;
        let (first, fallback) = match scripts.get(name.as_str()).cloned().flatten() {
            // A built-in dialect gives way to a language model if there is one, and becomes its fallback.
            Some(scripted) if spec.is_built_in && models.is_some() => (
                FirstChoice::Llm(build_llm(world, name, spec, models)?),
                Some(scripted),
            ),
            Some(scripted) => (FirstChoice::Scripted(scripted), fallback),
            None => (
                FirstChoice::Llm(build_llm(world, name, spec, models)?),
                fallback,
            ),
        };
        let dialect = DialectWithFallback::new(name.clone(), first, fallback);
        by_name.insert(name.clone(), Arc::new(dialect));
    }
    let mut cast = world.cast.iter();
    if let Some(character) = cast.find(|character| !by_name.contains_key(&character.dialect)) {
        return Err(BuildError::UnknownDialect {
            user: format!("the character '{}'", character.slug),
            name: character.dialect.clone(),
        });
    }
    Ok(by_name)
}

/// Makes another program's dialect ready to speak. Like a scripted one, it is not asked when a person is in pain.
pub fn adopt(name: &str, dialect: Arc<dyn Dialect>) -> Arc<dyn Dialect> {
    let first = FirstChoice::Scripted(dialect);
    Arc::new(DialectWithFallback::new(name.to_owned(), first, None))
}

/// Maximum number of names that a grammar looks for in each heard line. A larger cast is cut off.
const NAMES_MAX: usize = 1_000;
const DECISION_TOKENS_MAX: u32 = 400;

/// The decision model for the world's dialect `name`, backed by its language model. `None` if there is no model, in
/// which case the world's rules decide.
pub fn mind(
    world: &World,
    name: &str,
    models: Option<&Models>,
) -> Result<Option<Arc<dyn DecisionModel>>, BuildError> {
    let spec = world
        .dialects
        .get(name)
        .ok_or_else(|| BuildError::UnknownDialect {
            user: "a mind".to_owned(),
            name: name.to_owned(),
        })?;
    let decider = build_llm(world, name, spec, models)?.decider(DECISION_TOKENS_MAX);
    Ok(decider.map(|decider| Arc::new(decider) as Arc<dyn DecisionModel>))
}

/// Token limit for a whole conversation or a list of topics.
const PAGE_TOKENS_MAX: u32 = 3_000;

/// The models that can write a whole conversation at once: those behind the world's dialects of kind `llm`, keyed by
/// dialect name. Empty if there are none.
pub fn authors(
    world: &World,
    models: Option<&Models>,
) -> Result<BTreeMap<String, Arc<dyn DecisionModel>>, BuildError> {
    let mut authors: BTreeMap<String, Arc<dyn DecisionModel>> = BTreeMap::new();
    for (name, spec) in &world.dialects {
        if spec.kind == DialectKind::Llm
            && let Some(author) = build_llm(world, name, spec, models)?.decider(PAGE_TOKENS_MAX)
        {
            authors.insert(name.clone(), Arc::new(author));
        }
    }
    Ok(authors)
}

fn build_llm(
    world: &World,
    name: &str,
    spec: &DialectSpec,
    models: Option<&Models>,
) -> Result<Arc<LlmDialect>, BuildError> {
    LlmDialect::build(world, name, spec, models)
        .map(Arc::new)
        .map_err(|cause| unusable(name, cause))
}

/// `None` for a language model: it is never another dialect's fallback.
fn build_scripted(
    world: &World,
    name: &str,
    spec: &DialectSpec,
    book: Option<Arc<AnswerBook>>,
) -> Result<Option<Arc<dyn Dialect>>, String> {
    let mut cues = None;
    let dialect: Arc<dyn Dialect> = match spec.kind {
        DialectKind::Llm => return Ok(None),
        DialectKind::Gibberish => Arc::new(Gibberish),
        DialectKind::Markov => Arc::new(scripted::markov(spec)?),
        DialectKind::Replay => Arc::new(scripted::replay(spec)?),
        DialectKind::Template => {
            let feelings = world
                .topics
                .iter()
                .map(|topic| (topic.text.clone(), topic.sentiment));
            Arc::new(scripted::templates(spec)?.with_topics(feelings))
        }
        DialectKind::Grammar => {
            let grammar = scripted::grammar(spec).map_err(|error| error.to_string())?;
            if !world.is_closed() {
                warn_of_unknown_slugs(world, name, &grammar);
            }
            let cast = world.cast.iter().take(NAMES_MAX);
            let grammar =
                Arc::new(grammar.with_cast(cast.map(|character| character.name.clone()).collect()));
            cues = Some(grammar.clone());
            grammar
        }
    };
    Ok(Some(match book {
        Some(book) => Arc::new(AnsweringDialect::new(book, dialect, cues)),
        None => dialect,
    }))
}

/// Warns about lines for a character who is not in the cast. They are never said, so it is likely a typo.
fn warn_of_unknown_slugs(world: &World, name: &str, grammar: &Grammar) {
    for slug in grammar.slugs() {
        let is_place = world.places.iter().any(|place| place.slug.as_str() == slug);
        let mut cast = world.cast.iter();
        if !is_place && !cast.any(|character| character.slug.as_str() == slug) {
            tracing::warn!(world.name = %world.name, dialect.name = name, character.slug = slug,
                "the grammar has lines for a character that is not in the cast");
        }
    }
}

/// The named fallback. A language model without one gets gibberish, so it always has something to say.
fn fallback_of(
    name: &str,
    spec: &DialectSpec,
    scripts: &BTreeMap<&str, Option<Arc<dyn Dialect>>>,
) -> Result<Option<Arc<dyn Dialect>>, BuildError> {
    let last_resort =
        || (spec.kind == DialectKind::Llm).then(|| Arc::new(Gibberish) as Arc<dyn Dialect>);
    let Some(fallback) = &spec.fallback else {
        return Ok(last_resort());
    };
    let dialect = scripts
        .get(fallback.as_str())
        .ok_or_else(|| BuildError::UnknownDialect {
            user: format!("the fallback of dialect '{name}'"),
            name: fallback.clone(),
        })?;
    Ok(dialect.clone().or_else(last_resort))
}

/// What is likely a mistake in the world's dialects of kind `template`, one sentence each.
pub fn template_warnings(world: &World) -> Vec<String> {
    let mut warnings = Vec::new();
    for (name, spec) in &world.dialects {
        if spec.kind == DialectKind::Template
            && let Ok(templates) = scripted::templates(spec)
        {
            let found = templates.warnings(world).into_iter();
            warnings.extend(found.map(|warning| format!("dialect '{name}': {warning}")));
        }
    }
    warnings
}

/// The world's dialects that can phrase lines whose content is already decided: those of kind `template`, and those
/// that fall back to one.
pub fn phrasing(world: &World) -> Result<BTreeMap<String, Arc<dyn Phrasing>>, BuildError> {
    let mut books: BTreeMap<String, Arc<dyn Phrasing>> = BTreeMap::new();
    for (name, spec) in &world.dialects {
        if spec.kind == DialectKind::Template {
            let templates = scripted::templates(spec).map_err(|cause| unusable(name, cause))?;
            books.insert(name.clone(), Arc::new(Phrasebook::new(&templates)));
        }
    }
    for (name, spec) in &world.dialects {
        let fallback = spec.fallback.as_ref().and_then(|name| books.get(name));
        if let Some(book) = fallback.cloned() {
            books.entry(name.clone()).or_insert(book);
        }
    }
    Ok(books)
}
