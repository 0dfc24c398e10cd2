//! This process's metrics: stored by name and labels as the `metrics` facade hands them over, and encoded by
//! `prometheus-client`, which knows the formats.

use metrics::atomics::AtomicU64;
use metrics::{Counter, Gauge, Histogram, HistogramFn, Key, KeyName, Metadata, SharedString, Unit};
use metrics_util::registry::{Registry, Storage};
use parking_lot::RwLock;
use parlor_model::{Clock, SystemClock};
use parlor_telemetry::{exemplar, metric};
use prometheus_client::collector::Collector;
use prometheus_client::encoding::{
    DescriptorEncoder, EncodeLabel, EncodeLabelSet, EncodeMetric, LabelSetEncoder, MetricEncoder,
    NoLabelSet,
};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::exemplar::HistogramWithExemplars;
use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use uuid::Uuid;

/// Upper bounds of the buckets for durations, in seconds.
const SECONDS: [f64; 14] = [
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0, 30.0,
];
/// Upper bounds of the buckets for batch sizes.
const BATCHES: [f64; 9] = [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0];

/// Holds this process's metrics. Cheap to clone.
#[derive(Debug, Clone)]
pub(super) struct MetricsRecorder(Arc<MetricStore>);

#[derive(Debug)]
struct MetricStore {
    values: Registry<Key, MetricStorage>,
    /// Each metric's description.
    descriptions: RwLock<HashMap<String, SharedString>>,
}

impl MetricsRecorder {
    pub(super) fn new() -> Self {
        Self(Arc::new(MetricStore {
            values: Registry::new(MetricStorage),
            descriptions: RwLock::default(),
        }))
    }

    fn describe(&self, name: &KeyName, description: SharedString) {
        let name = name.as_str().to_owned();
        self.0.descriptions.write().insert(name, description);
    }

    /// All metrics, sorted by name and labels.
    fn sorted_samples(&self) -> Vec<(Key, MetricSample)> {
        let mut samples = Vec::new();
        let values = &self.0.values;
        values.visit_counters(|key, counter| {
            let value = counter.load(Ordering::Relaxed);
            samples.push((key.clone(), MetricSample::Counter(value)));
        });
        values.visit_gauges(|key, gauge| {
            let value = f64::from_bits(gauge.load(Ordering::Relaxed));
            samples.push((key.clone(), MetricSample::Gauge(value)));
        });
        values.visit_histograms(|key, histogram| {
            samples.push((key.clone(), MetricSample::Histogram(histogram.clone())));
        });
        samples.sort_by(|(one, _), (other, _)| one.cmp(other));
        samples
    }
}

impl metrics::Recorder for MetricsRecorder {
    fn describe_counter(&self, name: KeyName, _: Option<Unit>, description: SharedString) {
        self.describe(&name, description);
    }

    fn describe_gauge(&self, name: KeyName, _: Option<Unit>, description: SharedString) {
        self.describe(&name, description);
    }

    fn describe_histogram(&self, name: KeyName, _: Option<Unit>, description: SharedString) {
        self.describe(&name, description);
    }

    fn register_counter(&self, key: &Key, _: &Metadata<'_>) -> Counter {
        self.0
            .values
            .get_or_create_counter(key, |counter| Counter::from_arc(counter.clone()))
    }

    fn register_gauge(&self, key: &Key, _: &Metadata<'_>) -> Gauge {
        self.0
            .values
            .get_or_create_gauge(key, |gauge| Gauge::from_arc(gauge.clone()))
    }

    fn register_histogram(&self, key: &Key, _: &Metadata<'_>) -> Histogram {
        self.0
            .values
            .get_or_create_histogram(key, |histogram| Histogram::from_arc(histogram.clone()))
    }
}

impl Collector for MetricsRecorder {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let samples = self.sorted_samples();
        for family in samples.chunk_by(|(one, _), (other, _)| one.name() == other.name()) {
            let Some((key, first)) = family.first() else {
                continue;
            };
            let name = key.name();
            let registered = self.0.descriptions.read().get(name).cloned();
            let description = registered.unwrap_or_else(|| name.to_owned().into());
            // The encoders add the suffix back where it belongs.
            let name = name.strip_suffix("_total").unwrap_or(name);

            let mut family_encoder =
                encoder.encode_descriptor(name, &description, None, first.metric_type())?;
            for (key, sample) in family {
                let labels: Vec<_> = key.labels().map(|l| (l.key(), l.value())).collect();
                sample.encode(family_encoder.encode_family(&labels)?)?;
            }
        }
        Ok(())
    }
}

/// The current value of one metric.
enum MetricSample {
    Counter(u64),
    Gauge(f64),
    Histogram(Arc<ExemplarHistogram>),
}

impl EncodeMetric for MetricSample {
    fn encode(&self, mut encoder: MetricEncoder<'_>) -> fmt::Result {
        match self {
            Self::Counter(value) => encoder.encode_counter::<NoLabelSet, _, f64>(value, None),
            Self::Gauge(value) => encoder.encode_gauge(value),
            Self::Histogram(histogram) => histogram.values.encode(encoder),
        }
    }

    fn metric_type(&self) -> MetricType {
        match self {
            Self::Counter(_) => MetricType::Counter,
            Self::Gauge(_) => MetricType::Gauge,
            Self::Histogram(_) => MetricType::Histogram,
        }
    }
}

#[derive(Debug)]
struct MetricStorage;

impl Storage<Key> for MetricStorage {
    type Counter = Arc<AtomicU64>;
    type Gauge = Arc<AtomicU64>;
    type Histogram = Arc<ExemplarHistogram>;

    fn counter(&self, _: &Key) -> Self::Counter {
        Arc::default()
    }

    fn gauge(&self, _: &Key) -> Self::Gauge {
        Arc::default()
    }

    fn histogram(&self, key: &Key) -> Self::Histogram {
        let bounds: &'static [f64] = if key.name() == metric::BATCH_SIZE {
            &BATCHES
        } else {
            &SECONDS
        };
        Arc::new(ExemplarHistogram::new(bounds))
    }
}

/// A histogram with an exemplar per bucket, renewed once a second: under load, one for every value would cost more
/// than generating the words.
#[derive(Debug)]
struct ExemplarHistogram {
    values: HistogramWithExemplars<Trace>,
    bounds: &'static [f64],
    /// The second in which each bucket got its exemplar. The last entry is for values above all bounds.
    exemplar_at: Vec<AtomicI64>,
}

impl ExemplarHistogram {
    fn new(bounds: &'static [f64]) -> Self {
        Self {
            values: HistogramWithExemplars::new(bounds.iter().copied()),
            bounds,
            exemplar_at: (0..=bounds.len()).map(|_| AtomicI64::default()).collect(),
        }
    }

    /// True once a second for each bucket.
    fn wants_exemplar(&self, value: f64, second: i64) -> bool {
        let bucket = self.bounds.partition_point(|bound| *bound < value);
        self.exemplar_at.get(bucket).is_some_and(|last_second| {
            // The load comes first, so that most calls don't write to the shared value.
            last_second.load(Ordering::Relaxed) != second
                && last_second.swap(second, Ordering::Relaxed) != second
        })
    }
}

impl HistogramFn for ExemplarHistogram {
    fn record(&self, value: f64) {
        if let Some(trace) = exemplar::trace() {
            let now = SystemClock.now();
            if self.wants_exemplar(value, now.timestamp()) {
                self.values
                    .observe(value, Some(Trace(trace)), Some(now.into()));
                return;
            }
        }
        self.values.observe(value, None, None);
    }
}

/// The label of an exemplar.
#[derive(Debug)]
struct Trace(Uuid);

impl EncodeLabelSet for Trace {
    fn encode(&self, encoder: &mut LabelSetEncoder<'_>) -> fmt::Result {
        let label = ("trace_id", self.0.simple().to_string());
        label.encode(encoder.encode_label())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prometheus_client::encoding::{prometheus_text, text};
    use prometheus_client::registry::Registry;

    /// Encodes metrics of every kind, in Prometheus's text format and in OpenMetrics.
    fn told() -> (String, String) {
        let recorder = MetricsRecorder::new();
        metrics::with_local_recorder(&recorder, || {
            metric::describe();
            metrics::counter!(metric::MOVES, "by" => "script").increment(2);
            metrics::counter!(metric::MOVES, "by" => "hand").increment(1);
            metrics::gauge!(metric::LIVE_READERS).set(3.0);
            metrics::histogram!(metric::BATCH_SIZE).record(100.0);
            let seconds = || metrics::histogram!(metric::DIALECT_SECONDS, "dialect" => "a \"b\"");
            seconds().record(0.0002);
            exemplar::of(Uuid::from_u128(7), || seconds().record(0.5));
            exemplar::of(Uuid::from_u128(8), || seconds().record(0.75));
            exemplar::of(Uuid::from_u128(9), || seconds().record(2.0));
            seconds().record(0.5);
        });

        let mut registry = Registry::default();
        registry.register_collector(Box::new(recorder));
        let mut plain = String::new();
        let mut open = String::new();
        prometheus_text::encode(&mut plain, &registry).unwrap();
        text::encode(&mut open, &registry).unwrap();
        (plain, open)
    }

    #[test]
    fn metrics_have_the_same_names_in_both_formats() {
        let (plain, open) = told();
        for told in [&plain, &open] {
            for line in [
                r#"parlor_moves_total{by="hand"} 1"#,
                r#"parlor_moves_total{by="script"} 2"#,
                "# TYPE parlor_live_readers gauge",
                "parlor_live_readers 3.0",
                "parlor_step_batch_size_sum 100.0",
                r#"parlor_dialect_seconds_count{dialect="a \"b\""} 5"#,
                "# HELP parlor_dialect_seconds Seconds until a dialect returned a line or failed (`dialect`).",
            ] {
                assert!(told.lines().any(|l| l == line), "{line} is not in:\n{told}");
            }
        }
        assert!(plain.contains("# TYPE parlor_moves_total counter\n"));
        assert!(plain.contains("parlor_step_batch_size_bucket{le=\"128\"} 1\n"));
        assert!(open.contains("# TYPE parlor_moves counter\n"));
        assert!(open.ends_with("# EOF\n"));
    }

    #[test]
    fn a_bucket_keeps_one_exemplar_per_second() {
        let (plain, open) = told();
        let exemplar_of = |bound: &str| {
            let bucket = format!("parlor_dialect_seconds_bucket{{le=\"{bound}\"");
            let line = open.lines().find(|line| line.starts_with(&bucket));
            let (value, exemplar) = line.unwrap().split_once(" # ").unwrap();
            (value.to_owned(), exemplar.to_owned())
        };
        let (value, exemplar) = exemplar_of("1.0");
        assert!(value.ends_with("} 4"), "{value}");
        // Both were measured in the same second, or the second one in the next.
        let traces = [(7, 0.5), (8, 0.75)];
        let is_one_of_them = traces.iter().any(|(trace, value)| {
            let start = format!("{{trace_id=\"{trace:032x}\"}} {value} ");
            let at = exemplar.strip_prefix(&start);
            at.is_some_and(|at| at.parse::<f64>().unwrap() > 1.7e9)
        });
        assert!(is_one_of_them, "{exemplar}");

        let (_, exemplar) = exemplar_of("5.0");
        assert!(exemplar.contains(&format!("{:032x}", 9)), "{exemplar}");
        assert_eq!(open.matches("trace_id").count(), 2);
        assert!(!plain.contains("trace_id"));
    }
}
