//! The members of a quorum in a ring, with a wire between each two.
//!
//! `seating` measures it, `member` draws each member, and `wires` are its tracks. The same ring is small beside the rows
//! of brokers, and large in an election. Members keep their seats at every size, so that it can grow.

mod member;
mod seating;
mod votes;
mod wires;

pub(crate) use member::Member;
pub(crate) use seating::{Seating, Wish, Words};
pub(crate) use votes::Votes;
pub(crate) use wires::Wires;

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};

/// Draws the members and their wires, and returns the tracks. Labels stay within `bounds`.
pub(crate) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    members: &[Member<'_>],
    seating: &Seating,
    votes: &Votes,
    bounds: Rect,
) -> Wires {
    for (member, seat) in members.iter().zip(&seating.seats) {
        member.draw(scene, canvas, seat, seating.words, votes);
        if let Some((voter, line)) = member.voter.as_ref().zip(seat.vote) {
            votes.draw_own(scene, canvas, voter, seat.dial, line);
        }
    }
    Wires::draw(scene, canvas, members, seating, bounds)
}
