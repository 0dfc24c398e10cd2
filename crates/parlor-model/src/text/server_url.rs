//! The URLs of databases, brokers and other servers, which may hold passwords.

use std::fmt;
use url::Url;

const HIDDEN: &str = "***";
/// The parameters whose values may be shown. Any other may be a secret.
const SHOWN_PARAMETERS: [&str; 8] = [
    "lines",
    "partitions",
    "prefix",
    "replication",
    "schema",
    "security.protocol",
    "sslmode",
    "sslrootcert",
];

/// The parts of `scheme://user:password@host:port,host:port/path?query`, still percent-encoded.
#[derive(Clone, PartialEq, Eq)]
pub struct ServerUrl<'a> {
    pub scheme: &'a str,
    pub user: Option<&'a str>,
    pub password: Option<&'a str>,
    /// One host with its port, or several that are separated by commas.
    pub hosts: &'a str,
    /// Empty, or with its leading slash.
    pub path: &'a str,
    /// Each has the form `name=value`.
    pub parameters: Vec<&'a str>,
}

/// The error for a URL whose parts can't be told apart. It doesn't quote the URL.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "the URL can't be read: write it as scheme://user:password@host:port, and in a password write / as %2F, ? as %3F, \
     # as %23 and @ as %40"
)]
pub struct UnreadableUrl;

impl<'a> ServerUrl<'a> {
    /// Splits a URL. Unlike [`Url`], it accepts a list of hosts.
    ///
    /// # Errors
    /// Also fails for a URL that is valid only because an unescaped password was taken for its host, port or path, as in
    /// `postgres://ann:42/secret@host`.
    pub fn parse(text: &'a str) -> Result<Self, UnreadableUrl> {
        let (scheme, rest) = text.split_once("://").ok_or(UnreadableUrl)?;
        let (address, query) = rest.split_once('?').unwrap_or((rest, ""));
        let (authority, path) = address.split_at(address.find('/').unwrap_or(address.len()));
        let (login, hosts) = match authority.rsplit_once('@') {
            Some((login, hosts)) => (Some(login), hosts),
            None => (None, authority),
        };
        let (user, password) = match login.and_then(|login| login.split_once(':')) {
            Some((user, password)) => (Some(user), Some(password)),
            None => (login, None),
        };
        let parameters: Vec<_> = query.split('&').filter(|pair| !pair.is_empty()).collect();

        let is_host = |host| Url::parse(&format!("server://{host}")).is_ok();
        let is_parameter = |pair: &&str| {
            pair.split_once('=')
                .is_some_and(|(name, _)| !name.contains('@'))
        };
        let is_readable = !text.contains('#')
            && !path.contains('@')
            && hosts.split(',').all(is_host)
            && parameters.iter().all(is_parameter);
        let url = Self {
            scheme,
            user,
            password,
            hosts,
            path,
            parameters,
        };
        is_readable.then_some(url).ok_or(UnreadableUrl)
    }

    /// The name and the value of each parameter.
    pub fn pairs(&self) -> impl DoubleEndedIterator<Item = (&'a str, &'a str)> {
        self.parameters
            .iter()
            .filter_map(|pair| pair.split_once('='))
    }

    /// Checks that the URL has only parameters that its client obeys, since any other may ask for a secure connection.
    ///
    /// # Errors
    /// The message names the first other parameter, and never a value.
    pub fn check_parameters(&self, obeyed: &[&str]) -> Result<(), String> {
        match self.pairs().find(|(name, _)| !obeyed.contains(name)) {
            Some((name, _)) => Err(format!(
                "Parlor can't obey the parameter '{name}': remove it. It knows {}",
                obeyed.join(", ")
            )),
            None => Ok(()),
        }
    }

    /// Removes a parameter, and returns its value. If it is there several times, the last one counts.
    pub fn take_parameter(&mut self, name: &str) -> Option<&'a str> {
        let (_, value) = self.pairs().rfind(|(other, _)| *other == name)?;
        self.parameters
            .retain(|pair| pair.split('=').next() != Some(name));
        Some(value)
    }
}

/// Writes the whole URL, with its secrets.
impl fmt::Display for ServerUrl<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://", self.scheme)?;
        match (self.user, self.password) {
            (Some(user), Some(password)) => write!(f, "{user}:{password}@")?,
            (Some(user), None) => write!(f, "{user}@")?,
            (None, _) => {}
        }
        write!(f, "{}{}", self.hosts, self.path)?;
        if !self.parameters.is_empty() {
            write!(f, "?{}", self.parameters.join("&"))?;
        }
        Ok(())
    }
}

/// Hides the secrets of an address, and all of an address that can't be parsed. A text that can hold no secret, such as
/// `embedded` or `sqlite:FILE`, stays as it is.
pub fn redact(text: &str) -> String {
    let is_harmless = text.starts_with("sqlite:") || !text.contains(['@', '=', ':']);
    if is_harmless {
        return text.to_owned();
    }
    // An `@` in the query may be the end of a password that has a question mark.
    let url = ServerUrl::parse(text)
        .ok()
        .filter(|url| !url.parameters.iter().any(|pair| pair.contains('@')));
    let Some(mut url) = url else {
        return HIDDEN.to_owned();
    };

    if url.password.is_some() {
        url.password = Some(HIDDEN);
    } else if url.scheme.ends_with("http") || url.scheme.ends_with("https") {
        // In HTTP, a user without a password is a token.
        url.user = url.user.and(Some(HIDDEN));
    }
    let parameters: Vec<_> = url
        .pairs()
        .map(|(name, value)| {
            let is_shown = SHOWN_PARAMETERS.contains(&name);
            format!("{name}={}", if is_shown { value } else { HIDDEN })
        })
        .collect();
    let parameters = parameters.iter().map(String::as_str).collect();
    ServerUrl { parameters, ..url }.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn only_the_secrets_of_a_readable_url_are_hidden() {
        for (url, shown) in [
            (
                "postgres://a:b@h:1/d?sslmode=require&sslpassword=y",
                "postgres://a:***@h:1/d?sslmode=require&sslpassword=***",
            ),
            ("amqp://a:p@ss@h", "amqp://a:***@h"),
            ("redis://:pass@[::1]:1/0", "redis://:***@[::1]:1/0"),
            (
                "kafka://a:b@h:1,i:2?sasl.password=x&partitions=3",
                "kafka://a:***@h:1,i:2?sasl.password=***&partitions=3",
            ),
            ("https://token@h/hook?sig=x", "https://***@h/hook?sig=***"),
            (
                "openai:m@https://h/v1?key=x",
                "openai:m@https://h/v1?key=***",
            ),
        ] {
            assert_eq!(redact(url), shown);
        }
        for text in [
            "amqp://a@h/%2f",
            "postgres:///d",
            "embedded",
            "sqlite:a@b.db?lines=passing",
        ] {
            assert_eq!(redact(text), text);
        }
    }

    #[test]
    fn all_of_an_unreadable_url_is_hidden() {
        for text in [
            "postgres://a:42/SECRET@h/d",
            "postgres://a:hun@ter/SECRET@h/d",
            "postgres://a:1?x=SECRET@h/d",
            "postgres://a:SECRET",
            "postgres:/a:SECRET@h/d",
            "a:SECRET@h",
            "host=h password=SECRET",
        ] {
            assert_eq!(redact(text), HIDDEN, "{text}");
        }
    }

    #[test]
    fn the_last_of_a_repeated_parameter_is_taken() {
        let mut url = ServerUrl::parse("postgres://h/d?a=1&b=2&a=3").unwrap();
        assert_eq!(url.take_parameter("a"), Some("3"));
        assert_eq!(url.to_string(), "postgres://h/d?b=2");
    }

    proptest! {
        #[test]
        fn nothing_of_an_unescaped_password_is_shown(password in "[7Q/?#@:=&,% ]{1,10}") {
            let shown = redact(&format!("postgres://a:{password}@h:1/d"));
            prop_assert!([HIDDEN, "postgres://a:***@h:1/d"].contains(&shown.as_str()), "{shown}");
        }
    }
}
