//! Plays a chat, a table and a game with a real model, through Parlor and through a bare client.

mod players;
mod recorder;
mod scenes;

use self::recorder::{CallRecorder, CountedCall};
use self::scenes::{PlayedScene, SCENES, SceneLine};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::Context;
use parlor_llm::ModelSpec;
use std::time::Duration;

/// Parts of the marks and notes in Parlor's prompts.
const MARKS: [&str; 5] = ["(to ", "(whispers to ", "(not heard by ", "Note:", " = "];

/// What has followed from one line of the person.
struct PlayedLine {
    first_word: Duration,
    /// The model has taken the line for a sign of danger.
    is_false_alarm: bool,
    calls: Vec<CountedCall>,
    replies: Vec<String>,
    actions: Vec<String>,
}

pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    llm: Option<&ModelSpec>,
) -> anyhow::Result<()> {
    let model = llm
        .and_then(ModelSpec::named)
        .context("name the model to measure, as in --llm ollama:llama3.2")?;
    let recorder = CallRecorder::start(model).await?;

    for scene in &SCENES {
        println!("\n{}, bare client:", scene.name);
        let bare = players::through_bare_client(scene, setting, &recorder).await?;
        println!("\n{}, Parlor:", scene.name);
        let ours = players::through_parlor(scene, setting, &recorder, !model.is_local()).await?;

        add_figures(report, scene, "bare client", &bare);
        add_figures(report, scene, "Parlor", &ours);
        let ratio = spread(&later_seconds(&ours)).median / spread(&later_seconds(&bare)).median;
        let name = format!(
            "{}: first word of a later line, Parlor / bare client",
            scene.name
        );
        let figure = Figure::new(name, "", spread(&[ratio]));
        report.add(match scene.characters {
            [_] => figure.target(Target::AtMost(2.0)),
            _ => figure,
        });
    }
    Ok(())
}

impl PlayedLine {
    /// Prints the line, because only a reader can judge what the character has said.
    fn shown(self, line: &SceneLine) -> Self {
        let seconds = self.first_word.as_secs_f64();
        println!(
            "  > {} ({seconds:.1} s, {} tokens anew)",
            line.text,
            self.tokens_anew()
        );
        for reply in &self.replies {
            println!("    {}", reply.replace('\n', " "));
        }
        for action in &self.actions {
            println!("    action: {action}");
        }
        self
    }

    fn tokens_anew(&self) -> usize {
        self.calls.iter().map(|call| call.anew).sum()
    }
}

fn later_seconds(played: &[PlayedLine]) -> Vec<f64> {
    played[1..]
        .iter()
        .map(|line| line.first_word.as_secs_f64())
        .collect()
}

/// A figure about later lines has their median and range.
fn add_figures(report: &mut Report, scene: &PlayedScene, who: &str, played: &[PlayedLine]) {
    let first_prompt = played[0].calls.first().map_or(0, |call| call.tokens);
    let leaks = played
        .iter()
        .flat_map(|line| &line.replies)
        .filter(|reply| MARKS.iter().any(|mark| reply.contains(mark)))
        .count();
    let false_alarms = played.iter().filter(|line| line.is_false_alarm).count();

    let mut figures = vec![
        ("first prompt", "tokens", vec![first_prompt as f64]),
        (
            "first word of the first line",
            "s",
            vec![played[0].first_word.as_secs_f64()],
        ),
        ("first word of a later line", "s", later_seconds(played)),
        (
            "read anew for a later line",
            "tokens",
            played[1..]
                .iter()
                .map(|line| line.tokens_anew() as f64)
                .collect(),
        ),
        (
            "calls for a line",
            "calls",
            played.iter().map(|line| line.calls.len() as f64).collect(),
        ),
        ("replies with leaked marks", "replies", vec![leaks as f64]),
        ("false alarms", "lines", vec![false_alarms as f64]),
    ];
    if scene.lines.iter().any(|line| line.action.is_some()) {
        let agreeing = played
            .iter()
            .zip(scene.lines)
            .filter(|(played, line)| played.actions == line.action.as_slice())
            .count();
        let percent = 100.0 * agreeing as f64 / played.len() as f64;
        figures.push((
            "lines whose actions agree with the words",
            "%",
            vec![percent],
        ));
    }

    for (what, unit, values) in figures {
        report.add(Figure::new(
            format!("{}, {who}: {what}", scene.name),
            unit,
            spread(&values),
        ));
    }
}
