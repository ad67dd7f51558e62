//! The text format of a recorded run, used in links, saved sessions and files.
//!
//! ```text
//! format 5
//! (genesis lines)
//! ----
//! @6180ms crash broker-1
//! @12244525us+3 drop Fetch request broker-2 -> broker-3 sent 12244ms
//! @13100ms call producer-1 request broker-1 fetch ; orders-0 8 1000
//! seek 15s
//! end 5f2c91ab
//! ```
//!
//! Each moment is a time plus the number of earlier events at the same instant, so a recording stays valid when changes
//! to the simulation renumber the events. Format 1 uses event numbers (`@572 4007691us send …`, `seek 615`). It remains
//! supported, and its actions are also replayed by time. The later formats share one syntax, and differ in a few
//! rules (`scenario/migrate`).
//!
//! The last line is a checksum of the preceding text. There is no need to update it after editing by hand, because only
//! links must arrive unmodified.

use super::Intervention;
use crate::scenario::moment::Moment;
use crate::scenario::{FORMAT, Line, print_genesis};
use crate::world::action;
use crate::world::action::Action;
use crate::world::genesis::Genesis;
use crate::world::message_description::{MessageDescription, with_number};
use crate::world::words::Names;
use alloc::format;
use alloc::string::String;
use core::hash::Hasher;
use kraftscope_protocol::digest::Digest;
use kraftscope_protocol::id::{NodeId, PacketId};
use kraftscope_protocol::time::Time;

/// Formats a run as text.
pub fn write<'a>(
    genesis: &Genesis,
    names: &Names,
    done: impl IntoIterator<Item = &'a Intervention>,
    cursor: Moment,
) -> String {
    let mut text = format!("format {FORMAT}\n{}----\n", print_genesis(genesis));
    for done in done {
        text.push_str(&one(done, names));
        text.push('\n');
    }
    seal(text + &format!("seek {cursor}\n"))
}

/// Formats an intervention as a line, such as `@6180ms crash broker-1`.
pub(super) fn one(done: &Intervention, names: &Names) -> String {
    let &Intervention { time, nth, action, message, .. } = done;
    format!("@{} {}", Moment { time, nth }, line(&action, message, names))
}

/// The time and the action of a recorded line, without a replay. An action on a message gets the packet id 0. `None` if
/// the line is not a recorded action.
pub fn read_recorded(line: &str, names: &Names) -> Option<(Time, Action)> {
    let Line::At(place, text) = Line::parse(line, names).ok()? else { return None };
    let text = with_number(&text, |_| Some(PacketId(0))).ok()?;
    let actions = action::parse(&text, names, NodeId::controller(1)).ok()?;
    Some((place.time()?, *actions.first()?))
}

/// Appends the checksum line to the text.
pub fn seal(text: String) -> String {
    let end = checksum(&text);
    text + &end
}

/// Formats an action, identifying its message by description instead of by number.
fn line(action: &Action, message: Option<MessageDescription<'static>>, names: &Names) -> String {
    let line = action::show(action, names);
    match (action.message(), message) {
        (Some(id), Some(message)) => line.replacen(&format!("{id}"), &format!("{message}"), 1),
        _ => line,
    }
}

fn checksum(text: &str) -> String {
    let mut digest = Digest::default();
    digest.write(text.as_bytes());
    format!("end {:08x}\n", digest.finish() as u32)
}

/// Whether the text matches its checksum, or `None` if it has no checksum.
pub fn is_whole(text: &str) -> Option<bool> {
    let (before, end) = text.rsplit_once("\nend ")?;
    let before = &text[..=before.len()];
    Some(checksum(before) == format!("end {end}"))
}

/// Whether the text begins like a recording, but does not end with a complete checksum line. A scenario that a person has
/// written usually has no format line, or has lines such as `run` and `until`.
pub fn lacks_checksum(text: &str) -> bool {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let has_format = lines.next().is_some_and(|line| line.starts_with("format "));
    let mut script = lines.skip_while(|line| *line != "----");
    let is_recorded = |line: &str| {
        let is_cut_keyword = "seek".starts_with(line) || "end".starts_with(line);
        let is_cut_checksum = line.starts_with("end ") && line.len() < checksum("").trim_end().len();
        line.starts_with('@') || line.starts_with("seek ") || is_cut_keyword || is_cut_checksum
    };
    has_format && script.next().is_some() && script.all(is_recorded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksum_detects_an_edit_and_is_optional() {
        let text =
            write(&Genesis::default(), &Names::default(), [], Moment { time: Time(2_500_000), nth: 3 });
        assert!(text.starts_with("format 5\n") && text.contains("\nseek 2500ms+3\nend "), "{text}");
        assert_eq!(is_whole(&text), Some(true));
        assert_eq!(is_whole(&text.replace("brokers 3", "brokers 4")), Some(false));
        assert_eq!(is_whole("brokers 3\n----\nseek 12\n"), None);
    }
}
