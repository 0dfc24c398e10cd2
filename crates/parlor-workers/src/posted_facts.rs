//! This process's copy of the facts that programs have posted.

use parlor_model::plot::FactBook;
use parlor_model::{Slug, World};
use parlor_ports::facts::{FACTS_FRESH_FOR, FactChange};
use parlor_ports::store::Store;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::Mutex;

#[derive(Default)]
pub(crate) struct PostedFacts(parking_lot::Mutex<HashMap<Slug, Arc<Mutex<FactsCopy>>>>);

#[derive(Default)]
struct FactsCopy {
    book: Arc<FactBook>,
    revision: u64,
    /// When the latest read began.
    read_at: Option<Instant>,
}

impl PostedFacts {
    /// Returns the posted facts of a world. Concurrent callers share one read from the store. While the store is
    /// unavailable, the previous copy is returned.
    pub(crate) async fn of(&self, world: &World, store: &dyn Store) -> Arc<FactBook> {
        let wanted_at = Instant::now();
        let copy = self.0.lock().entry(world.name.clone()).or_default().clone();
        let mut copy = copy.lock().await;
        if copy
            .read_at
            .is_none_or(|at| at + FACTS_FRESH_FOR <= wanted_at)
        {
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
