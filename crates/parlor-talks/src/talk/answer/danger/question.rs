//! The question whether a person is in danger, with enough of the scene to tell that from a story.

use crate::talk::answer::{AudibleLine, HeardTalk};
use parlor_crisis::{Crisis, CrisisLanguage};
use parlor_memory::turn::chat_model;
use parlor_model::MessageKind;
use parlor_model::text::shorten;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::MeaningQuestion;
use parlor_world::{Prompt, PromptLine, Purpose, World};
use std::sync::Arc;

/// How many earlier lines the model is shown.
const SCENE_LINES: usize = 4;
/// How many lines that a person wrote in a row are checked together.
const JOINED_LINES_MAX: usize = 4;
/// How many of the person's latest lines are used to detect their language.
const LANGUAGE_LINES: usize = 8;

/// The question owns all that it needs, so that it can be asked after the answer has been given.
pub(super) struct DangerQuestion {
    pub(super) runtime: Arc<WorldRuntime>,
    /// Names the speaker and the payer, and holds the earlier lines.
    prompt: Prompt,
    /// The person's lines that have no answer yet, oldest first.
    pub(super) lines: Vec<String>,
    /// What the story is about; `None` in real life.
    story: Option<String>,
    /// True if nothing in the line or its world calls for the check.
    pub(super) is_routine: bool,
    /// The person's latest lines, newest first.
    latest: Vec<String>,
}

impl DangerQuestion {
    /// The question about the lines with which the talk ends. `answer` is the prompt of the answer to them.
    pub(super) fn about(
        runtime: &Arc<WorldRuntime>,
        talk: &HeardTalk<'_>,
        answer: &Prompt,
    ) -> Self {
        let unanswered = talk.unanswered();
        let before = &talk.lines[..talk.lines.len() - unanswered.len()];
        // With an earlier danger in sight, the model would say yes to every line that follows it.
        let shows_scene = matches!(answer.crisis, Crisis::Unspoken | Crisis::Spoken(..));
        let scene = before[before.len().saturating_sub(SCENE_LINES)..]
            .iter()
            .filter(|line| shows_scene && !line.is_false_alarm)
            .map(|line| PromptLine {
                from: line.from.clone(),
                text: line.text.to_owned(),
                kind: MessageKind::Line,
                sentiment: 0.0,
            });

        let persons_lines = talk
            .lines
            .iter()
            .rev()
            .filter(|line| line.person == Some(talk.to_seat));
        Self {
            runtime: runtime.clone(),
            prompt: Prompt {
                payer: answer.payer,
                memory: scene.collect(),
                ..Prompt::new(answer.speaker.clone(), Purpose::Reply, answer.dice)
            },
            lines: unanswered.iter().map(|line| line.text.to_owned()).collect(),
            story: talk
                .is_story()
                .then(|| premise(runtime.engine.world(), answer)),
            is_routine: false,
            latest: persons_lines
                .take(LANGUAGE_LINES)
                .map(|line| line.text.to_owned())
                .collect(),
        }
    }

    /// Leaves out what the story is about, for a talk in which a content filter may reject that. The check would fail
    /// otherwise.
    pub(super) fn without_premise(mut self) -> Self {
        if let Some(story) = &mut self.story {
            *story = format!("The player talks to {}.", self.prompt.speaker.name);
        }
        self
    }

    /// Whether the model sees a danger; `None` if it is unavailable or unclear.
    pub(super) async fn ask(&self) -> Option<bool> {
        let question = MeaningQuestion::Danger {
            line: &self.lines.join("\n"),
            story: self.story.as_deref(),
            earlier: &self.prompt.memory,
            is_routine: self.is_routine,
        };
        let model = chat_model(&self.runtime, &self.prompt.speaker)?;
        model.confirms(&self.prompt, question).await
    }

    /// True if the answer would have to wait for this question even if nobody waited for the verdict.
    pub(super) fn delays_answer(&self) -> bool {
        let speaker = &self.prompt.speaker;
        chat_model(&self.runtime, speaker).is_some_and(|model| model.takes_one_call(speaker))
    }

    /// The language in which the person is offered help.
    pub(super) fn language(&self) -> Arc<CrisisLanguage> {
        let phrases = self.runtime.engine.world().crisis_phrases.in_real_life();
        let latest: Vec<_> = self.latest.iter().map(String::as_str).collect();
        phrases
            .language_for_help(&latest)
            .unwrap_or_else(|| phrases.default_language())
            .clone()
    }
}

impl<'a> HeardTalk<'a> {
    /// The lines of the person addressed with which the talk ends. One answer may cover several.
    pub(super) fn unanswered(&self) -> &[AudibleLine<'a>] {
        let persons_lines = self
            .lines
            .iter()
            .rev()
            .take(JOINED_LINES_MAX)
            .take_while(|line| line.person == Some(self.to_seat) && !line.is_false_alarm);
        &self.lines[self.lines.len() - persons_lines.count()..]
    }
}

/// How much of a character's description shows what kind of story it is.
const DESCRIPTION_CHARS_MAX: usize = 160;

/// What a story is about: its world if that is the story, the character, and the scenario of their card.
fn premise(world: &World, answer: &Prompt) -> String {
    let speaker = &answer.speaker;
    let macros = answer.macro_values();
    let about_world = world
        .crisis_phrases
        .is_story()
        .then(|| world.setting().about.clone());
    // Only the model that judges the line reads this, so it may have a character's secret.
    let described = match speaker.introduction(&macros) {
        about if about.is_empty() => shorten(
            &macros.fill("description", &speaker.description()),
            DESCRIPTION_CHARS_MAX,
        ),
        about => about,
    };
    let about_character = format!("The player talks to {}. {described}", speaker.name);
    let scenario = speaker
        .card
        .as_ref()
        .map(|card| macros.fill("scenario", &card.fields().scenario).to_string());

    let parts: Vec<_> = about_world
        .into_iter()
        .chain([about_character])
        .chain(scenario)
        .collect();
    parts.join(" ")
}
