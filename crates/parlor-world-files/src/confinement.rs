//! Keeps a world file that was typed or uploaded on the page away from the rest of the server. Such a text may name
//! the world's own files, and whatever an earlier version of the same file named. Everything else has to be written
//! into the file on the server's machine.

use super::bundle::is_plain;
use super::located::{self, PointedProblem, matching};
use super::{WorldSource, directory_of, parse_with, read_inside};
use parlor_model::Slug;
use parlor_model::files::file_problem::FileProblem;
use parlor_model::text::spelling::shorten;
use parlor_world::World;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;

/// What a value in a world file can refer to outside of that file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum OutsideKind {
    File,
    /// The directory of the cast's pictures.
    Faces,
    /// A model at an address of its own.
    Model,
    /// A feed's address, or a file of topics.
    Topics,
    Port,
    /// A queue or an exchange.
    BusName,
}

const OUTSIDE_KEYS: [(&str, OutsideKind); 15] = [
    ("/world/faces", OutsideKind::Faces),
    ("/dialects/*/file", OutsideKind::File),
    ("/characters/*/card", OutsideKind::File),
    ("/characters/*/lorebooks/*", OutsideKind::File),
    ("/crisis/files/*", OutsideKind::File),
    ("/mechanics/pool/source", OutsideKind::Topics),
    ("/llm/model", OutsideKind::Model),
    ("/dialects/*/model", OutsideKind::Model),
    ("/characters/*/model", OutsideKind::Model),
    ("/trigger/port", OutsideKind::Port),
    ("/places/*/port", OutsideKind::Port),
    ("/routing/exchange/name", OutsideKind::BusName),
    ("/routing/queue", OutsideKind::BusName),
    ("/routing/answers", OutsideKind::BusName),
    ("/places/*/queue", OutsideKind::BusName),
];

/// A value that refers to something outside of its world file.
pub(super) struct OutsideName {
    pub(super) pointer: String,
    pub(super) kind: OutsideKind,
    pub(super) value: String,
}

/// All values of a world file that refer to something outside of it. Paths are written with forward slashes.
pub(super) fn outside_names(document: &Value) -> Vec<OutsideName> {
    let mut names = Vec::new();
    for (pattern, kind) in OUTSIDE_KEYS {
        for (pointer, value) in matching(document, pattern) {
            let value = value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned);
            let value = match kind {
                OutsideKind::File => parlor_check::with_slashes(&value),
                OutsideKind::Faces => parlor_check::with_slashes(&value)
                    .trim_end_matches('/')
                    .to_owned(),
                _ => value,
            };
            names.push(OutsideName {
                pointer,
                kind,
                value,
            });
        }
    }
    names
}

/// True if no other world would choose this name for a queue or an exchange.
pub(super) fn is_own_bus_name(name: &str, world: &Slug) -> bool {
    name.strip_prefix("{world}")
        .or_else(|| name.strip_prefix(world.as_str()))
        .is_some_and(|rest| rest.starts_with(['.', '-']))
}

/// The directory, beside the world file, for the files that are added on the page.
pub fn attachments_dir(world: &Slug) -> String {
    format!("{world}.files")
}

/// What a text may name.
pub struct Confinement<'a> {
    world: &'a Slug,
    /// True if the world has a directory of its own. Otherwise only its attachments are its own.
    owns_directory: bool,
    /// Says whether there is a file at a path relative to the world file.
    exists: &'a dyn Fn(&str) -> bool,
    /// What earlier versions of the file named, which this one may name too.
    trusted: BTreeSet<(OutsideKind, String)>,
}

impl<'a> Confinement<'a> {
    pub fn new(world: &'a Slug, owns_directory: bool, exists: &'a dyn Fn(&str) -> bool) -> Self {
        Self {
            world,
            owns_directory,
            exists,
            trusted: BTreeSet::new(),
        }
    }

    /// Allows whatever this earlier version of the file names.
    pub fn trust(&mut self, text: &str) {
        let names = outside_names(&located::readable_part(text)).into_iter();
        self.trusted
            .extend(names.map(|name| (name.kind, name.value)));
    }

    /// The values of `document` that reach further than they may.
    pub fn violations(&self, document: &Value) -> Vec<PointedProblem> {
        outside_names(document)
            .into_iter()
            .filter(|name| !self.allows(name.kind, &name.value))
            .map(|name| self.problem(name))
            .collect()
    }

    /// Checks `text` as if it stood in the file at `path`. `document` holds its tables if it is valid TOML. No file is
    /// read that the text may not name.
    pub fn load(
        &self,
        path: &Path,
        text: &str,
        document: Option<&Value>,
    ) -> Result<World, Vec<FileProblem>> {
        let name = format!("{}.toml", self.world);
        let dir = directory_of(path);
        let read = |file: &str| {
            if self.may_read(file) {
                read_inside(&dir, file)
            } else {
                Err("it is not one of this world's files".to_owned())
            }
        };

        // Only valid TOML without any violation is loaded as a world.
        let violations = document.map(|document| self.violations(document));
        if violations.as_ref().is_some_and(Vec::is_empty) {
            let source = WorldSource {
                name,
                text: text.to_owned(),
                dir: Some(dir.clone()),
            };
            return parse_with(&source, &read).map_err(|problems| problems.0);
        }

        // The other mistakes are still worth showing. Unlike `parse_with`, this looks for no file of topics.
        let mut problems = located::locate(text, &name, violations.unwrap_or_default());
        let violation_positions: BTreeSet<_> = problems
            .iter()
            .map(|problem| (problem.line, problem.column))
            .collect();
        // A value that is a violation isn't reported a second time as a file that can't be read.
        if let Err(check_problems) = parlor_check::load(text, &name, &super::vocabulary(), &read) {
            problems.extend(
                check_problems.0.into_iter().filter(|problem| {
                    !violation_positions.contains(&(problem.line, problem.column))
                }),
            );
        }
        problems.sort_by_key(|problem| (problem.line, problem.column));
        Err(problems)
    }

    /// True if a path, relative to the world file, lies among the world's own files.
    fn is_own_path(&self, path: &str) -> bool {
        let top = path.split('/').next().unwrap_or_default();
        is_plain(path) && (self.owns_directory || top == attachments_dir(self.world))
    }

    fn allows(&self, kind: OutsideKind, value: &str) -> bool {
        self.trusted.contains(&(kind, value.to_owned()))
            || match kind {
                OutsideKind::File => self.is_own_file(value),
                OutsideKind::Faces => self.is_own_path(value),
                // A model is given an address of its own as `model@address`.
                OutsideKind::Model => !value.contains('@'),
                OutsideKind::Topics => value == crate::topics::MODEL || self.is_own_file(value),
                OutsideKind::Port => false,
                OutsideKind::BusName => is_own_bus_name(value, self.world),
            }
    }

    fn is_own_file(&self, path: &str) -> bool {
        self.is_own_path(path) && (self.exists)(path)
    }

    /// Whether the check may read a file. It is asked for every file, so a key that has been forgotten in
    /// [`OUTSIDE_KEYS`] still can't read anything.
    fn may_read(&self, path: &str) -> bool {
        let is_face = path.rsplit_once('/').is_some_and(|(dir, name)| {
            let extension = name.rsplit('.').next().unwrap_or_default();
            parlor_world::Face::EXTENSIONS.contains(&extension)
                && self.allows(OutsideKind::Faces, dir)
        });
        is_face || self.allows(OutsideKind::File, path)
    }

    /// Says why the text may not name this file, model, port or queue, and what to do instead.
    fn problem(&self, name: OutsideName) -> PointedProblem {
        let value = shorten(&name.value);
        let on_the_machine =
            "leave it out, or write it into the file on the server's machine".to_owned();
        let (message, help) = match name.kind {
            OutsideKind::File | OutsideKind::Faces => (
                format!("'{value}' is not one of this world's files"),
                "add the file in the editor, or name it in the world file on the server's machine"
                    .to_owned(),
            ),
            OutsideKind::Model => (
                "the address of a model can't be set from the page".to_owned(),
                on_the_machine,
            ),
            OutsideKind::Topics => (
                "from the page, topics can come only from \"llm\" or from a file of this world"
                    .to_owned(),
                on_the_machine,
            ),
            OutsideKind::Port => (
                "a port can't be set from the page".to_owned(),
                on_the_machine,
            ),
            OutsideKind::BusName => (
                format!("'{value}' could be the name of somebody else's queue or exchange"),
                format!("begin it with \"{}.\"", self.world),
            ),
        };
        PointedProblem {
            pointer: name.pointer,
            message,
            help: Some(help),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    const CAST: &str = "[[characters]]\nname = \"Ada\"\n[[characters]]\nname = \"Bo\"\n";

    /// The messages about `extra` in a world whose file stands among the operator's other files.
    fn problems(saved: &str, in_world: &str, extra: &str) -> Vec<String> {
        let dir = tempfile::tempdir().unwrap();
        for file in ["private.json", "w.files/own.json"] {
            fs::create_dir_all(dir.path().join(file).parent().unwrap()).unwrap();
            fs::write(dir.path().join(file), r#"{"origin": ["Hello."]}"#).unwrap();
        }
        fs::write(dir.path().join(".env"), "KEY=hunter2").unwrap();

        let world = Slug::new("w").unwrap();
        let exists = |file: &str| dir.path().join(file).is_file();
        let mut confinement = Confinement::new(&world, false, &exists);
        confinement.trust(saved);
        let text = format!("[world]\nname = \"w\"\n{in_world}\n{CAST}{extra}");
        let loaded = confinement.load(
            &dir.path().join("w.toml"),
            &text,
            located::document_of(&text).as_ref(),
        );
        loaded
            .err()
            .into_iter()
            .flatten()
            .map(|problem| problem.message)
            .collect()
    }

    fn grammar(file: &str) -> String {
        format!("[dialects.d]\nkind = \"grammar\"\nfile = \"{file}\"\n")
    }

    #[test]
    fn a_text_reads_only_its_attachments_and_what_was_named_before() {
        assert_eq!(problems("", "", &grammar("w.files/own.json")), [""; 0]);
        assert_eq!(
            problems(&grammar("private.json"), "", &grammar("private.json")),
            [""; 0]
        );

        // The answer is the same whether or not the file exists.
        for file in [
            "private.json",
            ".env",
            "missing.json",
            "w.files/../private.json",
            "/etc/hostname",
        ] {
            assert_eq!(
                problems("", "", &grammar(file)),
                [format!("'{file}' is not one of this world's files")]
            );
        }
        assert_eq!(
            problems("", "faces = \"Pictures\"", ""),
            ["'Pictures' is not one of this world's files"]
        );
    }

    #[test]
    fn a_text_names_no_address_port_or_foreign_queue() {
        for extra in [
            "[llm]\nmodel = \"openai:m@http://127.0.0.1:9/v1\"",
            "model = \"ollama:m@http://127.0.0.1:9\"",
            "[trigger]\nport = 9",
            "[[places]]\nname = \"Hall\"\nport = 9",
            "[routing]\nqueue = \"q-{Name}\"",
            "[routing]\nexchange = { name = \"orders\" }",
        ] {
            assert_eq!(problems("", "", extra).len(), 1, "{extra}");
            assert_eq!(
                problems(&format!("{CAST}{extra}"), "", extra),
                [""; 0],
                "{extra}"
            );
        }
        for source in [
            "http://127.0.0.1:9/feed",
            ".env",
            "/etc/hostname",
            "private.json",
        ] {
            let found = problems("", "", &format!("[mechanics.pool]\nsource = \"{source}\""));
            assert!(
                found.len() == 1 && found[0].contains("topics can come only from"),
                "{found:?}"
            );
        }
    }

    #[test]
    fn every_key_of_the_schema_that_is_described_as_a_path_or_a_port_is_confined() {
        let schema = parlor_check::schema(&crate::vocabulary());
        let tables = matching(&schema, "/$defs/*/properties/*").into_iter();
        for (pointer, key) in tables.chain(matching(
            &schema,
            "/properties/mechanics/properties/*/properties/*",
        )) {
            let description = key["description"].as_str().unwrap_or_default();
            let reaches_out = ["relative to this", "paths as for", "TCP port", "http"]
                .iter()
                .any(|sign| description.contains(sign));
            let name = pointer.rsplit('/').next().unwrap();
            let is_listed = OUTSIDE_KEYS.iter().any(|(pattern, _)| {
                pattern
                    .trim_end_matches("/*")
                    .ends_with(&format!("/{name}"))
            });
            // The trigger "http" is not an address.
            assert!(!reaches_out || is_listed || name == "start", "{pointer}");
        }
    }
}
