//! Reads the table of contents of a PostgreSQL dump, as `pg_restore --list --verbose` prints it, and chooses Parlor's
//! entries. A dump from an earlier release, or one made by hand, also holds whatever else was in the database.

use parlor_store_postgres::{MIGRATIONS_TABLE, OwnObjects};
use std::collections::HashSet;

/// The kinds of entries that belong to another entry, such as a table. A kind must come before any
/// shorter kind that is a prefix of it.
const PART_KINDS: [&str; 13] = [
    "COMMENT",
    "TABLE DATA",
    "TABLE ATTACH",
    "INDEX ATTACH",
    "INDEX",
    "FK CONSTRAINT",
    "CHECK CONSTRAINT",
    "CONSTRAINT",
    "DEFAULT",
    "TRIGGER",
    "SEQUENCE SET",
    "SEQUENCE OWNED BY",
    "SEQUENCE",
];
/// The kinds of entries that are recognized by their names.
const NAMED_KINDS: [&str; 4] = ["TABLE", "VIEW", "FUNCTION", "SCHEMA"];

pub(super) struct DumpContents<'a>(Vec<DumpEntry<'a>>);

struct DumpEntry<'a> {
    line: &'a str,
    id: &'a str,
    kind: &'static str,
    schema: &'a str,
    name: &'a str,
    depends_on: Vec<&'a str>,
}

impl<'a> DumpContents<'a> {
    /// Parses the listing, skipping entries of kinds that Parlor never creates.
    pub(super) fn parse(listing: &'a str) -> Self {
        let mut entries = Vec::new();
        let mut lines = listing.lines().peekable();
        while let Some(line) = lines.next() {
            let dependencies = lines
                .peek()
                .and_then(|next| next.strip_prefix(";\tdepends on:"));
            entries.extend(DumpEntry::parse(line, dependencies.unwrap_or_default()));
        }
        Self(entries)
    }

    /// Returns the schemas that contain a Parlor store, recognized by its tables.
    pub(super) fn stores(&self) -> Vec<&'a str> {
        self.0
            .iter()
            .filter(|entry| entry.kind == "TABLE" && entry.name == MIGRATIONS_TABLE)
            .map(|entry| entry.schema)
            .filter(|schema| {
                self.has_table(schema, "conversations") && self.has_table(schema, "outbox")
            })
            .collect()
    }

    fn has_table(&self, schema: &str, name: &str) -> bool {
        self.0
            .iter()
            .any(|entry| entry.kind == "TABLE" && entry.schema == schema && entry.name == name)
    }

    /// The first of Parlor's tables for which the dump has no data, as in a dump of the schema alone.
    pub(super) fn table_without_data(
        &self,
        schema: &str,
        parlor_objects: &OwnObjects,
    ) -> Option<&'static str> {
        parlor_objects
            .tables
            .iter()
            .copied()
            .find(|table| !self.has_data(schema, table))
    }

    fn has_data(&self, schema: &str, table: &str) -> bool {
        self.0
            .iter()
            .filter(|entry| entry.kind == "TABLE DATA" && entry.schema == schema)
            .any(|entry| {
                // The rows of `messages` are in its partitions.
                entry.name == table || (table == "messages" && entry.name.starts_with("messages_"))
            })
    }

    /// A list for `pg_restore --use-list` with Parlor's objects in `schema`, and everything that belongs only to them.
    pub(super) fn list_of(&self, schema: &str, parlor_objects: &OwnObjects) -> String {
        let schema_ids: HashSet<_> = self
            .0
            .iter()
            .filter(|entry| entry.kind == "SCHEMA")
            .map(|entry| entry.id)
            .collect();
        let candidates: Vec<_> = self
            .0
            .iter()
            .filter(|entry| entry.schema == schema)
            .collect();
        let mut chosen_ids: HashSet<_> = candidates
            .iter()
            .filter(|entry| entry.is_named_in(parlor_objects))
            .map(|entry| entry.id)
            .collect();

        // A part may belong to another part, so the search is repeated until it finds no more.
        loop {
            let count_before = chosen_ids.len();
            for entry in candidates
                .iter()
                .filter(|entry| PART_KINDS.contains(&entry.kind))
            {
                // A part is chosen if it has owners and all of them are chosen. A schema doesn't count as an owner.
                let mut owners = entry
                    .depends_on
                    .iter()
                    .filter(|id| !schema_ids.contains(*id))
                    .peekable();
                if owners.peek().is_some() && owners.all(|id| chosen_ids.contains(id)) {
                    chosen_ids.insert(entry.id);
                }
            }
            if chosen_ids.len() == count_before {
                break;
            }
        }

        candidates
            .iter()
            .filter(|entry| chosen_ids.contains(entry.id))
            .flat_map(|entry| [entry.line, "\n"])
            .collect()
    }
}

impl<'a> DumpEntry<'a> {
    /// Parses a line such as `215; 1259 16390 TABLE public outbox parlor`.
    fn parse(line: &'a str, dependencies: &'a str) -> Option<Self> {
        let (id, rest) = line.split_once("; ").filter(|(id, _)| !id.is_empty())?;
        // The two numbers before the description are skipped.
        let description = rest.splitn(3, ' ').nth(2)?;
        let (kind, schema_and_name) = PART_KINDS
            .into_iter()
            .chain(NAMED_KINDS)
            .find_map(|kind| Some((kind, description.strip_prefix(kind)?.strip_prefix(' ')?)))?;

        let mut words = schema_and_name.split([' ', '(']);
        Some(Self {
            line,
            id,
            kind,
            schema: words.next()?,
            name: words.next()?,
            depends_on: dependencies.split_whitespace().collect(),
        })
    }

    fn is_named_in(&self, parlor_objects: &OwnObjects) -> bool {
        match self.kind {
            "TABLE" | "VIEW" => parlor_objects.has_relation(self.name),
            "SEQUENCE" => parlor_objects.sequences.contains(self.name),
            "FUNCTION" => parlor_objects.functions.contains(self.name),
            _ => false,
        }
    }
}
