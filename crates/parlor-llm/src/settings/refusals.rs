//! Remembers what a provider has refused, separately for each profile of request.
//!
//! An error rarely says whether it is about a setting, its value, or a combination of two settings. So a refusal
//! applies only to requests with exactly the same profile, and one kind of call, client or character can't affect the
//! others.

use super::RequestSetting;
use crate::model::{CallKind, ModelRequest};
use parlor_model::{ReasoningEffort, Sampling};
use std::collections::{BTreeSet, VecDeque};

/// Beyond this many profiles the oldest are forgotten, which costs each of them one more refused request.
const PROFILES_MAX: usize = 256;

#[derive(Debug, PartialEq)]
struct RequestProfile {
    kind: CallKind,
    has_tools: bool,
    sampling: Sampling,
    stop: Vec<String>,
    fixed_effort: Option<ReasoningEffort>,
    seed: Option<i64>,
}

impl RequestProfile {
    fn of(request: &ModelRequest) -> Self {
        Self {
            kind: request.kind,
            has_tools: !request.form.tools.is_empty(),
            sampling: request.sampling,
            stop: request.stop.clone(),
            fixed_effort: request.fixed_effort,
            seed: request.seed,
        }
    }
}

/// What the provider has refused in requests of one profile.
#[derive(Debug, Clone, Default)]
pub(super) struct RefusedParts {
    pub(super) settings: BTreeSet<RequestSetting>,
    pub(super) reply_tokens_min: u32,
    pub(super) reply_tokens_max: Option<u32>,
    /// The model takes tools only if its reasoning is switched off.
    pub(super) is_reasoning_refused: bool,
    pub(super) has_retried_reasoning_budget: bool,
}

impl RefusedParts {
    /// The effort that `request` can't be sent without: a study's, or none at all for a model that takes its tools
    /// only then.
    pub(super) fn required_effort(&self, request: &ModelRequest) -> Option<ReasoningEffort> {
        if request.kind == CallKind::Study
            && let Some(effort) = request.fixed_effort
        {
            return Some(effort);
        }
        self.is_reasoning_refused.then_some(ReasoningEffort::Off)
    }
}

#[derive(Debug, Default)]
pub(super) struct RefusalsByProfile(VecDeque<(RequestProfile, RefusedParts)>);

impl RefusalsByProfile {
    fn position_of(&self, request: &ModelRequest) -> Option<usize> {
        let profile = RequestProfile::of(request);
        self.0.iter().position(|(known, _)| *known == profile)
    }

    pub(super) fn of(&self, request: &ModelRequest) -> RefusedParts {
        let Some(position) = self.position_of(request) else {
            return RefusedParts::default();
        };
        let (_, refused) = &self.0[position];
        refused.clone()
    }

    pub(super) fn entry(&mut self, request: &ModelRequest) -> &mut RefusedParts {
        let position = self.position_of(request).unwrap_or_else(|| {
            self.0.truncate(PROFILES_MAX - 1);
            self.0
                .push_front((RequestProfile::of(request), RefusedParts::default()));
            0
        });
        let (_, refused) = &mut self.0[position];
        refused
    }

    pub(super) fn forget(&mut self, request: &ModelRequest) {
        if let Some(position) = self.position_of(request) {
            self.0.remove(position);
        }
    }

    /// The settings that were refused in any request of Parlor's own.
    pub(super) fn refused_in_own_requests(&self) -> BTreeSet<RequestSetting> {
        self.0
            .iter()
            .filter(|(profile, _)| profile.kind != CallKind::ClientAnswer)
            .flat_map(|(_, refused)| &refused.settings)
            .copied()
            .collect()
    }
}
