//! Caches: [`MemoryCache`] for one process, [`RedisCache`] for many. Both pass the suite in `parlor_testkit::cache`.

pub mod memory;
pub mod redis;

pub use memory::MemoryCache;
pub use redis::RedisCache;
