//! Switches on what suits a model that was just connected. Nothing is switched on that would cost answers, and what the
//! operator has chosen stays as it is.

use super::recall::Chooser;
use super::{DISCOVERY_TIME_MAX, LiveConnector};
use parlor_llm::{ModelSpec, NamedModel};
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_services::model_connector::{ConnectError, ModelConnector, ModelLimits};
use uuid::Uuid;

/// A world with this many chats or rooms counts as having talks, even if they are all empty.
const TALKS_READ: u32 = 100;

/// What a further call to the model's provider takes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CallCost {
    /// The time and the memory of a computer nearby.
    Time,
    /// One of the few requests that a free model allows in a day.
    Quota,
    Money,
}

impl LiveConnector {
    pub(super) async fn preselect_for_model(&self) -> Result<(), ConnectError> {
        let Some(model) = self.default_model() else {
            return Ok(());
        };
        let cost = if model.is_local() && self.forwarding_host(&model).await.is_none() {
            CallCost::Time
        } else if self.typical_answer(None).await?.cost == Some(0.0) {
            CallCost::Quota
        } else {
            CallCost::Money
        };

        self.preselect_check(cost).await?;
        self.preselect_recall(&model, cost).await
    }

    /// Switches the check of every line on for a paid model, and off for any other, unless the operator has set it.
    async fn preselect_check(&self, cost: CallCost) -> Result<(), ConnectError> {
        let config = &self.slot.current().config;
        let current = config.settings.llm_check_every_line;
        let wanted = (cost == CallCost::Money).then_some(true);
        let is_operators_choice = current.is_some() && !config.preselected.check_every_line;
        if current == wanted || is_operators_choice {
            return Ok(());
        }

        self.change_page_settings(|config| {
            let mut config = config.with_page_limits(ModelLimits {
                check_every_line: wanted,
                ..config.settings.model_limits()
            })?;
            config.preselected.check_every_line = wanted.is_some();
            Ok(config)
        })
        .await
    }

    /// Chooses an embedding model for recall by meaning, or none, by what calls to the provider of `chat_model` cost.
    /// Does nothing if the operator or a setting has chosen one.
    async fn preselect_recall(
        &self,
        chat_model: &NamedModel,
        cost: CallCost,
    ) -> Result<(), ConnectError> {
        let config = &self.slot.current().config;
        let current = &config.page_embeddings;
        let is_operators_choice = current.is_some() && !config.preselected.embeddings;
        if config.source_of_embeddings().is_some() || is_operators_choice {
            return Ok(());
        }

        let wanted = match cost {
            CallCost::Time => self.embeddings_that_fit_beside(chat_model).await,
            CallCost::Quota => None,
            CallCost::Money if current.is_some() => return Ok(()),
            // Recall would send earlier talks to this provider, for which they were not meant.
            CallCost::Money if self.has_talks().await != Ok(false) => None,
            CallCost::Money => self.working_embeddings().await,
        };
        let wanted = wanted.map(ModelSpec::Named);
        if wanted == *current {
            return Ok(());
        }
        self.store_embeddings(wanted, Chooser::Preselection).await
    }

    /// The provider's embedding model, if it has one and a trial call succeeds.
    async fn working_embeddings(&self) -> Option<NamedModel> {
        let model = self.offered_embeddings().await?;
        if let Err(error) = self.try_embeddings(&model).await {
            tracing::warn!(%error, "recall by meaning stays off, because the embedding model has failed");
            return None;
        }
        Some(model)
    }

    /// The provider's embedding model, if the local server keeps it loaded together with `chat_model`, which connecting
    /// has just loaded. A server that holds only one model at a time would load both again for every line.
    async fn embeddings_that_fit_beside(&self, chat_model: &NamedModel) -> Option<NamedModel> {
        let model = self.working_embeddings().await?;
        let clients = self.clients(self.slot.current().keys.clone(), DISCOVERY_TIME_MAX);
        clients
            .are_loaded(chat_model, &model)
            .await
            .then_some(model)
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
            for kind in TalkKind::ALL {
                // This lists the lines that the named model hasn't embedded. No model has an empty name, so every line
                // counts.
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
