//! What motion needs to know about a scene's way of drawing, so that it does not need to know which scene that is.

/// How a scene differs from a plain close-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Conventions {
    /// A process may be too small for a slot, or be left out for lack of room.
    pub(crate) has_crowds: bool,
    /// A ballot is counted in a tally when it arrives, before the cluster has changed.
    pub(crate) has_tallies: bool,
    /// A failed election has its own beat. Otherwise a wait can outlast the election's timer.
    pub(crate) shows_failed_elections: bool,
    /// A drawn broker can be the source of routine records.
    pub(crate) shows_routine_records: bool,
    /// A request from a controller and its response have room side by side.
    pub(crate) has_two_tracks_from_controllers: bool,
}

impl Conventions {
    pub(crate) const CLOSE_UP: Conventions = Conventions {
        has_crowds: false,
        has_tallies: false,
        shows_failed_elections: true,
        shows_routine_records: true,
        has_two_tracks_from_controllers: true,
    };
}
