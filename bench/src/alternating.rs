//! Measures this build and an earlier one in turns, so that both meet the same machine and the same method.

use crate::report::{Figure, Report, Runs, Target, spread, with_unit};
use crate::setting::Setting;
use crate::{Item, Options, measure};

/// A figure has regressed when its median is worse than the earlier build's by more than this factor, and no round of it
/// is as good as any of that build.
const NOISE: f64 = 1.15;

/// Measures one item with both programs, and adds the figures of `current` to the report, each with the earlier one.
pub(crate) async fn compare(
    item: Item,
    options: &Options,
    [current, earlier]: [&Setting; 2],
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut ours = Vec::new();
    let mut theirs = Vec::new();

    for round in 0..options.rounds {
        // The order alternates, because the servers get warmer and fuller.
        for is_earlier in [round % 2 == 0, round % 2 == 1] {
            if !is_earlier {
                ours.extend(one_round(item, options, current).await?);
                continue;
            }
            match one_round(item, options, earlier).await {
                Ok(figures) => theirs.extend(figures),
                Err(error) => eprintln!("warning: the earlier build can't run {item:?}: {error:#}"),
            }
        }
    }

    report.figures.extend(merged(&ours, &theirs));
    Ok(())
}

async fn one_round(item: Item, options: &Options, build: &Setting) -> anyhow::Result<Vec<Figure>> {
    println!("\n{item:?} with {}", build.program.display());
    // Each run needs new names on the broker.
    let setting = Setting {
        worlds: build.worlds.clone(),
        ..Setting::new(build.program.clone(), 1)?
    };
    let mut report = Report::new(&*setting.clock);
    measure(item, options, &setting, &mut report).await?;
    Ok(report.figures)
}

/// Makes one figure of all rounds that have the same name.
fn merged(ours: &[Figure], theirs: &[Figure]) -> Vec<Figure> {
    let mut merged: Vec<Figure> = Vec::new();
    for first in ours {
        if merged.iter().any(|known| known.name == first.name) {
            continue;
        }

        let mut figure = first.clone();
        figure.runs = runs_of(ours, &first.name).unwrap_or(first.runs);
        figure.earlier = runs_of(theirs, &first.name);
        merged.push(match first.target {
            Some(target) => figure.target(target),
            None => figure,
        });
    }
    merged
}

fn runs_of(rounds: &[Figure], name: &str) -> Option<Runs> {
    let medians: Vec<_> = rounds
        .iter()
        .filter(|round| round.name == name)
        .map(|round| round.runs.median)
        .collect();
    (!medians.is_empty()).then(|| spread(&medians).into())
}

/// Describes the regression, if a figure with a target is worse than with the earlier build.
pub(crate) fn regression(figure: &Figure) -> Option<String> {
    let now = figure.runs;
    let then = figure.earlier?;
    let is_worse = match figure.target? {
        Target::AtLeast(_) => now.median * NOISE < then.median && now.max < then.min,
        Target::AtMost(_) => now.median > then.median * NOISE && now.min > then.max,
    };
    is_worse.then(|| format!("{}: {:.2}, was {:.2}", figure.name, now.median, then.median))
}

/// The figures that both builds have, as a Markdown table.
pub(crate) fn table(figures: &[Figure]) -> String {
    let rows: String = figures
        .iter()
        .filter_map(|figure| {
            let [then, now] = [figure.earlier?, figure.runs].map(|runs| {
                format!(
                    "{} ({} to {})",
                    with_unit(runs.median, &figure.unit),
                    with_unit(runs.min, ""),
                    with_unit(runs.max, "")
                )
            });
            let verdict = regression(figure).map_or("", |_| "WORSE");
            Some(format!(
                "| {} | {then} | {now} | {verdict} |\n",
                figure.name
            ))
        })
        .collect();
    format!("| figure | the earlier build | this build | |\n| --- | ---: | ---: | --- |\n{rows}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compared(ours: &[f64], theirs: &[f64]) -> Figure {
        let [ours, theirs] =
            [ours, theirs].map(|times| {
                Vec::from_iter(times.iter().map(|time| {
                    Figure::new("x", "ms", spread(&[*time])).target(Target::AtMost(50.0))
                }))
            });
        let [figure] = merged(&ours, &theirs).try_into().unwrap();
        figure
    }

    #[test]
    fn the_median_of_all_runs_has_to_meet_the_target() {
        let figure = compared(&[40.0, 60.0, 70.0], &[30.0]);
        assert_eq!(figure.met, Some(false));
        assert!(table(&[figure]).contains("| x | 30 ms (30 to 30) | 60 ms (40 to 70) | WORSE |"));
    }

    #[test]
    fn a_figure_has_not_regressed_if_its_runs_overlap_or_hardly_differ() {
        assert_eq!(
            regression(&compared(&[40.0, 60.0, 70.0], &[20.0, 30.0, 45.0])),
            None
        );
        assert_eq!(regression(&compared(&[31.0], &[30.0])), None);
        assert_eq!(regression(&compared(&[31.0], &[])), None);
    }
}
