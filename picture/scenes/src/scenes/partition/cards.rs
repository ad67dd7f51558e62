//! The stacks of cards around the lanes.

use super::control::{self, Control};
use super::corners;
use super::density::Density;
use super::ports::Port;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{self, CardForm};
use crate::parts::clients;
use crate::picture::layout::{Fonts, Viewport, space};
use crate::picture::place::Place;
use crate::scenes::control::ControlPlane;
use kraftscope_core::view::{ConsumerView, PartitionView, ProducerView};
use kraftscope_words::Sign;

/// The size of a client in the Logs scene, which has little else.
const LONE_FIGURE: f64 = 64.0;

/// Whose card it is.
#[derive(Clone, Copy)]
enum Member<'v> {
    Control(Control, &'v PartitionView),
    Producer(&'v ProducerView),
    Consumer(&'v ConsumerView),
}

/// Cards, one below the other.
pub(super) struct Stack<'v> {
    cards: Vec<(Member<'v>, CardForm)>,
    fonts: Fonts,
    gap: f64,
    /// Whether the figures are on the right, where the wires of clients pass around the arcs between the lanes.
    is_mirrored: bool,
}

/// All cards of a scene.
pub(super) struct Cards<'v> {
    /// It takes the place of the cards of KRaft's controllers, or of ZooKeeper's.
    pub(super) ring: Option<ControlPlane>,
    /// Its height in a single column, with the gap below it.
    pub(super) block_height: f64,
    /// The active controller is the first in a single column, and the last in a corner, where it is nearest to the lanes.
    pub(super) control: Stack<'v>,
    /// What has the lower left corner: ZooKeeper, or else a former controller.
    pub(super) lower_control: Stack<'v>,
    pub(super) producers: Stack<'v>,
    /// Further producers take their corner if nobody's reading matters.
    pub(super) consumers: Stack<'v>,
}

impl<'v> Cards<'v> {
    pub(super) fn new(
        scene: &Scene<'_, 'v>,
        partition: Option<&'v PartitionView>,
        density: Density,
    ) -> Cards<'v> {
        let mut control = Vec::new();
        if let Some(row) = partition
            && scene.shows(Sign::Controller)
            && !scene.is_seen_by_client()
        {
            control.extend(control::all(scene).into_iter().map(|control| Member::Control(control, row)));
        }
        let ring = partition.and(density.ring).and(super::ring(scene));
        if let Some(ring) = ring {
            let is_in_ring = |member: &Member<'_>| matches!(member, Member::Control(Control::ZooKeeper, _));
            control.retain(|member| ring.place == Place::ZooKeeper && !is_in_ring(member));
        }
        let block_height =
            ring.zip(density.ring).map_or(0.0, |(ring, size)| ring.block_heights()[size] + density.gap);
        let mut lower = None;
        if ring.is_some() && !scene.is_narrow() {
            control.reverse();
        } else if !scene.is_narrow() && control.len() > 1 {
            lower = Some(control.remove(usize::from(scene.view.ensemble.is_none())));
            control.reverse();
        }
        let mut producers =
            scene.pick(scene.view.producers.iter(), |producer| producer.id, density.max_clients);
        let consumers = scene.pick(scene.consumers(), |consumer| consumer.id, density.max_clients);
        let mut consumers: Vec<Member<'v>> = consumers.into_iter().map(Member::Consumer).collect();
        if partition.is_some()
            && !scene.is_narrow()
            && producers.len() > 1
            && (consumers.is_empty() || !is_about_reading(scene))
        {
            consumers = producers.drain(producers.len().div_ceil(2)..).map(Member::Producer).collect();
        }
        Cards {
            ring,
            block_height,
            control: Stack::new(scene, control.into_iter(), density),
            lower_control: Stack::new(scene, lower.into_iter(), density),
            producers: Stack::new(scene, producers.into_iter().map(Member::Producer), density),
            consumers: Stack::new(scene, consumers.into_iter(), density),
        }
    }
}

impl Member<'_> {
    /// Whether it has a card even in a small pane, because some beats name it without giving it a label.
    fn is_essential(self, scene: &Scene<'_, '_>) -> bool {
        match self {
            Member::Control(..) => false,
            Member::Producer(_) => true,
            Member::Consumer(_) => scene.view.object_store.is_some(),
        }
    }

    fn form(self, density: Density, is_narrow: bool) -> CardForm {
        match self {
            Member::Control(Control::ZooKeeper | Control::Former(_), _) if is_narrow => CardForm::OneLine,
            Member::Control(Control::Former(_), _) => CardForm::Low(1),
            Member::Control(Control::ZooKeeper, _) => density.consumer,
            Member::Control(Control::Active(_) | Control::Vacant(_), _) => density.controller,
            Member::Producer(_) => density.producer,
            Member::Consumer(_) => density.consumer,
        }
    }
}

impl<'v> Stack<'v> {
    fn new(scene: &Scene<'_, 'v>, members: impl Iterator<Item = Member<'v>>, density: Density) -> Stack<'v> {
        let shown = members.filter(|member| !scene.stage.is_bare() || member.is_essential(scene));
        let cards: Vec<_> = shown.map(|member| (member, member.form(density, scene.is_narrow()))).collect();
        let has_clients = cards.iter().all(|(member, _)| !matches!(member, Member::Control(..)));
        let is_mirrored = has_clients && !scene.is_narrow() && scene.partition.is_some();
        Stack {
            cards,
            is_mirrored,
            fonts: Viewport::of(scene.stage).fonts,
            gap: density.gap.min(space::NORMAL),
        }
    }

    /// The wires of several cards must pass each other's figures.
    fn figure_size(&self, scene: &Scene<'_, '_>) -> f64 {
        if scene.partition.is_none() {
            LONE_FIGURE
        } else if self.len() > 1 || corners::is_slim(scene) {
            card::SMALL_FIGURE
        } else {
            card::FIGURE
        }
    }

    pub(super) const fn len(&self) -> usize {
        self.cards.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.cards.is_empty()
    }

    /// Its height with the gap between it and the lanes.
    pub(super) fn outer_height(&self) -> f64 {
        self.cards.iter().map(|(_, form)| form.height(self.fonts) + self.gap).sum()
    }

    pub(super) fn height(&self) -> f64 {
        (self.outer_height() - self.gap).max(0.0)
    }

    /// The areas of its cards, which it cuts from the top of `area` with their gaps.
    pub(super) fn cut_from(&self, area: &mut Rect) -> Vec<Rect> {
        let heights = self.cards.iter().map(|(_, form)| form.height(self.fonts));
        heights.map(|height| area.cut_top(height + self.gap).cut_top(height)).collect()
    }

    /// Draws its cards in these areas, and returns their ports.
    pub(super) fn draw(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, areas: &[Rect]) -> Vec<Port> {
        let mut ports = Vec::new();
        for (&(member, form), &body) in self.cards.iter().zip(areas) {
            let mut card = match member {
                Member::Control(control, row) => control.card(scene, canvas, row),
                Member::Producer(producer) => clients::producer(scene, canvas, producer),
                Member::Consumer(consumer) => clients::consumer(scene, canvas, consumer, scene.partition),
            };
            card.is_mirrored = self.is_mirrored;
            card.figure_size = self.figure_size(scene);
            ports.push(Port::of_card(card.place, body));
            card.draw(scene, canvas, body, form);
        }
        ports
    }
}

/// Whether the scene shows the consumers' positions, or how far they may read.
fn is_about_reading(scene: &Scene<'_, '_>) -> bool {
    scene.shows(Sign::Readers)
        || scene.shows(Sign::HighWatermark)
        || scene.is_seen_by_client()
        || scene.view.object_store.is_some()
}
