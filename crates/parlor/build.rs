//! Tells the program whether it is the quick build of `make up`: a release build that is not optimised.

fn main() {
    let is = |name: &str, value: &str| std::env::var(name).is_ok_and(|set| set == value);
    let is_quick = is("PROFILE", "release") && is("OPT_LEVEL", "0");
    println!("cargo::rustc-check-cfg=cfg(quick_build)");
    if is_quick {
        println!("cargo::rustc-cfg=quick_build");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
