//! Worlds that a command names with `--world`, also where only the store knows them any more.

use crate::worlds;
use anyhow::bail;
use parlor_model::spelling::suggest;
use parlor_model::{Slug, World};
use parlor_ports::inspect::Inspection;
use parlor_ports::presence::Presence;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

/// Roles that are asked for their worlds.
const ROLES_MAX: u32 = 1_000;

/// A world that is there.
pub(crate) struct KnownWorld {
    /// Its slug.
    pub(crate) name: Slug,
    /// What its file says; `None` where that is not here.
    pub(crate) file: Option<Arc<World>>,
}

/// Finds a world: by its file, as a bundled one, or by the name under which the store has something of it.
/// Where a file `NAME.toml` is here, NAME does as well.
///
/// # Errors
/// There is no such world, with what may have been meant; the store is away.
pub(crate) async fn find<S: Inspection + Presence + ?Sized>(
    store: &S,
    name: &str,
) -> anyhow::Result<KnownWorld> {
    let problem = match worlds::load(name) {
        Ok(world) => return Ok(of_file(world)),
        Err(problem) => problem,
    };
    // The file may be gone, or be of an older version.
    let stem = name.strip_suffix(".toml").map(Path::new);
    let stem = stem
        .and_then(Path::file_name)
        .and_then(|stem| stem.to_str());
    let slug = Slug::new(stem.unwrap_or(name));
    let mut known: BTreeSet<Slug> = store.worlds().await?.into_iter().collect();
    for role in store.roles(ROLES_MAX).await? {
        known.extend(role.report.worlds);
    }
    if let Ok(slug) = &slug {
        if known.contains(slug) {
            let (name, file) = (slug.clone(), None);
            return Ok(KnownWorld { name, file });
        }
        if let Ok(world) = worlds::load(&format!("{slug}.toml"))
            && world.name == *slug
        {
            return Ok(of_file(world));
        }
    }
    if Path::new(name).is_file() {
        return Err(problem);
    }
    let bundled = worlds::bundled_names().into_iter();
    let names: BTreeSet<_> = known.iter().map(Slug::as_str).chain(bundled).collect();
    let word = slug.as_ref().map_or(name, Slug::as_str);
    let help = suggest(word, "there are", names.iter().copied()).unwrap_or_default();
    bail!("there is no world '{name}' ({help}): name one that never ran by its file")
}

fn of_file(world: Arc<World>) -> KnownWorld {
    KnownWorld {
        name: world.name.clone(),
        file: Some(world),
    }
}
