//! What the speaker's card adds to a prompt.

use super::{Prompt, Purpose};
use crate::card::MacroValues;
use crate::card::limits::LORE_TOKENS_MAX;
use crate::card::lore::{Book, Lore, LoreContext, LorePlace, active};

impl MacroValues {
    /// The macro values for the line that `prompt` asks for.
    pub fn of(prompt: &Prompt) -> Self {
        let to = match &prompt.purpose {
            _ if prompt.player.is_some() => prompt.player.as_slice(),
            // An aside is addressed to nobody, but it is about those present.
            Purpose::Aside => &prompt.present,
            _ => &prompt.to,
        };
        let conversation = prompt.conversation.map(|id| id.0);
        let at = match &prompt.chat {
            None => prompt.at,
            Some(chat) => prompt.at.and_then(|now| chat.calendar.time_at(now)),
        };
        let persona = prompt.player_persona();

        let company = prompt.chat.iter().flat_map(|chat| &chat.company);
        let mut group: Vec<_> = company.map(|other| other.name.as_str()).collect();
        if !group.is_empty() {
            group.insert(0, &prompt.speaker.name);
        }
        Self {
            group: group.join(", "),
            at,
            persona: persona
                .map(|one| one.description.clone())
                .unwrap_or_default(),
            ..Self::new(&prompt.speaker, to, conversation, prompt.dice)
        }
    }
}

/// The lore that the speaker's lorebook and card notes add to a prompt, in prompt order.
pub fn lore_for(prompt: &Prompt) -> Vec<Lore> {
    let Some(card) = &prompt.speaker.card else {
        return Vec::new();
    };

    let filling = MacroValues::of(prompt);
    let fields = card.fields();
    let mut lore = match &fields.book {
        Some(book) => of_book(book, prompt, &filling),
        None => Vec::new(),
    };

    lore.extend(fields.depth_prompt.as_ref().map(|said| Lore {
        text: filling.fill("depth_prompt", &said.text).trim().to_owned(),
        place: LorePlace::Depth(said.depth),
        role: said.role,
        constant: true,
        priority: f64::MAX,
    }));

    lore.retain(|lore| !lore.text.is_empty());
    lore
}

fn of_book(book: &Book, prompt: &Prompt, filling: &MacroValues) -> Vec<Lore> {
    // The topic counts as the first line of the conversation.
    let topic = prompt.topic.iter().map(|topic| ("", topic.as_str()));
    let said = prompt.memory.iter();
    let said = said.map(|line| (line.from.as_str(), line.text.as_str()));
    let (speakers, lines): (Vec<&str>, Vec<&str>) = topic.chain(said).unzip();

    let in_group = prompt.present.len() > 2;
    let is_mine = prompt.present.first() == Some(&prompt.speaker.name);
    let card = prompt
        .speaker
        .card
        .as_deref()
        .filter(|_| is_mine && in_group);
    let greeting = card.and_then(|card| card.choose_group_greeting(filling.lasting));
    let greeting = match &prompt.chat {
        Some(chat) => chat.greeting,
        None => Some(greeting.map_or(0, |(index, _)| index)),
    };

    let all_said = prompt.order.saturating_sub(1);
    let talk = LoreContext {
        lines: &lines,
        speakers: &speakers,
        said: all_said / prompt.present.len().max(2) as u32,
        all_said,
        greeting,
        filling: Some(filling),
    };

    active(book, &talk, LORE_TOKENS_MAX)
        .into_iter()
        .map(|active| active.lore(filling))
        .collect()
}
