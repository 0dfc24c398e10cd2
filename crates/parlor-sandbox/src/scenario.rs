//! A bundled world under its own names, so that runs don't collide on a shared bus or store.

use anyhow::{Context, bail};
use parlor_runtime::WorldRuntime;
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use toml::{Table, Value};

/// The dice seed of every scenario, so that runs can be compared.
pub const SEED: u64 = 7;

/// A world file under construction: a bundled file plus changes.
#[derive(Debug, Clone)]
pub struct Scenario {
    file: Table,
    source_dir: PathBuf,
}

impl Scenario {
    /// Loads the bundled world called `name` (such as `friends`).
    pub fn bundled(name: &str) -> anyhow::Result<Self> {
        Self::read(
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../../worlds"),
            name,
        )
    }

    /// Loads the world called `name` from a directory, such as the `worlds` of another version.
    pub fn read(source_dir: PathBuf, name: &str) -> anyhow::Result<Self> {
        let path = source_dir.join(name).with_extension("toml");
        let text = std::fs::read_to_string(&path)
            .with_context(|| format!("'{}' can't be read", path.display()))?;
        let file = text
            .parse()
            .with_context(|| format!("'{}' is not valid TOML", path.display()))?;
        Ok(Self { file, source_dir })
    }

    /// Names the world `name`, and its exchange and queues after it.
    #[must_use]
    pub fn named(mut self, name: &str) -> Self {
        self.table("world").insert("name".into(), name.into());
        let mut exchange = Table::new();
        exchange.insert("name".into(), format!("{name}-exchange").into());
        exchange.insert("type".into(), "direct".into());
        let routing = self.table("routing");
        routing.insert("exchange".into(), exchange.into());
        routing.insert("queue".into(), format!("{name}-q-{{Name}}").into());
        self
    }

    /// Switches a mechanic off. Does nothing if it is already off.
    #[must_use]
    pub fn without(mut self, mechanic: &str) -> Self {
        self.table("mechanics").remove(mechanic);
        self
    }

    /// Changes the file in any other way.
    #[must_use]
    pub fn with(mut self, change: impl FnOnce(&mut Table)) -> Self {
        change(&mut self.file);
        self
    }

    /// Makes the characters named in `who` (all, if it is empty) speak through a language model, in the dialect
    /// `model`. `settings` becomes the world's `[llm]` table. Their previous dialect becomes the fallback.
    #[must_use]
    pub fn through_a_model(mut self, who: &[&str], settings: Table) -> Self {
        let mut model = Table::new();
        model.insert("kind".into(), "llm".into());
        let fallbacks = self.of_dialects("fallback");
        let cast = self.file.get_mut("characters");
        let cast = cast.and_then(Value::as_array_mut);
        for character in cast.into_iter().flatten().filter_map(Value::as_table_mut) {
            let name = character.get("name").and_then(Value::as_str);
            let is_meant = who.is_empty() || name.is_some_and(|name| who.contains(&name));
            if is_meant && let Some(before) = character.insert("dialect".into(), "model".into()) {
                let own = before.as_str().and_then(|name| fallbacks.get(name));
                model.insert("fallback".into(), own.unwrap_or(&before).clone());
            }
        }
        self.table("dialects").insert("model".into(), model.into());
        self.file.insert("llm".into(), settings.into());
        self
    }

    /// Writes the world file and the files it refers to into `dir`. Returns the world file's path.
    pub fn write(&self, dir: &Path) -> anyhow::Result<PathBuf> {
        for file in self.of_dialects("file").values().filter_map(Value::as_str) {
            std::fs::copy(self.source_dir.join(file), dir.join(file))
                .with_context(|| format!("'{file}' can't be copied to '{}'", dir.display()))?;
        }
        let path = dir.join("world.toml");
        std::fs::write(&path, self.file.to_string())
            .with_context(|| format!("'{}' can't be written", path.display()))?;
        Ok(path)
    }

    /// Loads and validates the world.
    pub fn world(&self) -> anyhow::Result<Arc<World>> {
        let vocabulary = Vocabulary {
            mechanics: parlor_engine::mechanics::vocabulary(),
            dialects: parlor_dialect::registry::vocabulary(),
            cards: parlor_import::card::READERS,
        };
        let read = |file: &str| {
            std::fs::read(self.source_dir.join(file)).map_err(|error| error.to_string())
        };
        match parlor_check::load(&self.file.to_string(), "the scenario", &vocabulary, &read) {
            Ok(world) => Ok(Arc::new(world)),
            Err(problems) => bail!("{problems}"),
        }
    }

    fn table(&mut self, name: &str) -> &mut Table {
        let entry = self.file.entry(name).or_insert(Table::new().into());
        if !entry.is_table() {
            *entry = Value::Table(Table::new());
        }
        entry.as_table_mut().expect("made a table just now")
    }

    /// The dialects that have this setting, by name, with its value.
    fn of_dialects(&self, setting: &str) -> Table {
        let dialects = self.file.get("dialects").and_then(Value::as_table);
        dialects
            .into_iter()
            .flatten()
            .filter_map(|(name, dialect)| Some((name.clone(), dialect.get(setting)?.clone())))
            .collect()
    }
}

/// A world ready to run, with the dice of [`SEED`] and a pause of `pace` between lines.
pub fn runtime(world: &Arc<World>, pace: Duration) -> anyhow::Result<WorldRuntime> {
    parlor_server::process::wiring::runtime(world.clone(), SEED, pace, None)
}
