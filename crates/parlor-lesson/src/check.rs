//! A student's progress: in one lesson, with a hint, and across all lessons.

use super::attempt::LessonAttempt;
use super::attendance::look_for_goals;
use super::class::Membership;
use super::course::{self, Lesson};
use super::progress::LessonProgress;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use std::path::Path;

/// Lists the lessons, each with its requirements and the student's progress.
pub(super) fn list(home: &Path) -> anyhow::Result<()> {
    for lesson in course::all() {
        let progress = progress_of(open_attempt(home, lesson).as_ref(), home, lesson);
        let is_done = progress.reached_count(lesson) == lesson.goals.len();
        let state = match (progress.is_begun(), is_done) {
            (false, _) => "",
            (_, true) if progress.is_understood() => "understood",
            (_, true) if !lesson.goals.is_empty() => "done",
            _ => "begun",
        };
        let mut needs: Vec<_> = lesson.servers.iter().map(|server| server.name()).collect();
        needs.extend(lesson.programs.iter().map(String::as_str));
        let number = lesson.number;
        let title = lesson.title();
        let needs = needs.join(", ");
        say(format!("{number:>2}  {title:<36} {state:<10}  {needs}").trim_end())?;
    }
    say("\nBegin one with: parlor lesson 1")
}

/// The progress of an open attempt, or else of the latest finished one.
fn progress_of(attempt: Option<&LessonAttempt>, home: &Path, lesson: &Lesson) -> LessonProgress {
    attempt.map_or_else(
        || LessonProgress::past(home, lesson),
        LessonAttempt::progress,
    )
}

/// The attempt that this shell is in, or else the latest one that is open.
fn open_attempt(home: &Path, lesson: &Lesson) -> Option<LessonAttempt> {
    let is_open_at_lesson =
        |attempt: &LessonAttempt| attempt.is_open() && attempt.record.lesson == lesson.number;
    LessonAttempt::current()
        .filter(is_open_at_lesson)
        .or_else(|| {
            LessonAttempt::all(home)
                .into_iter()
                .rfind(is_open_at_lesson)
        })
}

/// Says which goals are reached, and asks the question or judges its `answer`.
pub(super) async fn run(
    home: &Path,
    lesson: &Lesson,
    answer: Option<&str>,
) -> anyhow::Result<ExitStatus> {
    let attempt = open_attempt(home, lesson);
    // A lesson's shell has the address of its server in the variable `server`.
    if let (Some(current), Ok(url)) = (LessonAttempt::current(), std::env::var("server")) {
        look_for_goals(&current, &url).await;
    }
    let progress = progress_of(attempt.as_ref(), home, lesson);
    let is_open = attempt.is_some();

    say(&Terminal::stdout().bold(&format!("{}. {}", lesson.number, lesson.title())))?;
    let is_success = match answer {
        Some(letter) => judge(lesson, &progress, letter)?,
        None => print_goals(lesson, &progress, is_open)?,
    };

    if let Some(class) =
        attempt.map_or_else(|| Membership::read(home), |attempt| attempt.record.class)
    {
        class.report(lesson, &progress, is_open).await;
    }
    Ok(ExitStatus::success_if(is_success))
}

/// Prints the state of each goal. Returns true if all are reached.
fn print_goals(lesson: &Lesson, progress: &LessonProgress, is_open: bool) -> anyhow::Result<bool> {
    let number = lesson.number;
    let reached = progress.reached_count(lesson);
    for (index, goal) in lesson.goals.iter().enumerate() {
        let state = if index < reached { "done" } else { "not yet" };
        say(&format!("  {state:<8} {}", goal.what))?;
    }
    match lesson.goals.get(reached) {
        Some(goal) if is_open => say(&format!("Hint: {}", goal.hint))?,
        Some(_) => say(&format!(
            "Hint: only what is done inside the lesson counts. Begin it with: parlor lesson {number}"
        ))?,
        None if progress.is_understood() => say("Done and understood.")?,
        None => {
            say(if lesson.goals.is_empty() {
                "What you do in a cluster can't be seen from here."
            } else {
                "Done."
            })?;
            print_question(lesson)?;
        }
    }
    Ok(reached == lesson.goals.len())
}

/// Prints the lesson's question, with a letter for each answer.
fn print_question(lesson: &Lesson) -> anyhow::Result<()> {
    let number = lesson.number;
    say(&format!("\n{}", lesson.question))?;
    for (letter, answer) in ('a'..).zip(&lesson.answers) {
        say(&format!("  {letter}) {}", answer.text))?;
    }
    say(&format!(
        "\nAnswer with its letter, as in: parlor lesson check {number} a"
    ))
}

/// Prints the reply to an answer. Returns true if the answer is right.
fn judge(lesson: &Lesson, progress: &LessonProgress, letter: &str) -> anyhow::Result<bool> {
    let letter = letter.trim_end_matches(')');
    let (_, answer) = ('a'..)
        .zip(&lesson.answers)
        .find(|(answer_letter, _)| letter.eq_ignore_ascii_case(&answer_letter.to_string()))
        .context("answer with a, b or c")?;
    if answer.right {
        progress.mark_understood()?;
        say(&format!("Right. {}", answer.reply))?;
    } else {
        say(&format!("Not quite. Hint: {}", answer.reply))?;
    }
    Ok(answer.right)
}
