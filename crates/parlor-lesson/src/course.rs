//! The lessons built into the program: `docs/teaching`, with `lessons.toml` as its table of contents.

use super::goal::Goal;
use anyhow::{Context, bail};
use include_dir::{Dir, include_dir};
use parlor_model::text::spelling::suggest;
use serde::Deserialize;
use std::sync::LazyLock;

static TEACHING: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../docs/teaching");
/// Files from outside that folder that a lesson may include.
const EXTRA_FILES: [(&str, &str); 3] = [
    (
        "alerts.yaml",
        include_str!("../../../deploy/observability/alerts.yaml"),
    ),
    (
        "operations.json",
        include_str!("../../../deploy/observability/dashboards/operations.json"),
    ),
    (
        "store-away.md",
        include_str!("../../../docs/runbooks/store-away.md"),
    ),
];
/// The subcommands that may be typed instead of a number, for suggestions.
const ACTIONS: [&str; 8] = [
    "list", "check", "show", "end", "run", "join", "leave", "board",
];

static COURSE: LazyLock<Course> =
    LazyLock::new(|| toml::from_str(file("lessons.toml")).expect("a test reads the lessons"));

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Course {
    lessons: Vec<Lesson>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Lesson {
    pub(super) number: u32,
    file: String,
    #[serde(default)]
    pub(super) servers: Vec<NeededServer>,
    /// Partitions per topic, on Kafka.
    pub(super) partitions: Option<u32>,
    /// The programs that must be installed.
    #[serde(default)]
    pub(super) programs: Vec<String>,
    /// The files that the lesson's folder starts with.
    #[serde(default)]
    pub(super) files: Vec<String>,
    /// The goals to reach, in order.
    #[serde(default)]
    pub(super) goals: Vec<Goal>,
    pub(super) question: String,
    pub(super) answers: Vec<LessonAnswer>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) enum NeededServer {
    #[serde(rename = "RabbitMQ")]
    RabbitMq,
    Kafka,
    #[serde(rename = "PostgreSQL")]
    Postgres,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LessonAnswer {
    pub(super) text: String,
    #[serde(default)]
    pub(super) right: bool,
    /// Shown to a student who chooses this answer: why it is right, or a hint.
    pub(super) reply: String,
}

impl NeededServer {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::RabbitMq => "RabbitMQ",
            Self::Kafka => "Kafka",
            Self::Postgres => "PostgreSQL",
        }
    }
}

impl Lesson {
    pub(super) fn text(&self) -> &'static str {
        file(&self.file)
    }

    /// Its heading, without the number.
    pub(super) fn title(&self) -> &'static str {
        let heading = self.text().lines().next().unwrap_or_default();
        heading.split_once(". ").map_or(heading, |(_, title)| title)
    }
}

pub(super) fn all() -> &'static [Lesson] {
    &COURSE.lessons
}

pub(super) fn numbered(number: u32) -> Option<&'static Lesson> {
    all().iter().find(|lesson| lesson.number == number)
}

/// The lesson whose number somebody typed.
pub(super) fn find(number: &str) -> anyhow::Result<&'static Lesson> {
    let Ok(parsed_number) = number.trim_end_matches('.').parse::<u32>() else {
        let hint = suggest(number, "the commands", ACTIONS).unwrap_or_default();
        bail!("'{number}' is not the number of a lesson (parlor lesson lists them): {hint}");
    };
    let last = all().len();
    numbered(parsed_number).with_context(|| {
        format!(
            "there is no lesson {parsed_number}: they go from 1 to {last}, and parlor lesson lists them"
        )
    })
}

/// The contents of a lesson file; empty if it doesn't exist.
pub(super) fn file(name: &str) -> &'static str {
    if let Some((_, text)) = EXTRA_FILES
        .iter()
        .find(|(extra_name, _)| *extra_name == name)
    {
        return text;
    }
    TEACHING
        .get_file(name)
        .and_then(|file| file.contents_utf8())
        .unwrap_or("")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lesson_has_its_number_its_files_and_one_right_answer() {
        for (number, lesson) in (1..).zip(all()) {
            assert!(
                lesson.number == number && lesson.text().starts_with(&format!("# {number}. ")),
                "{number}"
            );
            assert!(
                lesson.files.iter().all(|name| !file(name).is_empty()),
                "{number}"
            );
            assert_eq!(
                lesson.answers.iter().filter(|answer| answer.right).count(),
                1,
                "{number}"
            );
        }
    }
}
