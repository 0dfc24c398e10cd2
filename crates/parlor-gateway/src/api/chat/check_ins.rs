//! Check-ins: which characters may message the caller first.

use super::acquaintance::{find_present, find_present_or_removed};
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::{JsonBody, Path};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use chrono::{DateTime, NaiveTime, Utc};
use parlor_accounts::signed_out;
use parlor_macros::operation;
use parlor_model::people::check_in::{CheckIn, PER_WEEK_MAX, REASON_CHARS_MAX, is_zone};
use parlor_model::talks::session::character_id;
use parlor_ports::check_ins::KeptCheckIn;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// When a character may write first.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CheckInShape {
    /// Id of the character.
    character_id: Uuid,
    /// Slug of the world.
    world: String,
    /// What it is about.
    reason: String,
    /// The time of day, as `18:30`.
    time: String,
    /// The time zone.
    zone: String,
    /// How many in any seven days, at most.
    per_week: u32,
    /// When the next is due.
    next_at: DateTime<Utc>,
}

impl From<KeptCheckIn> for CheckInShape {
    fn from(stored: KeptCheckIn) -> Self {
        Self {
            character_id: character_id(&stored.acquaintance.world, &stored.acquaintance.character),
            world: stored.acquaintance.world.to_string(),
            reason: stored.check_in.reason,
            time: stored.check_in.time.format("%H:%M").to_string(),
            zone: stored.check_in.zone,
            per_week: stored.check_in.per_week,
            next_at: stored.due_at,
        }
    }
}

/// All check-ins of a person.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CheckInList {
    /// One for each character.
    items: Vec<CheckInShape>,
}

/// Who may write to you first
#[operation(get, path = "/me/check-ins", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = CheckInList, description = "All of them.")))]
pub(crate) async fn my_check_ins(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<CheckInList>, Problem> {
    let check_ins = app.store.check_ins(person.account.0).await?;
    Ok(Json(CheckInList {
        items: check_ins.into_iter().map(CheckInShape::from).collect(),
    }))
}

/// The check-ins that a person allows.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"reason": "Ask how my run went.", "time": "18:30", "zone": "Europe/Lisbon", "per_week": 3}))]
// Generated clients know it by this name.
#[schema(as = CheckInWish)]
pub(crate) struct CheckInSettings {
    /// What it should be about: 1 to 300 characters.
    reason: String,
    /// The time of day, as `18:30`.
    time: String,
    /// The IANA name of the time zone. Defaults to `UTC`.
    zone: Option<String>,
    /// How many in any seven days, at most.
    #[schema(minimum = 1, maximum = 7)]
    per_week: u32,
}

impl CheckInSettings {
    /// Validates the settings, and returns them as a check-in that has not been sent yet.
    fn checked(self) -> Result<CheckIn, Problem> {
        let reason = self.reason.trim().to_owned();
        if !(1..=REASON_CHARS_MAX).contains(&reason.chars().count()) || reason.contains('\0') {
            let rule = format!("must have 1 to {REASON_CHARS_MAX} characters");
            return Err(invalid_field("reason", &rule));
        }
        let time = self
            .time
            .trim()
            .parse::<NaiveTime>()
            .map_err(|_| invalid_field("time", "must be a time of day: write 18:30"))?;
        let zone = self.zone.unwrap_or_else(|| "UTC".to_owned());
        if !is_zone(&zone) {
            let rule = "must be the IANA name of a time zone: write Europe/Lisbon";
            return Err(invalid_field("zone", rule));
        }
        if !(1..=PER_WEEK_MAX).contains(&self.per_week) {
            return Err(invalid_field(
                "per_week",
                &format!("must be 1 to {PER_WEEK_MAX}"),
            ));
        }

        Ok(CheckIn {
            reason,
            time,
            zone,
            per_week: self.per_week,
            sent: Vec::new(),
        })
    }
}

fn invalid_field(field: &str, rule: &str) -> Problem {
    Problem::refused("invalid_check_in", format!("'{field}' {rule}")).with("field", field)
}

/// Let a character write to you first
///
/// The line arrives in your latest talk with them.
#[operation(put, path = "/me/check-ins/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    request_body(content = CheckInSettings),
    responses(
        (status = 200, body = CheckInShape),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`"),
        (status = 422, description = "`invalid_check_in`"),
    ))]
pub(crate) async fn allow_check_ins(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    JsonBody(settings): JsonBody<CheckInSettings>,
) -> Result<Json<CheckInShape>, Problem> {
    person.require_account()?;
    let mut allowed = settings.checked()?;
    let acquaintance = find_present(&app, &person, &id)?;
    person.check_may_edit(&app.talks, &acquaintance.world)?;
    let store = &app.store;
    // Check-ins already sent this week count against the new limit too.
    let existing = store.check_ins(acquaintance.owner).await?;
    allowed.sent = existing
        .into_iter()
        .find(|check_in| check_in.acquaintance == acquaintance)
        .map(|check_in| check_in.check_in.sent)
        .unwrap_or_default();
    let due_at = allowed.next_after(app.clock.now());
    let check_in = KeptCheckIn {
        acquaintance,
        check_in: allowed,
        due_at,
    };
    // The store refuses it if the account has been deleted meanwhile.
    if !store.save_check_in(&check_in, None).await? {
        return Err(signed_out().into());
    }
    Ok(Json(check_in.into()))
}

/// Stop a character from writing first
#[operation(delete, path = "/me/check-ins/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 204, description = "The character no longer writes first."),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn end_check_ins(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let acquaintance = find_present_or_removed(&app, &person, &id).await?;
    app.store.end_check_in(&acquaintance).await?;
    Ok(StatusCode::NO_CONTENT)
}
