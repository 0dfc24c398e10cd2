//! Caches: [`MemoryCache`] for one process, [`RedisCache`] for many. Both pass the suite in `parlor_testkit::cache`.

pub mod memory;
#[cfg(feature = "redis")]
pub mod redis;

pub use memory::MemoryCache;
#[cfg(feature = "redis")]
pub use redis::RedisCache;
