//! Measures whether cost grows in proportion to the work, by running the same job at one size and
//! at ten times that size.

use crate::report::{Figure, Report, Target, spread};
use crate::setting::{House, Setting};
use crate::{bots, day, embedded, generation, throughput};

/// The limit on cost per unit of work at ten times the size, relative to the smaller job.
const COST_MAX: f64 = 1.5;

#[derive(Debug, Clone, Copy)]
enum Job {
    Bots,
    Day,
    Companions,
    Sqlite,
    Postgres,
}

impl Job {
    const ALL: [Self; 5] = [
        Self::Bots,
        Self::Day,
        Self::Companions,
        Self::Sqlite,
        Self::Postgres,
    ];

    /// What is scaled, and its count in the smaller job.
    fn size(self) -> (&'static str, u32) {
        match self {
            Self::Bots => ("bots in one process", 10_000),
            Self::Day => ("characters in a simulated day", day::CHARACTERS / 10),
            Self::Companions => ("people with companions", 10_000),
            Self::Sqlite => ("conversations stored in SQLite", 10_000),
            Self::Postgres => (
                "conversations of two workers with chains, stored in PostgreSQL",
                5_000,
            ),
        }
    }

    /// Returns the seconds per unit of work and, if the job is a command that exits by itself, its
    /// peak memory.
    async fn cost(self, setting: &Setting, size: u32) -> anyhow::Result<(f64, Option<f64>)> {
        let pieces = f64::from(size);
        let count = usize::try_from(size)?;
        Ok(match self {
            Self::Bots => (
                1.0 / bots::without_pauses(setting, size, "memory").await?,
                None,
            ),
            Self::Day => {
                let day = day::run(setting, size).await?;
                (day.took.as_secs_f64() / pieces, Some(day.peak_mib))
            }
            Self::Companions => {
                let run = generation::into_postgres(setting, size).await?;
                (run.took.as_secs_f64() / pieces, Some(run.peak_mib))
            }
            Self::Sqlite => {
                let play = setting.friends("scale", true)?;
                (1.0 / embedded::run(setting, &play, count).await?.0, None)
            }
            Self::Postgres => {
                let per_s =
                    throughput::across_processes(setting, House::WorkersWithChains, None, count)
                        .await?;
                (1.0 / per_s, None)
            }
        })
    }
}

/// Runs the benchmark.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    for job in Job::ALL {
        let (what, size) = job.size();
        let mut times = Vec::new();
        let mut memories = Vec::new();
        for _ in 0..setting.rounds {
            let small = job.cost(setting, size).await?;
            let large = job.cost(setting, size * 10).await?;
            times.push(large.0 / small.0);
            memories.extend(large.1.zip(small.1).map(|(large, small)| large / small));
        }

        let name = format!("{} ÷ {size} {what}", size * 10);
        let figure = Figure::new(
            format!("{name}: time for the same work"),
            "",
            spread(&times),
        );
        report.add(figure.target(Target::AtMost(COST_MAX)));
        if !memories.is_empty() {
            let figure = Figure::new(format!("{name}: peak memory"), "", spread(&memories));
            report.add(figure.target(Target::AtMost(10.0)));
        }
    }
    Ok(())
}
