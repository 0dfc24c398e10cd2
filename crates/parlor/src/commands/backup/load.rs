//! Loads a PostgreSQL dump into PostgreSQL. Only Parlor's own objects are read from the dump or dropped from the
//! database, and everything happens in one transaction.

use super::ScratchFile;
use super::contents::DumpContents;
use super::postgres::{command, dump_reader, output_of, run};
use anyhow::{Context, bail};
use parlor_store_postgres::{MIGRATIONS_TABLE, OwnObjects};
use std::collections::HashMap;
use std::path::Path;

/// A dump that has been read completely, and holds a store that this program can open.
pub(super) struct CheckedDump {
    /// The schema that contains Parlor's objects.
    schema: String,
    /// The statements that create and fill those objects.
    script: ScratchFile,
}

impl CheckedDump {
    /// Checks `file`, and converts it to a script in the directory `scratch`. Needs no server.
    pub(super) async fn read(file: &Path, scratch: &Path) -> anyhow::Result<Self> {
        let name = file.display();
        let listing = output_of(dump_reader(file, &["--list", "--verbose"]))
            .await
            .with_context(|| unreadable_dump(file))?;
        let contents = DumpContents::parse(&listing);
        let schema = match contents.stores()[..] {
            [schema] => schema,
            [] => bail!("'{name}' is a dump of PostgreSQL, but not of a Parlor store"),
            ref several => bail!(
                "'{name}' holds several stores, in the schemas {}: restore one with pg_restore --schema",
                several.join(", ")
            ),
        };

        let parlor_objects = objects_in_dump(file, schema).await?;
        if let Some(table) = contents.table_without_data(schema, &parlor_objects) {
            bail!("'{name}' is incomplete: it lacks the data of the table {table}");
        }

        // Only Parlor's objects go into the script.
        let list = ScratchFile::create(scratch.join("restoring.list"))?;
        std::fs::write(&list.path, contents.list_of(schema, &parlor_objects))?;
        let script = ScratchFile::create(scratch.join("restoring.sql"))?;
        let mut convert = dump_reader(file, &["--no-owner", "--no-privileges"]);
        convert
            .arg("--use-list")
            .arg(&list.path)
            .arg("--file")
            .arg(&script.path);
        run(convert).await.with_context(|| unreadable_dump(file))?;

        let schema = schema.to_owned();
        Ok(Self { schema, script })
    }

    /// Drops the `existing` objects from the database at `store`, and creates the dump's in their place. `own_schema` is
    /// the schema that the store was told to use.
    pub(super) async fn load(
        &self,
        store: &str,
        own_schema: Option<&str>,
        existing: &OwnObjects,
    ) -> anyhow::Result<()> {
        let schema = format!("'{}'", self.schema.replace('\'', "''"));
        let create_schema = format!(
            "DO $do$ BEGIN IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = {schema}) THEN
                EXECUTE format('CREATE SCHEMA %I', {schema});
            END IF; END $do$"
        );
        // The script names its schema, which may differ from the one in this connection's search
        // path.
        let check_schema = format!(
            "DO $do$ BEGIN IF current_schema() IS DISTINCT FROM {schema} THEN
                RAISE 'the backup is of the schema %, but this store uses %: name the former with ?schema= in the store''s URL',
                    {schema}, coalesce(current_schema(), current_setting('search_path'));
            END IF; END $do$"
        );

        let set_path = own_schema.map_or_else(
            || "RESET search_path".to_owned(),
            |name| format!("SET search_path = \"{name}\""),
        );

        let mut psql = command("psql", store)?;
        psql.args(["--no-psqlrc", "--quiet", "--single-transaction"]);
        psql.args(["--set=ON_ERROR_STOP=1", "--output=/dev/null"]);
        psql.args(["--command", &set_path]);
        for statement in drop_statements(existing)
            .iter()
            .chain([&create_schema, &check_schema])
        {
            psql.args(["--command", statement]);
        }
        psql.arg("--file").arg(&self.script.path);
        run(psql).await.map_err(|error| {
            if error.to_string().contains("other objects depend on") {
                error.context("drop the views and foreign keys of other programs that refer to Parlor's tables")
            } else {
                error
            }
        })
    }
}

fn unreadable_dump(file: &Path) -> String {
    let name = file.display();
    format!("'{name}' can't be read, and must be copied again if it is incomplete")
}

/// The objects that belong to Parlor in a dump, judging by the migrations that its `schema` lists as applied.
async fn objects_in_dump(file: &Path, schema: &str) -> anyhow::Result<OwnObjects> {
    let name = file.display();
    let only_migrations = [
        "--data-only",
        "--file=-",
        "--schema",
        schema,
        "--table",
        MIGRATIONS_TABLE,
    ];
    let migrations = output_of(dump_reader(file, &only_migrations))
        .await
        .with_context(|| unreadable_dump(file))?;
    let parlor_objects = OwnObjects::of(&applied_migrations(&migrations))
        .with_context(|| format!("'{name}' can't be restored"))?;
    if parlor_objects.is_empty() {
        bail!("'{name}' has Parlor's tables, but not their data");
    }
    Ok(parlor_objects)
}

/// Statements that drop these objects. They don't cascade, so they fail if another program's object depends on one.
fn drop_statements(objects: &OwnObjects) -> Vec<String> {
    let kinds = [
        ("VIEW", &objects.views),
        ("TABLE", &objects.tables),
        ("SEQUENCE", &objects.sequences),
        ("FUNCTION", &objects.functions),
    ];
    kinds
        .into_iter()
        .filter(|(_, names)| !names.is_empty())
        .map(|(kind, names)| {
            let quoted: Vec<_> = names.iter().map(|name| format!("\"{name}\"")).collect();
            format!("DROP {kind} IF EXISTS {}", quoted.join(", "))
        })
        .collect()
}

/// Parses the versions and checksums from the rows of the migrations table, as `COPY` prints them.
fn applied_migrations(rows: &str) -> HashMap<i64, Vec<u8>> {
    rows.lines().filter_map(parse_migration_row).collect()
}

fn parse_migration_row(row: &str) -> Option<(i64, Vec<u8>)> {
    let mut columns = row.split('\t');
    let version = columns.next()?.parse().ok()?;
    // `COPY` prints the checksum in hexadecimal, after the prefix `\\x`.
    let hex = columns.find_map(|column| column.strip_prefix("\\\\x"))?;
    let checksum = (0..hex.len())
        .step_by(2)
        .map(|index| u8::from_str_radix(hex.get(index..index + 2)?, 16).ok())
        .collect::<Option<_>>()?;
    Some((version, checksum))
}
