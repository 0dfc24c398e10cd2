//! Logs and metrics.

pub(crate) mod log_file;
mod recorder;
mod targets;
pub(crate) mod traces;

use self::log_file::LogFile;
use self::recorder::MetricsRecorder;
use crate::args::LogFormat;
use anyhow::Context;
use prometheus_client::registry::Registry;
use std::sync::Arc;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// Installs the log with `filter`. It goes to `file`, or else to standard error, which leaves standard output for
/// results.
pub(crate) fn logs(filter: &str, format: LogFormat, file: Option<LogFile>) -> anyhow::Result<()> {
    let colours = file.is_none() && crate::render::colours(&std::io::stderr());
    let writer = file.map_or_else(
        || BoxMakeWriter::new(std::io::stderr),
        |file| BoxMakeWriter::new(Arc::new(file)),
    );
    let filter = EnvFilter::try_new(targets::resolve_aliases(filter))
        .with_context(|| format!("log filter '{filter}': write a level (info) or target=level"))?;
    let builder = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(writer);
    match format {
        LogFormat::Text => builder.with_ansi(colours).init(),
        LogFormat::Json => builder.json().flatten_event(true).init(),
    }
    Ok(())
}

/// Installs the metrics recorder, and returns the registry that exposes the metrics.
pub(crate) fn metrics() -> anyhow::Result<Arc<Registry>> {
    let figures = MetricsRecorder::new();
    let mut registry = Registry::default();
    registry.register_collector(Box::new(figures.clone()));
    metrics::set_global_recorder(figures)
        .ok()
        .context("the metrics can't be installed")?;
    parlor_ports::metric::describe();
    Ok(Arc::new(registry))
}
