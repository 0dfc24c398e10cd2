//! Finds the worlds that a start leaves closed although they are in use, so that nobody takes them for lost.

use crate::process::opened_file;
use crate::process::wiring::ServerParts;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_world_files::bundled_names;
use parlor_world_files::own::OwnWorlds;
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;
use tokio::time::timeout;

/// Counting the talks reads whole tables, and must not hold up the start of a large store.
const COUNTING_MAX: Duration = Duration::from_millis(500);

/// A world that this process does not run.
pub struct LeftClosed {
    pub name: Slug,
    pub way: WayToOpen,
}

/// How a closed world can be opened.
pub enum WayToOpen {
    /// On the page, or by its name on the command line.
    ByName,
    /// By this file on the command line.
    ByFile(String),
    /// Its file is gone, but people still talk with their characters in it.
    Impossible,
}

/// The closed worlds that another start command has opened, or in which people have talks. The list of worlds is also
/// told which of them can be opened.
pub async fn find(parts: &ServerParts) -> PortResult<Vec<LeftClosed>> {
    let data_dir = &parts.settings.data_dir;
    let names = worlds_in_use(parts).await?;

    let own_worlds = OwnWorlds::in_data_dir(data_dir);
    let worlds = parts.registry.worlds();
    let mut closed = Vec::new();
    for name in names
        .into_iter()
        .filter(|name| worlds.get_open(name).is_none())
    {
        let way = if own_worlds.has(&name) || bundled_names().contains(&name.as_str()) {
            WayToOpen::ByName
        } else {
            let outline = parts.store.world_outline(&name).await?;
            match outline.and_then(|outline| outline.file) {
                Some(file) if Path::new(&file).is_file() => WayToOpen::ByFile(file),
                _ if worlds.get(&name).is_some_and(|world| world.is_closed()) => {
                    WayToOpen::Impossible
                }
                _ => continue,
            }
        };
        worlds.note_openable(name.clone(), !matches!(way, WayToOpen::Impossible));
        closed.push(LeftClosed { name, way });
    }
    Ok(closed)
}

/// The worlds that any start command has opened, and those in which people have talks. The latter are left out if the
/// store takes too long to count them.
async fn worlds_in_use(parts: &ServerParts) -> PortResult<BTreeSet<Slug>> {
    let mut names: BTreeSet<_> = opened_file::read_all(&parts.settings.data_dir)
        .into_values()
        .flatten()
        .flat_map(Slug::new)
        .collect();
    if let Ok(stakes) = timeout(COUNTING_MAX, parts.store.world_stakes()).await {
        let with_talks = stakes?.into_iter().filter(|(_, stakes)| stakes.talks > 0);
        names.extend(with_talks.map(|(name, _)| name));
    }
    Ok(names)
}
