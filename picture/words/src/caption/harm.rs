//! What the violation of an invariant means for the data, in words that need no knowledge of the invariant.

use kraftscope_core::check::InvariantId;

/// The name of the harm that a violation does. Invariants that only a bug in the protocol can violate have none.
pub(super) fn of(invariant: u8) -> Option<&'static str> {
    use InvariantId as Id;
    Some(match InvariantId::ALL.get(usize::from(invariant))? {
        Id::C1 => "lost",
        Id::S11 => "no-copy",
        Id::S10 => "deleted",
        Id::S5 | Id::R4 | Id::K5 => "leader-lacks",
        Id::S1 | Id::S2 | Id::S4 | Id::S9 => "candidate-lacks",
        Id::S3 | Id::L4 | Id::R3 | Id::R5 | Id::C3 => "diverged",
        Id::S13 => "read-lost",
        Id::S14 => "rewound",
        Id::S15 => "few-copies",
        Id::C2 | Id::C7 => "dirty-read",
        Id::C4 => "duplicate",
        Id::C5 | Id::G4 => "skipped",
        Id::C6 => "reordered",
        Id::G3 => "offset-lost",
        Id::R8 => "stale-read",
        Id::Z2 | Id::Z3 => "old-controller",
        _ => return None,
    })
}
