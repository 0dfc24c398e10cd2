//! A role starts although its broker stumbles, and refuses to start where it would do harm.

use parking_lot::Mutex;
use parlor_blackbox::{Database, Scratch, Setting, amqp_url, command, ended, until};
use serde_json::json;
use sqlx::{Connection, PgConnection};
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// The requests at which a connection is still to be cut, each given by bytes that it contains.
type Cuts = Arc<Mutex<Vec<Vec<u8>>>>;

fn position(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}

/// Returns the URL of a proxy for the broker at `url`, which drops a connection once for each of the `cuts`.
async fn stumbling(url: &str, cuts: &Cuts) -> String {
    let mut url = reqwest::Url::parse(url).unwrap();
    let host = url.host_str().unwrap().to_owned();
    let port = url.port().unwrap();
    let listener = TcpListener::bind((host.as_str(), 0)).await.unwrap();
    let own_port = listener.local_addr().unwrap().port();
    url.set_port(Some(own_port)).unwrap();

    // Kafka tells its clients where to connect, so its address is replaced in its answers.
    let addresses =
        [port, own_port].map(|port| [host.as_bytes(), &u32::from(port).to_be_bytes()].concat());
    let cuts = cuts.clone();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let broker = TcpStream::connect((host.as_str(), port)).await.unwrap();
            tokio::spawn(forward(client, broker, cuts.clone(), addresses.clone()));
        }
    });
    url.into()
}

async fn forward(
    mut client: TcpStream,
    mut broker: TcpStream,
    cuts: Cuts,
    [real, own]: [Vec<u8>; 2],
) -> std::io::Result<()> {
    let mut request = vec![0; 1 << 16];
    let mut answer = vec![0; 1 << 16];

    loop {
        tokio::select! {
            read = client.read(&mut request) => {
                let request = &request[..read?];
                let is_due = |cut: &mut Vec<u8>| position(request, cut).is_some();
                if request.is_empty() || cuts.lock().extract_if(.., is_due).next().is_some() {
                    return Ok(());
                }
                broker.write_all(request).await?;
            }

            read = broker.read(&mut answer) => {
                let answer = &mut answer[..read?];
                if answer.is_empty() {
                    return Ok(());
                }
                while let Some(at) = position(answer, &real) {
                    answer[at..at + own.len()].copy_from_slice(&own);
                }
                client.write_all(answer).await?;
            }
        }
    }
}

async fn assert_starts_and_talks(scratch: &Scratch, cuts: &Cuts) {
    scratch.configure("wait = \"1m\"");
    let mut characters = scratch.role("character", &[]).await;
    until("every step has been cut", || async {
        cuts.lock().is_empty()
    })
    .await;

    let gateway = scratch.role("gateway", &[]).await;
    let api = gateway.api().await;
    let conversation = api.start(&scratch.world.name, &json!({})).await;
    api.until_lines(&conversation, 2).await;
    assert!(characters.runs(), "{}", characters.log());
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_role_starts_although_rabbitmq_drops_the_connection_at_each_step() {
    let cuts = Cuts::default();
    let scratch = Scratch::new(Setting::Split).await;
    let scratch = scratch.on_bus(stumbling(&amqp_url(), &cuts).await);
    let world = &scratch.world;
    let names = [
        "AMQP".to_owned(),
        format!("{}.store", world.name),
        world.exchange.clone(),
        world.queue("Joey"),
    ];
    // The class and method numbers of queue.bind, basic.qos and basic.consume.
    let methods = [[0, 50, 0, 20], [0, 60, 0, 10], [0, 60, 0, 20]];
    cuts.lock().extend(
        names
            .map(Vec::from)
            .into_iter()
            .chain(methods.map(Vec::from)),
    );

    assert_starts_and_talks(&scratch, &cuts).await;
    // The queues are removed over a direct connection, because the proxy stops with this test.
    drop(scratch.on_bus(amqp_url()));
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_role_starts_although_kafka_drops_the_connection_at_each_step() {
    let cuts = Cuts::default();
    let url = format!(
        "kafka://{}",
        std::env::var("PARLOR_TEST_KAFKA_BROKERS").unwrap()
    );
    let scratch = Scratch::on(
        Setting::Split,
        stumbling(&url, &cuts).await,
        Database::fresh().await,
    )
    .await;
    let world = &scratch.world;
    // Any first request; looking for the claim and creating its topic; an inbox; and joining the group.
    let parts = [
        "\0".to_owned(),
        format!("{}.store", world.name),
        "cleanup.policy".to_owned(),
        world.queue("Joey"),
        "consumer".to_owned(),
    ];
    cuts.lock().extend(parts.map(Vec::from));

    assert_starts_and_talks(&scratch, &cuts).await;
    drop(scratch.on_bus(url));
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_role_with_another_routing_starts_only_when_the_others_have_stopped() {
    let scratch = Scratch::new(Setting::Split).await;
    let mut gateway = scratch.role("gateway", &[]).await;
    let api = gateway.api().await;
    until("the gateway has reported", || async {
        api.get("/api/roles").await.text.contains("gateway")
    })
    .await;

    let file = scratch.dir().join(&scratch.world.source);
    let mut world: toml::Table = std::fs::read_to_string(&file).unwrap().parse().unwrap();
    world["routing"]
        .as_table_mut()
        .unwrap()
        .insert("key".into(), "to.{slug}".into());
    std::fs::write(&file, world.to_string()).unwrap();
    let refused = scratch
        .parlor(&[
            "run",
            "relay",
            "--world",
            &scratch.world.source,
            "--listen=127.0.0.1:0",
        ])
        .await;
    assert!(
        refused.err.contains("there and 'to.{slug}' here"),
        "{refused:?}"
    );

    let doctor = scratch.parlor(&["doctor", "--url", &api.base]).await;
    assert!(doctor.out.contains("FAIL routing"), "{doctor:?}");

    gateway.terminate().await;
    scratch.role("relay", &[]).await;
}

#[tokio::test]
async fn a_role_that_refuses_a_store_does_not_upgrade_it() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let refused = scratch
        .parlor(&["run", "relay", "--listen=127.0.0.1:0"])
        .await;
    assert!(
        refused.err.contains("roles can only run apart"),
        "{refused:?}"
    );
    assert!(
        scratch
            .parlor(&["migrate", "--check"])
            .await
            .out
            .contains("pending")
    );
}

async fn parlor(dir: &tempfile::TempDir, store: &str, words: &str) -> parlor_blackbox::Ended {
    let mut parlor = command(dir.path());
    parlor.args(words.split(' ')).args(["--store", store]);
    parlor.env("PATH", std::env::var_os("PATH").unwrap());
    ended(parlor).await
}

async fn tables_in(connection: &mut PgConnection, schema: &str) -> i64 {
    let count = sqlx::query_scalar("SELECT count(*) FROM pg_tables WHERE schemaname = $1");
    count.bind(schema).fetch_one(connection).await.unwrap()
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn foreign_tables_stop_the_migration_and_another_schema_avoids_them() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::fresh().await;
    let mut connection = PgConnection::connect(&database.url).await.unwrap();
    let foreign = r#"CREATE TABLE chat_sessions (id int); CREATE TABLE "Logs" (id int); CREATE TABLE bills (id int)"#;
    sqlx::raw_sql(foreign)
        .execute(&mut connection)
        .await
        .unwrap();

    let refusal = parlor(&dir, &database.url, "migrate").await.err;
    assert!(
        refusal.contains("Logs, chat_sessions. Nothing was changed")
            && refusal.contains("?schema="),
        "{refusal}"
    );
    assert_eq!(tables_in(&mut connection, "public").await, 3);

    let apart = format!("{}?schema=chats", database.url);
    for words in [
        "migrate",
        "backup a.backup",
        "restore a.backup --replace",
        "migrate --check",
    ] {
        parlor(&dir, &apart, words).await.well();
    }
    assert_eq!(tables_in(&mut connection, "public").await, 3);
    assert!(tables_in(&mut connection, "chats").await > 50);
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_store_from_when_the_schema_in_the_url_was_ignored_is_still_used() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::fresh().await;
    parlor(&dir, &database.url, "migrate").await.well();

    let named = format!("{}?schema=chats", database.url);
    let checked = parlor(&dir, &named, "migrate --check").await;
    assert!(
        checked.err.contains("default schema is used"),
        "{checked:?}"
    );
    checked.well();
    parlor(&dir, &named, "backup a.backup").await.well();
    let refused = parlor(&dir, &named, "restore a.backup --replace").await;
    assert!(refused.err.contains("to replace that store"), "{refused:?}");

    let mut connection = PgConnection::connect(&database.url).await.unwrap();
    sqlx::raw_sql("CREATE SCHEMA chats")
        .execute(&mut connection)
        .await
        .unwrap();
    assert!(
        parlor(&dir, &named, "migrate --check")
            .await
            .out
            .contains("pending")
    );
}

#[tokio::test]
async fn doctor_says_what_it_could_not_find_out() {
    let scratch = Scratch::new(Setting::Embedded).await;
    // The port is bound, so that nothing else can answer there, but refuses connections.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let closed = socket.local_addr().unwrap();

    let [url, store, bus] =
        ["--url=http", "--store=postgres", "--bus=amqp"].map(|flag| format!("{flag}://{closed}"));
    let report = scratch.parlor(&["doctor", &url, &store, &bus]).await.out;
    for line in [
        "FAIL worlds     couldn't find out",
        "FAIL store",
        "FAIL bus",
    ] {
        assert!(report.contains(line), "{report}");
    }
}
