//! Looks up the names that a template file uses.

use parlor_model::text::shorten;

/// The value that `table` has for `name`, or a sentence that suggests another name.
pub(super) fn look_up<T: Copy>(kind: &str, name: &str, table: &[(&str, T)]) -> Result<T, String> {
    if let Some((_, value)) = table.iter().find(|(known, _)| *known == name) {
        return Ok(*value);
    }
    let known: Vec<&str> = table.iter().map(|(known, _)| *known).collect();
    let help = match known
        .iter()
        .find(|known| strsim::damerau_levenshtein(known, name) <= 2)
    {
        Some(near) => format!("is it '{near}'?"),
        None => format!("there are {}", known.join(", ")),
    };
    let name = shorten(name, 40);
    Err(format!("there is no {kind} '{name}' ({help})"))
}
