//! From a plan to its effects: the words are generated, then the engine settles them.

use super::spans::StepSpans;
use super::{DecidedStep, PendingResult, PreparedStep, SpokenStep, StepRunner, speak};

impl StepRunner {
    /// Generates the words of a plan.
    pub(super) async fn find_words(&self, mut lines: DecidedStep) -> SpokenStep {
        self.add_background(&mut lines).await;

        let delivered = &lines.delivered;
        let running = &lines.running;
        let scene = &lines.scene;
        let world = running.runtime.engine.world();
        let mut spans = StepSpans::of(
            delivered,
            || world.inbox_in(&scene.conversation, &scene.character),
            &lines.timer,
        );
        let line_spans = spans.as_ref().map(|spans| spans.line_spans());
        let parent = delivered.traceparent;
        let spoken = speak::speak(running, &lines.plan, parent, line_spans.as_ref()).await;
        if let (Some(spans), Some(line_spans)) = (&mut spans, line_spans) {
            spans.add_line_spans(line_spans);
        }
        SpokenStep {
            latency: lines.timer.spoken(),
            spoken,
            spans,
            lines,
        }
    }

    /// Turns a spoken plan into effects. If no words were available, the event is retried later.
    pub(super) fn settle(&self, step: SpokenStep) -> PreparedStep {
        let lines = step.lines;
        let spoken = match step.spoken {
            Ok(spoken) => spoken,
            Err(error) => return self.postpone(&lines, &error).tracked(step.spans),
        };

        let engine = &lines.running.runtime.engine;
        let mut effects = engine.settle(&lines.scene, lines.plan, spoken, self.clock().now());
        for said in &mut effects.messages {
            said.latency = Some(step.latency);
        }
        if self.clears_own_row {
            effects.clears.push(lines.delivered.id);
        }

        PreparedStep {
            effects,
            pending_result: PendingResult::Step,
            world: Some(engine.world().clone()),
            trace: lines.delivered.trace_id(),
            spans: step.spans,
            skips_bus: false,
        }
    }
}
