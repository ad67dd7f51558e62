//! The lines below the table: what its framed records mean, and a legend.

use super::logs::{decision_mark, record_box};
use crate::canvas::{Canvas, Scene};
use crate::geometry::Rect;
use crate::layout::{line_height, space};
use crate::metadata::{self, NamedRecord};
use crate::network;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use crate::voter::Voter;
use kraftscope_core::beats::{METADATA_PARTITION, Subject};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{Health, QuorumRole};
use kraftscope_words::capital;

const SWATCH_WIDTH: f64 = 26.0;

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
                return Focus::record(scene, record);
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
        let first = scene.script.log_refusals.first()?;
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

    /// Draws the sentence in the last line, and the legend in the first unless the sentence needs it.
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        voters: &[Voter<'_>],
        lines: &[Rect],
    ) {
        let Some(line) = lines.last().map(|line| line.inset(space::TIGHT, 0.0)) else { return };
        let size = canvas.fonts.small;
        let fitting = self.wordings.iter().find(|text| bold_width_of(text, size) <= line.w);
        if let Some(text) = fitting.or(self.wordings.last()) {
            let align = if canvas.narrow { 0.5 } else { 0.0 };
            let note =
                Shape::text(line.at(align, 0.5), text, size, self.tone).bold().aligned(align).fitted(line.w);
            canvas.add("note", Layer::Note, None, vec![note]);
        }
        if self.wordings.is_empty() || lines.len() > 1 {
            let newest = voters.iter().filter_map(Voter::last_record).max();
            draw_legend(
                scene,
                canvas,
                newest.map_or(1, |last| last.epoch),
                lines[0].inset(space::TIGHT, 0.0),
            );
        }
    }
}

/// A long and a short wording of what the table alone would leave puzzling.
fn remark(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Vec<String>> {
    let (key, mut nodes) = if let Some(follower) = scene.script.unanswered_follower {
        ("unanswered", vec![follower])
    } else if scene.script.candidates.len() > 1 {
        ("rivals", scene.script.candidates.clone())
    } else if let Some(former) = resigned_leader(scene, voters) {
        ("resigned", vec![former])
    } else if scene.belief.is_some() || super::sides::of(scene, voters).is_some() {
        // A log on the other side of a split takes no part in the election.
        return None;
    } else {
        ("newest", newest_logs(voters)?)
    };
    nodes.sort();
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

/// Names the log, and explains a record of this epoch as far as there is room.
fn draw_legend(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, epoch: u32, mut line: Rect) {
    let size = canvas.fonts.small;
    let title = match canvas.stage.subject.partition() {
        Some(partition) => canvas.stage.words.partition(partition),
        None => canvas.stage.text("metadata-log"),
    };
    let uncommitted = canvas.stage.text("uncommitted");
    let mut key = line.cut_right(SWATCH_WIDTH + space::SNUG + width_of(&uncommitted, size));
    let swatch = Rect::around(key.cut_left(SWATCH_WIDTH).middle(), SWATCH_WIDTH, line_height(size));
    let mut shapes = record_box(swatch, canvas.palette.colour(epoch), false);
    shapes.push(Shape::text(key.at(1.0, 0.5), uncommitted, size, Paint::Quiet).aligned(1.0));
    shapes.push(Shape::text(line.at(0.0, 0.5), &title, size, Paint::Heart).bold().fitted(line.w));
    let name = line.cut_left(bold_width_of(&title, size) + space::LOOSE);
    let is_metadata = canvas.stage.subject.partition().is_none();
    let newest = scene.view.controllers.iter().max_by_key(|controller| (controller.active, controller.epoch));
    if let Some(owner) = newest.filter(|_| is_metadata && scene.belief.is_none()) {
        let latest =
            metadata::changes(scene.stage, scene.machines, owner.id, Offset(0)..owner.log.end).next_back();
        let offset = latest.map_or(Offset(owner.log.end.0.saturating_sub(1)), |record| record.offset);
        canvas.target(Hit::Record(METADATA_PARTITION, owner.id, offset), name, String::new());
    }
    let decision = canvas.stage.text("meta.decision");
    let width = space::WIDE + width_of(&decision, size) + space::LOOSE;
    if is_metadata
        && width + width_of(&canvas.stage.count("quorum.legend.short", epoch), size) + space::NORMAL <= line.w
    {
        let mut key = line.cut_right(width);
        shapes.push(decision_mark(key.cut_left(space::WIDE).middle()));
        shapes.push(Shape::text(key.at(0.0, 0.5), decision, size, Paint::Quiet));
    }
    let mut wordings =
        ["quorum.legend", "quorum.legend.short"].map(|key| canvas.stage.count(key, epoch)).into_iter();
    if let Some(text) = wordings.find(|text| width_of(text, size) + space::NORMAL <= line.w) {
        shapes.push(Shape::text(line.at(0.0, 0.5), text, size, Paint::Quiet));
    }
    canvas.add("legend", Layer::Note, None, shapes);
}
