//! The messages of one import, stored compactly. They arrive in file order, but a dialect that speaks them needs
//! them grouped by conversation.

use super::{ChatFormat, ExportMessage, Pseudonyms, Skips, redact, written_name};
use chrono::{NaiveDateTime, TimeDelta};
use indexmap::IndexMap;
use std::borrow::Cow;
use std::collections::HashMap;
use std::io::{self, Write};

const MESSAGES_MAX: usize = 5_000_000;
/// Maximum total size of their texts, in bytes.
const TEXT_BYTES_MAX: usize = 1 << 30;
/// Maximum number of distinct people.
pub(super) const PEOPLE_MAX: usize = 100_000;
/// Texts are stored in pages, so that adding more never moves them.
const PAGE_BYTES: usize = 1 << 20;
/// A message after this much silence doesn't count as a reply.
const SILENCE: TimeDelta = TimeDelta::hours(6);

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "more than {MESSAGES_MAX} messages, {} MiB of text or {PEOPLE_MAX} people: import fewer files at once",
    TEXT_BYTES_MAX >> 20
)]
pub struct Full;

#[derive(Debug, Clone, Copy)]
struct CollectedMessage {
    thread: u32,
    from: u32,
    page: u32,
    start: u32,
    length: u32,
    at: Option<NaiveDateTime>,
}

/// Messages of one import.
#[derive(Debug, Default)]
pub struct Collection {
    pages: Vec<String>,
    bytes: usize,
    entries: Vec<CollectedMessage>,
    /// The number of entries from previous files.
    entries_before: usize,
    /// The number of messages by each name in the export.
    people: IndexMap<String, u64>,
    /// The number of threads in previous files.
    threads_before: u32,
    threads: u32,
    /// The time of the previous message in the current file, used for a message that has none.
    last_at: Option<NaiveDateTime>,
    skips: Skips,
}

impl Collection {
    /// Adds a message of the current file.
    pub fn add(&mut self, message: &ExportMessage) -> Result<(), Full> {
        self.bytes += message.text.len();
        if self.entries.len() >= MESSAGES_MAX || self.bytes > TEXT_BYTES_MAX {
            return Err(Full);
        }
        let from = self.count_message_by(&message.from)?;
        let thread = self.threads_before.saturating_add(message.thread);
        self.threads = self.threads.max(thread.saturating_add(1));

        let (page, start) = self.store(&message.text);
        let at = message.at.or(self.last_at);
        self.last_at = at;
        self.entries.push(CollectedMessage {
            thread,
            from,
            page,
            start,
            length: message.text.len() as u32,
            at,
        });
        Ok(())
    }

    /// Counts a message by the person with this name, and returns their index.
    fn count_message_by(&mut self, name: &str) -> Result<u32, Full> {
        let id = match self.people.get_index_of(name) {
            Some(id) => id,
            None if self.people.len() >= PEOPLE_MAX => return Err(Full),
            None => self.people.insert_full(name.to_owned(), 0).0,
        };
        self.people[id] += 1;
        Ok(id as u32)
    }

    /// Appends a text to the pages, and returns the number of its page and its offset there.
    fn store(&mut self, text: &str) -> (u32, u32) {
        let fits_last_page = self
            .pages
            .last()
            .is_some_and(|page| page.len() + text.len() <= PAGE_BYTES);
        if !fits_last_page {
            self.pages
                .push(String::with_capacity(PAGE_BYTES.max(text.len())));
        }
        let number = self.pages.len() - 1;
        let page = &mut self.pages[number];
        let start = page.len() as u32;
        page.push_str(text);
        (number as u32, start)
    }

    /// Ends the current file; later messages belong to new conversations.
    pub fn end_file(&mut self, format: ChatFormat, skips: &Skips) {
        if format.is_in_order() {
            self.align_times_with_order();
        }
        self.entries_before = self.entries.len();
        self.threads_before = self.threads;
        self.last_at = None;
        self.skips.add(skips);
    }

    /// Makes the current file's timestamps follow its message order, whatever the clock showed.
    fn align_times_with_order(&mut self) {
        let mut latest_by_thread: HashMap<u32, Option<NaiveDateTime>> = HashMap::new();
        for entry in self.entries.iter_mut().skip(self.entries_before) {
            let last = latest_by_thread.entry(entry.thread).or_default();
            entry.at = entry.at.max(*last);
            *last = entry.at;
        }
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub fn threads(&self) -> u32 {
        self.threads
    }

    pub fn skips(&self) -> Skips {
        self.skips
    }

    /// Each author's name and number of messages, in order of their first message.
    pub fn people(&self) -> impl Iterator<Item = (&str, u64)> + Clone {
        self.people.iter().map(|(name, count)| (&**name, *count))
    }

    /// The earliest and the latest timestamp.
    pub fn dates(&self) -> Option<(NaiveDateTime, NaiveDateTime)> {
        let dates = self.entries.iter().filter_map(|entry| entry.at);
        Some((dates.clone().min()?, dates.max()?))
    }

    /// Groups the messages by conversation, each sorted by time.
    pub fn sort(&mut self) {
        self.entries.sort_by_key(|entry| (entry.thread, entry.at));
    }

    /// The same conversations with pseudonyms, and without addresses or contact details. Messages that end up empty
    /// are dropped.
    ///
    /// # Errors
    /// [`Full`] if the new names make the import too large.
    pub fn concealed(
        mut self,
        pseudonyms: Option<&Pseudonyms>,
        redacted: bool,
    ) -> Result<Self, Full> {
        let names: Vec<String> = self
            .people
            .keys()
            .map(|name| match pseudonyms {
                Some(pseudonyms) => pseudonyms.name(name),
                None => name.clone(),
            })
            .collect();

        let mut out = Self {
            skips: self.skips,
            ..Self::default()
        };

        let mut page = 0;
        for entry in std::mem::take(&mut self.entries) {
            // Free each page as soon as it has been read.
            while page < entry.page as usize {
                self.pages[page] = String::new();
                page += 1;
            }
            let mut text = Cow::Borrowed(self.text(&entry));
            if redacted {
                text = Cow::Owned(redact(&text));
            }
            if let Some(pseudonyms) = pseudonyms {
                text = Cow::Owned(pseudonyms.text(&text));
            }
            if text.is_empty() {
                out.skips.media += 1;
                continue;
            }

            out.add(&ExportMessage {
                thread: entry.thread,
                from: names[entry.from as usize].clone(),
                text: text.into_owned(),
                at: entry.at,
            })?;
        }
        Ok(out)
    }

    /// Keeps only one person's lines, each with the line that it answers.
    pub fn keep_only(&mut self, who: &str) {
        let who = self.people.get_index_of(who);
        let is_theirs = |entry: &CollectedMessage| Some(entry.from as usize) == who;

        let mut keeps = Vec::with_capacity(self.entries.len());
        for (at, entry) in self.entries.iter().enumerate() {
            let next = self.entries.get(at + 1);
            let is_answered_by_them =
                next.is_some_and(|next| is_theirs(next) && next.thread == entry.thread);
            keeps.push(is_theirs(entry) || is_answered_by_them);
        }

        let mut keeps = keeps.into_iter();
        self.entries.retain(|_| keeps.next().unwrap_or(false));
    }

    fn text(&self, entry: &CollectedMessage) -> &str {
        let start = entry.start as usize;
        &self.pages[entry.page as usize][start..start + entry.length as usize]
    }

    /// The messages: name and text.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.entries
            .iter()
            .map(|entry| (self.name(entry), self.text(entry)))
    }

    fn name(&self, entry: &CollectedMessage) -> &str {
        self.people
            .get_index(entry.from as usize)
            .map_or("", |(name, _)| name)
    }

    /// Writes them in the form [`super::ChatFormat::Plain`], one conversation after the other, at most
    /// `bytes_max` bytes: the oldest are left out. Returns the number of messages written.
    pub fn write_plain(&self, out: &mut impl Write, bytes_max: usize) -> io::Result<usize> {
        let names: Vec<_> = self.people().map(|(name, _)| written_name(name)).collect();
        let oldest = self.oldest_that_fits(&names, bytes_max);
        let mut last: Option<&CollectedMessage> = None;
        let mut written = 0;
        for (number, entry) in self.entries.iter().enumerate() {
            if (entry.at, number) < oldest {
                continue;
            }
            if last.is_some_and(|last| starts_conversation(last, entry)) {
                out.write_all(b"\n")?;
            }
            let name = &names[entry.from as usize];
            writeln!(out, "{name}: {}", self.text(entry))?;
            last = Some(entry);
            written += 1;
        }
        Ok(written)
    }

    /// The time and index of the oldest message to write, so that it and all newer ones fit into `bytes_max`. If none
    /// fits, the result is greater than any message's.
    fn oldest_that_fits(
        &self,
        names: &[String],
        bytes_max: usize,
    ) -> (Option<NaiveDateTime>, usize) {
        // A colon, a space, a newline, and the blank line before a new conversation.
        let size =
            |entry: &CollectedMessage| names[entry.from as usize].len() + entry.length as usize + 4;
        if self.entries.iter().map(size).sum::<usize>() <= bytes_max {
            return (None, 0);
        }

        let mut order: Vec<usize> = (0..self.entries.len()).collect();
        order.sort_unstable_by_key(|number| (self.entries[*number].at, *number));
        let mut bytes_left = bytes_max;
        // This sorts after every message, for the case that not even the newest fits.
        let mut oldest = (Some(NaiveDateTime::MAX), usize::MAX);
        for &number in order.iter().rev() {
            let entry = &self.entries[number];
            let Some(remaining) = bytes_left.checked_sub(size(entry)) else {
                break;
            };
            bytes_left = remaining;
            oldest = (entry.at, number);
        }
        oldest
    }
}

/// True if `next` starts a new conversation: another thread, or after a long silence.
fn starts_conversation(last: &CollectedMessage, next: &CollectedMessage) -> bool {
    let silence = next
        .at
        .zip(last.at)
        .is_some_and(|(next, last)| next - last > SILENCE);
    last.thread != next.thread || silence
}
