//! Draws a prepared beat at any progress.

use super::travel::Moment;
use super::{Animation, SCROLL, removal, travel};
use crate::arrow::ArrowId;
use crate::geometry::{Point, Rect};
use crate::parts::handles::Handles;
use crate::parts::landmarks::Landmarks;
use crate::picture::blend::MOVE;
use crate::picture::layout::{radius, space};
use crate::picture::place::Place;
use crate::picture::timing::{ease, within};
use crate::picture::{Form, Hit, Item, Layer, Paint, Picture, Shape};
use crate::script::{Phase, Schedule};
use kraftscope_core::id::NodeKind;

/// The part of a beat in which ballots are counted.
const COUNT: (f64, f64) = (0.88, 1.0);
/// The part of a beat that a message's label takes to appear.
const APPEAR: f64 = 0.1;
/// The part of its move in which a card is lifted, and in which it is put down.
const LIFTING: f64 = 0.12;
/// The part of a folded step in which the picture catches up with the beats that it skips.
const CATCH_UP: (f64, f64) = (0.0, 0.28);

impl Animation {
    /// The picture at `progress`, from 0 to 1. The last one is a complete still of the beat.
    pub fn frame(&self, progress: f64) -> Picture {
        match &self.origin {
            Some(origin) if progress < CATCH_UP.1 => {
                origin.towards(&self.first, ease(within(progress, CATCH_UP)))
            }
            Some(_) => self.frame_of_beat(within(progress, (CATCH_UP.1, 1.0))),
            None => self.frame_of_beat(progress),
        }
    }

    fn frame_of_beat(&self, progress: f64) -> Picture {
        let changed = ease(within(progress, self.schedule.change));
        let moved = within(changed, MOVE);
        let mut picture = match &self.counted {
            Some(counted) if progress > COUNT.0 => self.end.towards(counted, within(progress, COUNT)),
            _ if changed > 0.0 => self.start.towards(&self.end, changed),
            _ => self.first.towards(&self.start, ease(within(progress, SCROLL))),
        };
        if changed > 0.0 {
            self.move_targets(&mut picture, moved);
        }
        for crowning in &self.crownings {
            crowning.apply(&mut picture, changed, !self.moves.is_empty());
        }
        for removal in &self.removals {
            picture.items.extend(removal.items(progress, self.schedule.change));
        }
        let mut handles = Handles::default();
        let mut tokens = Vec::new();
        for (index, flight) in self.flights.iter().enumerate() {
            picture.items.extend(flight.items(
                index,
                Moment { progress, changed, moved },
                &mut tokens,
                &mut handles,
            ));
        }
        removal::clear_way(&mut picture, &tokens);
        let warned = self.opacity(Phase::Warning, progress);
        picture.items.extend(self.warnings.iter().map(|mark| mark.item.clone().faded(warned)));
        for mark in &self.marks {
            let item = self.follow(&mark.item, mark.place, moved);
            let arrived = if self.slides(mark.place) { within(changed, (MOVE.1, 1.0)) } else { 1.0 };
            picture.items.push(item.faded(arrived * self.opacity(Phase::Result, progress)));
        }
        for label in &self.labels {
            let opacity = match (label.place, label.phase, label.until) {
                // Beside a wire that moves, a label goes before the move and comes back after it.
                (None, Phase::Result, None) => within(changed, (MOVE.1, 1.0)),
                (None, _, Some(Phase::Result)) => {
                    self.opacity(label.phase, progress) - within(changed, (0.0, MOVE.0))
                }
                _ => self.opacity(label.phase, progress) * travel::opacity_until(label.until, progress),
            };
            let mut item = label
                .place
                .map_or_else(|| label.item.clone(), |place| self.follow(&label.item, place, moved));
            // A label was fitted at its final position, and may not fit where its place comes from.
            let room_left = label.area.x;
            let room_right = picture.width - label.area.right();
            item.shift.x = item.shift.x.clamp(-room_left.max(0.0), room_right.max(0.0));
            let area = Rect { x: label.area.x + item.shift.x, y: label.area.y + item.shift.y, ..label.area };
            if let Some(place) = label.place {
                picture.vacate_slot(place, area, opacity);
            }
            // On a phone, a broker's slot lies across the gutters. Its label gives way to a token there.
            let is_crossed =
                label.place.is_some() && tokens.iter().any(|token| token.grow(-1.0).overlaps(&area));
            picture.items.push(item.faded(if is_crossed { 0.0 } else { within(opacity, (0.5, 1.0)) }));
            if let Some(id) = label.arrow
                && opacity > 0.5
            {
                handles.area(id, area);
            }
            if label.area.bottom() > picture.height {
                picture.height = label.area.bottom() + space::HAIR;
            }
        }
        for (index, name) in self.message_names.iter().enumerate() {
            handles.name(ArrowId::new(index), name.as_deref().unwrap_or_default());
        }
        handles.add_to(&mut picture);
        if 0.0 < moved && moved < 1.0 {
            self.lift(&mut picture, moved);
        }
        picture
    }

    /// What can be asked about in the last frame.
    pub const fn landmarks(&self) -> &Landmarks {
        &self.landmarks
    }

    /// What the labels of the last frame say, the most important first.
    pub fn labels(&self) -> &[String] {
        &self.texts
    }

    /// How far the labels and marks of a phase have appeared.
    fn opacity(&self, phase: Phase, progress: f64) -> f64 {
        let Schedule { change, reveal, has_travel } = self.schedule;
        match phase {
            Phase::Warning => within(progress, SCROLL) - within(progress, (change.0, reveal.0)),
            Phase::Result => within(progress, reveal),
            _ if !has_travel => within(progress, reveal),
            _ => within(progress, (phase.span().0, phase.span().0 + APPEAR)),
        }
    }

    /// How far a place still is from its final position.
    fn shift(&self, place: Place, moved: f64) -> Point {
        let offset = self.moves.iter().find(|entry| entry.0 == place).map(|entry| entry.1);
        offset.unwrap_or_default().towards(Point::default(), moved)
    }

    /// An item at the position that its place has reached.
    fn follow(&self, item: &Item, place: Place, moved: f64) -> Item {
        Item { shift: self.shift(place, moved), ..item.clone() }
    }

    /// Whether a place is a replica that moves sideways. Its shelf then changes its width too.
    fn slides(&self, place: Place) -> bool {
        matches!(place, Place::Replica(_)) && self.shift(place, 0.0).x.abs() > 1.0
    }

    /// Keeps brokers and replicas clickable where they are drawn, while the rows make room for the ring.
    fn move_targets(&self, picture: &mut Picture, moved: f64) {
        for target in &mut picture.targets {
            if let Hit::Replica(_, node) | Hit::Node(node) = target.hit
                && node.kind() == NodeKind::Broker
                && self.shift(node.into(), 0.0).x.abs() > 1.0
                && let Some(initial) = self.start.targets.iter().find(|initial| initial.hit == target.hit)
            {
                let corner = |side| initial.area.at(side, side).towards(target.area.at(side, side), moved);
                target.area = Rect::spanning(corner(0.0), corner(1.0));
            }
        }
    }

    /// Raises the card that changes its place above the cards that it passes, on a ground that hides their names.
    fn lift(&self, picture: &mut Picture, moved: f64) {
        let Some(node) = self.lifted else { return };
        let own = picture.painted().into_iter().filter(|item| item.owner == Some(node));
        let raised: Vec<Item> = own.map(|item| Item { layer: Layer::Label, ..item.clone() }).collect();
        picture.items.retain(|item| item.owner != Some(node) || item.opacity <= 0.0);
        let areas = raised
            .iter()
            .filter(|item| item.shift == Point::default())
            .flat_map(|item| &item.shapes)
            .filter_map(|shape| match shape.form {
                Form::Box(area, _) if shape.opacity == 1.0 => Some(area),
                _ => None,
            });
        if let Some(area) = areas.reduce(Rect::union) {
            let ground = Shape::rect(area.grow(space::TIGHT), radius::SHELF, Paint::Paper);
            let opacity = (moved.min(1.0 - moved) / LIFTING).min(1.0);
            picture.items.push(Item::new("lifted", Layer::Label, Some(node), vec![ground]).faded(opacity));
        }
        picture.items.extend(raised);
    }
}
