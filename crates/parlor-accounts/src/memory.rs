//! How much memory this process may use. A container is killed if it exceeds its own limit, however much the machine
//! has.

use std::fs;
use std::path::Path;

/// Where to find cgroup memory limits, as the root directory, the controller and the file: version 2, then version 1.
const GROUPS: [(&str, &str, &str); 2] = [
    ("/sys/fs/cgroup", "", "memory.max"),
    ("/sys/fs/cgroup/memory", "memory", "memory.limit_in_bytes"),
];

/// The memory of the container or the machine, in bytes; `None` if neither is known.
pub(super) fn memory_bytes() -> Option<u64> {
    let own_cgroups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let machine = fs::read_to_string("/proc/meminfo")
        .ok()
        .and_then(|text| total_of(&text));
    GROUPS
        .iter()
        .filter_map(|(root, controller, file)| {
            smallest_limit(Path::new(root), path_of(&own_cgroups, controller), file)
        })
        .chain(machine)
        .min()
}

/// This process's cgroup, from `/proc/self/cgroup`: `4:memory:/path`, or `0::/path`.
fn path_of<'a>(own_cgroups: &'a str, controller: &str) -> &'a str {
    own_cgroups
        .lines()
        .filter_map(|line| line.split_once(':')?.1.split_once(':'))
        .find(|(names, _)| names.split(',').any(|name| name == controller))
        .map_or("/", |(_, path)| path)
}

/// The smallest limit of a cgroup and its ancestors. Inside a container, its own cgroup is often the root.
fn smallest_limit(root: &Path, group: &str, file: &str) -> Option<u64> {
    let group = root.join(group.trim_start_matches('/'));
    group
        .ancestors()
        .take_while(|above| above.starts_with(root))
        .filter_map(|group| fs::read_to_string(group.join(file)).ok())
        .filter_map(|text| text.trim().parse().ok())
        .min()
}

/// `MemTotal` of `/proc/meminfo`.
fn total_of(meminfo: &str) -> Option<u64> {
    let line = meminfo.lines().find(|line| line.starts_with("MemTotal:"))?;
    let kib: u64 = line.split_whitespace().nth(1)?.parse().ok()?;
    Some(kib * 1_024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cgroup_has_the_smallest_limit_of_itself_and_its_ancestors() {
        let root = tempfile::tempdir().unwrap();
        let inner = root.path().join("pods/auth");
        fs::create_dir_all(&inner).unwrap();
        let limit = |group: &str| smallest_limit(root.path(), group, "memory.max");
        assert_eq!(limit("/pods/auth"), None);
        fs::write(inner.join("memory.max"), "max\n").unwrap();
        assert_eq!(limit("/pods/auth"), None, "none is set");
        fs::write(root.path().join("pods/memory.max"), "268435456\n").unwrap();
        assert_eq!(limit("/pods/auth"), Some(256 << 20));
        fs::write(inner.join("memory.max"), "134217728\n").unwrap();
        assert_eq!(limit("/pods/auth"), Some(128 << 20));
        assert_eq!(limit("/"), None, "what is within says nothing of it");
        assert_eq!(limit("/elsewhere"), None, "the path of another namespace");
    }

    #[test]
    fn the_cgroup_path_is_found_by_controller() {
        let own = "4:cpu,memory:/docker/a:b\n0::/user.slice\n";
        assert_eq!(path_of(own, "memory"), "/docker/a:b");
        assert_eq!(path_of(own, ""), "/user.slice");
        assert_eq!(path_of("", "memory"), "/");
        assert_eq!(
            total_of("MemFree: 3 kB\nMemTotal:   2048 kB\n"),
            Some(2 << 20)
        );
    }
}
