//! From a plan to its effects: the words are generated, then the engine settles them.

use super::spans::StepSpans;
use super::{DecidedStep, PendingResult, PreparedStep, SpokenStep, StepRunner, speak};

impl StepRunner {
    /// Generates the words of a plan.
    pub(super) async fn find_words(&self, lines: DecidedStep) -> SpokenStep {
        let DecidedStep {
            delivered,
            running,
            scene,
            plan,
            timer,
        } = &lines;
        let world = running.runtime.engine.world();
        let inbox = || world.inbox_in(&scene.conversation, &scene.me);
        let mut spans = StepSpans::of(delivered, inbox, timer);
        let line_spans = spans.as_ref().map(|spans| spans.line_spans());
        let spoken = speak::speak(running, plan, delivered.traceparent, line_spans.as_ref()).await;
        if let (Some(spans), Some(line_spans)) = (&mut spans, line_spans) {
            spans.spoken(line_spans);
        }
        SpokenStep {
            latency: timer.spoken(),
            spoken,
            spans,
            lines,
        }
    }

    /// Turns a spoken plan into effects. If no words were available, the event is retried later.
    pub(super) fn settle(&self, step: SpokenStep) -> PreparedStep {
        let DecidedStep {
            delivered,
            running,
            scene,
            plan,
            ..
        } = step.lines;
        let engine = &running.runtime.engine;
        let spoken = match step.spoken {
            Ok(spoken) => spoken,
            Err(error) => {
                let waits = self.wait(engine, &delivered, &scene, &error);
                return waits.tracked(step.spans);
            }
        };
        let mut effects = engine.settle(&scene, plan, spoken, self.clock.now());
        for said in &mut effects.messages {
            said.latency = Some(step.latency);
        }
        if self.clears_own_row {
            effects.clears.push(delivered.id);
        }
        PreparedStep {
            effects,
            becomes: PendingResult::Step,
            world: Some(engine.world().clone()),
            trace: delivered.traceparent.trace,
            spans: step.spans,
        }
    }
}
