//! Sends traces to a collector by OTLP over HTTP. Enabled and configured by OpenTelemetry's standard variables;
//! `OTEL_EXPORTER_OTLP_ENDPOINT` sets the destination.

use anyhow::{Context, bail};
use chrono::{DateTime, Utc};
use opentelemetry::trace::{
    Link, SpanContext, SpanId, SpanKind, Status, TraceFlags, TraceId, TraceState,
};
use opentelemetry::{InstrumentationScope, KeyValue, Value};
use opentelemetry_otlp::{OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::{
    BatchConfigBuilder, BatchSpanProcessor, Sampler, SamplingDecision, ShouldSample, SpanData,
    SpanEvents, SpanLinks, SpanProcessor,
};
use parlor_model::{Clock, SystemClock};
use parlor_ports::trace::{self, Span, Tracer};
use parlor_runtime::ids::random_id;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// The default limit on spans waiting to be sent: a few seconds' worth for a busy process.
const QUEUE_SIZE_MAX: usize = 65_536;
/// The default number of spans per request.
const BATCH_MAX: usize = 2_048;
/// How long a stopping process waits for its last spans to be sent.
const CLOSE_WITHIN: Duration = Duration::from_secs(3);

/// Installs the tracer if the environment names a collector. `service` is this process's service name, unless the
/// environment sets one; `bus` is the address of its bus.
pub fn install(service: &str, bus: &str) -> anyhow::Result<()> {
    if !is_wanted() {
        return Ok(());
    }
    if let Some(protocol) = variable("OTEL_EXPORTER_OTLP_PROTOCOL").filter(|protocol| {
        protocol != opentelemetry_otlp::OTEL_EXPORTER_OTLP_PROTOCOL_HTTP_PROTOBUF
    }) {
        bail!(
            "OTEL_EXPORTER_OTLP_PROTOCOL is '{protocol}': traces can only be sent as http/protobuf"
        );
    }

    let mut processor = batch_processor()?;
    processor.set_resource(&resource(service));

    let tracer = Otlp {
        processor,
        sampler: sampler()?,
        scope: InstrumentationScope::builder("parlor")
            .with_version(env!("CARGO_PKG_VERSION"))
            .build(),
        messaging_system: messaging_system(bus),
    };
    trace::install(Arc::new(tracer));
    Ok(())
}

/// The processor that exports spans in batches. Parlor's sizes of the queue and of a batch apply unless the environment
/// sets them.
fn batch_processor() -> anyhow::Result<BatchSpanProcessor> {
    let exporter = opentelemetry_otlp::SpanExporter::builder()
        .with_http()
        .build()
        .context("traces can't be sent to OTEL_EXPORTER_OTLP_ENDPOINT")?;

    let mut batches = BatchConfigBuilder::default();
    if variable("OTEL_BSP_MAX_QUEUE_SIZE").is_none() {
        batches = batches.with_max_queue_size(QUEUE_SIZE_MAX);
    }
    if variable("OTEL_BSP_MAX_EXPORT_BATCH_SIZE").is_none() {
        batches = batches.with_max_export_batch_size(BATCH_MAX);
    }
    Ok(BatchSpanProcessor::builder(exporter)
        .with_batch_config(batches.build())
        .build())
}

/// Flushes the remaining spans when the process ends.
pub fn close() {
    if let Some(tracer) = trace::tracer() {
        tracer.close();
    }
}

fn is_wanted() -> bool {
    let endpoint = variable(OTEL_EXPORTER_OTLP_TRACES_ENDPOINT)
        .or_else(|| variable(OTEL_EXPORTER_OTLP_ENDPOINT));
    let disabled = variable("OTEL_SDK_DISABLED").is_some_and(|v| v.eq_ignore_ascii_case("true"));
    let is_other_exporter = variable("OTEL_TRACES_EXPORTER").is_some_and(|v| v != "otlp");
    endpoint.is_some() && !disabled && !is_other_exporter
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// The resource attributes that identify this process.
fn resource(service: &str) -> Resource {
    let mut resource = Resource::builder();
    if variable("OTEL_SERVICE_NAME").is_none() {
        resource = resource.with_service_name(service.to_owned());
    }
    resource
        .with_attributes([
            KeyValue::new("service.namespace", "parlor"),
            KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
            KeyValue::new("service.instance.id", random_id().to_string()),
            KeyValue::new("process.pid", i64::from(std::process::id())),
        ])
        .build()
}

/// Chooses which traces are kept. It goes by the trace's id, so all processes agree.
fn sampler() -> anyhow::Result<Sampler> {
    let name = variable("OTEL_TRACES_SAMPLER").unwrap_or_else(|| "always_on".to_owned());
    Ok(match name.trim_start_matches("parentbased_") {
        "always_on" => Sampler::AlwaysOn,
        "always_off" => Sampler::AlwaysOff,
        "traceidratio" => {
            let share = variable("OTEL_TRACES_SAMPLER_ARG").unwrap_or_else(|| "1".to_owned());
            let ratio = share
                .parse()
                .ok()
                .filter(|r| (0.0..=1.0).contains(r))
                .with_context(|| {
                    format!("OTEL_TRACES_SAMPLER_ARG is '{share}', expected a share from 0 to 1")
                })?;
            Sampler::TraceIdRatioBased(ratio)
        }
        _ => {
            bail!("OTEL_TRACES_SAMPLER is '{name}', expected always_on, always_off or traceidratio")
        }
    })
}

/// Passes spans to OpenTelemetry's batch processor and exporter.
struct Otlp {
    processor: BatchSpanProcessor,
    sampler: Sampler,
    scope: InstrumentationScope,
    messaging_system: &'static str,
}

/// The bus's name in OpenTelemetry's conventions.
fn messaging_system(bus: &str) -> &'static str {
    match bus.split_once("://").map(|(scheme, _)| scheme) {
        Some("amqp" | "amqps") => "rabbitmq",
        Some("kafka") => "kafka",
        _ => "parlor",
    }
}

impl Tracer for Otlp {
    fn wants(&self, trace: Uuid) -> bool {
        let trace = TraceId::from_bytes(trace.into_bytes());
        let internal = SpanKind::Internal;
        let sampled = self
            .sampler
            .should_sample(None, trace, "", &internal, &[], &[]);
        sampled.decision == SamplingDecision::RecordAndSample
    }

    fn record(&self, span: Span) {
        self.processor.on_end(self.span_data(span));
    }

    fn fresh(&self) -> Uuid {
        random_id()
    }

    fn now(&self) -> DateTime<Utc> {
        SystemClock.now()
    }

    fn close(&self) {
        if let Err(error) = self.processor.shutdown_with_timeout(CLOSE_WITHIN) {
            tracing::warn!(%error, "the last spans could not be sent");
        }
    }
}

impl Otlp {
    /// Converts one of Parlor's spans to OpenTelemetry's form. A span of a message also gets the name of the bus.
    fn span_data(&self, span: Span) -> SpanData {
        let mut links = SpanLinks::default();
        links.links.extend(
            span.link
                .map(|(trace, id)| Link::with_context(span_context(trace, id))),
        );

        let mut attributes = span.attributes;
        if attributes
            .iter()
            .any(|(name, _)| *name == "messaging.operation.name")
        {
            attributes.push(("messaging.system", self.messaging_system.into()));
        }

        SpanData {
            span_context: span_context(span.trace, span.id),
            parent_span_id: SpanId::from_bytes(span.parent.to_be_bytes()),
            parent_span_is_remote: matches!(
                span.kind,
                trace::SpanKind::Server | trace::SpanKind::Consumer
            ),
            span_kind: match span.kind {
                trace::SpanKind::Internal => SpanKind::Internal,
                trace::SpanKind::Server => SpanKind::Server,
                trace::SpanKind::Client => SpanKind::Client,
                trace::SpanKind::Producer => SpanKind::Producer,
                trace::SpanKind::Consumer => SpanKind::Consumer,
            },
            name: span.name.into(),
            start_time: span.started_at.into(),
            end_time: (span.started_at + span.duration).into(),
            attributes: attributes
                .into_iter()
                .map(|(name, value)| KeyValue::new(name, value_of(value)))
                .collect(),
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links,
            status: span.error.map_or(Status::Unset, Status::error),
            instrumentation_scope: self.scope.clone(),
        }
    }
}

fn value_of(value: trace::Value) -> Value {
    match value {
        trace::Value::Text(text) => text.into(),
        trace::Value::Number(number) => number.into(),
        trace::Value::Flag(flag) => flag.into(),
    }
}

fn span_context(trace: Uuid, span: u64) -> SpanContext {
    let is_remote = false;
    SpanContext::new(
        TraceId::from_bytes(trace.into_bytes()),
        SpanId::from_bytes(span.to_be_bytes()),
        TraceFlags::SAMPLED,
        is_remote,
        TraceState::NONE,
    )
}
