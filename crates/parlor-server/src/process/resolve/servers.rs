//! The adapters for other servers. Each is a feature of this crate; if it is disabled, the error names the feature.

// A function whose feature is off ignores its arguments.
#![cfg_attr(
    not(all(
        feature = "postgres",
        feature = "rabbitmq",
        feature = "redis",
        feature = "kafka"
    )),
    allow(unused_variables, dead_code)
)]

use crate::config::Settings;
use parlor_model::Clock;
use parlor_model::process::container;
use parlor_ports::PortError;
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::faults::FaultSwitches;
use parlor_ports::store::Store;
use std::sync::Arc;

/// Evaluates to `$body` if the feature is on, and otherwise to an error that names it.
macro_rules! with_feature {
    ($feature:literal, $server:literal, $body:block) => {{
        #[cfg(feature = $feature)]
        $body
        #[cfg(not(feature = $feature))]
        anyhow::bail!(
            "this program was built without {}: turn on the feature '{}' of parlor-server",
            $server,
            $feature
        )
    }};
}

pub(super) async fn postgres(
    settings: &Settings,
    clock: Arc<dyn Clock>,
    faults: Option<Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Store>> {
    with_feature!("postgres", "PostgreSQL", {
        use parlor_store_postgres::{PostgresOptions, PostgresStore};

        let options = PostgresOptions {
            connections_max: settings.tuning.store_connections,
            ..PostgresOptions::default()
        };
        let store = PostgresStore::connect(&settings.store, options, clock)
            .await
            .map_err(|error| with_advice(error, &settings.store))?;
        Ok(Arc::new(store.with_faults(faults)))
    })
}

pub(super) async fn rabbitmq(url: &str, clock: Arc<dyn Clock>) -> anyhow::Result<Arc<dyn Bus>> {
    with_feature!("rabbitmq", "RabbitMQ", {
        let bus = parlor_bus::amqp::AmqpBus::connect(url, clock).await;
        Ok(Arc::new(bus.map_err(|error| with_advice(error, url))?))
    })
}

pub(super) async fn kafka(url: &str, clock: Arc<dyn Clock>) -> anyhow::Result<Arc<dyn Bus>> {
    parlor_os::UnixFeature::Kafka.require()?;
    with_feature!("kafka", "Kafka", {
        let bus = parlor_bus::kafka::KafkaBus::connect(url, clock).await;
        Ok(Arc::new(bus.map_err(|error| with_advice(error, url))?))
    })
}

pub(super) fn redis(url: &str) -> anyhow::Result<Arc<dyn Cache>> {
    with_feature!("redis", "Redis", {
        Ok(Arc::new(parlor_cache::RedisCache::new(url)?))
    })
}

/// Adds advice on how a container reaches its host to the error of a failed connection.
fn with_advice(error: PortError, url: &str) -> PortError {
    match container::connection_advice(url) {
        Some(advice) if error.is_retryable() => PortError::retryable(&error.to_string(), advice),
        _ => error,
    }
}
