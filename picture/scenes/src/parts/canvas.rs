//! A picture under construction, with the places that messages travel between.

use crate::belief::Belief;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::conventions::Conventions;
use crate::parts::landmarks::Landmark;
use crate::parts::meaning::Meanings;
use crate::parts::slots::{Align, Slot};
use crate::parts::tier::SegmentBox;
use crate::parts::tracks::{Gutter, Route, Tracks};
use crate::picture::layout::{Fonts, Viewport, space};
use crate::picture::place::{Place, Replica};
use crate::picture::{Hit, Item, Layer, Paint, Picture, Shape, Target, idle_key};
use crate::script::{self, Answer, Script, Trip};
use crate::state::insight::Insight;
use crate::state::machine::Machine;
use crate::{Palette, Stage};
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::time::Time;
use kraftscope_core::view::{CellView, ClusterView, ConsumerView, Health, ReplicaView};
use kraftscope_core::world::limits::Limit;
use kraftscope_words::caption::Sides;
use kraftscope_words::{Sign, capital};
use std::rc::Rc;
use std::sync::Arc;

/// Below this width in CSS pixels a scene is laid out for a phone.
pub const NARROW_BELOW: f64 = 640.0;
/// The width in CSS pixels from which a close-up has room for everything side by side.
pub const WIDE: f64 = 1020.0;

/// What a scene draws.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scene<'a, 'v> {
    pub(crate) stage: &'a Stage<'a>,
    pub(crate) conventions: Conventions,
    pub(crate) view: &'v ClusterView,
    /// The partition that it is about. The Cluster scene has one if it draws its only partition as a close-up.
    pub(crate) partition: Option<TopicPartition>,
    pub(crate) machines: &'v [Machine],
    /// What the Metadata scene shows.
    pub(crate) metadata: Option<&'v std::sync::Arc<crate::state::metadata::Metadata>>,
    /// Whether the run starts from a drawing. Records then show their epochs, and get narrower so that whole logs fit.
    pub(crate) is_drawn: bool,
    /// The point of view, unless the scene shows everything.
    pub(crate) belief: Option<&'v Arc<Belief>>,
    /// The cluster for which logs are scrolled.
    pub(crate) framing: &'v ClusterView,
    pub(crate) time: Time,
    /// The beat that is being drawn, if any, and what it shows.
    pub(crate) beat: Option<&'v Beat>,
    pub(crate) script: &'v Script,
    /// The ballots that a tally counts although the cluster does not yet.
    pub(crate) answers: &'v [Answer],
    /// Whether `view` is the cluster after the beat.
    pub(crate) is_after: bool,
    /// Whether the layout is for a description.
    pub(crate) is_described: bool,
}

impl<'v> Scene<'_, 'v> {
    pub(crate) fn is_narrow(&self) -> bool {
        Viewport::of(self.stage).is_narrow
    }

    pub(crate) fn shows(&self, sign: Sign) -> bool {
        let is_absent = matches!(sign, Sign::Sessions | Sign::Controller) && self.is_raft_group();
        !is_absent && !self.stage.hidden.contains(&sign)
    }

    /// Whether it has election timers instead of a controller and sessions. A controller's point of view has only those.
    pub(crate) fn is_raft_group(&self) -> bool {
        is_raft_group(self.stage, self.partition)
            && self.belief.is_none_or(|belief| belief.node.kind() != NodeKind::Controller)
    }

    pub(crate) fn machine(&self, node: NodeId) -> Option<&Machine> {
        self.machines.iter().find(|machine| machine.node == node && machine.is_limited)
    }

    /// In a run from a drawing, the epochs of all records get different colours, as on the whiteboard.
    fn palette(&self) -> Palette {
        if !self.is_drawn {
            return Palette::default();
        }
        let copies = self.view.partitions.iter().flat_map(|partition| &partition.copies);
        let epochs = copies.flat_map(|copy| copy.log.cells.iter()).map(|cell| cell.epoch.0);
        let next = |&previous: &u32| epochs.clone().filter(|&epoch| epoch > previous).min();
        Palette::default().with(std::iter::successors(epochs.clone().min(), next))
    }

    pub(crate) fn insight(&self, node: NodeId) -> Insight {
        self.machines
            .iter()
            .find(|machine| machine.node == node)
            .map(|machine| machine.insight.clone())
            .unwrap_or_default()
    }

    pub(crate) fn has_gauges(&self, broker: NodeId) -> bool {
        self.machine(broker).is_some_and(Machine::has_gauges)
    }

    /// The health of a replica, which is down if its log directory is offline, even though its broker runs.
    pub(crate) fn health(&self, partition: TopicPartition, copy: &ReplicaView) -> Health {
        if self.machine(copy.broker).is_some_and(|machine| machine.is_offline(partition)) {
            Health::Down
        } else {
            copy.health
        }
    }

    /// The consumers that get a card. A lesson that hides readers has no use for one that is switched off.
    pub(crate) fn consumers(&self) -> impl Iterator<Item = &'v ConsumerView> {
        let is_idle = |consumer: &ConsumerView| {
            consumer.health == Health::Down && !self.script.cast.contains(&consumer.id)
        };
        self.view.consumers.iter().filter(move |consumer| self.shows(Sign::Readers) || !is_idle(consumer))
    }

    /// At most `limit` of these, in their order. Those in the cast are kept first, and then the selected one.
    pub(crate) fn pick<T>(
        &self,
        all: impl Iterator<Item = T>,
        id: impl Fn(&T) -> NodeId,
        limit: usize,
    ) -> Vec<T> {
        let mut all: Vec<T> = all.collect();
        let is_in_cast = |item: &T| self.script.cast.contains(&id(item));
        let is_selected = |item: &T| self.stage.viewer.selected == Some(Hit::Node(id(item)));
        while all.len() > limit {
            let spare = all
                .iter()
                .rposition(|item| !is_in_cast(item) && !is_selected(item))
                .or_else(|| all.iter().rposition(|item| !is_in_cast(item)));
            all.remove(spare.unwrap_or(all.len() - 1));
        }
        all
    }
}

/// Whether a scene that is about this partition shows its Raft group.
fn is_raft_group(stage: &Stage<'_>, partition: Option<TopicPartition>) -> bool {
    let is_close_up = stage.subject == Subject::Cluster && partition.is_some();
    stage.is_raft_group() || (is_close_up && stage.words.mode.replication() == ReplicationPlane::Raft)
}

/// Where something is drawn. A place can have several anchors, and a highlight lights them all.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Anchor {
    pub(crate) place: Place,
    pub(crate) area: Rect,
}

/// The area of one offset in one log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Cell {
    pub(crate) replica: Replica,
    pub(crate) offset: Offset,
    pub(crate) area: Rect,
}

/// A picture and its geography, on the stage that it is drawn for.
pub(crate) type Canvas<'a> = CanvasOf<&'a Stage<'a>>;

/// A picture and its geography. Without a stage, it can be kept between frames.
#[derive(Clone, Debug)]
pub(crate) struct CanvasOf<S> {
    pub(crate) stage: S,
    pub(crate) conventions: Conventions,
    /// The point of view, unless the scene shows everything.
    pub(crate) belief: Option<Arc<Belief>>,
    /// The partition that the scene is about.
    pub(crate) partition: Option<TopicPartition>,
    pub(crate) picture: Picture,
    /// The part that the scene fills.
    pub(crate) area: Rect,
    pub(crate) narrow: bool,
    pub(crate) anchors: Vec<Anchor>,
    /// The squares of the figures.
    pub(crate) figures: Vec<Anchor>,
    /// The areas of the [bands](crate::parts::ground::band).
    pub(crate) bands: Vec<Anchor>,
    pub(crate) fonts: Fonts,
    /// The slot of the whole scene, which also has the countdown.
    pub(crate) footer: Rect,
    pub(crate) slots: Vec<Slot>,
    pub(crate) tracks: Rc<dyn Tracks>,
    /// The wires that are drawn whether or not a message uses them. No label covers one.
    pub(crate) wires: Vec<Curve>,
    /// The links that are drawn as cut, each with the position of its cross.
    pub(crate) cuts: Vec<([NodeId; 2], Point)>,
    /// Places that are not drawn themselves, each with the place that represents it.
    aliases: Vec<(Place, Place)>,
    /// The records that the beat has removed. Their highlights take their cells.
    pub(crate) removed: Vec<(Replica, Offset)>,
    /// The processes that are drawn as cut off from all others.
    pub(crate) isolated: Vec<NodeId>,
    /// The brokers that are in a controlled shutdown.
    pub(crate) stopping: Vec<NodeId>,
    /// The processes that are drawn with a tear between them.
    pub(crate) sides: Option<Sides>,
    /// The brokers whose bandwidth is limited.
    pub(crate) bottlenecks: Vec<NodeId>,
    pub(crate) cells: Vec<Cell>,
    pub(crate) landmarks: Vec<(Landmark, Rect)>,
    /// Whether records are coloured by key and not by epoch.
    pub(crate) by_key: bool,
    /// The records that have been put into words, each with whether it is committed.
    pub(crate) record_labels: Vec<(CellView, bool, String)>,
    /// Whether records have room only for their offsets.
    pub(crate) has_small_records: bool,
    /// Whether a workload writes records, among which a typed one must stand out.
    pub(crate) has_workload: bool,
    /// Whether the run starts from a drawing.
    pub(crate) is_drawn: bool,
    /// The colours of epochs.
    pub(crate) palette: Palette,
    /// The centre and radius of each ring that shows a session or an election timer.
    pub(crate) rings: Vec<(NodeId, Point, f64)>,
    /// The segments in the remote tier.
    pub(crate) remote: Vec<SegmentBox>,
    /// What the marks mean, if the layout is for a description.
    pub(crate) meanings: Option<Meanings>,
}

impl<S> CanvasOf<S> {
    pub(crate) fn with_stage<T>(self, stage: T) -> CanvasOf<T> {
        CanvasOf {
            stage,
            conventions: self.conventions,
            belief: self.belief,
            partition: self.partition,
            picture: self.picture,
            area: self.area,
            narrow: self.narrow,
            anchors: self.anchors,
            figures: self.figures,
            bands: self.bands,
            fonts: self.fonts,
            footer: self.footer,
            slots: self.slots,
            tracks: self.tracks,
            wires: self.wires,
            cuts: self.cuts,
            aliases: self.aliases,
            removed: self.removed,
            isolated: self.isolated,
            stopping: self.stopping,
            sides: self.sides,
            bottlenecks: self.bottlenecks,
            cells: self.cells,
            landmarks: self.landmarks,
            by_key: self.by_key,
            record_labels: Vec::new(),
            has_small_records: self.has_small_records,
            has_workload: self.has_workload,
            is_drawn: self.is_drawn,
            palette: self.palette,
            rings: self.rings,
            remote: self.remote,
            meanings: self.meanings,
        }
    }
}

impl<'a> Canvas<'a> {
    /// A canvas for a close-up of this height, centred on the stage and with the footer below it.
    pub(crate) fn new(scene: &Scene<'a, '_>, height: f64) -> Canvas<'a> {
        let viewport = Viewport::of(scene.stage);
        let overflow = (height - viewport.content_height()).max(0.0);
        let whole = Rect::new(0.0, 0.0, viewport.width, viewport.height + overflow);
        let picture =
            Picture { width: whole.w, height: whole.h, scale: viewport.scale, ..Picture::default() };
        let gap = (viewport.content_height() - height).clamp(0.0, space::NORMAL) + space::HAIR;
        let mut used =
            Rect::around(whole.middle(), viewport.content_width(), height + gap + viewport.footer_height());
        let area = used.cut_top(height);
        Canvas::blank(scene, picture, area, used.cut_bottom(viewport.footer_height()))
    }

    /// A canvas for this empty picture, of which the scene fills `area`.
    pub(crate) fn blank(scene: &Scene<'a, '_>, picture: Picture, area: Rect, footer: Rect) -> Canvas<'a> {
        let viewport = Viewport::of(scene.stage);
        let limited = scene.machines.iter().filter(|machine| machine.limit(Limit::Bandwidth).is_some());
        let removed = scene.script.highlights.iter().filter_map(|highlight| match &highlight.target {
            script::Target::Removed(replica, cell) if scene.is_after => Some((*replica, cell.offset)),
            _ => None,
        });
        Canvas {
            stage: scene.stage,
            conventions: scene.conventions,
            belief: scene.belief.cloned(),
            partition: scene.partition,
            picture,
            area,
            narrow: viewport.is_narrow,
            fonts: viewport.fonts,
            footer,
            anchors: Vec::new(),
            figures: Vec::new(),
            bands: Vec::new(),
            slots: Vec::new(),
            tracks: Rc::new(Gutter::new(Rect::default())),
            wires: Vec::new(),
            cuts: Vec::new(),
            aliases: Vec::new(),
            removed: removed.collect(),
            isolated: Vec::new(),
            stopping: scene
                .view
                .brokers
                .iter()
                .filter(|it| crate::is_shutting_down(it))
                .map(|it| it.id)
                .collect(),
            sides: None,
            bottlenecks: limited.map(|machine| machine.node).collect(),
            cells: Vec::new(),
            landmarks: Vec::new(),
            by_key: false,
            record_labels: Vec::new(),
            has_small_records: false,
            has_workload: scene.view.producers.iter().any(|it| it.interval.0 > 0)
                && scene.stage.viewer.replies.is_empty(),
            is_drawn: scene.is_drawn,
            palette: scene.palette(),
            rings: Vec::new(),
            remote: Vec::new(),
            meanings: scene.is_described.then(Meanings::default),
        }
    }

    /// Whether it shows one partition's Raft group.
    pub(crate) fn is_raft_group(&self) -> bool {
        is_raft_group(self.stage, self.partition)
    }

    /// Reserves an area for the labels of a place. It is a part of the picture, but invisible.
    pub(crate) fn reserve_slot(&mut self, place: impl Into<Place>, area: Rect, align: Align) {
        let place = place.into();
        self.slots.push(Slot { place, area, align });
        let shapes = vec![Shape::rect(area, 0.0, Paint::None)];
        self.picture
            .items
            .push(Item::new(format!("{place} slot"), Layer::Ground, place.node(), shapes).faded(0.0));
    }

    /// Adds what a slot shows while it has no label. It must be something that no beat of that place depends on.
    pub(crate) fn add_idle(&mut self, place: impl Into<Place>, shapes: Vec<Shape>) {
        let place = place.into();
        self.add(idle_key(place), Layer::Front, place.node(), shapes);
        self.attribute(place);
    }

    /// Adds a clock to the footer, in place of what that shows while it is empty.
    pub(crate) fn add_to_footer(&mut self, key: &str, shapes: Vec<Shape>) {
        let idle = idle_key(Place::Scene);
        self.picture.items.retain(|item| item.key != idle);
        self.add(key, Layer::Marker, None, shapes);
    }

    /// Lets `host` represent a place. A label of another process than the host starts with that process's name.
    pub(crate) fn alias(&mut self, place: impl Into<Place>, host: impl Into<Place>) {
        self.aliases.push((place.into(), host.into()));
    }

    /// What `lookup` finds for a place, or else for the nearest place that represents it.
    pub(crate) fn resolve<T>(&self, place: Place, lookup: impl Fn(Place) -> Option<T>) -> Option<T> {
        let mut ancestors = std::iter::successors(Some(place), |place| place.parent());
        let host = |place| self.aliases.iter().find(|alias| alias.0 == place).map(|alias| alias.1);
        ancestors.find_map(|place| lookup(place).or_else(|| lookup(host(place)?)))
    }

    pub(crate) fn slot(&self, place: Place) -> Option<&Slot> {
        self.resolve(place, |place| self.slots.iter().find(|slot| slot.place == place))
    }

    pub(crate) fn route(&self, trip: Trip) -> Option<Route> {
        self.tracks.route(self, trip)
    }

    pub(crate) fn add(
        &mut self,
        key: impl Into<String>,
        layer: Layer,
        owner: Option<NodeId>,
        shapes: Vec<Shape>,
    ) {
        self.picture.items.push(Item::new(key, layer, owner, shapes));
    }

    pub(crate) fn target(&mut self, hit: Hit, mut area: Rect, label: String) {
        if !label.is_empty() && matches!(hit, Hit::Link(..) | Hit::Flight(_) | Hit::Timer(..) | Hit::Group(_))
        {
            area = self.picture.touchable(area);
        }
        self.picture.targets.push(Target { hit, area, label });
    }

    /// Lets a click in this area ask why.
    pub(crate) fn landmark(&mut self, landmark: Landmark, area: Rect) {
        self.landmarks.push((landmark, area));
    }

    /// Makes a process reachable for messages and for the user. `facts` describe it to a screen reader.
    pub(crate) fn anchor(&mut self, node: NodeId, area: Rect, facts: &[&str]) {
        self.anchors.push(Anchor { place: node.into(), area });
        let facts = facts.iter().map(|fact| (*fact).to_owned());
        let label = self.stage.listed(std::iter::once(self.name(node)).chain(facts));
        self.target(Hit::Node(node), area, label);
    }

    /// `Broker 1`, or the name of a client's application.
    pub(crate) fn name(&self, node: NodeId) -> String {
        if self.stage.is_plain() && node.is_client() {
            let key = if node.kind() == NodeKind::Producer { "welcome.producer" } else { "welcome.consumer" };
            return self.stage.words.tell(key, &[]);
        }
        let application = self.stage.viewer.applications.iter().find(|(client, _)| *client == node);
        application.map_or_else(|| capital(&self.stage.words.node(node)), |(_, name)| name.clone())
    }

    /// The anchor of this very process.
    pub(crate) fn own(&self, node: NodeId) -> Option<Anchor> {
        self.anchors.iter().copied().find(|anchor| anchor.place == Place::Node(node))
    }

    /// The anchor of a place, or of the place that represents it.
    pub(crate) fn find(&self, place: Place) -> Option<Anchor> {
        self.resolve(place, |place| self.anchors.iter().copied().find(|anchor| anchor.place == place))
    }

    /// The square of the figure of a place, or of the place that represents it.
    pub(crate) fn figure(&self, place: Place) -> Option<Rect> {
        let own = self.find(place)?.place;
        self.figures.iter().find(|figure| figure.place == own).map(|figure| figure.area)
    }

    /// The area of an offset in a replica's log, if it is shown.
    pub(crate) fn cell(&self, replica: Replica, offset: Offset) -> Option<Rect> {
        self.cells.iter().find(|cell| cell.replica == replica && cell.offset == offset).map(|cell| cell.area)
    }
}

/// What a beat asks of the layout.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cues<'c> {
    pub(crate) beat: Option<&'c Beat>,
    pub(crate) script: &'c Script,
    /// The ballots that tallies count although the cluster does not yet.
    pub(crate) answers: &'c [Answer],
    /// Whether the picture is the one after the beat's change.
    pub(crate) is_after: bool,
    /// Whether the layout is for a description.
    pub(crate) is_described: bool,
}
