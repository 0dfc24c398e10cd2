//! What a person has found out in a world, and their accusation if it is a mystery.

mod json;

use self::json::{Accusation, CaseQuery, CaseShape};
use crate::auth::Person;
use crate::extract::{JsonBody, Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::ConversationId;
use parlor_ports::playthroughs::WorldPlayer;
use parlor_talks::PlayerAccusation;
use parlor_world::World;
use parlor_world::plot::Fact;
use std::collections::HashMap;

/// What you have found out
///
/// The facts that you were told in your chats and rooms in this world, and those that its game has given you. In a
/// mystery, it also has the topics that are open, and the suspect whom your latest line accuses.
#[operation(get, path = "/me/cases/{world}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("world" = String, Path, description = "Slug of the world."), CaseQuery),
    responses(
        (status = 200, body = CaseShape, description = "Your case."),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn read_case(
    person: Person,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<CaseQuery>,
) -> Result<Json<CaseShape>, Problem> {
    let world = app.world(&world)?;
    case_response(&app, &world, &person, query.talk.map(ConversationId)).await
}

/// Accuse somebody
///
/// It closes your case, right or wrong, and shows the truth. A second accusation changes nothing.
#[operation(post, path = "/me/cases/{world}/accusation", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("world" = String, Path, description = "Slug of the world.")),
    request_body(content = Accusation),
    responses(
        (status = 200, body = CaseShape, description = "Your case, with its verdict."),
        (status = 404, description = "`unknown_world`, `no_mystery`"),
        (status = 422, description = "`unknown_character`, `too_early`, `invalid_evidence`"),
    ))]
pub(crate) async fn accuse(
    person: Person,
    State(app): State<AppState>,
    Path(world): Path<String>,
    JsonBody(body): JsonBody<Accusation>,
) -> Result<Json<CaseShape>, Problem> {
    let world = app.world(&world)?;
    let accusation = PlayerAccusation {
        character: &body.character,
        evidence: &body.evidence,
        at: app.clock.now(),
    };
    let player = player_of(&world, &person);
    app.talks
        .accuse(&world, &player, person.cast_view(), accusation)
        .await?;
    case_response(&app, &world, &person, None).await
}

fn player_of(world: &World, person: &Person) -> WorldPlayer {
    WorldPlayer {
        owner: person.account.0,
        world: world.name.clone(),
    }
}

/// The person's case, with the facts that they have learned and their leads. `talk` is the talk that they are in, if
/// any.
async fn case_response(
    app: &AppState,
    world: &World,
    person: &Person,
    talk: Option<ConversationId>,
) -> Result<Json<CaseShape>, Problem> {
    let player = player_of(world, person);
    let (case, playthrough) = app.talks.case(&player).await?;
    let leads = app
        .talks
        .leads(world, &player, (&case, &playthrough), talk)
        .await?;

    // The playthrough's version of a learned fact takes precedence over the world file's, or the posted one.
    let mut facts = HashMap::new();
    for id in case.learned() {
        let in_world = match world.plot.facts.get(*id) {
            Some(fact) => Some(Fact::clone(fact)),
            None => app
                .store
                .posted_fact(&world.name, *id)
                .await?
                .map(Fact::from),
        };
        let in_playthrough = playthrough
            .fact(*id)
            .and_then(|fact| Fact::of_playthrough(fact, in_world.as_ref()));
        if let Some(fact) = in_playthrough.or(in_world) {
            facts.insert(*id, fact);
        }
    }
    Ok(Json(CaseShape::of(world, &facts, &case, leads)))
}
