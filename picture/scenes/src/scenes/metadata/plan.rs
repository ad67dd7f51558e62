//! Divides the stage. The result depends on its size and the number of brokers, so only a crash on a phone moves a
//! broker. A *card* is the area of one broker: its figure, its name and its values. It has no frame.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::Gutter;
use crate::picture::layout::{USUAL_WIDTH, Viewport, extent, line_height, space};
use kraftscope_core::view::Health;

/// So many brokers are drawn even if the stage has to scroll.
const MIN_CARDS: usize = 3;
const MAX_HEIGHT: f64 = 660.0;
/// From this height, the steps have their own line. Below it, they use the footer.
const STEPS_FROM: f64 = 460.0;
/// The least height of a card that has a request and a response beside it, and the greatest of any card.
const MIN_CARD: f64 = 106.0;
const MAX_CARD: f64 = 186.0;
/// The height of a card with one value on a phone, and the least and usual heights of the store there.
const NARROW_CARD: f64 = 58.0;
const MIN_NARROW_STORE: f64 = 150.0;
const NARROW_STORE: f64 = 200.0;
/// The height of a card without values on a phone.
const EMPTY_CARD: f64 = 42.0;
/// The parts of a wide stage that the cards and the gutter take, with their least widths.
const CARD_SHARE: (f64, f64) = (0.27, 312.0);
const GUTTER_SHARE: (f64, f64) = (0.19, 160.0);
/// What the log and the tree do not need of this width also goes to the gutter, where it flattens the wires.
const AMPLE_LOG: f64 = 630.0;
const AMPLE_TREE: f64 = 740.0;
const MAX_GUTTER: f64 = 360.0;

#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) steps: Option<Rect>,
    pub(super) store_title: Rect,
    pub(super) store: Rect,
    pub(super) gutter: Rect,
    pub(super) cards_title: Rect,
    pub(super) cards: Vec<Rect>,
    /// The line that counts the brokers without a card.
    pub(super) remainder: Rect,
}

/// The least height of one value in a card.
pub(super) const fn value_height(is_narrow: bool) -> f64 {
    if is_narrow { 18.0 } else { 23.0 }
}

impl Plan {
    pub(super) fn new<'a>(scene: &Scene<'a, '_>) -> (Canvas<'a>, Plan) {
        let viewport = Viewport::of(scene.stage);
        let brokers = scene.view.brokers.len();
        let title =
            line_height(viewport.fonts.name) + if viewport.is_narrow { space::TIGHT } else { space::NORMAL };
        let remainder =
            if brokers > MIN_CARDS { line_height(viewport.fonts.small) + space::HAIR } else { 0.0 };
        let least = if viewport.is_narrow {
            2.0 * title
                + space::TIGHT
                + MIN_NARROW_STORE
                + extent(brokers.min(MIN_CARDS), NARROW_CARD, space::TIGHT)
        } else {
            title + extent(MIN_CARDS, MIN_CARD, space::NORMAL)
        };
        let canvas = Canvas::new(scene, viewport.content_height().clamp(least + remainder, MAX_HEIGHT));
        let mut area = canvas.area;
        let mut plan = Plan::default();
        if area.h >= STEPS_FROM {
            plan.steps = Some(area.cut_top(viewport.fonts.label_height(1) + space::HAIR));
            area.cut_top(space::NORMAL);
        }
        if viewport.is_narrow {
            plan.stack(area, brokers, title, remainder);
            plan.collapse_stopped(scene);
        } else {
            let store = if scene.view.zookeepers.is_empty() { AMPLE_LOG } else { AMPLE_TREE };
            plan.spread(area, store, brokers, title, remainder);
        }
        // The rest of a title's height keeps it clear of its box.
        plan.store_title.h = line_height(viewport.fonts.name);
        plan.cards_title.h = plan.store_title.h;
        (canvas, plan)
    }

    fn spread(&mut self, mut area: Rect, store: f64, brokers: usize, title: f64, remainder: f64) {
        let width = area.w;
        let mut column = area.cut_right((width * CARD_SHARE.0).max(CARD_SHARE.1).round());
        let least = (width.min(USUAL_WIDTH) * GUTTER_SHARE.0).max(GUTTER_SHARE.1);
        self.gutter = area.cut_right((area.w - store).clamp(least, MAX_GUTTER).round());
        self.store_title = area.cut_top(title);
        self.store = area;
        self.cards_title = column.cut_top(title);
        let capacity =
            |height: f64| (((height + space::NORMAL) / (MIN_CARD + space::NORMAL)) as usize).max(MIN_CARDS);
        if brokers > capacity(column.h) {
            self.remainder = column.cut_bottom(remainder);
        }
        let count = brokers.min(capacity(column.h));
        let height = ((column.h + space::NORMAL) / count.max(1) as f64 - space::NORMAL).min(MAX_CARD);
        self.cards =
            column.cut_top(extent(count, height, space::NORMAL)).rows(count, height, space::NORMAL).collect();
    }

    /// Gives the room of a stopped broker's values to the cards below it, which a lesson's text may cover.
    fn collapse_stopped(&mut self, scene: &Scene<'_, '_>) {
        if self.cards.len() < scene.view.brokers.len() {
            return;
        }
        let mut saved = 0.0;
        for (card, broker) in self.cards.iter_mut().zip(&scene.view.brokers) {
            card.y -= saved;
            if broker.health == Health::Down {
                saved += card.h - EMPTY_CARD;
                card.h = EMPTY_CARD;
            }
        }
    }

    fn stack(&mut self, mut area: Rect, brokers: usize, title: f64, remainder: f64) {
        self.gutter = area.cut_right(Gutter::MIN_WIDTH);
        self.store_title = area.cut_top(title);
        self.remainder = area.cut_bottom(remainder);
        let count = brokers.min(MIN_CARDS);
        let spare = area.h - title - NARROW_STORE - extent(count, NARROW_CARD, space::TIGHT);
        let extra_values = (spare / count.max(1) as f64 / value_height(true)).floor().clamp(0.0, 2.0);
        let height = NARROW_CARD + extra_values * value_height(true);
        self.cards =
            area.cut_bottom(extent(count, height, space::TIGHT)).rows(count, height, space::TIGHT).collect();
        self.cards_title = area.cut_bottom(title);
        area.cut_bottom(space::TIGHT);
        self.store = area;
    }
}
