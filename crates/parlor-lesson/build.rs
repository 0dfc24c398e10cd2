//! Builds this crate again when a file comes to the lessons, which are part of it.

fn main() {
    println!("cargo::rerun-if-changed=../../docs/teaching");
}
