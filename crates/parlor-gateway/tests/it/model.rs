//! A connector whose provider accepts everything, and that keeps nothing.

use crate::house::House;
use async_trait::async_trait;
use parlor_ports::usage::DailyLimits;
use parlor_services::model_connector::{
    ConnectError, LocalProvider, MeaningRecall, ModelConnector, ModelLimits, ModelStatus,
    ModelTrial, OwnLife, OwnLifeMode, ProviderAccess, TypicalAnswer,
};
use parlor_world::World;
use std::time::Duration;

#[async_trait]
impl ModelConnector for House {
    fn model_of(&self, world: &World) -> Option<String> {
        (world.name.as_str() == "club").then(|| "gemini:gemini-3-flash".to_owned())
    }

    fn daily_limits(&self) -> DailyLimits {
        DailyLimits::default()
    }

    fn own_life(&self, world: &World, _: Duration) -> Option<OwnLife> {
        self.model_of(world).map(|_| OwnLife {
            mode: OwnLifeMode::AsStarted,
            can_switch: true,
            calls_per_hour: Some(3_600),
            calls_per_day_max: None,
        })
    }

    async fn switch_own_life(&self, _: &World, _: bool) -> Result<(), ConnectError> {
        Ok(())
    }

    fn status(&self) -> ModelStatus {
        ModelStatus::default()
    }

    async fn discover(&self) -> Result<Vec<LocalProvider>, ConnectError> {
        Ok(vec![LocalProvider {
            title: "Ollama".to_owned(),
            provider: "ollama".to_owned(),
            address: "http://gpu.example:11434".to_owned(),
            models: vec!["llama3.2".to_owned()],
        }])
    }

    async fn list(&self, _: &ProviderAccess) -> Result<Vec<String>, ConnectError> {
        Ok(vec!["llama3.2".to_owned()])
    }

    async fn test(&self, _: &ProviderAccess, _: &str) -> Result<ModelTrial, ConnectError> {
        Ok(ModelTrial {
            reply: Some("Hello".to_owned()),
            elapsed: Duration::ZERO,
        })
    }

    async fn connect(&self, _: &ProviderAccess, _: &str) -> Result<(), ConnectError> {
        Ok(())
    }

    async fn change_limits(
        &self,
        _: &(dyn Fn(ModelLimits) -> ModelLimits + Sync),
    ) -> Result<(), ConnectError> {
        Ok(())
    }

    async fn forwarded_to(&self) -> Option<String> {
        None
    }

    async fn meaning_recall(&self) -> MeaningRecall {
        MeaningRecall::default()
    }

    async fn switch_meaning_recall(&self, _: bool) -> Result<(), ConnectError> {
        Ok(())
    }

    async fn preselect(&self) -> Result<(), ConnectError> {
        Ok(())
    }

    async fn typical_answer(
        &self,
        _: Option<(&ProviderAccess, &str)>,
    ) -> Result<TypicalAnswer, ConnectError> {
        Ok(TypicalAnswer::default())
    }

    async fn disconnect(&self) -> Result<(), ConnectError> {
        Ok(())
    }
}
