//! Says who would lose what if a world file ran with a store. Nothing in the store is changed.

use crate::commands::store_reader::{self, CommandStore, MissingStore, StoreAccess};
use anyhow::ensure;
use parlor_model::files::file_problem::FileProblem;
use parlor_model::text::printable;
use parlor_model::{Clock, SystemClock};
use parlor_ports::store::Store;
use parlor_ports::world_records::WorldOutline;
use parlor_server::config::Config;
use parlor_server::flags::SettingsArgs;
use parlor_server::process::resolve;
use parlor_store_sqlite::Location;
use parlor_world::World;
use parlor_world_files::identity::{
    self, ComparedVersions, ComparisonScope, WorldIdentities, WorldPast,
};
use std::path::Path;

/// Opens the store if it `is_required`, or if a flag names it. Only a required one must be there.
pub(super) async fn open(
    flags: &SettingsArgs,
    is_required: bool,
) -> anyhow::Result<Option<CommandStore>> {
    if !is_required && flags.store.is_none() && flags.data_dir.is_none() {
        return Ok(None);
    }

    let opened = async {
        let config = Config::load(flags)?;
        let sqlite = resolve::sqlite(&config.settings)?;
        if sqlite.is_some_and(|sqlite| sqlite.location == Location::Memory) {
            ensure!(
                !is_required,
                "a store in memory has nothing to lose: set --store"
            );
            return Ok(None);
        }
        store_reader::open(&config, StoreAccess::Read)
            .await
            .map(Some)
    };
    match opened.await {
        Err(error) if !is_required && error.is::<MissingStore>() => Ok(None),
        Err(error) if !is_required => {
            eprintln!("note: nothing is compared with the store: {error:#}");
            Ok(None)
        }
        opened => opened,
    }
}

/// What a store has against a world file.
#[derive(Default)]
pub(super) struct StoreVerdict {
    /// Why a server would refuse the file.
    pub(super) refusal: Option<FileProblem>,
    /// The number of warnings that were printed about what people would lose.
    pub(super) consequences: usize,
}

/// Prints the consequences of running the world that was loaded from `file`. Returns their number, or the reason why a
/// server would refuse the world. Without `quotes_facts`, the messages don't give a mystery away.
pub(super) async fn compare(
    file: &str,
    world: &World,
    store: &dyn Store,
    quotes_facts: bool,
) -> anyhow::Result<StoreVerdict> {
    let now = SystemClock.now();
    let stored_outline = store.world_outline(&world.name).await?;
    if let Some(problem) = refusal_of(file, world, store, stored_outline.as_ref()).await? {
        return Ok(StoreVerdict {
            refusal: Some(problem),
            consequences: 0,
        });
    }

    let past = WorldPast::of(store, &world.name).await?;
    if past.is_empty() || !Path::new(file).is_file() {
        return Ok(StoreVerdict::default());
    }
    let previous_outline = match stored_outline {
        Some(outline) => outline,
        None => {
            eprintln!(
                "{file}: note: its facts can be compared once a file of this world has run with this release"
            );
            identity::outline_from_talks(store, world, now).await?
        }
    };

    let compared = ComparedVersions {
        world,
        identities: &WorldIdentities::as_written(world),
        before: &previous_outline,
        scope: ComparisonScope::WholePast,
        quotes_facts,
    };
    let consequences = compared.consequences(store, now).await?;
    for consequence in &consequences {
        eprintln!("{file}: warning: {}", printable(consequence.to_string()));
    }
    Ok(StoreVerdict {
        refusal: None,
        consequences: consequences.len(),
    })
}

/// Why a server would refuse this world: it would take over another world's data, or reveal a secret. `None` if it
/// would run.
async fn refusal_of(
    file: &str,
    world: &World,
    store: &dyn Store,
    stored_outline: Option<&WorldOutline>,
) -> anyhow::Result<Option<FileProblem>> {
    let mut refusal = identity::mistaken_identity(store, world, stored_outline).await?;
    if let (None, Some(outline)) = (&refusal, stored_outline) {
        let text = parlor_world_files::read_text(Path::new(file)).unwrap_or_default();
        refusal = identity::revealed_secret(store, world, &text, outline).await?;
    }
    Ok(refusal.map(|reason| FileProblem {
        file: file.to_owned(),
        line: 1,
        column: 1,
        message: format!("a server would refuse it, because {}", printable(reason)),
        help: None,
    }))
}
