//! Decides which of a model's tool calls are accepted and which are dropped.

use parlor_model::Utterance;
use parlor_model::generation::client::ToolCall;
use parlor_model::talks::plot::{StoryValue, ValueMap};
use parlor_telemetry::metric;
use parlor_world::Prompt;
use parlor_world::plot::{NO_WORDS, WorldAction};
use serde_json::Value;

/// The maximum number of actions that can accompany one line.
const ACTIONS_MAX: usize = 8;

/// The actions that have been accepted for one line, over all of the model's replies.
pub(super) struct ActionChoice<'a> {
    prompt: &'a Prompt,
    taken: Vec<ChosenAction<'a>>,
    /// How many replies have been read.
    replies: usize,
    /// The reason for each call that was refused, even if the model has corrected it since.
    refusals: Vec<String>,
    /// The player's values after the actions that were taken.
    values: ValueMap,
    /// The number of invalid calls that the model has not corrected.
    uncorrected_calls: usize,
}

#[derive(Clone)]
struct ChosenAction<'a> {
    action: &'a WorldAction,
    arguments: Value,
    /// The number of the latest reply that has called it.
    reply: usize,
}

impl<'a> ActionChoice<'a> {
    pub(super) fn new(prompt: &'a Prompt) -> Self {
        let plot = prompt.plot.as_ref();
        Self {
            prompt,
            taken: Vec::new(),
            replies: 0,
            refusals: Vec::new(),
            values: plot.map(|plot| plot.values.all.clone()).unwrap_or_default(),
            uncorrected_calls: 0,
        }
    }

    /// Checks the calls of one reply and accepts the valid ones. Returns for each call why it was refused, if it was. A
    /// call that an earlier reply has made is accepted again, and replaces that one.
    pub(super) fn accept(&mut self, calls: &[ToolCall]) -> Vec<Result<(), String>> {
        let taken_before = self.taken.len();
        self.replies += 1;
        let results: Vec<_> = calls.iter().map(|call| self.accept_one(call)).collect();
        self.refusals
            .extend(results.iter().filter_map(|result| result.clone().err()));

        // Each newly accepted call counts as the correction of one refused call.
        let newly_accepted = self.taken.len() - taken_before;
        let newly_refused = results.iter().filter(|result| result.is_err()).count();
        self.uncorrected_calls = self
            .uncorrected_calls
            .saturating_sub(newly_accepted)
            .max(newly_refused);
        results
    }

    /// Accepts a tool call as one of the character's actions, if it is offered, has valid arguments, and the player's
    /// values allow it. `Err` is the reason for its refusal, in words for the model.
    fn accept_one(&mut self, call: &ToolCall) -> Result<(), String> {
        if let Some(plot) = &self.prompt.plot
            && let Some((_, broken_rule)) = plot
                .barred_actions
                .iter()
                .find(|(action, _)| action.name == call.name)
        {
            return Err(plot.values.explain(broken_rule));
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
        action.check_arguments(&arguments)?;

        // For an action that changes values by an amount, a call with other arguments corrects the earlier one.
        let earlier_index = self.taken.iter().position(|taken| {
            taken.action.name == action.name
                && (taken.arguments == arguments || action.change.depends_on_arguments())
        });
        let chosen = ChosenAction {
            action,
            arguments,
            reply: self.replies,
        };
        // Work on a copy, which is kept only if the values allow all of its actions.
        let mut taken = self.taken.clone();
        match earlier_index {
            // The model's words may promise each repeated call, so it has to learn that only one of them counts.
            Some(index) if taken[index].reply == self.replies && !action.change.is_empty() => {
                return Err(
                    "an action counts once in an answer, so only the first call was carried out"
                        .to_owned(),
                );
            }
            Some(index) => taken[index] = chosen,
            None if taken.len() == ACTIONS_MAX => {
                return Err(format!("you can do at most {ACTIONS_MAX} things at once"));
            }
            None => taken.push(chosen),
        }

        self.values = self.values_after(&taken)?;
        self.taken = taken;
        Ok(())
    }

    /// The player's values after these actions, or the reason why one of them can't be taken.
    fn values_after(&self, taken: &[ChosenAction<'_>]) -> Result<ValueMap, String> {
        let Some(plot) = &self.prompt.plot else {
            return Ok(ValueMap::new());
        };
        let rules = &plot.values.rules;
        taken
            .iter()
            .try_fold(plot.values.all.clone(), |values, chosen| {
                rules.check_condition(&chosen.action.name, &values)?;
                rules.apply_change(
                    &chosen.action.name,
                    &values,
                    &chosen.action.change.with_arguments(&chosen.arguments),
                )
            })
            .map_err(|broken_rule| plot.values.explain(&broken_rule))
    }

    /// True if this very call is among those that were accepted.
    pub(super) fn has_taken(&self, call: &ToolCall) -> bool {
        let arguments: Option<Value> = serde_json::from_str(&call.arguments).ok();
        self.taken.iter().any(|taken| {
            taken.action.name == call.name && Some(&taken.arguments) == arguments.as_ref()
        })
    }

    /// True if Parlor carries this action out, and not only another program.
    pub(super) fn changes_values(&self, name: &str) -> bool {
        self.prompt
            .actions()
            .iter()
            .any(|action| action.name == name && !action.change.is_empty())
    }

    pub(super) fn refusals(&self) -> &[String] {
        &self.refusals
    }

    pub(super) fn has_taken_any(&self) -> bool {
        !self.taken.is_empty()
    }

    /// A sentence on how the actions so far change the numbers that the speaker knows. It begins with a space, so that
    /// it can be appended to another sentence. It is empty if nothing changes.
    pub(super) fn effects_in_words(&self) -> String {
        let effects: Vec<_> = self
            .prompt
            .plot
            .iter()
            .flat_map(|plot| &plot.values.known)
            .filter_map(|(name, before)| match (before, self.values.get(name)?) {
                (StoryValue::Number(before), StoryValue::Number(now)) if before != now => {
                    Some(format!("{name} {:+}", now - before))
                }
                _ => None,
            })
            .collect();
        if effects.is_empty() {
            return String::new();
        }
        format!(
            " In all, the game's values change by exactly this: {}.",
            effects.join(", ")
        )
    }

    /// The actions so far, for a model that hasn't seen the results of its calls.
    pub(super) fn taken_in_words(&self) -> String {
        let taken: Vec<_> = self
            .taken
            .iter()
            .map(|taken| format!("{} {}", taken.action.name, taken.arguments))
            .collect();
        if taken.is_empty() {
            "nothing".to_owned()
        } else {
            taken.join(", ")
        }
    }

    /// Records the dropped calls in the log and the metrics.
    pub(super) fn report_dropped(&self) {
        if self.uncorrected_calls > 0 {
            let world = self.prompt.setting.world.clone();
            tracing::warn!(world.name = world, character.slug = %self.prompt.speaker.slug, calls = self.uncorrected_calls,
                "a model's wrong actions were dropped");
            metrics::counter!(metric::ACTIONS_DROPPED, "world" => world)
                .increment(self.uncorrected_calls as u64);
        }
    }

    /// Attaches the accepted calls to the line. A line without words becomes an ellipsis.
    pub(super) fn accompany(self, mut line: Utterance) -> Utterance {
        if line.text.is_empty() {
            NO_WORDS.clone_into(&mut line.text);
        }
        line.calls = self
            .taken
            .into_iter()
            .map(|taken| ToolCall {
                name: taken.action.name.clone(),
                arguments: taken.arguments.to_string(),
                ..ToolCall::default()
            })
            .collect();
        line
    }
}
