//! Checks and completes the settings that name a file or a directory.

use super::{Environment, Settings};
use anyhow::Context;
use parlor_check::BACKSLASH_HELP;
use std::path::{Path, PathBuf};

impl Settings {
    /// Refuses a Windows path whose backslashes were taken for escapes, as in `"C:\temp"`.
    pub(super) fn check_paths(&self) -> anyhow::Result<()> {
        let paths = [
            ("data_dir", self.data_dir.to_str()),
            (
                "log_file",
                self.log_file.as_ref().and_then(|file| file.to_str()),
            ),
            ("store", self.store.strip_prefix("sqlite:")),
        ];
        for (key, path) in paths {
            // The path begins with a drive, such as `C:`, and an escape has put a control character into it.
            let is_mangled =
                |path: &str| path.get(1..2) == Some(":") && path.contains(char::is_control);
            anyhow::ensure!(
                !path.is_some_and(is_mangled),
                "setting '{key}' has a tab or another control character in it; {BACKSLASH_HELP}"
            );
        }
        Ok(())
    }

    /// Replaces a leading `~` in each path with the home directory. Returns a warning for each path that stays as it
    /// is, because an earlier version has taken the `~` for the name of a folder.
    pub(super) fn expand_home(&mut self) -> anyhow::Result<Vec<String>> {
        let mut warnings = Vec::new();
        self.data_dir = in_home_unless_used("data_dir", &self.data_dir, &mut warnings)?;
        if let Some(file) = &mut self.log_file {
            *file = in_home_unless_used("log_file", file, &mut warnings)?;
        }

        if let Some(address) = self.store.strip_prefix("sqlite:")
            && let address = address.strip_prefix("//").unwrap_or(address)
            && address.starts_with('~')
        {
            let (file, options) = address.split_at(address.find('?').unwrap_or(address.len()));
            let file = in_home_unless_used("store", Path::new(file), &mut warnings)?;
            self.store = format!("sqlite:{}{options}", file.display());
        }
        Ok(warnings)
    }
}

/// Replaces a leading `~` in the variables that name the file of a key or a password.
pub(super) fn expand_home_in_variables(env: &mut Environment) {
    for (_, entry) in env.iter_mut().filter(|(name, _)| name.ends_with("_FILE")) {
        if let Ok(path) = in_home(Path::new(&entry.value)) {
            entry.value = path.display().to_string();
        }
    }
}

/// The path with the home directory in place of a leading `~`.
pub(super) fn in_home(path: &Path) -> anyhow::Result<PathBuf> {
    let Ok(below_home) = path.strip_prefix("~") else {
        return Ok(path.to_owned());
    };
    let home = std::env::home_dir().with_context(|| {
        format!(
            "'{}' begins with ~, but the home directory is not known: write the full path",
            path.display()
        )
    })?;
    Ok(home.join(below_home))
}

fn has_data(path: &Path) -> bool {
    path.is_file()
        || path
            .read_dir()
            .is_ok_and(|mut files| files.next().is_some())
}

/// Expands a leading `~`, unless a folder that is literally named `~` has data at this path. That path then stays in
/// use, with a warning.
fn in_home_unless_used(
    key: &str,
    path: &Path,
    warnings: &mut Vec<String>,
) -> anyhow::Result<PathBuf> {
    if !path.starts_with("~") || !has_data(path) {
        return in_home(path);
    }

    let path_in_use = std::path::absolute(path)?;
    warnings.push(format!(
        "setting '{key}': an earlier version has put its data into a folder named ~, so '{}' is still used, but only by \
         what is started in this directory. To use the home directory, stop the server and move it to '{}'",
        path_in_use.display(),
        in_home(path).as_deref().unwrap_or(path).display()
    ));
    Ok(path_in_use)
}
