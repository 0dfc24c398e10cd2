//! What a person's companions say to each other, how they feel, and who ran away. Callers only see their own data;
//! anybody else's is reported as not found.

pub(crate) mod json;
pub(crate) mod sample;
pub(crate) mod team;

use super::{page_limit, parse_cursor};
use crate::api::companions::json::{
    CompanionTalk, Creature, Generated, Moods, Notification, Recovered, Runaway, Unread,
};
use crate::api::conversations::idempotency_key;
use crate::auth::{Admin, Person};
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query};
use crate::json::List;
use crate::middleware::etag;
use crate::openapi::errors::{CompanionErrors, WorldErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::companions::CompanionRules;
use parlor_macros::operation;
use parlor_model::{AccountId, ConversationId, Dice, Household, Slug};
use parlor_ports::companions::{
    Attempt, AttemptOutcome, NewCompanionRun, RunawayRecord, UNREAD_MAX,
};
use parlor_world::World;
use serde::Deserialize;
use std::sync::Arc;
use uuid::Uuid;

/// How many days a mood trend covers.
const TREND_DAYS: i64 = 7;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WorldQuery {
    /// Slug of the world. Defaults to the first world with companions.
    world: Option<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RecoverQuery {
    /// Slug of the world. Defaults to the first world with companions.
    world: Option<String>,
    /// The price that you have shown to the person. If the attempt costs anything else by now, it is not made.
    price: Option<u32>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct PageQuery {
    /// Slug of the world. Defaults to the first world with companions.
    world: Option<String>,
    /// The `nextCursor` of the previous page.
    #[param(pattern = "^[0-7]?[0-9a-f]{1,15}-[0-7]?[0-9a-f]{1,15}$")]
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// A world whose people have companions, and its rules.
pub(super) struct CompanionWorld {
    pub(super) definition: Arc<World>,
    pub(super) rules: CompanionRules,
}

impl CompanionWorld {
    /// The world with this name, or else the first world that has companions.
    pub(super) fn of(app: &AppState, name: Option<&str>) -> Result<Self, Problem> {
        let worlds = match name {
            Some(name) => vec![app.world(name)?],
            None => app.worlds.all().iter().cloned().collect(),
        };
        let found = worlds.into_iter().find_map(|definition| {
            let Ok(Some(rules)) = CompanionRules::of(&definition) else {
                return None;
            };
            Some(Self { definition, rules })
        });
        let detail = "people have no companions there: start a server with a world that has [mechanics.group]";
        found.ok_or_else(|| Problem::not_found("no_companions", detail))
    }

    pub(super) fn name(&self) -> &Slug {
        &self.definition.name
    }

    /// An unscheduled run for everybody in the world.
    fn new_run(&self, app: &AppState, at: DateTime<Utc>) -> NewCompanionRun {
        let (random_seed, _) = (app.ids)().as_u64_pair();
        let seed = self.definition.seed.unwrap_or(random_seed);
        NewCompanionRun::of(&self.definition.name, self.definition.run_batch(), seed, at)
    }
}

fn unknown_conversation(id: Uuid) -> Problem {
    let detail = format!("you have no conversation {id}");
    Problem::not_found("unknown_conversation", detail)
}

fn unknown_creature(id: Uuid) -> Problem {
    let detail = format!("you have no companion {id}");
    Problem::not_found("unknown_creature", detail)
}

/// Records that the owner visited their companions. The write happens in the background, so a run that is updating
/// them can't delay the request.
fn note_visit(app: &AppState, world: &Slug, owner: AccountId) {
    let store = app.store.clone();
    let now = app.clock.now();
    let world = world.clone();
    tokio::spawn(async move {
        if let Err(error) = store.owner_seen(&world, owner, now).await {
            tracing::warn!(world.name = %world, %error, "a visit was not recorded");
        }
    });
}

/// Conversations of your companions
///
/// With all their lines, newest first.
#[operation(get, path = "/api/chatroom/conversations", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(PageQuery),
    responses((status = 200, body = List<CompanionTalk>, description = "One page of the list."), CompanionErrors))]
pub(crate) async fn chatroom_conversations(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<PageQuery>,
) -> Result<Json<List<CompanionTalk>>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let limit = page_limit(query.limit)?;
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let store = &app.store;
    // Only the first page counts as a visit.
    if after.is_none() {
        note_visit(&app, world.name(), person.account);
    }
    let page = store
        .owned_conversations(world.name(), person.account, after, limit)
        .await?;
    Ok(Json(List::mapped(page, CompanionTalk::of)))
}

/// One conversation of your companions
#[operation(get, path = "/api/chatroom/conversation/{id}", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "The conversation's id.",
        example = "f0a1b2c3-0000-4000-8000-000000000009")),
    responses(
        (status = 200, body = CompanionTalk, description = "With all its lines."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 400, description = "`invalid_path`"),
        (status = 404, description = "`unknown_conversation` (also if it belongs to somebody else)"),
        (status = 410, description = "`archived`"),
    ))]
pub(crate) async fn chatroom_conversation(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<Uuid>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let record = app
        .store
        .owned_conversation(person.account, ConversationId(id))
        .await?;
    let Some(record) = record else {
        app.refuse_if_archived(ConversationId(id), |world| {
            world.mechanics.contains_key("group")
        })
        .await?;
        return Err(unknown_conversation(id));
    };
    etag::json(&headers, &CompanionTalk::of(record))
}

/// Mark a conversation as read
#[operation(post, path = "/api/chatroom/mark-read/{id}", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(
        ("id" = Uuid, Path, description = "The conversation's id.",
        example = "f0a1b2c3-0000-4000-8000-000000000009"),
        WorldQuery,
    ),
    responses(
        (status = 200, body = Unread, description = "The number still unread in that world."),
        (status = 400, description = "`invalid_path`"),
        (status = 404, description = "`unknown_conversation`"),
        CompanionErrors,
    ))]
pub(crate) async fn mark_read(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<Uuid>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<Unread>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let store = &app.store;
    let now = app.clock.now();
    let conversation = ConversationId(id);
    if !store.mark_read(person.account, conversation, now).await? {
        return Err(unknown_conversation(id));
    }
    let unread = store.unread(world.name(), person.account).await?;
    Ok(Json(Unread { unread }))
}

/// Mark all conversations as read
///
/// The latest hundred, which are those that count as unread.
#[operation(post, path = "/api/chatroom/mark-read", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    responses(
        (status = 200, body = Unread, description = "The number that arrived meanwhile."),
        CompanionErrors,
    ))]
pub(crate) async fn mark_all_read(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<Unread>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let store = &app.store;
    let now = app.clock.now();
    let records = store
        .owned_conversations(world.name(), person.account, None, UNREAD_MAX)
        .await?;
    for record in records
        .items
        .iter()
        .filter(|record| record.read_at.is_none())
    {
        store
            .mark_read(person.account, record.conversation.id, now)
            .await?;
    }
    let unread = store.unread(world.name(), person.account).await?;
    Ok(Json(Unread { unread }))
}

/// How many conversations you have not read
///
/// Counted up to a hundred.
#[operation(get, path = "/api/chatroom/unread", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    responses((status = 200, body = Unread, description = "The number of unread conversations."), CompanionErrors))]
pub(crate) async fn unread(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<Unread>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let unread = app.store.unread(world.name(), person.account).await?;
    Ok(Json(Unread { unread }))
}

/// Companions that ran away
///
/// With the odds and the price of winning each of them back.
#[operation(get, path = "/api/chatroom/runaways", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    responses(
        (status = 200, body = List<Runaway>, description = "All of them, the latest first."),
        CompanionErrors,
    ))]
pub(crate) async fn runaways(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<List<Runaway>>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let runaways_of_person = app.store.runaways(world.name(), person.account).await?;
    let rule = world.rules.runaway.unwrap_or_default();
    let shown = runaways_of_person
        .into_iter()
        .map(|record| Runaway::of(record, &rule));
    Ok(Json(shown.collect()))
}

/// Try to win a runaway back
///
/// Costs coins whether it succeeds or not; a failure makes it harder. With an `Idempotency-Key` a
/// repeated request makes no second attempt and gets the same answer.
#[operation(post, path = "/api/chatroom/recover/{creatureId}", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(
        ("creatureId" = Uuid, Path, description = "The companion's id.",
        example = "f0a1b2c3-0000-4000-8000-000000000009"),
        ("Idempotency-Key" = Option<String>, Header,
            pattern = "^[!-~]{1,200}$",
            description = "1 to 200 visible ASCII characters of the caller's choice."),
        RecoverQuery,
    ),
    responses(
        (status = 200, body = Recovered, description = "The outcome of the attempt."),
        (status = 400, description = "`invalid_path`, `invalid_idempotency_key`"),
        (status = 404, description = "`unknown_creature` (you have no such runaway)"),
        (status = 409, description = "`changed_meanwhile` (another attempt was made at the same moment), `price_changed`"),
        (status = 422, description = "`not_enough_coins`, `idempotency_key_reused`"),
        CompanionErrors,
    ))]
pub(crate) async fn recover(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<Uuid>,
    Query(query): Query<RecoverQuery>,
    headers: HeaderMap,
) -> Result<Json<Recovered>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    // Without a key from the caller, a fresh one makes this a new attempt.
    let key = idempotency_key(&headers)?
        .map(str::to_owned)
        .unwrap_or_else(|| (app.ids)().to_string());

    let store = &app.store;
    let runaways_of_person = store.runaways(world.name(), person.account).await?;
    let record = runaways_of_person
        .into_iter()
        .find(|record| record.id == id);

    // A missing runaway is not an error yet, because a repeated request may name a companion who has since come back.
    let attempt = Attempt {
        shown_price: query.price,
        ..roll_attempt(&app, &world, &person, id, record.as_ref(), key)
    };
    match store.attempt(&attempt).await? {
        AttemptOutcome::Made(outcome) if outcome.companion != id => Err(Problem::refused(
            "idempotency_key_reused",
            "the idempotency key was used for another attempt: use a new one",
        )),
        AttemptOutcome::Made(outcome) => Ok(Json(Recovered::of(outcome))),
        AttemptOutcome::Unknown => Err(unknown_creature(id)),
        AttemptOutcome::Stale => Err(Problem::conflict(
            "changed_meanwhile",
            "another attempt was made at the same moment: check its outcome",
        )),
        AttemptOutcome::OtherPrice => {
            let price = attempt.price;
            let detail = format!("it costs {price} coins by now, so nothing was paid");
            Err(Problem::conflict("price_changed", detail).with("price", price))
        }
        AttemptOutcome::TooFewCoins(coins) => {
            let detail = format!("it costs {} coins, and you have {coins}", attempt.price);
            Err(Problem::refused("not_enough_coins", detail)
                .with("price", attempt.price)
                .with("coins", coins))
        }
    }
}

/// Rolls the dice for an attempt to win a runaway back. Without a `record` it uses placeholders, and the store either
/// finds the earlier attempt with this key or reports the companion as unknown.
fn roll_attempt(
    app: &AppState,
    world: &CompanionWorld,
    person: &Person,
    id: Uuid,
    record: Option<&RunawayRecord>,
    key: String,
) -> Attempt {
    let rule = world.rules.runaway.clone().unwrap_or_default();
    let difficulty = record.map(|record| record.difficulty).unwrap_or_default();
    // A fresh id is the source of randomness, so every attempt has dice of its own.
    let (high_bits, low_bits) = (app.ids)().as_u64_pair();
    let mut roll = Dice::new(high_bits, Uuid::from_u64_pair(low_bits, high_bits)).roll("recover");
    let name = record.map_or("Nobody", |record| record.name.as_str());
    let outcome = rule.call(name, difficulty, &mut roll);

    Attempt {
        owner: person.account,
        world: world.name().clone(),
        companion: id,
        attempts: record.map_or(0, |record| record.attempts),
        price: outcome.price,
        shown_price: None,
        succeeds: outcome.succeeds,
        difficulty: outcome.difficulty,
        key,
        text: outcome.text,
        at: app.clock.now(),
    }
}

/// How your companions feel
///
/// Now, and after each conversation of the last seven days; and which of them are friends.
#[operation(get, path = "/api/chatroom/moods", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(WorldQuery),
    responses((status = 200, body = Moods, description = "All of them."), CompanionErrors))]
pub(crate) async fn moods(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<Moods>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    moods_of(&app, &world, person.account).await.map(Json)
}

/// Somebody's companions, as they are now.
pub(super) async fn moods_of(
    app: &AppState,
    world: &CompanionWorld,
    owner: AccountId,
) -> Result<Moods, Problem> {
    let store = &app.store;
    let household = store
        .household(world.name(), owner)
        .await?
        .unwrap_or_else(|| Household {
            owner,
            seen_at: None,
            companions: Vec::new(),
            ties: Vec::new(),
            past_conversations: Vec::new(),
        });
    let since = app.clock.now() - TimeDelta::days(TREND_DAYS);
    let points = store.mood_points(world.name(), owner, since).await?;
    let account = store.account(owner).await?;
    let coins = account.map_or(0, |account| account.coins);
    Ok(Moods::of(household, &world.rules, &points, coins))
}

/// Send a companion to meditate
///
/// It takes no part in conversations for some hours, and its mood recovers. One that is still meditating stays as it
/// is.
#[operation(post, path = "/api/chatroom/meditate/{creatureId}", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(
        ("creatureId" = Uuid, Path, description = "The companion's id.",
        example = "f0a1b2c3-0000-4000-8000-000000000009"),
        WorldQuery,
    ),
    responses(
        (status = 200, body = Creature),
        (status = 400, description = "`invalid_path`"),
        (status = 404, description = "`unknown_creature`"),
        (status = 422, description = "`no_meditation` (the world has no meditation)"),
        CompanionErrors,
    ))]
pub(crate) async fn meditate(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<Uuid>,
    Query(query): Query<WorldQuery>,
) -> Result<Json<Creature>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let Some(rule) = &world.rules.meditation else {
        let detail = format!("nobody meditates in world '{}'", world.name());
        return Err(Problem::refused("no_meditation", detail));
    };
    let now = app.clock.now();
    let until = now + TimeDelta::hours(i64::from(rule.hours));
    let changed = app
        .store
        .meditate(world.name(), person.account, id, Some(until), now)
        .await?
        .ok_or_else(|| unknown_creature(id))?;
    Ok(Json(Creature::of(&changed, Vec::new())))
}

/// Your notifications
///
/// Runaways, who is back, and what was found; newest first. They are of all worlds, whichever is named.
#[operation(get, path = "/api/notifications", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    params(PageQuery),
    responses((status = 200, body = List<Notification>, description = "One page of the list.")))]
pub(crate) async fn notifications(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<PageQuery>,
) -> Result<Json<List<Notification>>, Problem> {
    let limit = page_limit(query.limit)?;
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let page = app.store.notices(person.account, after, limit).await?;
    Ok(Json(List::mapped(page, Notification::of)))
}

/// A run to begin.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({ "percent": 5.0 }))]
pub(crate) struct Generate {
    /// Slug of the world. Defaults to the first world with companions.
    world: Option<String>,
    /// Maximum number of people, taken in the order of their ids.
    #[schema(minimum = 1)]
    users: Option<u64>,
    /// The percentage of people that it reaches: always the same ones.
    #[schema(minimum = 0, maximum = 100)]
    percent: Option<f64>,
}

/// Let everybody's companions talk now
///
/// Begins a run, which the jobs role carries out. If a run for as many people is still in progress, no new one begins,
/// and that one is returned. For administrators.
#[operation(post, path = "/api/chatroom/generate", tag = "chatroom", security(("bearer" = []), ("cookie" = [])),
    request_body(content = Generate, description = "May be empty."),
    responses(
        (status = 202, body = Generated, description = "The run."),
        (status = 422, description = "`invalid_share`"),
        WorldErrors, CompanionErrors,
    ))]
pub(crate) async fn generate(
    _: Admin,
    State(app): State<AppState>,
    JsonBody(body): JsonBody<Generate>,
) -> Result<(StatusCode, Json<Generated>), Problem> {
    let world = CompanionWorld::of(&app, body.world.as_deref())?;
    let percent = body.percent.unwrap_or(100.0);
    if !(0.0..=100.0).contains(&percent) || body.users == Some(0) {
        let detail = "'percent' must be 0 to 100, and 'users' at least 1";
        return Err(Problem::refused("invalid_share", detail));
    }

    let run = NewCompanionRun {
        percent,
        accounts_max: body.users,
        unless_running: true,
        ..world.new_run(&app, app.clock.now())
    };

    let run = app.store.begin_run(&run).await?;
    let begun = Generated {
        run: run.id,
        world: run.world.to_string(),
        accounts: run.planned,
        percent: run.percent,
    };
    Ok((StatusCode::ACCEPTED, Json(begun)))
}
