//! Derives slugs for entries that have none in the file.

use parlor_model::text::name::Slug;
use std::collections::{HashMap, HashSet};

/// A name that yields a given slug.
struct Claim<'a> {
    name: &'a str,
    is_contested: bool,
}

/// Derives a slug for each pair of name and explicit slug; `None` if the slug is explicit.
///
/// Names that would yield the same slug each get their own hash suffix. None of them gets the bare slug, so their
/// order in the file does not matter and nobody sees what was said to somebody else. Names that differ only in case
/// are an error, which is reported later.
pub(super) fn derive<'a>(
    entries: impl Iterator<Item = (&'a str, Option<&'a str>)> + Clone,
) -> Vec<Option<Slug>> {
    let derived: Vec<Option<Slug>> = entries
        .clone()
        .map(|(name, written)| written.is_none().then(|| bare_slug(name)))
        .collect();

    let contested = contested_slugs(entries.clone(), &derived);
    if contested.is_empty() {
        return derived;
    }

    let written = entries
        .clone()
        .filter_map(|(_, slug)| Slug::new(slug?).ok());
    let uncontested = derived
        .iter()
        .flatten()
        .filter(|slug| !contested.contains(*slug));
    let mut taken: HashSet<Slug> = written.chain(uncontested.cloned()).collect();
    entries
        .map(|(name, _)| name)
        .zip(derived)
        .map(|(name, derived)| {
            let derived = derived?;
            if !contested.contains(&derived) {
                return Some(derived);
            }
            // The first candidate that is still free is taken.
            let distinct_slug = Slug::unique_to_name(name).find(|slug| taken.insert(slug.clone()));
            Some(distinct_slug.unwrap_or(derived))
        })
        .collect()
}

/// The slugs that several different names yield. `derived` has the bare slug of each entry that has no explicit one.
fn contested_slugs<'a>(
    entries: impl Iterator<Item = (&'a str, Option<&'a str>)>,
    derived: &[Option<Slug>],
) -> HashSet<Slug> {
    let mut claims: HashMap<Slug, Claim<'_>> = HashMap::with_capacity(derived.len());
    for ((name, written), derived) in entries.zip(derived) {
        let slug = match (written, derived) {
            (None, Some(derived)) => derived.clone(),
            // The slug is claimed explicitly, so any other name that yields it gets a different one.
            (Some(written), _) if Slug::of_name(name).is_some_and(|s| s.as_str() == written) => {
                bare_slug(name)
            }
            _ => continue,
        };
        let claim = claims.entry(slug).or_insert(Claim {
            name,
            is_contested: false,
        });
        claim.is_contested |= claim.name.to_lowercase() != name.to_lowercase();
    }

    claims
        .into_iter()
        .filter(|(_, claim)| claim.is_contested)
        .map(|(slug, _)| slug)
        .collect()
}

/// The slug that a name yields when there is no conflict.
fn bare_slug(name: &str) -> Slug {
    Slug::of_name(name).unwrap_or_else(|| {
        Slug::unique_to_name(name)
            .next()
            .expect("every name has some")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn slugs(named: &[(&str, Option<&str>)]) -> Vec<String> {
        let derived = derive(named.iter().copied());
        let text = |slug: Option<Slug>| slug.map_or_else(String::new, String::from);
        derived.into_iter().map(text).collect()
    }

    #[test]
    fn every_script_gives_a_slug() {
        let names = ["Иван", "李白", "🦊", "Ross", "!!"].map(|name| (name, None));
        let derived = slugs(&names);
        assert_eq!(derived[..4], ["ivan", "li-bai", "fox-face", "ross"]);
        assert!(derived[4].starts_with("name-"), "{derived:?}");
    }

    #[test]
    fn conflicting_names_get_distinct_slugs_in_any_order() {
        let names = ["Иван 2", "Анна 2", "Ross", "Ann-Marie", "Ann Marie"].map(|name| (name, None));
        let derived = slugs(&names);
        assert!(derived[0].starts_with("ivan-2-") && derived[1].starts_with("anna-2-"));
        assert_eq!(
            derived.iter().collect::<HashSet<_>>().len(),
            5,
            "{derived:?}"
        );
        let mut reversed = names;
        reversed.reverse();
        let mut again = slugs(&reversed);
        again.reverse();
        assert_eq!(again, derived);
    }

    #[test]
    fn an_explicit_slug_is_kept() {
        let derived = slugs(&[("Zoé", Some("zo")), ("Zoë", None), ("Bo", Some("x"))]);
        assert_eq!((derived[0].as_str(), derived[2].as_str()), ("", ""));
        assert!(derived[1].starts_with("zoe-"), "{derived:?}");
        // An explicit slug that takes another name's is the author's mistake, which is reported
        // later.
        assert_eq!(
            slugs(&[("Garden", None), ("Yard", Some("garden"))])[0],
            "garden"
        );
        assert_eq!(slugs(&[("ada", None), ("Ada", None)]), ["ada", "ada"]);
    }
}
