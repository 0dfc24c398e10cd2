//! Resolves the worlds that a command names with `--world`, including those that only the store still knows.

use anyhow::bail;
use parlor_model::Slug;
use parlor_model::text::spelling::suggest;
use parlor_ports::inspect::Inspection;
use parlor_ports::presence::Presence;
use parlor_world::World;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

/// The maximum number of roles that are read to find their worlds.
const ROLES_MAX: u32 = 1_000;

/// A world that exists.
pub(crate) struct KnownWorld {
    pub(crate) name: Slug,
    /// The world as loaded from its file; `None` if the file is not available.
    pub(crate) file: Option<Arc<World>>,
}

/// Finds a world by its file, as a bundled world, or by a name under which the store has data for it. If a file
/// `NAME.toml` is in the working directory, NAME works too.
///
/// # Errors
/// Fails with suggestions if there is no such world, or fails if the store is unavailable.
pub(crate) async fn find<S: Inspection + Presence + ?Sized>(
    store: &S,
    name: &str,
) -> anyhow::Result<KnownWorld> {
    // The title of a bundled world counts only if no world has that name.
    let load_result = match parlor_world_files::load(name) {
        Ok(world) if world.name.as_str() == name || Path::new(name).is_file() => {
            return Ok(from_loaded(world));
        }
        loaded => loaded,
    };

    // The file may be gone, or be of an older version, so the name is looked up in the store too.
    let stem = name
        .strip_suffix(".toml")
        .map(Path::new)
        .and_then(|path| path.file_name()?.to_str());
    let slug = Slug::new(stem.unwrap_or(name));
    let stored_names = stored_world_names(store).await?;

    if let Ok(slug) = &slug {
        if let Ok(world) = parlor_world_files::load(&format!("{slug}.toml"))
            && world.name == *slug
        {
            return Ok(from_loaded(world));
        }
        if stored_names.contains(slug) {
            let name = slug.clone();
            let file = None;
            return Ok(KnownWorld { name, file });
        }
    }

    // What remains is the title of a bundled world, or a file whose load error should be reported.
    if load_result.is_ok() || Path::new(name).is_file() {
        return load_result.map(from_loaded);
    }
    let word = slug.as_ref().map_or(name, Slug::as_str);
    let help = suggest_world(word, &stored_names);
    bail!("there is no world '{name}' ({help}): if it has never run, give its file")
}

/// The worlds for which the store has data, or for which a role has reported.
async fn stored_world_names<S: Inspection + Presence + ?Sized>(
    store: &S,
) -> anyhow::Result<BTreeSet<Slug>> {
    let mut names: BTreeSet<Slug> = store.worlds().await?.into_iter().collect();
    for role in store.roles(ROLES_MAX).await? {
        names.extend(role.report.worlds);
    }
    Ok(names)
}

/// Says which of the stored and the bundled worlds may have been meant by `word`.
fn suggest_world(word: &str, stored_names: &BTreeSet<Slug>) -> String {
    let bundled = parlor_world_files::bundled_names().into_iter();
    let names: BTreeSet<_> = stored_names
        .iter()
        .map(Slug::as_str)
        .chain(bundled)
        .collect();
    suggest(word, "there are", names.iter().copied()).unwrap_or_default()
}

fn from_loaded(world: Arc<World>) -> KnownWorld {
    KnownWorld {
        name: world.name.clone(),
        file: Some(world),
    }
}
