//! Has the linker make a release binary smaller, where it can.

use std::env;
use std::path::Path;
use std::process::{Command, Stdio};

/// Identical functions are kept once, and the table of addresses is packed. Not every linker knows the
/// first, nor every C library the second.
const SMALLER: [&str; 2] = ["-Wl,--icf=all", "-Wl,-z,pack-relative-relocs"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Packages are built with another profile, for other machines than this one.
    let is_for_here = env::var("HOST") == env::var("TARGET");
    if is_for_here && env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        for option in SMALLER.into_iter().filter(|option| works(option).is_some()) {
            println!("cargo::rustc-link-arg-bins={option}");
        }
    }
}

/// Links an empty program with the option, the way that cargo will link the real one, and runs it.
fn works(option: &str) -> Option<()> {
    let program = Path::new(&env::var_os("OUT_DIR")?).join("probe");
    let source = program.with_extension("rs");
    std::fs::write(&source, "fn main() {}").ok()?;
    let flags = env::var("CARGO_ENCODED_RUSTFLAGS").unwrap_or_default();
    let mut rustc = Command::new(env::var_os("RUSTC")?);
    rustc
        .args(flags.split('\x1f').filter(|flag| !flag.is_empty()))
        .args(env::var("RUSTC_LINKER").map(|linker| format!("-Clinker={linker}")))
        .arg(format!("-Clink-arg={option}"))
        .arg(&source)
        .arg("-o")
        .arg(&program);
    let succeeds = |command: &mut Command| {
        let status = command.stderr(Stdio::null()).status();
        status.is_ok_and(|status| status.success())
    };
    (succeeds(&mut rustc) && succeeds(&mut Command::new(&program))).then_some(())
}
