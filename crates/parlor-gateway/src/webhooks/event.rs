//! Webhook payloads. They are built at send time, so anything a person has deleted by then is never sent.

use super::feelings::new_mood;
use crate::ws::action::ActionShape;
use parlor_engine::mood::TREATED_LINES_MAX;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{Slug, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::webhooks::{WebhookDelivery, WebhookKind};
use parlor_services::worlds::Worlds;
use parlor_talks::{LinePage, TalkRef, Talks};
use parlor_world::Character;
use serde_json::{Value, json};
use std::sync::Arc;

/// The body of a delivery; `None` if there is nothing to send.
pub(super) async fn payload_for(
    talks: &Talks,
    delivery: &WebhookDelivery,
) -> PortResult<Option<Value>> {
    let worlds = &talks.worlds;
    let talk = NotifiedTalk::of(talks, delivery).await?;
    // The event's name and its own data. Only deletions are reported for a talk that is gone.
    let (event, data) = match (delivery.kind, &talk) {
        (WebhookKind::Deletion, _) => ("deleted", Some(json!({ "lines": delivery.order }))),
        (WebhookKind::LineDeleted, _) => {
            let mut data = json!({ "id": delivery.line, "order": delivery.order });
            if let Some(talk) = &talk {
                talk.add_withdrawals(talks, delivery, &mut data).await?;
            }
            ("line_deleted", Some(data))
        }
        (_, None) => return Ok(None),
        (WebhookKind::Line, Some(talk)) => ("line", talk.line_data(talks, delivery).await?),
        (WebhookKind::LineChanged, Some(talk)) => {
            ("line_changed", talk.line_data(talks, delivery).await?)
        }
        (WebhookKind::Mood, Some(talk)) => {
            let lines = talk
                .latest_lines(talks, delivery, TREATED_LINES_MAX)
                .await?;
            let mood = talk
                .character(worlds)
                .and_then(|character| new_mood(&lines, &character.name));
            ("mood", mood)
        }
        (WebhookKind::Ending, Some(_)) => ("ended", Some(json!({ "lines": delivery.order }))),
    };

    let kind = if delivery.in_room { "room" } else { "session" };
    let Some(mut data) = data else {
        return Ok(None);
    };

    // Add the fields that all events have.
    data[format!("{kind}_id")] = json!(delivery.talk);
    let world = talk
        .as_ref()
        .map(NotifiedTalk::world)
        .or(delivery.world.as_ref());
    data["world"] = json!(world);
    if !delivery.in_room
        && let Some(chat) = talk
    {
        chat.add_participants(worlds, &mut data);
    }
    Ok(Some(
        json!({ "type": format!("{kind}.{event}"), "timestamp": delivery.at, "data": data }),
    ))
}

/// The talk of a delivery, wherever it is stored now. A chat may have become a room while its deliveries waited.
struct NotifiedTalk(Talk);

impl NotifiedTalk {
    async fn of(talks: &Talks, delivery: &WebhookDelivery) -> PortResult<Option<Self>> {
        let talk = TalkRef {
            id: delivery.talk,
            kind: delivery.in_room.then_some(TalkKind::Room),
        };
        Ok(talks.load(talk).await?.map(Self))
    }

    fn world(&self) -> &Slug {
        &self.0.world
    }

    fn character(&self, worlds: &Worlds) -> Option<Arc<Character>> {
        let world = worlds.get(self.world())?;
        world.character(self.0.first_character()?).cloned()
    }

    /// Adds the person and the character of a chat.
    fn add_participants(&self, worlds: &Worlds, data: &mut Value) {
        let slug = self.0.first_character();
        let address = match &self.0.chat_details {
            Some(chat) => Some(chat.address.clone()),
            None => self
                .character(worlds)
                .map(|character| character.address().clone()),
        };
        data["account_id"] = json!(self.0.owner);
        data["character_id"] = json!(slug.map(|slug| character_id(self.world(), slug)));
        data["character_slug"] = json!(address.as_ref().or(slug));
    }

    /// The last `count_max` lines, ending with the delivery's line.
    async fn latest_lines(
        &self,
        talks: &Talks,
        delivery: &WebhookDelivery,
        count_max: usize,
    ) -> PortResult<Vec<TalkLine>> {
        let limit = delivery
            .order
            .min(u32::try_from(count_max).unwrap_or(u32::MAX));
        let page = LinePage {
            after: Some(delivery.order - limit),
            before: Some(delivery.order + 1),
            limit,
        };
        talks.all_lines(&self.0, page).await
    }

    /// The delivery's line as it is now. Gossip is left out: it is said outside the talk, where no person hears it.
    async fn line_data(
        &self,
        talks: &Talks,
        delivery: &WebhookDelivery,
    ) -> PortResult<Option<Value>> {
        let line = self.latest_lines(talks, delivery, 1).await?.pop();
        let Some(line) = line.filter(|line| !line.changes.deleted && line.passes_on.is_none())
        else {
            return Ok(None);
        };

        let mut data = json!({
            "id": line.id, "order": line.order, "role": line.role, "content": line.text, "fallback": line.fallback,
        });
        add_plot(&line, delivery, &mut data);
        self.add_values(talks, &line, &mut data).await?;
        if delivery.kind == WebhookKind::LineChanged {
            data["revision"] = json!(line.changes.revision);
        }
        if delivery.in_room {
            add_witnesses(&self.0, &line, &mut data);
        }
        Ok(Some(data))
    }

    /// Adds the actions whose changes were undone when the delivery's line was deleted.
    async fn add_withdrawals(
        &self,
        talks: &Talks,
        delivery: &WebhookDelivery,
        data: &mut Value,
    ) -> PortResult<()> {
        let line = self.latest_lines(talks, delivery, 1).await?.pop();
        if let Some(line) = line.filter(|line| line.order == delivery.order) {
            add_plot(&line, delivery, data);
            self.add_values(talks, &line, data).await?;
        }
        Ok(())
    }

    /// Adds to a character's line the values of the person whom it answered, as they are now.
    async fn add_values(&self, talks: &Talks, line: &TalkLine, data: &mut Value) -> PortResult<()> {
        if !line.is_by_character() {
            return Ok(());
        }
        let Some(player) = line.account else {
            return Ok(());
        };
        let values = talks.values(self.world(), player).await?;
        if !values.is_empty() {
            data["player_id"] = json!(player);
            data["values"] = json!(values);
        }
        Ok(())
    }
}

/// Adds a line's facts and actions. The event for a new line has the actions that it was said with, and the event for
/// a change has those that were added later.
fn add_plot(line: &TalkLine, delivery: &WebhookDelivery, data: &mut Value) {
    let is_change = delivery.kind != WebhookKind::Line;
    let (mut standing, withdrawn): (Vec<_>, Vec<_>) = line
        .changes
        .plot
        .actions()
        .filter(|action| action.talk == delivery.talk)
        .partition(|action| action.withdrawn_in.is_none());
    // The actions that a line was said with have revision 0.
    standing.retain(|action| (action.revision > 0) == is_change);

    if !standing.is_empty() {
        data["actions"] = json!(Vec::from_iter(standing.into_iter().map(ActionShape::of)));
    }
    if is_change && !withdrawn.is_empty() {
        data["withdrawn"] = json!(Vec::from_iter(withdrawn.iter().map(|action| action.id)));
    }
    let told = line.changes.plot.told_ids();
    if !told.is_empty() {
        data["told"] = json!(told);
    }
    if line.is_narration() && !line.changes.deleted {
        data["narration"] = json!(true);
    }
}

/// Adds who said a line of a room and which people heard it, so that a receiver can keep it from the others.
fn add_witnesses(room: &Talk, line: &TalkLine, data: &mut Value) {
    let speaker = room.member(line.seat);
    let character = speaker.and_then(|member| member.character.as_ref());
    let members = line.audience.iter().filter_map(|seat| room.member(*seat));
    // A branch also names people who were never in it.
    let people = members
        .filter(|member| member.has_seat() || member.had_seat)
        .filter_map(|member| member.account);

    data["seat"] = json!(line.seat);
    data["from"] = json!(room.name_of(line.seat));
    data["account_id"] = json!(speaker.and_then(|member| member.account));
    data["character_id"] =
        json!(character.map(|character| character_id(&room.world, &character.slug)));
    data["whisper"] = json!(line.whisper);
    data["heard_by"] = json!(Vec::from_iter(people));
}
