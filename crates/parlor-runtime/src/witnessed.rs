//! Reads what a character has witnessed of its world's own life, for its prompts among characters and with people.

use foldhash::HashMap;
use parlor_engine::travel::has_watched;
use parlor_model::{
    AccountId, ConversationId, ConversationKind, Message, MessageKind, Mood, Move, Name, Slug,
};
use parlor_ports::PortResult;
use parlor_ports::companions::ConversationRecord;
use parlor_ports::store::Store;
use parlor_ports::travel::PastRequest;
use parlor_world::prompt::{ExperienceKind, PromptExperience};
use parlor_world::{Character, World};
use std::collections::BTreeSet;
use uuid::Uuid;

/// How far gossip is followed back to where it began.
const GOSSIP_DEPTH_MAX: usize = 8;
/// How many of a traveller's own moves are read, and how many scenes of each place that they have been at.
const MOVES_READ: u32 = 12;
/// How many of the latest conversations among a person's companions are read. With two a day, that is a fortnight.
const COMPANION_CONVERSATIONS_READ: u32 = 28;

/// The kind and the parent of each conversation that is known so far.
type Ancestry = HashMap<ConversationId, (ConversationKind, Option<ConversationId>)>;

/// Those of the character's latest `limit` lines that it may draw on in the conversation `current`, or in a talk with people,
/// newest first. A mystery's suspects bring none from other conversations, because that would pass the case around.
pub async fn lines(
    store: &dyn Store,
    world: &World,
    character: &Character,
    current: Option<ConversationId>,
    limit: u32,
) -> PortResult<Vec<Message>> {
    let witnessed = store.witnessed(&world.name, &character.name, limit).await?;
    let mut ancestry: Ancestry = witnessed
        .iter()
        .map(|line| {
            (
                line.conversation_id,
                (line.conversation_kind, line.parent_id),
            )
        })
        .collect();

    let mut lines = Vec::new();
    for line in witnessed {
        if line.kind != MessageKind::Line || !world.may_recall(character, &line, current) {
            continue;
        }
        let is_current = Some(line.conversation_id) == current;
        let is_mystery = world.plot.mystery.is_some();
        let may_draw_on = is_current
            || (!is_mystery
                && began_among_characters(store, &mut ancestry, line.conversation_id).await?);
        if may_draw_on {
            lines.push(line);
        }
    }
    Ok(lines)
}

/// Whether the conversation at the root of `id` is a duet of characters. It is not for gossip that goes back to a
/// person's line, which other people must not hear of in this way.
async fn began_among_characters(
    store: &dyn Store,
    ancestry: &mut Ancestry,
    mut id: ConversationId,
) -> PortResult<bool> {
    for _ in 0..=GOSSIP_DEPTH_MAX {
        let (kind, parent) = match ancestry.get(&id) {
            Some(known) => *known,
            None => {
                // A conversation that is gone counts as gossip of unknown origin.
                let found = store
                    .conversation(id)
                    .await?
                    .map_or((ConversationKind::Side, None), |conversation| {
                        (conversation.kind, conversation.parent_id)
                    });
                ancestry.insert(id, found);
                found
            }
        };
        match parent {
            Some(parent) => id = parent,
            None => return Ok(kind == ConversationKind::Duet),
        }
    }
    Ok(false)
}

/// What one of a person's companions has been through.
pub struct CompanionLife {
    /// `None` once it has run away.
    pub mood: Option<Mood>,
    /// The lines of its latest conversations, newest first.
    pub experiences: Vec<PromptExperience>,
}

/// The life of the companion of `owner` who speaks as `character`. A talk that names only the kind of character, as a
/// chat does, is with the first companion of that kind. Another person's companion has no life here.
pub async fn companion_life(
    store: &dyn Store,
    world: &World,
    owner: AccountId,
    character: &Character,
    companion: Option<Uuid>,
) -> PortResult<Option<CompanionLife>> {
    let Some(household) = store.household(&world.name, owner).await? else {
        return Ok(None);
    };
    let at_home = household
        .companions
        .iter()
        .find(|candidate| match companion {
            Some(id) => candidate.id == id,
            None => candidate.character == character.slug,
        });
    let Some(id) = companion.or(at_home.map(|candidate| candidate.id)) else {
        return Ok(None);
    };

    let records = store
        .owned_conversations(&world.name, owner, None, COMPANION_CONVERSATIONS_READ)
        .await?;
    Ok(Some(CompanionLife {
        mood: at_home.map(|candidate| candidate.mood),
        experiences: records
            .items
            .iter()
            .flat_map(|record| companion_experiences(record, id, &character.name))
            .collect(),
    }))
}

/// The outcome and the lines of a conversation, newest first, if the companion `id` took part. It is now called `name`.
fn companion_experiences(
    record: &ConversationRecord,
    id: Uuid,
    name: &Name,
) -> Vec<PromptExperience> {
    let (own_entries, others): (Vec<_>, Vec<_>) = record
        .participants
        .iter()
        .partition(|participant| participant.companion == id);
    let Some(own_entry) = own_entries.first() else {
        return Vec::new();
    };

    let others: Vec<Name> = others
        .iter()
        .map(|other| other.name.as_str().into())
        .collect();
    let experience = |kind, text, at| PromptExperience {
        occasion: record.conversation.id.0,
        others: others.clone(),
        kind,
        text,
        at,
    };

    let outcome = record
        .messages
        .last()
        .map(|last| experience(ExperienceKind::Outcome, outcome_of(record), last.created_at));
    let lines = record.messages.iter().rev().map(|line| {
        // The companion may have had another name at the time.
        let from = if line.from == own_entry.name.as_str() {
            name.clone()
        } else {
            line.from.clone()
        };
        experience(
            ExperienceKind::Exchanged { from },
            line.text.clone(),
            line.created_at,
        )
    });
    outcome.into_iter().chain(lines).collect()
}

/// What the owner's screen says of a conversation, as its participants are told it.
fn outcome_of(record: &ConversationRecord) -> String {
    let ending = if record.details.conflict {
        "You quarrelled, and fell out."
    } else {
        "You got on well."
    };
    match &record.conversation.topic {
        Some(topic) => format!("The topic was: {topic}. {ending}"),
        None => ending.to_owned(),
    }
}

/// The latest moves whose scenes a traveller, who is now at `place`, took part in or watched, oldest first.
pub async fn scenes(
    store: &dyn Store,
    world: &World,
    character: &Character,
    place: &Slug,
) -> PortResult<Vec<Move>> {
    let request = PastRequest {
        world: world.name.clone(),
        place: place.clone(),
        people: vec![character.slug.clone()],
        limit: MOVES_READ,
    };
    let recent_moves = moves(store, &request).await?;

    // Whoever has never left has seen all that happened at their place.
    let has_stayed = !recent_moves
        .iter()
        .any(|made| has_taken_part(character, made));
    Ok(recent_moves
        .iter()
        .filter(|made| character.since.is_none_or(|since| since <= made.sent_at))
        .filter(|made| {
            has_stayed
                || has_taken_part(character, made)
                || has_watched(&character.slug, made, &recent_moves, MOVES_READ)
        })
        .cloned()
        .collect())
}

fn has_taken_part(character: &Character, made: &Move) -> bool {
    made.characters.iter().any(|who| who.slug == character.slug)
}

/// The latest moves from a place, and those whose scenes the people there took part in or watched, oldest first.
pub async fn moves(store: &dyn Store, past: &PastRequest) -> PortResult<Vec<Move>> {
    // These are the moves from the place, and the people's own moves.
    let direct_moves = store.recent_moves(past).await?;
    let visited: BTreeSet<_> = direct_moves
        .iter()
        .filter_map(|made| Some(&made.from.as_ref()?.slug))
        .filter(|place| **place != past.place)
        .collect();

    let mut moves = direct_moves.clone();
    for place in visited {
        let visited_place = PastRequest {
            place: place.clone(),
            people: Vec::new(),
            ..past.clone()
        };
        let mut scenes = store.recent_moves(&visited_place).await?;
        scenes.retain(|scene| {
            direct_moves.iter().all(|known| known.id != scene.id)
                && past
                    .people
                    .iter()
                    .any(|who| has_watched(who, scene, &direct_moves, past.limit))
        });
        moves.extend(scenes);
    }
    moves.sort_by_key(|made| made.sent_at);
    Ok(moves)
}
