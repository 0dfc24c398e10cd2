//! What a person has found out in a world, and their accusation if it is a mystery.

mod json;

use self::json::{Accusation, CaseQuery, CaseShape};
use crate::access::Viewer;
use crate::auth::Person;
use crate::extract::{JsonBody, Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_engine::plot::PlayerCase;
use parlor_macros::operation;
use parlor_model::plot::{CastCircle, Fact, Mystery, PlotMark};
use parlor_model::room::{MemberStanding, RoomLine};
use parlor_model::{Character, ConversationId, FactId, MessageId, World};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_talks::StoredTalk;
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
    let no_mystery = || {
        Problem::not_found(
            "no_mystery",
            "there is nobody to accuse here: the world file has no [mystery]",
        )
    };
    let mystery = world.plot.mystery.as_ref().ok_or_else(no_mystery)?;

    let (case, _) = app.talks.case(&player_of(&world, &person)).await?;
    if case.accused().is_some() {
        return case_response(&app, &world, &person, None).await;
    }
    if case.learned().len() < mystery.facts_min {
        let detail = format!(
            "you have {} of the {} notes that an accusation needs: ask more",
            case.learned().len(),
            mystery.facts_min
        );
        return Err(Problem::refused("too_early", detail));
    }

    let unknown = || {
        Problem::refused(
            "unknown_character",
            "'character' must be the slug or name of a suspect",
        )
    };
    let accused = Viewer::from(person.clone())
        .find_named(&world, &body.character)
        .filter(|one| world.plot.is_suspect(one))
        .ok_or_else(unknown)?;
    let evidence = evidence_of(&world, mystery, &case, &body.evidence)?;
    let talk = talk_with(&app, &world, &case, accused, &person).await?;

    let text = format!("{} stands accused.", accused.name);
    let mut line = RoomLine::narration(MessageId((app.ids)()), text, app.clock.now());
    line.changes
        .plot
        .0
        .push(PlotMark::Accusation(accused.slug.clone()));
    if !evidence.is_empty() {
        line.changes.plot.0.push(PlotMark::Evidence(evidence));
    }
    line.account = Some(person.account.0);
    app.talks
        .narrate(&talk, line, &CastCircle::everybody())
        .await?;

    case_response(&app, &world, &person, None).await
}

/// The notes that an accusation names. A fact that the player lacks is refused like one that doesn't exist.
fn evidence_of(
    world: &World,
    mystery: &Mystery,
    case: &PlayerCase,
    named: &[String],
) -> Result<Vec<FactId>, Problem> {
    if named.len() != mystery.evidence.len() {
        let questions: Vec<_> = mystery
            .evidence
            .iter()
            .map(|asked| asked.question.as_str())
            .collect();
        let detail = if questions.is_empty() {
            "this mystery asks for no evidence: leave it out".to_owned()
        } else {
            format!(
                "'evidence' must list the id of one note for each of these questions: {}",
                questions.join(" ")
            )
        };
        return Err(Problem::refused("invalid_evidence", detail).with("field", "evidence"));
    }

    let notes: Vec<_> = named
        .iter()
        .map(|id| world.plot.fact_id(&world.name, id))
        .collect();
    if !notes.iter().all(|note| case.knows(*note)) {
        let detail =
            "'evidence' names a note that you don't have: use the ids of the facts in your case";
        return Err(Problem::refused("invalid_evidence", detail).with("field", "evidence"));
    }
    Ok(notes)
}

fn player_of(world: &World, person: &Person) -> WorldPlayer {
    WorldPlayer {
        owner: person.account.0,
        world: world.name.clone(),
    }
}

async fn case_response(
    app: &AppState,
    world: &World,
    person: &Person,
    talk: Option<ConversationId>,
) -> Result<Json<CaseShape>, Problem> {
    let player = player_of(world, person);
    let (case, playthrough) = app.talks.case(&player).await?;
    let leads = app.talks.leads(world, &player, (&case, &playthrough), talk);
    let leads = leads.await?;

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
        let own = playthrough
            .fact(*id)
            .and_then(|own| own.as_fact(in_world.as_ref()));
        facts.extend(own.or(in_world).map(|fact| (*id, fact)));
    }
    Ok(Json(CaseShape::of(world, &facts, &case, leads)))
}

/// Finds the talk in which to make the accusation: the latest one in which the accused has told the
/// person something, and in which the person still has a seat, or else the latest in which both have one.
async fn talk_with(
    app: &AppState,
    world: &World,
    case: &PlayerCase,
    accused: &Character,
    person: &Person,
) -> Result<StoredTalk, Problem> {
    let hearings = case.learned().iter().flat_map(|fact| case.hearings(*fact));
    let mut theirs: Vec<_> = hearings
        .filter(|one| one.by.as_ref() == Some(&accused.slug))
        .collect();
    theirs.sort_by_key(|one| one.at);
    theirs.dedup_by_key(|one| one.talk);

    for hearing in theirs.into_iter().rev() {
        if let Some(id) = hearing.talk
            && let Some(talk) = app.talks.load(id.into()).await?
            && talk
                .room
                .person(person.account.0)
                .is_some_and(|member| member.standing == MemberStanding::Seated)
        {
            return Ok(talk);
        }
    }

    let player = player_of(world, person);
    let talk = app.talks.talk_with_suspect(&player, accused).await?;
    talk.ok_or_else(|| {
        let detail = format!(
            "you have not talked with {} yet: question them first",
            accused.name
        );
        Problem::refused("too_early", detail)
    })
}
