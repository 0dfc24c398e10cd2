//! Builds this crate again when a file comes to the bundled worlds, which are part of it.

fn main() {
    println!("cargo::rerun-if-changed=../../worlds");
}
