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
    /// The file to name on the command line; `None` if it can be opened on the page.
    pub file: Option<String>,
}

/// The closed worlds that another start command has opened, or in which people have talks. One whose file is gone is left out.
pub async fn find(parts: &ServerParts) -> PortResult<Vec<LeftClosed>> {
    let data_dir = &parts.settings.data_dir;
    let opened = opened_file::read_all(data_dir).into_values().flatten();
    let mut names: BTreeSet<_> = opened.flat_map(Slug::new).collect();
    if let Ok(stakes) = timeout(COUNTING_MAX, parts.store.world_stakes()).await {
        names.extend(
            stakes?
                .into_iter()
                .filter(|(_, stakes)| stakes.talks > 0)
                .map(|(name, _)| name),
        );
    }

    let own = OwnWorlds::in_data_dir(data_dir);
    let worlds = parts.registry.worlds();
    let mut closed = Vec::new();
    for name in names.into_iter().filter(|name| worlds.open(name).is_none()) {
        let mut file = None;
        if !own.has(&name) && !bundled_names().contains(&name.as_str()) {
            let outline = parts.store.world_outline(&name).await?;
            file = outline.and_then(|outline| outline.file);
            if !file.as_ref().is_some_and(|file| Path::new(file).is_file()) {
                continue;
            }
        }
        worlds.note_openable(name.clone(), true);
        closed.push(LeftClosed { name, file });
    }
    Ok(closed)
}
