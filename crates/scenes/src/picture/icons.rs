//! The symbols, as SVG paths around the origin.

use crate::picture::Paint;
use kraftscope_core::wire::Api;

/// The path of the symbol for a heartbeat.
pub const HEART: &str = "M0 9C-13 0-11-9-5-9-2-9 0-6 0-5 0-6 2-9 5-9 11-9 13 0 0 9Z";
/// The path of the symbol for a leader.
pub const CROWN: &str = "M-10 8-12-6-5 0 0-9 5 0 12-6 10 8Z";
/// A question mark.
pub(crate) const QUESTION: &str =
    "M-7-4C-7-13 7-13 7-4 7 1 2 0 2 4H-2C-2-2 3-1 3-4 3-8-3-8-3-4ZM-2 6.5H2V10.5H-2Z";
/// The sign of a message that arrives late.
pub(crate) const CLOCK: &str = "M0-11A11 11 0 0 1 0 11 11 11 0 0 1 0-11ZM-1.5-7V1.5H6V-1.5H1.5V-7Z";
/// A triangle that points at an offset which a decision compares.
pub(crate) const POSITION: &str = "M0-8 10 8H-10Z";
pub(crate) const CROSS: &str = "M-8-5-5-8 0-3 5-8 8-5 3 0 8 5 5 8 0 3-5 8-8 5-3 0Z";
pub(crate) const PAUSE: &str = "M-7-8H-2V8H-7ZM2-8H7V8H2Z";
/// The symbol of a power button.
pub(crate) const POWER: &str = "M-1.7-11H1.7V1H-1.7ZM5-8A10 10 0 1 1-5-8V-3.8A6.7 6.7 0 1 0 5-3.8Z";
pub(crate) const ARROW: &str = "M2 0-11-7-8 0-11 7Z";
/// A card with two lines of writing.
pub(crate) const RECORD: &str = "M-11-8H11V8H-11ZM-7-4V-2H7V-4ZM-7 2V4H3V2Z";
/// A replica that is in sync, or the active controller.
pub(crate) const DOT: &str = "M0-7A7 7 0 0 1 0 7 7 7 0 0 1 0-7Z";
/// A yes: a granted vote or an acknowledgement.
pub(crate) const TICK: &str = "M-10 1-7-3-3 2 7-9 10-6-3 9Z";
/// A paper above a ballot box.
pub(crate) const BALLOT: &str = "M-10 0H-7V3H7V0H10V10H-10ZM-5-10H5V1H-5Z";
pub(crate) const ENVELOPE: &str = "M-11-8H11L0 1ZM-11-5 0 4 11-5V8H-11Z";
/// Three sheets, the symbol for a snapshot.
pub(crate) const SNAPSHOT: &str = "M-10-8H10V-4H-10ZM-10-2H10V2H-10ZM-10 4H10V8H-10Z";

/// How a message of this API looks: its icon, its colour and the key of its name.
pub(crate) fn payload(api: &str, request: bool) -> (&'static str, Paint, &'static str) {
    match Api::from_name(api) {
        Some(Api::Produce) if request => (RECORD, Paint::Producer, "write"),
        Some(Api::Produce) => (ENVELOPE, Paint::Producer, "response"),
        Some(Api::BrokerHeartbeat | Api::ZkPing | Api::Heartbeat | Api::ConsumerGroupHeartbeat) => {
            (HEART, Paint::Heart, "heartbeat")
        }
        Some(Api::Vote | Api::RequestVote) => (BALLOT, Paint::Blue, "ballot"),
        Some(Api::Fetch) => (ENVELOPE, Paint::Blue, "fetching"),
        _ => (ENVELOPE, Paint::Quiet, "message"),
    }
}
