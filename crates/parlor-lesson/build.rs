//! Rebuilds this crate when a file is added to the lessons, because they are embedded in it.

fn main() {
    println!("cargo::rerun-if-changed=../../docs/teaching");
}
