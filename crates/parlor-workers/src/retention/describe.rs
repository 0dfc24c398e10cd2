//! Describes the stored retention to the operator. The log, the banner, `doctor` and `parlor retention` share these words.

use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::retention::{
    Retention, RetentionNotice, RetentionRule, RetentionScope, RetentionState,
};
use parlor_ports::PortResult;
use parlor_ports::expiry::ExpiryCounts;
use parlor_ports::store::ExpiryStore;

/// A reason why deletion waits.
pub struct RetentionWait {
    pub what: String,
    pub remedy: &'static str,
    /// True if data will be deleted, or deletion won't resume soon, unless the operator acts.
    pub needs_attention: bool,
}

/// What is kept of people's talks and of the worlds that `is_shown` accepts, and how to change that.
pub async fn describe_in_force(
    store: &dyn ExpiryStore,
    state: &RetentionState,
    is_shown: impl Fn(&Slug) -> bool,
) -> PortResult<String> {
    let rules: Vec<(RetentionScope, RetentionRule)> = state
        .rules()
        .filter(|(scope, _)| match scope {
            RetentionScope::World(name) => is_shown(name),
            RetentionScope::Talks => true,
        })
        .collect();
    let bounds: Vec<_> = rules
        .iter()
        .filter(|(_, rule)| rule.in_force != Retention::Keep)
        .map(|(scope, rule)| format!("{} of {scope}", rule.in_force))
        .collect();
    let kept = if bounds.is_empty() {
        "everything".to_owned()
    } else {
        format!("{}; the rest for ever", bounds.join(", "))
    };

    let overrides_a_file = rules
        .iter()
        .any(|(scope, rule)| *scope != RetentionScope::Talks && rule.overrides_file);
    Ok(if state.setting.is_some() || overrides_a_file {
        format!("{kept} (the setting 'retention', which the store remembers)")
    } else if store.predates_retention().await? {
        format!(
            "{kept}, as before the upgrade (PARLOR_RETENTION=30d deletes what is older, =world as each file says)"
        )
    } else {
        format!("{kept} (to change: PARLOR_RETENTION=30d, or =keep)")
    })
}

/// Describes all the reasons why deletion waits.
pub async fn describe_waits(
    store: &dyn ExpiryStore,
    state: &RetentionState,
    now: DateTime<Utc>,
) -> PortResult<Vec<RetentionWait>> {
    let mut waits = Vec::new();
    for (scope, notice) in state.notices() {
        waits.push(describe_notice(store, &scope, notice, now).await?);
    }
    waits.extend(describe_jump(store, state).await?);
    Ok(waits)
}

/// Describes a shorter retention that is announced, with what it will delete.
pub(super) async fn describe_notice(
    store: &dyn ExpiryStore,
    scope: &RetentionScope,
    notice: RetentionNotice,
    now: DateTime<Utc>,
) -> PortResult<RetentionWait> {
    let retention = notice.request.retention;
    let effective_at = notice.takes_effect_at().max(now);
    let counts = ExpiryCounts::preview(store, scope, retention, effective_at).await?;

    let what = format!(
        "a retention of {retention} is announced for {scope}. It takes effect at {} if a server still asks for it, and \
         will then delete {}",
        format_minute(effective_at),
        describe_counts(&counts)
    );
    let remedy = match scope {
        RetentionScope::World(_) => {
            "to apply it now, run `parlor retention --confirm`; to withdraw it, restart with a longer `retention`, such as keep"
        }
        RetentionScope::Talks => {
            "to apply it now, run `parlor retention --confirm`; to withdraw it, restart with a longer `talk_retention`, such as keep"
        }
    };
    Ok(RetentionWait {
        what,
        remedy,
        needs_attention: !counts.is_empty(),
    })
}

/// Describes the jump of the clock that holds up deletion, if there is one, with what will be deleted after the wait.
pub(super) async fn describe_jump(
    store: &dyn ExpiryStore,
    state: &RetentionState,
) -> PortResult<Option<RetentionWait>> {
    let Some(clock) = state.clock_in_doubt() else {
        return Ok(None);
    };
    let (Some(jump), Some(until)) = (clock.jump, clock.waits_until()) else {
        return Ok(None);
    };

    let mut counts = ExpiryCounts::default();
    for (scope, rule) in state.rules() {
        counts.merge(ExpiryCounts::preview(store, &scope, rule.in_force, until).await?);
    }

    let cause = if jump.to > jump.from {
        "the clock has jumped forwards, or no server ran,"
    } else {
        "the clock has jumped backwards"
    };
    let what = format!(
        "{cause} from {} to {}, so nothing is deleted before {}. Retention will then delete {}",
        format_minute(jump.from),
        format_minute(jump.to),
        format_minute(until),
        describe_counts(&counts)
    );
    Ok(Some(RetentionWait {
        what,
        remedy: "correct the clock if it is wrong; if it is right, `parlor retention --confirm-clock` ends the wait",
        needs_attention: clock.is_behind() || !counts.is_empty(),
    }))
}

fn describe_counts(counts: &ExpiryCounts) -> String {
    if counts.is_empty() {
        "nothing yet".to_owned()
    } else {
        format!("what is older ({counts})")
    }
}

pub(super) fn format_minute(at: DateTime<Utc>) -> String {
    at.format("%Y-%m-%d %H:%M UTC").to_string()
}
