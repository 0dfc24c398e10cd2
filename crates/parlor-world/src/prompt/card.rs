//! What the speaker's card adds to a prompt.

use super::{Prompt, Purpose};
use parlor_cards::lore::{ActiveEntry, Book, Lore, LoreContext, LorePlace, LoreTrigger, active};
use parlor_cards::{CardFields, MacroValues};
use parlor_model::ChatTask;
use parlor_model::talks::plot::ValueMap;
use parlor_model::text::trim_blank_rows;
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
        let mut macros = self.macro_values();
        let entries = match &book {
            Some(book) => active_entries(book, fields, self, &macros),
            None => Vec::new(),
        };

        // Conditions may ask for these texts, and the texts may read variables, so they are expanded before and after.
        share_parts(&mut macros, fields);
        let note = self
            .chat
            .as_ref()
            .map_or("", |chat| chat.authors_note.trim());
        share_variables(&mut macros, fields, &entries, note);
        share_parts(&mut macros, fields);

        self.lore = lore_of(&entries, &mut macros);
        if let Some(depth_prompt) = &fields.depth_prompt
            && let Some(text) = trim_blank_rows(&macros.fill("depth_prompt", &depth_prompt.text))
        {
            self.lore.push(Lore {
                text,
                place: LorePlace::Depth(depth_prompt.depth),
                role: depth_prompt.role,
                is_constant: true,
                priority: f64::MAX,
            });
        }
        self.macros = macros.shared;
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

/// Expands the texts that macros can quote, and makes the results available to those macros.
fn share_parts(macros: &mut MacroValues, fields: &CardFields) {
    let parts = quotable_parts(fields).map(|(part, text)| {
        (
            part,
            trim_blank_rows(&macros.fill(part, text)).unwrap_or_default(),
        )
    });
    macros.shared_mut().parts = parts.into();
}

/// Records what each text does to the variables, in the order that the manual states.
fn share_variables(
    macros: &mut MacroValues,
    fields: &CardFields,
    entries: &[ActiveEntry<'_>],
    authors_note: &str,
) {
    macros.share_variables("system_prompt", &fields.system_prompt);
    for (part, text) in quotable_parts(fields) {
        macros.share_variables(part, text);
    }
    macros.share_variables("mes_example", &fields.mes_example);

    for active in entries {
        macros.share_variables(&active.part(), &active.entry.content);
    }
    macros.share_variables("authors_note", authors_note);
    if let Some(note) = &fields.depth_prompt {
        macros.share_variables("depth_prompt", &note.text);
    }
    macros.share_variables(
        "post_history_instructions",
        &fields.post_history_instructions,
    );
}

/// Expands the entries. Those that have an outlet go to its macro instead of the result.
fn lore_of(entries: &[ActiveEntry<'_>], macros: &mut MacroValues) -> Vec<Lore> {
    let mut placed = Vec::new();
    for active in entries {
        match (active.lore(macros), &active.entry.outlet) {
            (Some(lore), Some(name)) => {
                let outlet = macros.shared_mut().outlets.entry(name.clone()).or_default();
                outlet.extend([lore.text.as_str(), "\n"]);
            }
            (lore, _) => placed.extend(lore),
        }
    }
    placed
}

/// The entries of the speaker's book of lore that the prompt's lines and circumstances activate.
fn active_entries<'b>(
    book: &'b Book,
    fields: &CardFields,
    prompt: &Prompt,
    macros: &MacroValues,
) -> Vec<ActiveEntry<'b>> {
    let (speakers, lines): (Vec<&str>, Vec<&str>) = prompt
        .memory
        .iter()
        .map(|line| (line.from.as_str(), line.text.as_str()))
        .unzip();

    let greeting = opening_greeting(fields, prompt, macros);

    let line_count = prompt.order.saturating_sub(1);
    let context = LoreContext {
        lines: &lines,
        speakers: &speakers,
        character_name: &prompt.speaker.name,
        topic: prompt.topic.as_deref().unwrap_or_default(),
        sources: [
            &macros.persona,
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
        // This estimates the speaker's own lines as an equal share of all.
        own_line_count: line_count / prompt.present.len().max(2) as u32,
        total_line_count: line_count,
        greeting,
        filling: Some(macros),
    };

    active(book, &context)
}

/// The index of the greeting that opened the talk, on which entries can depend. Among characters it is the first
/// greeting, unless the speaker has opened a group's conversation.
fn opening_greeting(fields: &CardFields, prompt: &Prompt, macros: &MacroValues) -> Option<usize> {
    let is_group = prompt.present.len() > 2;
    let is_opener = prompt.present.first() == Some(&prompt.speaker.name);
    let group_greeting = if is_opener && is_group {
        fields.choose_group_greeting(macros.lasting)
    } else {
        None
    };
    match &prompt.chat {
        Some(chat) => chat.greeting,
        None => Some(group_greeting.map_or(0, |(index, _)| index)),
    }
}
