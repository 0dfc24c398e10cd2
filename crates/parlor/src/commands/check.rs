//! `parlor check`: reports all problems in the files of worlds and experiments.

mod stored;

use super::card::printable_note;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::plural;
use parlor_dialect::registry;
use parlor_model::files::file_problem::FileProblem;
use parlor_ports::store::Store;
use parlor_server::flags::SettingsArgs;
use parlor_server::process::models;
use parlor_world::World;
use parlor_world_files::review::PlotReview;

/// Checks each file and reports all its problems. Settings that are merely unwise only cause a warning.
pub(crate) async fn run(
    names: &[String],
    json: bool,
    shows_solution: bool,
    flags: &SettingsArgs,
    against_store: bool,
) -> anyhow::Result<ExitStatus> {
    let store = stored::open(flags, against_store).await?;
    let mut all_problems = Vec::new();
    for name in names {
        let checked = check_file(name, store.as_deref(), shows_solution).await?;
        if checked.problems.is_empty() && !json {
            checked.print_success(name)?;
        }
        all_problems.extend(checked.problems);
    }

    if let Some(store) = store {
        store.close().await;
    }
    print_problems(&all_problems, json)?;
    Ok(ExitStatus::success_if(all_problems.is_empty()))
}

/// What the check of one file has found.
#[derive(Default)]
struct FileCheckResult {
    problems: Vec<FileProblem>,
    /// The lines that say what has been proved about the world's plot.
    proof: Vec<String>,
    /// How many warnings were printed about what people have in the world.
    consequence_count: usize,
}

impl FileCheckResult {
    fn of_problems(problems: Vec<FileProblem>) -> Self {
        Self {
            problems,
            ..Self::default()
        }
    }

    /// Says that the file `name` has no problems.
    fn print_success(&self, name: &str) -> anyhow::Result<()> {
        say(&match self.consequence_count {
            0 => format!("{name}: good"),
            count => format!(
                "{name}: valid, with {count} warning{} about what people have in it",
                plural(count)
            ),
        })?;
        self.proof.iter().try_for_each(|line| say(line))
    }
}

/// Checks an experiment or a world, and prints its warnings. A valid world is also compared with the `store`, if any.
async fn check_file(
    name: &str,
    store: Option<&dyn Store>,
    shows_solution: bool,
) -> anyhow::Result<FileCheckResult> {
    if parlor_studies::is_experiment(name) {
        return Ok(FileCheckResult::of_problems(parlor_studies::problems(
            name,
        )?));
    }
    let (world, mut review) = match parlor_world_files::reviewed(name)? {
        Ok(reviewed) => reviewed,
        Err(problems) => return Ok(FileCheckResult::of_problems(problems.0)),
    };

    let hides_solution = world.plot.hides_solution() && !shows_solution;
    if hides_solution {
        review.hide_solution("--solution prints the details, which give it away");
    }
    print_remarks(name, &world, &review);
    review.flaws.append(&mut review.unknown_names);

    let mut consequence_count = 0;
    if let Some(store) = store {
        let quotes_facts = !hides_solution;
        let verdict = stored::compare(name, &world, store, quotes_facts).await?;
        review.flaws.extend(verdict.refusal);
        consequence_count = verdict.consequences;
    }
    Ok(FileCheckResult {
        proof: proof_lines(name, &review),
        problems: review.flaws,
        consequence_count,
    })
}

/// Prints problems as JSON on standard output, or as text with their number on standard error.
fn print_problems(problems: &[FileProblem], as_json: bool) -> anyhow::Result<()> {
    if as_json {
        return say(&serde_json::to_string_pretty(problems)?);
    }

    for problem in problems {
        eprintln!("{problem}");
    }
    if !problems.is_empty() {
        eprintln!("{} problem{}", problems.len(), plural(problems.len()));
    }
    Ok(())
}

fn print_remarks(name: &str, world: &World, review: &PlotReview) {
    let mut warnings = models::warnings(world);
    warnings.extend(registry::template_warnings(world));
    for warning in warnings.iter().chain(&review.warnings) {
        eprintln!("{name}: warning: {}", printable_note(warning));
    }
    for note in &review.notes {
        eprintln!("{name}: note: {note}");
    }
}

/// Says that a mystery can be solved, and how.
fn proof_lines(name: &str, review: &PlotReview) -> Vec<String> {
    let Some(proved) = &review.proved else {
        return Vec::new();
    };

    let mut lines = vec![format!("{name}: {proved}")];
    for (number, step) in (1..).zip(&review.solution) {
        let mut parts = step.lines();
        lines.extend(
            parts
                .next()
                .map(|first_line| format!("{number:>4}. {}", printable_note(first_line))),
        );
        lines.extend(parts.map(|note| format!("        {}", printable_note(note))));
    }
    lines
}
