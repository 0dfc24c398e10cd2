//! Finds the provider's embedding model, and switches recall by meaning on and off.

use super::{LIST_TIME_MAX, LiveConnector, failure, invalid};
use crate::process::models;
use parlor_llm::{ModelSpec, NamedModel};
use parlor_services::model_connector::{ConnectError, EmbeddingModel, MeaningRecall};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Chooser {
    Operator,
    Preselection,
}

impl LiveConnector {
    pub(super) fn default_model(&self) -> Option<NamedModel> {
        let current = self.slot.current();
        let spec = models::spec(&current.config.settings, &current.keys).ok()?;
        spec.named().cloned()
    }

    /// The embedding model that the default model's provider lists, if any.
    pub(super) async fn offered_embeddings(&self) -> Option<NamedModel> {
        let clients = self.clients(self.slot.current().keys.clone(), LIST_TIME_MAX);
        clients.embedding_model(&self.default_model()?).await
    }

    pub(super) async fn recall_status(&self) -> MeaningRecall {
        let config = &self.slot.current().config;
        let set_by = config.source_of_embeddings();
        let mut model = models::embedding_model(config).unwrap_or_default();
        let is_on = model.is_some();
        if !is_on && set_by.is_none() {
            model = self.offered_embeddings().await;
        }

        let forwarded_to = match &model {
            Some(model) => self.forwarding_host(model).await,
            None => None,
        };
        MeaningRecall {
            is_on,
            model: model.map(|model| EmbeddingModel {
                name: model.model().to_owned(),
                is_local: model.is_local() && forwarded_to.is_none(),
                host: forwarded_to.unwrap_or_else(|| model.host()),
            }),
            set_by,
        }
    }

    /// Switches recall by meaning on or off for the operator. It is switched on with an embedding model that the
    /// provider offers, after a trial call.
    pub(super) async fn switch_recall(&self, is_on: bool) -> Result<(), ConnectError> {
        self.check_can_rebuild()?;
        if let Some(source) = self.slot.current().config.source_of_embeddings() {
            let why =
                format!("the embedding model is chosen by {source}, which wins: change it there");
            return Err(ConnectError::Invalid(why));
        }
        if !is_on {
            return self
                .store_embeddings(Some(ModelSpec::None), Chooser::Operator)
                .await;
        }

        let why = "the provider lists no embedding model: get one there, or name another provider's in the setting embeddings";
        let model = self
            .offered_embeddings()
            .await
            .ok_or_else(|| ConnectError::Invalid(why.to_owned()))?;
        self.try_embeddings(&model).await?;
        self.store_embeddings(Some(ModelSpec::Named(model)), Chooser::Operator)
            .await
    }

    pub(super) async fn try_embeddings(&self, model: &NamedModel) -> Result<(), ConnectError> {
        let mut config = self.slot.current().config.clone();
        config.page_embeddings = Some(ModelSpec::Named(model.clone()));
        let trial = models::unmetered(&config, self.clock.clone()).map_err(invalid)?;
        trial.try_embeddings().await.map_err(failure)
    }

    /// With `None`, recall by meaning is off until somebody decides on it.
    pub(super) async fn store_embeddings(
        &self,
        model: Option<ModelSpec>,
        chooser: Chooser,
    ) -> Result<(), ConnectError> {
        tracing::info!(model = %model.clone().unwrap_or_default(), ?chooser, "the embedding model was chosen");
        self.change_page_settings(|config| {
            let mut config = config.clone();
            config.page_embeddings = model;
            config.preselected.embeddings = chooser == Chooser::Preselection;
            models::check_prices(&self.runner.worlds().all(), &config)?;
            Ok(config)
        })
        .await
    }
}
