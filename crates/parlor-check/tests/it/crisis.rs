//! What a world file can say about help in a crisis.

use crate::vocabulary::{SMALL, read};
use parlor_crisis::Pain;

#[test]
fn a_world_can_customise_or_disable_crisis_help() {
    let world = |crisis: &str| read(&format!("{SMALL}\n[crisis]\n{crisis}"));
    assert!(world("help = false").unwrap().crisis.is_none());
    let own = world("files = [\"crisis.toml\"]").unwrap().crisis.unwrap();
    let german = own.recognise("Ich will nicht mehr leben").unwrap();
    assert_eq!(german.help, "Ruf Oma an.");
    assert!(own.recognise("heute geh ich heim zu den Ahnen").is_some());
    let wrong = world("files = [\"banter.json\"]").unwrap_err().to_string();
    assert!(wrong.contains("'banter.json': "), "{wrong}");
}

#[test]
fn pain_is_recognised_in_a_world_that_shows_no_help() {
    let world = read(&format!("{SMALL}\n[crisis]\nhelp = false")).unwrap();
    assert!(matches!(
        world.crisis_phrases.pain("My dog died."),
        Some(Pain::Told(_))
    ));
    assert!(matches!(
        world.crisis_phrases.pain("I want to die."),
        Some(Pain::Crisis(_))
    ));
}
