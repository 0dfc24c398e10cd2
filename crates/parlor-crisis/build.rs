//! Checks and indexes the phrases of the bundled crisis languages, with the crate's own code.

// The two files of the model that phrases need are included below, so that the model is not compiled for the build too.
extern crate self as parlor_model;

#[expect(dead_code, unreachable_pub, reason = "the build searches no text")]
#[path = "src"]
mod crisis {
    mod compiled;
    mod file;
    mod index;
    mod key;
    mod letters;
    mod phrase;
    mod phrase_list;
    mod text_keys;

    use std::error::Error;
    use std::fs;

    pub(super) fn compile(folder: &str) -> Result<Vec<u8>, Box<dyn Error>> {
        let mut files = Vec::new();
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.extension().is_none_or(|extension| extension != "toml") {
                continue;
            }
            let in_file = |why: String| format!("{}: {why}", path.display());
            let file: file::LanguageFile = toml::from_str(&fs::read_to_string(&path)?)
                .map_err(|error| in_file(error.to_string()))?;
            let problems = file.problems();
            if !problems.is_empty() {
                return Err(in_file(problems.join("; ")).into());
            }
            files.push(file);
        }
        // If a phrase reads the same in two languages, the first wins: `zh` before `zh-Hant`.
        files.sort_by(|one, other| one.language.cmp(&other.language));
        Ok(postcard::to_vec(&compiled::CompiledLanguages::new(files))?)
    }
}

#[expect(
    dead_code,
    unreachable_pub,
    reason = "phrases need only the rules for letters and signs"
)]
#[path = "../parlor-model/src/text"]
mod text {
    pub(crate) mod words {
        pub(crate) mod folding;
        mod tokens;

        pub(crate) use tokens::{TextTokenKind, is_apostrophe};
    }
}

const LANGUAGES: &str = "languages";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed={LANGUAGES}");
    let out = std::path::Path::new(&std::env::var("OUT_DIR")?).join("crisis-languages.postcard");
    Ok(std::fs::write(out, crisis::compile(LANGUAGES)?)?)
}
