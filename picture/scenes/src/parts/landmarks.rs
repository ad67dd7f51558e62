//! The things in a picture that a student can ask about, and that a decision compares.

use crate::Query;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Anchor, Canvas, Cell};
use crate::parts::ground;
use crate::picture::layout::{MIN_TARGET, radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Item, Layer, Paint, Shape, icons};
use kraftscope_core::decision::{Check, Decision, Operand, Origin, RuleKind, Status, Value};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};

const POSITION_SCALE: f64 = 0.8;

/// A thing that stands for a decision. Without a partition, it belongs to the controllers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Landmark {
    HighWatermark(TopicPartition),
    /// The title of the ISR, or of the replicas outside it.
    Isr(TopicPartition),
    /// The sign of a replica's place in or outside the ISR.
    Membership(TopicPartition, NodeId),
    Crown(Option<TopicPartition>, NodeId),
    /// A voter's answer.
    Ballot(Option<TopicPartition>, NodeId),
    /// The title of a candidate's tally.
    Tally(Option<TopicPartition>, NodeId),
    /// A step of an election, with the rule that completes it.
    Phase(Option<TopicPartition>, RuleKind),
    /// A record in the Quorum scene.
    Record(Option<TopicPartition>, NodeId, Offset),
}

impl Landmark {
    fn query(self) -> Query {
        match self {
            Landmark::HighWatermark(partition) => Query::new(RuleKind::HighWatermark).within(partition),
            Landmark::Isr(partition) => Query::new(RuleKind::Isr).within(partition),
            Landmark::Membership(partition, node) => Query::new(RuleKind::Isr).within(partition).about(node),
            Landmark::Crown(partition, node) => Query::new(RuleKind::Leader).within(partition).about(node),
            Landmark::Ballot(partition, node) => Query::new(RuleKind::Vote).within(partition).about(node),
            Landmark::Tally(partition, node) => Query::new(RuleKind::Election).within(partition).about(node),
            Landmark::Phase(partition, rule) => Query::new(rule).within(partition),
            Landmark::Record(partition, node, offset) => Query::STEP.within(partition).about(node).at(offset),
        }
    }
}

/// Where those things are in one picture.
#[derive(Clone, Debug, Default)]
pub struct Landmarks {
    areas: Vec<(Landmark, Rect)>,
    cells: Vec<Cell>,
    anchors: Vec<Anchor>,
    figures: Vec<Anchor>,
}

impl Landmarks {
    pub(crate) fn of(canvas: &Canvas<'_>) -> Landmarks {
        Landmarks {
            areas: canvas.landmarks.clone(),
            cells: canvas.cells.clone(),
            anchors: canvas.anchors.clone(),
            figures: canvas.figures.clone(),
        }
    }

    pub(crate) fn add(&mut self, landmark: Landmark, area: Rect) {
        self.areas.push((landmark, area));
    }

    /// The question that a click at this point of the picture asks.
    pub fn query_at(&self, point: Point) -> Option<Query> {
        let (landmark, _) =
            self.areas.iter().rev().find(|(_, area)| area.at_least(MIN_TARGET).contains(point))?;
        Some(landmark.query())
    }

    /// Marks what a decision has compared: green for a check that passed, and red for one that failed. An offset in a
    /// formula is neither.
    pub fn highlight(&self, decision: &Decision) -> Item {
        let mut shapes = Vec::new();
        // The deciding check comes last, so its colour is on top.
        for is_deciding in [false, true] {
            for check in decision.checks.iter().filter(|check| check.decided == is_deciding) {
                let tone = match check.status {
                    _ if check.question.is_term() && check.decided => Paint::Blue,
                    _ if check.question.is_term() => Paint::Quiet,
                    Status::Passed => Paint::Ok,
                    Status::Failed => Paint::Bad,
                    _ => continue,
                };
                let comparison = Comparison { landmarks: self, decision, check, tone };
                shapes.extend(check.operands.iter().filter_map(|operand| comparison.mark(operand)));
            }
        }
        Item::new("compared", Layer::Label, None, shapes)
    }

    fn area(&self, wanted: Landmark) -> Option<Rect> {
        self.areas.iter().find(|(landmark, _)| *landmark == wanted).map(|(_, area)| *area)
    }
}

/// One check of a decision, in a picture.
struct Comparison<'c> {
    landmarks: &'c Landmarks,
    decision: &'c Decision,
    check: &'c Check,
    tone: Paint,
}

impl Comparison<'_> {
    fn mark(&self, operand: &Operand) -> Option<Shape> {
        let node = operand.node.unwrap_or(self.decision.node);
        let partition = self.decision.partition;
        let framed = |landmark| self.landmarks.area(landmark).map(|area| self.frame(area.grow(space::HAIR)));
        match (operand.origin, operand.value) {
            (Origin::FetchOffset | Origin::EpochEnd, Value::Offset(offset)) => self.position(node, offset),
            (Origin::LogEnd | Origin::BatchEnd, Value::Offset(end)) => {
                self.record_before(node, end).map(|area| self.frame(area))
            }
            (Origin::LastEpoch, _) => self.last_record(node).map(|area| self.frame(area)),
            _ if !self.check.decided => None,
            // The tally and the logs already show these.
            (Origin::Votes | Origin::PossibleVotes | Origin::MajorityOffset | Origin::EpochStart, _) => None,
            (Origin::HighWatermark, _) => framed(Landmark::HighWatermark(partition?)),
            (Origin::Isr | Origin::ProposedIsr, _) if self.check.node.is_none() => {
                framed(Landmark::Isr(partition?))
            }
            (Origin::Setting(_) | Origin::Majority, _) => None,
            _ => self.glow(operand.node.or(self.check.node).unwrap_or(node)),
        }
    }

    /// The last record of a voter in the Quorum scene.
    fn last_record(&self, node: NodeId) -> Option<Rect> {
        let is_own = |landmark| match landmark {
            Landmark::Record(of, voter, _) => of == self.decision.partition && voter == node,
            _ => false,
        };
        self.landmarks.areas.iter().rfind(|(landmark, _)| is_own(*landmark)).map(|(_, area)| *area)
    }

    fn record(&self, node: NodeId, offset: Offset) -> Option<Rect> {
        let partition = self.decision.partition;
        let is_wanted = |cell: &&Cell| {
            Some(cell.replica.partition) == partition && cell.replica.broker == node && cell.offset == offset
        };
        let cell = self.landmarks.cells.iter().find(is_wanted).map(|cell| cell.area);
        cell.or_else(|| self.landmarks.area(Landmark::Record(partition, node, offset)))
    }

    fn record_before(&self, node: NodeId, end: Offset) -> Option<Rect> {
        self.record(node, Offset(end.0.checked_sub(1)?))
    }

    /// A triangle below the gap before an offset.
    fn position(&self, node: NodeId, offset: Offset) -> Option<Shape> {
        let gap = space::SNUG / 2.0;
        let at = match self.record(node, offset) {
            Some(next) => next.at(0.0, 1.0).by(-gap, stroke::THICK),
            None => self.record_before(node, offset)?.at(1.0, 1.0).by(gap, stroke::THICK),
        };
        Some(Shape::icon(icons::POSITION, at, POSITION_SCALE, self.tone).edged(Paint::Panel, 1.0))
    }

    fn frame(&self, area: Rect) -> Shape {
        Shape::rect(area.grow(1.0), radius::RECORD, Paint::None).edged(self.tone, stroke::THICK)
    }

    fn glow(&self, node: NodeId) -> Option<Shape> {
        let find = |place| self.landmarks.anchors.iter().find(|anchor| anchor.place == place);
        let replica = self.decision.partition.and_then(|partition| find(Place::replica(partition, node)));
        let anchor = replica.or_else(|| find(Place::Node(node)))?;
        let figure = self.landmarks.figures.iter().find(|figure| figure.place == anchor.place);
        Some(ground::aura(figure.map_or(anchor.area, |figure| figure.area), self.tone))
    }
}
