//! Builds a new room, with the lines that it begins with.

use super::{RoomHost, impossible, room_full_error, rules};
use crate::talk::guests;
use crate::talk::imported::ImportedLine;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::session::title_of;
use parlor_model::talks::talk::{
    MemberStanding, NARRATOR_SEAT, Privacy, SeatNumber, Talk, TalkLine, TalkState,
};
use parlor_model::talks::transcript::TranscriptSpeaker;
use parlor_model::{ConversationId, LineChanges, MessageId, SpeakerRole, TalkKind};
use parlor_services::rooms::{JoinedTalk, NewRoom};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;

impl RoomHost {
    /// Checks that this person may have the room, and seats everybody. Returns the room, which is not stored yet, and
    /// the seat of each of [`NewRoom::characters`].
    pub(super) async fn new_room(
        &self,
        owner: &Visitor,
        id: ConversationId,
        request: &NewRoom,
    ) -> Result<(Talk, Vec<SeatNumber>), TalkError> {
        let runtime = self.runtime(&request.world)?;
        let rules = rules(&runtime)?;
        self.check_room_limit(owner.account).await?;
        if owner.is_guest() {
            // Making a room costs a guest no line.
            let spending = None;
            guests::admit(&self.parts, owner.account, &request.world, spending).await?;
        }

        let now = self.parts.clock().now();
        let mut setup = request.setup.clone();
        // In a room, personas belong to a member, so they move from the options to the owner's seat below.
        let persona = setup.options.persona.take();
        let earlier_personas = std::mem::take(&mut setup.options.earlier_personas);
        let mut room = Talk {
            id,
            kind: TalkKind::Room,
            chat_details: None,
            world: request.world.clone(),
            owner: owner.account,
            revision: 1,
            created_at: now,
            updated_at: now,
            state: TalkState {
                options: setup.options,
                ..TalkState::default()
            },
            members: Vec::new(),
        };

        // Seat the characters. Unless a title was chosen, their names make one.
        let mut seats = Vec::new();
        for (character, name) in &request.characters {
            let seat = rules.seat_character(&mut room, character.clone(), name);
            seats.push(seat.map_err(room_full_error)?);
        }
        RoomRules::follow_cast(&mut room, runtime.engine.world());
        let names: Vec<_> = room
            .members
            .iter()
            .map(|member| member.name.as_str())
            .collect();
        room.state.title = setup.title.unwrap_or_else(|| title_of(&names.join(", ")));

        // Seat the owner, under the name of their persona if they play one.
        let name = persona.as_ref().map(|persona| persona.name.as_str());
        let seat = rules
            .seat_person(&mut room, owner.account, name.or(owner.name.as_deref()))
            .map_err(room_full_error)?;
        room.choose_persona(seat, persona.map(|persona| persona.id));
        if let Some(member) = room.member_mut(seat) {
            member.earlier_personas = earlier_personas;
        }
        Ok((room, seats))
    }
}

/// Fills a new room from the conversation or the place that its owner is joining. Returns the room's first lines.
pub(super) fn fill_from_joined_talk(
    room: &mut Talk,
    seats: &[SeatNumber],
    talk: JoinedTalk,
) -> Vec<TalkLine> {
    // Only the members so far hear the first lines. The person's other companions are added outside the room.
    let audience: Vec<_> = room.members.iter().map(|member| member.seat).collect();
    for (companion, name) in talk.companions {
        RoomRules::add_character(room, companion, &name, MemberStanding::Outside);
    }
    room.state.joined_in = true;
    room.state.place = talk.place;
    room.state.topic = talk.topic;

    let mut lines = Vec::new();
    if let Some((text, at)) = talk.scene {
        room.state.lines += 1;
        lines.push(TalkLine {
            order: room.state.lines,
            audience: audience.clone(),
            ..TalkLine::narration(MessageId::derive(room.id.0, "scene"), text, at)
        });
    }

    // `speaker` is an index into the room's characters, and so into `seats`.
    for (speaker, text, at) in talk.lines {
        let Some(seat) = seats.get(speaker) else {
            continue;
        };
        room.state.lines += 1;
        room.state.spoke.insert(*seat, room.state.lines);
        lines.push(TalkLine {
            id: MessageId::derive(room.id.0, &room.state.lines.to_string()),
            order: room.state.lines,
            seat: *seat,
            role: SpeakerRole::Ai,
            text,
            to: Vec::new(),
            audience: audience.clone(),
            whisper: false,
            fallback: false,
            passes_on: None,
            drawn_from: Privacy::Open,
            account: None,
            at,
            changes: LineChanges::default(),
            care: None,
        });
    }
    lines
}

/// Fills a new room from an imported group chat. Returns the room's lines.
pub(super) fn fill_from_import(
    room: &mut Talk,
    seats: &[SeatNumber],
    imported: Vec<ImportedLine>,
) -> Result<Vec<TalkLine>, TalkError> {
    let person = room.seat_of(room.owner).ok_or(TalkError::UnknownRoom)?;

    let mut lines = Vec::with_capacity(imported.len());
    for ImportedLine {
        by, audience, line, ..
    } in imported
    {
        // The line is heard by the characters in its audience, by its speaker, and always by the person.
        let mut hearers: Vec<_> = (0..seats.len())
            .filter(|index| audience.includes(*index) || by == TranscriptSpeaker::Character(*index))
            .map(|index| seats[index])
            .collect();
        let (seat, to) = match by {
            TranscriptSpeaker::Person if audience.is_whisper => (person, hearers.clone()),
            TranscriptSpeaker::Person => (person, Vec::new()),
            TranscriptSpeaker::Narrator | TranscriptSpeaker::Other => (NARRATOR_SEAT, Vec::new()),
            TranscriptSpeaker::Character(index) => {
                let seat = *seats
                    .get(index)
                    .ok_or_else(|| impossible("a speaker has no seat"))?;
                room.state.spoke.insert(seat, line.order);
                room.state.partners.insert(person, seat);
                (seat, vec![person])
            }
        };
        hearers.push(person);
        hearers.sort_unstable();
        hearers.dedup();

        // Update the room's state as if the line had just been said.
        room.state.lines = line.order;
        room.created_at = room.created_at.min(line.at);
        room.updated_at = room.updated_at.max(line.at);
        lines.push(TalkLine {
            seat,
            to,
            audience: hearers,
            whisper: audience.is_whisper,
            account: Some(room.owner),
            ..line
        });
    }

    if let Some(last) = lines.last().filter(|line| !line.changes.hidden) {
        RoomRules::resume_after(room, last);
    }
    Ok(lines)
}
