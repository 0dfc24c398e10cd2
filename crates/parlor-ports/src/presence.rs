//! Which role processes exist: each reports every second, and a supervisor maintains the desired state of the ones
//! it looks after.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

/// How often a role reports, and a supervisor checks the desired states.
pub const BEAT_EVERY: Duration = Duration::from_secs(1);
/// A role that has been silent for longer is late.
pub const LATE_AFTER: TimeDelta = TimeDelta::seconds(4);
/// A role or supervisor that has been silent for longer is gone.
pub const GONE_AFTER: TimeDelta = TimeDelta::seconds(12);
/// A role that has neither reported nor been supervised for longer is forgotten.
pub const FORGOTTEN_AFTER: TimeDelta = TimeDelta::minutes(5);
/// Maximum number of inboxes in one report; the busiest are kept.
pub const INBOXES_MAX: usize = 256;

/// What a role reports about itself.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct RoleReport {
    /// `gateway`, `character`, `relay`, `jobs`, or `all` in one process.
    pub role: String,
    pub worlds: Vec<Slug>,
    /// The absolute paths of the files that its worlds were read from. Bundled worlds have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub world_files: BTreeMap<Slug, String>,
    /// By world, the names of the language models that it calls. Reported only by roles that run apart.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub models: BTreeMap<Slug, String>,
    /// By world, its names on the bus. Earlier releases don't report them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub routings: BTreeMap<Slug, BTreeMap<String, String>>,
    /// The characters that it acts for; if empty, an acting role covers the whole cast.
    pub names: Vec<Slug>,
    /// Its process id; `None` before it has started.
    pub pid: Option<u32>,
    pub host: String,
    pub started_at: DateTime<Utc>,
    /// Where it receives updates for the sessions that it holds, if it holds any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deliveries: Option<String>,
    /// True if it listens where other machines may reach it.
    #[serde(default)]
    pub is_public: bool,
    /// Traffic per inbox, busiest first, at most [`INBOXES_MAX`]; quiet ones are left out.
    #[serde(default)]
    pub inboxes: Vec<InboxTraffic>,
    /// Messages that it stored, by world; quiet ones are left out.
    #[serde(default)]
    pub stored: Vec<StoreRate>,
}

impl RoleReport {
    /// True if this role receives arrivals at this place.
    pub fn serves(&self, world: &Slug, place: &Slug) -> bool {
        matches!(self.role.as_str(), "place" | "all")
            && self.worlds.contains(world)
            && (self.names.is_empty() || self.names.contains(place))
    }

    /// True if people on other machines may sign in through this role.
    pub fn admits_other_machines(&self) -> bool {
        self.is_public && matches!(self.role.as_str(), "gateway" | "auth" | "all")
    }

    /// True when this role speaks for this character. A place acts for whoever comes to it, and `mind` answers people
    /// for the whole cast.
    pub fn acts_for(&self, world: &Slug, character: &Slug) -> bool {
        let acts = match self.role.as_str() {
            "character" | "bot" | "all" => self.names.is_empty() || self.names.contains(character),
            "place" | "mind" => true,
            _ => false,
        };
        acts && self.worlds.contains(world)
    }

    /// True if this role writes what the characters of this world say and do among themselves.
    pub fn writes_own_life(&self, world: &Slug) -> bool {
        matches!(self.role.as_str(), "character" | "bot" | "place" | "all")
            && self.worlds.contains(world)
    }
}

/// What one role does with one inbox.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct InboxTraffic {
    /// Queue or topic.
    pub inbox: String,
    /// Taken from it and not settled yet.
    pub unacked: u64,
    /// Sent to it, per second.
    pub published: f64,
    /// Taken from it, per second.
    pub delivered: f64,
}

/// Messages that one role stored in one world, per second.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct StoreRate {
    pub world: Slug,
    /// Over the last second, ten seconds and minute.
    pub per_second: [f64; 3],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DesiredState {
    Running,
    Stopped,
}

impl DesiredState {
    /// From the flag that stores keep.
    pub fn stopped_if(stopped: bool) -> Self {
        if stopped {
            Self::Stopped
        } else {
            Self::Running
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RoleStatus {
    /// It reported a moment ago.
    Up,
    /// It has been silent for longer than it should be.
    Late,
    /// It ended, or has been silent for so long that it is not coming back.
    Gone,
    /// It was stopped, and its supervisor can start it again.
    Stopped,
}

#[derive(Debug, Clone, PartialEq)]
pub struct RoleRecord {
    /// Identifies the role; stays the same when its supervisor restarts it as another process.
    pub id: Uuid,
    pub report: RoleReport,
    /// When it last reported; `None`: never.
    pub seen_at: Option<DateTime<Utc>>,
    /// True if the process has ended since.
    pub has_ended: bool,
    /// When its supervisor last looked after it; `None`: it has none.
    pub supervised_at: Option<DateTime<Utc>>,
    pub desired_state: DesiredState,
}

impl RoleRecord {
    /// Its status at `now`. The machines' clocks must agree to within a second or two.
    pub fn status(&self, now: DateTime<Utc>) -> RoleStatus {
        let silent_for = self.seen_at.map_or(TimeDelta::MAX, |at| now - at);
        if !self.has_ended && silent_for <= LATE_AFTER {
            RoleStatus::Up
        } else if self.desired_state == DesiredState::Stopped && self.is_supervised(now) {
            RoleStatus::Stopped
        // A role that has never reported counts as late, not as gone.
        } else if !self.has_ended && (silent_for <= GONE_AFTER || self.seen_at.is_none()) {
            RoleStatus::Late
        } else {
            RoleStatus::Gone
        }
    }

    /// True if it has a live supervisor that can stop and start it.
    pub fn is_supervised(&self, now: DateTime<Utc>) -> bool {
        self.supervised_at.is_some_and(|at| now - at <= GONE_AFTER)
    }
}

/// Where roles report their presence.
#[async_trait]
#[delegable]
pub trait Presence: Send + Sync {
    /// Stores a role's report, replacing its previous one. Forgets roles that have been silent and unsupervised for
    /// [`FORGOTTEN_AFTER`].
    async fn heartbeat(&self, id: Uuid, report: &RoleReport, now: DateTime<Utc>) -> PortResult<()>;

    /// Records that a role's process ended. The role is forgotten, unless it was supervised, in which case it is
    /// kept as ended. An unknown id is not an error.
    async fn leave(&self, id: Uuid) -> PortResult<()>;

    /// A supervisor checks in for its roles and gets the desired state of each, in order. A new role is stored with
    /// this report and desired to be running; a known role keeps its own report.
    async fn supervise_roles(
        &self,
        roles: &[(Uuid, RoleReport)],
        now: DateTime<Utc>,
    ) -> PortResult<Vec<DesiredState>>;

    /// Forgets the roles of a supervisor that is shutting down.
    async fn forget_roles(&self, ids: &[Uuid]) -> PortResult<()>;

    /// Up to `limit` roles, earliest started first.
    async fn roles(&self, limit: u32) -> PortResult<Vec<RoleRecord>>;

    /// Stores a role's desired state for its supervisor. Returns false if there is no such role.
    async fn set_desired_state(&self, id: Uuid, wanted: DesiredState) -> PortResult<bool>;
}

/// Maximum number of roles read from the store.
pub const ROLES_MAX: u32 = 1_000;

#[cfg(test)]
mod tests {
    use super::*;

    fn record(silent_seconds: i64) -> (RoleRecord, DateTime<Utc>) {
        let now = DateTime::UNIX_EPOCH + TimeDelta::hours(1);
        let record = RoleRecord {
            id: Uuid::nil(),
            report: RoleReport::default(),
            seen_at: Some(now - TimeDelta::seconds(silent_seconds)),
            has_ended: false,
            supervised_at: Some(now),
            desired_state: DesiredState::Running,
        };
        (record, now)
    }

    #[test]
    fn a_silent_role_is_late_and_then_gone() {
        for (seconds, status) in [
            (1, RoleStatus::Up),
            (5, RoleStatus::Late),
            (60, RoleStatus::Gone),
        ] {
            let (record, now) = record(seconds);
            assert_eq!(record.status(now), status, "{seconds} s");
        }
    }

    #[test]
    fn an_ended_role_is_gone_unless_its_supervisor_stopped_it() {
        let (mut record, now) = record(0);
        record.has_ended = true;
        assert_eq!(record.status(now), RoleStatus::Gone);
        record.desired_state = DesiredState::Stopped;
        assert_eq!(record.status(now), RoleStatus::Stopped);
        record.supervised_at = None;
        assert_eq!(record.status(now), RoleStatus::Gone);
    }

    #[test]
    fn a_role_acts_for_its_named_characters_or_the_whole_cast() {
        let slug = |text| Slug::new(text).unwrap();
        let mut report = RoleReport {
            role: "character".to_owned(),
            worlds: vec![slug("friends")],
            ..RoleReport::default()
        };
        assert!(report.acts_for(&slug("friends"), &slug("ross")));
        assert!(!report.acts_for(&slug("elsewhere"), &slug("ross")));
        report.names = vec![slug("rachel")];
        assert!(!report.acts_for(&slug("friends"), &slug("ross")));
        report.role = "gateway".to_owned();
        assert!(!report.acts_for(&slug("friends"), &slug("rachel")));
    }
}
