//! The lessons of `docs/teaching`, word for word, and the class in which they are done.

use futures::future::join_all;
use parlor_blackbox::{
    Database, Instance, Reader, SOON, Server, ShellProgram, command, ended, until, within,
};
use std::path::{Path, PathBuf};
use std::time::Duration;

fn read(file: &str) -> String {
    std::fs::read_to_string(
        Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../docs/teaching")
            .join(file),
    )
    .unwrap()
}

struct Lesson {
    number: i64,
    file: String,
    text: String,
    /// The letter of the right answer.
    answer: char,
}

fn lessons() -> Vec<Lesson> {
    let course: toml::Table = read("lessons.toml").parse().unwrap();
    let lesson = |entry: &toml::Value| {
        let file = entry["file"].as_str().unwrap().to_owned();
        let mut answers = ('a'..).zip(entry["answers"].as_array().unwrap());
        Lesson {
            number: entry["number"].as_integer().unwrap(),
            text: read(&file),
            file,
            answer: answers
                .find(|(_, answer)| answer.get("right").is_some())
                .unwrap()
                .0,
        }
    };
    // Some alone, while they are written.
    let only = std::env::var("PARLOR_TEST_EXERCISE").unwrap_or_default();
    let all = course["lessons"].as_array().unwrap().iter().map(lesson);
    all.filter(|lesson| only.split(',').any(|name| lesson.file.contains(name)))
        .collect()
}

async fn parlor(reader: &Reader, args: &[&str]) -> parlor_blackbox::Ended {
    let mut parlor = command(reader.home());
    parlor.arg("lesson").args(args);
    ended(parlor).await
}

/// A board that hands out these servers, and its address.
async fn board(teacher: &Reader, servers: &[&str]) -> (Server, String) {
    let mut board = command(teacher.home());
    board
        .args(["lesson", "board", "--listen", "0"])
        .args(servers);
    let board = Server::start("board", board);
    let address = within(SOON, "the board tells its address", || async {
        Some(
            board
                .log()
                .split_once("The board: ")?
                .1
                .split_once('\n')?
                .0
                .to_owned(),
        )
    });
    let address = address.await;
    (board, address)
}

async fn page(address: &str) -> String {
    let api = parlor_blackbox::Api::new(address.to_owned());
    api.request(reqwest::Method::GET, "")
        .send()
        .await
        .unwrap()
        .text()
        .await
        .unwrap()
}

fn attempts(reader: &Reader) -> Vec<PathBuf> {
    let folders = std::fs::read_dir(reader.home().join(".local/share/parlor/lessons")).unwrap();
    folders
        .map(|folder| folder.unwrap().path())
        .filter(|folder| folder.join(".lesson").exists())
        .collect()
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn each_exercise_shows_what_it_says_in_each_shell() {
    let broker = Instance::up(&["rabbitmq"]).await;
    let database = Database::fresh().await;
    let kafka = format!(
        "kafka://{}",
        std::env::var("PARLOR_TEST_KAFKA_BROKERS").unwrap()
    );
    let teacher = Reader::sit_down();
    let servers = [
        "--bus",
        broker.url("rabbitmq"),
        "--store",
        &database.url,
        "--kafka",
        &kafka,
    ];
    let (_board, address) = board(&teacher, &servers).await;
    let follow = async |lesson: Lesson| {
        let reader = Reader::sit_down();
        let number = lesson.number.to_string();
        let _ = parlor(
            &reader,
            &["join", &address, "--name", &format!("Student {number}")],
        )
        .await
        .well();
        for &program in ShellProgram::tested() {
            reader.follow(&lesson.file, &lesson.text, program).await;
            assert_eq!(attempts(&reader), [] as [PathBuf; 0]);
            eprintln!("{} shows what it says in {program}", lesson.file);
        }
        assert!(
            parlor(&reader, &["check", &number, &lesson.answer.to_string()])
                .await
                .well()
                .contains("Right.")
        );
    };
    let mut lessons = lessons();
    if !teacher.has("otel-tui") {
        eprintln!(
            "there is neither otel-tui nor micromamba to fetch it, so the lesson with the trace viewer is left out"
        );
        lessons.retain(|lesson| !lesson.text.contains("\notel-tui "));
    }
    // They mostly wait; and a class does its lessons at the same time.
    let students = join_all(lessons.into_iter().map(follow)).await.len();

    let board = page(&address).await;
    assert_eq!(board.matches("<td>★").count(), students, "{board}");
    let queues = broker.tool(
        "rabbitmq",
        &[
            "eval",
            "{rabbit_amqqueue:list_names(), rabbit_exchange:list_names()}.",
        ],
    );
    assert!(!queues.contains("lesson"), "{queues}");
    let schemas = std::process::Command::new("psql")
        .args([&database.url, "-Atc", "\\dn"])
        .output()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&schemas.stdout).lines().count(), 1);
}

#[tokio::test]
async fn a_check_gives_a_hint_and_a_board_shows_names_as_text() {
    let teacher = Reader::sit_down();
    let student = Reader::sit_down();
    let (_board, address) = board(&teacher, &[]).await;
    assert!(
        parlor(&student, &["join", &format!("{address}0"), "--name", "Zoë"])
            .await
            .err
            .contains("no class answers")
    );
    let _ = parlor(&student, &["join", &address, "--name", "<b>Zoë</b>"])
        .await
        .well();

    // Without a terminal it stays set up until it is ended.
    assert!(
        parlor(&student, &["1"])
            .await
            .well()
            .contains("parlor lesson end")
    );
    let check = parlor(&student, &["check", "1"]).await;
    assert!(
        check.code == Some(1) && check.out.contains("Hint: start the party"),
        "{check:?}"
    );
    let wrong = parlor(&student, &["check", "1", "A"]).await;
    assert!(
        wrong.code == Some(1) && wrong.out.contains("Not quite. Hint:"),
        "{wrong:?}"
    );
    assert!(page(&address).await.contains(
        "&lt;b&gt;Zoë&lt;/b&gt;<td>in lesson 1, not yet: the sloth has a letter box<td>0/2"
    ));
    let _ = parlor(&student, &["end"]).await.well();
    assert!(attempts(&student).is_empty() && parlor(&student, &[]).await.well().contains("begun"));
    assert!(
        parlor(&student, &["chek"])
            .await
            .err
            .contains("did you mean 'check'")
    );
}

#[tokio::test]
#[ignore = "needs other programs: make test-all"]
async fn the_next_lesson_stops_what_a_killed_one_left_running() {
    let student = Reader::sit_down();
    let mut shell = student.terminal(ShellProgram::Bash).await;
    let soon = Duration::from_mins(1);
    shell.run("parlor lesson 9", soon).await;
    let start = "parlor up pals.toml > pals.log 2>&1 &\nuntil parlor ready 2> /dev/null; do sleep 0.1; done\necho $server $PPID";
    let told = shell.run(start, soon).await.output;
    let (server, lesson) = told.lines().last().unwrap().split_once(' ').unwrap();
    assert!(
        std::process::Command::new("kill")
            .args(["-9", lesson])
            .status()
            .unwrap()
            .success()
    );

    let first = attempts(&student);
    until("the next lesson clears it away", || async {
        let _ = parlor(&student, &["6"]).await.well();
        !first[0].exists()
    })
    .await;
    assert!(std::net::TcpStream::connect(server.trim_start_matches("http://")).is_err());
}

#[test]
fn each_exercise_is_in_the_list_and_has_all_its_parts() {
    let list = read("README.md");
    let notes = read("teachers.md");
    for Lesson {
        number,
        file,
        text,
        answer,
    } in lessons()
    {
        assert!(list.contains(&format!("({file})")), "{file} is not listed");
        let its_notes = notes
            .split(&format!("\n### {number}. "))
            .nth(1)
            .unwrap()
            .split("\n#")
            .next()
            .unwrap();
        assert!(
            its_notes.contains(&format!("Check: **{answer}**")),
            "{file} lacks its answer"
        );
        for part in ["\n## What you will see", "\n## Why", "\n## Think about it"] {
            assert!(text.contains(part), "{file} lacks '{}'", part.trim());
        }
    }
}
