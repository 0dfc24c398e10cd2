//! What a stored talk adds to the prompt of a turn.

use super::heard::{AudibleLine, HeardTalk};
use parlor_engine::rooms::RoomRules;
use parlor_memory::turn::{TalkHistory, TurnContext, character_at};
use parlor_model::talks::care::CARE_LASTS;
use parlor_model::talks::story_date::StoryCalendar;
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_model::{Dice, Name, SpeakerRole};
use parlor_runtime::WorldRuntime;
use parlor_world::prompt::PromptPersona;
use parlor_world::{Character, Prompt, Purpose, World};

/// How many absent suspects a prompt introduces.
const ABSENT_CAST_MAX: usize = 20;

/// Presents a turn's history as a heard talk. The greeting comes before the first line, since people see it there and
/// answer it.
pub(super) fn heard_talk<'a>(
    context: &'a TurnContext<'_>,
    world: &World,
    greeting: Option<&'a (SeatNumber, String)>,
    history: &'a TalkHistory,
) -> HeardTalk<'a> {
    let greeting = greeting.map(|(seat, text)| AudibleLine {
        from: context.talk.name_of(*seat),
        text,
        is_own: *seat == context.turn.speaker,
        person: None,
        to: std::slice::from_ref(&context.turn.to),
        is_false_alarm: false,
        is_story: false,
        implicit_alarm: None,
    });

    let care_since = history.lines.last().map(|last| last.at - CARE_LASTS);
    let lines = history
        .lines
        .iter()
        .enumerate()
        .map(|(index, line)| AudibleLine {
            from: context.talk.name_at(line.seat, line.at),
            text: &line.text,
            is_own: line.seat == context.turn.speaker,
            person: (line.role == SpeakerRole::User).then_some(line.seat),
            to: &line.to,
            is_false_alarm: line.changes.false_alarm
                || Some(line.at) < care_since
                || line.is_found_harmless(&history.lines[index + 1..]),
            is_story: world.crisis_phrases.for_line(line).is_story(),
            implicit_alarm: line.implicit_alarm(),
        });

    HeardTalk {
        id: context.talk.id,
        character: &context.character,
        to: context.talk.name_of(context.turn.to),
        to_seat: context.turn.to,
        present: context
            .talk
            .names_of(&RoomRules::audience(context.talk, context.turn)),
        lines: greeting.into_iter().chain(lines).collect(),
        care: history.care.as_ref(),
    }
}

/// Adds what only a stored talk has.
pub(super) fn add_talk_details(
    context: &TurnContext<'_>,
    world: &World,
    prompt: &mut Prompt,
    lines: &[TalkLine],
) {
    let state = &context.talk.state;
    prompt.payer = context.account_at(context.turn.asker);
    prompt.player = context.player();
    prompt.topic = state.topic.clone();
    prompt.place = state.place.clone();
    prompt.note = state
        .place
        .as_ref()
        .map(|place| format!("The place: {place}."));
    if context.turn.task.is_unprompted() {
        prompt.purpose = Purpose::Open;
        prompt.treat_last_line_as_answered();
    }

    let chat = prompt.chat.get_or_insert_default();
    chat.task = context.turn.task.clone();
    chat.is_rewrite = context.turn.rewrites.is_some();
    chat.instruction.clone_from(&context.turn.instruction);
    chat.in_session = true;
    chat.is_whisper = context.turn.whisper;
    chat.is_story = world.is_story(context.talk);
    chat.reply_length = state.options.reply_length;
    chat.greeting = (!state.joined_in).then_some(state.options.greeting);
    if let Some((note, _)) = context.talk.note_for(&context.audience) {
        note.clone_into(&mut chat.authors_note);
    }
    mark_lines(context, prompt, lines);
}

/// Moves the line to answer, which is the last of `lines` and of the prompt, back to where it was said.
pub(super) fn restore_order(
    context: &TurnContext<'_>,
    prompt: &mut Prompt,
    lines: &mut [TalkLine],
) {
    let Some((answered, others)) = lines.split_last() else {
        return;
    };
    let position = others.partition_point(|line| line.order < answered.order);
    if position == others.len() {
        return;
    }

    let index = prompt.memory.len() - lines.len() + position;
    lines[position..].rotate_right(1);
    prompt.memory[index..].rotate_right(1);
    prompt.chat.get_or_insert_default().answered_index = Some(index);
    mark_lines(context, prompt, lines);
}

/// Adds the dates that a game has set, and those that were chosen for this talk.
pub(super) fn set_dates(
    context: &TurnContext<'_>,
    calendar: &mut StoryCalendar,
    world: &World,
    history: &TalkHistory,
) {
    // A card has a time of its own, which today's date would contradict. Everybody in a room shares it.
    let has_card = world
        .cast_in(context.talk)
        .iter()
        .any(|character| character.is_roleplay_card());
    calendar.begins_undated = has_card && !world.plot.is_date_chosen;
    calendar.changes.clone_from(&history.playthrough.dates);
    calendar.apply_talk_dates(&context.talk.state.options.dates);
}

/// Introduces the other characters who are present.
pub(super) fn company(
    context: &TurnContext<'_>,
    runtime: &WorldRuntime,
    dice: Dice,
) -> Vec<PromptPersona> {
    context
        .talk
        .present()
        .filter(|member| member.seat != context.turn.speaker)
        .filter_map(|member| character_at(runtime, context.talk, member))
        .map(|other| introduced(context, &other, dice))
        .collect()
}

/// The people of a mystery know each other, so a suspect is also told of those who are not present.
pub(super) fn absent_cast(
    context: &TurnContext<'_>,
    world: &World,
    dice: Dice,
) -> Vec<PromptPersona> {
    if world.plot.mystery.is_none() {
        return Vec::new();
    }

    let present: Vec<_> = context
        .talk
        .present()
        .filter_map(|member| member.character.as_ref())
        .map(|character| &character.slug)
        .collect();
    world
        .public_cast()
        .filter(|other| other.owner.is_none() && !present.contains(&&other.slug))
        .take(ABSENT_CAST_MAX)
        .map(|other| introduced(context, other, dice))
        .collect()
}

fn introduced(context: &TurnContext<'_>, other: &Character, dice: Dice) -> PromptPersona {
    let macros = other.macros(context.player().as_slice(), Some(context.talk.id.0), dice);
    PromptPersona {
        name: other.name.clone(),
        description: other.introduction(&macros),
    }
}

/// The one member whom a person chose for a line that they said aloud, if there were several and the line doesn't name them.
fn unnamed_addressee(context: &TurnContext<'_>, line: &TalkLine) -> Option<Name> {
    let [to] = line.to[..] else {
        return None;
    };
    let is_among_several =
        line.role == SpeakerRole::User && !line.whisper && line.audience.len() > 2;
    if !is_among_several || line.changes.has_inferred_addressee {
        return None;
    }

    let name = context.talk.name_at(to, line.at);
    let is_named = name.split(' ').any(|word| line.text.contains(word));
    if is_named {
        return None;
    }
    Some(name)
}

/// Records what the prompt needs to know about each of `lines`, with which it ends.
fn mark_lines(context: &TurnContext<'_>, prompt: &mut Prompt, lines: &[TalkLine]) {
    let greeting_count = prompt.memory.len() - lines.len();
    let chat = prompt.chat.get_or_insert_default();
    chat.begins_with_greeting = greeting_count > 0;
    chat.fallback_lines.clear();
    chat.marks.clear();
    chat.addressees.clear();

    for (index, line) in (greeting_count..).zip(lines) {
        chat.times.insert(index, line.said_at());
        if let Some(name) = unnamed_addressee(context, line) {
            chat.addressees.insert(index, name);
        }
        let is_own = line.seat == context.turn.speaker;
        if line.fallback && is_own {
            chat.fallback_lines.push(index);
        }
        if let Some(mark) = context.hearers().mark(line) {
            chat.marks.insert(index, mark);
        }
    }
}
