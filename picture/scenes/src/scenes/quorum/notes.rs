//! The note that says what the framed records mean, or what else would be puzzling.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::voter::Voter;
use crate::picture::layout::line_height;
use crate::picture::{Layer, Paint, Shape};
use crate::script::Answer;
use crate::state::metadata::{self, NamedRecord};
use crate::state::network;
use crate::text::wrap_bold;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, QuorumRole};
use kraftscope_words::capital;

/// The records that a beat is about, and a sentence about them. Both can be empty.
pub(super) struct Focus {
    pub(super) records: Vec<(NodeId, u64)>,
    pub(super) tone: Paint,
    /// The sentence, from its longest wording to its shortest.
    wordings: Vec<String>,
}

impl Focus {
    pub(super) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Focus {
        let unframed = |wordings| Focus { records: Vec::new(), tone: Paint::Ink, wordings };
        if scene.script.has_late_request {
            return unframed(vec![scene.stage.text("late.note"), scene.stage.text("late.note.short")]);
        }
        if scene.is_after {
            if let Some(comparison) = Focus::comparison(scene, voters) {
                return comparison;
            }
            if let Some(record) = &scene.script.record {
                let mut focus = Focus::record(scene, record);
                let copies = scene.script.messages.iter().filter(|message| message.load().is_some());
                focus.records.extend(copies.filter_map(|copy| Some((copy.trip.to.node()?, record.offset.0))));
                return focus;
            }
        }
        if let Some(record) = stranded_record(scene, voters).or_else(|| recent_record(scene, voters)) {
            return Focus::record(scene, &record);
        }
        unframed(remark(scene, voters).unwrap_or_default())
    }

    fn record(scene: &Scene<'_, '_>, record: &NamedRecord) -> Focus {
        let wordings = vec![record.sentence(scene.stage), record.text.clone()];
        Focus { records: vec![(record.node, record.offset.0)], tone: Paint::Heart, wordings }
    }

    /// The last records of a candidate and of the voters that refused it because of its log.
    fn comparison(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Focus> {
        let last_record = |id| voters.iter().find(|voter| voter.id == id)?.last_record();
        let first = log_refusal(scene)?;
        let older = last_record(first.candidate)?;
        let newer = last_record(first.voter).filter(|newer| *newer > older)?;
        let mut records = vec![(first.candidate, older.offset)];
        for refusal in scene.script.log_refusals.iter().filter(|refusal| refusal.candidate == first.candidate)
        {
            records.extend(last_record(refusal.voter).map(|last| (refusal.voter, last.offset)));
        }
        let text = if newer.epoch > older.epoch {
            scene
                .stage
                .fill("quorum.by-epoch", &[("a", newer.epoch.to_string()), ("b", older.epoch.to_string())])
        } else {
            scene.stage.text("quorum.by-length")
        };
        Some(Focus { records, tone: Paint::Bad, wordings: vec![text] })
    }

    pub(super) const fn has_sentence(&self) -> bool {
        !self.wordings.is_empty()
    }

    /// Draws the longest wording that fits the lines of `area`.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let Some(shortest) = self.wordings.last() else { return };
        let size = canvas.fonts.small;
        let count = (area.h / line_height(size)) as usize;
        let mut wrapped = self.wordings.iter().map(|text| wrap_bold(text, area.w, size));
        let texts = wrapped.find(|texts| texts.len() <= count).unwrap_or_else(|| vec![shortest.clone()]);
        let lines = area.rows(texts.len().min(count), line_height(size), 0.0);
        let shapes = texts.into_iter().zip(lines).map(|(text, line)| {
            Shape::text(line.middle(), text, size, self.tone).bold().centred().fitted(line.w)
        });
        canvas.add("note", Layer::Note, None, shapes.collect());
    }
}

/// The first refusal of a candidate whose log is behind, once it has arrived.
pub(super) fn log_refusal(scene: &Scene<'_, '_>) -> Option<Answer> {
    let refusal = scene.script.log_refusals.first()?;
    let is_on_its_way = scene.script.ballots.contains(refusal) && !scene.answers.contains(refusal);
    (scene.is_after && !is_on_its_way).then_some(*refusal)
}

/// A long and a short wording of what the logs alone would leave puzzling.
fn remark(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Vec<String>> {
    let (key, mut nodes) = if let Some(follower) = scene.script.unanswered_follower {
        ("unanswered", vec![follower])
    } else if let Some(former) = resigned_leader(scene, voters) {
        ("resigned", vec![former])
    } else if scene.belief.is_some() || super::sides::among(scene).is_some() {
        // A log on the other side of a split takes no part in the election.
        return None;
    } else {
        ("newest", newest_logs(voters)?)
    };
    nodes.order();
    let numbers: Vec<String> = nodes.iter().map(|node| format!("#{}", node.number())).collect();
    let long = scene.stage.count(&format!("quorum.{key}"), scene.stage.words.list(&nodes));
    Some(vec![capital(&long), scene.stage.count(&format!("quorum.{key}.short"), numbers.join(", "))])
}

/// An isolated controller that led the previous epoch. It has entered the next one without hearing of its election.
fn resigned_leader(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<NodeId> {
    if scene.stage.subject != Subject::Quorum {
        return None;
    }
    let has_own_tail = |voter: &Voter<'_>| {
        voter.last_record().is_some_and(|last| {
            let holders = voters.iter().filter(|other| other.epoch_at(last.offset) == Some(last.epoch));
            voter.epoch == last.epoch + 1 && holders.count() == 1
        })
    };
    let mut isolated = voters.iter().filter(|voter| network::is_isolated(scene.view, voter.id));
    isolated
        .find(|voter| voter.voted.is_none() && voter.leader.is_none() && has_own_tail(voter))
        .map(|voter| voter.id)
}

/// The voters whose logs nobody can refuse, during an election among logs that differ.
fn newest_logs(voters: &[Voter<'_>]) -> Option<Vec<NodeId>> {
    let electorate = voters.iter().filter(|voter| !voter.is_observer);
    let newest = electorate.clone().filter_map(Voter::last_record).max();
    let holders = electorate.clone().filter(|voter| voter.last_record() == newest);
    let holders: Vec<NodeId> = holders.map(|voter| voter.id).collect();
    let is_contested =
        voters.iter().any(|voter| matches!(voter.role, QuorumRole::Prospective | QuorumRole::Candidate));
    (is_contested && holders.len() < electorate.count()).then_some(holders)
}

/// The first change that a deposed leader has appended and cannot commit.
fn stranded_record(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<NamedRecord> {
    voters.iter().filter(|voter| voter.is_outdated).find_map(|voter| {
        let mut changes =
            metadata::changes(scene.stage, scene.machines, voter.id, voter.log.hw?..voter.log.end);
        changes.find(|record| !voter.has_committed(record.offset.0, voters))
    })
}

/// The latest change that the active controller has recently written, while nothing else happens.
fn recent_record(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<NamedRecord> {
    if scene.beat.is_some_and(|beat| !beat.is_lapse() || beat.countdown.is_some()) {
        return None;
    }
    let leader =
        voters.iter().find(|voter| voter.is_active && !voter.is_outdated && voter.health == Health::Up)?;
    let recent = leader.log.cells.first()?.offset..leader.log.end;
    metadata::changes(scene.stage, scene.machines, leader.id, recent).next_back()
}
