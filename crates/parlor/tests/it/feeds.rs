//! Topics that a world takes from a file.

use crate::cli::{dir, parlor, text};
use std::fs;

const FEED: &[u8] = b"<?xml version='1.0' encoding='ISO-8859-1'?><rss><item><title>Caf\xe9 am See</title></item></rss>";
const WORLD: &str = "[world]\nname = \"lake\"\n[mechanics.pool]\nsource = \"news.xml\"\n\
    [[characters]]\nname = \"Ann\"\n[[characters]]\nname = \"Bo\"\n";

#[test]
fn a_feed_file_is_found_beside_the_world_file_and_exported_with_it() {
    let dir = dir();
    let home = dir.path().join("home");
    let away = dir.path().join("away");
    fs::create_dir_all(&home).unwrap();
    fs::create_dir_all(&away).unwrap();
    fs::write(home.join("lake.toml"), WORLD).unwrap();
    let missing = parlor(dir.path(), &["check", "home/lake.toml"]);
    assert_eq!(missing.status.code(), Some(1));
    let said = text(&missing.stderr);
    assert!(
        said.contains("home/lake.toml:4:10: there is no file 'news.xml'"),
        "{said}"
    );

    fs::write(home.join("news.xml"), "<html/>").unwrap();
    let wrong = text(&parlor(dir.path(), &["check", "home/lake.toml"]).stderr);
    assert!(wrong.contains("neither RSS nor Atom"), "{wrong}");

    fs::write(home.join("news.xml"), FEED).unwrap();
    assert_eq!(
        text(&parlor(dir.path(), &["check", "home/lake.toml"]).stdout),
        "home/lake.toml: good\n"
    );
    let pack = [
        "world",
        "export",
        "home/lake.toml",
        "--no-catalogue",
        "--out",
        "lake.zip",
    ];
    let packed = parlor(dir.path(), &pack);
    assert!(packed.status.success(), "{}", text(&packed.stderr));
    let unpacked = parlor(&away, &["world", "import", "../lake.zip", "--no-catalogue"]);
    assert!(unpacked.status.success(), "{}", text(&unpacked.stderr));
    assert_eq!(fs::read(away.join("lake/news.xml")).unwrap(), FEED);
}
