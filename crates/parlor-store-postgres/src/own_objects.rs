//! Distinguishes Parlor's own objects from those of other programs, which may share its database and even its schema.

use crate::schema;
use crate::store::PostgresStore;
use parlor_ports::{PortError, PortResult};
use sqlx::{Connection, Error, PgConnection};
use std::collections::{BTreeSet, HashMap};

/// The table in which the applied migrations are recorded.
pub const MIGRATIONS_TABLE: &str = "_sqlx_migrations";
/// How the names of the monthly partitions of `messages` begin. They are created while a server runs.
const PARTITION_PREFIX: &str = "messages_y";

/// Every table and view outside of PostgreSQL's own schemas: its name, its quoted name with the schema, and whether it
/// is in the schema that has the table of migrations.
const RELATIONS_SQL: &str = "
SELECT c.relname::text, format('%I.%I', n.nspname, c.relname),
       n.oid IN (SELECT relnamespace FROM pg_class WHERE oid = to_regclass('_sqlx_migrations'))
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'";

/// The names that a new table, view, sequence or index can't have in the current schema.
const TAKEN_NAMES_SQL: &str = "
SELECT name::text FROM (SELECT relname, relnamespace FROM pg_class UNION SELECT typname, typnamespace FROM pg_type) o (name, schema)
JOIN pg_namespace n ON n.oid = o.schema WHERE n.nspname = current_schema() ORDER BY 1";

/// The names of the objects that some of Parlor's migrations create. Indexes, constraints and triggers are not listed,
/// because they belong to their tables.
#[derive(Debug, Default)]
pub struct OwnObjects {
    pub tables: BTreeSet<&'static str>,
    pub views: BTreeSet<&'static str>,
    pub sequences: BTreeSet<&'static str>,
    pub functions: BTreeSet<&'static str>,
}

impl OwnObjects {
    /// The objects of a store that has applied these migrations, given by version with their checksums.
    ///
    /// # Errors
    /// Fails if one of the migrations is not this program's, because its objects are then unknown.
    pub fn of(applied: &HashMap<i64, Vec<u8>>) -> PortResult<Self> {
        let mut objects = Self::default();
        for sql in schema::sql_of(applied)? {
            objects.tables.insert(MIGRATIONS_TABLE);
            for (kind, name) in sql.lines().filter_map(created_by) {
                match kind {
                    "TABLE" => objects.tables.insert(name),
                    "VIEW" => objects.views.insert(name),
                    "SEQUENCE" => objects.sequences.insert(name),
                    "FUNCTION" => objects.functions.insert(name),
                    _ => false,
                };
            }
        }
        Ok(objects)
    }

    pub fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    /// Returns true if the table, partition or view of this name is Parlor's.
    pub fn has_relation(&self, name: &str) -> bool {
        let is_partition = name.strip_prefix(PARTITION_PREFIX).is_some_and(|month| {
            // The rest of the name is the year and the month.
            month.len() == "2026m01".len() && month.chars().all(|c| c.is_ascii_digit() || c == 'm')
        });
        self.tables.contains(name)
            || self.views.contains(name)
            || (is_partition && !self.is_empty())
    }
}

/// The kind and the unquoted name of the object that a line of a migration creates.
fn created_by(line: &'static str) -> Option<(&'static str, &'static str)> {
    let rest = line.strip_prefix("CREATE ")?;
    let rest = rest.strip_prefix("OR REPLACE ").unwrap_or(rest);
    let rest = rest.strip_prefix("UNIQUE ").unwrap_or(rest);
    let mut words = rest.split([' ', '(', ';']);
    Some((words.next()?, words.next()?.trim_matches('"')))
}

/// The names of the tables, views, sequences and indexes that these migrations create.
fn relations_of(migrations: impl Iterator<Item = &'static str>) -> BTreeSet<&'static str> {
    migrations
        .flat_map(str::lines)
        .filter_map(created_by)
        .filter(|(kind, _)| matches!(*kind, "TABLE" | "VIEW" | "SEQUENCE" | "INDEX"))
        .map(|(_, name)| name)
        .collect()
}

impl PostgresStore {
    /// Fails if another program has an object with a name that a pending migration needs.
    pub(crate) async fn check_names_are_free(&self) -> PortResult<()> {
        // The names are read first. If another process migrates meanwhile, its objects then count as Parlor's.
        let taken_names = self
            .with_connection(
                "can't list the database's tables",
                |mut connection| async move {
                    sqlx::query_scalar::<_, String>(TAKEN_NAMES_SQL)
                        .fetch_all(&mut *connection)
                        .await
                },
            )
            .await?;
        let applied = self.applied_migrations().await?;
        let clashing_names = clashing_names(taken_names, &applied);
        if clashing_names.is_empty() {
            return Ok(());
        }

        let remedy = if schema::may_have_data(&applied) {
            "Rename them, or move them to another schema"
        } else if self.schema.is_some() {
            "Name another schema or an empty database in the store's URL"
        } else {
            "Use an empty database, or give Parlor a schema of its own: add ?schema=parlor to the store's URL"
        };
        Err(PortError::terminal(
            "the database has another program's tables with names that Parlor needs",
            format_args!(
                "{}. Nothing was changed. {remedy}",
                clashing_names.join(", ")
            ),
        ))
    }

    /// Parlor's objects in this database. The result is empty if the store has never been migrated.
    ///
    /// # Errors
    /// Fails if the store is unavailable, or has a migration that this program doesn't know.
    pub async fn own_objects(&self) -> PortResult<OwnObjects> {
        OwnObjects::of(&self.applied_migrations().await?)
    }

    /// The quoted names, with their schemas, of the tables and views in this database that are not in `own`.
    ///
    /// # Errors
    /// Fails if the store is unavailable.
    pub async fn foreign_relations(&self, own: &OwnObjects) -> Result<Vec<String>, PortError> {
        const WHAT: &str = "can't list the database's tables";
        let mut connection = self.private_connection(WHAT).await?;
        let relations = self
            .relations(&mut connection)
            .await
            .map_err(|error| self.failed(WHAT, &error))?;

        Ok(relations
            .into_iter()
            .filter(|(name, _, in_our_schema)| !(*in_our_schema && own.has_relation(name)))
            .map(|(_, quoted, _)| quoted)
            .collect())
    }

    async fn relations(&self, connection: &mut PgConnection) -> Result<Vec<Relation>, Error> {
        let mut transaction = connection.begin_with(self.begin_sql()).await?;
        sqlx::query_as(RELATIONS_SQL)
            .fetch_all(&mut *transaction)
            .await
    }
}

/// Those of `taken_names` that a pending migration needs, and that no applied migration has created.
fn clashing_names(mut taken_names: Vec<String>, applied: &HashMap<i64, Vec<u8>>) -> Vec<String> {
    let is_migrations_table_foreign = !applied.is_empty() && !schema::has_own_migration(applied);
    if is_migrations_table_foreign {
        return vec![MIGRATIONS_TABLE.to_owned()];
    }
    // A newer or edited schema is reported elsewhere.
    let Ok(applied_sql) = schema::sql_of(applied) else {
        return Vec::new();
    };
    let ours = relations_of(applied_sql.into_iter());
    let needed = relations_of(schema::pending_sql(applied));
    taken_names.retain(|name| needed.contains(name.as_str()) && !ours.contains(name.as_str()));
    taken_names
}

/// A row of [`RELATIONS_SQL`].
type Relation = (String, String, bool);
