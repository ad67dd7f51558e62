//! Finds what the pointer or the keyboard is aimed at in the last frame.

use super::{Projector, SceneProps};
use crate::run::select::{Ask, Selection, WindowPoint};
use kraftscope_core::beats::Subject;
use kraftscope_scenes::controls::Control;
use kraftscope_scenes::geometry::Point;
use kraftscope_scenes::{Hit, Query, Target};
use yew::prelude::*;

/// The greatest width of a tooltip, as in the style sheet.
const TIP_WIDTH: f64 = 300.0;

/// What a thing in the Cluster scene is, in words.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Tip {
    pub(crate) text: String,
    /// Its position in the window.
    pub(crate) style: String,
}

impl Projector {
    /// The question that a click at this position asks.
    pub(crate) fn query_at(&self, props: &SceneProps, at: WindowPoint) -> Option<Query> {
        if !props.explains || self.control_at(at).is_some() {
            return None;
        }
        let (left, top) = self.screen.as_ref()?.corner();
        let point = Point::new(at.x - left, at.y - top);
        let scale = self.picture.scale;
        let landmarks = self.shown.as_ref().map(|inputs| self.landmarks(props, inputs));
        landmarks.and_then(|it| it.query_at(Point::new(point.x / scale, point.y / scale))).or_else(|| {
            let hit = self.picture.hit(point)?.hit;
            matches!(Selection::from(hit), Selection::Record { .. }).then(|| Selection::from(hit).query())
        })
    }

    /// The option that a click at this position chooses.
    pub(crate) fn guess_at(&self, at: WindowPoint) -> Option<usize> {
        let (left, top) = self.screen.as_ref()?.corner();
        self.picture.guess_at(Point::new(at.x - left, at.y - top))
    }

    fn control_at(&self, at: WindowPoint) -> Option<&Control> {
        let (left, top) = self.screen.as_ref()?.corner();
        let point = Point::new((at.x - left) / self.picture.scale, (at.y - top) / self.picture.scale);
        self.controls.iter().find(|control| control.area.contains(point))
    }

    /// The request to open the values of a setting, if its control received this event.
    pub(crate) fn setting_of(&self, event: &Event) -> Option<Ask> {
        let (setting, x, y) = self.screen.as_ref()?.controls.pressed(event)?;
        Some(Ask::Setting(setting, WindowPoint { x, y }))
    }

    /// An event's target and position. Key presses and screen reader clicks have no position of their own.
    pub(crate) fn aim(&self, event: &Event, pointer: Option<WindowPoint>) -> Option<(&Target, WindowPoint)> {
        let screen = self.screen.as_ref()?;
        let Some(at) = pointer else {
            let (hit, x, y) = screen.pressed(event)?;
            return Some((self.picture.targets.iter().find(|it| it.hit == hit)?, WindowPoint { x, y }));
        };
        let (x, y) = screen.corner();
        Some((self.picture.hit(Point::new(at.x - x, at.y - y))?, at))
    }

    /// Whether the pointer has just moved onto a travelling message or away from it, and which of the two.
    pub(crate) fn catch(&mut self, event: &Event, pointer: Option<WindowPoint>) -> Option<bool> {
        let target = pointer.and_then(|at| self.aim(event, Some(at)));
        let has_caught =
            self.running.is_some() && target.is_some_and(|(it, _)| matches!(it.hit, Hit::Flight(_)));
        (std::mem::replace(&mut self.has_caught, has_caught) != has_caught).then_some(has_caught)
    }

    /// The tooltip of an event's target.
    pub(crate) fn tip(&self, event: &Event, pointer: Option<WindowPoint>) -> Option<Tip> {
        if self.subject != Some(Subject::Cluster) || self.setting_of(event).is_some() {
            return None;
        }
        let (target, _) = self.aim(event, pointer)?;
        let (x, y) = self.screen.as_ref()?.corner();
        let scale = self.picture.scale;
        let left = (target.area.x * scale).min(self.size.width - TIP_WIDTH).max(0.0);
        let style = format!("left:{:.0}px;top:{:.0}px", x + left, y + target.area.bottom() * scale + 6.0);
        (!target.label.is_empty()).then(|| Tip { text: target.label.clone(), style })
    }
}
