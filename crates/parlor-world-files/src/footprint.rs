//! Limits the memory that a world from the page takes, before it is parsed. A file's size says little about that: a table
//! of TOML can be written in two bytes, a file can be compressed, and many characters can name the same card.

use super::bundle::WorldBundle;
use super::confinement::{OutsideKind, outside_names};
use super::located;
use anyhow::{Context, anyhow, ensure};
use parlor_import::card::{from_json, read_card, read_lorebook};
use parlor_model::files::encoding;
use parlor_model::files::json_extent::JsonExtent;
use parlor_model::text::spelling::shorten;
use parlor_model::text::{byte_size, with_thousands_separators};
use serde_json::Value;
use toml_parser::lexer::TokenKind;
use toml_parser::parser::{Event, EventKind, RecursionGuard, parse_document};

/// The estimated memory that the cards and files of any new world may take.
const MEMORY_BYTES_MAX: usize = 128 << 20;
/// Those of a large world may take this multiple of their size instead.
const LARGE_WORLD_FACTOR: usize = 4;
/// A bracket or a dot may begin a table, which takes as much memory as this many other tokens.
const TABLE_WEIGHT: usize = 8;
/// Keys are limited because the pointer of every mistake below a key holds a copy of it.
const KEY_BYTES_MAX: usize = 1_000;
/// Deeper nesting is reported by the world's check.
const DEPTH_MAX: u32 = 100;

/// What a byte of each kind of file may take once it is parsed.
const RULES_FACTOR: usize = 64;
const MARKOV_FACTOR: usize = 16;
const REPLAY_FACTOR: usize = 8;

const REMEDY: &str = "run the world from a file on the server's machine";

/// Refuses TOML that has far more structure than a world file of its length needs.
pub fn check_toml(text: &str) -> anyhow::Result<()> {
    let source = toml_parser::Source::new(text);
    // Any file may have 100,000 tokens, and one more for every six bytes.
    let weight_max = 100_000 + text.len() / 6;
    let mut weight = 0;
    for token in source.lex() {
        weight += match token.kind() {
            TokenKind::Whitespace => 0,
            TokenKind::Dot | TokenKind::LeftCurlyBracket | TokenKind::LeftSquareBracket => {
                TABLE_WEIGHT
            }
            _ => 1,
        };
        ensure!(
            weight <= weight_max,
            "it has more than {} keys, values and separators, where a table or a list counts as {TABLE_WEIGHT}: \
             shorten it, or {REMEDY}",
            with_thousands_separators(weight_max)
        );
    }
    check_key_lengths(&source)
}

/// Refuses TOML that has a key of more than [`KEY_BYTES_MAX`] bytes.
fn check_key_lengths(source: &toml_parser::Source<'_>) -> anyhow::Result<()> {
    let mut longest_key = 0;
    let mut note_key = |event: Event| {
        if event.kind() == EventKind::SimpleKey {
            longest_key = longest_key.max(event.span().len());
        }
    };
    let tokens: Vec<_> = source.lex().collect();
    parse_document(
        &tokens,
        &mut RecursionGuard::new(&mut note_key, DEPTH_MAX),
        &mut (),
    );
    ensure!(
        longest_key <= KEY_BYTES_MAX,
        "it has a key of more than {} bytes: shorten that key",
        with_thousands_separators(KEY_BYTES_MAX)
    );
    Ok(())
}

/// Refuses a world whose cards and files would take too much memory. It reads one of them at a time. The world's text
/// must have passed [`check_toml`].
pub fn check_bundle(bundle: &WorldBundle) -> anyhow::Result<()> {
    let total_max = MEMORY_BYTES_MAX.max(LARGE_WORLD_FACTOR * bundle.unpacked_bytes());
    let mut total = 0;
    let mut add = |bytes: usize, name: &str| {
        total += bytes;
        ensure!(
            total <= total_max,
            "with '{}', the world's cards and files would take more than {} of memory: leave some out, or {REMEDY}",
            shorten(name),
            byte_size(total_max)
        );
        Ok(())
    };

    let document = located::readable_part(&bundle.text);
    for outside_name in outside_names(&document) {
        let is_file = matches!(outside_name.kind, OutsideKind::File | OutsideKind::Topics);
        if is_file && let Some(bytes) = bundle.files.get(&outside_name.value) {
            let memory_bytes = estimate_memory(&document, &outside_name.pointer, bytes)
                .with_context(|| format!("'{}'", shorten(&outside_name.value)))?;
            add(memory_bytes, &outside_name.value)?;
        }
    }

    for (slug, character) in &bundle.catalogue {
        let card = from_json(&character.card).with_context(|| format!("'{slug}'"))?;
        add(
            card.memory_bytes() + character.picture.as_ref().map_or(0, Vec::len),
            slug.as_str(),
        )?;
    }
    Ok(())
}

/// The memory of the file that `document` names at `pointer`, in bytes.
fn estimate_memory(document: &Value, pointer: &str, bytes: &[u8]) -> anyhow::Result<usize> {
    if pointer.starts_with("/characters/") {
        return Ok(if pointer.ends_with("/card") {
            read_card(bytes)?.memory_bytes()
        } else {
            read_lorebook(bytes)?.memory_bytes()
        });
    }

    let dialect = pointer
        .strip_suffix("/file")
        .and_then(|table| document.pointer(table));
    match dialect.and_then(|dialect| dialect["kind"].as_str()) {
        Some("markov") => Ok(MARKOV_FACTOR * parlor_dialect::markov::unpacked_len(bytes)),
        Some("replay") => Ok(REPLAY_FACTOR * bytes.len()),
        _ => {
            let estimate = RULES_FACTOR * bytes.len();
            // A file with a higher estimate isn't worth parsing here, because its size alone decides.
            if estimate <= MEMORY_BYTES_MAX
                && let Ok(decoded) = encoding::decode(bytes)
            {
                check_rules(decoded.trim_start())?;
            }
            Ok(estimate)
        }
    }
}

/// Checks the structure of a grammar, or of a file of templates, topics or phrases.
fn check_rules(text: &str) -> anyhow::Result<()> {
    match text.chars().next() {
        Some('{') => JsonExtent::for_text_size(text.len())
            .check(text.as_bytes())
            .map_err(|excess| anyhow!("{excess}: shorten it, or {REMEDY}")),
        // XML is read as a stream.
        Some('<') => Ok(()),
        _ => check_toml(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{WorldLocation, bundled_names, packing};

    #[test]
    fn every_bundled_world_fits() {
        for name in bundled_names() {
            let (_, bundle) = packing::bundle_of(&WorldLocation::Bundled(name.to_owned())).unwrap();
            check_toml(&bundle.text).unwrap();
            check_bundle(&bundle).unwrap();
        }
    }
}
