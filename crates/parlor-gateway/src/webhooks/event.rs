//! Webhook payloads. They are built at send time, so anything a person has deleted by then is never sent.

use parlor_engine::mood::{self, TREATED_LINES_MAX};
use parlor_engine::treatment::Treatment;
use parlor_model::session::character_id;
use parlor_model::{SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_ports::webhooks::{WebhookDelivery, WebhookKind};
use parlor_ports::worlds::Worlds;
use serde_json::{Value, json};

/// Labels for the range -1 to 1, in the same steps that a language model is given.
const MOODS: [&str; 5] = ["furious", "annoyed", "even", "good", "delighted"];
const BONDS: [&str; 5] = ["grudge", "tense", "even", "fond", "dear"];

/// The body of a delivery; `None` if there is nothing to send.
pub(super) async fn of(
    store: &dyn Store,
    worlds: &Worlds,
    delivery: &WebhookDelivery,
) -> PortResult<Option<Value>> {
    let Some(session) = store.session(delivery.session).await? else {
        return Ok(None);
    };
    let (kind, data) = match delivery.kind {
        WebhookKind::Line => ("session.line", line(&latest(store, delivery, 1).await?)),
        WebhookKind::Mood => {
            let world = worlds.get(&session.world);
            let me = world.and_then(|world| world.character(&session.character).cloned());
            let lines = latest(store, delivery, TREATED_LINES_MAX).await?;
            ("session.mood", me.and_then(|me| new_mood(&lines, &me.name)))
        }
        WebhookKind::Ending => ("session.ended", Some(json!({ "lines": delivery.order }))),
    };
    Ok(data.map(|mut data| {
        data["session_id"] = json!(session.id);
        data["world"] = json!(session.world);
        data["character_id"] = json!(character_id(&session.world, &session.character));
        data["character_slug"] = json!(session.address);
        data["account_id"] = json!(session.owner);
        json!({ "type": kind, "timestamp": delivery.at, "data": data })
    }))
}

/// The last `most` lines, ending with the delivery's line.
async fn latest(
    store: &dyn Store,
    delivery: &WebhookDelivery,
    most: usize,
) -> PortResult<Vec<SessionLine>> {
    let count = delivery.order.min(u32::try_from(most).unwrap_or(u32::MAX));
    let after = delivery.order - count;
    store.session_lines(delivery.session, after, count).await
}

fn line(lines: &[SessionLine]) -> Option<Value> {
    let line = lines.last().filter(|line| !line.changes.deleted)?;
    Some(
        json!({ "id": line.id, "order": line.order, "role": line.role, "content": line.text, "fallback": line.fallback }),
    )
}

/// The character's mood after the last of these lines, if that line changed it.
fn new_mood(lines: &[SessionLine], name: &str) -> Option<Value> {
    let theirs = lines.iter().filter(|line| line.role == SpeakerRole::User);
    let treatments: Vec<_> = theirs.map(|line| Treatment::of(&line.text, name)).collect();
    let after = |treatments: &[Option<Treatment>]| {
        let mood = mood::treated(treatments.iter().copied());
        let bond = mood::bond_treated(treatments.iter().copied());
        (MOODS[step(mood)], BONDS[step(bond)])
    };
    let (mood, bond) = after(&treatments);
    let is_new = after(treatments.split_last()?.1) != (mood, bond);
    let order = lines.last().map(|line| line.order);
    is_new.then(|| json!({ "order": order, "mood": mood, "bond": bond }))
}

fn step(feeling: Option<f64>) -> usize {
    let feeling = feeling.unwrap_or_default();
    let reached = [
        feeling > -0.6,
        feeling > -0.25,
        feeling >= 0.25,
        feeling >= 0.6,
    ];
    reached.into_iter().filter(|is| *is).count()
}
