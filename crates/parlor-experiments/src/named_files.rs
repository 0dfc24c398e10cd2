//! Reads each file that an experiment refers to once, and collects problems and notes about them.

use crate::inputs::network::{EdgeList, NetworkOptions};
use crate::inputs::packed::FileText;
use crate::inputs::profiles::{LineFinding, ProfileColumns, Profiles};
use crate::inputs::texts::{StockText, read_texts};
use parlor_model::files::file_problem::FileProblem;
use std::cell::RefCell;
use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

/// Maximum number of problems reported per file at a time.
const REPORTED_MAX: usize = 20;

/// The result of reading each file, including failures.
type FileCache<K, T> = RefCell<HashMap<K, Result<T, String>>>;

/// The name of a profiles file, and the settings that it is read with.
pub(super) type ProfilesKey = (String, ProfileColumns);

/// The files next to the experiment file.
pub(super) struct NamedFiles<'a> {
    /// The name of the experiment file itself.
    experiment_file: &'a str,
    read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>,
    /// Keyed by the name of the graph file, the profiles that it is joined to, and the settings.
    edges: FileCache<(String, Option<ProfilesKey>, NetworkOptions), Arc<EdgeList>>,
    profiles: FileCache<ProfilesKey, Option<Arc<Profiles>>>,
    texts: FileCache<String, Arc<[StockText]>>,
    problems: RefCell<Vec<FileProblem>>,
    notes: RefCell<Vec<String>>,
}

impl<'a> NamedFiles<'a> {
    pub(super) fn new(
        experiment_file: &'a str,
        read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>,
    ) -> Self {
        Self {
            experiment_file,
            read,
            edges: RefCell::default(),
            profiles: RefCell::default(),
            texts: RefCell::default(),
            problems: RefCell::default(),
            notes: RefCell::default(),
        }
    }

    /// Loads a graph. Given `profiles` (their key and contents), its accounts are the profiles, in their order.
    pub(super) fn edges(
        &self,
        file: &str,
        profiles: Option<(&ProfilesKey, &Profiles)>,
        options: &NetworkOptions,
    ) -> Result<Arc<EdgeList>, String> {
        let mut edges = self.edges.borrow_mut();
        let key = (
            file.to_owned(),
            profiles.map(|(key, _)| key.clone()),
            options.clone(),
        );
        let list = edges.entry(key).or_insert_with(|| {
            let bytes = (self.read)(file)?;
            let text = FileText::of(&bytes)?;
            let Some(((profiles_file, _), profiles)) = profiles else {
                return EdgeList::parse(&text, options).map(Arc::new);
            };
            let list = EdgeList::parse_among(&text, options, &|name| profiles.has_name(name))?;
            let (list, unknown_accounts) = profiles.network(list, &text.text, profiles_file)?;
            self.blame(file, unknown_accounts);
            Ok(Arc::new(list))
        });
        list.clone()
    }

    /// Loads profiles and records the file's problems. `None` if fewer than two profiles are usable.
    pub(super) fn profiles(&self, key: &ProfilesKey) -> Result<Option<Arc<Profiles>>, String> {
        let (file, columns) = key;
        let mut profiles = self.profiles.borrow_mut();
        let cached = profiles.entry(key.clone()).or_insert_with(|| {
            let (profiles, problems) = Profiles::parse(&(self.read)(file)?, columns)?;
            for note in &profiles.notes {
                self.note_at(file, note);
            }
            self.blame(file, problems);
            Ok((profiles.accounts.len() >= 2).then(|| Arc::new(profiles)))
        });
        cached.clone()
    }

    pub(super) fn texts(&self, file: &str) -> Result<Arc<[StockText]>, String> {
        let mut texts = self.texts.borrow_mut();
        let cached = texts.entry(file.to_owned()).or_insert_with(|| {
            let bytes = (self.read)(file)?;
            let FileText { text, note } = FileText::of(&bytes)?;
            if let Some((note, help)) = note {
                self.note_at(file, &LineFinding::new(1, note, help));
            }
            Ok(read_texts(&text)?.into())
        });
        cached.clone()
    }

    /// Records a file's problems, without duplicates.
    pub(super) fn blame(&self, file: &str, mut findings: Vec<LineFinding>) {
        findings.sort_by_key(|finding| finding.line);
        if let Some(first_omitted) = findings.get(REPORTED_MAX) {
            let message = format!("and {} more from here on", findings.len() - REPORTED_MAX);
            let summary = LineFinding::new(
                first_omitted.line,
                message,
                "fix those above, and check again",
            );
            findings.splice(REPORTED_MAX.., [summary]);
        }

        let mut problems = self.problems.borrow_mut();
        for finding in findings {
            let problem = FileProblem {
                file: self.path(file),
                line: finding.line,
                column: 1,
                message: finding.message,
                help: Some(finding.help),
            };
            if !problems.contains(&problem) {
                problems.push(problem);
            }
        }
    }

    /// Records a note (not an error) about a line of a file.
    pub(super) fn note_at(&self, file: &str, note: &LineFinding) {
        let location = format!("{}:{}", self.path(file), note.line);
        self.add_note_once(format!("{location}: {} ({})", note.message, note.help));
    }

    /// Records a note (not an error) about the experiment.
    pub(super) fn note(&self, note: &str) {
        self.add_note_once(format!("{}: {note}", self.experiment_file));
    }

    fn add_note_once(&self, note: String) {
        let mut notes = self.notes.borrow_mut();
        if !notes.contains(&note) {
            notes.push(note);
        }
    }

    /// The path of a referenced file, which is relative to the experiment file.
    fn path(&self, file: &str) -> String {
        Path::new(self.experiment_file)
            .with_file_name(file)
            .display()
            .to_string()
    }

    /// Returns the problems found in the files, and the notes.
    pub(super) fn into_findings(self) -> (Vec<FileProblem>, Vec<String>) {
        let mut problems = self.problems.into_inner();
        // Profile problems come first, because they cause unknown accounts in the network.
        let profiles = self.profiles.into_inner();
        problems.sort_by_cached_key(|problem| {
            let is_in_profiles = profiles
                .keys()
                .any(|(file, _)| Path::new(&problem.file).ends_with(file));
            (!is_in_profiles, problem.file.clone(), problem.line)
        });
        (problems, self.notes.into_inner())
    }
}
