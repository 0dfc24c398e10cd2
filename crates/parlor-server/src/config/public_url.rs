//! The setting `public_url`.

use super::Settings;
use anyhow::Context;
use reqwest::Url;

impl Settings {
    /// Checks the public address, reduces it to its origin, and allows its host.
    pub(super) fn apply_public_url(&mut self) -> anyhow::Result<()> {
        let Some(url_text) = self
            .public_url
            .take()
            .filter(|text| !text.trim().is_empty())
        else {
            return Ok(());
        };
        let url = bare_origin(&url_text).context(
            "setting 'public_url' needs a scheme and a host, and can't have a path: write it like \
             https://parlor.example.org or http://192.168.1.20:8000",
        )?;

        if let Some(host) = url.domain()
            && !self.allowed_hosts.iter().any(|allowed| allowed == host)
        {
            self.allowed_hosts.push(host.to_owned());
        }
        self.public_url = Some(url.origin().ascii_serialization());
        Ok(())
    }
}

/// Parses an HTTP URL that is only an origin, without a user, a path or a query.
fn bare_origin(text: &str) -> Option<Url> {
    Url::parse(text).ok().filter(|url| {
        matches!(url.scheme(), "http" | "https")
            && url.as_str() == format!("{}/", url.origin().ascii_serialization())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_public_url_has_only_a_scheme_a_host_and_a_port() {
        for text in [
            "https://Parlor.example.org/",
            " http://192.168.1.20:8000",
            "http://[fd00::5]",
        ] {
            assert!(bare_origin(text).is_some(), "{text}");
        }
        for text in [
            "parlor.example.org",
            "home:8000",
            "https://example.org/parlor",
            "https://me:secret@example.org",
            "ftp://example.org",
        ] {
            assert!(bare_origin(text).is_none(), "{text}");
        }
    }
}
