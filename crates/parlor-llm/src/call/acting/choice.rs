//! Decides which of a model's tool calls are accepted and which are dropped.

use parlor_model::generation::client::ToolCall;
use parlor_model::talks::plot::ValueMap;
use parlor_telemetry::metric;
use parlor_world::Prompt;
use serde_json::Value;

/// The maximum number of actions that can accompany one line.
const ACTIONS_MAX: usize = 8;

pub(super) struct ActionChoice<'a> {
    prompt: &'a Prompt,
    taken: Vec<(String, Value)>,
    /// The player's values after the actions that were taken.
    values: ValueMap,
    /// The number of invalid calls that the model has not corrected.
    wrong: usize,
}

impl<'a> ActionChoice<'a> {
    pub(super) fn new(prompt: &'a Prompt) -> Self {
        let plot = prompt.plot.as_ref();
        Self {
            prompt,
            taken: Vec::new(),
            values: plot.map(|plot| plot.values.all.clone()).unwrap_or_default(),
            wrong: 0,
        }
    }

    /// Accepts the calls of one reply, and returns for each what is wrong with it, if anything. A repeated call is
    /// accepted only once.
    pub(super) fn take(&mut self, calls: &[ToolCall]) -> Vec<Result<(), String>> {
        let before = self.taken.len();
        let results: Vec<_> = calls.iter().map(|call| self.take_one(call)).collect();
        let uncorrected = self.wrong.saturating_sub(self.taken.len() - before);
        self.wrong = uncorrected.max(results.iter().filter(|result| result.is_err()).count());
        results
    }

    fn take_one(&mut self, call: &ToolCall) -> Result<(), String> {
        if let Some(plot) = &self.prompt.plot
            && let Some((_, broken)) = plot.barred.iter().find(|(it, _)| it.name == call.name)
        {
            return Err(plot.values.explain(broken));
        }

        let actions = self.prompt.actions();
        let Some(action) = actions.iter().find(|action| action.name == call.name) else {
            let names: Vec<_> = actions.iter().map(|action| action.name.as_str()).collect();
            return Err(format!(
                "there is no such action; you have only {}",
                names.join(", ")
            ));
        };

        let arguments =
            serde_json::from_str(&call.arguments).map_err(|_| "the arguments are not JSON")?;
        action.check(&arguments)?;

        let chosen = (call.name.clone(), arguments);
        if self.taken.contains(&chosen) {
            return Ok(());
        }
        if self.taken.len() == ACTIONS_MAX {
            return Err(format!("you can do at most {ACTIONS_MAX} things at once"));
        }
        if let Some(plot) = &self.prompt.plot {
            let rules = &plot.values.rules;
            let allowed = rules.allow(&action.name, &self.values);
            let changed = allowed.and_then(|()| rules.changed(&self.values, &action.change));
            self.values = changed.map_err(|broken| plot.values.explain(&broken))?;
        }
        self.taken.push(chosen);
        Ok(())
    }

    /// True if Parlor carries this action out, and not only another program.
    pub(super) fn changes_values(&self, name: &str) -> bool {
        let mut actions = self.prompt.actions().iter();
        actions.any(|action| action.name == name && !action.change.is_empty())
    }

    pub(super) fn has_wrong_calls(&self) -> bool {
        self.wrong > 0
    }

    /// Records the dropped calls in the log and the metrics, and returns the accepted ones.
    pub(super) fn finish(self) -> Vec<ToolCall> {
        if self.has_wrong_calls() {
            let world = self.prompt.setting.world.clone();
            tracing::warn!(world.name = world, character.slug = %self.prompt.speaker.slug, calls = self.wrong,
                "a model's wrong actions were dropped");
            metrics::counter!(metric::ACTIONS_DROPPED, "world" => world)
                .increment(self.wrong as u64);
        }
        self.accepted()
    }

    pub(super) fn accepted(self) -> Vec<ToolCall> {
        self.taken
            .into_iter()
            .map(|(name, arguments)| ToolCall {
                name,
                arguments: arguments.to_string(),
                ..ToolCall::default()
            })
            .collect()
    }
}
