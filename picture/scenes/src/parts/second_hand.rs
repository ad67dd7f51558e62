//! How the scenes show what a node has only heard, and what it cannot know.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{Card, CardForm, TALL_WIDTH};
use crate::parts::facts::Fact;
use crate::parts::{self, figure, ground};
use crate::picture::layout::{Viewport, line_height, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Hit, Item, Layer, Paint, Picture, Shape};
use crate::text::wrap_bold;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, LogView};

pub(crate) const UNKNOWN: &str = "?";
/// The opacity of the colour of a record in another node's log.
const RECORD_OPACITY: f64 = 0.45;
const MAX_NOTICE_WIDTH: f64 = 440.0;

impl Scene<'_, '_> {
    /// Whether the scene has a point of view, and this is another process.
    pub(crate) fn is_peer(&self, node: NodeId) -> bool {
        self.belief.is_some_and(|belief| belief.node != node)
    }

    pub(crate) fn is_seen_by_client(&self) -> bool {
        self.belief.is_some_and(|belief| belief.node.is_client())
    }

    /// How long ago the node last heard from a peer or from ZooKeeper, from the longest wording to the shortest.
    pub(crate) fn last_heard(&self, peer: impl Into<Place>) -> Option<[String; 2]> {
        let peer = peer.into().node();
        let belief = self.belief.filter(|belief| Some(belief.node) != peer)?;
        let is_sender =
            |sender: NodeId| peer.map_or(sender.kind() == NodeKind::ZooKeeper, |peer| peer == sender);
        let age = self.time.since(belief.inbox.latest(is_sender)?);
        let key = if age < Span::secs(1) { "belief.heard-now" } else { "belief.heard" };
        Some(["", ".brief"].map(|form| self.stage.count(&format!("{key}{form}"), self.stage.words.age(age))))
    }

    pub(crate) fn age(&self, peer: impl Into<Place>) -> Option<Fact> {
        self.last_heard(peer).map(|[text, brief]| Fact::new(text, Paint::Heart).or_brief(brief))
    }

    /// The same, also for a peer that it has not heard from.
    pub(crate) fn contact(&self, peer: impl Into<Place>) -> Fact {
        self.age(peer).unwrap_or_else(|| {
            Fact::new(self.stage.text("belief.no-contact"), Paint::Heart).or_brief(UNKNOWN.to_owned())
        })
    }
}

/// Whether anything is known about a log.
pub(crate) fn is_known(log: &LogView) -> bool {
    log.hw.is_some() || !log.cells.is_empty()
}

/// What is known about a peer's log, for a screen reader.
pub(crate) fn describe_log(canvas: &Canvas<'_>, log: &LogView) -> String {
    if is_known(log) {
        canvas.stage.count("belief.log-until", log.end)
    } else {
        canvas.stage.text("belief.log-unknown")
    }
}

/// A question mark in the place of records.
pub(crate) fn unknown_records(canvas: &mut Canvas<'_>, log: impl Into<Place>, area: Rect) {
    let log = log.into();
    let mark = Shape::text(area.middle(), UNKNOWN, canvas.fonts.name, Paint::Heart).bold().centred();
    canvas.add(format!("record unknown {log} {:.0}", area.x), Layer::Record, log.node(), vec![mark]);
    canvas.explain(log, |canvas| canvas.stage.text("say.unknown"));
}

/// The picture of a node that knows nothing about the scene's subject, with the reason. `None` for any other.
pub(crate) fn ignorance<'a>(scene: &Scene<'a, '_>) -> Option<Canvas<'a>> {
    let belief = scene.belief?;
    let node = belief.node;
    let subject = scene.stage.subject;
    let row = subject.partitions(scene.view).next();
    let key = match subject {
        _ if belief.health == Health::Down => "belief.down",
        Subject::Quorum if node.is_client() => "belief.no-quorum",
        Subject::Quorum | Subject::Cluster => return None,
        _ if row.is_none() => "belief.no-partition",
        Subject::Voters(_) if row.is_some_and(|row| !row.replicas.contains(node)) => "belief.no-member",
        _ => return None,
    };
    let viewport = Viewport::of(scene.stage);
    let size = viewport.fonts.text;
    let lines = wrap_bold(&scene.stage.text(key), viewport.content_width().min(MAX_NOTICE_WIDTH), size);
    let form = CardForm::Tall(1);
    let card_height = form.height(viewport.fonts);
    let pitch = line_height(size) + space::TIGHT;
    let mut canvas = Canvas::new(scene, card_height + space::LOOSE + lines.len() as f64 * pitch);
    let mut area = canvas.area;
    let body = Rect::around(area.cut_top(card_height).middle(), TALL_WIDTH, card_height);
    Card::new(node, belief.health, canvas.name(node), parts::tone(node)).draw(scene, &mut canvas, body, form);
    area.cut_top(space::LOOSE);
    let texts = lines
        .into_iter()
        .map(|line| Shape::text(area.cut_top(pitch).middle(), line, size, Paint::Ink).centred());
    canvas.add(key, Layer::Note, None, texts.collect());
    // Nothing slides between this picture and a full one.
    for item in &mut canvas.picture.items {
        if ["card", "fact", figure::KEY].iter().any(|prefix| item.key.starts_with(prefix)) {
            item.key.push_str(" alone");
        }
    }
    Some(canvas)
}

/// Removes the text of [`ignorance`] from the start of a beat that ends it, because the beat's labels need its place.
pub(crate) fn drop_outdated_notice(start: &mut Picture, end: &Picture) {
    start.items.retain(|item| {
        !item.key.starts_with("belief.no-") || end.items.iter().any(|candidate| candidate.key == item.key)
    });
}

/// Lights the node itself, gives every peer a dashed shelf and pale records, and adds ages for a screen reader.
pub(crate) fn mark_peers(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
    let Some(belief) = scene.belief else { return };
    for item in &mut canvas.picture.items {
        if item.owner.is_some_and(|owner| scene.is_peer(owner)) && !item.key.starts_with(figure::KEY) {
            pale(item);
        }
    }
    let own = ground::glow_of(canvas, belief.node.into(), Paint::Heart);
    canvas.add("viewpoint", ground::GLOW, Some(belief.node), own);
    let unknown = canvas.stage.text("belief.unknown");
    for target in canvas.picture.targets.iter_mut().filter(|target| !target.label.is_empty()) {
        if let Hit::Node(node) = target.hit {
            target.label = target.label.replace(UNKNOWN, &unknown);
            if let Some([age, _]) = scene.last_heard(node).filter(|[age, _]| !target.label.contains(age)) {
                target.label = scene.stage.listed([target.label.clone(), age]);
            }
        }
    }
}

fn pale(item: &mut Item) {
    let Some(ground) = item.shapes.first_mut().filter(|shape| matches!(shape.form, Form::Box(..))) else {
        return;
    };
    match (ground.fill, ground.stroke.0) {
        (Paint::Record(_), _) => ground.opacity = RECORD_OPACITY,
        (Paint::Panel, Paint::None) => ground.fill = Paint::Paper,
        (Paint::Panel, edge) => {
            let edge = if edge == Paint::Line { Paint::Faint } else { edge };
            *ground = Shape::new(ground.form.clone(), Paint::Paper).edged(edge, stroke::THIN).dashed();
        }
        _ => {}
    }
}
