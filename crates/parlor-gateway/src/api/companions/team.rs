//! Choosing companions: a person picks the first and the others come along. They also pick the team.

use crate::api::companions::json::Moods;
use crate::api::companions::{CompanionWorld, WorldQuery, moods_of};
use crate::api::trimmed;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::{JsonBody, Query};
use crate::json::List;
use crate::openapi::errors::CompanionErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_engine::companions::newcomers;
use parlor_macros::operation;
use parlor_model::people::account::is_person_name;
use parlor_model::people::companion::TALKERS_MIN;
use parlor_model::text::name::NAME_CHARS_MAX;
use parlor_model::{AccountId, Dice};
use parlor_ports::companions::NewCompanionRun;
use parlor_world::Character;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A character who could become a companion.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Candidate {
    /// Slug of the character.
    character: String,
    /// Its name.
    name: String,
    /// Who it is.
    about: String,
    /// Categories of topics that it likes.
    likes: Vec<String>,
    /// Categories of topics that it can't stand.
    dislikes: Vec<String>,
}

impl Candidate {
    fn of(character: &Character) -> Self {
        Self {
            character: character.slug.to_string(),
            name: character.name.to_string(),
            about: character.about.trim().to_owned(),
            likes: character.likes.clone(),
            dislikes: character.dislikes.clone(),
        }
    }
}

/// Who could be your first companion
#[operation(get, path = "/api/chatroom/companions", tag = "chatroom",
    params(WorldQuery),
    responses((status = 200, body = List<Candidate>, description = "The cast of the world's file."), CompanionErrors))]
pub(crate) async fn candidates(
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<List<Candidate>>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let all = newcomers::candidates(&world.definition).map(Candidate::of);
    Ok(Json(all.collect()))
}

/// A first companion.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({ "character": "ross" }))]
pub(crate) struct FirstCompanion {
    /// Slug of the character that it is a copy of.
    character: String,
    /// What it is called, in one line of at most 60 characters. Defaults to the character's name.
    name: Option<String>,
}

/// Choose your first companion
///
/// It comes with some coins and other companions, some of whom have lived through a lot. Only for people with fewer
/// than two companions at home.
#[operation(post, path = "/api/chatroom/companions", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    request_body(content = FirstCompanion),
    responses(
        (status = 201, body = Moods, description = "They have moved in."),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`has_companions` (at least two are at home)"),
        (status = 422, description = "`invalid_name`"),
        CompanionErrors,
    ))]
pub(crate) async fn choose_first(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
    JsonBody(body): JsonBody<FirstCompanion>,
) -> Result<(StatusCode, Json<Moods>), Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    person.require_account()?;

    let name = trimmed(body.name.as_deref());
    if name.is_some_and(|name| !is_person_name(name) || name.chars().count() > NAME_CHARS_MAX) {
        let detail =
            format!("a name must be one line of at most {NAME_CHARS_MAX} visible characters");
        return Err(Problem::refused("invalid_name", detail).with("field", "name"));
    }

    let mut candidates = newcomers::candidates(&world.definition);
    let Some(chosen) = candidates.find(|candidate| candidate.slug.as_str() == body.character)
    else {
        let cast: Vec<&str> = newcomers::candidates(&world.definition)
            .map(|candidate| candidate.slug.as_str())
            .collect();
        let names = cast.join(", ");
        let detail = format!("there is no such companion to choose; there are: {names}");
        return Err(Problem::not_found("unknown_character", detail).with("cast", cast));
    };

    let store = &app.store;
    let now = app.clock.now();
    let household = store.household(world.name(), person.account).await?;
    if household.is_some_and(|household| household.companions.len() >= TALKERS_MIN) {
        return Err(already_has_companions());
    }

    let welcome_coins = world.rules.newcomers().coins;
    if welcome_coins > 0 {
        // Paid once per account, however often they choose.
        let key = format!("welcome {}", world.name());
        let coins = i64::from(welcome_coins);
        store.pay(person.account, coins, &key, now).await?;
    }

    // Roll the other companions who move in. The chosen one comes first in the list.
    let (random_seed, _) = (app.ids)().as_u64_pair();
    let dice = Dice::new(random_seed, person.account.0);
    let mut newcomers = newcomers::first_companions(chosen, &world.definition, &world.rules, dice);
    if let Some(name) = name {
        let names = newcomers.iter_mut().map(|newcomer| &mut newcomer.name);
        rename_first(names, name);
    }

    // The store checks the number of companions again, in case two requests came at once.
    store
        .welcome_companions(world.name(), person.account, &newcomers, now)
        .await?
        .ok_or_else(already_has_companions)?;

    // Read the moods first, so that the response shows the companions as they moved in, however
    // soon their first conversation is written.
    let moods = moods_of(&app, &world, person.account).await;
    begin_first_conversation(&app, &world, person.account).await;
    Ok((StatusCode::CREATED, Json(moods?)))
}

/// Replaces the first of the newcomers' `names` by `chosen_name`. Any other newcomer who has that name gets a suffix.
fn rename_first<'a>(mut names: impl Iterator<Item = &'a mut String>, chosen_name: &str) {
    if let Some(first) = names.next() {
        chosen_name.clone_into(first);
    }
    for namesake in names.filter(|other| other.eq_ignore_ascii_case(chosen_name)) {
        namesake.push_str(" II");
    }
}

fn already_has_companions() -> Problem {
    let detail = "you have companions at home: you can only choose again when they are gone";
    Problem::conflict("has_companions", detail)
}

/// Starts a run for this person alone, so they need not wait for the next general run.
async fn begin_first_conversation(app: &AppState, world: &CompanionWorld, owner: AccountId) {
    let run = NewCompanionRun {
        only_account: Some(owner),
        ..world.new_run(app, app.clock.now())
    };
    if let Err(error) = app.store.begin_run(&run).await {
        tracing::warn!(world.name = %world.name(), %error, "the first conversation of new companions was not started; they will talk in the next run");
    }
}

/// A team.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({ "members": ["f0a1b2c3-0000-4000-8000-000000000009"] }))]
pub(crate) struct Team {
    /// Ids of all the companions for the team, one per place.
    #[schema(max_items = 20)]
    members: Vec<Uuid>,
}

/// Choose your team
///
/// Its members get on better with each other.
#[operation(put, path = "/api/chatroom/team", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    request_body(content = Team),
    responses(
        (status = 200, body = Moods, description = "All your companions, as they are now."),
        (status = 404, description = "`unknown_creature` (one of them is not yours, or not at home)"),
        (status = 422,
            description = "`no_team` (the world has none), `invalid_team` (there are too many, or somebody twice)"),
        CompanionErrors,
    ))]
pub(crate) async fn choose_team(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
    JsonBody(team): JsonBody<Team>,
) -> Result<Json<Moods>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    if world.rules.synergy.is_none() {
        let detail = format!("there are no teams in world '{}'", world.name());
        return Err(Problem::refused("no_team", detail));
    }

    let places = usize::from(world.rules.team_slot_count());
    let distinct: BTreeSet<Uuid> = team.members.iter().copied().collect();
    if team.members.len() > places || distinct.len() < team.members.len() {
        let detail = format!("a team can have up to {places} members, all different");
        return Err(Problem::refused("invalid_team", detail).with("places", places));
    }

    let chosen = app
        .store
        .choose_team(world.name(), person.account, &team.members)
        .await?;
    if chosen.is_none() {
        let detail = "one of them is not your companion, or has run away";
        return Err(Problem::not_found("unknown_creature", detail));
    }
    moods_of(&app, &world, person.account).await.map(Json)
}
