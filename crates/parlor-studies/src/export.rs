//! The files of an experiment's results.

use super::asking::REPLIES;
use super::graphml;
use super::parquet::Parquet;
use super::table_writer::{Csv, TableWriter, create};
use anyhow::{Context, bail};
use clap::ValueEnum;
use parlor_console::output::unwritable;
use parlor_experiments::report::{ConditionModelUse, ModelDescription, StudyReport};
use parlor_experiments::tables::Table;
use parlor_experiments::{Comparison, FinishedRun, Study};
use serde::Serialize;
use sha2::{Digest, Sha256};
use std::fs::File;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

/// The file that says what was run; it is written last.
pub(super) const MANIFEST: &str = "manifest.json";
/// The copy of the experiment's file among its results.
pub(super) const COPY: &str = "experiment.toml";
/// The report, and the standalone description of the model.
pub(super) const REPORT: &str = "report.html";
const DESCRIPTION: &str = "odd.md";

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ResultFormat {
    /// Tables as comma-separated values
    Csv,
    /// Tables as Apache Parquet: smaller, and with types
    Parquet,
    /// Graphs: who follows whom, and how each post spread
    Graphml,
    /// A report with intervals and pictures, and a description of the model
    Html,
}

#[derive(Debug, Serialize)]
pub(super) struct FileDigest {
    pub(super) file: String,
    pub(super) sha256: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    rows: Option<u64>,
}

impl FileDigest {
    /// The digest of a file that was read.
    pub(super) fn of((file, bytes): &(String, Vec<u8>)) -> Self {
        Self {
            file: file.clone(),
            sha256: hex::encode(Sha256::digest(bytes)),
            rows: None,
        }
    }
}

/// A table being written in one format.
struct OpenTable {
    table: Table,
    file: String,
    rows: u64,
    writer: Box<dyn TableWriter>,
}

/// A directory to which the results are written run by run.
pub(super) struct Export {
    dir: PathBuf,
    tables: Vec<OpenTable>,
    /// The graphs of this many runs are written.
    graph_runs: u32,
    report: Option<StudyReport>,
    /// The names of the files other than tables that have been written.
    other_files: Vec<String>,
}

impl Export {
    /// Starts writing to an existing directory, replacing any results in it. The first `graphs` runs get GraphML files,
    /// if that is among the `formats`.
    pub(super) fn create(
        dir: &Path,
        study: &Study,
        formats: &[ResultFormat],
        graphs: u32,
    ) -> anyhow::Result<Self> {
        clear(dir)?;
        let mut tables = Vec::new();
        for table in Table::all_of(study) {
            let columns = table.columns(study);
            for format in formats {
                let ending = match format {
                    ResultFormat::Csv => "csv",
                    ResultFormat::Parquet => "parquet",
                    ResultFormat::Graphml | ResultFormat::Html => continue,
                };
                let file = format!("{}.{ending}", table.name());
                let path = dir.join(&file);
                let writer: Box<dyn TableWriter> = if *format == ResultFormat::Parquet {
                    Box::new(Parquet::create(&path, &columns)?)
                } else {
                    Box::new(Csv::create(&path, &columns)?)
                };
                tables.push(OpenTable {
                    table,
                    file,
                    rows: 0,
                    writer,
                });
            }
        }

        let has_graphs = formats.contains(&ResultFormat::Graphml);
        let has_report = formats.contains(&ResultFormat::Html);
        Ok(Self {
            dir: dir.to_path_buf(),
            tables,
            graph_runs: if has_graphs { graphs } else { 0 },
            report: has_report.then(StudyReport::default),
            other_files: Vec::new(),
        })
    }

    /// Adds a run to the tables and to the report, and writes its graphs if it is one of the first runs.
    pub(super) fn add(&mut self, run: &FinishedRun<'_>) -> anyhow::Result<()> {
        for open in &mut self.tables {
            open.table.rows(run, &mut |cells| {
                open.rows += 1;
                open.writer.row(cells)
            })?;
        }
        if let Some(report) = &mut self.report {
            report.add(run);
        }

        if run.number <= self.graph_runs {
            self.write_graphs(run)?;
        }
        Ok(())
    }

    /// Writes a run's follow graph, and the cascade of each tracked post that was posted, as GraphML.
    fn write_graphs(&mut self, run: &FinishedRun<'_>) -> anyhow::Result<()> {
        let file = format!("follows-{}.graphml", run.number);
        graphml::follows(&self.dir.join(&file), run)?;
        self.other_files.push(file);

        let posts = run.plan.posts.iter().enumerate();
        for (post_index, post) in
            posts.filter(|(post_index, _)| run.outcome.posts[*post_index].author.is_some())
        {
            let file = format!("cascade-{}-{}.graphml", run.number, post.name);
            graphml::cascade(&self.dir.join(&file), run, post_index)?;
            self.other_files.push(file);
        }
        Ok(())
    }

    /// Writes the report, if requested.
    pub(super) fn report(
        &mut self,
        study: &Study,
        comparison: &Comparison,
        uses: &[ConditionModelUse],
        warnings: &[String],
    ) -> anyhow::Result<()> {
        let Some(report) = &self.report else {
            return Ok(());
        };
        let description = ModelDescription::of(study, uses);
        let html = report.html(study, comparison, &description, uses, warnings);
        for (file, text) in [(REPORT, html), (DESCRIPTION, description.markdown())] {
            create(&self.dir.join(file))?.write_all(text.as_bytes())?;
            self.other_files.push(file.to_owned());
        }
        Ok(())
    }

    /// Adds the rows that cover all runs, closes the tables, and returns the digests of all files.
    pub(super) fn close(
        self,
        study: &Study,
        comparison: &Comparison,
    ) -> anyhow::Result<Vec<FileDigest>> {
        let mut files = Vec::with_capacity(self.tables.len() + self.other_files.len());
        for mut open in self.tables {
            open.table.closing_rows(study, comparison, &mut |cells| {
                open.rows += 1;
                open.writer.row(cells)
            })?;
            open.writer.close()?;
            files.push((open.file, Some(open.rows)));
        }

        files.extend(self.other_files.into_iter().map(|file| (file, None)));
        files
            .into_iter()
            .map(|(file, rows)| {
                let sha256 = hash(&self.dir.join(&file))?;
                anyhow::Ok(FileDigest { file, sha256, rows })
            })
            .collect()
    }
}

/// Creates the directory. A non-empty one is accepted with `force`, or with `resume` if it holds results. Fails
/// if an earlier result can't be replaced, while all of them are still there.
pub(super) fn prepare_dir(dir: &Path, force: bool, resume: bool) -> anyhow::Result<()> {
    let shown = dir.display();
    parlor_os::files::check_name(dir)
        .and_then(|()| std::fs::create_dir_all(dir))
        .with_context(|| format!("'{shown}' can't be made"))?;
    let mut entries = std::fs::read_dir(dir).with_context(|| format!("'{shown}' can't be read"))?;
    let has_results = [MANIFEST, REPLIES, "runs.csv", "runs.parquet"]
        .iter()
        .any(|file| dir.join(file).is_file());
    let may_use_dir = force || (resume && has_results) || entries.next().is_none();
    if may_use_dir {
        for file in earlier_results(dir)? {
            parlor_os::files::check_unused(&file).with_context(|| unwritable(&file))?;
        }
        return Ok(());
    }

    let resume_hint = if has_results {
        ", continue with --resume"
    } else {
        ""
    };
    bail!(
        "there is something in '{shown}' already: choose another --out{resume_hint}, or replace it with --force"
    );
}

/// Deletes earlier results, and nothing else, so that results are never mixed.
fn clear(dir: &Path) -> anyhow::Result<()> {
    for file in earlier_results(dir)? {
        std::fs::remove_file(&file).with_context(|| unwritable(&file))?;
    }
    Ok(())
}

/// The files of earlier results. The copy of the experiment's file is left out, because it may be the file being run.
fn earlier_results(dir: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_name().to_str().is_some_and(is_result_file) {
            files.push(entry.path());
        }
    }
    Ok(files)
}

fn is_result_file(name: &str) -> bool {
    let (stem, extension) = name.rsplit_once('.').unwrap_or_default();
    let is_table = Table::ALL.iter().any(|table| table.name() == stem);
    match extension {
        "csv" | "parquet" => is_table,
        "graphml" => is_table || stem.starts_with("follows-") || stem.starts_with("cascade-"),
        _ => [MANIFEST, REPORT, DESCRIPTION].contains(&name),
    }
}

fn hash(path: &Path) -> anyhow::Result<String> {
    let mut file = File::open(path)?;
    let mut hash = Sha256::new();
    let mut buffer = vec![0; 1 << 20];
    loop {
        let count = file.read(&mut buffer)?;
        if count == 0 {
            return Ok(hex::encode(hash.finalize()));
        }
        hash.update(&buffer[..count]);
    }
}
