//! An attempt's resources on the servers that a class shares: its names on the broker, and its schema.

use super::class::ClassServers;
use super::course::{Lesson, NeededServer};
use anyhow::Context;
use parlor_model::SystemClock;
use parlor_ports::bus::Bus;
use parlor_runtime::ids::random_id;
use parlor_server::config::bus_prefix::BusPrefix;
use parlor_server::config::{Settings, redact};
use parlor_server::process::resolve;
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use parlor_world::World;
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// How long to wait for a server that has only just been started.
const WAIT: Duration = Duration::from_secs(10);
/// The usual addresses of servers on this machine.
const RABBITMQ: &str = "amqp://guest:guest@127.0.0.1:5672";
const KAFKA: &str = "kafka://127.0.0.1:9092";
const POSTGRES: &str = "postgres://postgres:parlor@127.0.0.1:5432/postgres";

#[derive(Serialize, Deserialize)]
pub(super) struct LessonServers {
    /// The attempt's name, used for its folder, its schema and the prefix of its queues.
    pub(super) name: String,
    bus: Option<String>,
    postgres: Option<String>,
}

impl LessonServers {
    /// Chooses the servers: from the settings if they are of the right kind, else the class's, else this machine's.
    pub(super) fn choose(settings: &Settings, class: &ClassServers, lesson: &Lesson) -> Self {
        let partitions = format!("partitions={}", lesson.partitions.unwrap_or(1));
        let kafka = choose_url(NeededServer::Kafka, settings, class, lesson)
            .map(|url| with_query(&url, &partitions));
        Self {
            name: format!("lesson{}_{:08x}", lesson.number, random_id().as_fields().0),
            bus: choose_url(NeededServer::RabbitMq, settings, class, lesson).or(kafka),
            postgres: choose_url(NeededServer::Postgres, settings, class, lesson),
        }
    }

    /// The variables that point Parlor at these servers. Connections are limited: a class has many processes, and
    /// PostgreSQL allows few.
    pub(super) fn variables(&self) -> Vec<(&'static str, String)> {
        let bus = self.bus.as_deref().unwrap_or("embedded");
        let store = self
            .postgres
            .as_ref()
            .map(|url| with_query(url, &format!("options[search_path]={}", self.name)));
        let mut variables = vec![
            ("PARLOR_BUS", bus.to_owned()),
            ("PARLOR_BUS_PREFIX", self.prefix()),
            ("PARLOR_STORE", store.unwrap_or_else(|| "sqlite".to_owned())),
            ("PARLOR_TUNING__STORE_CONNECTIONS", "2".to_owned()),
        ];

        let kafka_hosts = bus
            .strip_prefix("kafka://")
            .and_then(|rest| rest.split('?').next()?.rsplit('@').next());
        variables.extend(kafka_hosts.map(|hosts| ("kafka", hosts.to_owned())));
        variables
    }

    fn prefix(&self) -> String {
        match self.bus {
            Some(_) => format!("{}.", self.name.replace('_', "-")),
            None => String::new(),
        }
    }

    /// Checks that the servers answer.
    pub(super) async fn check_reachable(&self) -> anyhow::Result<()> {
        if let Some(url) = &self.bus {
            resolve::waiting(WAIT, || connect_bus(url))
                .await
                .with_context(|| unreachable_message(url, "--bus"))?
                .close()
                .await;
        }
        if let Some(url) = &self.postgres {
            resolve::waiting(WAIT, || self.connect_store(url))
                .await
                .with_context(|| unreachable_message(url, "--store"))?;
        }
        Ok(())
    }

    /// Creates the attempt's schema.
    pub(super) async fn prepare(&self) -> anyhow::Result<()> {
        if let Some(url) = &self.postgres {
            self.connect_store(url)
                .await?
                .reset_schema(true)
                .await
                .context(
                    "each attempt has a schema of its own: the user needs CREATE on the database",
                )?;
        }
        Ok(())
    }

    /// Deletes the schema, and everything that the worlds in `folder` have on the broker.
    pub(super) async fn clear(&self, folder: &Path) -> anyhow::Result<()> {
        if let Some(url) = &self.bus {
            let bus = connect_bus(url).await?;
            let prefix = BusPrefix::try_from(self.prefix()).map_err(anyhow::Error::msg)?;
            for world in prefix.on(worlds_in(folder)) {
                // Bots are not listed in any file. In lessons they share an inbox, so any name finds it.
                let mut topology = world.topology();
                if world.has_bots() {
                    let of_bots = world.topology_of_bots(std::slice::from_ref(&world.name));
                    topology.inboxes.extend(of_bots.inboxes);
                }
                bus.tear_down(&topology).await?;
                bus.disown(&world.owner_mark()).await?;
            }
            bus.close().await;
        }
        if let Some(url) = &self.postgres {
            // With `false`, the schema is dropped and not created again.
            self.connect_store(url).await?.reset_schema(false).await?;
        }
        Ok(())
    }

    async fn connect_store(&self, url: &str) -> anyhow::Result<PostgresStore> {
        let options = PostgresOptions {
            schema: Some(self.name.clone()),
            ..PostgresOptions::default()
        };
        Ok(PostgresStore::connect(url, options, Arc::new(SystemClock)).await?)
    }
}

/// Chooses a server's URL: from the settings, or else the class's, or else the usual one. `None` if the lesson doesn't
/// need this server.
fn choose_url(
    server: NeededServer,
    settings: &Settings,
    class: &ClassServers,
    lesson: &Lesson,
) -> Option<String> {
    let (configured, scheme, class_url, usual) = match server {
        NeededServer::RabbitMq => (&settings.bus, "amqp", &class.rabbitmq, RABBITMQ),
        NeededServer::Kafka => (&settings.bus, "kafka", &class.kafka, KAFKA),
        NeededServer::Postgres => (&settings.store, "postgres", &class.postgres, POSTGRES),
    };
    let url = Some(configured)
        .filter(|url| url.starts_with(scheme))
        .or(class_url.as_ref())
        .map_or(usual, String::as_str);
    lesson.servers.contains(&server).then(|| url.to_owned())
}

fn unreachable_message(url: &str, flag: &str) -> String {
    format!(
        "this lesson needs {}: start it, name another with {flag}, or join your class (parlor lesson join)",
        redact(url)
    )
}

async fn connect_bus(url: &str) -> anyhow::Result<Arc<dyn Bus>> {
    resolve::broker(url, Arc::new(SystemClock)).await
}

fn worlds_in(folder: &Path) -> Vec<Arc<World>> {
    std::fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|file| file.path().into_os_string().into_string().ok())
        .filter(|path| path.ends_with(".toml"))
        .filter_map(|name| parlor_world_files::load(&name).ok())
        .collect()
}

fn with_query(url: &str, pair: &str) -> String {
    format!("{url}{}{pair}", if url.contains('?') { '&' } else { '?' })
}
