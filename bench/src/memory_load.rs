//! Measures the memory of a server whose accounts have filled its default caps with worst-case data, and what deleting a
//! short talk costs beside a long past.

use crate::logging_model::{LoggingModel, reply};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{Setting, variable};
use crate::split_roles::SplitRoles;
use anyhow::Context;
use parlor_blackbox::memory_load::{MemoryLoad, MemoryLoadSize, chat_of_lines};
use parlor_blackbox::{Api, Signed};
use parlor_sandbox::process::{RunningServer, ServerProcess, address_in, peak_rss_bytes};
use reqwest::Method;
use serde_json::json;
use std::path::Path;
use std::time::{Duration, Instant};

const LOAD_SIZE: MemoryLoadSize = MemoryLoadSize {
    accounts: 500,
    picture_side: 4_000,
    picture_bytes: 15 << 20,
    collectors: 6,
    chat_bytes: 16_000_000,
    personas: 50,
};
const STALLED_DOWNLOADS: usize = 200;
/// The roles that serve people in the Kubernetes manifests, each with the file that limits its memory.
const MANIFESTS: [(&str, &str); 7] = [
    ("gateway", "components/parlor/gateway.yaml"),
    ("relay", "components/parlor/relay.yaml"),
    ("auth", "companions/auth.yaml"),
    ("characters", "companions/characters.yaml"),
    ("chat-ws", "companions/chat-ws.yaml"),
    ("mind", "companions/ai-consumer.yaml"),
    ("dispatcher", "companions/message-dispatcher.yaml"),
];
/// A process may use this share of its limit, so that a fifth is spare.
const USABLE_SHARE: f64 = 0.8;
/// What the manual asks for one process that has all roles.
const ONE_PROCESS_MIB: f64 = 1_536.0;
const DELETIONS: usize = 10;

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let model = LoggingModel::start(|_| reply(1)).await?;
    measure_deleting(setting, &model, report).await?;
    measure_one_process(setting, &model, report).await?;
    measure_roles_apart(setting, &model, report).await
}

async fn measure_one_process(
    setting: &Setting,
    model: &LoggingModel,
    report: &mut Report,
) -> anyhow::Result<()> {
    let dir = tempfile::tempdir()?;
    let (server, api) = serve(setting, dir.path(), &settings_for(model)).await?;
    let pid = server.pid()?;
    report.add(memory_figure("an empty server", pid)?);
    let load = MemoryLoad::store(&api, LOAD_SIZE).await;
    let [cards, pictures] = load.counts();
    println!("The server is full with {cards} cards and {pictures} pictures.");
    report.add(memory_figure("a server while 500 accounts fill it", pid)?);

    // From here on, the peak is that of using what is stored.
    std::fs::write(format!("/proc/{pid}/clear_refs"), "5")?;
    let waits = use_beside_visitor(&api, &load).await;
    let figure = memory_figure("that server in use, beside 200 stalled downloads", pid)?;
    report.add(figure.target(Target::AtMost(USABLE_SHARE * ONE_PROCESS_MIB)));
    report.add(Figure::new(
        "a visitor's request meanwhile",
        "ms",
        spread(&waits),
    ));
    server.stop().await
}

/// Runs each role in a process of its own on RabbitMQ, PostgreSQL and Redis, as the Kubernetes manifests do.
async fn measure_roles_apart(
    setting: &Setting,
    model: &LoggingModel,
    report: &mut Report,
) -> anyhow::Result<()> {
    let servers = setting.servers("hoarding").await?;
    let dir = tempfile::tempdir()?;
    let settings = format!(
        "store = {:?}\nbus = {:?}\ncache = {:?}\n{}",
        servers.postgres_url,
        servers.amqp_url,
        variable("PARLOR_TEST_REDIS_URL")?,
        settings_for(model)
    );
    let mut server = start(setting, dir.path(), &settings, &["--split"])?;

    let roles = MANIFESTS.map(|(role, _)| role);
    let SplitRoles { addresses, pids } = SplitRoles::wait_for(&mut server, &roles).await?;
    let server = server.drain();

    let api = Api::new(format!("http://{}", addresses["gateway"]));
    let load = MemoryLoad::store(&api, LOAD_SIZE).await;
    use_beside_visitor(&api, &load).await;
    for (role, manifest) in MANIFESTS {
        let figure = memory_figure(&format!("the role {role} of a full server"), pids[role])?;
        report.add(figure.target(Target::AtMost(USABLE_SHARE * limit_mib(manifest)?)));
    }

    server.stop().await?;
    let world = setting.scenario("companions")?.world()?;
    servers.remove(&world.topology()).await?;
    servers.end().await
}

/// The limit on memory in a Kubernetes manifest that has one container.
fn limit_mib(manifest: &str) -> anyhow::Result<f64> {
    let manifests = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy/kubernetes");
    let text = std::fs::read_to_string(manifests.join(manifest))?;
    let limit = text
        .split_once("limits:")
        .and_then(|(_, limits)| limits.split_once("memory: "))
        .and_then(|(_, rest)| rest.lines().next())
        .with_context(|| format!("'{manifest}' has no limit on memory"))?;
    match limit.strip_suffix("Gi") {
        Some(gib) => Ok(gib.parse::<f64>()? * 1_024.0),
        None => Ok(limit.trim_end_matches("Mi").parse()?),
    }
}

/// Uses what is stored beside stalled downloads. Returns how long a visitor's requests took meanwhile, in milliseconds.
async fn use_beside_visitor(api: &Api, load: &MemoryLoad) -> Vec<f64> {
    let visitor = Signed::up(api, "visitor").await;
    let mut waits = Vec::new();
    let using = async { tokio::join!(load.stall(STALLED_DOWNLOADS), load.use_what_is_stored()) };
    tokio::select! {
        _ = using => {}
        () = keep_asking(api, &visitor, &mut waits) => {}
    }
    waits
}

fn settings_for(model: &LoggingModel) -> String {
    format!("llm = \"openai:stub@{}/v1\"\n", model.url)
}

/// Starts Companions with these settings. Nobody is an operator, so everybody has a quota, but there is no rate limit.
fn start(
    setting: &Setting,
    dir: &Path,
    settings: &str,
    flags: &[&str],
) -> anyhow::Result<ServerProcess> {
    let settings = format!(
        "data_dir = \"data\"\nops = \"off\"\n{settings}[limits]\nlines_per_minute = 100000000\n"
    );
    std::fs::write(dir.join("parlor.toml"), settings)?;

    let args = ["up", "companions", "--listen=127.0.0.1:0", "--quiet"]
        .iter()
        .chain(flags);
    let args: Vec<_> = args.map(|&arg| arg.to_owned()).collect();
    ServerProcess::start(&setting.program, &args, dir)
}

/// Like [`start`] for one process, and waits until it is up.
pub(crate) async fn serve(
    setting: &Setting,
    dir: &Path,
    settings: &str,
) -> anyhow::Result<(RunningServer, Api)> {
    serve_worlds(setting, dir, settings, &[]).await
}

/// Like [`serve`], with further worlds and flags.
pub(crate) async fn serve_worlds(
    setting: &Setting,
    dir: &Path,
    settings: &str,
    args: &[&str],
) -> anyhow::Result<(RunningServer, Api)> {
    let mut server = start(setting, dir, settings, args)?;
    let (line, _) = server.line(|line| address_in(line).is_some()).await?;
    let gateway = address_in(&line).context("it has an address")?;
    Ok((server.drain(), Api::new(format!("http://{gateway}"))))
}

fn memory_figure(what: &str, pid: u32) -> anyhow::Result<Figure> {
    let mib = (peak_rss_bytes(pid)? >> 20) as f64;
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
    let (server, api) = serve(setting, dir.path(), &settings_for(model)).await?;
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
