//! Each voter's part in the election: a tally if it asks for votes, or else its own vote.

use super::seating::alignment;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::Fact;
use crate::parts::tally::{self, Question, Tally};
use crate::parts::voter::Voter;
use crate::picture::{Layer, Paint, Shape};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_words::Sign;

/// The tallies of one moment.
pub(crate) struct Votes(Vec<Tally>);

impl Votes {
    pub(crate) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Votes {
        let tally =
            |voter| first_commit(scene, voters, voter).or_else(|| Tally::of_candidate(scene, voters, voter));
        Votes(voters.iter().filter_map(tally).collect())
    }

    /// Draws a voter's tally, or else its vote.
    pub(super) fn draw_own(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        voter: &Voter<'_>,
        ring: Rect,
        line: Rect,
    ) {
        if let Some(tally) = self.0.iter().find(|tally| tally.candidate == voter.id) {
            return tally.draw_on_voter(scene, canvas, line, ring, alignment(ring, line));
        }
        let is_electing = voter.leader.is_none() && voter.health == Health::Up && !voter.is_observer;
        let text = match voter.voted {
            _ if voter.crown().is_some() || voter.health == Health::Down => return,
            // Beside rows of brokers, an old vote would look like an election.
            _ if !is_electing && scene.stage.subject == Subject::Cluster => return,
            Some(voted) if voted == voter.id => scene.stage.text("voted.itself"),
            Some(voted) => scene.stage.count("voted", voted.number()),
            None if is_electing && !scene.is_peer(voter.id) && scene.shows(Sign::Votes) => {
                scene.stage.text("voted.not")
            }
            None => return,
        };
        let paint = if is_electing && voter.voted.is_some() { Paint::Ok } else { Paint::Quiet };
        let align = alignment(ring, line);
        let words = Rect { h: line.h.min(canvas.fonts.label_height(1)), ..line };
        let text = Shape::text(words.at(align, 0.5), text, canvas.fonts.small, paint).aligned(align);
        canvas.add(format!("vote {} {:.0}", voter.id, line.x), Layer::Front, Some(voter.id), vec![text]);
    }

    /// What a voter's tally counts, if its `line` has no room to say so.
    pub(super) fn missing_word(&self, canvas: &Canvas<'_>, voter: NodeId, line: Rect) -> Option<Fact> {
        let tally = self.0.iter().find(|tally| tally.candidate == voter)?;
        (!tally.has_room_for_word(canvas, line)).then(|| Fact::new(tally.word(canvas), Paint::Ink))
    }

    /// Says what the tallies on the voters have to reach, while there are any.
    pub(crate) fn draw_majority(&self, canvas: &mut Canvas<'_>, line: Rect, align: f64) {
        let Some(tally) = self.0.first() else { return };
        let numbers = [("n", tally.majority().to_string()), ("of", tally.seats().to_string())];
        let text = canvas.stage.fill("quorum.majority", &numbers);
        let text = Shape::text(line.at(align, 0.5), text, canvas.fonts.text, Paint::Ink);
        canvas.add("majority", Layer::Note, None, vec![text.bold().aligned(align)]);
    }

    /// Draws all tallies side by side, for a ring that has no room for them.
    pub(crate) fn draw_together(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect) {
        tally::draw_side_by_side(scene, canvas, &self.0, area);
    }
}

/// The voters that a new leader knows to have the first record of its epoch, in the beat that commits it.
fn first_commit(scene: &Scene<'_, '_>, voters: &[Voter<'_>], voter: &Voter<'_>) -> Option<Tally> {
    let beat = scene.beat?;
    let is_activated = beat.kind == Kind::Activate && beat.main().any(|part| part.node == Some(voter.id));
    if !is_activated || scene.is_peer(voter.id) || !scene.shows(Sign::MetadataLog) {
        return None;
    }
    let leader = scene.view.controllers.iter().find(|leader| leader.id == voter.id)?;
    let first = leader.epoch_start?;
    let holders = leader.follower_ends.iter().filter(|(_, end)| *end > Some(first));
    Some(Tally::of_leader(leader.id, Question::Entry(first), voters, holders.map(|(id, _)| *id).collect()))
}
