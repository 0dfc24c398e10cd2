//! One attempt at a lesson: a folder, and the progress made in it.

use super::class::Membership;
use super::course::{self, Lesson};
use super::progress::LessonProgress;
use super::servers::LessonServers;
use anyhow::Context;
use parlor_os::private;
use parlor_server::config::Settings;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The environment variable with the folder of the attempt that a shell is in.
pub(super) const VARIABLE: &str = "PARLOR_LESSON";
/// How long processes get to exit when their lesson ends.
const END_WITHIN: Duration = Duration::from_secs(12);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The directory that holds all of this user's attempts.
pub(super) fn home(settings: &Settings) -> anyhow::Result<PathBuf> {
    let home = std::env::var_os(VARIABLE)
        .and_then(|folder| Some(Path::new(&folder).parent()?.to_owned()))
        .unwrap_or_else(|| settings.data_dir.join("lessons"));
    Ok(std::path::absolute(home)?)
}

/// What an attempt was set up with.
#[derive(Serialize, Deserialize)]
pub(super) struct AttemptRecord {
    pub(super) lesson: u32,
    pub(super) servers: LessonServers,
    pub(super) class: Option<Membership>,
    /// The attempt ends with the shell that was opened for it, not only on request.
    pub(super) has_shell: bool,
}

pub(super) struct LessonAttempt {
    pub(super) folder: PathBuf,
    pub(super) record: AttemptRecord,
}

impl LessonAttempt {
    /// Creates the folder with the lesson's files. The holder of the returned locked file owns the attempt.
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

        let folder = attempt.folder.display();
        let owner = attempt
            .write_files(lesson)
            .with_context(|| format!("'{folder}' can't be made: set --data-dir"))?;
        Ok((attempt, owner))
    }

    /// Writes the attempt's files, and returns the `owner` file, locked.
    fn write_files(&self, lesson: &Lesson) -> anyhow::Result<File> {
        private::create_dir(&self.progress().0)?;
        let owner = private::create(&self.internal_path("owner"))?;
        owner.lock()?;
        for name in &lesson.files {
            fs::write(self.folder.join(name), course::file(name))?;
        }
        fs::write(self.internal_path("open"), "")?;
        let record = serde_json::to_vec(&self.record)?;
        fs::write(self.internal_path("record.json"), record)?;
        Ok(owner)
    }

    /// The attempt that this shell is in.
    pub(super) fn current() -> Option<Self> {
        Self::from_folder(std::env::var_os(VARIABLE)?.into())
    }

    /// All attempts that have not been cleaned up, oldest first.
    pub(super) fn all(home: &Path) -> Vec<Self> {
        let mut all: Vec<_> = fs::read_dir(home)
            .into_iter()
            // The two `flatten` calls skip a directory and entries that can't be read.
            .flatten()
            .flatten()
            .filter_map(|entry| Self::from_folder(entry.path()))
            .collect();
        all.sort_by_cached_key(|attempt| {
            attempt
                .internal_path("record.json")
                .metadata()
                .and_then(|file| file.modified())
                .ok()
        });
        all
    }

    /// Reads the attempt in this folder. `None` if the folder has no readable record.
    fn from_folder(folder: PathBuf) -> Option<Self> {
        let record =
            serde_json::from_slice(&fs::read(folder.join(".lesson/record.json")).ok()?).ok()?;
        Some(Self { folder, record })
    }

    /// The path of an internal file, as opposed to the student's.
    pub(super) fn internal_path(&self, name: &str) -> PathBuf {
        self.folder.join(".lesson").join(name)
    }

    pub(super) fn lesson(&self) -> anyhow::Result<&'static Lesson> {
        course::find(&self.record.lesson.to_string())
    }

    pub(super) fn progress(&self) -> LessonProgress {
        LessonProgress(self.internal_path("progress"))
    }

    pub(super) fn is_open(&self) -> bool {
        self.internal_path("open").exists()
    }

    /// Whether the process that opened a shell for this attempt is still alive.
    pub(super) fn is_owned(&self) -> bool {
        File::open(self.internal_path("owner")).is_ok_and(|owner| owner.try_lock_shared().is_err())
    }

    /// Takes a shared lock; closing the attempt waits until the returned file is released.
    pub(super) fn attend(&self) -> Option<File> {
        let file = private::create(&self.internal_path("attendance")).ok()?;
        file.lock_shared().ok().map(|()| file)
    }

    /// Tells the attempt's processes to end, and waits for them.
    pub(super) async fn close(&self) {
        // Somebody else may have closed it.
        let _ = fs::remove_file(self.internal_path("open"));
        let began = Instant::now();
        // Without this file, no process has ever attended.
        let Ok(attendance) = File::open(self.internal_path("attendance")) else {
            return;
        };
        while attendance.try_lock().is_err() && began.elapsed() < END_WITHIN {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Closes the attempt, saves its progress, and deletes everything else.
    ///
    /// # Errors
    /// Fails if a server is unavailable; the folder is then kept for another try.
    pub(super) async fn end(&self) -> anyhow::Result<()> {
        self.close().await;

        let lesson = self.lesson()?;
        let progress = self.progress();
        // The progress replaces that of the previous attempt at this lesson.
        if let Some(home) = self.folder.parent()
            && progress.is_begun()
        {
            let past = LessonProgress::past(home, lesson);
            if let Some(class) = &self.record.class {
                let is_open = false;
                class.report(lesson, &progress, is_open).await;
            }
            if past.is_begun() {
                fs::remove_dir_all(&past.0)?;
            }
            fs::rename(&progress.0, &past.0)?;
        }

        self.record
            .servers
            .clear(&self.folder)
            .await
            .with_context(|| {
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
