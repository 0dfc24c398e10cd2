//! An operator's mistakes with backups, restores and upgrades lose no data.

use crate::ross_to_rachel;
use crate::store::formats::{self, unpacked};
use parlor_blackbox::{Database, Ended, Receiver, Scratch, Server, command, ended, until};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use std::fs;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;
use tempfile::TempDir;

/// The binary in `dir` with this store, and with PostgreSQL's programs on its path.
fn with_store(dir: &TempDir, store: &str, args: &str) -> Command {
    let mut parlor = command(dir.path());
    parlor
        .args(args.split(' '))
        .args(["--data-dir=.", "--store", store]);
    parlor.env("PATH", std::env::var_os("PATH").unwrap());
    parlor
}

async fn parlor(dir: &TempDir, store: &str, args: &str) -> Ended {
    ended(with_store(dir, store, args)).await
}

async fn accounts(dir: &TempDir, store: &str) -> String {
    parlor(dir, store, "account list --json").await.well()
}

async fn assert_refused(dir: &TempDir, store: &str, file: &str, reason: &str) {
    let before = accounts(dir, store).await;
    let refused = parlor(dir, store, &format!("restore {file} --replace")).await;
    assert_eq!(refused.code, Some(2), "{refused:?}");
    assert!(refused.err.contains(reason), "{refused:?}");
    assert_eq!(accounts(dir, store).await, before);
}

fn files_with(dir: &TempDir, part: &str) -> Vec<String> {
    let names = fs::read_dir(dir.path()).unwrap();
    let names = names.map(|file| file.unwrap().file_name().into_string().unwrap());
    names.filter(|name| name.contains(part)).collect()
}

fn schema_version(file: &Path) -> i64 {
    let database = rusqlite::Connection::open(file).unwrap();
    database
        .query_row("PRAGMA user_version", [], |row| row.get(0))
        .unwrap()
}

/// Copies the example store of a data format into `dir`, as a backup.
fn backup_of(format: &str, dir: &TempDir) -> PathBuf {
    let file = dir.path().join(format!("{format}.backup"));
    fs::copy(unpacked(format).path().join("parlor.db"), &file).unwrap();
    file
}

async fn sql(database: &Database, statements: &str) {
    let mut connection = PgConnection::connect(&database.url).await.unwrap();
    let statements = sqlx::raw_sql(AssertSqlSafe(statements.to_owned()));
    statements.execute(&mut connection).await.unwrap();
}

async fn number(database: &Database, query: &'static str) -> i64 {
    let mut connection = PgConnection::connect(&database.url).await.unwrap();
    sqlx::query_scalar(query)
        .fetch_one(&mut connection)
        .await
        .unwrap()
}

/// The text of a dump of the whole database, made without Parlor.
fn pg_dump(database: &Database, args: &[&str]) -> String {
    let dumped = Command::new("pg_dump")
        .args(args)
        .arg(&database.url)
        .output()
        .unwrap();
    assert!(dumped.status.success(), "{dumped:?}");
    // Newer versions put a random key on lines that begin with a backslash.
    let text = String::from_utf8(dumped.stdout).unwrap();
    text.lines()
        .filter(|line| !line.starts_with('\\'))
        .collect::<Vec<_>>()
        .join("\n")
}

async fn wrong_files_change_nothing_and_a_replaced_store_can_be_restored(store: &str) {
    let dir = tempfile::tempdir().unwrap();
    backup_of("format-11", &dir);
    backup_of("format-1", &dir);
    let _ = parlor(&dir, store, "restore format-11.backup").await.well();
    let before = accounts(&dir, store).await;

    // While this connection is open, its change is only in the log beside the file.
    let newer = rusqlite::Connection::open(backup_of("format-10", &dir)).unwrap();
    newer.execute_batch("PRAGMA user_version = 999").unwrap();
    assert_refused(&dir, store, "format-10.backup", "newer parlor").await;
    let _ = parlor(&dir, store, "backup whole.backup").await.well();
    let whole = fs::read(dir.path().join("whole.backup")).unwrap();
    fs::write(dir.path().join("cut.backup"), &whole[..whole.len() - 2_000]).unwrap();
    assert_refused(&dir, store, "cut.backup", "nothing was restored").await;
    assert_eq!(files_with(&dir, "replaced"), [""; 0]);

    let replaced = parlor(&dir, store, "restore format-1.backup --replace")
        .await
        .well();
    assert_ne!(accounts(&dir, store).await, before);
    let [saved] = &files_with(&dir, "replaced")[..] else {
        panic!("one file is saved: {replaced}");
    };
    assert!(replaced.contains(saved), "{replaced}");

    let back = format!("restore {saved} --replace --discard");
    let _ = parlor(&dir, store, &back).await.well();
    assert_eq!(accounts(&dir, store).await, before);
    assert_eq!(files_with(&dir, "replaced").len(), 1);
    assert_eq!(files_with(&dir, "restoring"), [""; 0]);
}

#[tokio::test]
async fn a_restore_into_sqlite_checks_first_and_can_be_undone() {
    wrong_files_change_nothing_and_a_replaced_store_can_be_restored("sqlite").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_restore_into_postgresql_checks_first_and_can_be_undone() {
    let database = Database::fresh().await;
    wrong_files_change_nothing_and_a_replaced_store_can_be_restored(&database.url).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn dumps_of_other_programs_newer_versions_and_other_schemas_are_refused() {
    let dir = tempfile::tempdir().unwrap();
    let dump = |database, file: &str, flag| {
        let file = dir.path().join(file);
        pg_dump(
            database,
            &["--format=custom", flag, "--file", file.to_str().unwrap()],
        );
    };
    let ours = Database::fresh().await;
    backup_of("format-11", &dir);
    let _ = parlor(&dir, &ours.url, "restore format-11.backup")
        .await
        .well();

    let other = Database::fresh().await;
    sql(&other, "CREATE TABLE invoices (id int)").await;
    dump(&other, "foreign.dump", "--no-owner");
    assert_refused(&dir, &ours.url, "foreign.dump", "not of a Parlor store").await;

    dump(&ours, "partial.dump", "--exclude-table-data=accounts");
    assert_refused(
        &dir,
        &ours.url,
        "partial.dump",
        "lacks the data of the table accounts",
    )
    .await;

    let own_schema = format!("{}?options=-csearch_path%3Dchats", other.url);
    sql(&other, "CREATE SCHEMA chats").await;
    let _ = parlor(&dir, &own_schema, "migrate").await.well();
    let _ = parlor(&dir, &own_schema, "backup schema.backup")
        .await
        .well();
    let _ = parlor(&dir, &own_schema, "restore schema.backup --replace")
        .await
        .well();
    assert_refused(&dir, &ours.url, "schema.backup", "of the schema chats").await;

    sql(
        &other,
        "UPDATE chats._sqlx_migrations SET version = 9999 WHERE version = 50",
    )
    .await;
    dump(&other, "newer.dump", "--no-owner");
    assert_refused(&dir, &ours.url, "newer.dump", "newer than this program").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_restore_replaces_all_of_parlors_objects_and_no_others() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::fresh().await;
    let store = &database.url;
    backup_of("format-11", &dir);
    let _ = parlor(&dir, store, "restore format-11.backup").await.well();
    let invoices =
        "CREATE TABLE invoices (id serial PRIMARY KEY); INSERT INTO invoices DEFAULT VALUES";
    sql(&database, invoices).await;

    let _ = parlor(&dir, store, "backup own.backup").await.well();
    let listing = Command::new("pg_restore")
        .arg("--list")
        .arg(dir.path().join("own.backup"))
        .output();
    assert!(
        !String::from_utf8(listing.unwrap().stdout)
            .unwrap()
            .contains("TABLE public invoices")
    );
    // Earlier releases dumped the whole database.
    let whole = dir.path().join("whole.backup");
    pg_dump(
        &database,
        &["--format=custom", "--file", whole.to_str().unwrap()],
    );
    sql(
        &database,
        "INSERT INTO invoices DEFAULT VALUES; CREATE TABLE later (id int)",
    )
    .await;

    let described_before = number(&database, "SELECT count(*) FROM pg_description").await;
    let _ = parlor(&dir, store, "restore own.backup --replace")
        .await
        .well();
    let described = number(&database, "SELECT count(*) FROM pg_description").await;
    assert_eq!(described, described_before);
    let schema = pg_dump(&database, &["--schema-only"]);
    let _ = parlor(&dir, store, "restore whole.backup --replace")
        .await
        .well();
    assert_eq!(pg_dump(&database, &["--schema-only"]), schema);
    assert_eq!(number(&database, "SELECT count(*) FROM invoices").await, 2);
    assert_eq!(
        number(&database, "SELECT nextval('invoices_id_seq')").await,
        3
    );

    // Every view, index, constraint and trigger is there that a store gets from its migrations.
    let fresh = Database::fresh().await;
    let _ = parlor(&dir, &fresh.url, "restore format-11.backup")
        .await
        .well();
    sql(&fresh, &format!("{invoices}; CREATE TABLE later (id int)")).await;
    let objects = "SELECT (SELECT count(*) FROM pg_class) + (SELECT count(*) FROM pg_constraint)
        + (SELECT count(*) FROM pg_trigger) + (SELECT count(*) FROM pg_proc) + (SELECT count(*) FROM pg_attrdef)
        + (SELECT count(*) FROM pg_inherits)";
    assert_eq!(
        number(&database, objects).await,
        number(&fresh, objects).await
    );

    sql(
        &database,
        "CREATE VIEW report AS SELECT username FROM accounts",
    )
    .await;
    assert_refused(&dir, store, "own.backup", "view report depends on").await;
}

#[tokio::test]
async fn a_failed_backup_leaves_no_file() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(
        dir.path().join("parlor.db"),
        "this is no database, and it is long enough to tell",
    )
    .unwrap();

    let failed = parlor(&dir, "sqlite", "backup today.backup").await;

    assert_eq!(failed.code, Some(2), "{failed:?}");
    assert_eq!(files_with(&dir, "today"), [""; 0]);
}

#[tokio::test]
async fn reading_never_upgrades_a_store_and_an_upgrade_saves_a_copy() {
    let dir = unpacked("format-5");
    let file = dir.path().join("parlor.db");
    let old = schema_version(&file);

    assert!(accounts(&dir, "sqlite").await.contains("marla"));
    for reading in [
        "export --world friends",
        "usage",
        "key list",
        "webhook list",
        "dead-letters list",
        "knows --searches",
    ] {
        let _ = parlor(&dir, "sqlite", reading).await.well();
    }
    assert_eq!(schema_version(&file), old);
    assert_eq!(files_with(&dir, ".backup"), [""; 0]);

    let upgraded = parlor(&dir, "sqlite", "migrate").await;
    let copy = format!("parlor.db.schema-{old}.backup");
    assert!(upgraded.err.contains(&copy), "{upgraded:?}");
    assert!(schema_version(&file) > old);
    assert_eq!(schema_version(&dir.path().join(copy)), old);
}

#[tokio::test]
async fn an_upgrade_removes_the_unfinished_copy_of_one_that_was_killed() {
    let dir = unpacked("format-5");
    let old = schema_version(&dir.path().join("parlor.db"));
    let files = ["51.part", "51.part-journal", "mine.part", "51.gz"].map(|tail| {
        dir.path()
            .join(format!("parlor.db.schema-{old}.backup.{tail}"))
    });
    for file in &files {
        std::fs::write(file, "half").unwrap();
    }

    let _ = parlor(&dir, "sqlite", "migrate").await.well();

    assert_eq!(files.map(|file| file.exists()), [false, false, true, true]);
}

#[tokio::test]
async fn the_doctor_does_not_describe_a_store_that_the_server_does_not_use() {
    let (used, copy) = (unpacked("format-12"), unpacked("format-12"));
    let up = "up --quiet --no-start --listen=127.0.0.1:0";
    let mut server = Server::start("parlor up", formats::parlor(&used, up));
    server.ready().await;

    let doctor = format!("doctor --url {}", server.api().await.base);
    let missing = tempfile::tempdir().unwrap();
    for dir in [&copy, &missing] {
        let report = ended(formats::parlor(dir, &doctor)).await;
        assert_eq!(report.code, Some(1));
        assert!(report.out.contains("doesn't use"), "{}", report.out);
        assert!(!report.out.contains("retention"), "{}", report.out);
    }
    assert!(!missing.path().join("parlor.db").exists());
}

#[tokio::test]
async fn the_doctor_finds_a_damaged_page_of_sqlite() {
    let dir = unpacked("format-11");
    let file = dir.path().join("parlor.db");
    let place = "SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size WHERE name = 'sessions'";
    let database = rusqlite::Connection::open(&file).unwrap();
    let offset: i64 = database.query_row(place, [], |row| row.get(0)).unwrap();
    drop(database);
    let file = fs::OpenOptions::new().write(true).open(file).unwrap();
    file.write_all_at(&[0xff; 64], offset.try_into().unwrap())
        .unwrap();

    let report = ended(formats::parlor(&dir, "doctor --url=http://127.0.0.1:9"))
        .await
        .out;

    assert!(report.contains("FAIL file"), "{report}");
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_doctor_finds_a_database_that_is_not_utf8() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::fresh().await;
    let latin = "UPDATE pg_database SET encoding = pg_char_to_encoding('LATIN1'), datcollate = 'C', datctype = 'C'
        WHERE datname = current_database()";
    sql(&database, latin).await;

    let report = parlor(&dir, &database.url, "doctor --url=http://127.0.0.1:9")
        .await
        .out;

    assert!(report.contains("encoding is LATIN1"), "{report}");
}

#[tokio::test]
async fn old_webhook_events_are_given_up_only_after_their_own_tries() {
    let receiver = Receiver::start(|_, _| (503, String::new())).await;
    let dir = unpacked("format-11");
    let database = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    // Both events are from 1970. The first has had all of its tries but one.
    let waiting = format!(
        "INSERT INTO webhooks (id, url, secret, world) VALUES (zeroblob(16), '{}', x'07', NULL);
        INSERT INTO webhook_deliveries (webhook, session, kind, ord, at, due_at, tries)
        SELECT zeroblob(16), (SELECT id FROM sessions), 'ending', column1, 0, 0, column2 FROM (VALUES (1, 79), (2, 0))",
        receiver.url
    );
    database.execute_batch(&waiting).unwrap();

    let up = formats::parlor(&dir, "up companions --quiet --listen=127.0.0.1:0");
    let server = Server::start("parlor up", up);

    let tries_of = |lines: u32| {
        let body = format!("\"lines\":{lines}");
        receiver
            .received()
            .iter()
            .filter(|request| request.body.contains(&body))
            .count()
    };
    until("the second event is tried again", || async {
        tries_of(2) >= 3
    })
    .await;
    assert_eq!(tries_of(1), 1);

    let listed = parlor(&dir, "sqlite", "webhook list").await.well();
    assert!(listed.contains("1 waiting, 1 given up"), "{listed}");
    let api = server.api().await;
    let report = parlor(&dir, "sqlite", &format!("doctor --url {}", api.base)).await;
    assert!(
        report.out.contains("FAIL webhook") && report.out.contains("1 given up"),
        "{report:?}"
    );
    until("the metrics count both events", || async {
        let metrics = api.get("/metrics").await.text;
        metrics.contains("parlor_webhook_events_waiting 1")
            && metrics.contains("parlor_webhook_events_given_up 1")
    })
    .await;
}

/// Runs a command once to its end, and then kills it at several points of the time that took. `prepare` runs before
/// each run, and `check` after each kill.
async fn kill_throughout(
    command: impl Fn() -> Command,
    prepare: impl AsyncFn(),
    check: impl AsyncFn(),
) {
    const KILLS: u32 = 4;
    prepare().await;
    let began = Instant::now();
    let _ = ended(command()).await.well();
    let whole = began.elapsed();

    for kill in 1..=KILLS {
        prepare().await;
        let mut running = Server::start("the command", command());
        tokio::time::sleep(whole * kill / (KILLS + 1)).await;
        running.kill();
        check().await;
    }
}

async fn a_killed_restore_leaves_the_old_store_or_the_new_one(store: &str) {
    let dir = tempfile::tempdir().unwrap();
    let contents = async || {
        let said = parlor(&dir, store, "export --world friends").await.well();
        (accounts(&dir, store).await, said)
    };
    let mut states = Vec::new();
    for format in ["format-12", "format-5"] {
        backup_of(format, &dir);
        for args in [
            format!("restore {format}.backup --replace --discard"),
            format!("backup {format}.own"),
        ] {
            let _ = parlor(&dir, store, &args).await.well();
        }
        states.push(contents().await);
    }
    assert_ne!(states[0], states[1]);

    kill_throughout(
        || with_store(&dir, store, "restore format-12.own --replace"),
        async || {
            if contents().await != states[1] {
                let back = "restore format-5.own --replace --discard";
                let _ = parlor(&dir, store, back).await.well();
            }
        },
        async || assert!(states.contains(&contents().await)),
    )
    .await;
}

#[tokio::test]
async fn a_killed_restore_leaves_sqlite_whole() {
    a_killed_restore_leaves_the_old_store_or_the_new_one("sqlite").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_killed_restore_leaves_postgresql_whole() {
    let database = Database::fresh().await;
    a_killed_restore_leaves_the_old_store_or_the_new_one(&database.url).await;
}

#[tokio::test]
async fn a_killed_archive_loses_no_line() {
    let dir = unpacked("format-12");
    let age =
        "UPDATE messages SET created_at = 1579e12; UPDATE conversations SET created_at = 1579e12";
    let database = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    database.execute_batch(age).unwrap();
    let _ = parlor(&dir, "sqlite", "migrate").await.well();
    let lines = || {
        let count = "SELECT count(*) FROM messages";
        database
            .query_row(count, [], |row| row.get::<_, i64>(0))
            .unwrap()
    };
    let all = lines();

    let restore_all = async || {
        for file in files_with(&dir, ".jsonl.gz")
            .iter()
            .filter(|name| !name.ends_with(".part"))
        {
            let restore = format!("archive --restore {file}");
            let _ = parlor(&dir, "sqlite", &restore).await.well();
            fs::remove_file(dir.path().join(file)).unwrap();
        }
        assert_eq!(lines(), all);
    };
    let archive = || with_store(&dir, "sqlite", "archive --before 2020-02-01");
    kill_throughout(archive, restore_all, restore_all).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_doctor_finds_dead_letters_on_kafka() {
    let brokers = std::env::var("PARLOR_TEST_KAFKA_BROKERS").expect("tests/services names them");
    let bus = format!("kafka://{brokers}?partitions=1");
    let database = Database::fresh().await;
    let connection = tokio::sync::Mutex::new(PgConnection::connect(&database.url).await.unwrap());
    let scratch = Scratch::with_gossip_on(bus, database, 0.0);
    let server = scratch.up(&["--pace=300ms"]).await;
    let api = server.api().await;

    let url = format!("--url={}", api.base);
    let doctor = ["doctor", &url, "--world", &scratch.world.source];
    // A step that has already loaded its conversation leaves no dead letter, so this may take more than one try.
    until("the doctor reports the dead letter", || async {
        let id = api.start(&scratch.world.name, &ross_to_rachel()).await;
        api.until_lines(&id, 1).await;

        // The event that is on its way now belongs to no conversation.
        let gone = format!("UPDATE conversations SET id = gen_random_uuid() WHERE id = '{id}'");
        let gone = sqlx::raw_sql(AssertSqlSafe(gone));
        gone.execute(&mut *connection.lock().await).await.unwrap();

        scratch.parlor(&doctor).await.out.contains("FAIL letters")
    })
    .await;
}
