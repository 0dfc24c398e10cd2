//! Backs up and restores with PostgreSQL's own tools, which support every version of the server and
//! of the dump format.

use anyhow::{Context, bail};
use parlor_model::SystemClock;
use parlor_model::process::container;
use parlor_model::text::percent_decoded;
use parlor_model::text::server_url::{ServerUrl, UnreadableUrl};
use parlor_ports::store::StoreAdmin;
use parlor_store_postgres::{PostgresOptions, PostgresStore, without_schema};
use std::fs::File;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use tokio::process::Command;

pub(super) async fn connect(store: &str) -> anyhow::Result<PostgresStore> {
    let options = PostgresOptions::default();
    Ok(PostgresStore::connect(store, options, Arc::new(SystemClock)).await?)
}

/// Dumps a consistent snapshot of the database into `file`, without the tables of other programs.
pub(super) async fn dump(store: &str, file: &Path) -> anyhow::Result<()> {
    let mut command = command("pg_dump", store)?;
    command.args(["--format=custom", "--no-owner", "--no-privileges"]);
    for relation in foreign_relations(store).await? {
        command.arg("--exclude-table").arg(relation);
    }
    command.arg("--file").arg(file);
    run(command).await
}

/// The relations in the database that belong to other programs.
async fn foreign_relations(store: &str) -> anyhow::Result<Vec<String>> {
    let store = connect(store).await?;
    let foreign = match store.own_objects().await {
        Ok(parlor_objects) if parlor_objects.is_empty() => {
            bail!("the database holds no store of Parlor's: check --store")
        }
        Ok(parlor_objects) => store.foreign_relations(&parlor_objects).await?,
        Err(error) if error.is_retryable() => return Err(error.into()),
        // A newer version has added tables that this one doesn't know, so nothing is left out.
        Err(_) => Vec::new(),
    };
    store.close().await;
    Ok(foreign)
}

/// Builds a command that reads a dump without connecting to a server.
pub(super) fn dump_reader(file: &Path, args: &[&str]) -> Command {
    let mut command = Command::new("pg_restore");
    command.args(args).arg(file).stdin(Stdio::null());
    command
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

    let output = child
        .stdout
        .take()
        .context("the output of pg_restore can't be read")?;
    let result = read(&mut BufReader::new(output));

    let finished = child.wait_with_output()?;
    // If `read` stopped early, `pg_restore` was killed by a signal, and the error of `read` is the
    // one to report.
    let exited_with_error = finished.status.code().is_some_and(|code| code != 0);
    if exited_with_error || (result.is_ok() && !finished.status.success()) {
        bail!("{}", String::from_utf8_lossy(&finished.stderr).trim());
    }
    result
}

fn not_installed(program: &str) -> String {
    if container::is_in_container() {
        return format!(
            "{program} is not in this container: use the one in PostgreSQL's container, as \
             docs/run/compose.md shows under \"Backups\""
        );
    }
    format!(
        "{program} can't be started: install PostgreSQL's client programs, as new as the server, and add their \
         directory to PATH"
    )
}

/// Builds the command for a database. The password is passed in the environment, which other users can't see.
pub(super) fn command(program: &str, store: &str) -> anyhow::Result<Command> {
    let (store_url, _schema) = without_schema(store);
    let (address, password) = without_password(&store_url).context("setting 'store'")?;
    let mut command = Command::new(program);
    command.arg("--dbname").arg(address).stdin(Stdio::null());
    if let Some(password) = password {
        command.env("PGPASSWORD", password);
    }
    Ok(command)
}

pub(super) async fn run(command: Command) -> anyhow::Result<()> {
    output_of(command).await.map(drop)
}

pub(super) async fn output_of(mut command: Command) -> anyhow::Result<String> {
    let program = command.as_std().get_program().display().to_string();
    let output = command
        .output()
        .await
        .with_context(|| not_installed(&program))?;

    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        // What follows "Command was:" is the full text of the failed statement, which is left out.
        let reason = stderr.split("Command was:").next().unwrap_or_default();
        let reason = reason
            .strip_prefix(&format!("{program}:"))
            .unwrap_or(reason);
        bail!("{program}: {}", reason.trim());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Splits an address into the address without its password, and the password.
fn without_password(store: &str) -> Result<(String, Option<String>), UnreadableUrl> {
    let mut url = ServerUrl::parse(store)?;
    // A password among the parameters overrides the one before the host.
    let before_host = url.password.take();
    let password = url.take_parameter("password").or(before_host);
    Ok((url.to_string(), password.map(percent_decoded)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_password_is_removed_from_the_address_on_the_command_line() {
        let (address, password) =
            without_password("postgres://a:p%40ss%@h:1/d?sslmode=require").unwrap();
        assert_eq!(address, "postgres://a@h:1/d?sslmode=require");
        assert_eq!(password.as_deref(), Some("p@ss%"));
        assert_eq!(without_password("postgres://h/d").unwrap().1, None);

        let (address, password) =
            without_password("postgres://a:x@h/d?password=p%40ss&sslmode=require").unwrap();
        assert_eq!(address, "postgres://a@h/d?sslmode=require");
        assert_eq!(password.as_deref(), Some("p@ss"));
    }
}
