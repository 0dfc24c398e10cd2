//! A command that lacks the server's settings never succeeds on another store.

use parlor_blackbox::{Api, Database, Ended, Server, Signed, command, ended};
use reqwest::Method;
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn default_data_dir(home: &Path) -> PathBuf {
    home.join(".local/share/parlor")
}

fn parlor(home: &Path, args: &str) -> Command {
    let mut parlor = command(home);
    parlor
        .args(args.split(' '))
        .env("PATH", std::env::var_os("PATH").unwrap());
    parlor
}

async fn run(home: &Path, args: &str) -> Ended {
    ended(parlor(home, args)).await
}

/// Runs a server until Ann has signed up and begun a chat. Returns its log.
async fn serve_ann(home: &Path, flags: &str) -> String {
    let up = format!("up friends --quiet --no-start --listen=127.0.0.1:0 {flags}");
    let mut server = Server::start("parlor up", parlor(home, &up));
    let api = server.ready().await.api().await;
    let ann = Signed::up(&api, "ann").await;
    let begin = api
        .request(Method::POST, "/me/sessions")
        .bearer_auth(&ann.token);
    Api::send(begin.json(&json!({ "character": "joey" })))
        .await
        .expect(201);
    server.terminate().await;
    server.log()
}

#[tokio::test]
async fn a_command_that_adds_nothing_creates_no_store() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    for args in [
        "account list",
        "account suspend ann",
        "archive --before 2020-01-01",
        "backup today.backup",
        "bonds --world friends",
        "card list",
        "check friends --against-store",
        "dead-letters list",
        "export --world friends",
        "key list",
        "key revoke pk-1a2b3c4d",
        "key rotate-signing",
        "knows --searches",
        "migrate --check",
        "retention",
        "usage",
        "webhook list",
    ] {
        let refused = run(home, args).await;
        let said = format!("{}{}", refused.out, refused.err);
        assert_ne!(refused.code, Some(0), "{args}");
        assert!(
            said.contains("there is no store at") && said.contains("--data-dir"),
            "{args}: {said}"
        );
    }

    let packed = run(home, "world export friends").await;
    assert!(
        packed.err.contains("there is no store at"),
        "{}",
        packed.err
    );
    let _ = packed.well();
    assert!(!default_data_dir(home).exists());
}

#[tokio::test]
async fn a_command_that_comes_before_the_first_start_says_where_it_has_created_the_store() {
    for args in [
        "key create",
        "account invite",
        "webhook add http://127.0.0.1:9/hook",
        "migrate",
    ] {
        let home = tempfile::tempdir().unwrap();
        let file = default_data_dir(home.path()).join("parlor.db");
        let note = format!("created a new store at {}", file.display());

        let first = run(home.path(), args).await;
        let second = run(home.path(), args).await;

        assert!(first.err.contains(&note), "{args}: {}", first.err);
        assert!(
            !second.err.contains("created a new store"),
            "{args}: {}",
            second.err
        );
        assert_eq!((first.code, second.code), (Some(0), Some(0)), "{args}");
    }
}

/// `shown` is the part of the other store's address that messages have.
async fn the_store_that_was_left_behind_is_refused(other: &str, shown: &str) {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let _ = run(home, "migrate").await.well();
    serve_ann(home, &format!("--store {other}")).await;

    for args in [
        "backup today.backup",
        "account list",
        "account suspend ann",
        "key create",
        "migrate",
        "restore --rouse",
        "doctor --url http://127.0.0.1:9",
    ] {
        let refused = run(home, args).await;
        let said = format!("{}{}", refused.out, refused.err);
        assert_ne!(refused.code, Some(0), "{args}");
        assert!(
            said.contains(shown) && said.contains("parlor/parlor.db"),
            "{args}: {said}"
        );
    }

    let current = run(home, &format!("backup new.backup --store {other}"))
        .await
        .well();
    assert!(current.contains("with 1 account and 1 talk\n"), "{current}");
    let old = run(home, "backup old.backup --store sqlite").await.well();
    assert!(old.contains("with 0 accounts and 0 talks"), "{old}");

    let log = serve_ann(home, "--seed 1").await;
    assert!(
        log.contains("the last server") && log.contains(shown),
        "{log}"
    );
    assert!(run(home, "account list").await.well().contains("ann"));
}

#[tokio::test]
async fn commands_refuse_the_default_file_while_the_server_uses_another() {
    the_store_that_was_left_behind_is_refused("sqlite:elsewhere.db", "/elsewhere.db").await;
}

#[tokio::test]
async fn commands_refuse_the_default_store_after_a_server_with_another_directory() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    serve_ann(home, "--seed 1").await;
    serve_ann(home, "--data-dir other").await;
    let failed_start = run(home, "up --listen=127.0.0.1:0 --llm opnai:x").await;
    assert_ne!(failed_start.code, Some(0));

    for args in ["backup today.backup", "key rotate-signing"] {
        let refused = run(home, args).await;
        assert_ne!(refused.code, Some(0), "{args}");
        let names_both =
            refused.err.contains("other/parlor.db") && refused.err.contains("parlor/parlor.db");
        assert!(names_both, "{args}: {}", refused.err);
    }
    for args in [
        "account list --data-dir other",
        "account list --store sqlite",
    ] {
        assert!(run(home, args).await.well().contains("ann"), "{args}");
    }
}

#[tokio::test]
async fn commands_take_the_default_store_while_a_server_runs_on_it() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let up = parlor(home, "up friends --quiet --no-start --listen=127.0.0.1:0");
    let mut usual = Server::start("parlor up", up);
    usual.ready().await;
    serve_ann(home, "--data-dir other").await;

    assert!(!run(home, "account list").await.well().contains("ann"));
    usual.terminate().await;
    assert_ne!(run(home, "account list").await.code, Some(0));
}

#[tokio::test]
async fn a_backup_finds_the_files_of_its_store_and_claims_no_others() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    serve_ann(home, "--data-dir other --store sqlite:apart.db").await;
    fs::write(home.join("other/own-life.json"), "{}").unwrap();

    let found = run(home, "backup a.backup --store sqlite:apart.db").await;
    assert!(!found.err.contains("warning"), "{}", found.err);
    assert!(found.well().contains("own-life.json"));

    let missed = run(
        home,
        "backup b.backup --store sqlite:apart.db --data-dir wrong",
    )
    .await;
    assert!(missed.err.contains("may lack"), "{}", missed.err);
    assert!(!missed.well().contains("own-life.json"));
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn commands_refuse_the_old_file_after_a_move_to_postgres() {
    let database = Database::fresh().await;
    let (_, place) = database.url.split_once('@').unwrap();
    the_store_that_was_left_behind_is_refused(&database.url, place).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn reading_an_empty_database_creates_no_tables_and_a_note_has_no_password() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let database = Database::fresh().await;
    // The test server accepts any password.
    let store = format!(
        "--store {}",
        database.url.replace("parlor@", "parlor:secret@")
    );
    for _ in 0..2 {
        let refused = run(home, &format!("account list {store}")).await;
        assert!(
            refused.err.contains("there is no store at"),
            "{}",
            refused.err
        );
    }

    serve_ann(home, &store).await;

    let note = fs::read_to_string(default_data_dir(home).join("store-in-use.txt")).unwrap();
    assert!(note.contains(":***@") && !note.contains("secret"), "{note}");
}

#[tokio::test]
async fn a_tilde_means_the_home_directory_unless_a_folder_of_that_name_has_the_data() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let work = home.join("work");
    fs::create_dir(&work).unwrap();
    let in_work = async |args: &str| {
        let mut parlor = parlor(home, args);
        parlor.current_dir(&work);
        ended(parlor).await
    };

    let _ = in_work("migrate --data-dir=~/new").await.well();
    let _ = in_work("migrate --store=sqlite:~/file.db?lines=kept")
        .await
        .well();
    assert!(home.join("new/parlor.db").exists() && home.join("file.db").exists());
    assert!(!work.join("~").exists());

    let key = in_work("key create --data-dir=./~/old --name earlier").await;
    let _ = key.well();
    let listed = in_work("key list --data-dir=~/old").await;
    assert!(listed.err.contains("a folder named ~"), "{}", listed.err);
    assert!(listed.well().contains("earlier"));
    assert!(!home.join("old").exists());
}
