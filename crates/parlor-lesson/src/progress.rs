//! How far a student has come in a lesson.

use super::course::Lesson;
use parlor_os::private;
use std::fs;
use std::path::{Path, PathBuf};

/// Which goals are reached, and whether the question is answered. Each is an empty file, so that several processes
/// can record progress.
pub(super) struct LessonProgress(pub(super) PathBuf);

impl LessonProgress {
    /// The progress of the latest finished attempt at a lesson.
    pub(super) fn past(home: &Path, lesson: &Lesson) -> Self {
        Self(home.join(format!("past-{}", lesson.number)))
    }

    pub(super) fn is_begun(&self) -> bool {
        self.0.is_dir()
    }

    /// How many goals are reached.
    pub(super) fn reached_count(&self, lesson: &Lesson) -> usize {
        (0..lesson.goals.len())
            .take_while(|goal| self.0.join(goal.to_string()).exists())
            .count()
    }

    pub(super) fn mark_reached(&self, goal: usize) -> std::io::Result<()> {
        fs::write(self.0.join(goal.to_string()), "")
    }

    pub(super) fn is_understood(&self) -> bool {
        self.0.join("understood").exists()
    }

    pub(super) fn mark_understood(&self) -> std::io::Result<()> {
        private::create_dir(&self.0)?;
        fs::write(self.0.join("understood"), "")
    }
}
