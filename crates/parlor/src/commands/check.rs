//! `parlor check`: reports all problems in the files of worlds and experiments.

mod stored;

use super::card::printable_note;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::plural;
use parlor_dialect::registry;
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
        let mut proof = Vec::new();
        let mut consequence_count = 0;
        let problems = if parlor_studies::is_experiment(name) {
            parlor_studies::problems(name)?
        } else {
            match parlor_world_files::reviewed(name)? {
                Ok((world, mut review)) => {
                    let hides_solution = world.plot.hides_solution() && !shows_solution;
                    if hides_solution {
                        review.hide_solution("--solution prints the details, which give it away");
                    }
                    print_remarks(name, &world, &review);
                    if let Some(store) = &store {
                        let verdict =
                            stored::compare(name, &world, &**store, !hides_solution).await?;
                        review.flaws.extend(verdict.refusal);
                        consequence_count = verdict.consequences;
                    }
                    proof = proof_lines(name, &review);
                    review.flaws
                }
                Err(problems) => problems.0,
            }
        };

        if problems.is_empty() && !json {
            say(&match consequence_count {
                0 => format!("{name}: good"),
                count => format!(
                    "{name}: valid, with {count} warning{} about what people have in it",
                    plural(count)
                ),
            })?;
            proof.iter().try_for_each(|line| say(line))?;
        }
        all_problems.extend(problems);
    }

    if let Some(store) = store {
        store.close().await;
    }

    if json {
        say(&serde_json::to_string_pretty(&all_problems)?)?;
    } else {
        for problem in &all_problems {
            eprintln!("{problem}");
        }
        if !all_problems.is_empty() {
            eprintln!(
                "{} problem{}",
                all_problems.len(),
                plural(all_problems.len())
            );
        }
    }
    Ok(ExitStatus::success_if(all_problems.is_empty()))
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
