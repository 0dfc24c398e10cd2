//! Reads what `--from` names: a sentence, or a file with a story.

use anyhow::{Context, bail};
use parlor_console::output::unreadable;
use parlor_drafting::SOURCE_BYTES_MAX;
use parlor_model::files::encoding;
use std::path::Path;

/// A text that ends with one of these is meant as a file, whether or not there is one.
const FILE_ENDINGS: [&str; 8] = [
    ".txt", ".md", ".text", ".pdf", ".doc", ".docx", ".odt", ".epub",
];

pub(super) struct DraftSource {
    pub(super) text: String,
    /// The file's name without its ending, if the text comes from a file.
    pub(super) file_stem: Option<String>,
}

/// Reads the file that `argument` names, or else takes the argument itself as the text. Fails if it looks like a path
/// but names no file.
pub(super) fn read(argument: &str) -> anyhow::Result<DraftSource> {
    let path = Path::new(argument);
    if path.is_file() {
        let bytes = parlor_world_files::read_at_most(path, SOURCE_BYTES_MAX as u64)
            .context("a draft reads about 50,000 characters of a story at most")?;
        let text = encoding::decode(&bytes).with_context(|| unreadable(path))?;
        return Ok(DraftSource {
            text: text.into_owned(),
            file_stem: path
                .file_stem()
                .map(|stem| stem.to_string_lossy().into_owned()),
        });
    }

    let lower = argument.to_lowercase();
    let is_path = path.is_dir() || (!argument.contains(' ') && argument.contains(['/', '\\']));
    if is_path || FILE_ENDINGS.iter().any(|ending| lower.ends_with(ending)) {
        bail!(
            "there is no file '{argument}': give the path of a text file, or a sentence in quotation marks"
        );
    }
    Ok(DraftSource {
        text: argument.to_owned(),
        file_stem: None,
    })
}
