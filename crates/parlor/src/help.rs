//! Lays out `parlor --help`, which fits one screen, and `parlor help --all`, which groups every command by task.

use clap::Command;

const FIRST_COMMANDS: &str = "up play new check card account backup doctor";
const EXAMPLES: &str =
    "  parlor up                     watch Friends talk, and join in; no key needed
  parlor play friends --seed 7  print one conversation, the same every time
  parlor new teahouse           write a world of your own";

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

/// The same command line, with a help that has only the commands that most people need.
pub(crate) fn short(parlor: Command) -> Command {
    let header = *parlor.get_styles().get_header();
    let commands = render_commands(&parlor, FIRST_COMMANDS);
    parlor.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{header}Commands:{header:#}\n{commands}\n\
         {header}Start here:{header:#}\n{EXAMPLES}\n\n\
         `parlor COMMAND --help` explains a command and its flags.\n\
         `parlor help --all` lists all commands and settings."
    ))
}

/// The same command line, with a help that has all commands and settings.
pub(crate) fn grouped(parlor: Command) -> Command {
    let header = *parlor.get_styles().get_header();
    let mut template = "{about}\n\n{usage-heading} {usage}\n\n".to_owned();
    for (heading, names) in GROUPS {
        template += &format!(
            "{header}{heading}:{header:#}\n{}\n",
            render_commands(&parlor, names)
        );
    }
    let settings = parlor
        .get_arguments()
        .find_map(|flag| flag.get_help_heading())
        .unwrap_or_default();
    template += &format!("{header}{settings}:{header:#}\n{{options}}");
    parlor.help_template(template)
}

/// Renders a list of the named commands, laid out and wrapped by clap.
fn render_commands(parlor: &Command, names: &'static str) -> String {
    let mut group = Command::new("parlor")
        .disable_help_subcommand(true)
        .help_template("{subcommands}")
        .subcommands(names.split(' ').filter_map(|name| {
            Some(Command::new(name).about(parlor.find_subcommand(name)?.get_about()?.clone()))
        }));
    group.render_help().ansi().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::Cli;
    use clap::CommandFactory;

    #[test]
    fn the_first_help_fits_one_screen_and_points_to_the_rest() {
        let help = short(Cli::command()).render_long_help().to_string();
        assert!(help.lines().count() <= 23, "{help}");
        assert!(help.lines().all(|line| line.len() <= 80), "{help}");
        assert!(help.contains("parlor help --all"), "{help}");
    }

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
