//! The stacks of cards around the lanes.

use super::control::{self, Control};
use super::density::Density;
use crate::canvas::{Canvas, Scene};
use crate::card::CardForm;
use crate::clients;
use crate::geometry::Rect;
use crate::layout::{Fonts, THREE_COLUMNS, USUAL_WIDTH, Viewport, space};
use crate::tracks::Gutter;
use kraftscope_core::view::{ConsumerView, PartitionView, ProducerView};
use kraftscope_tutorials::Sign;

/// The most lines of facts above the slot of a tall card.
const MAX_LINES: usize = 4;
/// The most lanes that a compact layout has between two stacks. More lanes have to be lower, and therefore wider.
const MAX_FLANKED_LANES: usize = 3;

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

    fn row_form(self, density: Density) -> CardForm {
        match self {
            Member::Control(Control::ZooKeeper | Control::Former(_), _) => CardForm::OneLine,
            Member::Control(Control::Active(_) | Control::Vacant(_), _) => density.controller,
            Member::Producer(_) => density.producer,
            Member::Consumer(_) => density.consumer,
        }
    }

    /// How many lines of facts a label should leave visible in its tall card.
    fn lines(self, scene: &Scene<'_, '_>) -> usize {
        match self {
            Member::Control(Control::Active(node), _) if scene.is_peer(node) => 1,
            Member::Producer(&ProducerView { id, .. }) | Member::Consumer(&ConsumerView { id, .. })
                if scene.is_peer(id) =>
            {
                0
            }
            Member::Control(Control::Vacant(_), _) if scene.belief.is_some() => 1,
            Member::Control(Control::ZooKeeper, _) => 2,
            Member::Control(Control::Former(_), _) => 1,
            Member::Control(..) if scene.view.ensemble.is_some() => MAX_LINES,
            Member::Control(..) => 3,
            Member::Producer(_) if scene.shows(Sign::Acks) => MAX_LINES,
            // A member of a group often starts late, and then has a line for what it skipped.
            Member::Consumer(consumer) if scene.stage.subject.partition().is_some() => {
                2 + usize::from(consumer.group.is_some())
            }
            Member::Producer(_) | Member::Consumer(_) => 1,
        }
    }
}

impl<'v> Stack<'v> {
    pub(super) fn writers(
        scene: &Scene<'_, 'v>,
        partition: Option<&'v PartitionView>,
        density: Density,
    ) -> Stack<'v> {
        let mut members = Vec::new();
        if let Some(row) = partition
            && scene.shows(Sign::Controller)
            && !scene.is_seen_by_client()
        {
            members.extend(control::all(scene).into_iter().map(|control| Member::Control(control, row)));
        }
        let count = capacity(scene).saturating_sub(members.len()).clamp(1, density.max_clients);
        let producers = scene.pick(scene.view.producers.iter(), |producer| producer.id, count);
        members.extend(producers.into_iter().map(Member::Producer));
        if has_one_stack(scene) && !omits_consumers(scene) {
            let count = capacity(scene).saturating_sub(members.len()).clamp(1, density.max_clients);
            let consumers = scene.pick(scene.consumers(), |consumer| consumer.id, count);
            members.extend(consumers.into_iter().map(Member::Consumer));
        }
        Stack::new(scene, &members, density)
    }

    pub(super) fn readers(scene: &Scene<'_, 'v>, density: Density) -> Stack<'v> {
        let count = if has_one_stack(scene) { 0 } else { capacity(scene).clamp(1, density.max_clients) };
        let consumers = scene.pick(scene.consumers(), |consumer| consumer.id, count);
        let members: Vec<Member<'v>> = consumers.into_iter().map(Member::Consumer).collect();
        Stack::new(scene, &members, density)
    }

    fn new(scene: &Scene<'_, 'v>, members: &[Member<'v>], density: Density) -> Stack<'v> {
        let viewport = Viewport::of(scene.stage);
        let fonts = viewport.fonts;
        if viewport.is_narrow {
            let shown = members.iter().filter(|member| !scene.is_bare() || member.is_essential(scene));
            let cards = shown.map(|&member| (member, member.row_form(density))).collect();
            return Stack { cards, fonts, gap: density.gap };
        }
        let with_lines = |max_lines: usize| {
            let cards =
                members.iter().map(|&member| (member, CardForm::Tall(member.lines(scene).min(max_lines))));
            Stack { cards: cards.collect(), fonts, gap: space::NORMAL }
        };
        let mut stacks = (1..=MAX_LINES).rev().map(with_lines);
        stacks.find(|stack| stack.height() <= viewport.content_height()).unwrap_or_else(|| with_lines(0))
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

    /// Draws it in the middle of `area`.
    pub(super) fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        gutter: &mut Gutter,
        area: Rect,
    ) {
        let mut remaining = Rect::around(area.middle(), area.w, self.height());
        for &(member, form) in &self.cards {
            let card = match member {
                Member::Control(control, row) => control.card(scene, canvas, row),
                Member::Producer(producer) => clients::producer(scene, canvas, producer),
                Member::Consumer(consumer) => {
                    clients::consumer(scene, canvas, consumer, scene.stage.subject.partition())
                }
            };
            let body = remaining.cut_top(form.height(self.fonts));
            remaining.cut_top(self.gap);
            gutter.connect(card.place, body);
            card.draw(scene, canvas, body, form);
        }
    }
}

/// Whether all cards are on one side, which leaves more width for the logs.
fn has_one_stack(scene: &Scene<'_, '_>) -> bool {
    let viewport = Viewport::of(scene.stage);
    let subject = scene.stage.subject;
    // A broker knows so little about its clients that their cards are short.
    let has_short_cards = scene.belief.is_some() && !scene.is_seen_by_client() && !viewport.is_narrow;
    let has_many_lanes = subject.partitions(scene.view).any(|row| row.copies.len() > MAX_FLANKED_LANES);
    let needs_width = subject.partition().is_some() && (viewport.width < THREE_COLUMNS || has_many_lanes);
    has_short_cards || (viewport.is_compact && needs_width) || omits_consumers(scene)
}

/// If a lesson shows neither the consumers' positions nor how far they may read, a stage that is short of width gives
/// their column to the logs.
fn omits_consumers(scene: &Scene<'_, '_>) -> bool {
    let is_about_reading = scene.shows(Sign::Readers)
        || scene.shows(Sign::HighWatermark)
        || scene.is_seen_by_client()
        || scene.view.object_store.is_some();
    !scene.is_narrow() && scene.stage.room.0 < USUAL_WIDTH && !is_about_reading
}

/// How many of the smallest cards fit the stage's height.
fn capacity(scene: &Scene<'_, '_>) -> usize {
    let viewport = Viewport::of(scene.stage);
    let form = if viewport.is_narrow { CardForm::OneLine } else { CardForm::Tall(0) };
    (viewport.content_height() / (form.height(viewport.fonts) + space::NORMAL)) as usize
}
