//! A short description of the device that somebody signs in with, so that they can tell their sign-ins apart. Only
//! the description is stored, not the header it comes from.

/// Maximum length of an unknown program's name.
const PROGRAM_CHARS_MAX: usize = 40;
/// `User-Agent` substrings and the browsers they identify. Many browsers also name others, so the first match wins.
const BROWSERS: [(&str, &str); 9] = [
    ("Edg", "Edge"),
    ("OPR/", "Opera"),
    ("SamsungBrowser/", "Samsung Internet"),
    ("Firefox/", "Firefox"),
    ("FxiOS/", "Firefox"),
    ("CriOS/", "Chrome"),
    ("Chromium/", "Chromium"),
    ("Chrome/", "Chrome"),
    ("Safari/", "Safari"),
];
/// The same for operating systems.
const SYSTEMS: [(&str, &str); 7] = [
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Android", "Android"),
    ("CrOS", "ChromeOS"),
    ("Windows", "Windows"),
    ("Macintosh", "macOS"),
    ("Linux", "Linux"),
];

/// Describes a client by its `User-Agent`: `Firefox on Linux`, `curl`.
pub(super) fn describe(agent: &str) -> Option<String> {
    match (find_name(agent, &BROWSERS), find_name(agent, &SYSTEMS)) {
        (Some(browser), Some(system)) => Some(format!("{browser} on {system}")),
        (Some(browser), None) => Some(browser.to_owned()),
        (None, _) => program(agent),
    }
}

/// The first of the `names` whose marker occurs in `agent`.
fn find_name(agent: &str, names: &[(&str, &'static str)]) -> Option<&'static str> {
    names
        .iter()
        .find(|(marker, _)| agent.contains(marker))
        .map(|(_, name)| *name)
}

/// The name of a program, without its version or other details.
fn program(agent: &str) -> Option<String> {
    let name: String = agent
        .split(['/', ' ', '('])
        .next()?
        .chars()
        .take(PROGRAM_CHARS_MAX)
        .collect();
    Some(name).filter(|name| !name.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_user_agent_identifies_a_browser_or_a_program() {
        let firefox = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
        let webkit = "AppleWebKit/537.36 (KHTML, like Gecko)";
        let edge = format!(
            "Mozilla/5.0 (Windows NT 10.0; Win64; x64) {webkit} Chrome/140.0.0.0 Safari/537.36 Edg/140.0.0.0"
        );
        let phone = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) AppleWebKit/605.1.15 \
                     (KHTML, like Gecko) Version/18.0 Mobile/15E148 Safari/604.1";
        for (agent, device) in [
            (firefox, Some("Firefox on Linux")),
            (&edge, Some("Edge on Windows")),
            (phone, Some("Safari on iPhone")),
            ("curl/8.5.0", Some("curl")),
            ("python-requests/2.32.3", Some("python-requests")),
            ("", None),
            ("/", None),
        ] {
            assert_eq!(describe(agent).as_deref(), device, "{agent}");
        }
    }
}
