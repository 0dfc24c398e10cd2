//! `parlor dialect train`: trains a markov model from texts and chat exports.

use super::output::{size, usage};
use super::{FormatArg, TrainArgs};
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{create_private, say, unwritable};
use parlor_dialect::markov::{Markov, Trainer, TrainingStats, pack};
use parlor_import::chat::{ImportError, Messages, ReadOptions};
use parlor_model::text::with_thousands_separators;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;

/// The size of the read buffer, and so how many bytes are used to detect a file's format.
const BUFFER_BYTES: usize = 64 << 10;

/// The signature of a ZIP archive.
const ZIP: &[u8] = b"PK\x03\x04";

pub(super) fn run(args: &TrainArgs) -> anyhow::Result<ExitStatus> {
    let mut trainer = Trainer::new(args.learning.order());
    for path in &args.files {
        learn(&mut trainer, path, args).with_context(|| path.display().to_string())?;
    }
    let (bytes, stats) = trainer.finish()?;
    write(&args.out, &bytes, &stats, args.learning.force)?;
    Ok(ExitStatus::Success)
}

/// Writes a model and prints a summary of it.
pub(super) fn write(
    out: &Path,
    bytes: &[u8],
    stats: &TrainingStats,
    force: bool,
) -> anyhow::Result<()> {
    let packed = pack(bytes);
    let model = Markov::read(&packed).context("the model that was just made can't be read")?;
    create_private(out, force)?
        .write_all(&packed)
        .with_context(|| unwritable(out))?;

    say(&format!(
        "learnt {} sentences, {} words and marks, {} different ones, order {}",
        with_thousands_separators(stats.sentences),
        with_thousands_separators(stats.tokens),
        with_thousands_separators(stats.words),
        model.order()
    ))?;
    if stats.passed_over > 0 {
        say(&format!(
            "passed over {} sentences: something in them is too long, or there are too many words",
            with_thousands_separators(stats.passed_over)
        ))?;
    }
    if stats.is_thinned {
        say("dropped the rarest word sequences, to keep the model small")?;
    }
    say(&format!(
        "wrote {} ({})\n{}",
        out.display(),
        size(packed.len() as u64),
        usage("markov", out, None)
    ))
}

/// Trains on one file, which is a plain text or a chat export.
fn learn(trainer: &mut Trainer, path: &Path, args: &TrainArgs) -> anyhow::Result<()> {
    let file = File::open(path).context("it can't be read")?;
    let mut input = BufReader::with_capacity(BUFFER_BYTES, file);
    let head = input.fill_buf().context("it can't be read")?;
    if head.is_empty() {
        bail!("it is empty: give a file with text");
    }

    if !is_text(head, args.format)? {
        return learn_from_chat(trainer, input, path, args);
    }
    if args.learning.who.is_some() {
        bail!("--who needs a chat export, and this is a text");
    }
    for paragraph in parlor_import::chat::paragraphs(input) {
        trainer.add(&paragraph?);
    }
    Ok(())
}

/// Whether a file that begins with `head` is a plain text. Unless `format` says so, it is if it has no known chat
/// format and is not a zip.
fn is_text(head: &[u8], format: FormatArg) -> anyhow::Result<bool> {
    match format {
        FormatArg::Text => Ok(true),
        FormatArg::Auto => match parlor_import::chat::detect(head) {
            Ok(_) => Ok(false),
            Err(ImportError::Unknown(_)) if !head.starts_with(ZIP) => Ok(true),
            Err(error) => bail!("{error}"),
        },
        _ => Ok(false),
    }
}

/// Trains on the messages of a chat export. With `--who` only that person's count, and there must be at least one.
fn learn_from_chat(
    trainer: &mut Trainer,
    input: BufReader<File>,
    path: &Path,
    args: &TrainArgs,
) -> anyhow::Result<()> {
    let who = args.learning.who.as_deref().map(str::to_lowercase);
    let mut has_matching_message = false;
    let options = ReadOptions {
        format: args.format.format(),
        ..ReadOptions::default()
    };
    let mut messages = Messages::open(input, &options)?;
    for message in &mut messages {
        let message = message?;
        if who.is_none() || who == Some(message.from.to_lowercase()) {
            has_matching_message = true;
            trainer.add(&message.text);
        }
    }

    for note in messages.notes() {
        eprintln!("note: {}: {note}", path.display());
    }
    match (&args.learning.who, has_matching_message) {
        (Some(who), false) => bail!(
            "nobody in it is called '{who}': 'parlor dialect import {}' lists the people",
            path.display()
        ),
        _ => Ok(()),
    }
}
