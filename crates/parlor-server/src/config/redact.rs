//! Hides passwords and keys in settings that are shown.

/// Redacts a URL's passwords: the user's, and any in its query.
pub fn redact(text: &str) -> String {
    // The user's password goes first, because it may contain a question mark.
    let text = redact_user(text);
    let (address, query) = text.split_once('?').unwrap_or((&text, ""));
    if query.is_empty() {
        return address.to_owned();
    }

    let parameters = query.split('&').map(|pair| match pair.split_once('=') {
        Some((name, _)) if is_secret(name) => format!("{name}=***"),
        _ => pair.to_owned(),
    });
    format!("{address}?{}", parameters.collect::<Vec<_>>().join("&"))
}

fn is_secret(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    ["password", "secret", "token", "pem"]
        .iter()
        .any(|word| name.contains(word))
}

fn redact_user(text: &str) -> String {
    let Some((scheme, rest)) = text.split_once("://") else {
        return text.to_owned();
    };
    let Some((credentials, from_host)) = split_credentials(rest) else {
        return text.to_owned();
    };
    match credentials.split_once(':') {
        Some((user, _)) => format!("{scheme}://{user}:***@{from_host}"),
        None => text.to_owned(),
    }
}

/// Splits what follows a URL's `://` at the `@` that ends `user:password`.
fn split_credentials(rest: &str) -> Option<(&str, &str)> {
    let authority = rest.split(['/', '?', '#']).next()?;
    let separator = match authority.rfind('@') {
        Some(index) => index,
        None if has_valid_port(authority) => return None,
        // The authority was cut short by a password with an unescaped `/`, `?` or `#`. Such a URL is invalid, so it is
        // likely to be quoted in an error message.
        None => rest.rfind('@')?,
    };
    Some((&rest[..separator], &rest[separator + 1..]))
}

/// True if an authority has no port, or a number as its port.
fn has_valid_port(authority: &str) -> bool {
    // The colons of an IPv6 address stand before its closing bracket.
    let after_address = authority.rsplit(']').next().unwrap_or(authority);
    after_address
        .rsplit_once(':')
        .is_none_or(|(_, port)| port.parse::<u16>().is_ok())
}
