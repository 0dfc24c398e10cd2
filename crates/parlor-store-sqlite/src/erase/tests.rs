//! These tests search the files themselves for the deleted bytes.

use super::*;
use crate::{SqliteOptions, SqliteStore};
use parlor_model::{Clock, Dice, SystemClock};
use parlor_ports::sessions::Sessions;
use parlor_ports::store::Upkeep;
use std::sync::Arc;
use tempfile::TempDir;
use uuid::Uuid;

const PEOPLE: usize = 40;
const LINES: usize = 3_000;

struct Book {
    store: SqliteStore,
    dir: TempDir,
}

impl Book {
    async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let options = SqliteOptions::file(dir.path().join("parlor.db"));
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let store = SqliteStore::open(options, clock).await.unwrap();
        store.migrate().await.unwrap();
        Self { store, dir }
    }

    /// Many people's lines, of every length, in the order in which people talk: all mixed up.
    async fn fill(&self, seed: u64) {
        let fill = move |tx: &mut crate::writer::Tx<'_>| {
            let mut dice = Dice::new(seed, Uuid::nil()).roll("fill");
            let mut session = tx.conn.prepare(
                "INSERT INTO sessions (seq, id, world, character, owner, username, status, lines, created_at, \
                 updated_at, lease_until) VALUES (?1, ?2, 'w', 'c', ?2, ?3, 0, 0, 0, 0, 0)",
            )?;
            for person in 0..PEOPLE {
                session.execute(params![person as i64, owner(person), name(person)])?;
            }
            let mut line = tx.conn.prepare(
                "INSERT INTO session_lines (session, ord, id, role, fallback, at, text) \
                 VALUES (?1, ?2, randomblob(16), 1, 0, 0, ?3)",
            )?;
            for n in 0..LINES {
                let person = dice.below(PEOPLE);
                let text = format!("{} {}", name(person), "blah ".repeat(1 + dice.below(200)));
                line.execute(params![person as i64, n as i64, text])?;
            }
            Ok(())
        };
        self.store.write("fill", fill).await.unwrap();
    }

    async fn delete(&self, person: usize) {
        let gone = self.store.delete_sessions_of(owner(person)).await.unwrap();
        assert_eq!(gone.len(), 1);
    }

    fn has(&self, word: &str) -> bool {
        let files = std::fs::read_dir(self.dir.path()).unwrap();
        files.into_iter().any(|file| {
            let bytes = std::fs::read(file.unwrap().path()).unwrap();
            memchr::memmem::find(&bytes, word.as_bytes()).is_some()
        })
    }

    async fn until_erased(&self, person: usize) {
        let gone = async {
            while self.has(&name(person)) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let gone = tokio::time::timeout(Duration::from_secs(30), gone).await;
        assert!(gone.is_ok(), "{} is still in the files", name(person));
    }

    async fn verdict(&self) -> String {
        let check =
            |conn: &Connection| Ok(conn.query_row("PRAGMA integrity_check", [], |row| row.get(0))?);
        self.store.read("check", check).await.unwrap()
    }
}

fn owner(person: usize) -> Uuid {
    Uuid::from_u128((person as u128) << 64 | 7)
}

fn name(person: usize) -> String {
    format!("<person {person:03}>")
}

#[tokio::test]
async fn who_is_deleted_leaves_the_files_and_nobody_else_does() {
    let book = Book::new().await;
    book.fill(1).await;
    let others = book.store.clone();
    let writing = tokio::spawn(async move {
        for n in 0.. {
            let key = format!("key {n} {}", "x".repeat(n % 900));
            let now = chrono::DateTime::UNIX_EPOCH;
            others.remember_key(&key, "digest", now).await.unwrap();
        }
    });
    for gone in [0..10, 10..20] {
        for person in gone.clone() {
            book.delete(person).await;
        }
        for person in gone {
            book.until_erased(person).await;
        }
    }
    writing.abort();
    assert_eq!(book.verdict().await, "ok");
    let lines = |conn: &Connection| {
        let sql = "SELECT count(*) FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq
                   WHERE l.text LIKE s.username || ' blah%'";
        Ok(conn.query_row(sql, [], |row| row.get::<_, i64>(0))?)
    };
    let all = |conn: &Connection| {
        let sql = "SELECT count(*) FROM session_lines";
        Ok(conn.query_row(sql, [], |row| row.get::<_, i64>(0))?)
    };
    let (whole, all) = (
        book.store.read("count", lines).await.unwrap(),
        book.store.read("count", all).await.unwrap(),
    );
    assert_eq!(whole, all);
    assert!(all > LINES as i64 / 3);
    book.store.close().await;
}

#[tokio::test]
async fn a_store_that_is_closed_has_erased_what_was_deleted() {
    let book = Book::new().await;
    book.fill(2).await;
    book.delete(3).await;
    book.store.close().await;
    assert!(!book.has(&name(3)) && book.has(&name(4)));
}
