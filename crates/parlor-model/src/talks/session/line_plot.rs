//! A line's effects on the plot.

use crate::id::SeatNumber;
use crate::talks::story_value::ValueMap;
use crate::text::shorten;
use crate::{ActionId, ConversationId, FactId, Slug};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// How much of an action's arguments a character remembers.
const ARGUMENT_CHARS_MAX: usize = 200;
/// For this many revisions, a line lists a withdrawn action that had a declared change.
const WITHDRAWN_REVISIONS_MAX: u32 = 200;

/// Empty for most lines. It is stored but never sent to a client unfiltered, because it reveals who else has learned
/// something.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct LinePlot(pub Vec<PlotMark>);

/// The stores find the lines of a case by the serialised names `telling` and `accusation`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PlotMark {
    /// Nobody said the line: it is something that happened in the talk.
    Narration,
    /// With this line the talk's owner has closed their case.
    Accusation(Slug),
    /// The notes with which the accusation has answered the mystery's questions, in their order.
    Evidence(Vec<FactId>),
    /// On a person's line, or on an event that a character reacts to: the only actions that its answers may take.
    Allowed(Vec<String>),
    Telling(Telling),
    Action(TakenAction),
}

/// Records that a fact was told to somebody who did not know it yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Telling {
    pub fact: FactId,
    /// The `id` that the fact had in the world file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The character who told it; `None` if a person did, in this line or in the one that it answers.
    pub by: Option<Slug>,
    /// The characters who were listening. Those whose seat is in the line's audience have heard it.
    pub before: Vec<(SeatNumber, Slug)>,
    /// The character to whom the teller passed it on afterwards.
    pub gossip_to: Option<Slug>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakenAction {
    pub id: ActionId,
    /// The talk in which it was taken. Copying its line into a branch does not repeat the action.
    pub talk: ConversationId,
    pub character: Slug,
    pub name: String,
    pub arguments: Value,
    /// The revision of the line that added the action, and the revision that withdrew it.
    pub revision: u32,
    pub withdrawn_in: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<DeclaredChange>,
}

/// What an action does to its player's values, as the world's file declared it when the action was taken. It is empty for
/// an action that only has a condition on them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeclaredChange {
    pub values: ValueMap,
    /// The version of the line that has the action. `None` once no version can bring it back.
    pub version: Option<usize>,
}

impl TakenAction {
    /// The version of its line with which it stands or is withdrawn, if it has a declared change.
    fn version(&self) -> Option<usize> {
        self.change.as_ref()?.version
    }

    fn set_version(&mut self, version: Option<usize>) {
        if let Some(change) = &mut self.change {
            change.version = version;
        }
    }

    /// The action's name with its arguments, as a model is reminded of it.
    pub fn describe(&self) -> String {
        let arguments: Vec<_> = self
            .arguments
            .as_object()
            .into_iter()
            .flatten()
            .map(|(name, value)| match value.as_str() {
                Some(text) => format!("{name}: {text}"),
                None => format!("{name}: {value}"),
            })
            .collect();
        if arguments.is_empty() {
            self.name.clone()
        } else {
            format!(
                "{} ({})",
                self.name,
                shorten(&arguments.join(", "), ARGUMENT_CHARS_MAX)
            )
        }
    }
}

impl LinePlot {
    /// The plot of a person's line that allows only these actions; `None` allows all.
    pub fn allowing(actions: Option<Vec<String>>) -> Self {
        Self(Vec::from_iter(actions.map(PlotMark::Allowed)))
    }

    /// The plot of a line in which a person tells a fact to other people. The characters who have heard it are recorded
    /// with their answers.
    pub fn told_by_person(fact: FactId) -> Self {
        Self(vec![PlotMark::Telling(Telling {
            fact,
            name: None,
            by: None,
            before: Vec::new(),
            gossip_to: None,
        })])
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn is_narration(&self) -> bool {
        self.0.contains(&PlotMark::Narration)
    }

    pub fn accused(&self) -> Option<&Slug> {
        self.0.iter().find_map(|mark| match mark {
            PlotMark::Accusation(accused) => Some(accused),
            _ => None,
        })
    }

    pub fn evidence(&self) -> Option<&[FactId]> {
        self.0.iter().find_map(|mark| match mark {
            PlotMark::Evidence(notes) => Some(&notes[..]),
            _ => None,
        })
    }

    pub fn allowed_actions(&self) -> Option<&[String]> {
        self.0.iter().find_map(|mark| match mark {
            PlotMark::Allowed(names) => Some(&names[..]),
            _ => None,
        })
    }

    pub fn tellings(&self) -> impl Iterator<Item = &Telling> {
        self.0.iter().filter_map(|mark| match mark {
            PlotMark::Telling(telling) => Some(telling),
            _ => None,
        })
    }

    /// The ids by which programs know the facts that the line's speaker has told.
    pub fn told_ids(&self) -> Vec<String> {
        let mut ids = Vec::new();
        for telling in self.tellings().filter(|telling| telling.by.is_some()) {
            let id = telling
                .name
                .clone()
                .unwrap_or_else(|| telling.fact.to_string());
            if !ids.contains(&id) {
                ids.push(id);
            }
        }
        ids
    }

    /// Removes the record of the characters who have heard its facts.
    pub fn drop_hearers(&mut self) {
        for mark in &mut self.0 {
            if let PlotMark::Telling(telling) = mark {
                telling.before.clear();
                telling.gossip_to = None;
            }
        }
    }

    /// Describes the actions that are not withdrawn, if there are any.
    pub fn describe_actions(&self) -> Option<String> {
        let deeds: Vec<_> = self
            .actions()
            .filter(|action| action.withdrawn_in.is_none())
            .map(TakenAction::describe)
            .collect();
        (!deeds.is_empty()).then(|| deeds.join("; "))
    }

    /// After an edit in `talk`, drops the copied actions that the edit may have withdrawn or brought back. They stay as
    /// they are in the talk in which they were taken.
    pub fn drop_copied_actions(&mut self, talk: ConversationId) {
        self.retain_actions(|action| {
            action.talk == talk || (action.withdrawn_in.is_none() && action.change.is_none())
        });
    }

    fn retain_actions(&mut self, keep: impl Fn(&TakenAction) -> bool) {
        self.0.retain(|mark| match mark {
            PlotMark::Action(action) => keep(action),
            _ => true,
        });
    }

    /// Records that its actions were taken with this revision and version of their line.
    pub(super) fn stamp_actions(&mut self, revision: u32, version: usize) {
        for action in self.actions_mut() {
            action.revision = revision;
            action.set_version(Some(version));
        }
    }

    /// Withdraws all actions for a new version. Those without a change are forgotten if they were withdrawn no later than
    /// `oldest_revision`.
    pub(super) fn withdraw_actions(&mut self, revision: u32, oldest_revision: u32) {
        self.retain_actions(|action| {
            action.change.is_some() || action.withdrawn_in.is_none_or(|at| at > oldest_revision)
        });
        for action in self.actions_mut() {
            action.withdrawn_in.get_or_insert(revision);
        }
        self.forget_old_changes(revision);
    }

    /// Drops the actions that were withdrawn long ago and that no version can bring back.
    fn forget_old_changes(&mut self, revision: u32) {
        let oldest = revision.saturating_sub(WITHDRAWN_REVISIONS_MAX);
        self.retain_actions(|action| {
            action.version().is_some() || action.withdrawn_in.is_none_or(|at| at > oldest)
        });
    }

    /// Follows the line when versions of it are dropped. `renumber` returns `None` for those.
    pub(super) fn renumber_versions(&mut self, renumber: impl Fn(usize) -> Option<usize>) {
        for action in self.actions_mut() {
            action.set_version(action.version().and_then(&renumber));
        }
    }

    /// Makes the actions with a declared change those of this version. One that comes back gets a new id, because
    /// programs carry out each id only once.
    pub(super) fn choose_version(&mut self, version: usize, revision: u32) {
        let mut returning = Vec::new();
        for action in self.actions_mut().filter(|action| action.change.is_some()) {
            if action.version() != Some(version) {
                action.withdrawn_in.get_or_insert(revision);
            } else if action.withdrawn_in.is_some() {
                returning.push(PlotMark::Action(TakenAction {
                    id: ActionId::derive(action.id.0, &action.talk.to_string()),
                    revision,
                    withdrawn_in: None,
                    ..action.clone()
                }));
                // The withdrawn original stays on record, but must not come back a second time.
                action.set_version(None);
                action.arguments = Value::Null;
            }
        }
        self.0.extend(returning);
        self.forget_old_changes(revision);
    }

    /// Keeps only what a deleted line still needs: that it is narration, and which changes are withdrawn with it.
    pub(super) fn delete(&mut self, revision: u32) {
        self.0.retain_mut(|mark| match mark {
            PlotMark::Action(action) => {
                action.withdrawn_in.get_or_insert(revision);
                action.set_version(None);
                action.arguments = Value::Null;
                action.change.is_some()
            }
            other => *other == PlotMark::Narration,
        });
    }

    /// All actions, including withdrawn ones.
    pub fn actions(&self) -> impl Iterator<Item = &TakenAction> {
        self.0.iter().filter_map(|mark| match mark {
            PlotMark::Action(action) => Some(action),
            _ => None,
        })
    }

    pub fn actions_mut(&mut self) -> impl Iterator<Item = &mut TakenAction> {
        self.0.iter_mut().filter_map(|mark| match mark {
            PlotMark::Action(action) => Some(action),
            _ => None,
        })
    }
}
