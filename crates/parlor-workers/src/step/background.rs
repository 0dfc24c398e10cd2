//! Gives the prompts for a language model their background. Scripts don't use it, so their steps need no further query.

use super::{DecidedStep, StepRunner, speak};
use parlor_engine::WordSource;
use parlor_engine::background::{WITNESSED_LINES_MAX, background_of};
use parlor_runtime::witnessed;

impl StepRunner {
    /// Adds what the speaker has witnessed to each prompt of the step, if a language model ("slow" dialect) is to
    /// speak.
    pub(super) async fn add_background(&self, step: &mut DecidedStep) {
        let runtime = &step.running.runtime;
        let scene = &step.scene;
        let is_scripted = scene.conversation.id.is_scripted();
        if !step.running.is_slow || is_scripted || !speak::is_slow(&runtime.dialects, &step.plan) {
            return;
        }

        let world = runtime.engine.world();
        let store = &**self.store();
        let current = Some(scene.conversation.id);
        let witnessed = self
            .retry_forever("witnessed", || {
                witnessed::lines(store, world, &scene.character, current, WITNESSED_LINES_MAX)
            })
            .await;

        for line in &mut step.plan.lines {
            if let WordSource::Prompt(prompt) = &mut line.words {
                let background = background_of(world, scene, prompt, &witnessed);
                prompt.background = Some(Box::new(background));
            }
        }
    }
}
