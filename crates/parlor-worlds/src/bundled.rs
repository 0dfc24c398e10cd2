//! The files of the worlds that come with the program.

use include_dir::{Dir, include_dir};

pub static BUNDLED: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../worlds");

pub fn text(file: &str) -> Option<&'static str> {
    BUNDLED
        .get_file(file)
        .and_then(include_dir::File::contents_utf8)
}
