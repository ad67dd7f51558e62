//! The stacks of cards around the lanes.

use super::control::{self, Control};
use super::corners;
use super::density::Density;
use super::ports::Port;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{self, Card, CardForm};
use crate::parts::clients;
use crate::picture::layout::{Stack, Viewport, space};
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

/// One card of a stack.
#[derive(Clone, Copy)]
pub(super) struct Entry<'v> {
    member: Member<'v>,
    form: CardForm,
    /// Whether its figure is on the right, where the wires of clients pass around the arcs between the lanes.
    is_mirrored: bool,
    figure_size: f64,
}

/// All cards of a scene.
pub(super) struct Cards<'v> {
    /// It takes the place of the cards of the control plane.
    pub(super) ring: Option<ControlPlane>,
    /// Its height in a single column, with the gap below it.
    pub(super) block_height: f64,
    /// The active controller is the first in a single column, and the last in a corner, where it is nearest to the lanes.
    pub(super) control: Stack<Entry<'v>>,
    /// What has the lower left corner: ZooKeeper, or else a former controller.
    pub(super) lower_control: Stack<Entry<'v>>,
    pub(super) producers: Stack<Entry<'v>>,
    /// Further producers take their corner if nobody's reading matters.
    pub(super) consumers: Stack<Entry<'v>>,
}

impl<'v> Cards<'v> {
    pub(super) fn new(
        scene: &Scene<'_, 'v>,
        partition: Option<&'v PartitionView>,
        density: Density,
    ) -> Cards<'v> {
        let ring = partition.and(density.ring).and(super::ring(scene));
        let mut control = Vec::new();
        if let Some(row) = partition
            && ring.is_none()
            && scene.shows(Sign::Controller)
            && !scene.is_seen_by_client()
        {
            control.extend(control::all(scene).into_iter().map(|control| Member::Control(control, row)));
        }
        let block_height =
            ring.zip(density.ring).map_or(0.0, |(ring, size)| ring.block_heights()[size] + density.gap);
        let mut lower = None;
        if !scene.is_narrow() && control.len() > 1 {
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
            control: stack(scene, control, density),
            lower_control: stack(scene, Vec::from_iter(lower), density),
            producers: stack(scene, producers.into_iter().map(Member::Producer).collect(), density),
            consumers: stack(scene, consumers, density),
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

fn stack<'v>(scene: &Scene<'_, 'v>, mut members: Vec<Member<'v>>, density: Density) -> Stack<Entry<'v>> {
    members.retain(|member| !scene.stage.is_bare() || member.is_essential(scene));
    // The wires of several cards must pass each other's figures.
    let figure_size = match scene.partition {
        None => LONE_FIGURE,
        Some(_) if members.len() > 1 || corners::is_slim(scene) => card::SMALL_FIGURE,
        Some(_) => card::FIGURE,
    };
    let entries = members.into_iter().map(|member| {
        let form = member.form(density, scene.is_narrow());
        let is_mirrored =
            !matches!(member, Member::Control(..)) && !scene.is_narrow() && scene.partition.is_some();
        (Entry { member, form, is_mirrored, figure_size }, form.height(Viewport::of(scene.stage).fonts))
    });
    Stack::new(entries, density.gap.min(space::NORMAL))
}

/// Draws cards in their areas, and returns their ports.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    cards: Vec<(Entry<'_>, Rect)>,
) -> Vec<Port> {
    let mut ports = Vec::new();
    for (Entry { member, form, is_mirrored, figure_size }, body) in cards {
        let card = match member {
            Member::Control(control, row) => control.card(scene, canvas, row),
            Member::Producer(producer) => clients::producer(scene, canvas, producer),
            Member::Consumer(consumer) => clients::consumer(scene, canvas, consumer, scene.partition),
        };
        ports.push(Port::of_card(card.place, body));
        Card { is_mirrored, figure_size, ..card }.draw(scene, canvas, body, form);
    }
    ports
}

/// Whether the scene shows the consumers' positions, or how far they may read.
fn is_about_reading(scene: &Scene<'_, '_>) -> bool {
    scene.shows(Sign::Readers)
        || scene.shows(Sign::HighWatermark)
        || scene.is_seen_by_client()
        || scene.view.object_store.is_some()
}
