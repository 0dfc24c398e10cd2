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
    wrong: usize,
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
            wrong: 0,
        }
    }

    /// Accepts the calls of one reply, and returns for each what is wrong with it, if anything. A call that an earlier
    /// reply has made is accepted again, and takes that one's place.
    pub(super) fn take(&mut self, calls: &[ToolCall]) -> Vec<Result<(), String>> {
        let before = self.taken.len();
        self.replies += 1;
        let results: Vec<_> = calls.iter().map(|call| self.take_one(call)).collect();
        self.refusals
            .extend(results.iter().filter_map(|result| result.clone().err()));

        self.wrong = self
            .wrong
            .saturating_sub(self.taken.len() - before)
            .max(results.iter().filter(|result| result.is_err()).count());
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

        // With amounts, other arguments don't make another action: they correct the amount.
        let earlier = self.taken.iter().position(|taken| {
            taken.action.name == action.name
                && (taken.arguments == arguments || action.change.depends_on_arguments())
        });
        let chosen = ChosenAction {
            action,
            arguments,
            reply: self.replies,
        };
        let mut taken = self.taken.clone();
        match earlier {
            // A model that calls a sale four times has announced four sales.
            Some(place) if taken[place].reply == self.replies && !action.change.is_empty() => {
                return Err(
                    "an action counts once in an answer, so only the first call was carried out"
                        .to_owned(),
                );
            }
            Some(place) => taken[place] = chosen,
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
                rules.allow(&chosen.action.name, &values)?;
                rules.changed(
                    &chosen.action.name,
                    &values,
                    &chosen.action.change.with_arguments(&chosen.arguments),
                )
            })
            .map_err(|broken| plot.values.explain(&broken))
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

    pub(super) fn has_wrong_calls(&self) -> bool {
        self.wrong > 0
    }

    pub(super) fn refusals(&self) -> &[String] {
        &self.refusals
    }

    pub(super) fn has_taken_any(&self) -> bool {
        !self.taken.is_empty()
    }

    /// What the actions so far do to the numbers that the speaker knows, as a sentence after a space. Empty if there is
    /// nothing to say.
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
        match effects.is_empty() {
            true => String::new(),
            false => format!(
                " In all, their values change by exactly this: {}.",
                effects.join(", ")
            ),
        }
    }

    /// The actions so far, for a model that hasn't seen the results of its calls.
    pub(super) fn taken_in_words(&self) -> String {
        let taken: Vec<_> = self
            .taken
            .iter()
            .map(|taken| format!("{} {}", taken.action.name, taken.arguments))
            .collect();
        match taken.is_empty() {
            true => "nothing".to_owned(),
            false => taken.join(", "),
        }
    }

    /// Records the dropped calls in the log and the metrics.
    pub(super) fn report_dropped(&self) {
        if self.has_wrong_calls() {
            let world = self.prompt.setting.world.clone();
            tracing::warn!(world.name = world, character.slug = %self.prompt.speaker.slug, calls = self.wrong,
                "a model's wrong actions were dropped");
            metrics::counter!(metric::ACTIONS_DROPPED, "world" => world)
                .increment(self.wrong as u64);
        }
    }

    /// The line with the accepted calls, and with a mark if a call stays refused. A model that has only ever called tools
    /// says an ellipsis.
    pub(super) fn accompany(self, mut said: Utterance) -> Utterance {
        if said.text.is_empty() {
            NO_WORDS.clone_into(&mut said.text);
        }
        said.marks.has_refused_action |= self.has_wrong_calls();
        said.calls = self
            .taken
            .into_iter()
            .map(|taken| ToolCall {
                name: taken.action.name.clone(),
                arguments: taken.arguments.to_string(),
                ..ToolCall::default()
            })
            .collect();
        said
    }
}
