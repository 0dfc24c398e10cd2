//! What adapters find out about the servers that they talk to, for `parlor doctor`.

/// A server's version, and anything about it that will cause trouble.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ServerReport {
    /// Name and version, such as `PostgreSQL 18.1`; empty where there is no server, or it does not say.
    pub version: String,
    /// Settings and versions that will make trouble.
    pub warnings: Vec<ServerWarning>,
}

/// Something about a server that should be changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerWarning {
    pub problem: String,
    pub remedy: String,
}

impl ServerReport {
    /// A report for this server name and version, with a warning if it is older than `oldest`, the oldest version
    /// that Parlor is tested with.
    pub fn of(name: &str, version: &str, oldest: &str) -> Self {
        let mut report = Self {
            version: format!("{name} {version}"),
            warnings: Vec::new(),
        };
        if version_numbers(version) < version_numbers(oldest) {
            report.warn(
                format!(
                    "{name} {version} is older than {oldest}, the oldest that Parlor is tested with"
                ),
                "update it: docs/run/deploying.md lists the versions",
            );
        }
        report
    }

    pub fn warn(&mut self, problem: impl Into<String>, remedy: impl Into<String>) {
        self.warnings.push(ServerWarning {
            problem: problem.into(),
            remedy: remedy.into(),
        });
    }
}

/// `15.18 (Debian 15.18-0)` → 15, 18.
fn version_numbers(version: &str) -> Vec<u32> {
    let end = version.find(|c: char| c != '.' && !c.is_ascii_digit());
    let version = &version[..end.unwrap_or(version.len())];
    version.split('.').map_while(|n| n.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_their_numbers() {
        let is_old = |version| !ServerReport::of("X", version, "3.10").warnings.is_empty();
        assert!(!is_old("3.10.8") && !is_old("4.2.5-rc.1") && !is_old("10 (Debian)"));
        assert!(is_old("3.9.29") && is_old("3") && is_old("2.99"));
    }
}
