//! Scrolls a picture that is taller than the stage to where its beat happens.

use super::Projector;
use crate::platform::{dom, scroll};
use crate::run::reel::Shot;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Hit, Item, Layer, Picture, Stage};
use yew::NodeRef;

impl Projector {
    /// Starts each card at the top, because the last beat of the previous one may have scrolled its premise away.
    pub(super) fn follow_card(&mut self, card: Option<usize>, element: &NodeRef) {
        if std::mem::replace(&mut self.card, card) != card {
            dom::scroll_to(element, 0.0);
            self.scrolled_for = None;
        }
    }

    /// Lets a picture that is taller than the stage scroll, and brings each new beat or selection into view.
    pub(super) fn scroll(
        &mut self,
        shot: Option<&Shot>,
        stage: &Stage<'_>,
        question: &str,
        element: &NodeRef,
    ) {
        let selected = stage.viewer.selected;
        let scale = self.picture.scale;
        let is_tall = self.picture.height * scale > self.size.height + 1.0;
        scroll::allow(element, is_tall);
        if !is_tall {
            return;
        }
        let shown = (shot.map(|shot| shot.beat.to), selected);
        if self.scrolled_for.replace(shown) == Some(shown) {
            return;
        }
        let mut areas = Vec::new();
        if self.size.is_shortened() {
            // A card is usually about the logs, and on a phone they are below the clients.
            areas.extend(lowest_record(&self.picture));
        }
        areas
            .extend(shot.map_or_else(|| self.areas_asked_about(stage, question), |shot| self.areas_of(shot)));
        areas.extend(area_of(&self.picture, selected));
        for area in areas {
            scroll::reveal(element, area.y * scale, area.bottom() * scale);
        }
    }

    /// The lowest marked option of a question, and then the processes that the question names.
    fn areas_asked_about(&self, stage: &Stage<'_>, question: &str) -> Vec<Rect> {
        if question.is_empty() {
            return Vec::new();
        }
        let badges = self.picture.guesses().map(|(_, [_, badge])| badge.grow(badge.h));
        let lowest_badge = badges.max_by(|a, b| a.y.total_cmp(&b.y));
        let is_named = |hit| matches!(hit, Hit::Node(node) if names(question, &stage.words.node(node)));
        let named = self.picture.targets.iter().filter(|it| is_named(it.hit)).map(|it| it.area);
        lowest_badge.into_iter().chain(named).collect()
    }

    /// Where a beat happens in its last frame. The most important area comes last, so it is shown if not all fit.
    fn areas_of(&self, Shot { beat, ends, .. }: &Shot) -> Vec<Rect> {
        let last = ends.as_ref().and(self.animation.as_ref()).map(|(_, animation)| animation.frame(1.0));
        let picture = last.as_ref().unwrap_or(&self.picture);
        let mut areas = Vec::new();
        if beat.countdown.is_some() {
            // A countdown is in the footer.
            areas.push(Rect::new(0.0, picture.height, 0.0, 0.0));
        }
        let node = beat.main().find_map(|part| part.node).or(beat.countdown.map(|it| it.node));
        areas.extend(area_of(picture, node.map(Hit::Node)));
        let labels = picture.items.iter().rev().filter(|item| item.layer == Layer::Label);
        areas.extend(labels.flat_map(Item::texts).map(|(_, area)| area.grow(area.h)));
        areas
    }
}

/// Whether a text contains a name such as `broker 1`, other than as the start of `broker 12`.
fn names(text: &str, name: &str) -> bool {
    let text = text.to_lowercase();
    text.split(&name.to_lowercase()).skip(1).any(|rest| !rest.starts_with(|next: char| next.is_ascii_digit()))
}

fn area_of(picture: &Picture, hit: Option<Hit>) -> Option<Rect> {
    picture.targets.iter().find(|it| Some(it.hit) == hit).map(|it| it.area)
}

/// The lowest record of a picture, with the edge of its lane.
fn lowest_record(picture: &Picture) -> Option<Rect> {
    let records = picture.targets.iter().filter(|it| matches!(it.hit, Hit::Record(..)));
    records.map(|it| it.area.grow(it.area.h / 3.0)).max_by(|a, b| a.y.total_cmp(&b.y))
}
