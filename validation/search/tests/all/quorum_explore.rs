//! Exhaustive search of the metadata quorum, within small bounds.
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::Settings;
use kraftscope_core::history::History;
use kraftscope_models::explore::{Explorer, Limits, Model};
use kraftscope_search::explore::global_state::GlobalState;
use kraftscope_search::explore::quorum::{Bounds, QuorumWorld};
use kraftscope_search::explore::report::Report;
use kraftscope_search::explore::walk::{Move, Walk};
use std::cell::RefCell;
use std::collections::BTreeSet;

const QUIET: Bounds = Bounds {
    voters: 3,
    max_epoch: 1,
    losses: 0,
    haste: 0,
    crashes: 0,
    lossy_crashes: 0,
    disks: 0,
    records: 0,
    symmetry: true,
};

fn search(bounds: Bounds, settings: &Settings) -> Explorer<Walk<QuorumWorld>> {
    let walk = Walk::new(QuorumWorld::new(bounds, settings));
    Explorer::new(walk, Limits { stop_when_broken: true, ..Limits::default() }).run()
}

fn without(switch: &str) -> Settings {
    let mut settings = Settings::default();
    settings.features.set(switch, "off").expect("a switch");
    settings
}

/// Source: the K group of the checker's table. Covers every message order, with one lost message.
#[test]
fn no_message_order_violates_a_quorum_invariant() {
    let report = Report::of(&search(Bounds { losses: 1, ..QUIET }, &Settings::default()));
    assert!(report.is_complete() && report.breaches.is_empty(), "{report:?}");
    assert_eq!(report.missed, Vec::<&str>::new());
}

/// Source: the K group. A voter may crash at any time and restarts with its disk intact.
#[test]
fn no_crash_violates_a_quorum_invariant() {
    let report = Report::of(&search(Bounds { crashes: 1, max_epoch: 2, ..QUIET }, &Settings::default()));
    assert!(report.is_complete() && report.breaches.is_empty(), "{report:?}");
    assert_eq!(report.missed, Vec::<&str>::new());
}

/// Source: KIP-853. A node whose disk is replaced is no longer a voter.
#[test]
fn an_empty_disk_with_a_new_directory_id_is_safe() {
    let bounds = Bounds { crashes: 1, disks: 1, ..QUIET };
    let report = Report::of(&search(bounds, &Settings::default()));
    assert!(report.is_complete() && report.breaches.is_empty(), "{report:?}");
}

/// Source: KIP-853, the switch `voter_directory_id`. The simulator's own checker agrees.
#[test]
fn an_empty_disk_with_the_old_directory_id_is_found_and_replayed() {
    let bounds = Bounds { crashes: 1, disks: 1, ..QUIET };
    let report = Report::of(&search(bounds, &without("voter_directory_id")));
    assert_eq!(report.breaches.iter().map(|breach| breach.rule).collect::<Vec<_>>(), [InvariantId::L6]);
    let played = report.breaches[0].played.as_ref().expect("the simulator replays the path");
    assert_eq!(played.broken, [InvariantId::L6]);
    let history = History::from_text(&played.scenario).expect("the scenario runs");
    assert_eq!(history.sim().checker().map(|checker| checker.broken_count()), Some(1));
}

/// A model without symmetry reduction, which records the state that each of its states would be merged into.
struct Unmerged {
    walk: Walk<QuorumWorld>,
    merged: RefCell<BTreeSet<u64>>,
}

impl Model for Unmerged {
    type State = GlobalState;
    type Action = Move;

    fn initial(&self) -> GlobalState {
        self.walk.initial()
    }

    fn fingerprint(&self, board: &GlobalState) -> u64 {
        self.walk.fingerprints(board)[0]
    }

    fn successors(&self, board: &GlobalState, visit: impl FnMut(Move, GlobalState)) {
        self.walk.successors(board, visit);
    }

    fn broken(&self, board: &GlobalState) -> u64 {
        self.merged.borrow_mut().insert(self.walk.fingerprint(board));
        0
    }
}

/// Source: the definition of symmetry. The reduced search must reach exactly the classes of the full search. A hashing
/// rule that ignored too much would make it miss some.
#[test]
fn symmetry_merges_states_and_loses_none() {
    let bounds = Bounds { losses: 1, ..QUIET };
    let walk = Walk::new(QuorumWorld::new(bounds, &Settings::default()));
    let unmerged = Unmerged { walk, merged: RefCell::default() };
    let unmerged = Explorer::new(unmerged, Limits::default()).run();
    let merged = search(bounds, &Settings::default());
    assert_eq!(unmerged.model().merged.borrow().len() as u64, merged.states());
    assert!(unmerged.states() > 3 * merged.states());
}
