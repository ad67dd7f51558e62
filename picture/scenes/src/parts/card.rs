//! A process that has no log on the stage: its figure, and beside that its name, some facts and a slot.

use crate::controls;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Anchor, Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{Figure, Kind};
use crate::parts::slots::Align;
use crate::parts::{self, sites};
use crate::picture::layout::{Fonts, line_height, space};
use crate::picture::place::Place;
use crate::picture::{GAUGE_KEY, Hit, Layer, Paint, Shape};
use crate::state::network;
use crate::text::{bold_width_of, fit_bold, width_of};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_core::znode::Path;

/// The width that a tall card needs.
pub(crate) const TALL_WIDTH: f64 = 172.0;
/// The space at the ends of a card's progress bar.
const PADDING: f64 = 10.0;
/// The greatest sizes of the figure in a card of several lines and of two.
pub(crate) const FIGURE: f64 = 50.0;
pub(crate) const SMALL_FIGURE: f64 = 32.0;
const BAR_HEIGHT: f64 = 4.0;
/// The width of the longest label on one line, in ems.
const LABEL_EMS: f64 = 14.16;
/// The same for a client's usual labels, `write` and `read`.
const USUAL_LABEL_EMS: f64 = 4.3;

/// How a card is arranged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CardForm {
    /// The name, this many lines of facts, and a slot of two lines that shows further facts while it is empty.
    Tall(usize),
    /// A low card whose facts flow from beside its name over this many lines, which they share with the slot.
    Low(usize),
    /// A row with the name and the slot, above a line of facts.
    TwoLines,
    /// A row with the name and the facts, of which the last ones share their space with the slot.
    OneLine,
}

/// What a card shows.
#[derive(Clone, Debug)]
pub(crate) struct Card {
    pub(crate) place: Place,
    pub(crate) health: Health,
    pub(crate) title: String,
    pub(crate) tone: Paint,
    /// The most important first. The card itself adds `down`, `frozen`, `cut off` and the site.
    pub(crate) facts: Vec<Fact>,
    /// The filled fraction and the colour of a bar along its bottom edge.
    pub(crate) progress: Option<(f64, Paint)>,
    /// Whether a low card has its figure on the right.
    pub(crate) is_mirrored: bool,
    /// The size of the figure of a low card with several lines.
    pub(crate) figure_size: f64,
    /// A card without a figure is the heading of something that is drawn next to it.
    pub(crate) has_figure: bool,
    /// The area for its labels, if that is outside it.
    pub(crate) slot: Option<Rect>,
}

/// The areas of a card.
pub(crate) struct Areas {
    /// A square.
    pub(crate) figure: Rect,
    pub(crate) title: Rect,
    /// It is one line high, except in a tall card.
    pub(crate) facts: Rect,
    pub(crate) slot: Rect,
}

/// The width of a slot in which every label fits on one line.
pub(crate) fn slot_width(fonts: Fonts) -> f64 {
    (fonts.small * LABEL_EMS).ceil()
}

fn fact_pitch(fonts: Fonts) -> f64 {
    line_height(fonts.small) + space::HAIR
}

impl CardForm {
    pub(crate) fn height(self, fonts: Fonts) -> f64 {
        match self {
            CardForm::Tall(lines) => {
                SMALL_FIGURE + lines as f64 * fact_pitch(fonts) + fonts.label_height(2) + space::TIGHT
            }
            CardForm::Low(lines) => {
                line_height(fonts.name) + lines as f64 * fact_pitch(fonts) + space::TIGHT + space::SNUG
            }
            CardForm::TwoLines => fonts.label_height(1) + line_height(fonts.small) + space::SNUG,
            CardForm::OneLine => fonts.label_height(1) + space::HAIR,
        }
    }

    fn arrange(self, card: &Card, area: Rect, fonts: Fonts, title_width: f64) -> Areas {
        let mut inner = area.inset(space::HAIR, 0.0);
        if let CardForm::Tall(_) = self {
            // The slot is low enough for a fact to stay above a label of one line.
            let slot = area.inset(space::TIGHT, space::HAIR).cut_bottom(fonts.label_height(2));
            let mut title = inner.cut_top(SMALL_FIGURE);
            return Areas { figure: cut_figure(&mut title, SMALL_FIGURE), title, facts: inner, slot };
        }
        if let CardForm::Low(lines) = self {
            let size = if lines < 2 { SMALL_FIGURE } else { card.figure_size.min(area.h - space::LOOSE) };
            let size = if card.has_figure { size } else { 0.0 };
            let column = if card.is_mirrored { inner.cut_right(size) } else { inner.cut_left(size) };
            let figure = Rect { y: column.y + space::NORMAL, h: size, ..column };
            // A badge or the caret of a setting reaches into the gap.
            if card.is_mirrored {
                inner.cut_right(space::NORMAL + space::HAIR);
            } else if card.has_figure {
                inner.cut_left(space::LOOSE);
            }
            let slot = inner.inset(0.0, space::HAIR).cut_bottom(fonts.label_height(lines.min(2)));
            inner.cut_top(space::TIGHT);
            return Areas { figure, title: inner.cut_top(line_height(fonts.name)), facts: inner, slot };
        }
        let second_line = if self == CardForm::TwoLines { line_height(fonts.small) } else { 0.0 };
        inner = Rect::around(inner.middle(), inner.w, fonts.label_height(1) + second_line);
        let size = if card.has_figure { SMALL_FIGURE.min(inner.h - space::HAIR) } else { 0.0 };
        let figure = cut_figure(&mut inner, size);
        let mut line = inner.cut_top(fonts.label_height(1));
        let title = line.cut_left(title_width + space::NORMAL);
        if self == CardForm::TwoLines {
            return Areas { figure, title, facts: inner, slot: line };
        }
        Areas { figure, title, facts: line, slot: line.cut_right(slot_width(fonts).min(line.w)) }
    }
}

/// Takes a square of this size and a gap from the left of `area`.
pub(crate) fn cut_figure(area: &mut Rect, size: f64) -> Rect {
    let square = Rect::around(area.cut_left(size).middle(), size, size);
    area.cut_left((size / 5.0).round());
    square
}

impl Card {
    pub(crate) fn new(place: impl Into<Place>, health: Health, title: String, tone: Paint) -> Card {
        Card {
            place: place.into(),
            health,
            title,
            tone,
            facts: Vec::new(),
            progress: None,
            is_mirrored: false,
            figure_size: FIGURE,
            has_figure: true,
            slot: None,
        }
    }

    /// Draws it with its anchor, target and slot. The caller connects it to a track.
    pub(crate) fn draw(self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect, form: CardForm) {
        let title_width = bold_width_of(&self.title, canvas.fonts.text).min(area.w - PADDING - space::LOOSE);
        let button_width = self.button_width(scene, canvas);
        let areas = form.arrange(&self, area, canvas.fonts, title_width + button_width);
        self.fill(scene, canvas, area, areas, form);
    }

    /// The same for a tall card that the caller has arranged.
    pub(crate) fn draw_in(self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, area: Rect, areas: Areas) {
        self.fill(scene, canvas, area, areas, CardForm::Tall(0));
    }

    fn figure(&self, scene: &Scene<'_, '_>) -> Figure {
        match self.place {
            Place::Node(node) | Place::ControllerRole(node) if self.tone == Paint::Heart => {
                Figure { kind: Kind::Controller, ..Figure::of(scene, node, self.health) }
            }
            Place::Node(node) | Place::ControllerRole(node) => Figure::of(scene, node, self.health),
            Place::Replica(replica) => Figure::of(scene, replica.broker, self.health),
            Place::ZooKeeper => Figure::new(Kind::ZooKeeper),
            Place::Cleaner => Figure::new(Kind::Cleaner),
            Place::Store => Figure::new(Kind::Store),
            Place::Controllers | Place::Partition(_) | Place::Scene => {
                Figure { is_idle: true, ..Figure::new(Kind::Controller) }
            }
        }
    }

    /// What ails its process, and then its own facts.
    pub(super) fn all_facts(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>) -> Vec<Fact> {
        let node = self.place.node();
        let (_, fault) = parts::condition(canvas, node, self.health);
        let mut facts = Vec::from_iter(fault.map(Fact::from));
        if node.is_some_and(|node| network::is_isolated(scene.view, node)) {
            facts.push(Fact::new(canvas.stage.text("no-network"), Paint::Bad));
        }
        facts.extend_from_slice(&self.facts);
        facts
    }

    /// The width of its button *Send*, which is zero if it has none.
    pub(super) fn button_width(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>) -> f64 {
        if self.sender(scene).is_some() { controls::send_width(canvas) } else { 0.0 }
    }

    /// Its producer, if it has the button *Send*.
    fn sender(&self, scene: &Scene<'_, '_>) -> Option<NodeId> {
        self.place.node().filter(|node| scene.insight(*node).has_send_button && !scene.stage.viewer.is_pane)
    }

    fn fill(
        self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        area: Rect,
        mut areas: Areas,
        form: CardForm,
    ) {
        let fonts = canvas.fonts;
        let node = self.place.node();
        areas.slot = self.slot.unwrap_or(areas.slot);
        let is_tall = matches!(form, CardForm::Tall(_) | CardForm::Low(_));
        let size = if is_tall { fonts.name } else { fonts.text };
        let title = fit_bold(&self.title, areas.title.w, size);
        let title_width = bold_width_of(&title, size);
        if self.has_figure {
            self.figure(scene).draw(canvas, self.place, areas.figure);
        }
        let name = if self.is_mirrored {
            areas.title.cut_right(title_width)
        } else {
            areas.title.cut_left(title_width)
        };
        let name = Shape::text(name.at(0.0, 0.5), title, size, self.tone).bold();
        // A heading fades instead of sliding over the ring that grows beside it.
        let key = if self.has_figure {
            format!("card {}", self.place)
        } else {
            format!("card {} {:.0}", self.place, area.x)
        };
        canvas.add(key, Layer::Front, node, vec![name]);
        canvas.attribute(self.place);
        if let Some(producer) = self.sender(scene) {
            if !is_tall || self.is_mirrored {
                areas.title.cut_right(space::SNUG);
            }
            if controls::send_width(canvas) <= areas.title.w + space::HAIR {
                controls::draw_send(canvas, producer, &mut areas.title);
            } else if let CardForm::Tall(1..) = form {
                controls::draw_send(canvas, producer, &mut areas.facts.cut_top(fact_pitch(fonts)));
            }
        }

        let mut facts = self.all_facts(scene, canvas);
        if let Place::Node(node) = self.place {
            let line = if form == CardForm::TwoLines { &mut areas.facts } else { &mut areas.title };
            facts.extend(sites::tag_or_fact(canvas, scene.view, node, line));
        }
        let mut texts = if let CardForm::Low(_) = form {
            // A site's tag has taken the place beside the name.
            let beside = if scene.view.sites.is_empty() {
                let room = areas.title.w - space::LOOSE;
                let needed = facts.first().map_or(0.0, |fact| width_of(&fact.text, fonts.small)).min(room);
                let gap = if self.is_mirrored { room - needed } else { space::LOOSE };
                Rect { x: areas.title.x + gap, w: needed, ..areas.title }
            } else {
                Rect::default()
            };
            let flow = |beside| facts::in_flow(&facts, beside, areas.facts, fonts.small, fact_pitch(fonts));
            // Left of a mirrored name, a fact would be read first. A setting can be there, but a count only for lack of room.
            let is_count = facts.first().is_some_and(|fact| fact.paint != Paint::Quiet);
            let below = (self.is_mirrored && is_count).then(|| flow(Rect::default()));
            below.filter(|texts| facts::are_whole(&facts, texts)).unwrap_or_else(|| flow(beside))
        } else if is_tall {
            facts::in_column(&facts, areas.facts, fonts.small, fact_pitch(fonts))
        } else if form == CardForm::OneLine && node.is_some_and(|node| node.is_client()) {
            facts::in_shared_line(&facts, areas.facts, fonts.small, fonts.small * USUAL_LABEL_EMS)
        } else {
            facts::in_line(&facts, areas.facts, fonts.small)
        };
        if self.is_mirrored {
            facts::align_right(&mut texts, areas.facts);
        }
        facts::add(canvas, self.place, areas.slot, texts);
        let align = match form {
            _ if self.slot.is_some() => Align::TopRight,
            CardForm::Low(_) if self.is_mirrored => Align::BottomRight,
            CardForm::Low(_) => Align::BottomLeft,
            CardForm::Tall(_) => Align::Bottom,
            CardForm::TwoLines | CardForm::OneLine => Align::Right,
        };
        canvas.reserve_slot(self.place, areas.slot, align);
        anchor(canvas, self.place, area, &facts);
        if let Some((fraction, paint)) = self.progress {
            let middle = Point::new(areas.facts.middle().x, area.bottom());
            let track = Rect::around(middle, areas.facts.w - PADDING, BAR_HEIGHT);
            bar(canvas, self.place, track, fraction, paint);
        }
    }
}

/// Makes a place reachable for messages and, if it is a process or a part of one, for the user.
pub(crate) fn anchor(canvas: &mut Canvas<'_>, place: Place, area: Rect, facts: &[Fact]) {
    canvas.anchors.push(Anchor { place, area });
    let comma = canvas.stage.text("say.comma");
    let described =
        |name: String| facts.iter().fold(name, |label, fact| format!("{label}{comma}{}", fact.text));
    if let Some(node) = place.node() {
        let label = described(canvas.name(node));
        canvas.target(Hit::Node(node), area, label);
        canvas.attribute_button(place);
    } else if place == Place::ZooKeeper
        && (canvas.partition.is_some() || canvas.stage.subject == Subject::Cluster)
    {
        let label = described("ZooKeeper".to_owned());
        let path = canvas.stage.subject.partition().map_or(Path::Controller, Path::PartitionState);
        canvas.target(Hit::Znode(path), area, label);
    }
}

/// A progress bar that fills this fraction of `track`.
pub(crate) fn bar(canvas: &mut Canvas<'_>, place: Place, track: Rect, fraction: f64, paint: Paint) {
    let shapes = vec![
        Shape::rect(track, space::HAIR, Paint::Line),
        Shape::rect(Rect { w: track.w * fraction, ..track }, space::HAIR, paint),
    ];
    canvas.add(format!("{GAUGE_KEY} {place}"), Layer::Front, place.node(), shapes);
}
