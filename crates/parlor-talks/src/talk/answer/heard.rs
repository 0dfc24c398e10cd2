//! A talk as one character has heard it, wherever its lines come from.

use super::treatments::Treatments;
use chrono::{DateTime, Utc};
use parlor_engine::mood;
use parlor_engine::treatment::Treatment;
use parlor_model::conversations::recall::Reminder;
use parlor_model::talks::story_date::StoryCalendar;
use parlor_model::talks::talk::SeatNumber;
use parlor_model::{ConversationId, Dice, LineCare, MessageKind, Name};
use parlor_world::{Character, ChatPrompt, Prompt, PromptLine, Purpose, World};
use std::sync::Arc;

pub(crate) struct AudibleLine<'a> {
    pub(crate) from: Name,
    pub(crate) text: &'a str,
    /// True if the character who is about to speak said it.
    pub(crate) is_own: bool,
    /// The seat of the person who said it; `None` for a character's line.
    pub(crate) person: Option<SeatNumber>,
    /// Who is addressed.
    pub(crate) to: &'a [SeatNumber],
    /// True if the person, or a model, has said that its words mean no danger, or if it is too old to call for care.
    pub(crate) is_false_alarm: bool,
    /// True if it is read as part of a story.
    pub(crate) is_story: bool,
    /// See [`parlor_model::talks::talk::TalkLine::implicit_alarm`].
    pub(crate) implicit_alarm: Option<&'a LineCare>,
}

pub(crate) struct HeardTalk<'a> {
    pub(crate) id: ConversationId,
    pub(crate) character: &'a Arc<Character>,
    /// Whom the character is about to address.
    pub(crate) to: Name,
    pub(crate) to_seat: SeatNumber,
    /// Who will hear it, and the character.
    pub(crate) present: Vec<Name>,
    /// Oldest first. The last is the one that is answered or continued.
    pub(crate) lines: Vec<AudibleLine<'a>>,
    /// The care that the answer must take, regardless of what the lines show.
    pub(crate) care: Option<&'a LineCare>,
}

impl HeardTalk<'_> {
    /// How each line treats the character; `None` for its own lines, and for those too old to matter.
    pub(super) fn treatments(&self, cache: &Treatments) -> Vec<Option<Treatment>> {
        let first_recent = self.lines.len().saturating_sub(mood::TREATED_LINES_MAX);
        self.lines
            .iter()
            .enumerate()
            .map(|(index, line)| {
                if index < first_recent || line.is_own {
                    return None;
                }
                cache.of(line.text, &self.character.name)
            })
            .collect()
    }

    /// How the character feels about the person in a seat, from -1 to 1.
    pub(super) fn bond_with(&self, seat: SeatNumber, cache: &Treatments) -> f64 {
        let persons_lines = self
            .lines
            .iter()
            .zip(self.treatments(cache))
            .filter(|(line, _)| line.person == Some(seat));
        mood::bond_treated(persons_lines.map(|(_, treatment)| treatment)).unwrap_or_default()
    }

    /// The prompt with these lines, and with the mood and the bond that follow from them. `treatments` has one entry
    /// for each line, which says how that line treated the character.
    pub(super) fn prompt(
        &self,
        world: &World,
        treatments: &[Option<Treatment>],
        dice: Dice,
        now: DateTime<Utc>,
    ) -> Prompt {
        let treated_lines = self.lines.iter().zip(treatments.iter().copied());
        let memory = treated_lines.clone().map(|(line, treatment)| PromptLine {
            from: line.from.clone(),
            text: line.text.to_owned(),
            kind: MessageKind::Line,
            sentiment: treatment.map_or(0.0, Treatment::sentiment),
        });
        let by_others = treated_lines.filter(|(line, _)| !line.is_own);
        let treatment_by_anybody: Vec<_> =
            by_others.clone().map(|(_, treatment)| treatment).collect();
        let treatment_by_addressee: Vec<_> = by_others
            .filter(|(line, _)| line.from == self.to)
            .map(|(_, treatment)| treatment)
            .collect();

        let purpose = if self.lines.is_empty() {
            Purpose::Open
        } else {
            Purpose::Reply
        };
        Prompt {
            setting: world.setting(),
            conversation: Some(self.id),
            to: vec![self.to.clone()],
            present: self.present.clone(),
            memory: memory.collect(),
            mood: mood::treated(treatment_by_anybody),
            bond: mood::bond_treated(treatment_by_addressee),
            order: u32::try_from(self.lines.len() + 1).unwrap_or(u32::MAX),
            at: Some(now),
            chat: Some(Box::new(ChatPrompt {
                crisis_phrases: Some(world.crisis_phrases.clone()),
                calendar: StoryCalendar {
                    first: world.plot.date.clone(),
                    ..StoryCalendar::default()
                },
                ..ChatPrompt::default()
            })),
            ..Prompt::new(self.character.clone(), purpose, dice)
        }
    }

    /// What the character may recall of its world: its exchanges with the rest of the cast, or with the one addressed.
    /// Other people's lines stay private.
    pub(super) fn reminder(&self, world: &World, now: DateTime<Utc>) -> Option<Reminder> {
        if world.memory.recall == 0 {
            return None;
        }

        let heard = self.lines.last()?;
        let words = Reminder::informative_words(heard.text, &[&self.character.name, &self.to]);
        if words.is_empty() {
            return None;
        }

        let others = world
            .cast
            .iter()
            .map(|character| &character.name)
            .filter(|name| **name != self.character.name);
        Some(Reminder {
            world: world.name.clone(),
            viewer: self.character.name.clone(),
            company: others.chain([&self.to]).cloned().collect(),
            words,
            remembered_ids: Vec::new(),
            at: now,
            limit: world.memory.recall,
        })
    }
}
