//! The fake store's data for operators, and the ports that serve it.

use crate::house::{House, TALK, noon, slug};
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::world::Pace;
use parlor_model::{ConversationId, LatencyBreakdown, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::{DeadLetter, InboxStatus};
use parlor_ports::inspect::{AnswerTiming, Inspection, InspectionResult, StoreCounts};
use parlor_ports::pacing::Pacing;
use parlor_ports::presence::{
    DesiredState, InboxTraffic, Presence, RoleRecord, RoleReport, StoreRate,
};
use parlor_ports::store::Happening;
use std::collections::HashMap;
use uuid::Uuid;

/// The supervised role in every fake store, which acts for Rachel.
pub(crate) const RACHEL: Uuid = TALK.0;

/// What operators see of the fake store and bus.
pub(crate) struct OpsData {
    pub(crate) roles: Mutex<Vec<RoleRecord>>,
    pub(crate) paces: Mutex<HashMap<Slug, Pace>>,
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
            roles: Mutex::new(vec![role("character", RACHEL)]),
            paces: Mutex::default(),
            letters: Mutex::new(vec![letter("first"), letter("second")]),
        }
    }
}

pub(crate) fn role(role: &str, id: Uuid) -> RoleRecord {
    RoleRecord {
        id,
        report: RoleReport {
            role: role.to_owned(),
            worlds: vec![slug("friends")],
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
        },
        seen_at: Some(noon()),
        ended: false,
        supervised_at: Some(noon()),
        wanted: DesiredState::Running,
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

#[async_trait]
impl Pacing for House {
    async fn set_pace(&self, world: &Slug, pace: Pace, _: DateTime<Utc>) -> PortResult<()> {
        self.ask()?;
        self.ops_data.paces.lock().insert(world.clone(), pace);
        self.happen(world.as_str(), Happening::Paced(pace));
        Ok(())
    }

    async fn pace(&self, world: &Slug) -> PortResult<Option<Pace>> {
        self.ask()?;
        Ok(self.ops_data.paces.lock().get(world).copied())
    }
}

#[async_trait]
impl Presence for House {
    async fn beat(&self, _: Uuid, _: &RoleReport, _: DateTime<Utc>) -> PortResult<()> {
        self.ask()
    }

    async fn leave(&self, _: Uuid) -> PortResult<()> {
        self.ask()
    }

    async fn look_after(
        &self,
        _: &[(Uuid, RoleReport)],
        _: DateTime<Utc>,
    ) -> PortResult<Vec<DesiredState>> {
        self.ask().map(|()| Vec::new())
    }

    async fn give_up(&self, _: &[Uuid]) -> PortResult<()> {
        self.ask()
    }

    async fn roles(&self, limit: u32) -> PortResult<Vec<RoleRecord>> {
        self.ask()?;
        let roles = self.ops_data.roles.lock();
        Ok(roles.iter().take(limit as usize).cloned().collect())
    }

    async fn want(&self, id: Uuid, wanted: DesiredState) -> PortResult<bool> {
        self.ask()?;
        let mut roles = self.ops_data.roles.lock();
        let role = roles.iter_mut().find(|role| role.id == id);
        Ok(role.map(|role| role.wanted = wanted).is_some())
    }
}

#[async_trait]
impl Inspection for House {
    /// The first message is also found by the conversation's id.
    async fn inspect(
        &self,
        id: MessageId,
        within: Option<ConversationId>,
    ) -> PortResult<Option<InspectionResult>> {
        self.ask()?;
        let messages = self.messages();
        let wanted = if id.0 == TALK.0 { messages[0].id } else { id };
        let found = messages.into_iter().find(|message| {
            message.id == wanted && within.is_none_or(|id| message.conversation_id == id)
        });
        Ok(found.map(|message| InspectionResult {
            audience: vec!["Ross".into(), "Rachel".into(), "Joey".into()],
            latency: Some(LatencyBreakdown {
                waited: 1_000_000,
                loaded: 400,
                decided: 10,
                spoke: 90,
            }),
            next: Some(AnswerTiming {
                created_at: message.created_at + TimeDelta::milliseconds(1_500),
                latency: Some(LatencyBreakdown {
                    waited: 1_499_000,
                    loaded: 900,
                    decided: 0,
                    spoke: 100,
                }),
            }),
            message,
        }))
    }

    async fn tally(&self, _: &[Slug]) -> PortResult<StoreCounts> {
        self.ask()?;
        Ok(StoreCounts {
            active: 1,
            conversations: 5,
        })
    }

    async fn worlds(&self) -> PortResult<Vec<Slug>> {
        self.ask()?;
        Ok(Vec::new())
    }
}
