//! Component settings: `release`, `set` and `switch` work as in a genesis and are applied before the component starts.

use crate::command::{Command, Verb};
use alloc::string::{String, ToString};
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::release::Release;

/// `release NAME`.
pub(super) const RELEASE: Verb =
    Verb { usage: "release NAME", about: "Uses this release's settings and switches from the next start." };
/// `set KEY VALUE`.
pub(super) const SET: Verb =
    Verb { usage: "set KEY VALUE", about: "Sets a Kafka configuration key, effective from the next start." };
/// `switch NAME VALUE`.
pub(super) const SWITCH: Verb = Verb {
    usage: "switch NAME VALUE",
    about: "Sets a historical behaviour switch, effective from the next start.",
};

/// Runs one of the three setup commands. Returns false for any other command.
pub(super) fn run(settings: &mut Settings, command: &Command<'_>) -> Result<bool, String> {
    let word = |index| command.at(index).unwrap_or_default();
    match command.verb {
        "release" => {
            // Keep the component's static voter set and its immediate appends, if it uses them.
            let voters_in_log = settings.features.kraft_version_1;
            let linger = settings.controller_quorum_append_linger;
            *settings = Settings::of(Release::of_version(word(0))?);
            settings.features.kraft_version_1 &= voters_in_log;
            settings.controller_quorum_append_linger = settings.controller_quorum_append_linger.min(linger);
        }
        "set" => settings.set(word(0), word(1)).map_err(|error| error.to_string())?,
        "switch" => settings.features.set(word(0), word(1))?,
        _ => return Ok(false),
    }
    Ok(true)
}
