//! Warns of text that `.env` loses. There, `$name` stands for a variable, so a password with a `$`
//! is cut unless it is in single quotes.

/// `is_in_file` says whether the file itself sets a variable.
pub(super) fn warn_of_lost_text(is_in_file: impl Fn(&str) -> bool) {
    let is_set = |name: &str| is_in_file(name) || std::env::var_os(name).is_some();
    let text = std::fs::read_to_string(".env").unwrap_or_default();
    for (number, line) in (1..).zip(text.lines()) {
        if loses_text(line, is_set) {
            eprintln!(
                "warning: .env:{number}: what follows a $ is no variable, and is left out: put the value in single quotes"
            );
        }
    }
}

fn loses_text(line: &str, is_set: impl Fn(&str) -> bool) -> bool {
    let (name, value) = line.split_once('=').unwrap_or_default();
    if name.contains('#') || value.trim_start().starts_with('\'') {
        return false;
    }
    let value = value.split(" #").next().unwrap_or_default();
    value.replace("\\$", "").split('$').skip(1).any(|rest| {
        let is_end = |c: char| !c.is_alphanumeric() && c != '_';
        let mut words = rest.trim_start_matches('{').split(is_end);
        !words.next().is_some_and(&is_set)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_dollar_sign_before_an_unset_variable_loses_text() {
        let is_set = |name: &str| name == "B";
        assert!(loses_text("A=x$y", is_set));
        for line in ["A='x$y'", "A=${B}/x", "A=x\\$y", "# A=$y", "A=1 # $5"] {
            assert!(!loses_text(line, is_set), "{line}");
        }
    }
}
