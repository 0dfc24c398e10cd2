//! The data for a character's page, for every kind of character. None of it comes from people's own talks.

use crate::access::Viewer;
use crate::described::ToSchema;
use crate::extract::Path;
use crate::json::Character;
use crate::problem::{Problem, unknown_character};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_engine::mood;
use parlor_macros::operation;
use parlor_model::{Message, MessageKind, Move, NameAndSlug};
use parlor_ports::page::Cursor;
use parlor_ports::travel::RunFilter;
use parlor_world::World;
use serde::Serialize;
use uuid::Uuid;

/// How many of the latest lines and moves a profile is built from.
const LINES_READ: u32 = 200;
const MOVES_READ: u32 = 100;
const LIKED_MAX: usize = 12;
const BEST_LINES_MAX: usize = 5;
/// The ideal length of a quoted line, in characters.
const QUOTE_CHARS: f64 = 90.0;
/// The warmth between characters that the world file declares friends, until there are lines between them.
const FRIEND_WARMTH: f64 = 0.6;

/// A character, and what the world has seen of them.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CharacterProfile {
    character: Character,
    /// The id to use with `/me/sessions`; null in a world without chats.
    #[schema(required = true)]
    id: Option<Uuid>,
    /// -1 (furious) to 1 (delighted); null when nothing is known.
    #[schema(required = true, minimum = -1.0, maximum = 1.0)]
    mood: Option<f64>,
    /// Their bonds with others, warmest first.
    likes: Vec<Liking>,
    /// Where they are, or are going; null if nobody travels.
    #[schema(required = true)]
    place: Option<ProfilePlace>,
    /// Where they have been, latest first.
    places: Vec<VisitedPlace>,
    /// Lines of theirs with feeling in them that can stand alone.
    best_lines: Vec<BestLine>,
}

/// A character's bond with another.
#[derive(Debug, Serialize, ToSchema)]
struct Liking {
    /// Null for a character who has left.
    #[schema(required = true)]
    slug: Option<String>,
    name: String,
    /// -1 (a grudge) to 1 (a friend).
    warmth: f64,
    /// The number of lines between them that this is based on.
    lines: u32,
}

/// A place.
#[derive(Debug, Serialize, ToSchema)]
struct ProfilePlace {
    slug: String,
    name: String,
}

/// A place that a character visited recently.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct VisitedPlace {
    slug: String,
    name: String,
    visits: u32,
    last_at: DateTime<Utc>,
    /// What happened when they last left it.
    #[schema(required = true)]
    scene: Option<String>,
}

/// A line to quote.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct BestLine {
    id: Uuid,
    conversation_id: Uuid,
    content: String,
    at: DateTime<Utc>,
}

/// A character's page
///
/// Open to everybody, for every character that they can see in the cast. Mood, likes, places and lines come from what
/// was said recently where the caller may listen; never from chats, rooms or somebody's companions.
#[operation(get, path = "/api/worlds/{world}/characters/{slug}/profile", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("slug" = String, Path, description = "Slug, id or name of the character.", example = "ross"),
    ),
    responses(
        (status = 200, body = CharacterProfile),
        (status = 404, description = "`unknown_world`, `unknown_character`"),
    ))]
pub(crate) async fn character_profile(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, slug)): Path<(String, String)>,
) -> Result<Json<CharacterProfile>, Problem> {
    let world = app.world(&world)?;
    let subject = viewer
        .find_named(&world, &slug)
        .filter(|subject| viewer.may_list(subject) || viewer.may_meet_cast(&world))
        .ok_or_else(|| unknown_character(&world, &slug))?;

    // What the character has said and where it has been are shown only to those who may listen to the world.
    let mut lines = Vec::new();
    let mut moves = Vec::new();
    if app.may_overhear(&viewer, &world)? {
        lines = app
            .store
            .witnessed(&world.name, &subject.name, LINES_READ)
            .await?;
        lines.retain(|line| world.may_remember(subject, line));
        moves = latest_moves(&app, &world, subject).await?;
    }

    let present = app
        .live_role_reports()
        .await?
        .into_iter()
        .any(|role| role.acts_for(&world.name, &subject.slug));
    let character = Character::seen_by(&viewer, &world, subject, present);

    // The character is where its latest move led, or else at home.
    let home = subject
        .place
        .as_ref()
        .and_then(|slug| world.place(slug))
        .filter(|_| viewer.may_enter(&world));
    let place = moves
        .last()
        .map(|last_move| last_move.to.clone())
        .or_else(|| home.map(|home| home.name_and_slug()));

    Ok(Json(CharacterProfile {
        id: character.id,
        character,
        mood: mood::mood(&subject.name, &lines),
        likes: likes(&viewer, &world, subject, &lines),
        place: place.map(|NameAndSlug { name, slug }| ProfilePlace {
            slug: slug.to_string(),
            name: name.to_string(),
        }),
        places: visited_places(&moves),
        best_lines: best_lines(subject, lines),
    }))
}

/// The character's last [`MOVES_READ`] moves in the latest run, oldest first.
async fn latest_moves(
    app: &AppState,
    world: &World,
    character: &parlor_world::Character,
) -> Result<Vec<Move>, Problem> {
    let store = &app.store;
    if !world.has_travel() {
        return Ok(Vec::new());
    }
    let whereabouts = store.where_is(&world.name, &character.slug).await?;
    let move_count = whereabouts.map_or(0, |whereabouts| whereabouts.moves);
    // A journey's cursor holds the number of a move in `minor`, so this skips all but the last moves.
    let after = Cursor {
        major: 0,
        minor: i64::try_from(move_count.saturating_sub(MOVES_READ.into())).unwrap_or(i64::MAX),
    };
    let runs = RunFilter::Latest;
    let journey = store
        .journey(&world.name, &character.slug, runs, Some(after), MOVES_READ)
        .await?;
    Ok(journey.items)
}

/// The character's bonds from these lines, and its friends from the world's file, the warmest first.
fn likes(
    viewer: &Viewer,
    world: &World,
    character: &parlor_world::Character,
    lines: &[Message],
) -> Vec<Liking> {
    let liking = |name: String, warmth, lines| Liking {
        slug: viewer
            .find_named(world, &name)
            .map(|other| other.address().to_string()),
        name,
        warmth,
        lines,
    };

    let mut likes: Vec<_> = mood::bonds(&character.name, lines)
        .into_iter()
        .map(|bond| liking(bond.with, bond.affinity, bond.lines))
        .collect();
    // Friends from the world's file are listed even if no lines have passed between them.
    for friend in character
        .friends
        .iter()
        .filter_map(|slug| world.character(slug))
    {
        if viewer.may_meet_cast(world)
            && likes
                .iter()
                .all(|listed| friend.name != listed.name.as_str())
        {
            likes.push(liking(friend.name.to_string(), FRIEND_WARMTH, 0));
        }
    }

    likes.truncate(LIKED_MAX);
    likes.sort_by(|one, other| other.warmth.total_cmp(&one.warmth));
    likes
}

/// The places that these moves led to, the most recently visited first.
fn visited_places(moves: &[Move]) -> Vec<VisitedPlace> {
    let mut places: Vec<VisitedPlace> = Vec::new();
    for arrival in moves.iter().rev() {
        let slug = arrival.to.slug.as_str();
        if let Some(place) = places.iter_mut().find(|place| place.slug == slug) {
            place.visits += 1;
            continue;
        }
        let scene = moves
            .iter()
            .rfind(|departure| departure.from.as_ref() == Some(&arrival.to))
            .map(|departure| &departure.incident.text);
        places.push(VisitedPlace {
            slug: slug.to_owned(),
            name: arrival.to.name.to_string(),
            visits: 1,
            last_at: arrival.sent_at,
            scene: scene.filter(|text| !text.is_empty()).cloned(),
        });
    }
    places
}

fn best_lines(character: &parlor_world::Character, mut lines: Vec<Message>) -> Vec<BestLine> {
    lines.retain(|line| {
        line.from == character.name && line.kind != MessageKind::Scene && !line.fallback
    });
    lines.sort_by(|one, other| quotability(other).total_cmp(&quotability(one)));

    let mut best: Vec<BestLine> = Vec::new();
    for line in lines {
        if best.len() < BEST_LINES_MAX && best.iter().all(|chosen| chosen.content != line.text) {
            best.push(BestLine {
                id: line.id.0,
                conversation_id: line.conversation_id.0,
                content: line.text,
                at: line.created_at,
            });
        }
    }
    best
}

/// Scores a line higher the stronger its feeling is, and the closer its length is to [`QUOTE_CHARS`].
fn quotability(line: &Message) -> f64 {
    let chars = f64::from(u32::try_from(line.text.chars().count()).unwrap_or(u32::MAX));
    line.sentiment.abs() - (chars - QUOTE_CHARS).abs() / (2.0 * QUOTE_CHARS)
}
