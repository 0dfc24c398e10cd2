//! Replies keyed by their question, stored in `replies.jsonl` in the results. Each is written as it arrives, so a
//! killed process only loses those in flight.

use super::caps::ModelSpending;
use super::edition::StudyEdition;
use super::foreseen::temperature_sent;
use super::prompt::CrowdPrompt;
use anyhow::{Context, ensure};
use parlor_console::output::{unreadable, unwritable};
use parlor_experiments::report::ReplyOrigin;
use parlor_llm::is_known_to_ignore_temperature;
use parlor_llm::model::ReasoningBudget;
use parlor_model::files::encoding::has_bom;
use parlor_model::{ReasoningEffort, TokenCount};
use parlor_os::files;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

pub(crate) const REPLIES: &str = "replies.jsonl";
/// Where `--force` moves the existing replies, since they were paid for.
const SET_ASIDE: &str = "replies.before.jsonl";
/// The model name recorded for a person's reply.
pub(super) const PERSON: &str = "person";

/// The first half of the SHA-256 of all that a reply depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ReplyKey(u128);

impl ReplyKey {
    /// The first half of a SHA-256 over the model, its settings, the seed and the prompt.
    pub(super) fn of(
        model: &str,
        temperature: Option<f64>,
        effort: Option<ReasoningEffort>,
        seed: Option<u64>,
        prompt: &CrowdPrompt,
    ) -> Self {
        let temperature = temperature
            .map(|value| value.to_string())
            .unwrap_or_default();
        let mut hash = Sha256::new();
        let system = &prompt.system;
        let user = &prompt.user;
        let schema = &prompt.schema;
        for part in [model, &temperature, system, user, schema] {
            hash.update(part);
            // The zero byte keeps the end of one part from being taken for the start of the next.
            hash.update([0]);
        }

        if let Some(seed) = seed {
            hash.update(seed.to_be_bytes());
        }
        if let Some(effort) = effort {
            hash.update(effort.as_str());
        }
        let mut half = [0; 16];
        half.copy_from_slice(&hash.finalize()[..16]);
        Self(u128::from_be_bytes(half))
    }
}

/// A line of the file.
#[derive(Serialize, Deserialize)]
struct StoredReply<'a> {
    key: Cow<'a, str>,
    /// The seed of the reply's repetition, as in the table of runs. It is absent if repetitions share their replies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seed: Option<String>,
    #[serde(default = "first_edition")]
    edition: StudyEdition,
    #[serde(flatten)]
    origin: ReplyOrigin,
    system: Cow<'a, str>,
    prompt: Cow<'a, str>,
    #[serde(default)]
    schema: Cow<'a, str>,
    reply: Cow<'a, str>,
    tokens_in: u64,
    tokens_out: u64,
    /// The parts of `tokens_in` that were read from the provider's cache and written to it.
    #[serde(default, skip_serializing_if = "is_zero")]
    tokens_cached: u64,
    #[serde(default, skip_serializing_if = "is_zero")]
    tokens_cache_written: u64,
    /// The part of `tokens_out` that was reasoning.
    #[serde(default, skip_serializing_if = "is_zero")]
    tokens_reasoning: u64,
    /// The cost that the provider has reported, in billionths of a US dollar.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cost_nanos: Option<u64>,
}

/// A line of the file for a try that gave no reply. It is kept so that the caps count it after a resume.
#[derive(Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
struct StoredTry {
    no_reply_from: String,
    tokens_in: u64,
    tokens_out: u64,
    /// The reasoning budget that the next try was to get, if this one ran out of tokens.
    #[serde(rename = "next_room", default, skip_serializing_if = "Option::is_none")]
    next_reasoning_budget: Option<u32>,
}

/// Older versions recorded the settings that they wanted. The temperature that they sent follows from the provider,
/// but the limit of the reply may have been any other. They also didn't record that a model ignores its temperature.
fn as_sent(mut origin: ReplyOrigin) -> ReplyOrigin {
    if origin.schema_sent.is_none() {
        origin.temperature = temperature_sent(&origin.model, origin.temperature);
        origin.tokens_out_max = None;
    }
    origin.temperature_ignored |=
        origin.temperature.is_some() && is_known_to_ignore_temperature(&origin.model);
    origin
}

fn first_edition() -> StudyEdition {
    StudyEdition::First
}

fn is_zero(tokens: &u64) -> bool {
    *tokens == 0
}

/// A reply, and where its line is in its file.
struct JournalEntry {
    origin: ReplyOrigin,
    reply: String,
    start: u64,
    length: usize,
}

/// A file of replies, up to its last complete line.
struct JournalFile {
    path: PathBuf,
    file: File,
    end: u64,
    entries: HashMap<ReplyKey, JournalEntry>,
    failed_tries: Vec<StoredTry>,
    /// The calls and tokens at the time the file was read, without a price.
    spent: BTreeMap<SpendingGroup, ModelSpending>,
    /// Whether an older version, which also shortened tracked posts and questions, seems to have shortened a prompt.
    has_old_cuts: bool,
    /// The edition of its first reply.
    edition: Option<StudyEdition>,
}

/// The calls whose spending is summed together.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SpendingGroup {
    model: String,
    is_cost_reported: bool,
}

impl JournalFile {
    /// Indexes the replies in a file, and adds up what they and the failed tries have cost. An unreadable line is
    /// skipped, so its question is asked again.
    fn read(path: PathBuf, file: File) -> anyhow::Result<Self> {
        let mut lines = BufReader::new(&file);
        let mut line = Vec::new();
        let mut entries = HashMap::new();
        let mut failed_tries = Vec::new();
        let mut end = skip_bom(&mut lines).with_context(|| unreadable(&path))?;
        let mut damaged_lines = 0;
        let mut has_old_cuts = false;
        let mut edition = None;
        let mut spent: BTreeMap<_, ModelSpending> = BTreeMap::new();

        loop {
            lines
                .read_until(b'\n', &mut line)
                .with_context(|| unreadable(&path))?;
            // The file ends here, perhaps with a line that was only partly written.
            if !line.ends_with(b"\n") {
                break;
            }

            if let Ok(stored) = serde_json::from_slice::<StoredReply<'_>>(&line)
                && let Ok(key) = u128::from_str_radix(&stored.key, 16)
            {
                if let Some((group, spending)) = stored.spending() {
                    *spent.entry(group).or_default() += spending;
                }
                edition.get_or_insert(stored.edition);
                has_old_cuts |= stored.was_cut_by_older_version();
                let entry = JournalEntry {
                    origin: as_sent(stored.origin),
                    reply: stored.reply.into_owned(),
                    start: end,
                    length: line.len(),
                };
                entries.insert(ReplyKey(key), entry);
            } else if let Ok(stored) = serde_json::from_slice::<StoredTry>(&line) {
                let group = SpendingGroup {
                    model: stored.no_reply_from.clone(),
                    is_cost_reported: false,
                };
                let spent = spent.entry(group).or_default();
                spent.tokens += TokenCount::new(stored.tokens_in, stored.tokens_out);
                failed_tries.push(stored);
            } else {
                damaged_lines += 1;
            }
            end += line.len() as u64;
            line.clear();
        }

        let shown = path.display();
        ensure!(
            damaged_lines == 0 || !entries.is_empty(),
            "'{shown}' holds no replies: name the {REPLIES} of an experiment's results"
        );
        if damaged_lines > 0 {
            eprintln!("note: {shown}: {damaged_lines} lines can't be read and are left out");
        }
        Ok(Self {
            path,
            file,
            end,
            entries,
            failed_tries,
            spent,
            has_old_cuts,
            edition,
        })
    }

    /// Writes the replies to a new file, sorted by key, and then the tries that gave none.
    fn write_sorted(&self, path: &Path) -> std::io::Result<()> {
        let mut entries: Vec<_> = self.entries.iter().collect();
        entries.sort_unstable_by_key(|(key, _)| **key);

        let mut out = BufWriter::new(File::create(path)?);
        for (_, entry) in entries {
            out.write_all(&self.line(entry)?)?;
        }
        for stored in &self.failed_tries {
            writeln!(out, "{}", serde_json::to_string(stored)?)?;
        }
        out.into_inner()?.sync_all()
    }

    fn line(&self, entry: &JournalEntry) -> std::io::Result<Vec<u8>> {
        let mut line = vec![0; entry.length];
        self.file_at(entry.start)?.read_exact(&mut line)?;
        Ok(line)
    }

    fn file_at(&self, position: u64) -> std::io::Result<&File> {
        let mut file = &self.file;
        file.seek(SeekFrom::Start(position))?;
        Ok(file)
    }

    fn append(
        &mut self,
        key: ReplyKey,
        origin: ReplyOrigin,
        reply: &str,
        line: &[u8],
    ) -> anyhow::Result<()> {
        let entry = JournalEntry {
            origin,
            reply: reply.to_owned(),
            start: self.end,
            length: line.len(),
        };
        self.write_line(line)?;
        self.entries.insert(key, entry);
        Ok(())
    }

    fn write_line(&mut self, line: &[u8]) -> anyhow::Result<()> {
        self.file_at(self.end)
            .and_then(|mut file| file.write_all(line))
            .with_context(|| unwritable(&self.path))?;
        self.end += line.len() as u64;
        Ok(())
    }
}

impl StoredReply<'_> {
    /// What the reply has cost, and the group that this counts under. `None` for a person's reply.
    fn spending(&self) -> Option<(SpendingGroup, ModelSpending)> {
        if self.origin.model == PERSON {
            return None;
        }
        let spending = ModelSpending::of_call(TokenCount {
            cached: self.tokens_cached,
            cache_written: self.tokens_cache_written,
            reported_nanos: self.cost_nanos,
            ..TokenCount::new(self.tokens_in, self.tokens_out)
        });
        let group = SpendingGroup {
            model: self.origin.model.clone(),
            is_cost_reported: self.cost_nanos.is_some(),
        };
        Some((group, spending))
    }

    /// Whether an older version shortened this prompt to a model. Only those versions left `schema_sent` out, and a
    /// shortened text ends in an ellipsis.
    fn was_cut_by_older_version(&self) -> bool {
        self.origin.model != PERSON
            && self.origin.schema_sent.is_none()
            && (self.prompt.contains('…') || self.system.contains('…'))
    }
}

/// The replies stored with the current results, and those borrowed from other results.
#[derive(Default)]
pub(crate) struct ReplyJournal {
    own: Option<JournalFile>,
    borrowed: Option<JournalFile>,
}

/// What happens to the replies that a directory of results holds already.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExistingReplies {
    Keep,
    /// They are moved to [`SET_ASIDE`], and not used.
    SetAside,
}

impl ReplyJournal {
    /// Stores replies in this directory from now on, locked for this process.
    pub(crate) fn store_in(&mut self, dir: &Path, existing: ExistingReplies) -> anyhow::Result<()> {
        let path = dir.join(REPLIES);
        let mut file = locked(&path)?;
        if existing == ExistingReplies::SetAside && file.metadata()?.len() > 0 {
            files::rename_and_unlock(file, &path, &dir.join(SET_ASIDE))?;
            file = locked(&path)?;
        }
        let own = self.own.insert(JournalFile::read(path, file)?);
        // Truncate any partial line left by a killed process.
        Ok(own.file.set_len(own.end)?)
    }

    /// Reads a directory's replies, if it has any, without changing them.
    pub(crate) fn read_from(&mut self, dir: &Path) -> anyhow::Result<()> {
        let path = dir.join(REPLIES);
        if let Ok(file) = File::open(&path) {
            self.own = Some(JournalFile::read(path, file)?);
        }
        Ok(())
    }

    /// Each model's usage for the replies that these results already held when they were read.
    pub(super) fn spent(&self) -> impl Iterator<Item = (&String, &ModelSpending)> {
        self.own
            .iter()
            .flat_map(|own| &own.spent)
            .map(|(group, spending)| (&group.model, spending))
    }

    /// The edition with which these results, or else the borrowed ones, began.
    pub(super) fn edition(&self) -> StudyEdition {
        self.own
            .iter()
            .chain(&self.borrowed)
            .find_map(|file| file.edition)
            .unwrap_or_default()
    }

    /// The largest reasoning budget that this model has turned out to need in these results.
    pub(super) fn reasoning_budget_of(&self, model: &str) -> ReasoningBudget {
        self.own
            .iter()
            .flat_map(|own| &own.failed_tries)
            .filter(|attempt| attempt.no_reply_from == model)
            .filter_map(|attempt| {
                let tokens = attempt.next_reasoning_budget?;
                let needed =
                    u32::try_from(attempt.tokens_out).map_or(tokens, |used| used.min(tokens));
                Some(ReasoningBudget { tokens, needed })
            })
            .max()
            .unwrap_or_default()
    }

    /// Reads the replies of other results, given their file or their directory.
    pub(crate) fn borrow_from(&mut self, path: &Path) -> anyhow::Result<()> {
        let path = file_of(path);
        let file = File::open(&path)
            .with_context(|| format!("--replies: '{}' can't be read", path.display()))?;
        self.borrowed = Some(JournalFile::read(path, file)?);
        Ok(())
    }

    pub(crate) fn get(&self, key: &ReplyKey) -> Option<&str> {
        self.own
            .iter()
            .chain(&self.borrowed)
            .find_map(|file| file.entries.get(key))
            .map(|entry| entry.reply.as_str())
    }

    /// Returns a reply for use. A borrowed one is copied into these results.
    pub(super) fn use_reply(&mut self, key: &ReplyKey) -> anyhow::Result<Option<String>> {
        if let (Some(own), Some(borrowed)) = (&mut self.own, &self.borrowed)
            && let Some(entry) = borrowed.entries.get(key)
            && !own.entries.contains_key(key)
        {
            own.append(
                *key,
                entry.origin.clone(),
                &entry.reply,
                &borrowed.line(entry)?,
            )?;
        }
        Ok(self.get(key).map(str::to_owned))
    }

    /// Where a model's reply in these results came from.
    pub(super) fn origin(&self, key: &ReplyKey) -> Option<&ReplyOrigin> {
        let entry = self.own.as_ref()?.entries.get(key)?;
        Some(&entry.origin).filter(|origin| origin.model != PERSON)
    }

    /// Prints a note if some replies may be to prompts that are no longer sent.
    pub(crate) fn note_old_cuts(&self) {
        let files = self.own.iter().chain(&self.borrowed);
        for file in files.filter(|file| file.has_old_cuts) {
            eprintln!(
                "note: {}: an older version shortened some of these prompts. Those that are worded differently now are \
                 asked again, so the results may change; to repeat the old results, use the version in their manifest.json",
                file.path.display()
            );
        }
    }

    /// Appends a reply, with its prompt and its tokens, to this study's file of replies.
    pub(super) fn add(
        &mut self,
        key: ReplyKey,
        seed: Option<u64>,
        origin: ReplyOrigin,
        prompt: &CrowdPrompt,
        reply: &str,
        spending: ModelSpending,
    ) -> anyhow::Result<()> {
        let mut line = serde_json::to_vec(&StoredReply {
            key: format!("{:032x}", key.0).into(),
            seed: seed.map(|seed| seed.to_string()),
            edition: prompt.edition,
            origin: origin.clone(),
            schema: prompt.schema.as_str().into(),
            system: prompt.system.as_str().into(),
            prompt: prompt.user.as_str().into(),
            reply: reply.into(),
            tokens_in: spending.tokens.input,
            tokens_out: spending.tokens.output,
            tokens_cached: spending.tokens.cached,
            tokens_cache_written: spending.tokens.cache_written,
            tokens_reasoning: spending.tokens.reasoning,
            cost_nanos: spending.tokens.reported_nanos,
        })?;

        line.push(b'\n');
        let own_file = self.own.as_mut().context("there is no file for replies")?;
        own_file.append(key, origin, reply, &line)
    }

    /// Records the tokens of a try that gave no reply, if it had any.
    pub(super) fn add_wasted(
        &mut self,
        model: &str,
        tokens: TokenCount,
        next_reasoning_budget: Option<ReasoningBudget>,
    ) -> anyhow::Result<()> {
        if tokens.total() == 0 {
            return Ok(());
        }
        let Some(own) = &mut self.own else {
            return Ok(());
        };
        let stored = StoredTry {
            no_reply_from: model.to_owned(),
            tokens_in: tokens.input,
            tokens_out: tokens.output,
            next_reasoning_budget: next_reasoning_budget.map(|budget| budget.tokens),
        };
        own.write_line((serde_json::to_string(&stored)? + "\n").as_bytes())?;
        own.failed_tries.push(stored);
        Ok(())
    }

    /// Rewrites the file sorted by key, so that it doesn't depend on the order in which replies arrived. No replies
    /// can be added after this.
    pub(super) fn sort(&mut self) -> anyhow::Result<()> {
        let Some(mut own) = self.own.take() else {
            return Ok(());
        };
        own.failed_tries.sort_unstable();
        let sorted_path = own.path.with_extension("sorting");
        own.write_sorted(&sorted_path)
            .with_context(|| unwritable(&sorted_path))?;
        files::rename_and_unlock(own.file, &sorted_path, &own.path)
            .with_context(|| unwritable(&own.path))
    }
}

/// Skips the byte order mark of UTF-8, and returns the position after it. UTF-16 is refused, because replies are found
/// and appended by their position in the file.
fn skip_bom(file: &mut impl BufRead) -> anyhow::Result<u64> {
    let start = file.fill_buf()?;
    if !has_bom(start) {
        return Ok(0);
    }
    let mark = "\u{feff}".as_bytes();
    ensure!(
        start.starts_with(mark),
        "this is UTF-16 text: save it as UTF-8"
    );
    file.consume(mark.len());
    Ok(mark.len() as u64)
}

fn file_of(path: &Path) -> PathBuf {
    if path.is_dir() {
        path.join(REPLIES)
    } else {
        path.to_path_buf()
    }
}

/// Whether the replies in this file or directory come from an older version, in which repetitions shared them. Returns
/// `None` if there are no replies.
pub(crate) fn are_shared(path: &Path) -> Option<bool> {
    BufReader::new(File::open(file_of(path)).ok()?)
        .lines()
        .map_while(Result::ok)
        .find_map(|line| {
            let stored = serde_json::from_str::<StoredReply<'_>>(&line).ok()?;
            Some(stored.seed.is_none())
        })
}

fn locked(path: &Path) -> anyhow::Result<File> {
    let mut options = File::options();
    options.read(true).write(true).create(true).truncate(false);
    let file = files::open_locked(path, &mut options).with_context(|| unwritable(path))?;
    file.with_context(|| {
        format!(
            "another experiment writes to '{}': wait for it, or choose another --out",
            path.display()
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_of_utf_8_is_skipped_and_utf_16_is_refused_by_name() {
        let mut marked = "\u{feff}{}\n".as_bytes();
        assert_eq!(skip_bom(&mut marked).unwrap(), 3);
        assert_eq!(marked, b"{}\n");

        let error = skip_bom(&mut b"\xff\xfe{\0".as_slice()).unwrap_err();
        assert_eq!(error.to_string(), "this is UTF-16 text: save it as UTF-8");
    }

    #[test]
    fn an_older_reply_is_described_by_what_its_version_sent() {
        let line = r#"{"key":"0","model":"anthropic:m","temperature":1.8,"system":"","prompt":"",
            "tokens_out_max":200,"reply":"","tokens_in":1,"tokens_out":1}"#;
        let stored: StoredReply<'_> = serde_json::from_str(line).unwrap();
        let origin = as_sent(stored.origin);
        assert_eq!(
            (origin.temperature, origin.tokens_out_max),
            (Some(1.0), None)
        );
    }
}
