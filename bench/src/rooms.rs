//! Many rooms at once: how soon a line reaches everybody in its room.
//!
//! The baseline is a bare echo server, to which all people of a room send the line at the same moment.

use crate::people::{Person, Socket, many};
use crate::processors::Ticks;
use crate::raw::echo;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{Setting, Stageplay, up_args};
use anyhow::{Context, ensure};
use futures::{SinkExt, StreamExt};
use parlor_sandbox::process::address_in;
use parlor_sandbox::{Samples, ServerProcess};
use serde_json::json;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;

const ROOMS: usize = 1_000;
const PEOPLE: usize = 8;
const CHARACTERS: usize = 8;
/// The number of groups of accounts. The rooms are divided among the groups.
const GROUPS: usize = 8;
/// The interval between lines in each room, and the number of lines.
const EVERY: Duration = Duration::from_secs(10);
const LINES: usize = 3;
/// The text before a line's number.
const MARK: &str = "Is the owl late again with letter ";
const TIMEOUT: Duration = Duration::from_secs(60);

/// The timings of one run.
struct RoomTimes {
    /// For each line, the time until everyone in its room had received it.
    reached: Samples,
    answers_per_second: f64,
    idle: f64,
}

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let mut bare = Vec::new();
    let mut sqlite = Vec::new();
    let mut postgres = Vec::new();
    for round in 0..setting.rounds {
        bare.push(on_bare_echo().await?);
        sqlite.push(on_parlor(setting, &[]).await?);
        let servers = setting.servers(&format!("rooms{round}")).await?;
        let times = on_parlor(
            setting,
            &["--store".to_owned(), servers.postgres_url.clone()],
        )
        .await;
        servers.end().await?;
        postgres.push(times?);
    }

    let of = |rounds: &[RoomTimes], figure: fn(&RoomTimes) -> f64| {
        rounds.iter().map(figure).collect::<Vec<_>>()
    };
    let bare = of(&bare, |times| times.reached.quantile(0.99));
    report.add(Figure::new(
        "bare echo to all of a room, p99",
        "ms",
        spread(&bare),
    ));

    for (store, rounds) in [("SQLite", sqlite), ("PostgreSQL", postgres)] {
        let name = format!("{ROOMS} rooms, {store}");
        let p99 = of(&rounds, |times| times.reached.quantile(0.99));
        let ratios: Vec<_> = p99
            .iter()
            .zip(&bare)
            .map(|(ours, bare)| ours / bare)
            .collect();
        let mut add = |what: &str, unit, values: &[f64], target: Option<Target>| {
            let figure = Figure::new(format!("{name}: {what}"), unit, spread(values));
            report.add(target.into_iter().fold(figure, Figure::target));
        };
        add(
            "a line reaches everybody, p50",
            "ms",
            &of(&rounds, |times| times.reached.quantile(0.5)),
            None,
        );
        add("the same, p99", "ms", &p99, Some(Target::AtMost(50.0)));
        add("the same ÷ bare echo", "", &ratios, None);
        add(
            "characters' lines beside",
            "lines/s",
            &of(&rounds, |times| times.answers_per_second),
            None,
        );
        add(
            "processors idle",
            "%",
            &of(&rounds, |times| times.idle),
            None,
        );
    }
    Ok(())
}

async fn on_bare_echo() -> anyhow::Result<RoomTimes> {
    let echo = echo::start().await?;
    let connect = async || {
        Socket::connect(
            echo.address,
            format!("ws://{}/", echo.address).into_client_request()?,
        )
        .await
    };
    let rooms = many(ROOMS, |_| {
        futures::future::try_join_all((0..PEOPLE).map(|_| connect()))
    })
    .await?;
    talk(rooms, PEOPLE).await
}

async fn on_parlor(setting: &Setting, more: &[String]) -> anyhow::Result<RoomTimes> {
    let scenario = setting.scenario("hogwarts")?;
    let dir = tempfile::tempdir()?;
    // All sessions share a few accounts here.
    let settings = "data_dir = \"data\"\nllm = \"none\"\n[limits]\nlines_per_minute = 100000000\nconnections_per_person = 100000\n";
    std::fs::write(dir.path().join("parlor.toml"), settings)?;
    let play = Stageplay {
        world: scenario.world()?,
        file: scenario.write(dir.path())?,
        dir,
    };

    let mut server = ServerProcess::start(
        &setting.program,
        &[&up_args(&play), more].concat(),
        play.dir.path(),
    )?;
    let gateway = address_in(&server.line(|line| address_in(line).is_some()).await?.0)
        .context("it has an address")?;
    let server = server.drain();

    let mut people = Vec::new();
    for n in 0..GROUPS * PEOPLE {
        people
            .push(Person::sign_up(gateway, &format!("person{n}"), &format!("Visitor {n}")).await?);
    }

    let room = async |n: usize| {
        let group = &people[n % GROUPS * PEOPLE..][..PEOPLE];
        let cast = play.world.cast.iter().cycle().skip(n).take(CHARACTERS);
        let characters: Vec<_> = cast.map(|me| &me.slug).collect();
        let room = group[0]
            .post("/me/rooms", json!({ "characters": characters }))
            .await?;
        futures::future::try_join_all(group.iter().map(|person| person.sit_down(&room))).await
    };

    let times = talk(many(ROOMS, room).await?, 1).await;
    server.stop().await?;
    times
}

/// In each room in turn, `senders` people send a line at once. Ends when everyone has received every line.
async fn talk(rooms: Vec<Vec<Socket>>, senders: usize) -> anyhow::Result<RoomTimes> {
    let (heard, mut hearings) = mpsc::channel(ROOMS * LINES * PEOPLE);
    let mut readers = JoinSet::new();
    let mut writers = Vec::new();
    let answers = Arc::new(AtomicU32::new(0));
    for socket in rooms.into_iter().flatten() {
        let (writer, mut reader) = socket.0.split();
        let heard = heard.clone();
        let answers = answers.clone();
        writers.push(writer);
        readers.spawn(async move {
            while let Some(Ok(frame)) = reader.next().await {
                let frame = frame.to_text().unwrap_or_default();
                if frame.contains(r#""type":"ai_response""#) {
                    answers.fetch_add(1, Ordering::Relaxed);
                } else if let Some(line) = number_in(frame) {
                    let _ = heard.try_send((line, Instant::now()));
                }
            }
        });
    }

    let began = Instant::now() + Duration::from_secs(2);
    let ticks = Ticks::now()?;
    let mut sent = Vec::with_capacity(ROOMS * LINES);
    for line in 0..ROOMS * LINES {
        sleep_until(began + EVERY * u32::try_from(line)? / u32::try_from(ROOMS)?).await;
        sent.push(Instant::now());
        for person in (line / ROOMS..).take(senders) {
            let frame = json!({ "content": format!("{MARK}{line}?") }).to_string();
            writers[line % ROOMS * PEOPLE + person % PEOPLE]
                .send(Message::text(frame))
                .await?;
        }
    }

    let answers_per_second = f64::from(answers.load(Ordering::Relaxed))
        / f64::from(u32::try_from(PEOPLE)?)
        / began.elapsed().as_secs_f64();
    let idle = Ticks::now()?.since(ticks).idle;

    let mut reached = vec![(0, Duration::ZERO); sent.len()];
    for _ in 0..sent.len() * PEOPLE {
        let (line, at) = timeout(TIMEOUT, hearings.recv())
            .await
            .ok()
            .flatten()
            .context("a line did not reach everybody")?;
        reached[line] = (reached[line].0 + 1, reached[line].1.max(at - sent[line]));
    }
    ensure!(
        reached.iter().all(|(people, _)| *people == PEOPLE),
        "somebody heard a line twice"
    );

    Ok(RoomTimes {
        reached: reached.into_iter().map(|(_, took)| took).collect(),
        answers_per_second,
        idle,
    })
}

fn number_in(frame: &str) -> Option<usize> {
    frame.split_once(MARK)?.1.split_once('?')?.0.parse().ok()
}
