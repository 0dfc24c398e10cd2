//! Logs and metrics.

pub mod log_file;
mod recorder;
pub mod traces;

use self::log_file::LogFile;
use self::recorder::MetricsRecorder;
use crate::flags::LogFormat;
use anyhow::Context;
use prometheus_client::registry::Registry;
use std::sync::{Arc, LazyLock};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// Installs the log with `filter`. It goes to `file`, or else to standard error, which leaves standard output for
/// results.
pub fn logs(filter: &str, format: LogFormat, file: Option<LogFile>) -> anyhow::Result<()> {
    let colours = file.is_none() && parlor_console::render::colours(&std::io::stderr());
    let writer = file.map_or_else(
        || BoxMakeWriter::new(std::io::stderr),
        |file| BoxMakeWriter::new(Arc::new(file)),
    );

    let filter = EnvFilter::try_new(filter)
        .with_context(|| format!("log filter '{filter}': write a level (info) or target=level"))?;
    let builder = tracing_subscriber::fmt()
        .with_env_filter(filter)
        // It would report a failed write on standard error, and panic if that fails too.
        .log_internal_errors(false)
        .with_writer(writer);
    match format {
        LogFormat::Text => builder.with_ansi(colours).init(),
        LogFormat::Json => builder.json().flatten_event(true).init(),
    }
    Ok(())
}

/// The registry that exposes this process's metrics. Its recorder is installed at the first call.
pub(crate) fn metrics() -> Arc<Registry> {
    static REGISTRY: LazyLock<Arc<Registry>> = LazyLock::new(install_metrics);
    REGISTRY.clone()
}

fn install_metrics() -> Arc<Registry> {
    let recorder = MetricsRecorder::new();
    let mut registry = Registry::default();
    registry.register_collector(Box::new(recorder.clone()));
    if metrics::set_global_recorder(recorder).is_err() {
        tracing::info!("metrics go to this program's own recorder, not to /metrics");
    }
    parlor_telemetry::metric::describe();
    Arc::new(registry)
}
