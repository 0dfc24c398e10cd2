//! A server that starts with the machine.

use parlor_blackbox::{Server, amqp_url, command, ended, fresh_name, printed_seed, until};
use serde_json::json;
use std::process::Command;
use tokio::net::{TcpListener, TcpStream};

/// The values of a unit's lines with this prefix, without their quotes.
fn values<'u>(unit: &'u str, key: &'u str) -> impl Iterator<Item = &'u str> {
    unit.lines()
        .filter_map(move |line| line.strip_prefix(key))
        .map(|value| value.trim_matches('"'))
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_service_waits_for_its_broker_has_a_log_of_its_own_and_writes_nothing_while_nobody_talks()
{
    let dir = tempfile::Builder::new()
        .prefix("at home ")
        .tempdir()
        .unwrap();
    let broker = reqwest::Url::parse(&amqp_url()).unwrap();
    let port = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap()
        .port();
    let mut late = broker.clone();
    late.set_port(Some(port)).unwrap();
    std::fs::write(
        dir.path().join("parlor.toml"),
        format!("bus = '{late}'\nbus_prefix = '{}.'", fresh_name()),
    )
    .unwrap();
    let mut service = command(dir.path());
    service.args([
        "service",
        "systemd",
        "friends",
        "--listen=0",
        "--data-dir=data",
        "--pace=0",
    ]);
    let written = ended(service).await;
    assert!(
        written.err.contains("will not have 'pace'"),
        "{}",
        written.err
    );
    let unit = written.well();

    let mut words = values(&unit, "ExecStart=").next().unwrap().split("\" \"");
    let mut start = Command::new(words.next().unwrap());
    start
        .args(words)
        .arg("--pace=0")
        .env_clear()
        .env("PARLOR_SEED", printed_seed().to_string())
        .current_dir(values(&unit, "WorkingDirectory=").next().unwrap());
    start.envs(values(&unit, "Environment=").map(|pair| pair.split_once('=').unwrap()));
    let mut server = Server::start("service", start);
    let log = || std::fs::read_to_string(dir.path().join("data/parlor.log")).unwrap_or_default();
    until("it waits", || async {
        log().contains("waits for a server")
    })
    .await;
    let listener = TcpListener::bind(("127.0.0.1", port)).await.unwrap();
    tokio::spawn(async move {
        while let Ok((mut from, _)) = listener.accept().await {
            let mut to = TcpStream::connect(("127.0.0.1", broker.port().unwrap()))
                .await
                .unwrap();
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut from, &mut to).await });
        }
    });
    let api = server.ready().await.api().await;
    api.closed(&api.start("friends", &json!({})).await).await;

    let mut doctor = command(dir.path());
    doctor.args(["doctor", "--data-dir=data", "--url", &api.base]);
    let told = ended(doctor).await.out;
    assert!(
        told.contains("ok   gateway") && !told.contains("FAIL roles"),
        "{told}"
    );

    // The database's log does not grow while the role reports twice.
    let size = || {
        dir.path()
            .join("data/parlor.db-wal")
            .metadata()
            .unwrap()
            .len()
    };
    let seen = async || api.get("/api/roles").await.expect(200)["items"][0]["lastSeen"].clone();
    until("nothing is written any more", || async {
        let before = size();
        for _ in 0..2 {
            let last = seen().await;
            until("the role tells of itself", || async {
                seen().await != last
            })
            .await;
        }
        size() == before
    })
    .await;
}

#[tokio::test]
async fn the_launchd_service_is_a_property_list() {
    let dir = tempfile::Builder::new()
        .prefix("Tom & <Zoë> ")
        .tempdir()
        .unwrap();
    let mut service = command(dir.path());
    service.args(["service", "launchd", "chatter", "--keep-going"]);
    let plist = ended(service).await.well();
    let read = "import plistlib, sys; p = plistlib.loads(sys.argv[1].encode()); print(p['WorkingDirectory'], *p['ProgramArguments'][1:])";
    let read = Command::new("python3")
        .args(["-c", read, &plist])
        .output()
        .unwrap();
    let folder = dir.path().canonicalize().unwrap();
    assert_eq!(
        String::from_utf8_lossy(&read.stdout),
        format!("{} up --quiet --keep-going chatter\n", folder.display())
    );
}
