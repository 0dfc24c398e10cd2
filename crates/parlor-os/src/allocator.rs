//! Makes the memory of the process follow what it uses. By default, the allocators trade memory for speed, and a process that
//! reads large cards, pictures and chats then takes about twice as much.

use libmimalloc_sys::{
    mi_option_arena_purge_immediate_size, mi_option_purge_delay, mi_option_set_default, mi_option_t,
};
use std::ffi::c_long;

/// How long freed memory is kept, in milliseconds. mimalloc's own default is a second.
const PURGE_DELAY_MILLISECONDS: c_long = 10;
/// From this size on, a block is returned to the system as soon as it is freed. That leaves out the pages of 512 KiB in which
/// mimalloc keeps smaller objects, because those are soon used again.
const LARGE_BLOCK_KIB: c_long = 513;

/// Call this before any thread is started. mimalloc's environment variables take precedence.
pub fn use_memory_sparingly() {
    set_mimalloc_default(mi_option_purge_delay, PURGE_DELAY_MILLISECONDS);
    set_mimalloc_default(mi_option_arena_purge_immediate_size, LARGE_BLOCK_KIB);

    #[cfg(target_os = "linux")]
    avoid_huge_pages();
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    return_large_blocks_of_c_libraries();
}

fn set_mimalloc_default(option: mi_option_t, value: c_long) {
    #[expect(unsafe_code, reason = "mimalloc has no safe way to set its options")]
    // SAFETY: the function only writes to mimalloc's table of options, and no other thread runs yet.
    unsafe {
        mi_option_set_default(option, value);
    }
}

/// SQLite allocates with glibc. Once it has read a large picture, glibc would keep that much memory for each thread.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn return_large_blocks_of_c_libraries() {
    #[expect(unsafe_code, reason = "glibc has no safe way to set its options")]
    // SAFETY: `mallopt` takes two numbers, and no other thread runs yet.
    unsafe {
        // Blocks from 512 KiB on are mapped separately, and a heap is trimmed once 2 MiB at its top are free.
        libc::mallopt(libc::M_MMAP_THRESHOLD, 512 << 10);
        libc::mallopt(libc::M_TRIM_THRESHOLD, 2 << 20);
    }
}

/// Turns huge pages off, unless the environment decides on them. A huge page stays whole while any part of it is used.
#[cfg(target_os = "linux")]
fn avoid_huge_pages() {
    let is_chosen = ["MIMALLOC_ALLOW_THP", "MIMALLOC_ALLOW_LARGE_OS_PAGES"]
        .into_iter()
        .any(|name| std::env::var_os(name).is_some());
    if is_chosen {
        return;
    }

    // If the kernel refuses, the process only takes more memory.
    let _ = rustix::thread::disable_transparent_huge_pages(true);
    // Otherwise mimalloc would still count on huge pages, and return memory only in aligned blocks of 2 MiB.
    set_mimalloc_default(libmimalloc_sys::mi_option_allow_thp, 0);
}
