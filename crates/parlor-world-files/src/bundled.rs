//! The files of the worlds that come with the program.

use include_dir::{Dir, include_dir};

pub static BUNDLED: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../worlds");

pub fn text(file: &str) -> Option<&'static str> {
    BUNDLED
        .get_file(file)
        .and_then(include_dir::File::contents_utf8)
}

/// The name of the bundled world that has this title or name. Case, spaces, hyphens and underscores don't count.
pub(crate) fn with_title(typed: &str) -> Option<&'static str> {
    let typed = normalized(typed);
    BUNDLED.files().find_map(|file| {
        let name = file.path().to_str()?.strip_suffix(".toml")?;
        // The first title in a bundled file is the world's.
        let title = file
            .contents_utf8()?
            .lines()
            .find_map(|line| line.strip_prefix("title = \"")?.split('"').next())?;
        (normalized(name) == typed || normalized(title) == typed).then_some(name)
    })
}

fn normalized(title: &str) -> String {
    title.to_lowercase().replace([' ', '-', '_'], "")
}

#[cfg(test)]
mod tests {
    use crate::{bundled_names, load, load_bundled};

    #[test]
    fn every_bundled_world_is_found_by_its_title() {
        for name in bundled_names() {
            let title = load_bundled(name).unwrap().title.to_string();
            for typed in [title.to_lowercase().replace(' ', "-"), title] {
                assert_eq!(load(&typed).unwrap().name.as_str(), name);
            }
        }
    }
}
