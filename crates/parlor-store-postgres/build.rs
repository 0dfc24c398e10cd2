//! Rebuilds this crate when a migration is added or changed, because the migrations are compiled into it.

fn main() {
    println!("cargo::rerun-if-changed=migrations");
}
