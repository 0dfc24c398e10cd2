//! A leaked signing key can be locked out at once.

use chrono::TimeDelta;
use parlor_accounts::{Signer, SigningKey};
use parlor_blackbox::{Api, Scratch, Server, Setting, Signed, Socket, command, until};
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_model::{AccountId, Clock, SystemClock};
use reqwest::Method;
use std::path::Path;
use uuid::Uuid;

/// Signs a token for a year, for a sign-in that never existed, with the key in this data directory.
async fn forge(api: &Api, victim: &Signed, data_dir: &Path) -> Signed {
    let account = Account {
        id: AccountId(victim.id(api).await.parse().unwrap()),
        username: Username::new("victim").unwrap(),
        name: String::new(),
        role: AccountRole::User,
        coins: 0,
        created_at: SystemClock.now(),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    };
    let signer = Signer::new(SigningKey::load(data_dir).unwrap(), TimeDelta::days(365));
    let forged = Signed {
        token: signer.sign(
            &account,
            Uuid::from_u128(1),
            Uuid::from_u128(2),
            SystemClock.now(),
        ),
        ..victim.clone()
    };
    assert!(is_accepted(api, &forged).await);
    forged
}

async fn is_accepted(api: &Api, who: &Signed) -> bool {
    who.get(api, "/me/sessions").await.status == 200
}

/// Has the server publish its key, as it does before it signs a token.
async fn publish(api: &Api) {
    Api::send(api.request(Method::GET, "/.well-known/jwks.json"))
        .await
        .expect(200);
}

#[tokio::test]
async fn rotating_the_signing_key_locks_out_forged_tokens_and_their_connections_without_a_restart()
{
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let data_dir = scratch.dir().join("data");
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;
    let forged = forge(&api, &ann, &data_dir).await;
    let mut socket =
        Socket::connect(&api.base, &format!("tony-stark?token={}", forged.token)).await;
    socket.until("connection").await;

    let _ = scratch.parlor(&["key", "rotate-signing"]).await.well();

    socket.end().await;
    assert!(!is_accepted(&api, &forged).await);
    let bob = Signed::up(&api, "bob").await;
    assert!(is_accepted(&api, &bob).await && !is_accepted(&api, &forged).await);
}

#[tokio::test]
async fn a_restored_backup_and_a_deleted_file_leave_no_trust_in_the_old_key() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let data_dir = scratch.dir().join("data");
    let mut server = scratch.up(&[]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;
    let forged = forge(&api, &ann, &data_dir).await;
    let _ = scratch.parlor(&["backup", "old.backup"]).await.well();
    let _ = scratch.parlor(&["key", "rotate-signing"]).await.well();
    server.terminate().await;

    // The backup knows nothing of the rotation, and the server has signed nothing since.
    let _ = scratch
        .parlor(&["restore", "old.backup", "--replace"])
        .await
        .well();
    let mut server = scratch.up(&[]).await;
    let api = server.api().await;
    let bob = Signed::up(&api, "bob").await;
    assert!(!is_accepted(&api, &forged).await);

    let forged = forge(&api, &bob, &data_dir).await;
    server.terminate().await;
    std::fs::remove_file(data_dir.join("signing-key.pem")).unwrap();
    let server = scratch.up(&[]).await;
    assert!(!is_accepted(&server.api().await, &forged).await);
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn rotating_the_signing_key_reaches_every_machine_also_one_that_is_not_running() {
    let scratch = Scratch::for_people(Setting::Shared).await;
    let other_dir = scratch.dir().join("other");
    let start_other = async || {
        let mut gateway = command(scratch.dir().as_path());
        gateway
            .args([
                "run",
                "gateway",
                "--listen=127.0.0.1:0",
                "--world",
                &scratch.world.source,
            ])
            .args(&scratch.flags()[1..])
            .arg(scratch.shared_cache())
            .arg("--data-dir")
            .arg(&other_dir);
        let mut server = Server::start("the other machine", gateway);
        let api = server.ready().await.api().await;
        publish(&api).await;
        (server, api)
    };

    let server = scratch.up(&[&scratch.shared_cache()]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;
    let (mut other, _) = start_other().await;
    let forged = forge(&api, &ann, &other_dir).await;
    other.terminate().await;

    let _ = scratch.parlor(&["key", "rotate-signing"]).await.well();

    until("the key is refused", || async {
        !is_accepted(&api, &forged).await
    })
    .await;
    let (_other, other_api) = start_other().await;
    let bob = Signed::up(&other_api, "bob").await;
    for api in [&api, &other_api] {
        assert!(is_accepted(api, &bob).await && !is_accepted(api, &forged).await);
    }
}
