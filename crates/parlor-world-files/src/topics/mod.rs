//! The sources of topics that a world file can name.

pub mod feed;

use parlor_world::World;

/// The mechanic that has topics, under `[mechanics]`.
pub(crate) const POOL: &str = "pool";

/// The source that asks a language model.
pub const MODEL: &str = "llm";

/// The file that a world's topics come from, if they come from one.
pub fn file_of(world: &World) -> Option<String> {
    let source = world.mechanics.get(POOL)?.get("source")?.as_str()?;
    let is_file = source != MODEL && !is_url(source);
    is_file.then(|| source.to_owned())
}

pub fn is_url(source: &str) -> bool {
    source.starts_with("http://") || source.starts_with("https://")
}
