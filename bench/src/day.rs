//! A simulated day of Chatter, whose bots talk, post and read about as often as people do.

use crate::bots::set;
use crate::command::{self, EndedCommand, to_its_end};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::Context;
use toml::Value;

/// The number of characters in the world.
pub(crate) const CHARACTERS: u32 = 10_000;
/// How often each character talks, posts and reads in a day.
const TALKS: f64 = 24.0;
const POSTS: f64 = 2.0;
const READS: f64 = 6.0;

/// Runs the benchmark.
pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let mut seconds = Vec::new();
    let mut peaks = Vec::new();
    let mut lines = Vec::new();
    for _ in 0..setting.rounds {
        let day = run(setting, CHARACTERS).await?;
        seconds.push(day.took.as_secs_f64());
        peaks.push(day.peak_mib);
        lines.push(lines_of(&day.stderr).with_context(|| format!("no totals in {}", day.stderr))?);
    }

    let name = format!("a simulated day of {CHARACTERS} characters");
    let figure = Figure::new(name.clone(), "s", spread(&seconds));
    report.add(figure.target(Target::AtMost(60.0)));
    let figure = Figure::new(format!("{name}: peak memory"), "MiB", spread(&peaks));
    report.add(figure.target(Target::AtMost(1024.0)));
    report.add(Figure::new(
        format!("{name}: said"),
        "lines",
        spread(&lines),
    ));
    Ok(())
}

/// Simulates one day with this many characters.
pub(crate) async fn run(setting: &Setting, characters: u32) -> anyhow::Result<EndedCommand> {
    let chatter = setting.scenario("chatter")?.with(|file| {
        if let Some(mechanics) = file.get_mut("mechanics").and_then(Value::as_table_mut) {
            set(mechanics, "bots", "count", characters);
            set(mechanics, "bots", "opens_per_minute", TALKS / 24.0 / 60.0);
            set(mechanics, "feed", "posts_per_hour", POSTS / 24.0);
            set(mechanics, "feed", "reads_per_hour", READS / 24.0);
        }
    });

    let dir = tempfile::tempdir()?;
    let file = chatter.write(dir.path())?.display().to_string();
    let args = ["play", &file, "--hours", "24", "--quiet"];
    to_its_end(command::parlor(setting, dir.path(), &args)).await
}

/// Parses the number of lines from totals such as ".., 2000 lines, ..".
fn lines_of(totals: &str) -> Option<f64> {
    let (before, _) = totals.rsplit_once(" lines")?;
    before.rsplit(' ').next()?.parse().ok()
}
