//! What the speaker's card adds to a prompt.

use super::{Prompt, Purpose};
use parlor_cards::lore::{ActiveEntry, Book, Lore, LoreContext, LorePlace, LoreTrigger, active};
use parlor_cards::{CardFields, MacroValues};
use parlor_model::ChatTask;
use parlor_model::talks::plot::ValueMap;
use parlor_model::text::trimmed;
use std::sync::Arc;

impl Prompt {
    /// The macro values for the line that it asks for.
    pub fn macro_values(&self) -> MacroValues {
        let to = match &self.purpose {
            _ if self.player.is_some() => self.player.as_slice(),
            // An aside is addressed to nobody, but it is about those present.
            Purpose::Aside => &self.present,
            _ => &self.to,
        };
        let conversation = self.conversation.map(|id| id.0);
        let at = match &self.chat {
            None => self.at.map(|now| now.fixed_offset()),
            Some(chat) => self
                .at
                .and_then(|now| chat.calendar.time_at(now, chat.memories.zone)),
        };
        let persona = self.player_persona();

        let mut group: Vec<_> = self
            .chat
            .iter()
            .flat_map(|chat| &chat.company)
            .map(|other| other.name.as_str())
            .collect();
        if !group.is_empty() {
            group.insert(0, &self.speaker.name);
        }
        MacroValues {
            group: group.join(", "),
            at,
            persona: persona
                .map(|persona| persona.description.clone())
                .unwrap_or_default(),
            shared: self.macros.clone(),
            ..self.speaker.macros(to, conversation, self.dice)
        }
    }

    /// Lets the macros of the speaker's texts read these values. Call this before [`Self::add_card`].
    pub fn share_values(&mut self, values: ValueMap) {
        for (name, value) in values {
            let shared = Arc::make_mut(self.macros.get_or_insert_default());
            shared.fix_variable(name, value.to_string());
        }
    }

    /// Adds the active lore of the speaker's card, and the variables that its texts set. Call this once the prompt has its
    /// lines, personas and author's note.
    pub fn add_card(&mut self) {
        let Some(card) = self.speaker.card.clone() else {
            return;
        };
        let fields = &*card.fields();
        let book = card.book();
        let mut filling = self.macro_values();
        let entries = match &book {
            Some(book) => active_entries(book, fields, self, &filling),
            None => Vec::new(),
        };

        // Conditions may ask for these texts, and the texts may read variables, so they are expanded before and after.
        share_parts(&mut filling, fields);
        let note = self
            .chat
            .as_ref()
            .map_or("", |chat| chat.authors_note.trim());
        share_variables(&mut filling, fields, &entries, note);
        share_parts(&mut filling, fields);

        self.lore = lore_of(&entries, &mut filling);
        self.lore
            .extend(fields.depth_prompt.as_ref().and_then(|said| {
                Some(Lore {
                    text: trimmed(&filling.fill("depth_prompt", &said.text))?,
                    place: LorePlace::Depth(said.depth),
                    role: said.role,
                    constant: true,
                    priority: f64::MAX,
                })
            }));
        self.macros = filling.shared;
    }
}

/// The texts that macros can quote.
fn quotable_parts(fields: &CardFields) -> [(&'static str, &str); 3] {
    [
        ("description", &fields.description),
        ("personality", &fields.personality),
        ("scenario", &fields.scenario),
    ]
}

fn share_parts(filling: &mut MacroValues, fields: &CardFields) {
    let parts = quotable_parts(fields)
        .map(|(part, text)| (part, trimmed(&filling.fill(part, text)).unwrap_or_default()));
    filling.shared_mut().parts = parts.into();
}

/// Records what each text does to the variables, in the order that the manual states.
fn share_variables(
    filling: &mut MacroValues,
    fields: &CardFields,
    entries: &[ActiveEntry<'_>],
    authors_note: &str,
) {
    filling.share_variables("system_prompt", &fields.system_prompt);
    for (part, text) in quotable_parts(fields) {
        filling.share_variables(part, text);
    }
    filling.share_variables("mes_example", &fields.mes_example);

    for active in entries {
        filling.share_variables(&active.part(), &active.entry.content);
    }
    filling.share_variables("authors_note", authors_note);
    if let Some(note) = &fields.depth_prompt {
        filling.share_variables("depth_prompt", &note.text);
    }
    filling.share_variables(
        "post_history_instructions",
        &fields.post_history_instructions,
    );
}

/// Expands the entries. Those that have an outlet go to its macro instead of the result.
fn lore_of(entries: &[ActiveEntry<'_>], filling: &mut MacroValues) -> Vec<Lore> {
    let mut placed = Vec::new();
    for active in entries {
        match (active.lore(filling), &active.entry.outlet) {
            (Some(lore), Some(name)) => {
                let outlet = filling
                    .shared_mut()
                    .outlets
                    .entry(name.clone())
                    .or_default();
                outlet.extend([lore.text.as_str(), "\n"]);
            }
            (lore, _) => placed.extend(lore),
        }
    }
    placed
}

fn active_entries<'b>(
    book: &'b Book,
    fields: &CardFields,
    prompt: &Prompt,
    filling: &MacroValues,
) -> Vec<ActiveEntry<'b>> {
    let (speakers, lines): (Vec<&str>, Vec<&str>) = prompt
        .memory
        .iter()
        .map(|line| (line.from.as_str(), line.text.as_str()))
        .unzip();

    let in_group = prompt.present.len() > 2;
    let is_mine = prompt.present.first() == Some(&prompt.speaker.name);
    let greeting = (is_mine && in_group).then(|| fields.choose_group_greeting(filling.lasting));
    let greeting = match &prompt.chat {
        Some(chat) => chat.greeting,
        None => Some(greeting.flatten().map_or(0, |(index, _)| index)),
    };

    let all_said = prompt.order.saturating_sub(1);
    let talk = LoreContext {
        lines: &lines,
        speakers: &speakers,
        me: &prompt.speaker.name,
        topic: prompt.topic.as_deref().unwrap_or_default(),
        sources: [
            &filling.persona,
            &fields.description,
            &fields.personality,
            fields.depth_prompt.as_ref().map_or("", |note| &note.text),
            &fields.scenario,
            &fields.creator_notes,
        ],
        trigger: match &prompt.chat {
            Some(chat) if chat.task == ChatTask::Continue => LoreTrigger::Continuation,
            Some(chat) if chat.is_rewrite => LoreTrigger::AnotherAnswer,
            _ => LoreTrigger::Answer,
        },
        scan_depth: prompt.setting.lore_scan_depth,
        said: all_said / prompt.present.len().max(2) as u32,
        all_said,
        greeting,
        filling: Some(filling),
    };

    active(book, &talk)
}
