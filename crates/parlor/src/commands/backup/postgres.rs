//! Backs up and restores with PostgreSQL's own tools, which know every version of the server and of their format.

use anyhow::{Context, bail};
use parlor_console::output::unwritable;
use parlor_model::private;
use parlor_server::config::redact;
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::Stdio;
use tokio::process::Command;

/// Dumps a consistent snapshot of the database into `file`.
pub(super) async fn dump(store: &str, file: &Path) -> anyhow::Result<()> {
    let mut command = command("pg_dump", store);
    command
        .args(["--format=custom", "--no-owner", "--no-privileges"])
        .arg("--file")
        .arg(file);
    run("pg_dump", command).await
}

/// Loads a dump in one transaction, all or nothing. With `replace` it replaces the existing data.
pub(super) async fn load(store: &str, file: &Path, replace: bool) -> anyhow::Result<()> {
    if replace {
        return replace_all(store, file).await;
    }
    let mut command = command("pg_restore", store);
    command.args(["--single-transaction", "--exit-on-error", "--no-owner"]);
    command.arg("--no-privileges").arg(file);
    run("pg_restore", command).await.with_context(|| {
        format!(
            "nothing was changed. If {} is not empty, stop the servers and add --replace, which \
             deletes what is in it",
            redact(store)
        )
    })
}

/// `pg_restore --clean` can't drop partitions one by one. So the whole dump is first converted to a script, which
/// `psql` runs in the same transaction that drops the existing data.
async fn replace_all(store: &str, file: &Path) -> anyhow::Result<()> {
    let script = super::with_suffix(file, ".sql");
    private::create(&script).with_context(|| unwritable(&script))?;
    let loaded = load_by_script(store, file, &script).await;
    // The script holds everything that was said.
    if script.exists() {
        std::fs::remove_file(&script)
            .with_context(|| format!("remove '{}' by hand", script.display()))?;
    }
    loaded.context("nothing was changed")
}

async fn load_by_script(store: &str, file: &Path, script: &Path) -> anyhow::Result<()> {
    let mut unpack = Command::new("pg_restore");
    unpack.args(["--no-owner", "--no-privileges", "--file"]);
    unpack.arg(script).arg(file).stdin(Stdio::null());
    run("pg_restore", unpack).await?;
    let mut load = command("psql", store);
    load.args(["--no-psqlrc", "--quiet", "--single-transaction"]);
    load.args(["--set=ON_ERROR_STOP=1", "--output=/dev/null"]);
    let drop_all = "DROP SCHEMA public CASCADE; CREATE SCHEMA public";
    load.args(["--command", drop_all, "--file"]).arg(script);
    run("psql", load).await
}

/// Whether a file starts with a dump's signature.
pub(super) fn is_dump(file: &Path) -> bool {
    let mut start = [0; 5];
    let read = File::open(file).and_then(|mut file| file.read_exact(&mut start));
    read.is_ok() && &start == b"PGDMP"
}

/// Passes the rows of a dump to `read`, as a script for `psql`. Needs no server. Blocks.
pub(super) fn read_data(
    file: &Path,
    read: impl FnOnce(&mut dyn BufRead) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut unpack = std::process::Command::new("pg_restore");
    unpack.args(["--data-only", "--file=-"]).arg(file);
    let unpack = unpack
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = unpack
        .spawn()
        .with_context(|| not_installed("pg_restore"))?;
    let output = child.stdout.take();
    let output = output.context("the output of pg_restore can't be read")?;
    let result = read(&mut BufReader::new(output));
    let ended = child.wait_with_output()?;
    // If `read` gave up first, `pg_restore` was killed by a signal.
    if ended.status.code().is_some_and(|code| code != 0)
        || (result.is_ok() && !ended.status.success())
    {
        bail!(
            "nothing was changed: {}",
            String::from_utf8_lossy(&ended.stderr).trim()
        );
    }
    result.context("nothing was changed")
}

fn not_installed(program: &str) -> String {
    format!(
        "{program} can't be started: install PostgreSQL's client programs, as new as the server"
    )
}

/// Builds the command for a database. The password is passed in the environment, which other users can't see.
fn command(program: &str, store: &str) -> Command {
    let (address, password) = without_password(store);
    let mut command = Command::new(program);
    command.arg("--dbname").arg(address).stdin(Stdio::null());
    if let Some(password) = password {
        command.env("PGPASSWORD", password);
    }
    command
}

async fn run(program: &str, mut command: Command) -> anyhow::Result<()> {
    let ended = command
        .output()
        .await
        .with_context(|| not_installed(program))?;
    if !ended.status.success() {
        let said = String::from_utf8_lossy(&ended.stderr);
        // The rest is the full text of the failed statement.
        let reason = said.split("Command was:").next().unwrap_or_default();
        bail!("{program}: {}", reason.trim());
    }
    Ok(())
}

/// Splits an address into the address without its password, and the password.
fn without_password(store: &str) -> (String, Option<String>) {
    let (address, password) = split_password(store).unzip();
    (address.unwrap_or_else(|| store.to_owned()), password)
}

fn split_password(store: &str) -> Option<(String, String)> {
    let (scheme, rest) = store.split_once("://")?;
    let end = rest.find(['/', '?']).unwrap_or(rest.len());
    let (authority, path) = rest.split_at(end);
    let (user, host) = authority.rsplit_once('@')?;
    let (name, password) = user.split_once(':')?;
    let address = format!("{scheme}://{name}@{host}{path}");
    Some((address, unescape(password)))
}

/// Decodes a URL's percent escapes.
fn unescape(text: &str) -> String {
    let mut bytes = Vec::new();
    let mut rest = text.as_bytes();
    while let [first, tail @ ..] = rest {
        let escaped = match (first, tail) {
            (b'%', [a, b, ..]) => std::str::from_utf8(&[*a, *b])
                .ok()
                .and_then(|hex| u8::from_str_radix(hex, 16).ok()),
            _ => None,
        };
        bytes.push(escaped.unwrap_or(*first));
        rest = if escaped.is_some() { &tail[2..] } else { tail };
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_never_gets_into_the_list_of_processes() {
        let (address, password) = without_password("postgres://a:p%40ss%@h:1/d?sslmode=require");
        assert_eq!(address, "postgres://a@h:1/d?sslmode=require");
        assert_eq!(password.as_deref(), Some("p@ss%"));
        assert_eq!(without_password("postgres://h/d").1, None);
    }
}
