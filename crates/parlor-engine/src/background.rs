//! What a language model is told besides the latest lines, so that one story runs through a character's conversations. It all
//! comes from lines that the speaker has witnessed.

use crate::scene::{Scene, prompt_line};
use parlor_model::{Message, MessageKind, Name};
use parlor_ranking::RecallCue;
use parlor_world::prompt::{
    ExperienceKind, PromptBackground, PromptExperience, PromptPersona, PromptWitnessed,
};
use parlor_world::{Prompt, World};

/// How many of a character's latest lines are read.
pub const WITNESSED_LINES_MAX: u32 = 200;

/// The background for a line of `scene`. `witnessed` holds the lines that its speaker may draw on, newest first.
pub fn background_of(
    world: &World,
    scene: &Scene,
    prompt: &Prompt,
    witnessed: &[Message],
) -> PromptBackground {
    // The speaker is told who its addressees are, from their own introductions.
    let addressees = prompt
        .to
        .iter()
        .filter_map(|name| world.character_named(name))
        .map(|other| {
            let macros = other.macros(
                std::slice::from_ref(&scene.character.name),
                None,
                prompt.dice,
            );
            PromptPersona {
                name: other.name.clone(),
                description: other.introduction(&macros),
            }
        });

    let (lines_here, lines_elsewhere): (Vec<_>, Vec<_>) = witnessed
        .iter()
        .partition(|line| line.conversation_id == scene.conversation.id);
    // The prompt's memory already has this conversation from this line number on, so only the lines before it are
    // added as `earlier`.
    let first_remembered_order = scene
        .memory
        .iter()
        .find(|line| line.kind != MessageKind::Aside)
        .map_or(0, |line| line.order);

    // A topic from the world's own list is taken to be drawn by the dice. Only another topic is a cue for recall.
    let is_topic_drawn = world
        .topics
        .iter()
        .any(|topic| prompt.topic.as_ref() == Some(&topic.text));
    let chosen_topic = prompt.topic.as_deref().filter(|_| !is_topic_drawn);
    let subject = prompt
        .line_to_answer()
        .map(|line| line.text.as_str())
        .or(chosen_topic);
    let cue = RecallCue::new(subject.unwrap_or_default(), &prompt.present);
    let experiences = lines_elsewhere
        .into_iter()
        .map(|line| experience_of(line, &scene.character.name))
        .collect();

    PromptBackground {
        company: addressees
            .filter(|other| !other.description.is_empty())
            .collect(),
        earlier: lines_here
            .into_iter()
            .filter(|line| line.order < first_remembered_order)
            .map(prompt_line)
            .collect(),
        witnessed: PromptWitnessed::new(experiences, &cue),
        is_topic_drawn,
    }
}

/// A line as the character called `speaker_name` has witnessed it.
pub fn experience_of(line: &Message, speaker_name: &Name) -> PromptExperience {
    let from = line.from.clone();
    let took_part = line.from == *speaker_name || line.to.contains(speaker_name);
    PromptExperience {
        occasion: line.conversation_id.0,
        others: std::iter::once(&line.from)
            .chain(&line.to)
            .filter(|name| *name != speaker_name)
            .cloned()
            .collect(),
        kind: if took_part {
            ExperienceKind::Exchanged { from }
        } else {
            ExperienceKind::Overheard { from }
        },
        text: line.text.clone(),
        at: line.created_at,
    }
}
