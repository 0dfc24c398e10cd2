//! Adapters of the bus port.
//!
//! | adapter | for | durable | shared |
//! | --- | --- | --- | --- |
//! | [`EmbeddedBus`] (feature `embedded`) | everything in one process | no: the outbox is | no |
//! | [`AmqpBus`] (feature `amqp`) | RabbitMQ and other AMQP 0-9-1 brokers | yes | yes |
//! | [`KafkaBus`] (feature `kafka`) | Apache Kafka | yes | yes |
//!
//! [`faulty::FaultyBus`] wraps any of them and simulates the faults that are switched on.
//!
//! # Adding a bus
//! Add a module here behind a feature, with a type that implements [`parlor_ports::bus::Bus`]. Then add
//! `parlor_testkit::bus_conformance!(make)` in `tests/it`, which tests every guarantee of the port. Note that a bus
//! supervises its own connection, `next` and `publish` wait through an outage, and only settled deliveries are
//! acknowledged.

#[cfg(feature = "amqp")]
pub mod amqp;
#[cfg(any(feature = "amqp", feature = "kafka"))]
mod broker;
#[cfg(feature = "embedded")]
pub mod embedded;
pub mod faulty;
#[cfg(feature = "kafka")]
pub mod kafka;
mod texts;

#[cfg(feature = "amqp")]
pub use amqp::AmqpBus;
#[cfg(feature = "embedded")]
pub use embedded::EmbeddedBus;
#[cfg(feature = "kafka")]
pub use kafka::KafkaBus;
