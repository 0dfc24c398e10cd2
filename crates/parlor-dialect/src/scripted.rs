//! Builds the scripted dialects that come from a file or from rules. An error is one sentence.

use crate::grammar::{Grammar, InvalidGrammar};
use crate::markov::Markov;
use crate::replay::{Replay, ReplayLines};
use crate::template::Templates;
use parlor_world::DialectSpec;

pub(crate) fn grammar(spec: &DialectSpec) -> Result<Grammar, InvalidGrammar> {
    let fault = match (spec.text(), &spec.rules) {
        (Some(Ok(text)), None) => return Grammar::parse(&text),
        (None, Some(rules)) => return Grammar::from_rules(rules),
        (Some(Err(fault)), None) => fault,
        (Some(_), Some(_)) => "a grammar has either 'file' or 'rules', not both".to_owned(),
        (None, None) => "a grammar needs 'file', or 'rules' in the world file".to_owned(),
    };
    Err(InvalidGrammar(vec![fault]))
}

pub(crate) fn markov(spec: &DialectSpec) -> Result<Markov, String> {
    let bytes = file_of(spec, "a markov model", "parlor dialect train")?;
    Markov::read(bytes).map_err(|error| error.to_string())
}

pub(crate) fn replay(spec: &DialectSpec) -> Result<Replay, String> {
    Replay::new(lines(spec)?, spec.speaker.as_deref()).map_err(|error| error.to_string())
}

/// Fails as [`replay`] would, but skips building the index, which is slow.
pub(crate) fn check_replay(spec: &DialectSpec) -> Result<(), String> {
    let lines = lines(spec)?;
    if let Some(who) = &spec.speaker {
        lines.find(who).map_err(|error| error.to_string())?;
    }
    Ok(())
}

fn lines(spec: &DialectSpec) -> Result<ReplayLines, String> {
    let bytes = file_of(spec, "a chat export", "parlor dialect import")?;
    ReplayLines::read(bytes).map_err(|error| error.to_string())
}

/// The content of the dialect's file. The error says what the file should hold, and which `command` makes one.
fn file_of<'a>(
    spec: &'a DialectSpec,
    content_description: &str,
    command: &str,
) -> Result<&'a [u8], String> {
    match (&spec.source, &spec.rules) {
        (Some(bytes), None) => Ok(bytes),
        _ => Err(format!(
            "it needs 'file' with {content_description}, as made by '{command}', and no 'rules'"
        )),
    }
}

/// A dialect of kind `template`, without the topics of its world.
pub(crate) fn templates(spec: &DialectSpec) -> Result<Templates, String> {
    let templates = match (spec.text(), &spec.rules) {
        (Some(text), None) => Templates::parse(&text?),
        (None, Some(rules)) => Templates::from_rules(rules),
        (Some(_), Some(_)) => return Err("it has either 'file' or 'rules', not both".to_owned()),
        (None, None) => {
            return Err("templates need 'file', or 'rules' in the world file".to_owned());
        }
    };
    templates.map_err(|error| error.to_string())
}
