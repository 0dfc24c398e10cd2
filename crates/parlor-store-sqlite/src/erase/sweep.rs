//! Overwrites unused bytes, page by page, while the database is in use.
//!
//! `secure_delete` overwrites a row in place. But SQLite moves rows within and between pages to make room, and
//! leaves copies behind, so a copy may survive the row's deletion. `VACUUM` would rewrite the whole database, need
//! twice its space, and block other writers meanwhile.
//!
//! Each part is read first, and only redone in a write transaction if it needs cleaning. Pages may have changed
//! roles by then, so the path from the root of their tree is walked again.

use super::Turn;
use super::page::{self, TreePage};
use crate::codec::first;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use rusqlite::Connection;
use std::time::Instant;

const READ: &str = "SELECT data FROM sqlite_dbpage WHERE pgno = ?1";
const WRITE: &str = "UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1";
const ROOTS: &str = "SELECT rootpage FROM sqlite_schema WHERE rootpage > 0";
const IS_ROOT: &str = "SELECT 1 FROM sqlite_schema WHERE rootpage = ?1";
/// The root page of the schema tree, which lists all other trees.
const SCHEMA: u32 = 1;
/// Maximum number of passes: trees may change during a sweep, so missed pages are revisited.
const ROUNDS_MAX: usize = 4;
/// More levels than any tree has.
const LEVELS_MAX: usize = 20;
/// Free pages that are overwritten in one transaction.
const FREE_AT_ONCE: usize = 256;

/// True where SQLite was built so that pages can be read and written (see `.cargo/config.toml`).
pub(super) fn is_possible(conn: &Connection) -> bool {
    conn.prepare_cached(READ).is_ok()
}

/// The path from the root of a tree to an interior page, or to the root itself.
struct TreePath {
    pages: Vec<u32>,
    /// True if the children of the last page are leaves.
    has_leaves: bool,
}

/// A set of page numbers.
#[derive(Default)]
struct PageSet(Vec<bool>);

impl PageSet {
    fn has(&self, page: u32) -> bool {
        self.0.get(page as usize).copied().unwrap_or_default()
    }

    fn add(&mut self, page: u32) {
        let at = page as usize;
        if at >= self.0.len() {
            self.0.resize(at + 1, false);
        }
        self.0[at] = true;
    }
}

pub(super) struct PageSweep<'a> {
    conn: &'a Connection,
    turn: &'a Turn,
    /// False once there is no time left.
    has_time: &'a dyn Fn() -> bool,
    seen: PageSet,
    /// Free pages known to be all zeros.
    empty: PageSet,
}

impl<'a> PageSweep<'a> {
    pub(super) fn new(
        conn: &'a Connection,
        turn: &'a Turn,
        has_time: &'a dyn Fn() -> bool,
    ) -> Self {
        Self {
            conn,
            turn,
            has_time,
            seen: PageSet::default(),
            empty: PageSet::default(),
        }
    }

    /// Sweeps the whole database. Returns false if it ran out of time.
    pub(super) fn run(mut self) -> Result<bool> {
        for _ in 0..ROUNDS_MAX {
            let mut found_new = false;
            for root in self.roots()? {
                for path in self.paths(root)? {
                    if !(self.has_time)() {
                        return Ok(false);
                    }
                    found_new |= self.clean_path(&path)?;
                }
            }
            if !found_new {
                break;
            }
        }
        while self.transaction(false, |sweep| sweep.free_pages(false))? {
            if !(self.has_time)() {
                return Ok(false);
            }
            self.transaction(true, |sweep| sweep.free_pages(true))?;
        }
        Ok(true)
    }

    fn roots(&self) -> Result<Vec<u32>> {
        let roots = self.conn.rows(ROOTS, [], first)?;
        Ok([SCHEMA].into_iter().chain(roots).collect())
    }

    /// The paths to all interior pages of a tree, or to its root if it has none.
    fn paths(&mut self, root: u32) -> Result<Vec<TreePath>> {
        self.transaction(false, |sweep| {
            let mut inner = 0;
            let mut next = root;
            while inner < LEVELS_MAX
                && let Some(child) = sweep.children(next)?.first()
            {
                (inner, next) = (inner + 1, *child);
            }
            let mut paths = Vec::new();
            let mut level = vec![vec![root]];
            for depth in (0..inner).rev() {
                let mut below = Vec::new();
                for pages in level {
                    let last = pages.last().copied().unwrap_or(root);
                    if depth > 0 {
                        let children = sweep.children(last)?.into_iter();
                        below.extend(children.map(|child| [&pages[..], &[child]].concat()));
                    }
                    let has_leaves = depth == 0;
                    paths.push(TreePath { pages, has_leaves });
                }
                level = below;
            }
            if inner == 0 {
                paths.push(TreePath {
                    pages: vec![root],
                    has_leaves: false,
                });
            }
            Ok(paths)
        })
    }

    /// Cleans the page at the end of a path, and the leaves below it. Returns true if it saw new pages or the path
    /// no longer exists.
    fn clean_path(&mut self, path: &TreePath) -> Result<bool> {
        let mut end = None;
        let found = self.transaction(false, |sweep| {
            end = sweep.end_of(path)?;
            let pages = end.iter().flatten().copied();
            let new: Vec<_> = pages.filter(|page| !sweep.seen.has(*page)).collect();
            end = end.take().map(|_| new);
            sweep.clean(end.as_deref().unwrap_or_default(), false)
        })?;
        if found {
            let began = Instant::now();
            self.transaction(true, |sweep| {
                end = sweep.end_of(path)?;
                sweep.clean(end.as_deref().unwrap_or_default(), true)
            })?;
            // Give other writers a turn.
            std::thread::sleep(began.elapsed());
        }
        let Some(pages) = end else {
            return Ok(true);
        };
        for page in &pages {
            self.seen.add(*page);
        }
        Ok(!pages.is_empty())
    }

    /// The page at the end of a path and the leaves below it; `None` if the path no longer exists.
    fn end_of(&self, path: &TreePath) -> Result<Option<Vec<u32>>> {
        let (Some(root), Some(last)) = (path.pages.first(), path.pages.last()) else {
            return Ok(None);
        };
        if *root != SCHEMA && !self.conn.exists(IS_ROOT, params![root])? {
            return Ok(None);
        }
        for step in path.pages.windows(2) {
            if let [above, below] = step
                && !self.children(*above)?.contains(below)
            {
                return Ok(None);
            }
        }
        let mut pages = vec![*last];
        if path.has_leaves {
            pages.extend(self.children(*last)?);
        }
        Ok(Some(pages))
    }

    /// Cleans b-tree pages or, without `write`, only checks whether any of them needs it.
    fn clean(&self, pages: &[u32], write: bool) -> Result<bool> {
        let mut found = false;
        for number in pages {
            let Some(mut data) = self.read(*number)? else {
                continue;
            };
            let overflows = TreePage::read(*number, &data).and_then(|page| page.overflows());
            for overflow in overflows.unwrap_or_default() {
                found |= self.clean_overflow(overflow, write)?;
            }
            if page::clean_tree_page(*number, &mut data) == Some(true) {
                found = true;
                self.write(*number, &data, write)?;
            }
            if found && !write {
                break;
            }
        }
        Ok(found)
    }

    /// Cleans the tail of a cell's last overflow page.
    fn clean_overflow(&self, overflow: page::Overflow, write: bool) -> Result<bool> {
        let (mut number, mut left) = (overflow.first, overflow.bytes);
        loop {
            let Some(mut data) = self.read(number)? else {
                return Ok(false);
            };
            let room = page::overflow_room(data.len());
            if left > room {
                left -= room;
                match page::after_overflow(&data) {
                    None | Some(0) => return Ok(false),
                    Some(next) => number = next,
                }
                continue;
            }
            let cleaned = page::clean_overflow_page(&mut data, left) == Some(true);
            if cleaned {
                self.write(number, &data, write)?;
            }
            return Ok(cleaned);
        }
    }

    /// Zeroes some free pages or, without `write`, only checks whether any of them needs it.
    fn free_pages(&mut self, write: bool) -> Result<bool> {
        let first = self.read(SCHEMA)?;
        let mut list = first.as_deref().and_then(page::first_free);
        let mut cleaned = 0;
        while let Some(number) = list.filter(|number| *number != 0) {
            let Some(mut data) = self.read(number)? else {
                break;
            };
            let Some((next, free)) = page::free_list(&data) else {
                break;
            };
            if page::clean_free_list(&mut data) == Some(true) {
                cleaned += 1;
                self.write(number, &data, write)?;
            }
            for number in free {
                if self.empty.has(number) {
                    continue;
                }
                let Some(mut data) = self.read(number)? else {
                    continue;
                };
                let had_something = page::clean(&mut data);
                if had_something {
                    cleaned += 1;
                    self.write(number, &data, write)?;
                }
                if write || !had_something {
                    self.empty.add(number);
                }
                if cleaned >= if write { FREE_AT_ONCE } else { 1 } {
                    return Ok(true);
                }
            }
            list = Some(next);
        }
        Ok(cleaned > 0)
    }

    fn children(&self, number: u32) -> Result<Vec<u32>> {
        let data = self.read(number)?;
        let page = data
            .as_deref()
            .and_then(|data| TreePage::read(number, data));
        Ok(page.and_then(|page| page.children()).unwrap_or_default())
    }

    fn read(&self, number: u32) -> Result<Option<Vec<u8>>> {
        self.conn.row(READ, params![number], first)
    }

    fn write(&self, number: u32, data: &[u8], write: bool) -> Result<()> {
        if write {
            self.conn.run(WRITE, params![number, data])?;
        }
        Ok(())
    }

    /// Runs `work` in one snapshot. With `write`, other writers are blocked meanwhile.
    fn transaction<T>(
        &mut self,
        write: bool,
        work: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        let turn = write.then(|| self.turn.lock());
        let begin = if write { "BEGIN IMMEDIATE" } else { "BEGIN" };
        self.conn.execute_batch(begin)?;
        let done = work(self);
        let end = if done.is_ok() { "COMMIT" } else { "ROLLBACK" };
        self.conn.execute_batch(end)?;
        drop(turn);
        done
    }
}
