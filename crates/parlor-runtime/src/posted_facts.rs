//! This process's copy of the facts that programs have posted, and access to the facts of single playthroughs.

use parlor_model::Slug;
use parlor_model::talks::plot::Playthrough;
use parlor_ports::PortResult;
use parlor_ports::facts::{FACTS_FRESH_FOR, FactChange};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::store::PlotStore;
use parlor_world::World;
use parlor_world::plot::FactBook;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::Mutex;
use uuid::Uuid;

#[derive(Default)]
pub struct PostedFacts(parking_lot::Mutex<HashMap<Slug, Arc<Mutex<FactsCopy>>>>);

#[derive(Default)]
struct FactsCopy {
    book: Arc<FactBook>,
    /// The revision of the latest change that has been applied.
    revision: u64,
    /// When the latest read began.
    read_at: Option<Instant>,
    /// Once the world has had a playthrough with anything stored for it, this stays true.
    has_playthroughs: bool,
    /// When the latest search for a playthrough began.
    searched_at: Option<Instant>,
}

impl PostedFacts {
    /// Returns the posted facts of a world. Concurrent callers share one read from the store. While the store is
    /// unavailable, the previous copy is returned.
    pub async fn of(&self, world: &World, store: &dyn PlotStore) -> Arc<FactBook> {
        let called_at = Instant::now();
        let shared = self.0.lock().entry(world.name.clone()).or_default().clone();
        let mut copy = shared.lock().await;
        let is_stale = copy
            .read_at
            .is_none_or(|at| at + FACTS_FRESH_FOR <= called_at);
        if is_stale {
            let began = Instant::now();
            match store
                .fact_changes(&world.name, copy.revision, u32::MAX)
                .await
            {
                Ok(changes) => copy.apply(world, changes),
                Err(error) => {
                    tracing::debug!(%error, world.name = %world.name, "new facts can't be read yet")
                }
            }
            copy.read_at = Some(began);
        }
        copy.book.clone()
    }

    /// False if no game has added anything to a playthrough of this world. Answers there need not look for one.
    pub async fn has_playthroughs(&self, world: &Slug, store: &dyn PlotStore) -> PortResult<bool> {
        let called_at = Instant::now();
        let shared = self.0.lock().entry(world.clone()).or_default().clone();
        let mut copy = shared.lock().await;
        let is_stale = copy
            .searched_at
            .is_none_or(|at| at + FACTS_FRESH_FOR <= called_at);
        if is_stale && !copy.has_playthroughs {
            let began = Instant::now();
            copy.has_playthroughs = store.has_playthroughs(world).await?;
            copy.searched_at = Some(began);
        }
        Ok(copy.has_playthroughs)
    }

    /// What a game has added to a person's playthrough of a world.
    pub async fn playthrough(
        &self,
        world: &Slug,
        person: Option<Uuid>,
        store: &dyn PlotStore,
    ) -> PortResult<Playthrough> {
        // Under load, a script's answer doesn't know whose chat it is in, and the person is missing or nil.
        let Some(owner) = person.filter(|person| !person.is_nil()) else {
            return Ok(Playthrough::default());
        };
        if !self.has_playthroughs(world, store).await? {
            return Ok(Playthrough::default());
        }
        let world = world.clone();
        store.playthrough(&WorldPlayer { owner, world }).await
    }
}

impl FactsCopy {
    fn apply(&mut self, world: &World, changes: Vec<FactChange>) {
        let Some(last) = changes.last() else {
            return;
        };
        self.revision = last.revision;
        let book = Arc::make_mut(&mut self.book);
        for withdrawn in changes.iter().filter(|change| change.fact.is_none()) {
            book.withdraw(&world.crisis_phrases, withdrawn.id);
        }
        let posted = changes.into_iter().filter_map(|change| change.fact);
        book.extend(
            &world.crisis_phrases,
            posted.map(|fact| Arc::new(fact.into())),
        );
    }
}
