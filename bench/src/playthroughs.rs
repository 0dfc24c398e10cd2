//! Measures saving, loading and answering among a thousand playthroughs. The same requests go alternately to that server
//! and to one that has a single playthrough.

use crate::logging_model::{LoggingModel, reply};
use crate::people::{Person, many};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use crate::witness::{cast_of, serve};
use anyhow::{Context, ensure};
use parlor_sandbox::process::RunningServer;
use reqwest::Method;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::time::Instant;
use tempfile::TempDir;
use tokio::process::Command;

const PLAYERS: usize = 1_000;
const CHARACTERS: usize = 5;
/// Together with their answers, these make 500 lines.
const QUESTIONS: usize = 250;
const ROUNDS: usize = 40;
const ANSWERS_PER_ROUND: usize = 10;
const PLAYTHROUGH: &str = "/me/playthroughs/witness";
const FACTS: &str = "[[facts]]\ntext = \"The harbour closes at dusk.\"\n";

/// A server on which one player has played and saved.
struct GameServer {
    server: RunningServer,
    gateway: SocketAddr,
    key: String,
    player: Person,
    dir: TempDir,
}

/// In milliseconds.
#[derive(Default)]
struct GameTimes {
    saving: Vec<f64>,
    loading: Vec<f64>,
    answering: Vec<f64>,
}

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let model = LoggingModel::start(|_| reply(1)).await?;
    let alone = GameServer::start(setting, &model).await?;
    let crowded = GameServer::start(setting, &model).await?;
    crowded.add_players().await?;

    let mut of_one = GameTimes::default();
    let mut of_many = GameTimes::default();
    for _ in 0..ROUNDS {
        alone.play_round(&mut of_one).await?;
        crowded.play_round(&mut of_many).await?;
    }
    alone.server.stop().await?;
    crowded.server.stop().await?;

    for (what, one, many) in [
        ("saving", &of_one.saving, &of_many.saving),
        ("loading", &of_one.loading, &of_many.loading),
    ] {
        report.add(Figure::new(
            format!("{what} the only playthrough"),
            "ms",
            spread(one),
        ));
        let figure = Figure::new(
            format!("{what} one of 1,000 playthroughs"),
            "ms",
            spread(many),
        );
        report.add(figure.target(Target::AtMost(100.0)));
    }

    let answers = of_many.answering.iter().zip(&of_one.answering);
    let ratios: Vec<_> = answers.map(|(many, one)| many / one).collect();
    report.add(Figure::new(
        "an answer in the only playthrough",
        "ms",
        spread(&of_one.answering),
    ));
    let figure = Figure::new(
        "an answer in one of 1,000 playthroughs ÷ in the only one",
        "",
        spread(&ratios),
    );
    report.add(figure.target(Target::AtMost(1.1)));
    Ok(())
}

impl GameServer {
    async fn start(setting: &Setting, model: &LoggingModel) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir()?;
        let tables = cast_of((0..CHARACTERS).map(|n| format!("Clerk{n}"))) + FACTS;
        let (server, gateway) = serve(setting, dir.path(), &tables, model).await?;

        let mut create_key = Command::new(&setting.program);
        create_key
            .args(["key", "create", "--people"])
            .current_dir(&dir);
        let created = create_key.output().await?;
        ensure!(created.status.success(), "no key was created");
        let key = String::from_utf8(created.stdout)?.trim().to_owned();

        let game = Self {
            server: server.drain(),
            player: Person::of_backend(gateway, &key, "first").await?,
            gateway,
            key,
            dir,
        };
        game.play().await?;
        Ok(game)
    }

    async fn play(&self) -> anyhow::Result<()> {
        let event = json!({"text": "The ferry is late.", "player": "first"});
        let backend = Person::with_token(self.gateway, &self.key)?;
        backend.post("/api/worlds/witness/facts", event).await?;

        for character in 0..CHARACTERS {
            let choice = json!({"world": "witness", "character": format!("clerk{character}")});
            let chat = self.player.post("/me/sessions", choice).await?;
            for number in 0..QUESTIONS / CHARACTERS {
                self.ask(&chat, number).await?;
            }
        }
        self.save("played").await
    }

    /// Gives every other player a copy of the first one's save, and loads it for them. Playing it would take hours.
    async fn add_players(&self) -> anyhow::Result<()> {
        let sign_in =
            async |n| Person::of_backend(self.gateway, &self.key, &format!("player{n}")).await;
        let others = many(PLAYERS - 1, sign_in).await?;

        let store = rusqlite::Connection::open(self.dir.path().join("data/parlor.db"))?;
        store.execute(
            "INSERT INTO saves SELECT a.id, world, s.name, saved_at, lines, bytes, content
            FROM accounts a, saves s WHERE a.id <> s.owner",
            [],
        )?;
        for other in others {
            load(&other).await?;
        }
        Ok(())
    }

    /// Loads the save, talks in it, and saves under another name. The first answer has to index the loaded lines.
    async fn play_round(&self, times: &mut GameTimes) -> anyhow::Result<()> {
        let loaded = timed(&mut times.loading, load(&self.player)).await?;
        for number in 0..ANSWERS_PER_ROUND {
            timed(&mut times.answering, self.ask(&loaded["talks"][0], number)).await?;
        }
        timed(&mut times.saving, self.save("later")).await
    }

    async fn ask(&self, chat: &Value, number: usize) -> anyhow::Result<()> {
        let id = chat["id"].as_str().context("a chat has an id")?;
        let line = json!({"content": format!("Has crate {number} of the salted herring left the harbour store yet?")});
        let reply = self
            .player
            .post(&format!("/me/sessions/{id}/messages"), line)
            .await?;
        ensure!(
            reply["answer"]["fallback"] == false,
            "no answer of the model: {reply}"
        );
        Ok(())
    }

    async fn save(&self, name: &str) -> anyhow::Result<()> {
        let path = format!("{PLAYTHROUGH}/saves/{name}");
        let saved = self.player.send(Method::PUT, &path, json!({})).await?;
        ensure!(
            saved["lines"].as_u64() >= Some(2 * QUESTIONS as u64),
            "lines are missing: {saved}"
        );
        Ok(())
    }
}

async fn load(player: &Person) -> anyhow::Result<Value> {
    player
        .post(&format!("{PLAYTHROUGH}/saves/played/load"), json!({}))
        .await
}

async fn timed<T>(times: &mut Vec<f64>, request: impl Future<Output = T>) -> T {
    let began = Instant::now();
    let result = request.await;
    times.push(began.elapsed().as_secs_f64() * 1e3);
    result
}
