//! `parlor lesson`: the lessons of `docs/teaching`, each in its own environment.
//!
//! An *attempt* is a folder with unique names, ports and a schema, and a shell whose variables point to them
//! (`attempt`, `shell`). Servers started there end with the attempt, and record which *goals* they have seen reached
//! (`attendance`); `check` reads those records. A student who has joined a class reports to its `board`.

mod attempt;
mod attendance;
mod board;
mod check;
mod class;
mod course;
mod goal;
mod ports;
mod progress;
mod servers;
mod shell;
mod text;

pub use attendance::attend;

use self::attempt::LessonAttempt;
use self::course::Lesson;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_server::config::Config;
use std::ffi::OsString;

#[derive(Debug, clap::Args)]
pub struct LessonArgs {
    /// The lesson to set up; leave it out to list them
    #[arg(value_name = "NUMBER")]
    lesson: Option<String>,
    #[command(subcommand)]
    action: Option<LessonAction>,
}

#[derive(Debug, clap::Subcommand)]
enum LessonAction {
    /// Say whether a lesson is done and understood, with a hint
    Check {
        /// Which lesson [default: the one you are in]
        #[arg(value_name = "NUMBER")]
        lesson: Option<String>,
        /// Your answer to its question: a, b or c
        answer: Option<String>,
    },
    /// Print a lesson without setting it up
    Show {
        /// Which lesson [default: the one you are in]
        #[arg(value_name = "NUMBER")]
        lesson: Option<String>,
    },
    /// Clean up the lesson you are in; outside of one, all that were left behind
    End,
    /// Run a program that ends with the lesson
    Run {
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        command: Vec<OsString>,
    },
    /// Join a class: use its servers, and appear on its board
    Join {
        /// The address that the teacher's board printed
        address: String,
        /// Your name on the board
        #[arg(long)]
        name: String,
    },
    /// Leave the class
    Leave,
    /// For the teacher: hand out the servers of --bus, --store and --kafka, and show who is where
    Board {
        /// The class's Kafka: kafka://host:9092
        #[arg(long, value_name = "URL")]
        kafka: Option<String>,
    },
}

pub async fn run(config: &Config, args: LessonArgs) -> anyhow::Result<ExitStatus> {
    parlor_os::UnixFeature::Lessons.require()?;
    let home = attempt::home(&config.settings)?;
    match (args.action, args.lesson) {
        (None, None) => check::list(&home)?,
        (None, Some(word)) if word == "list" => check::list(&home)?,
        (None, Some(number)) => shell::begin(config, &home, course::find(&number)?).await?,
        (Some(LessonAction::Check { lesson, answer }), _) => {
            // Inside a lesson, `check b` gives only the answer, which clap has taken for the lesson's number.
            let (lesson, answer) = match (lesson, answer) {
                (Some(letter), None)
                    if letter.len() == 1 && letter.starts_with(char::is_alphabetic) =>
                {
                    (None, Some(letter))
                }
                unchanged => unchanged,
            };
            return check::run(&home, named_or_current(lesson)?, answer.as_deref()).await;
        }
        (Some(LessonAction::Show { lesson }), _) => {
            say(&text::for_terminal(named_or_current(lesson)?.text()))?
        }
        (Some(LessonAction::End), _) => shell::end(&home).await?,
        (Some(LessonAction::Run { command }), _) => return attendance::run(&command).await,
        (Some(LessonAction::Join { address, name }), _) => {
            class::join(&home, &address, &name).await?
        }
        (Some(LessonAction::Leave), _) => class::leave(&home)?,
        (Some(LessonAction::Board { kafka }), _) => board::serve(config, &home, kafka).await?,
    }
    Ok(ExitStatus::Success)
}

fn named_or_current(number: Option<String>) -> anyhow::Result<&'static Lesson> {
    match number {
        Some(number) => course::find(&number),
        None => LessonAttempt::current()
            .context("say which lesson, as in: parlor lesson check 2")?
            .lesson(),
    }
}
