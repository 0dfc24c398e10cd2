//! What this program says about its own version and build.

use parlor_ports::data_format::DATA_FORMAT;
use std::sync::LazyLock;

/// What follows the name in `parlor --version`.
pub(crate) fn text() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| {
        let build = if cfg!(quick_build) {
            ", quick build"
        } else {
            ""
        };
        format!(
            "{} (data format {DATA_FORMAT}{build})",
            env!("CARGO_PKG_VERSION")
        )
    });
    &TEXT
}

/// For commands whose speed people judge Parlor by: says so if this is the quick build.
pub(crate) fn note_quick_build() {
    if cfg!(quick_build) {
        eprintln!(
            "note: this is the quick build of `make up`, which is much slower under load and with other servers. For \
             the optimised one, run  cargo build --profile dist --package parlor  and use target/dist/parlor"
        );
    }
}
