//! The symbols, as SVG paths around the origin.
//!
//! The pencil, the eye, the database and the broom are from [Phosphor Icons](https://phosphoricons.com), scaled to a
//! width of 24. `LICENSE-ICONS.txt` has their licence.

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
/// A mouse pointer.
pub(crate) const POINTER: &str = "M-5-10 9 2 2.5 2.8 6 9.5 3 11-0.5 4.2-5 8.5Z";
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
/// A producer.
pub(crate) const PENCIL: &str = "\
    M9.3-5.1L5.1-9.3A1.5 1.5 0 0 0 3-9.3L-8.6 2.3A1.5 1.5 0 0 0-9 3.3V7.5A1.5 1.5 0 0 0-7.5 9H-3.3\
    A1.5 1.5 0 0 0-2.3 8.6L9.3-3A1.5 1.5 0 0 0 9.3-5.1ZM6-1.8L1.8-6 4.1-8.3 8.3-4.1Z";
/// A consumer.
pub(crate) const EYE: &str = "\
    M11.2-0.3C11.2-0.4 10.4-2.1 8.6-3.9 6.2-6.3 3.3-7.5 0-7.5S-6.2-6.3-8.6-3.9C-10.4-2.1-11.2-0.4-11.2-0.3\
    A0.8 0.8 0 0 0-11.2 0.3C-11.2 0.4-10.4 2.1-8.6 3.9-6.2 6.3-3.3 7.5 0 7.5S6.2 6.3 8.6 3.9\
    C10.4 2.1 11.2 0.4 11.2 0.3A0.8 0.8 0 0 0 11.2-0.3ZM0 3.8A3.8 3.8 0 1 1 3.8 0 3.8 3.8 0 0 1 0 3.8Z";
/// The object store.
pub(crate) const DATABASE: &str = "\
    M0-9.8C-5-9.8-9-7.4-9-4.5V4.5C-9 7.4-5 9.8 0 9.8S9 7.4 9 4.5V-4.5C9-7.4 5-9.8 0-9.8ZM7.5 0\
    C7.5 0.9 6.8 1.8 5.5 2.5 4 3.3 2.1 3.8 0 3.8S-4 3.3-5.5 2.5C-6.8 1.8-7.5 0.9-7.5 0V-1.6\
    C-5.9-0.2-3.2 0.8 0 0.8S5.9-0.2 7.5-1.6ZM5.5 7C4 7.8 2.1 8.3 0 8.3S-4 7.8-5.5 7C-6.8 6.3-7.5 5.4-7.5 4.5\
    V2.9C-5.9 4.3-3.2 5.3 0 5.3S5.9 4.3 7.5 2.9V4.5C7.5 5.4 6.8 6.3 5.5 7Z";
/// The log cleaner.
pub(crate) const BROOM: &str = "\
    M10.1 8.3C8 7.3 6.8 5.1 6.8 2.3V0.6A1.5 1.5 0 0 0 5.8-0.8L3.1-1.8A0.8 0.8 0 0 1 2.7-2.8L4.8-8.1\
    C5.3-9.3 4.7-10.7 3.5-11.1A2.3 2.3 0 0 0 0.6-9.8L-1.5-4.5A0.8 0.8 0 0 1-2.5-4.1L-5.1-5.1\
    A1.5 1.5 0 0 0-6.8-4.8C-8.7-2.8-9.8-0.4-9.8 2.3A10.5 10.5 0 0 0-6.8 9.5 0.8 0.8 0 0 0-6.3 9.8H9.8\
    A0.8 0.8 0 0 0 10.5 9 0.8 0.8 0 0 0 10.1 8.3ZM-1.2 8.3\
    A8.2 8.2 0 0 1-3.5 4.3 0.8 0.8 0 0 0-4.4 3.8 0.8 0.8 0 0 0-4.9 4.7 9.9 9.9 0 0 0-3.2 8.3H-6\
    A9 9 0 0 1-8.3 2.3 8.1 8.1 0 0 1-7.5-1.2L5.4 4C5.7 5.7 6.4 7.2 7.4 8.3Z";
/// The outlines of a controller, of a ZooKeeper server and of an option. Each is 20 high.
pub(crate) const HEXAGON: &str = "\
    M-1.5-9.7Q0-10.5 1.5-9.7L7.6-6.1Q9.1-5.2 9.1-3.5V3.5Q9.1 5.2 7.6 6.1L1.5 9.7Q0 10.5-1.5 9.7L-7.6 6.1\
    Q-9.1 5.2-9.1 3.5V-3.5Q-9.1-5.2-7.6-6.1Z";
pub(crate) const PENTAGON: &str = "\
    M-1.5-9.2Q0-10.3 1.5-9.2L8.8-3.9Q10.3-2.8 9.7-1L6.9 7.6Q6.4 9.3 4.5 9.3H-4.5Q-6.4 9.3-6.9 7.6L-9.7-1\
    Q-10.3-2.8-8.8-3.9Z";
pub(crate) const DIAMOND: &str =
    "M-1.8-9.2Q0-11 1.8-9.2L9.2-1.8Q11 0 9.2 1.8L1.8 9.2Q0 11-1.8 9.2L-9.2 1.8Q-11 0-9.2-1.8Z";
/// The two slanted ends of a wire that is cut.
pub const GAP: &str = "M-4.5-10H-1L-6 10H-9.5ZM6-10H9.5L4.5 10H1Z";
/// The folded top right corner of a record, and the distance from its centre to the record's top and right edges.
pub(crate) const CORNER: &str = "M-5-5H0Q5-5 5 0V5Z";
pub(crate) const CORNER_INSET: f64 = 5.0;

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
