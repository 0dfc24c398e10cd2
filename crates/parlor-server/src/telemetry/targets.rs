//! Log filters name modules. The names of released versions keep working as aliases.

/// An alias and its module on each line.
const ALIASES: &str = include_str!("target_aliases.txt");
/// The modules that have moved to another crate: the former path and the present one on each line.
const MOVED_MODULES: &str = include_str!("moved_targets.txt");

/// The filter with its aliases replaced by the modules that they stand for. A directive for a crate also applies to the
/// modules that have left it, unless the filter has one for their new place.
pub(super) fn resolve_aliases(filter: &str) -> String {
    let mut directives: Vec<_> = filter
        .split(',')
        .map(|directive| resolve(&resolve(directive, ALIASES), MOVED_MODULES))
        .collect();

    let inherited: Vec<_> = pairs(MOVED_MODULES)
        .filter(|(_, present)| setting_for(present, &directives).is_none())
        .filter_map(|(former, present)| {
            Some(format!("{present}{}", setting_for(former, &directives)?))
        })
        .collect();
    directives.extend(inherited);
    directives.join(",")
}

fn pairs(table: &str) -> impl Iterator<Item = (&str, &str)> {
    table.lines().filter_map(|line| line.split_once(' '))
}

/// Replaces the longest alias of `table` with which a directive begins. Only whole segments of a path match.
fn resolve(directive: &str, table: &str) -> String {
    pairs(table)
        .filter_map(|(alias, module)| Some((module, directive.strip_prefix(alias)?)))
        .filter(|(_, rest)| rest.is_empty() || rest.starts_with([':', '=', '[']))
        .min_by_key(|(_, rest)| rest.len())
        .map_or_else(
            || directive.to_owned(),
            |(module, rest)| format!("{module}{rest}"),
        )
}

/// What follows the target in the most specific directive for a module or its parents, such as `=info`.
fn setting_for<'a>(module: &str, directives: &'a [String]) -> Option<&'a str> {
    directives
        .iter()
        .map(|directive| directive.split_at(directive.find(['=', '[']).unwrap_or(directive.len())))
        .filter(|(target, _)| module == *target || module.starts_with(&format!("{target}::")))
        .max_by_key(|(target, _)| target.len())
        .map(|(_, setting)| setting)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_matching_alias_is_used_and_other_targets_are_unchanged() {
        assert_eq!(
            resolve_aliases(
                "warn,parlor_roles::relay=info,parlor_roles::stage=debug,parlor_bus=off"
            ),
            "warn,parlor_workers::relay=info,parlor_workers::step=debug,parlor_bus=off"
        );
    }

    #[test]
    fn a_log_filter_still_applies_to_a_module_that_moved_to_another_crate() {
        for (filter, resolved) in [
            (
                "parlor_dialect::llm::queue=debug",
                "parlor_llm::queue=debug",
            ),
            (
                "warn,parlor_dialect=info",
                "warn,parlor_dialect=info,parlor_llm=info",
            ),
            (
                "parlor_dialect::llm=off,parlor_dialect=info",
                "parlor_llm=off,parlor_dialect=info",
            ),
        ] {
            assert_eq!(resolve_aliases(filter), resolved);
        }
    }
}
