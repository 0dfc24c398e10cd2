//! What operators see: a role's report, and the inboxes and dead letters of the bus.

use crate::house::{TALK, noon, slug};
use parking_lot::Mutex;
use parlor_ports::bus::{DeadLetter, InboxStatus};
use parlor_ports::presence::{InboxTraffic, RoleReport, StoreRate};
use uuid::Uuid;

/// The supervised role in every house, which acts for Rachel.
pub(crate) const RACHEL: Uuid = TALK.0;

/// What operators see of the bus.
pub(crate) struct OpsData {
    letters: Mutex<Vec<DeadLetter>>,
}

impl Default for OpsData {
    fn default() -> Self {
        let letter = |id: &str| DeadLetter {
            id: id.to_owned(),
            world: slug("friends"),
            inbox: "q-Rachel".to_owned(),
            reason: "the attribute 'specversion' is missing".to_owned(),
            at: noon(),
            headers: vec![("kind".to_owned(), "foreign".to_owned())],
            body: "hello?".to_owned(),
        };
        Self {
            letters: Mutex::new(vec![letter("first"), letter("second")]),
        }
    }
}

pub(crate) fn role(role: &str) -> RoleReport {
    RoleReport {
        routings: Default::default(),
        role: role.to_owned(),
        worlds: vec![slug("friends")],
        world_files: Default::default(),
        models: Default::default(),
        names: vec![slug("rachel")],
        pid: Some(4711),
        host: "stage-2".to_owned(),
        deliveries: None,
        is_public: false,
        started_at: noon(),
        inboxes: vec![InboxTraffic {
            inbox: "q-Rachel".to_owned(),
            unacked: 2,
            published: 1.5,
            delivered: 1.0,
        }],
        stored: vec![StoreRate {
            world: slug("friends"),
            per_second: [3.0, 2.0, 1.0],
        }],
    }
}

impl OpsData {
    pub(crate) fn inbox(&self, name: &str) -> InboxStatus {
        InboxStatus {
            name: name.to_owned(),
            exists: true,
            ready: 7,
            consumers: 1,
        }
    }

    pub(crate) fn letters(&self) -> Vec<DeadLetter> {
        self.letters.lock().clone()
    }

    pub(crate) fn take_letters(&self, ids: &[String]) -> u64 {
        let mut letters = self.letters.lock();
        let before = letters.len();
        letters.retain(|letter| !ids.is_empty() && !ids.contains(&letter.id));
        (before - letters.len()) as u64
    }
}
