//! Checks that a session can be replayed.

use kraftscope_core::history::History;
use kraftscope_live::Session;

/// Asserts that replaying the session without clients gives the same digest.
pub(crate) fn assert_replays(session: &Session) {
    let again = History::from_text(&session.text).expect("a run");
    assert!(again.unplayed().is_empty(), "{:?}", again.unplayed());
    assert_eq!(again.digest(), session.digest);
}
