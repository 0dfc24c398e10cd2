#![no_main]

#[expect(dead_code, reason = "each target calls one of them")]
mod uploads;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| uploads::worlds(bytes));
