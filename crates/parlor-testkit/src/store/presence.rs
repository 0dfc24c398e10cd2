//! Rules of presence: how roles report, are supervised and are forgotten.

use super::fixture::{at, slug};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_ports::presence::{
    DesiredState, FORGOTTEN_AFTER, InboxTraffic, RoleRecord, RoleReport, StoreRate,
};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn id(n: u128) -> Uuid {
    Uuid::from_u128(n)
}

fn report(role: &str, began: i64) -> RoleReport {
    RoleReport {
        routings: Default::default(),
        role: role.to_owned(),
        worlds: vec![slug("friends")],
        world_files: [(slug("friends"), "/worlds/friends.toml".to_owned())].into(),
        models: [(slug("friends"), "ollama:llama3.2".to_owned())].into(),
        names: vec![slug("ross")],
        pid: Some(42),
        host: "a 'host'".to_owned(),
        deliveries: Some("10.0.0.7:9004".to_owned()),
        is_public: true,
        started_at: at(began),
        inboxes: vec![InboxTraffic {
            inbox: "q-Ross".to_owned(),
            unacked: 3,
            published: 0.5,
            delivered: 2.25,
        }],
        stored: vec![StoreRate {
            world: slug("friends"),
            per_second: [1.0, 0.5, 0.25],
        }],
    }
}

async fn heartbeat(store: &Arc<dyn Store>, n: u128, report: &RoleReport, now: DateTime<Utc>) {
    let told = store.heartbeat(id(n), report, now).await;
    told.expect("a role can tell of itself");
}

async fn supervise_roles(store: &Arc<dyn Store>, n: u128, now: DateTime<Utc>) -> DesiredState {
    let roles = [(id(n), report("character", 1))];
    let wanted = store.supervise_roles(&roles, now).await;
    wanted.expect("a supervisor can look after a role")[0]
}

async fn roles(store: &Arc<dyn Store>) -> Vec<RoleRecord> {
    store.roles(100).await.expect("roles can be listed")
}

/// Each role's latest report is stored verbatim; roles are listed by start time.
pub async fn roles_tell_of_themselves(store: Arc<dyn Store>) {
    heartbeat(&store, 1, &report("relay", 20), at(30)).await;
    heartbeat(&store, 2, &report("gateway", 10), at(31)).await;
    let later = RoleReport {
        inboxes: Vec::new(),
        ..report("relay", 20)
    };
    heartbeat(&store, 1, &later, at(40)).await;

    let known = roles(&store).await;

    assert_eq!(
        known.iter().map(|role| role.id).collect::<Vec<_>>(),
        [id(2), id(1)]
    );
    let relay = RoleRecord {
        id: id(1),
        report: later,
        seen_at: Some(at(40)),
        has_ended: false,
        supervised_at: None,
        desired_state: DesiredState::Running,
    };
    assert_eq!(known[1], relay);
    assert_eq!(store.roles(1).await.map(|some| some.len()), Ok(1));
}

/// A role that leaves is forgotten; a supervised one is kept as ended until it reports again.
pub async fn a_role_that_leaves_is_kept_only_by_its_supervisor(store: Arc<dyn Store>) {
    for n in [1, 2] {
        heartbeat(&store, n, &report("character", 1), at(10)).await;
    }
    supervise_roles(&store, 2, at(11)).await;
    for n in [1, 2, 3] {
        assert_eq!(store.leave(id(n)).await, Ok(()));
    }

    let known = roles(&store).await;
    assert_eq!(known.len(), 1);
    assert_eq!((known[0].id, known[0].has_ended), (id(2), true));

    heartbeat(&store, 2, &report("character", 1), at(20)).await;
    assert!(!roles(&store).await[0].has_ended);
}

/// A supervisor registers its roles and gets their desired states, without overwriting their reports.
pub async fn a_supervisor_gets_what_is_wanted_of_its_roles(store: Arc<dyn Store>) {
    assert_eq!(
        supervise_roles(&store, 1, at(10)).await,
        DesiredState::Running
    );
    let known = roles(&store).await;
    assert_eq!(
        (known[0].seen_at, known[0].supervised_at),
        (None, Some(at(10)))
    );

    heartbeat(&store, 1, &report("character", 5), at(11)).await;
    assert_eq!(
        store.set_desired_state(id(1), DesiredState::Stopped).await,
        Ok(true)
    );
    assert_eq!(
        store.set_desired_state(id(2), DesiredState::Stopped).await,
        Ok(false)
    );
    let both = [(id(2), report("relay", 2)), (id(1), report("character", 1))];
    let wanted = store.supervise_roles(&both, at(12)).await;
    assert_eq!(
        wanted,
        Ok(vec![DesiredState::Running, DesiredState::Stopped])
    );

    let known = roles(&store).await;
    let first = known
        .iter()
        .find(|role| role.id == id(1))
        .expect("it is known");
    assert_eq!(
        (first.desired_state, first.seen_at),
        (DesiredState::Stopped, Some(at(11)))
    );
    assert_eq!(first.report.started_at, at(5), "what it told stays");

    assert_eq!(
        store.set_desired_state(id(1), DesiredState::Running).await,
        Ok(true)
    );
    assert_eq!(
        supervise_roles(&store, 1, at(13)).await,
        DesiredState::Running
    );
    assert_eq!(store.forget_roles(&[id(1), id(2), id(9)]).await, Ok(()));
    assert_eq!(roles(&store).await, []);
}

/// A role that has long been silent and unsupervised is forgotten when another role reports.
pub async fn a_silent_role_is_forgotten(store: Arc<dyn Store>) {
    heartbeat(&store, 1, &report("relay", 1), at(0)).await;
    heartbeat(&store, 2, &report("character", 2), at(0)).await;
    let later = at(0) + FORGOTTEN_AFTER;
    supervise_roles(&store, 2, later).await;
    heartbeat(&store, 3, &report("gateway", 3), later).await;
    assert_eq!(roles(&store).await.len(), 3, "not yet");

    heartbeat(
        &store,
        3,
        &report("gateway", 3),
        later + TimeDelta::seconds(1),
    )
    .await;

    let known = roles(&store).await;
    assert_eq!(
        known.iter().map(|role| role.id).collect::<Vec<_>>(),
        [id(2), id(3)]
    );
}

/// Concurrent reports from many roles are all stored.
pub async fn many_roles_tell_of_themselves_at_once(store: Arc<dyn Store>) {
    let told = (1..=16).map(|n| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { store.heartbeat(id(n), &report("character", 1), at(9)).await })
    });
    for told in futures::future::join_all(told).await {
        assert_eq!(told.expect("no beat panics"), Ok(()));
    }
    assert_eq!(roles(&store).await.len(), 16);
}
