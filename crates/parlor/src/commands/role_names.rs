//! Resolves the word after `parlor run`. Deployments name a service after its role, or after the
//! place, character or dialect of bots that it serves. Each of those names starts the same thing
//! here.

use crate::args::RunArgs;
use anyhow::bail;
use clap::ValueEnum;
use parlor_model::text::spelling::suggest;
use parlor_server::process::one_role::RoleName;
use parlor_world::World;
use std::sync::Arc;

/// Returns the requested role. If the name is that of a place, a character or a dialect, it is
/// added to `args`.
///
/// # Errors
/// Fails if the name is not a role and is unknown in all the worlds, or if a world can't be read.
pub(crate) fn resolve(args: &mut RunArgs) -> anyhow::Result<RoleName> {
    let name = args.role.clone();
    // The argument `false` makes the match case-sensitive.
    let role = RoleName::from_str(&name, false).ok();
    if let Some(role) = role.filter(|role| *role != RoleName::Characters) {
        return Ok(role);
    }

    let worlds = parlor_world_files::load_all(&args.worlds)?;
    if let Some(role) = role {
        // In worlds without chat the role `characters` has nothing to serve, so the word means the
        // cast.
        let is_cast = name == "characters" && !worlds.iter().any(|world| world.has_chat());
        return Ok(if is_cast { RoleName::Character } else { role });
    }

    resolve_member(args, name, &worlds)
}

/// Returns the role that serves the place, the character or the dialect of bots called `name`, and adds the name to
/// `args`. Fails if the `worlds` have none of these.
fn resolve_member(
    args: &mut RunArgs,
    name: String,
    worlds: &[Arc<World>],
) -> anyhow::Result<RoleName> {
    let is_place = worlds.iter().any(|world| world.find_place(&name).is_some());
    let is_character = worlds
        .iter()
        .any(|world| world.find_character(&name).is_some());
    let is_dialect_of_bots = worlds
        .iter()
        .any(|world| world.has_bots() && world.dialects.contains_key(&name));
    if is_place {
        args.names.push(name);
        Ok(RoleName::Place)
    } else if is_character {
        args.names.push(name);
        Ok(RoleName::Character)
    } else if is_dialect_of_bots {
        args.dialect.get_or_insert(name);
        Ok(RoleName::Bot)
    } else {
        let roles: Vec<_> = RoleName::value_variants()
            .iter()
            .map(|role| role.name())
            .collect();
        let hint = suggest(&name, "the roles", roles.iter().map(String::as_str));
        bail!(
            "'{name}' is no role, nor a place, a character or a dialect of bots in '{}' (--world names another); {}",
            args.worlds.join("', '"),
            hint.unwrap_or_default()
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::{Cli, Command};
    use clap::Parser;
    use std::path::{Path, PathBuf};

    /// What a command line starts.
    #[derive(Debug, PartialEq)]
    struct Started {
        role: RoleName,
        names: Vec<String>,
        dialect: Option<String>,
    }

    fn started(words: &[&str]) -> anyhow::Result<Started> {
        let cli = Cli::try_parse_from([&["parlor", "run"], words].concat())?;
        let Command::Run(mut args) = cli.command else {
            bail!("not `parlor run`");
        };
        Ok(Started {
            role: resolve(&mut args)?,
            names: args.names.iter().map(|name| name.to_lowercase()).collect(),
            dialect: args.dialect,
        })
    }

    fn files_under(path: PathBuf) -> Vec<PathBuf> {
        match std::fs::read_dir(&path) {
            Ok(entries) => entries
                .flat_map(|entry| files_under(entry.unwrap().path()))
                .collect(),
            Err(_) => vec![path],
        }
    }

    /// Finds the services of a Compose file, or the objects of a Kubernetes file, that use
    /// `parlor run`. Returns each name with the words after `run`.
    fn services(text: &str) -> Vec<(&str, Vec<&str>)> {
        let mut found = Vec::new();
        let mut names = Vec::new();
        let mut is_named_kind = false;
        for line in text.lines() {
            if let Some(kind) = line.strip_prefix("kind: ") {
                is_named_kind = ["Service", "Deployment"].contains(&kind);
            } else if let Some(name) = line.strip_prefix("  name: ") {
                names.extend(is_named_kind.then_some(name));
            } else if let Some((_, words)) = line.split_once(": [run, ") {
                let words: Vec<_> = words.trim_end_matches(']').split(", ").collect();
                found.extend(names.drain(..).map(|name| (name, words.clone())));
            } else if !text.contains("apiVersion:")
                && let Some(key) = line
                    .strip_prefix("  ")
                    .and_then(|key| key.strip_suffix(':'))
                && !key.starts_with([' ', '#'])
            {
                names = vec![key];
            }
        }
        found
    }

    #[test]
    fn the_name_of_every_service_of_a_deployment_starts_what_that_service_runs() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let files = ["compose.yaml", "deploy/compose", "deploy/kubernetes"].map(|at| root.join(at));
        let mut tried = Vec::new();
        let mut seen = std::collections::HashSet::new();

        for file in files.into_iter().flat_map(files_under) {
            let text = std::fs::read_to_string(&file).unwrap();
            // A Kubernetes file is for the world that its folder is named after; shared files work
            // with any world.
            let folder = file.parent().unwrap().file_name().unwrap_or_default();
            let folder = folder
                .to_str()
                .filter(|name| parlor_world_files::load(name).is_ok());
            let usual = format!("--world={}", folder.unwrap_or("friends"));
            for (name, mut words) in services(&text) {
                let own = words.iter().position(|word| word.starts_with("--world="));
                let world = own.map_or(usual.as_str(), |at| words.remove(at));
                words.push(world);
                if !seen.insert(format!("{name} {words:?}")) {
                    continue;
                }
                let at = format!("'{name}' in {}", file.display());
                let by_name = started(&[name, world]).expect(&at);
                assert_eq!(by_name, started(&words).unwrap(), "{at}");
                tried.push(name.to_owned());
            }
        }

        for name in ["master", "ross", "markov", "ai-character-service"] {
            assert!(tried.iter().any(|tried| tried == name), "{tried:?}");
        }
    }

    #[test]
    fn an_unknown_name_is_refused_with_a_remedy() {
        let refusal = |name| started(&[name]).unwrap_err().to_string();
        assert!(refusal("gatway").ends_with("did you mean 'gateway'?"));
        assert!(refusal("gryffindor").contains("in 'friends' (--world names another)"));
    }
}
