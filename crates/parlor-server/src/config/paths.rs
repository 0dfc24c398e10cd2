//! Checks the settings that name a file or a directory.

use super::Settings;
use parlor_check::BACKSLASH_HELP;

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
            let is_mangled =
                |path: &str| path.get(1..2) == Some(":") && path.contains(char::is_control);
            anyhow::ensure!(
                !path.is_some_and(is_mangled),
                "setting '{key}' has a tab or another control character in it; {BACKSLASH_HELP}"
            );
        }
        Ok(())
    }
}
