//! Plays a long story with a card and a lorebook, and counts what its prompts hold and what a model must read anew.

mod texts;

use crate::logging_model::{LoggingModel, SUMMARY};
use crate::people::Person;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::{Context, ensure};
use parking_lot::Mutex;
use parlor_llm::tokens::estimate;
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::address_in;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;

const NAMES: [&str; 2] = ["Maren", "Tobias"];
/// How the prompt for an answer begins.
const ANSWER: &str = "You are ";
const ANSWER_WORDS: usize = 270;
/// The summary of a person is asked for in this many words.
const PERSON_SUMMARY_WORDS: usize = 80;
/// How long the person reads an answer. Summaries are written meanwhile.
const READING_TIME: Duration = Duration::from_millis(200);

struct StoryVariant {
    name: &'static str,
    turns: usize,
    characters: usize,
    context_tokens: Option<u32>,
    /// If true, every other line names some entries of the lorebook.
    has_active_lore: bool,
}

const USUAL: StoryVariant = StoryVariant {
    name: "a story",
    turns: 30,
    characters: 1,
    context_tokens: None,
    has_active_lore: false,
};

const VARIANTS: [StoryVariant; 5] = [
    USUAL,
    StoryVariant {
        name: "a story with lore that comes and goes",
        has_active_lore: true,
        ..USUAL
    },
    StoryVariant {
        name: "a story at a table",
        characters: 2,
        ..USUAL
    },
    StoryVariant {
        name: "a story in 4,096 tokens",
        context_tokens: Some(4_096),
        ..USUAL
    },
    StoryVariant {
        name: "a story in 32,768 tokens",
        turns: 150,
        context_tokens: Some(32_768),
        ..USUAL
    },
];

/// A request that the model has got.
struct StoryCall {
    prompt: String,
    reply: String,
    /// The turn during which it came.
    turn: usize,
}

#[derive(Default)]
struct StoryLog {
    turn: usize,
    calls: Vec<StoryCall>,
}

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    for variant in &VARIANTS {
        let calls = variant.play(setting).await?;
        variant.add_figures(report, &calls);
    }
    Ok(())
}

impl StoryVariant {
    /// The entries that the person names in this turn: none, or one to five.
    fn entries_in(&self, turn: usize) -> Vec<usize> {
        let is_active = self.has_active_lore && turn % 2 == 1;
        (turn..=turn + turn % 5).filter(|_| is_active).collect()
    }

    async fn play(&self, setting: &Setting) -> anyhow::Result<Vec<StoryCall>> {
        let log = Arc::new(Mutex::new(StoryLog::default()));
        let model_log = log.clone();
        let model =
            LoggingModel::start(move |turns| model_log.lock().reply_to(turns.join("\n"))).await?;

        let dir = tempfile::tempdir()?;
        let context = self
            .context_tokens
            .map(|tokens| format!("llm_context_tokens_max = {tokens}\n"));
        let settings = format!(
            "data_dir = \"data\"\nllm = \"openai:hosted@{}/v1\"\n{}[limits]\nlines_per_minute = 100000\n",
            model.url,
            context.unwrap_or_default()
        );
        std::fs::write(dir.path().join("parlor.toml"), settings)?;
        let args = [
            "up",
            "friends",
            "--listen=127.0.0.1:0",
            "--quiet",
            "--no-start",
        ]
        .map(str::to_owned);
        let mut server = ServerProcess::start(&setting.program, &args, dir.path())?;
        let (banner, _) = server.line(|line| address_in(line).is_some()).await?;
        let server = server.drain();

        let person = Person::sign_up(
            address_in(&banner).context("it has an address")?,
            "ann",
            "Ann",
        )
        .await?;
        let lines = self.begin(&person).await?;
        for turn in 0..self.turns {
            log.lock().turn = turn;
            let content = format!(
                "{}, listen. {}",
                NAMES[turn % self.characters],
                texts::line(turn, &self.entries_in(turn))
            );
            let said = person.post(&lines, json!({ "content": content })).await?;
            let answer = said["answer"]["content"].as_str().unwrap_or_default();
            ensure!(
                answer.starts_with("Answer "),
                "the model did not answer: {said}"
            );
            tokio::time::sleep(READING_TIME).await;
        }

        server.stop().await?;
        Ok(std::mem::take(&mut log.lock().calls))
    }

    /// Adds the cards and begins the talk. Returns the path of its lines.
    async fn begin(&self, person: &Person) -> anyhow::Result<String> {
        let mut ids = Vec::new();
        for name in &NAMES[..self.characters] {
            let added = person
                .post("/api/characters/add-card", texts::card(name))
                .await?;
            ids.push(added["character"]["id"].clone());
        }

        let talk = match &ids[..] {
            [only] => {
                person
                    .post("/me/sessions", json!({ "character": only }))
                    .await?
            }
            _ => {
                person
                    .post("/me/rooms", json!({ "characters": ids }))
                    .await?
            }
        };
        let id = talk["id"].as_str().context("the talk has an id")?;
        Ok(format!("/me/rooms/{id}/messages"))
    }

    /// All figures but the count of summaries are averages over the second half of the story.
    fn add_figures(&self, report: &mut Report, calls: &[StoryCall]) {
        let is_late = |call: &StoryCall| call.turn >= self.turns / 2;
        let late_turns = (self.turns - self.turns / 2) as f64;
        let answers: Vec<_> = calls.iter().filter(|call| call.is_answer()).collect();
        let late: Vec<_> = answers
            .iter()
            .copied()
            .filter(|call| is_late(call))
            .collect();
        let mean = |of: &dyn Fn(&StoryCall) -> f64| {
            late.iter().map(|call| of(call)).sum::<f64>() / late.len() as f64
        };

        let summaries = calls
            .iter()
            .filter(|call| call.prompt.starts_with(SUMMARY))
            .count();
        let anew: usize = calls
            .iter()
            .filter(|call| is_late(call))
            .map(|call| estimate(call.new_part(calls)))
            .sum();

        let figures = [
            (
                "whole answers in the prompt",
                "answers",
                mean(&|call| call.whole_answers(&answers) as f64),
                Some(Target::AtLeast(9.0)),
            ),
            (
                "summaries",
                "calls",
                summaries as f64,
                Some(Target::AtMost(6.0)),
            ),
            (
                "begins as the prompt before did",
                "%",
                mean(&|call| call.repeated_percent(&answers)),
                Some(Target::AtLeast(65.0)),
            ),
            (
                "a prompt",
                "tokens",
                mean(&|call| estimate(&call.prompt) as f64),
                None,
            ),
            (
                "read anew in all calls of a turn",
                "tokens",
                anew as f64 / late_turns,
                None,
            ),
        ];

        for (what, unit, value, target) in figures {
            let figure = Figure::new(format!("{}: {what}", self.name), unit, spread(&[value]));
            report.add(match target.filter(|_| self.name == USUAL.name) {
                Some(target) => figure.target(target),
                None => figure,
            });
        }

        if self.has_active_lore {
            let missing = answers.iter().flat_map(|call| {
                let entries = self.entries_in(call.turn).into_iter();
                entries.filter(|entry| !call.prompt.contains(&texts::entry_start(*entry)))
            });
            let name = format!("{}: named entries that are missing", self.name);
            report.add(
                Figure::new(name, "entries", spread(&[missing.count() as f64]))
                    .target(Target::AtMost(0.0)),
            );
        }
    }
}

impl StoryLog {
    /// A summary is as long as it may be.
    fn reply_to(&mut self, prompt: String) -> String {
        let label = format!("Answer {}.", self.calls.len());
        let reply = if prompt.starts_with(SUMMARY) {
            texts::prose(
                &label,
                words_asked_for(&prompt).unwrap_or(PERSON_SUMMARY_WORDS),
            )
        } else if prompt.starts_with(ANSWER) {
            format!("{label} {}", texts::prose(&label, ANSWER_WORDS))
        } else {
            "No.".to_owned()
        };
        self.calls.push(StoryCall {
            prompt,
            reply: reply.clone(),
            turn: self.turn,
        });
        reply
    }
}

fn words_asked_for(prompt: &str) -> Option<usize> {
    let (_, rest) = prompt.rsplit_once("in at most ")?;
    rest.split(' ').next()?.parse().ok()
}

impl StoryCall {
    fn is_answer(&self) -> bool {
        self.prompt.starts_with(ANSWER)
    }

    fn whole_answers(&self, answers: &[&Self]) -> usize {
        answers
            .iter()
            .filter(|other| self.prompt.contains(&other.reply))
            .count()
    }

    /// What follows the longest beginning that the prompt shares with one of an earlier turn.
    fn new_part(&self, calls: &[Self]) -> &str {
        let shared = calls
            .iter()
            .filter(|other| other.turn < self.turn)
            .map(|other| self.bytes_shared_with(other))
            .max();
        &self.prompt[self.prompt.floor_char_boundary(shared.unwrap_or(0))..]
    }

    /// How much of the prompt is the beginning of the same character's prompt before it.
    fn repeated_percent(&self, answers: &[&Self]) -> f64 {
        let shared = answers
            .iter()
            .rfind(|other| other.turn < self.turn && other.speaker() == self.speaker())
            .map_or(0, |other| self.bytes_shared_with(other));
        100.0 * shared as f64 / self.prompt.len() as f64
    }

    /// The prompt's first sentence, which names the character.
    fn speaker(&self) -> Option<&str> {
        self.prompt.split('.').next()
    }

    fn bytes_shared_with(&self, other: &Self) -> usize {
        other
            .prompt
            .bytes()
            .zip(self.prompt.bytes())
            .take_while(|(one, other)| one == other)
            .count()
    }
}
