//! Where messages and timers can be clicked.

use crate::Stage;
use crate::arrow::{Arrow, ArrowId};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::picture::{Hit, Picture, Target};
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::node::Timer;
use kraftscope_words::message;

/// The width of a line's target and of a sign's. They lie above other targets.
const LINE_WIDTH: f64 = 14.0;
const SIGN_WIDTH: f64 = 26.0;
/// The width that a finger needs. It applies wherever there is no other target.
const FINGER_WIDTH: f64 = 44.0;

/// The targets of the messages in one frame.
#[derive(Debug, Default)]
pub(crate) struct Handles {
    lines: Vec<Target>,
    spots: Vec<Target>,
}

impl Handles {
    /// Covers a line with rectangles.
    pub(crate) fn line(&mut self, id: ArrowId, path: Curve) {
        for (from, to) in path.legs() {
            let slant = (from.x - to.x).abs().min((from.y - to.y).abs());
            let pieces = (2.0 * slant / LINE_WIDTH).ceil().max(1.0);
            let point = |piece: u32| from.towards(to, f64::from(piece) / pieces);
            self.lines.extend((0..pieces as u32).map(|piece| {
                let span = Rect::spanning(point(piece), point(piece + 1));
                Target { hit: id.hit(), area: span.at_least(LINE_WIDTH), label: String::new() }
            }));
        }
    }

    pub(crate) fn sign(&mut self, id: ArrowId, at: Point) {
        self.area(id, Rect::around(at, SIGN_WIDTH, SIGN_WIDTH));
    }

    pub(crate) fn area(&mut self, id: ArrowId, area: Rect) {
        self.spots.push(Target { hit: id.hit(), area, label: String::new() });
    }

    /// Makes the latest sign or area of a message its button for the keyboard and for screen readers.
    pub(crate) fn name(&mut self, id: ArrowId, name: &str) {
        if let Some(spot) = self.spots.iter_mut().rfind(|spot| spot.hit == id.hit()) {
            name.clone_into(&mut spot.label);
        }
    }

    pub(crate) fn add_to(mut self, picture: &mut Picture) {
        for button in self.spots.iter_mut().filter(|spot| !spot.label.is_empty()) {
            button.area = picture.touchable(button.area);
        }
        let margins = self.lines.iter().chain(&self.spots).map(|target| Target {
            hit: target.hit,
            area: target.area.at_least(FINGER_WIDTH),
            label: String::new(),
        });
        picture.targets.splice(0..0, margins);
        picture.targets.extend(self.lines.into_iter().chain(self.spots));
    }
}

/// What a screen reader calls an arrow.
pub(crate) fn name(stage: &Stage<'_>, arrow: &Arrow) -> String {
    let words = &stage.words;
    let end = |node: Option<NodeId>| match (node, words.mode.metadata()) {
        (Some(node), _) => stage.viewer.rename(words, &words.node(node)),
        (None, _)
            if let Some(partition) = arrow.partition
                && arrow.to.is_some_and(NodeId::is_client) =>
        {
            words.partition(partition)
        }
        (None, MetadataPlane::ZooKeeper) => "ZooKeeper".to_owned(),
        (None, MetadataPlane::KRaft) => stage.text("controllers"),
    };
    let title = message::title(words, arrow.api, arrow.is_request);
    stage.fill("cluster.message", &[("name", title), ("a", end(arrow.from)), ("b", end(arrow.to))])
}

/// Makes the rings targets. The keyboard reaches a session or a timer through the menu of its process.
pub(crate) fn rings(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
    for &(node, centre, radius) in &canvas.rings {
        let timer = match (node.kind(), canvas.stage.words.mode.metadata()) {
            (NodeKind::Broker, _) if scene.is_raft_group() => Timer::Rafts,
            (NodeKind::Broker, MetadataPlane::KRaft) => Timer::FenceStaleBrokers,
            (NodeKind::Broker, MetadataPlane::ZooKeeper) => Timer::ZooKeeperTick,
            _ => Timer::GroupCoordinator,
        };
        let area = Rect::around(centre, 2.0 * radius, 2.0 * radius).at_least(SIGN_WIDTH);
        canvas.picture.targets.push(Target { hit: Hit::Timer(node, timer), area, label: String::new() });
    }
    // A timer's button on the rim of a dial lies above the wires that end there.
    let is_on_rim = |it: &mut Target| matches!(it.hit, Hit::Timer(..)) && !it.label.is_empty();
    let buttons = Vec::from_iter(canvas.picture.targets.extract_if(.., is_on_rim));
    canvas.picture.targets.extend(buttons);
}

/// The target of a countdown: the process that it tracks, and the timer that enforces it, which may run elsewhere.
pub fn countdown_hit(countdown: Countdown) -> Option<Hit> {
    let timer = match countdown.timeout {
        Timeout::QuorumFetch => Timer::QuorumFetch,
        Timeout::Election => Timer::Election,
        Timeout::CheckQuorum => Timer::CheckQuorum,
        Timeout::RaftElection => Timer::Rafts,
        Timeout::BrokerSession => Timer::FenceStaleBrokers,
        Timeout::ZooKeeperSession => Timer::ZooKeeperTick,
        Timeout::ReplicaLag => Timer::IsrCheck,
        Timeout::MemberSession | Timeout::ConsumerSession | Timeout::InitialRebalance => {
            Timer::GroupCoordinator
        }
        Timeout::Poll => Timer::ConsumerPoll,
        // A countdown does not say which broker has the request.
        Timeout::Request => Timer::ClientRequest(countdown.node),
        Timeout::Delivery | Timeout::QueuedBatch => Timer::ProducerDelivery,
        Timeout::Transaction => Timer::TransactionCoordinator,
        Timeout::Retention => Timer::LogRetention,
        Timeout::Cleaner => Timer::LogCleaner,
    };
    Some(Hit::Timer(countdown.node, timer))
}
