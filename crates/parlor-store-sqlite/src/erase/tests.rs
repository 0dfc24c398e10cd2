//! These tests search the files themselves for the deleted bytes.

use super::*;
use crate::{SqliteOptions, SqliteStore};
use parlor_model::{Dice, ManualClock, SystemClock};
use parlor_ports::sessions::Sessions;
use parlor_ports::store::StoreAdmin;
use std::sync::Arc;
use tempfile::TempDir;
use uuid::Uuid;

const PEOPLE: usize = 40;
const LINES: usize = 3_000;

struct Book {
    store: SqliteStore,
    dir: TempDir,
    clock: Arc<ManualClock>,
}

impl Book {
    async fn new() -> Self {
        let clock = Arc::new(ManualClock::new(SystemClock.now()));
        Self::open(tempfile::tempdir().unwrap(), clock).await
    }

    async fn open(dir: TempDir, clock: Arc<ManualClock>) -> Self {
        let options = SqliteOptions::file(dir.path().join("parlor.db"));
        let store = SqliteStore::open(options, clock.clone()).await.unwrap();
        store.migrate().await.unwrap();
        Self { store, dir, clock }
    }

    /// A store in a file whose pages end with bytes that SQLite leaves to an extension, such as one for checksums.
    async fn with_reserved_bytes(reserved: u8) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("parlor.db");
        let empty = Connection::open(&path).unwrap();
        empty.execute_batch("VACUUM").unwrap();
        drop(empty);
        // https://sqlite.org/fileformat2.html: the reserved bytes, and where the first page's cells begin.
        let mut file = std::fs::read(&path).unwrap();
        file[20] = reserved;
        file[105..107].copy_from_slice(&(4096 - u16::from(reserved)).to_be_bytes());
        std::fs::write(&path, file).unwrap();
        Self::open(dir, Arc::new(ManualClock::new(SystemClock.now()))).await
    }

    /// Adds rows of these lengths that belong to nobody.
    async fn add_others(&self, lengths: Vec<usize>) {
        let add = move |tx: &mut crate::writer::Tx<'_>| {
            tx.conn.execute_batch("CREATE TABLE others (text TEXT)")?;
            for length in &lengths {
                tx.conn
                    .execute("INSERT INTO others VALUES (?1)", ["x".repeat(*length)])?;
            }
            Ok(())
        };
        self.store.write("add", add).await.unwrap();
    }

    async fn count(&self, sql: &'static str) -> i64 {
        let count = move |conn: &Connection| conn.one_row(sql, [], first);
        self.store.read("count", count).await.unwrap()
    }

    /// Adds lines of varying length from many people, interleaved as they would be in real use.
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
        let gone = tokio::time::timeout(Duration::from_secs(90), gone).await;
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
async fn only_the_deleted_peoples_data_is_erased_from_the_files() {
    let book = Book::new().await;
    book.fill(1).await;
    let others = book.store.clone();
    let writing = tokio::spawn(async move {
        for n in 0..usize::MAX {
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
    let whole = "SELECT count(*) FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq
                 WHERE l.text LIKE s.username || ' blah%'";
    let whole = book.count(whole).await;
    let all = book.count("SELECT count(*) FROM session_lines").await;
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

#[tokio::test]
async fn erasing_changes_no_other_row_where_pages_have_reserved_bytes() {
    let book = Book::with_reserved_bytes(8).await;
    book.add_others((4_000..4_400).collect()).await;
    book.fill(3).await;
    book.delete(5).await;
    book.store.close().await;
    assert!(!book.has(&name(5)));
    let file = std::fs::read(book.dir.path().join("parlor.db")).unwrap();
    assert_eq!(file[20], 8);

    let book = Book::open(book.dir, book.clock).await;
    let whole = "SELECT count(*) FROM others WHERE text = printf('%.*c', 3999 + rowid, 'x')";
    assert_eq!(book.count(whole).await, 400);
    assert_eq!(book.verdict().await, "ok");
    book.store.close().await;
}

#[tokio::test]
async fn a_large_file_is_rewritten_within_a_day_even_after_a_restart() {
    let book = Book::new().await;
    let mebibytes = schedule::PROMPT_BYTES_MAX >> 20;
    book.add_others(vec![1 << 20; mebibytes as usize]).await;
    book.fill(4).await;
    for person in 0..PEOPLE / 2 {
        book.delete(person).await;
    }
    book.store.close().await;

    let book = Book::open(book.dir, book.clock).await;
    let waiting = "SELECT count(*) FROM erasures";
    assert_eq!(book.count(waiting).await, PEOPLE as i64 / 2);
    book.clock.advance(schedule::COLLECTED_FOR);
    let done = async {
        while book.count(waiting).await > 0 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let done = tokio::time::timeout(Duration::from_secs(120), done).await;
    assert!(done.is_ok(), "the file is not written anew");
    book.store.close().await;
    let file = std::fs::read(book.dir.path().join("parlor.db")).unwrap();
    for person in 0..PEOPLE {
        let is_there = memchr::memmem::find(&file, name(person).as_bytes()).is_some();
        assert_eq!(is_there, person >= PEOPLE / 2, "{}", name(person));
    }
}
