//! What a language model is told besides the latest lines, so that one story runs through a character's conversations. It all
//! comes from lines that the speaker has witnessed.

use crate::mechanics::gossip;
use crate::scene::{Scene, prompt_line};
use parlor_model::{Conversation, Envelope, Message, MessageKind, Name};
use parlor_world::prompt::{PromptBackground, PromptPersona};
use parlor_world::{Prompt, Recollection, World};
use std::sync::Arc;

/// How many of a character's latest lines are searched.
pub const WITNESSED_LINES_MAX: u32 = 200;
/// How much is kept of the end of the last conversation, and of the conversation that gossip comes from.
const LAST_LINES_MAX: usize = 6;
const NEWS_LINES_MAX: usize = 4;

/// The background for a line of `scene`, which is said in `conversation`. `witnessed` holds what its speaker has lately
/// said and heard, newest first.
pub fn background_of(
    world: &World,
    scene: &Scene,
    conversation: &Conversation,
    prompt: &Prompt,
    witnessed: &[Arc<Message>],
) -> PromptBackground {
    let is_known = |line: &&Arc<Message>| {
        line.kind == MessageKind::Line && world.may_remember(&scene.me, line)
    };
    let lines: Vec<_> = witnessed.iter().filter(is_known).collect();

    let others = prompt.to.iter().filter_map(|name| world.named(name));
    let company = others.map(|other| {
        let macros = other.macros(std::slice::from_ref(&scene.me.name), None, prompt.dice);
        PromptPersona {
            name: other.name.clone(),
            description: other.introduction(&macros),
        }
    });

    let recollection = |line: &Message| Recollection {
        line: prompt_line(line),
        at: line.created_at,
    };
    PromptBackground {
        company: company
            .filter(|other| !other.description.is_empty())
            .collect(),
        displaced: oldest_first(displaced_by_asides(scene, &lines), prompt_line),
        last_conversation: oldest_first(
            end_of_last_conversation(conversation, &prompt.to, &lines),
            recollection,
        ),
        news: oldest_first(news_behind(world, scene, conversation, &lines), prompt_line),
    }
}

fn oldest_first<T>(lines: Vec<&Arc<Message>>, convert: impl Fn(&Message) -> T) -> Vec<T> {
    lines.into_iter().rev().map(|line| convert(line)).collect()
}

/// The lines that the speaker would remember if asides didn't count among its latest lines.
fn displaced_by_asides<'a>(scene: &Scene, lines: &[&'a Arc<Message>]) -> Vec<&'a Arc<Message>> {
    let (asides, remembered): (Vec<_>, Vec<_>) =
        (scene.memory.iter()).partition(|line| line.kind == MessageKind::Aside);
    let first = remembered.first().map_or(0, |line| line.order);
    let is_earlier =
        |line: &&Arc<Message>| line.conversation_id == scene.conversation.id && line.order < first;
    lines
        .iter()
        .copied()
        .filter(is_earlier)
        .take(asides.len())
        .collect()
}

/// The last lines of the latest conversation that the speaker had with one addressee before this one. Scripted
/// conversations begin whenever somebody watches, so they count only if the two have had no other.
fn end_of_last_conversation<'a>(
    conversation: &Conversation,
    to: &[Name],
    lines: &[&'a Arc<Message>],
) -> Vec<&'a Arc<Message>> {
    let ([_], [one, other]) = (to, conversation.participants.as_slice()) else {
        return Vec::new();
    };
    let is_from_to = |line: &Message, from: &Name, to: &Name| {
        line.from == *from && line.to == std::slice::from_ref(to)
    };
    let earlier = lines.iter().copied().filter(|line| {
        line.conversation_id != conversation.id
            && line.created_at <= conversation.created_at
            && (is_from_to(line, one, other) || is_from_to(line, other, one))
    });

    let mut ids = earlier.clone().map(|line| line.conversation_id);
    let last = ids
        .clone()
        .find(|id| !id.is_scripted())
        .or_else(|| ids.next());
    let end = earlier.filter(|line| Some(line.conversation_id) == last);
    end.take(LAST_LINES_MAX).collect()
}

/// For the teller in a side thread: the line that it passes on, and those that led up to it. The thread's first prompt has
/// them already.
fn news_behind<'a>(
    world: &World,
    scene: &Scene,
    conversation: &Conversation,
    lines: &[&'a Arc<Message>],
) -> Vec<&'a Arc<Message>> {
    if conversation.id != scene.conversation.id {
        return Vec::new();
    }

    let began_the_thread = |line: &Arc<Message>| {
        let heard = Envelope::said(&world.name, line, &scene.me.slug, scene.envelope.trace_id());
        gossip::thread_id(heard.id, line.conversation_id) == conversation.id
    };
    let in_parent = lines
        .iter()
        .copied()
        .filter(|line| Some(line.conversation_id) == conversation.parent_id);
    in_parent
        .skip_while(|line| !began_the_thread(line))
        .take(NEWS_LINES_MAX)
        .collect()
}
