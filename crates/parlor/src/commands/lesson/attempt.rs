//! One go at a lesson: a folder, and what was reached in it.

use super::class::Membership;
use super::course::{self, Lesson};
use super::progress::LessonProgress;
use super::servers::LessonServers;
use crate::config::Settings;
use anyhow::Context;
use parlor_ports::private;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Names the folder of the attempt that a shell is in.
pub(super) const VARIABLE: &str = "PARLOR_LESSON";
/// How long processes may take to end with their lesson.
const END_WITHIN: Duration = Duration::from_secs(12);
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// Where all attempts of this person lie.
pub(super) fn home(settings: &Settings) -> anyhow::Result<PathBuf> {
    let of_current =
        std::env::var_os(VARIABLE).and_then(|folder| Some(Path::new(&folder).parent()?.to_owned()));
    Ok(std::path::absolute(
        of_current.unwrap_or_else(|| settings.data_dir.join("lessons")),
    )?)
}

/// What an attempt was set up with.
#[derive(Serialize, Deserialize)]
pub(super) struct AttemptRecord {
    lesson: u32,
    pub(super) servers: LessonServers,
    pub(super) class: Option<Membership>,
    /// It ends with the shell that was opened for it, and not only on request.
    pub(super) has_shell: bool,
}

pub(super) struct LessonAttempt {
    pub(super) folder: PathBuf,
    pub(super) record: AttemptRecord,
}

impl LessonAttempt {
    /// Makes the folder, with the files that the lesson brings. Whoever holds the file that is given back owns it.
    pub(super) fn create(
        home: &Path,
        lesson: &Lesson,
        servers: LessonServers,
        has_shell: bool,
    ) -> anyhow::Result<(Self, File)> {
        let folder = home.join(&servers.name);
        let record = AttemptRecord {
            lesson: lesson.number,
            servers,
            class: Membership::read(home),
            has_shell,
        };
        let attempt = Self { folder, record };
        let make = || {
            private::create_dir(&attempt.progress().0)?;
            let owner = private::create(&attempt.own("owner"))?;
            owner.lock()?;
            for name in &lesson.files {
                fs::write(attempt.folder.join(name), course::file(name))?;
            }
            fs::write(attempt.own("open"), "")?;
            fs::write(
                attempt.own("record.json"),
                serde_json::to_vec(&attempt.record)?,
            )?;
            anyhow::Ok(owner)
        };
        let owner = make().with_context(|| {
            format!(
                "'{}' can't be made: set --data-dir",
                attempt.folder.display()
            )
        })?;
        Ok((attempt, owner))
    }

    /// The one that this shell is in.
    pub(super) fn current() -> Option<Self> {
        Self::at(std::env::var_os(VARIABLE)?.into())
    }

    /// All that are not cleaned up, the latest last.
    pub(super) fn all(home: &Path) -> Vec<Self> {
        let folders = fs::read_dir(home).into_iter().flatten().flatten();
        let mut all: Vec<_> = folders.filter_map(|entry| Self::at(entry.path())).collect();
        all.sort_by_cached_key(|attempt| {
            attempt
                .own("record.json")
                .metadata()
                .and_then(|file| file.modified())
                .ok()
        });
        all
    }

    fn at(folder: PathBuf) -> Option<Self> {
        let record =
            serde_json::from_slice(&fs::read(folder.join(".lesson/record.json")).ok()?).ok()?;
        Some(Self { folder, record })
    }

    /// A file that is not the student's.
    pub(super) fn own(&self, name: &str) -> PathBuf {
        self.folder.join(".lesson").join(name)
    }

    pub(super) fn lesson(&self) -> anyhow::Result<&'static Lesson> {
        course::find(&self.record.lesson.to_string())
    }

    pub(super) fn progress(&self) -> LessonProgress {
        LessonProgress(self.own("progress"))
    }

    pub(super) fn is_open(&self) -> bool {
        self.own("open").exists()
    }

    /// Whether the process lives that opened a shell for it.
    pub(super) fn is_owned(&self) -> bool {
        File::open(self.own("owner")).is_ok_and(|owner| owner.try_lock_shared().is_err())
    }

    /// Its end waits for whoever holds this file.
    pub(super) fn attend(&self) -> Option<File> {
        let file = private::create(&self.own("attendance")).ok()?;
        file.lock_shared().ok().map(|()| file)
    }

    /// Tells its processes to end, and waits for them.
    pub(super) async fn close(&self) {
        // Somebody else may have closed it.
        let _ = fs::remove_file(self.own("open"));
        let (began, attendance) = (Instant::now(), File::open(self.own("attendance")));
        while attendance
            .as_ref()
            .is_ok_and(|file| file.try_lock().is_err())
            && began.elapsed() < END_WITHIN
        {
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// Closes it, keeps what was reached, and takes all else away.
    ///
    /// # Errors
    /// A server is away: then the folder stays, for another try.
    pub(super) async fn end(&self) -> anyhow::Result<()> {
        self.close().await;
        let (lesson, progress) = (self.lesson()?, self.progress());
        if let Some(home) = self.folder.parent().filter(|_| progress.is_begun()) {
            let past = LessonProgress::past(home, lesson);
            if let Some(class) = &self.record.class {
                class.report(lesson, &progress, false).await;
            }
            if past.is_begun() {
                fs::remove_dir_all(&past.0)?;
            }
            fs::rename(&progress.0, &past.0)?;
        }
        let cleared = self.record.servers.clear(&self.folder).await;
        cleared.with_context(|| {
            format!(
                "lesson {} is not cleaned up yet; later: parlor lesson end",
                lesson.number
            )
        })?;
        match fs::remove_dir_all(&self.folder) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(error.into()),
            _ => Ok(()),
        }
    }
}
