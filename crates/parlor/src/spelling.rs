//! Lets every command accept the same ways of naming a world and a server.
//!
//! Some commands take the world as an argument and some as `--world`, and likewise the server. If a command line is
//! rejected, the other form is tried; a valid command line is never changed.

use crate::cli::Cli;
use crate::help;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, CommandFactory, FromArgMatches};
use parlor_model::text::spelling::suggest;
use std::ffi::OsString;

/// The maximum number of words that are rewritten in one command line.
const CHANGES_MAX: usize = 8;

/// Parses a command line, including the name of the program.
pub(crate) fn read(mut words: Vec<OsString>) -> Result<Cli, clap::Error> {
    if asks_for_all_help(&words) {
        return help::grouped(Cli::command())
            .try_get_matches_from(["parlor", "--help"])
            .and_then(|matches| Cli::from_arg_matches(&matches));
    }

    let mut changes = 0;
    loop {
        let matches = help::short(Cli::command()).try_get_matches_from(&words);
        match matches.and_then(|matches| Cli::from_arg_matches(&matches)) {
            Ok(cli) => return Ok(cli),
            Err(error) if changes < CHANGES_MAX && respell(&mut words, &error).is_some() => {
                changes += 1
            }
            Err(error) => return Err(with_hint(error, &words)),
        }
    }
}

fn asks_for_all_help(words: &[OsString]) -> bool {
    let words: Vec<_> = words.iter().skip(1).map(|word| word.to_str()).collect();
    matches!(
        words[..],
        [Some("help" | "--help" | "-h"), Some("--all" | "all")]
    )
}

/// Rewrites the rejected word, if it is another command's way of saying the same thing. Returns `None` if nothing was
/// rewritten.
fn respell(words: &mut Vec<OsString>, error: &clap::Error) -> Option<()> {
    let (ErrorKind::UnknownArgument, Some(ContextValue::String(refused))) =
        (error.kind(), error.get(ContextKind::InvalidArg))
    else {
        return None;
    };

    let command = command_of(words);
    let index = words.iter().rposition(|word| {
        word.to_str()
            .is_some_and(|word| word == refused || word.starts_with(&format!("{refused}=")))
    })?;
    // The value in `--flag=value`. A value that is a separate word stays where it is.
    let inline_value = words[index]
        .to_str()?
        .split_once('=')
        .map(|(_, value)| OsString::from(value));

    let takes_world = command
        .get_positionals()
        .any(|argument| argument.get_id().as_str().starts_with("world"));
    let looks_like_server = refused.contains(':') || refused.parse::<u16>().is_ok();

    let replacement: Vec<OsString> = match refused.as_str() {
        "--world" if takes_world => inline_value.into_iter().collect(),
        "--port" => std::iter::once("--listen".into())
            .chain(inline_value)
            .collect(),
        "--model" => std::iter::once("--llm".into())
            .chain(inline_value)
            .collect(),
        flag if flag.starts_with('-') => return None,
        server if has_flag(&command, "url") && looks_like_server => {
            vec!["--url".into(), server.into()]
        }
        world if has_flag(&command, "world") => vec!["--world".into(), world.into()],
        _ => return None,
    };
    words.splice(index..=index, replacement);
    Some(())
}

fn has_flag(command: &clap::Command, name: &str) -> bool {
    command
        .get_arguments()
        .any(|argument| argument.get_long() == Some(name))
}

/// The innermost command that the words name.
fn command_of(words: &[OsString]) -> Command {
    words.iter().skip(1).fold(Cli::command(), |command, word| {
        command.find_subcommand(word).cloned().unwrap_or(command)
    })
}

/// Suggests what a mistyped command may have been, even if it is too short for the parser's own suggestion.
fn with_hint(mut error: clap::Error, words: &[OsString]) -> clap::Error {
    if let Some(ContextValue::String(typed)) = error.get(ContextKind::InvalidSubcommand) {
        // "parlor import" is a part of "parlor card import", and not a slip for "parlor export".
        let nested_commands = nested_commands_named(typed, &command_of(words));
        if !nested_commands.is_empty() {
            error.insert(
                ContextKind::SuggestedSubcommand,
                ContextValue::Strings(nested_commands),
            );
        }
    }

    if let Some(ContextValue::String(typed)) = error.get(ContextKind::InvalidSubcommand)
        && error.get(ContextKind::SuggestedSubcommand).is_none()
        && let Some(hint) = similar_command_hint(typed, words)
    {
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(vec![hint.into()]),
        );
    }
    error
}

/// The subcommands of `command`'s subcommands that are called `typed`, each with both words.
fn nested_commands_named(typed: &str, command: &Command) -> Vec<String> {
    command
        .get_subcommands()
        .filter(|outer| outer.find_subcommand(typed).is_some())
        .map(|outer| format!("{} {typed}", outer.get_name()))
        .collect()
}

/// A hint at the command that `typed`, which is one of the `words`, may have been meant as. One that differs in a
/// single letter is preferred.
fn similar_command_hint(typed: &str, words: &[OsString]) -> Option<String> {
    let typed_index = words
        .iter()
        .position(|word| word == typed)
        .unwrap_or(words.len());
    let command = command_of(&words[..typed_index]);
    let names: Vec<_> = command.get_subcommands().map(Command::get_name).collect();

    let differs_in_one_letter = |name: &str| {
        let letters = name.bytes().zip(typed.bytes());
        name.len() == typed.len() && letters.filter(|(a, b)| a != b).count() == 1
    };
    match names.iter().find(|name| differs_in_one_letter(name)) {
        Some(name) => Some(format!("did you mean '{name}'?")),
        None => suggest(typed, "the commands", names.iter().copied()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> String {
        let words = std::iter::once("parlor")
            .chain(line.split(' '))
            .map(OsString::from);
        read(words.collect()).map_or_else(|error| error.to_string(), |cli| format!("{cli:?}"))
    }

    #[test]
    fn worlds_and_servers_can_be_given_as_arguments_or_as_flags() {
        for (typed, released) in [
            ("play --world hogwarts --seed 7", "play hogwarts --seed 7"),
            (
                "up --world=friends --world chatter --port 8001",
                "up friends chatter --listen 127.0.0.1:8001",
            ),
            ("generate --world chatlings", "generate chatlings"),
            ("world export --world friends", "world export friends"),
            (
                "doctor chatter localhost:8001",
                "doctor --world chatter --url localhost:8001",
            ),
            (
                "dead-letters list chatter",
                "dead-letters list --world chatter",
            ),
            ("run relay chatter", "run relay --world chatter"),
            ("serve --model ollama:phi", "up --llm ollama:phi"),
            ("ready 8001", "ready --url 8001"),
            ("bonds friends", "bonds --world friends"),
        ] {
            assert!(parsed(released).starts_with("Cli"), "{released}");
            assert_eq!(parsed(typed), parsed(released));
        }
    }

    #[test]
    fn a_typo_is_still_refused_with_a_hint() {
        for (typed, hint) in [
            ("uo", "'up'"),
            ("import marla.png", "'card import'"),
            ("docter", "'doctor'"),
            ("up --splt", "'--split'"),
            ("config now", "'now'"),
        ] {
            assert!(
                parsed(typed).starts_with("error") && parsed(typed).contains(hint),
                "{}",
                parsed(typed)
            );
        }
    }
}
