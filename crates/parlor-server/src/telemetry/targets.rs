//! Log filters name modules. The names of released versions keep working as aliases.

/// An alias and its module on each line.
const ALIASES: &str = include_str!("target_aliases.txt");

/// The filter with its aliases replaced by the modules that they stand for.
pub(super) fn resolve_aliases(filter: &str) -> String {
    let directives: Vec<_> = filter.split(',').map(resolve).collect();
    directives.join(",")
}

fn resolve(directive: &str) -> String {
    let aliases = ALIASES.lines().filter_map(|line| line.split_once(' '));
    aliases
        .filter_map(|(alias, module)| Some((module, directive.strip_prefix(alias)?)))
        .filter(|(_, rest)| rest.is_empty() || rest.starts_with([':', '=', '[']))
        .min_by_key(|(_, rest)| rest.len())
        .map_or_else(
            || directive.to_owned(),
            |(module, rest)| format!("{module}{rest}"),
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_matching_alias_is_used_and_other_targets_are_unchanged() {
        assert_eq!(
            resolve_aliases("warn,parlor_roles=info,parlor_roles::stage=debug,parlor_bus=off"),
            "warn,parlor_workers=info,parlor_workers::step=debug,parlor_bus=off"
        );
    }
}
