//! The store's size over time.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_ports::PortResult;
use parlor_ports::store_size::{SIZE_SAMPLES_FOR, SizeSample, SizeSamples};

statements! {
    LIST = "SELECT at, bytes, capacity_bytes FROM size_samples ORDER BY at";
    ADD = "INSERT INTO size_samples (at, bytes, capacity_bytes) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
    /// Forgets the samples that are too old, and any that are dated after the new one.
    FORGET = "DELETE FROM size_samples WHERE at < $1 OR at > $2";
}

decode_fields! {
    SizeSample: at, bytes, capacity_bytes;
}

#[async_trait]
impl SizeSamples for dyn Database {
    async fn size_samples(&self) -> PortResult<Vec<SizeSample>> {
        self.rows("read the store's growth", query!(LIST)).await
    }

    async fn add_size_sample(&self, sample: SizeSample) -> PortResult<()> {
        let add = query!(ADD, sample.at, sample.bytes, sample.capacity_bytes);
        let forget = query!(FORGET, sample.at - SIZE_SAMPLES_FOR, sample.at);
        self.atomically("note the store's size", vec![forget, add])
            .await
            .map(drop)
    }
}
