//! The API for clients of OpenAI, under `/v1`.

pub(crate) mod clients;
mod pass_through;
mod stop_reasons;
mod thinking;
