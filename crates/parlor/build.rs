//! Tells the program whether it is the quick build, which `make up` and the tests share.

fn main() {
    println!("cargo::rustc-check-cfg=cfg(quick_build)");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "debug") {
        println!("cargo::rustc-cfg=quick_build");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
