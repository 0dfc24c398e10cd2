//! Retention and archives, on a store of an earlier release.

use crate::store::formats::{parlor, signed_in, unpacked};
use crate::with_model::text;
use parlor_blackbox::{Database, Server, Socket, ended, until};
use reqwest::Method;
use serde_json::json;
use tempfile::TempDir;

const UP: &str = "up chatlings friends companions --quiet --no-start --listen=127.0.0.1:0";
const ARCHIVE: &str = "archive --before 2020-02-01";
const AGE: &str =
    "UPDATE messages SET created_at = 1579e12; UPDATE conversations SET created_at = 1579e12;
    UPDATE happenings SET at = 1579e12; UPDATE sessions SET updated_at = 1579e12, status = 1;
    UPDATE rooms SET updated_at = 1579e12; DELETE FROM room_hosts";

fn database(dir: &TempDir) -> rusqlite::Connection {
    rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap()
}

fn count(dir: &TempDir, rows: &str) -> i64 {
    database(dir)
        .query_row(&format!("SELECT count(*) FROM {rows}"), [], |row| {
            row.get(0)
        })
        .unwrap()
}

/// A store in which everything happened in January 2020.
fn old_store() -> TempDir {
    let dir = unpacked("format-10");
    database(&dir).execute_batch(AGE).unwrap();
    dir
}

async fn up(dir: &TempDir, settings: &str) -> Server {
    std::fs::write(dir.path().join("parlor.toml"), settings).unwrap();
    let mut server = Server::start("parlor up", parlor(dir, UP));
    server.ready().await;
    server
}

/// Runs `parlor retention` with these flags.
async fn retention(dir: &TempDir, flags: &str) -> String {
    let args = format!("retention {flags}");
    ended(parlor(dir, args.trim())).await.well()
}

async fn up_and_confirm(dir: &TempDir, settings: &str) -> Server {
    let server = up(dir, settings).await;
    server.log_with("is announced for").await;
    retention(dir, "--confirm").await;
    server
}

/// `store` is the line of the settings that names it.
async fn only_a_confirmed_setting_shortens_the_retention(dir: &TempDir, store: &str) {
    let with = |setting: &str| format!("{store}\nlog = 'warn,parlor_workers=info'\n{setting}");
    let conversations = async |server: &Server| {
        let path = "/api/conversations?world=friends&status=CLOSED";
        server.api().await.all(path, "cursor").await.len()
    };
    let mut server = up(dir, &with("retention = 'keep'")).await;
    let all = conversations(&server).await;
    assert!(all > 0);
    server.terminate().await;

    // The file of Chatlings asks for 60 days.
    let mut server = up(dir, &with("")).await;
    let shown = retention(dir, "").await;
    assert!(
        shown.starts_with("keeps everything (the setting"),
        "{shown}"
    );
    assert!(!shown.contains("announced"), "{shown}");
    server.terminate().await;

    // A shorter setting only warns, and a longer one withdraws it.
    let mut server = up(dir, &with("retention = '1d'")).await;
    server.log_with("will then delete what is older").await;
    let shown = retention(dir, "").await;
    assert!(shown.contains(&format!("conversations: {all})")), "{shown}");
    assert_eq!(conversations(&server).await, all);
    server.terminate().await;
    let mut server = up(dir, &with("retention = 'keep'")).await;
    assert!(retention(dir, "--confirm").await.starts_with("no shorter"));
    server.terminate().await;

    let server = up_and_confirm(dir, &with("retention = '30d'")).await;
    let log = server.log_with("30d for friends has deleted").await;
    assert!(log.contains(&format!("conversations: {all})")), "{log}");
    assert_eq!(conversations(&server).await, 0);

    // The doctor has the server's view, although it lacks the setting.
    std::fs::write(dir.path().join("parlor.toml"), with("")).unwrap();
    let doctor = format!("doctor --url {}", server.api().await.base);
    let report = ended(parlor(dir, &doctor)).await.out;
    assert!(report.contains("30d of friends"), "{report}");
}

/// An old store whose first version had retention, so that the bundled worlds' bounds apply to it.
fn old_store_with_bounds() -> TempDir {
    let dir = unpacked("format-12");
    let age = format!("{AGE}; UPDATE identity SET predates_retention = 0");
    database(&dir).execute_batch(&age).unwrap();
    dir
}

#[tokio::test]
async fn only_a_confirmed_setting_shortens_the_retention_on_sqlite() {
    only_a_confirmed_setting_shortens_the_retention(&old_store_with_bounds(), "").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn only_a_confirmed_setting_shortens_the_retention_on_postgresql() {
    let dir = old_store_with_bounds();
    let postgres = Database::fresh().await;
    let restore = format!("restore parlor.db --store {}", postgres.url);
    let _ = ended(parlor(&dir, &restore)).await.well();

    let store = format!("store = '{}'", postgres.url);
    only_a_confirmed_setting_shortens_the_retention(&dir, &store).await;
}

#[tokio::test]
async fn a_longer_setting_also_withdraws_the_announcement_for_a_world_that_does_not_run() {
    let dir = old_store_with_bounds();
    up(&dir, "retention = '1d'").await.kill();
    let confirmed = retention(&dir, "--confirm --world chatlings").await;
    assert!(confirmed.contains("keeps 1d of chatlings"), "{confirmed}");
    assert!(confirmed.contains("announced for friends"), "{confirmed}");

    std::fs::write(dir.path().join("parlor.toml"), "retention = 'keep'").unwrap();
    let only_companions = "up companions --quiet --listen=127.0.0.1:0";
    let mut server = Server::start("parlor up", parlor(&dir, only_companions));
    server.ready().await;
    let shown = retention(&dir, "--confirm").await;
    assert!(shown.starts_with("no shorter"), "{shown}");
    assert!(shown.contains("keeps everything"), "{shown}");
}

#[tokio::test]
async fn deletion_waits_after_a_jump_of_the_clock_until_that_is_confirmed() {
    for (last_seen, jump) in [("2020", "jumped forwards"), ("2120", "jumped backwards")] {
        let dir = old_store();
        up(&dir, "talk_retention = '1y'").await.kill();
        retention(&dir, "--confirm").await;
        let jumped = "UPDATE retention_state SET state = json_set(state, '$.clock.trusted_at', ?1)";
        database(&dir)
            .execute(jumped, [format!("{last_seen}-02-01T00:00:00Z")])
            .unwrap();

        let server = up(&dir, "").await;
        server.log_with(jump).await;
        assert!(retention(&dir, "").await.contains(jump));
        assert_ne!(count(&dir, "sessions"), 0);
        let doctor = format!("doctor --url {}", server.api().await.base);
        let report = ended(parlor(&dir, &doctor)).await.out;
        assert!(report.contains("FAIL retention"), "{report}");

        retention(&dir, "--confirm-clock").await;
        until("the talks are gone", || async {
            count(&dir, "sessions") + count(&dir, "rooms") == 0
        })
        .await;
    }
}

#[tokio::test]
async fn reading_or_renaming_a_talk_keeps_it_from_expiring() {
    let dir = old_store();
    let server = up(&dir, "talk_retention = '1y'").await;
    let api = server.api().await;
    let marla = signed_in(&api, "marla").await;
    let first_of = async |path| text(&marla.get(&api, path).await.expect(200)["items"][0]["id"]);
    let chat = first_of("/me/sessions").await;
    let room = first_of("/me/rooms").await;

    let read = format!("/me/sessions/{chat}/messages");
    marla.get(&api, &read).await.expect(200);
    let rename = api.request(Method::PATCH, &format!("/me/rooms/{room}"));
    let rename = rename
        .bearer_auth(&marla.token)
        .json(&json!({"title": "Kept"}));
    parlor_blackbox::Api::send(rename).await.expect(200);
    until("both uses are recorded", || async {
        count(&dir, "sessions WHERE used_at > 0") + count(&dir, "rooms WHERE used_at > 0") == 2
    })
    .await;

    assert!(count(&dir, "sessions") > 1);
    retention(&dir, "--confirm").await;
    until("the other talks are gone", || async {
        count(&dir, "sessions") + count(&dir, "rooms") == 2
    })
    .await;
    assert_eq!(first_of("/me/sessions").await, chat);
    assert_eq!(first_of("/me/rooms").await, room);
}

#[tokio::test]
async fn an_upgrade_deletes_nothing_and_talks_need_a_setting_of_their_own() {
    let dir = old_store();
    let messages = count(&dir, "messages");
    // Talks come last in a round.
    let server = up_and_confirm(&dir, "talk_retention = '1y'").await;
    until("the talks are gone", || async {
        count(&dir, "sessions") + count(&dir, "rooms") == 0
    })
    .await;
    assert_eq!(count(&dir, "messages"), messages);
    server
        .log_with("as before the upgrade (PARLOR_RETENTION")
        .await;
    let doctor = ended(parlor(
        &dir,
        &format!("doctor --url {}", server.api().await.base),
    ))
    .await
    .out;
    assert!(
        doctor.contains("as before the upgrade") && doctor.contains(" MB, "),
        "{doctor}"
    );
}

#[tokio::test]
async fn a_room_with_somebody_in_it_does_not_expire() {
    let dir = old_store();
    let mut server = up(&dir, "").await;
    let api = server.api().await;
    let marla = signed_in(&api, "marla").await;
    let room = text(&marla.get(&api, "/me/rooms").await.expect(200)["items"][0]["id"]);
    let mut socket = Socket::connect(
        &api.base,
        &format!("rooms/{room}?after=0&token={}", marla.token),
    )
    .await;
    socket.until("echo").await;
    server.kill();
    let age = "UPDATE rooms SET updated_at = 1579e12, used_at = 0; UPDATE notebook_marks SET at = 1579e12;
        DELETE FROM person_uses";
    database(&dir).execute_batch(age).unwrap();
    let _server = up_and_confirm(&dir, "talk_retention = '1y'").await;
    until("the notebooks have had their turn", || async {
        count(&dir, "notebook_marks") == 0
    })
    .await;
    assert_eq!(count(&dir, "rooms"), 1);
}

#[tokio::test]
async fn a_killed_retention_sweep_leaves_whole_conversations_and_resumes() {
    let dir = old_store();
    let more = "WITH RECURSIVE n (i) AS (SELECT 1000 UNION ALL SELECT i + 1 FROM n WHERE i < 4000)
        INSERT INTO conversations (seq, id, world, kind, status, exchanges, carried, asides, participants, created_at)
        SELECT i, randomblob(16), (SELECT id FROM worlds WHERE name = 'chatlings'), 2, 1, 1, 0, 0, 'Pip', i FROM n;
        INSERT INTO messages (conversation, world, id, kind, ord, role, fallback, sentiment, created_at, speaker,
            addressees, audience, heard_from, text)
        SELECT seq, world, id, 0, 1, 0, 0, 0, seq, 'Pip', '', '', '', 'Hello' FROM conversations WHERE seq >= 1000";
    database(&dir).execute_batch(more).unwrap();
    let left = || count(&dir, "conversations WHERE kind = 2 AND created_at < 16e14");
    let others = || {
        [
            "session_lines",
            "room_lines",
            "notebook_marks",
            "companions",
            "conversations WHERE kind <> 2",
        ]
        .map(|rows| count(&dir, rows))
    };
    let all = left();
    let kept = others();
    let mut server = up_and_confirm(&dir, "retention = 'world'").await;
    until("it has begun", || async { left() < all }).await;
    server.kill();
    assert_eq!(
        count(&dir, "messages WHERE created_at <= 4000"),
        count(&dir, "conversations WHERE created_at <= 4000")
    );
    let _server = up(&dir, "retention = 'world'").await;
    until("it is done", || async { left() == 0 }).await;
    assert_eq!(
        count(
            &dir,
            &format!("(SELECT sum(removed) AS n FROM removed_months) WHERE n = {all}")
        ),
        1
    );
    assert_eq!(others(), kept);
}

#[tokio::test]
async fn archived_items_are_reported_as_such_and_restored_except_for_deleted_accounts() {
    let dir = old_store();
    let server = up(&dir, "").await;
    let api = server.api().await;
    let id = text(
        &api.get("/api/conversations?world=friends")
            .await
            .expect(200)["items"][0]["id"],
    );
    let said = api.messages(&id).await;
    let _ = ended(parlor(&dir, ARCHIVE)).await.well();
    for rows in [
        "messages WHERE created_at < 16e14",
        "happenings",
        "word_counts",
    ] {
        assert_eq!(count(&dir, rows), 0, "{rows}");
    }
    let gone = api
        .get(&format!("/api/conversations/{id}/messages"))
        .await
        .expect(410);
    assert!(
        text(&gone["detail"]).contains("messages-2020-01.jsonl.gz"),
        "{gone}"
    );
    assert!(
        ended(parlor(&dir, &format!("export {id}")))
            .await
            .err
            .contains("archived")
    );
    assert!(api.get("/api/storage").await.expect(200)["freeBytes"].is_u64());

    database(&dir)
        .execute_batch("DELETE FROM accounts WHERE username = 'marla'")
        .unwrap();
    let _ = ended(parlor(&dir, "archive --restore messages-2020-01.jsonl.gz"))
        .await
        .well();
    assert_eq!(api.messages(&id).await, said);
    assert_eq!(
        count(
            &dir,
            "conversations WHERE owner IS NOT NULL AND created_at < 16e14"
        ),
        0
    );
}

#[tokio::test]
async fn a_stale_word_index_does_not_stop_an_archive() {
    let dir = old_store();
    let longer = "UPDATE words_done SET seq = (SELECT max(seq) FROM happenings);
        UPDATE messages SET text = text || ' quince lantern harbour'";
    database(&dir).execute_batch(longer).unwrap();
    let _ = ended(parlor(&dir, "migrate")).await.well();
    let _ = ended(parlor(&dir, ARCHIVE)).await.well();
    assert_eq!(count(&dir, "messages") + count(&dir, "word_counts"), 0);
}
