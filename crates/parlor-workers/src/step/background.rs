//! Gives the prompts for a language model their background. Scripts don't use it, so their steps need no further query.

use super::{DecidedStep, StepRunner, speak};
use parlor_engine::WordSource;
use parlor_engine::background::{WITNESSED_LINES_MAX, background_of};
use std::sync::Arc;

impl StepRunner {
    pub(super) async fn add_background(&self, step: &mut DecidedStep) {
        let runtime = &step.running.runtime;
        let scene = &step.scene;
        let is_scripted = scene.conversation.id.is_scripted();
        if !step.running.is_slow || is_scripted || !speak::is_slow(&runtime.dialects, &step.plan) {
            return;
        }

        let world = runtime.engine.world();
        let read = || {
            self.store()
                .witnessed(&world.name, &scene.me.name, WITNESSED_LINES_MAX)
        };
        let witnessed = self.retry_forever("witnessed", read).await;
        let witnessed = Vec::from_iter(witnessed.into_iter().map(Arc::new));

        for line in &mut step.plan.lines {
            if let WordSource::Prompt(prompt) = &mut line.words {
                let background =
                    background_of(world, scene, &line.conversation, prompt, &witnessed);
                prompt.background = Some(Box::new(background));
            }
        }
    }
}
