//! A student's side of a class: joining it, and reporting progress to its board.

use super::course::Lesson;
use super::progress::LessonProgress;
use anyhow::{Context, bail};
use parlor_console::direct_client;
use parlor_console::output::say;
use parlor_model::text::server_url::ServerUrl;
use parlor_os::private;
use parlor_runtime::ids::random_id;
use serde::{Deserialize, Serialize};
use std::io::Write;
use std::path::Path;
use std::time::Duration;
use uuid::Uuid;

const FILE: &str = "class.json";
/// The longest that an unreachable board can hold a student up.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);
pub(super) const NAME_CHARS_MAX: usize = 40;

/// The servers that a class shares.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct ClassServers {
    pub(super) rabbitmq: Option<String>,
    pub(super) kafka: Option<String>,
    pub(super) postgres: Option<String>,
}

/// What a student tells the board.
#[derive(Serialize, Deserialize)]
pub(super) struct StudentReport {
    /// Distinguishes two students with the same name.
    pub(super) student: Uuid,
    pub(super) name: String,
    /// `None` on joining.
    pub(super) at: Option<LessonStanding>,
}

/// A student's progress in one lesson.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct LessonStanding {
    pub(super) lesson: u32,
    /// How many of the lesson's goals are reached.
    pub(super) reached: usize,
    pub(super) is_understood: bool,
    /// The student is currently in this lesson.
    pub(super) is_open: bool,
}

/// The class that somebody has joined.
#[derive(Serialize, Deserialize)]
pub(super) struct Membership {
    board: String,
    student: Uuid,
    name: String,
    pub(super) servers: ClassServers,
}

impl Membership {
    pub(super) fn read(home: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(home.join(FILE)).ok()?).ok()
    }

    /// Reports to the board if it is reachable; a lesson continues without it.
    pub(super) async fn report(&self, lesson: &Lesson, progress: &LessonProgress, is_open: bool) {
        let standing = LessonStanding {
            lesson: lesson.number,
            reached: progress.reached_count(lesson),
            is_understood: progress.is_understood(),
            is_open,
        };
        if let Err(error) = self.send(Some(standing)).await {
            tracing::debug!(%error, "progress can't be reported to the board");
        }
    }

    async fn send(&self, standing: Option<LessonStanding>) -> anyhow::Result<ClassServers> {
        let client = direct_client(ANSWER_WITHIN)?;
        let report = StudentReport {
            student: self.student,
            name: self.name.clone(),
            at: standing,
        };
        let response = client.post(&self.board).json(&report).send().await?;
        Ok(response.error_for_status()?.json().await?)
    }
}

/// Joins the class whose board is at `address`.
pub(super) async fn join(home: &Path, address: &str, name: &str) -> anyhow::Result<()> {
    let name = name.trim().to_owned();
    if !(1..=NAME_CHARS_MAX).contains(&name.chars().count()) {
        bail!("a name has 1 to {NAME_CHARS_MAX} characters");
    }

    let board = parlor_server::addresses::url(address);
    // A student who joins again under the same name keeps their row on the board.
    let previous_membership = Membership::read(home).filter(|class| class.name == name);
    let student = previous_membership.map_or_else(random_id, |class| class.student);
    let mut class = Membership {
        board,
        student,
        name,
        servers: ClassServers::default(),
    };

    class.servers = class.send(None).await.with_context(|| {
        format!("no class answers at {address}: copy the whole address from the teacher's board")
    })?;

    point_servers_at_board(&mut class)?;

    private::create_dir(home)?;
    let mut file = private::create(&home.join(FILE))?;
    file.set_len(0)?;
    file.write_all(&serde_json::to_vec(&class)?)?;
    say(
        "You are in the class: lessons use its servers, and its board shows where you are. Begin with: parlor lesson",
    )
}

/// Where the teacher's URLs say localhost, a student has to connect to the board's host, so this puts that in.
fn point_servers_at_board(class: &mut Membership) -> anyhow::Result<()> {
    let board = reqwest::Url::parse(&class.board)?;
    let host = board.host_str().unwrap_or_default();
    let servers = &mut class.servers;
    let urls = [
        &mut servers.rabbitmq,
        &mut servers.kafka,
        &mut servers.postgres,
    ];
    for url in urls.into_iter().flatten() {
        *url = replace_localhost(url, host);
    }
    Ok(())
}

/// Replaces the URL's host with `host` if it is `localhost` or `127.0.0.1`.
fn replace_localhost(url: &str, host: &str) -> String {
    let Ok(parts) = ServerUrl::parse(url) else {
        return url.to_owned();
    };
    let (name, port) = parts
        .hosts
        .split_at(parts.hosts.find(':').unwrap_or(parts.hosts.len()));
    if !matches!(name, "localhost" | "127.0.0.1") {
        return url.to_owned();
    }
    let hosts = &format!("{host}{port}");
    ServerUrl { hosts, ..parts }.to_string()
}

pub(super) fn leave(home: &Path) -> anyhow::Result<()> {
    std::fs::remove_file(home.join(FILE))
        .ok()
        .context("you have not joined a class")?;
    say("You have left the class.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn localhost_is_replaced_with_the_host_of_the_board() {
        assert_eq!(
            replace_localhost("amqp://class:localhost@localhost:5672/x", "desk"),
            "amqp://class:localhost@desk:5672/x"
        );
        assert_eq!(
            replace_localhost("kafka://127.0.0.1", "desk"),
            "kafka://desk"
        );
        assert_eq!(
            replace_localhost("postgres://a@localhost.school/b", "desk"),
            "postgres://a@localhost.school/b"
        );
    }
}
