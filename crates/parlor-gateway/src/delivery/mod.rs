//! Delivers session pushes between processes over gRPC; `proto/delivery.proto` is the contract.

mod client;
mod message;
mod server;

pub use client::GrpcCourier;
pub use server::serve_deliveries;

const SERVICE: &str = "parlor.chat.v1.Delivery";
/// The path of its only method.
const DELIVER: &str = "/parlor.chat.v1.Delivery/Deliver";
/// Maximum number of pushes in one call.
const PUSHES_MAX: usize = 4_096;
const CALL_BYTES_MAX: usize = 64 << 20;
