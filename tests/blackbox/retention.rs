//! Retention and archives, on a store of an earlier release.

use crate::stored::{parlor, signed_in, unpacked};
use crate::with_model::text;
use parlor_blackbox::{Server, Socket, ended, until};
use tempfile::TempDir;

const UP: &str = "up chatlings friends companions --quiet --no-start --listen=127.0.0.1:0";
const ARCHIVE: &str = "archive --before 2020-02-01";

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
    let age =
        "UPDATE messages SET created_at = 1579e12; UPDATE conversations SET created_at = 1579e12;
        UPDATE happenings SET at = 1579e12; UPDATE sessions SET updated_at = 1579e12, status = 1;
        UPDATE rooms SET updated_at = 1579e12; DELETE FROM room_hosts";
    database(&dir).execute_batch(age).unwrap();
    dir
}

async fn up(dir: &TempDir, settings: &str) -> Server {
    std::fs::write(dir.path().join("parlor.toml"), settings).unwrap();
    let mut server = Server::start("parlor up", parlor(dir, UP));
    server.ready().await;
    server
}

#[tokio::test]
async fn an_upgrade_deletes_nothing_and_talks_need_a_setting_of_their_own() {
    let dir = old_store();
    let messages = count(&dir, "messages");
    // Talks come last in a round.
    let server = up(&dir, "talk_retention = '1y'").await;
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
    let age = "UPDATE rooms SET updated_at = 1579e12; UPDATE notebook_marks SET at = 1579e12";
    database(&dir).execute_batch(age).unwrap();
    let _server = up(&dir, "talk_retention = '1y'").await;
    until("the notebooks have had their turn", || async {
        count(&dir, "notebook_marks") == 0
    })
    .await;
    assert_eq!(count(&dir, "rooms"), 1);
}

#[tokio::test]
async fn retention_that_is_killed_leaves_whole_conversations_and_goes_on() {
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
    let mut server = up(&dir, "retention = 'world'").await;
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
async fn what_is_archived_says_so_and_comes_back_except_for_deleted_accounts() {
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
async fn an_index_of_other_words_does_not_stop_an_archive() {
    let dir = old_store();
    let longer = "UPDATE words_done SET seq = (SELECT max(seq) FROM happenings);
        UPDATE messages SET text = text || ' quince lantern harbour'";
    database(&dir).execute_batch(longer).unwrap();
    let _ = ended(parlor(&dir, "migrate")).await.well();
    let _ = ended(parlor(&dir, ARCHIVE)).await.well();
    assert_eq!(count(&dir, "messages") + count(&dir, "word_counts"), 0);
}
