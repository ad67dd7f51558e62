//! The head of a Raft replica's lane: its election timer, its epoch and its part in an election.
//!
//! A full ring is the longest possible timeout. So all rings drain at the same speed, and the shortest runs out first.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::countdown::time_left;
use crate::parts::election::Step;
use crate::parts::facts::Fact;
use crate::parts::tally::Tally;
use crate::parts::voter::Voter;
use crate::picture::layout::space;
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;
use crate::wire;
use kraftscope_core::beats::Kind;
use kraftscope_core::note::Note;
use kraftscope_core::view::{Health, QuorumRole, ReplicaView};
use kraftscope_words::Sign;

const RIM: f64 = 4.0;
const SMALL_RIM: f64 = 3.5;

/// A replica as a member of its Raft group.
#[derive(Clone, Copy)]
pub(super) struct Member<'m> {
    voter: &'m Voter<'m>,
    voters: &'m [Voter<'m>],
    /// Whether it has loaded its epoch, and the point of view knows that.
    has_epoch: bool,
}

impl<'m> Member<'m> {
    pub(super) fn of(
        scene: &Scene<'_, '_>,
        voters: &'m [Voter<'m>],
        copy: &ReplicaView,
    ) -> Option<Member<'m>> {
        let voter = voters.iter().find(|voter| voter.id == copy.broker)?;
        let has_epoch = copy.raft.is_some() && !scene.is_peer(copy.broker) && scene.shows(Sign::Epochs);
        Some(Member { voter, voters, has_epoch })
    }

    /// What a screen reader says after the status. A running timer is left out, because it would be read repeatedly.
    pub(super) fn description(self, scene: &Scene<'_, '_>) -> Vec<String> {
        let mut parts = Vec::new();
        if self.has_epoch {
            parts.push(scene.stage.count("epoch", self.voter.epoch));
        }
        if scene.stage.viewer.is_paused
            && let Some(left) = self.time_left(scene)
        {
            parts.push(scene.stage.count("raft.timer", left));
        }
        parts.extend(self.election_facts(scene).into_iter().map(|fact| fact.text));
        parts
    }

    /// Adds what `ring` does not show to the facts of its head, of which the first is the status.
    pub(super) fn add_facts(
        self,
        scene: &Scene<'_, '_>,
        canvas: &Canvas<'_>,
        ring: Option<Rect>,
        facts: &mut Vec<Fact>,
    ) {
        let mut own = Vec::new();
        if self.has_epoch && ring.and_then(|ring| self.epoch_in(canvas, ring)).is_none() {
            own.push(Fact::new(format!("e{}", self.voter.epoch), Paint::Ink));
        }
        if let Some(left) = self.time_left(scene) {
            let timer = scene.stage.count("raft.timer", &left);
            let role = &facts[0].text;
            // Any other status leaves no room for it.
            if ["follower", "candidate"].iter().any(|key| scene.stage.text(key) == *role) {
                let brief = format!("{role} {left}");
                let text = if canvas.narrow { brief.clone() } else { format!("{role} · {timer}") };
                facts[0] = Fact::new(text, facts[0].paint).or_brief(brief);
            } else {
                own.push(Fact::new(timer, Paint::Quiet).or_brief(left));
            }
        }
        own.extend(self.election_facts(scene));
        own.extend(self.late_acknowledgement(scene));
        facts.splice(1..1, own);
    }

    pub(super) fn draw_ring(self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, ring: Rect) {
        let id = self.voter.id;
        let centre = ring.middle();
        let rim = if ring.w > 2.0 * canvas.fonts.small { RIM } else { SMALL_RIM };
        let mut shapes = self.voter.dial(scene, ring, rim);
        let epoch = self.epoch_in(canvas, ring).unwrap_or_default();
        shapes.push(Shape::text(centre, epoch, canvas.fonts.small, Paint::Ink).bold().centred());
        if self.voter.health == Health::Down {
            shapes.iter_mut().for_each(|shape| shape.opacity = 0.0);
        }
        canvas.add(format!("election timer {id}"), Layer::Front, Some(id), shapes);
        canvas.explain(id, |canvas| {
            canvas.stage.listed([self.voter.epoch_text(scene), self.voter.describe_timer(scene)])
        });
        if self.voter.deadline(scene).is_some() {
            canvas.rings.push((id, centre, ring.w / 2.0));
        }
    }

    /// Its epoch, if the ring has room for it.
    fn epoch_in(self, canvas: &Canvas<'_>, ring: Rect) -> Option<String> {
        let text = format!("e{}", self.voter.epoch);
        let fits = bold_width_of(&text, canvas.fonts.small) + space::NORMAL + space::HAIR <= ring.w;
        (fits && self.has_epoch && self.voter.health == Health::Up).then_some(text)
    }

    fn time_left(self, scene: &Scene<'_, '_>) -> Option<String> {
        Some(time_left(self.voter.deadline(scene)?.since(scene.time)))
    }

    /// Says why a commit does not count this replica although it has the entries.
    fn late_acknowledgement(self, scene: &Scene<'_, '_>) -> Option<Fact> {
        let beat = scene.beat.filter(|beat| beat.kind == Kind::Commit && scene.is_after)?;
        let Note::RaftCommitted { partition, to, holders, .. } = beat.main().last()?.note()? else {
            return None;
        };
        let mut sent = scene.view.flights.iter().filter(|flight| {
            flight.from == self.voter.id
                && flight.partitions == [partition]
                && !flight.blocked
                && !flight.lost
        });
        let is_late =
            !holders.contains(self.voter.id) && sent.any(|flight| wire::matched_end(flight) >= Some(to));
        is_late.then(|| Fact::new(scene.stage.text("raft.late-ack"), Paint::Quiet))
    }

    /// Whether it leads the race of the timers, and its votes as a candidate or its own vote.
    fn election_facts(self, scene: &Scene<'_, '_>) -> Vec<Fact> {
        let Member { voter, voters, .. } = self;
        let mut facts = Vec::new();
        let Some(deadline) = voter.deadline(scene) else { return facts };
        let rivals = voters.iter().filter(|other| other.id != voter.id && !other.has_working_leader);
        let next = rivals.filter_map(|other| other.deadline(scene)).min();
        let is_awaited =
            scene.beat.and_then(|beat| beat.countdown).is_some_and(|timer| timer.node == voter.id);
        if is_awaited && next > Some(deadline) {
            facts.push(Fact::new(scene.stage.text("raft.first"), Paint::Blue));
        }
        if let Some(tally) = Tally::of_voter(scene, voters, voter).filter(|tally| tally.step == Step::Vote) {
            let args = [("n", tally.granted().to_string()), ("total", voters.len().to_string())];
            facts.push(Fact::new(scene.stage.fill("raft.votes", &args), Paint::Ok));
        } else if voter.role == QuorumRole::Unattached
            && let Some(voted) = voter.voted
        {
            facts.push(Fact::new(scene.stage.count("voted", voted.number()), Paint::Ok));
        }
        facts
    }
}
