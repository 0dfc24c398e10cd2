//! Finds the provider's embedding model, and switches recall by meaning on and off.

use super::{LIST_TIME_MAX, LiveConnector, failure, invalid};
use crate::process::models;
use parlor_llm::{ModelSpec, NamedModel};
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::past_lines::TalkTablesKind;
use parlor_services::model_connector::{ConnectError, EmbeddingModel, MeaningRecall};
use uuid::Uuid;

/// A world with this many chats or rooms counts as having talks, even if they are all empty.
const TALKS_READ: u32 = 100;

impl LiveConnector {
    pub(super) fn default_model(&self) -> Option<NamedModel> {
        let current = self.slot.current();
        let spec = models::spec(&current.config.settings, &current.keys).ok()?;
        spec.named().cloned()
    }

    async fn offered_embeddings(&self) -> Option<NamedModel> {
        let clients = self.clients(self.slot.current().keys.clone(), LIST_TIME_MAX);
        clients.embedding_model(&self.default_model()?).await
    }

    pub(super) async fn recall(&self) -> MeaningRecall {
        let config = &self.slot.current().config;
        let set_by = config.source_of_embeddings();
        let mut model = models::embedding_model(config).unwrap_or_default();
        let is_on = model.is_some();
        if !is_on && set_by.is_none() {
            model = self.offered_embeddings().await;
        }

        MeaningRecall {
            is_on,
            model: model.map(|model| EmbeddingModel {
                name: model.model().to_owned(),
                host: model.host(),
                is_local: model.is_local(),
            }),
            set_by,
        }
    }

    pub(super) async fn switch_recall(&self, is_on: bool) -> Result<(), ConnectError> {
        self.check_can_rebuild()?;
        if let Some(source) = self.slot.current().config.source_of_embeddings() {
            let why =
                format!("the embedding model is chosen by {source}, which wins: change it there");
            return Err(ConnectError::Invalid(why));
        }
        if !is_on {
            return self.store_embeddings(ModelSpec::None).await;
        }

        let why = "the provider lists no embedding model: get one there, or name another provider's in the setting embeddings";
        let offered = self.offered_embeddings().await;
        self.use_embeddings(offered.ok_or_else(|| ConnectError::Invalid(why.to_owned()))?)
            .await
    }

    /// Switches recall by meaning on, unless somebody has decided on it, or it would send earlier talks to a hosted provider.
    pub(super) async fn preselect_recall(&self) -> Result<(), ConnectError> {
        let config = &self.slot.current().config;
        if config.page_embeddings.is_some() || config.source_of_embeddings().is_some() {
            return Ok(());
        }
        match self.offered_embeddings().await {
            Some(model) if model.is_local() || self.has_talks().await == Ok(false) => {
                self.use_embeddings(model).await
            }
            _ => Ok(()),
        }
    }

    async fn use_embeddings(&self, model: NamedModel) -> Result<(), ConnectError> {
        let mut config = self.slot.current().config.clone();
        config.page_embeddings = Some(ModelSpec::Named(model.clone()));
        let trial = models::unmetered(&config, self.clock.clone()).map_err(invalid)?;
        trial.try_embeddings().await.map_err(failure)?;

        self.store_embeddings(ModelSpec::Named(model)).await
    }

    async fn store_embeddings(&self, model: ModelSpec) -> Result<(), ConnectError> {
        tracing::info!(%model, "the operator chose the embedding model");
        self.change_page_settings(|config| {
            let mut config = config.clone();
            config.page_embeddings = Some(model);
            models::check_prices(&self.runner.worlds().all(), &config)?;
            Ok(config)
        })
        .await
    }

    /// True if any chat or room has a line, also in a world that is closed.
    async fn has_talks(&self) -> PortResult<bool> {
        let store = self.runner.store();
        let mut worlds = store.worlds().await?;
        worlds.extend(
            self.runner
                .worlds()
                .all()
                .iter()
                .map(|world| world.name.clone()),
        );

        for world in &worlds {
            for kind in [TalkTablesKind::Chats, TalkTablesKind::Rooms] {
                // No model has an empty name, so every line counts.
                let talks = store
                    .talks_to_embed(kind, world, "", ConversationId(Uuid::nil()), TALKS_READ)
                    .await?;
                if talks.len() >= TALKS_READ as usize || talks.iter().any(|(_, lines)| *lines > 0) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
