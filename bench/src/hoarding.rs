//! Measures the memory of a server whose accounts have filled its default caps in the most wasteful ways, and what deleting a
//! short talk costs beside a long past.

use crate::logging_model::{LoggingModel, reply};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::Context;
use parlor_blackbox::hoarders::{HoardSize, Hoarders, chat_of_lines};
use parlor_blackbox::{Api, Signed};
use parlor_sandbox::process::{RunningServer, ServerProcess, address_in};
use reqwest::Method;
use serde_json::json;
use std::path::Path;
use std::time::{Duration, Instant};

const HOARD: HoardSize = HoardSize {
    accounts: 500,
    picture_side: 4_000,
    picture_bytes: 15 << 20,
    collectors: 6,
    chat_bytes: 16_000_000,
    personas: 50,
};
const STALLED_DOWNLOADS: usize = 200;
/// What the Kubernetes manifests give a gateway.
const MIB_MAX: f64 = 512.0;
const DELETIONS: usize = 10;

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let model = LoggingModel::start(|_| reply(1)).await?;
    measure_deleting(setting, &model, report).await?;

    let dir = tempfile::tempdir()?;
    let (server, api) = serve(setting, dir.path(), &model).await?;
    report.add(memory_figure("an empty server", &server)?);
    let hoarders = Hoarders::store(&api, HOARD).await;
    let [cards, pictures] = hoarders.counts();
    println!("The server is full with {cards} cards and {pictures} pictures.");
    report.add(memory_figure(
        "a server while 500 accounts fill it",
        &server,
    )?);

    // From here on, the peak is that of using what is stored.
    std::fs::write(format!("/proc/{}/clear_refs", server.pid()?), "5")?;
    let visitor = Signed::up(&api, "visitor").await;
    let mut waits = Vec::new();
    let using = async {
        tokio::join!(
            hoarders.stall(STALLED_DOWNLOADS),
            hoarders.use_what_is_stored()
        )
    };
    tokio::select! {
        _ = using => {}
        () = keep_asking(&api, &visitor, &mut waits) => {}
    }

    let figure = memory_figure("that server in use, beside 200 stalled downloads", &server)?;
    report.add(figure.target(Target::AtMost(MIB_MAX)));
    report.add(Figure::new(
        "a visitor's request meanwhile",
        "ms",
        spread(&waits),
    ));
    server.stop().await
}

/// Starts a server on which nobody is an operator, so that everybody has a quota.
async fn serve(
    setting: &Setting,
    dir: &Path,
    model: &LoggingModel,
) -> anyhow::Result<(RunningServer, Api)> {
    let settings = format!(
        "data_dir = \"data\"\nops = \"off\"\nllm = \"openai:stub@{}/v1\"\n[limits]\nlines_per_minute = 100000000\n",
        model.url
    );
    std::fs::write(dir.join("parlor.toml"), settings)?;

    let args = ["up", "companions", "--listen=127.0.0.1:0", "--quiet"].map(str::to_owned);
    let mut server = ServerProcess::start(&setting.program, &args, dir)?;
    let (line, _) = server.line(|line| address_in(line).is_some()).await?;
    let gateway = address_in(&line).context("it has an address")?;
    Ok((server.drain(), Api::new(format!("http://{gateway}"))))
}

fn memory_figure(what: &str, server: &RunningServer) -> anyhow::Result<Figure> {
    let mib = (server.peak_rss_bytes()? >> 20) as f64;
    Ok(Figure::new(
        format!("peak memory of {what}"),
        "MiB",
        spread(&[mib]),
    ))
}

/// Notes how long an ordinary request takes, in milliseconds, until it is cancelled.
async fn keep_asking(api: &Api, visitor: &Signed, waits: &mut Vec<f64>) {
    loop {
        let began = Instant::now();
        visitor
            .get(api, "/api/characters/id/tony-stark")
            .await
            .expect(200);
        waits.push(began.elapsed().as_secs_f64() * 1e3);
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// Two people take turns. One has 2,000 other lines with the character, and the other 20,000.
async fn measure_deleting(
    setting: &Setting,
    model: &LoggingModel,
    report: &mut Report,
) -> anyhow::Result<()> {
    let dir = tempfile::tempdir()?;
    let (server, api) = serve(setting, dir.path(), model).await?;
    let mut people = Vec::new();
    for lines in [2_000, 20_000] {
        let person = Signed::up(&api, &format!("person{lines}")).await;
        let import = api.request(
            Method::POST,
            "/me/sessions/import?character=tony-stark&summaries=false",
        );
        Api::send(import.bearer_auth(&person.token).body(chat_of_lines(lines)))
            .await
            .expect(201);
        people.push(person);
    }

    let mut ratios = Vec::new();
    for _ in 0..DELETIONS {
        let beside_few = delete_short_talk(&api, &people[0]).await?;
        ratios.push(
            delete_short_talk(&api, &people[1])
                .await?
                .div_duration_f64(beside_few),
        );
    }
    let figure = Figure::new(
        "deleting a short talk beside 20,000 lines ÷ beside 2,000",
        "",
        spread(&ratios),
    );
    report.add(figure.target(Target::AtMost(1.2)));
    server.stop().await
}

/// Has a talk of one exchange, and returns how long deleting it took.
async fn delete_short_talk(api: &Api, person: &Signed) -> anyhow::Result<Duration> {
    let request = |method, path: &str| api.request(method, path).bearer_auth(&person.token);
    let begin = request(Method::POST, "/me/sessions").json(&json!({ "character": "tony-stark" }));
    let talk = Api::send(begin).await.expect(201);
    let path = format!(
        "/me/sessions/{}",
        talk["id"].as_str().context("a talk has an id")?
    );
    let line = json!({ "content": "I have a parrot called Quill." });
    Api::send(request(Method::POST, &format!("{path}/messages")).json(&line))
        .await
        .expect(200);

    let began = Instant::now();
    Api::send(request(Method::DELETE, &path)).await.expect(204);
    Ok(began.elapsed())
}
