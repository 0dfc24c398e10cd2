//! Python with packages, for tests that read Parlor's output with other people's programs.

use crate::binary::profile_dir;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// A Python that has these packages (`name==version`). They are installed once, beside the binary under test,
/// and stay there for the next run.
///
/// # Panics
/// There is no Python with `venv`, a package can't be installed, or the test runs in the first tier.
pub fn python_with(packages: &[&str]) -> PathBuf {
    assert!(
        std::env::var_os("PARLOR_TEST_FIRST_TIER").is_none(),
        "`make test` installs nothing: mark this test with #[ignore = \"installs Python packages: make test-all\"]"
    );

    let wanted = packages.join(" ");
    let dir = profile_dir()
        .with_file_name("python-for-tests")
        .join(packages[0]);
    std::fs::create_dir_all(&dir).expect("target/ can be written");
    // Other tests may be installing the same packages at the same time.
    let lock = File::create(dir.join("lock")).expect("target/ can be written");
    lock.lock().expect("a file can be locked");
    let python = dir.join("venv/bin/python");
    let noted = dir.join("packages");
    if std::fs::read_to_string(&noted).is_ok_and(|there| there == wanted) {
        return python;
    }
    let _ = std::fs::remove_dir_all(dir.join("venv"));
    run(Path::new("python3"), &["-m", "venv", "venv"], &dir);
    let install = [
        "-m",
        "pip",
        "install",
        "--quiet",
        "--no-compile",
        "--disable-pip-version-check",
    ];
    run(&python, &[&install[..], packages].concat(), &dir);
    std::fs::write(noted, wanted).expect("target/ can be written");
    python
}

fn run(program: &Path, args: &[&str], dir: &Path) {
    let output = Command::new(program)
        .args(args)
        .current_dir(dir)
        .stdin(Stdio::null())
        .output()
        .unwrap_or_else(|error| panic!("'{}' is needed: {error}", program.display()));
    assert!(
        output.status.success(),
        "{} {}:\n{}",
        program.display(),
        args.join(" "),
        String::from_utf8_lossy(&output.stderr)
    );
}
