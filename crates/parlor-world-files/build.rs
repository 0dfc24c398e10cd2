//! Has Cargo build this crate again when anything under `worlds/` changes, because the bundled worlds are compiled in.

fn main() {
    println!("cargo::rerun-if-changed=../../worlds");
}
