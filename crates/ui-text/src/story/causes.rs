//! Why a request was refused or a client gave up, in plain words. The texts are `cause.ERROR`.

use crate::has;
use crate::words::Words;
use kraftscope_core::node::Command;
use kraftscope_core::wire::ErrorCode;

/// A clause without the error's code. `None` for an error that has too many causes.
pub(crate) fn of(words: &Words<'_>, command: Option<Command>, error: ErrorCode) -> Option<String> {
    let name = match (command, error) {
        (Some(Command::ResetOffsets { .. }), ErrorCode::UnknownMemberId) => "active-group",
        _ => error.name(),
    };
    let key = format!("cause.{name}");
    has(words.lang, &key).then(|| words.tell(&key, &[]))
}
