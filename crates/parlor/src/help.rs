//! Groups the commands in `parlor --help` by task, because clap puts them all under one heading.

use clap::Command;

const GROUPS: [(&str, &str); 7] = [
    ("Start", "up play new check watch top"),
    (
        "Build worlds and characters",
        "draft card world dialect prompt schema",
    ),
    (
        "Let people and programs in",
        "account key webhook usage openapi",
    ),
    ("Raise companions", "seed generate forecast"),
    (
        "Study and teach",
        "experiment knows bonds replay export lesson fault",
    ),
    (
        "Run a server",
        "run config doctor ready service load dead-letters completions",
    ),
    ("Keep its data", "backup restore retention archive migrate"),
];

/// The same command line, with its help grouped.
pub(crate) fn grouped(parlor: Command) -> Command {
    let header = *parlor.get_styles().get_header();
    let mut template = "{about}\n\n{usage-heading} {usage}\n\n".to_owned();
    for (heading, names) in GROUPS {
        template += &format!("{header}{heading}:{header:#}\n{}\n", list(&parlor, names));
    }
    let settings = parlor
        .get_arguments()
        .find_map(|flag| flag.get_help_heading())
        .unwrap_or_default();
    template += &format!("{header}{settings}:{header:#}\n{{options}}{{after-help}}");
    parlor.help_template(template)
}

/// Renders a list of the named commands, laid out and wrapped by clap.
fn list(parlor: &Command, names: &'static str) -> String {
    let entry =
        |name| Some(Command::new(name).about(parlor.find_subcommand(name)?.get_about()?.clone()));
    let mut group = Command::new("parlor")
        .disable_help_subcommand(true)
        .help_template("{subcommands}")
        .subcommands(names.split(' ').filter_map(entry));
    group.render_help().ansi().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::Cli;
    use clap::CommandFactory;

    #[test]
    fn every_command_is_in_one_group() {
        let parlor = Cli::command();
        let mut commands: Vec<_> = parlor.get_subcommands().map(Command::get_name).collect();
        let mut listed: Vec<_> = GROUPS
            .iter()
            .flat_map(|(_, names)| names.split(' '))
            .collect();
        commands.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, commands);
    }
}
