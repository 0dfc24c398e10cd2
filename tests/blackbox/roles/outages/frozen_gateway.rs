//! A gateway is frozen for longer than its lease, while people on another one go on talking.

use super::client::{Client, TALKATIVE, Table, with_one_answer};
use crate::orders;
use crate::with_model::ModelChat;
use futures::future::join_all;
use parlor_blackbox::{Api, Setting, Signed, until};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// More lines than a connection's queue can hold.
const FLOOD: usize = 300;

/// What Ann does while her gateway is frozen. Bob's gateway stays up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Conduct {
    Listens,
    ListensToAFlood,
    /// Her gateway is writing the answer when it stops.
    Asks,
    SpeaksWhileFrozen,
    SteppedAwayBefore,
    StepsAwayWhileFrozen,
    /// She steps away by a request to the other gateway, after the first of Bob's lines.
    StepsAwayElsewhere,
    ClosesWhileFrozen,
    /// As `Asks`, but that gateway never comes back.
    AsksAndIsKilled,
    IsKilled,
}

const CONDUCTS: [Conduct; 10] = [
    Conduct::Listens,
    Conduct::ListensToAFlood,
    Conduct::Asks,
    Conduct::SpeaksWhileFrozen,
    Conduct::SteppedAwayBefore,
    Conduct::StepsAwayWhileFrozen,
    Conduct::StepsAwayElsewhere,
    Conduct::ClosesWhileFrozen,
    Conduct::AsksAndIsKilled,
    Conduct::IsKilled,
];

impl Conduct {
    fn asks(self) -> bool {
        matches!(self, Self::Asks | Self::AsksAndIsKilled)
    }

    fn is_killed(self) -> bool {
        matches!(self, Self::IsKilled | Self::AsksAndIsKilled)
    }

    /// The orders of the lines that she has in the end, of `said` in all. Bob says three, each with an answer: to the
    /// table, whispered to Ines, and whispered to Ines and Ann. The last two come when she is back.
    fn hears(self, said: u64) -> Vec<u64> {
        let mut heard = match self {
            Self::Listens | Self::ListensToAFlood | Self::SpeaksWhileFrozen => {
                [1, 2].into_iter().chain(5..said - 1).collect()
            }
            Self::Asks => vec![1, 2, 3, 4, 7, 8],
            Self::AsksAndIsKilled | Self::StepsAwayElsewhere => vec![1, 2],
            Self::SteppedAwayBefore
            | Self::StepsAwayWhileFrozen
            | Self::ClosesWhileFrozen
            | Self::IsKilled => Vec::new(),
        };
        heard.extend([said - 1, said]);
        heard
    }
}

struct Scene<'a> {
    conduct: Conduct,
    table: Table,
    /// The gateway that stays up.
    api: &'a Api,
    ann: &'a Signed,
    anns: Client,
    bobs: Client,
    /// How many `presence` frames Ann had before the thaw.
    presences_before: usize,
}

impl Scene<'_> {
    fn seat(&self) -> &Value {
        &self.anns.greeting["you"]
    }

    async fn before_the_freeze(&self) {
        if self.conduct.asks() {
            self.anns.send(json!({"content": "Ines, any tea?"})).await;
            self.bobs.until_lines(1).await;
        } else if self.conduct == Conduct::SteppedAwayBefore {
            self.anns.send(json!({"type": "leave"})).await;
            self.anns.until_present(self.seat(), false).await;
        }
    }

    async fn while_frozen(&self) {
        let frozen_at = Instant::now();
        match self.conduct {
            Conduct::SpeaksWhileFrozen => self.anns.send(json!({"content": "Ines, hello?"})).await,
            Conduct::StepsAwayWhileFrozen => self.anns.send(json!({"type": "leave"})).await,
            Conduct::ClosesWhileFrozen => self.anns.close().await,
            _ => {}
        }
        if self.conduct.asks() {
            let statuses = || self.bobs.frames(&["status"]);
            until("Bob is told", || async { !statuses().is_empty() }).await;
            assert_eq!(statuses()[0]["state"], "slow");
            assert!(frozen_at.elapsed() < Duration::from_secs(12));
            self.bobs.until_lines(2).await;
        }
        self.bobs.until_present(self.seat(), false).await;
        self.bobs.ask(json!({"content": "Ines, to all"})).await;
        if self.conduct == Conduct::StepsAwayElsewhere {
            self.table.step_away(self.api, self.ann, self.seat()).await;
        }
        for whisper in [json!(["ines"]), json!(["ines", self.seat()])] {
            let line = json!({"content": "psst", "whisper": whisper});
            self.bobs.ask(line).await;
        }
        if self.conduct == Conduct::ListensToAFlood {
            for _ in 0..FLOOD {
                let line = json!({"content": "Still there?", "to": self.seat()});
                self.bobs.send(line).await;
            }
            self.bobs.until_lines(6 + FLOOD).await;
        }
    }

    async fn after_the_thaw(mut self, thawed: &Api) {
        let conduct = self.conduct;
        match conduct {
            Conduct::IsKilled | Conduct::AsksAndIsKilled | Conduct::ClosesWhileFrozen => {
                self.anns = self.table.sit(thawed, self.ann).await;
            }
            Conduct::SteppedAwayBefore
            | Conduct::StepsAwayWhileFrozen
            | Conduct::StepsAwayElsewhere => {
                until("her gateway has caught up", || async {
                    self.anns.frames(&["presence"]).len() > self.presences_before
                })
                .await;
                self.anns.until_present(self.seat(), false).await;
                self.anns.send(json!({"type": "return"})).await;
            }
            Conduct::SpeaksWhileFrozen => self.bobs.until_lines(8).await,
            _ => {}
        }
        self.bobs.until_present(self.seat(), true).await;
        self.bobs.ask(json!({"content": "Ines, she is back"})).await;
        let expected = conduct.hears(self.bobs.lines().len() as u64);
        until(&format!("{conduct:?}: the last line comes"), || async {
            orders(&self.anns.lines()).last() == expected.last()
        })
        .await;
        assert_eq!(orders(&self.anns.lines()), expected, "{conduct:?}");
        let stored = self.table.stored(self.api, self.ann).await;
        assert_eq!(orders(&stored), expected, "{conduct:?}");
        assert!(self.anns.is_open() && self.bobs.is_open());
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn people_on_a_frozen_gateway_get_what_they_would_have_heard_and_nothing_else() {
    let settings = format!("{TALKATIVE}[tuning]\nroom_lease_seconds = 18\n");
    let chat = ModelChat::start(Setting::Shared, &settings, with_one_answer).await;
    let api = &chat.api;
    let cache = chat.scratch.shared_cache();
    let frozen = chat.scratch.role("gateway", &[&cache]).await;
    let mut killed = chat.scratch.role("gateway", &[&cache]).await;
    let ann = Signed::up(api, "ann").await;
    let bob = Signed::up(api, "bob").await;
    let mut scenes = Vec::new();
    for conduct in CONDUCTS {
        let table = Table::of(api, &bob).await;
        let hers = if conduct.is_killed() {
            &killed
        } else {
            &frozen
        };
        let bobs = table.sit(api, &bob).await;
        let anns = table.sit(&hers.api().await, &ann).await;
        bobs.until_present(&anns.greeting["you"], true).await;
        scenes.push(Scene {
            conduct,
            table,
            api,
            ann: &ann,
            anns,
            bobs,
            presences_before: 0,
        });
    }
    chat.provider.set_latency(Duration::from_secs(15));
    join_all(scenes.iter().map(Scene::before_the_freeze)).await;
    until("the model is writing", || async {
        chat.provider.running() >= 2
    })
    .await;
    frozen.freeze();
    killed.kill();
    chat.provider.set_latency(Duration::ZERO);
    join_all(scenes.iter().map(Scene::while_frozen)).await;
    for scene in &mut scenes {
        scene.presences_before = scene.anns.frames(&["presence"]).len();
    }
    frozen.thaw();
    let thawed = frozen.api().await;
    join_all(
        scenes
            .into_iter()
            .map(|scene| scene.after_the_thaw(&thawed)),
    )
    .await;
}
