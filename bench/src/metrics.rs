//! Reads a server's metrics.

use anyhow::Context;

/// The text of `/metrics` at one moment.
pub(crate) struct ServerMetrics(String);

impl ServerMetrics {
    /// `base` is the server's URL.
    pub(crate) async fn read(base: &str) -> anyhow::Result<Self> {
        let metrics = reqwest::get(format!("{base}/metrics")).await?;
        Ok(Self(metrics.error_for_status()?.text().await?))
    }

    /// Returns the sum of a metric over all its labels, or `None` if it has not been reported yet.
    pub(crate) fn sum(&self, name: &str) -> anyhow::Result<Option<f64>> {
        let of_it = |line: &&str| {
            let rest = line.strip_prefix(name);
            rest.is_some_and(|rest| rest.starts_with([' ', '{']))
        };
        let values = self.0.lines().filter(of_it).map(|line| {
            let value = line.rsplit(' ').next().unwrap_or_default();
            value
                .parse::<f64>()
                .with_context(|| format!("'{line}' has no value"))
        });
        let values = values.collect::<anyhow::Result<Vec<_>>>()?;
        Ok(values.into_iter().reduce(|sum, value| sum + value))
    }
}
