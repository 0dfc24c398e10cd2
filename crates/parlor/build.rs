//! Passes options to the linker that make a release binary smaller, if the linker supports them.

use std::env;
use std::path::Path;
use std::process::{Command, Stdio};

/// Options that merge identical functions and pack the relocation table. Not every linker supports
/// the first, and not every C library supports the second.
const SIZE_OPTIONS: [&str; 2] = ["-Wl,--icf=all", "-Wl,-z,pack-relative-relocs"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");

    // Packages are built with another profile, because they run on other machines.
    let is_native = env::var("HOST") == env::var("TARGET");
    if is_native && env::var("PROFILE").is_ok_and(|profile| profile == "release") {
        for option in SIZE_OPTIONS
            .into_iter()
            .filter(|option| works(option).is_some())
        {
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
