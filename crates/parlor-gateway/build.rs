//! Builds this crate again when a file comes to the built page, which is part of it. Also tells the crate whether this
//! is the quick build, which alone can serve the page from a directory.

fn main() {
    println!("cargo::rerun-if-changed=../../web/dist/page");
    println!("cargo::rustc-check-cfg=cfg(quick_build)");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "debug") {
        println!("cargo::rustc-cfg=quick_build");
    }
}
