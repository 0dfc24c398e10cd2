//! The clients that query the offsets of consumer groups.

use super::config::KafkaSettings;
use parking_lot::Mutex;
use rdkafka::consumer::BaseConsumer;
use rdkafka::error::KafkaResult;
use std::collections::HashMap;
use std::sync::Arc;

/// Maximum number of cached clients for querying group offsets. Each holds a connection.
pub(super) const OBSERVERS_MAX: usize = 64;

/// One client per group: Kafka returns a group's offsets only to a client with that group id.
#[derive(Default)]
pub(super) struct Observers(Mutex<HashMap<String, Arc<BaseConsumer>>>);

impl Observers {
    pub(super) fn of(
        &self,
        settings: &KafkaSettings,
        group: &str,
    ) -> KafkaResult<Arc<BaseConsumer>> {
        let mut all = self.0.lock();
        if let Some(observer) = all.get(group) {
            return Ok(Arc::clone(observer));
        }
        if all.len() >= OBSERVERS_MAX {
            all.clear();
        }
        let observer: BaseConsumer = settings.consumer(group).create()?;
        let observer = Arc::new(observer);
        all.insert(group.to_owned(), Arc::clone(&observer));
        Ok(observer)
    }
}
