//! Replaces the cluster in a frame's input with what one node knows of it.

use crate::model::Model;
use crate::platform::frame::Tick;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::ClusterView;
use kraftscope_scenes::Snapshot;
use std::rc::Rc;

/// The cluster before and after a beat.
type Ends = Rc<(Snapshot, Snapshot)>;

/// The node's latest snapshots, each with the real one that it replaces. They are kept until that one changes.
#[derive(Debug, Default)]
pub(super) struct BeliefCache {
    key: Option<(NodeId, Subject)>,
    now: Option<(Rc<ClusterView>, Snapshot)>,
    ends: Option<(Ends, Ends)>,
    origin: Option<(Rc<Snapshot>, Rc<Snapshot>)>,
}

impl BeliefCache {
    /// The frame from the model's point of view, if it has one.
    pub(super) fn apply(&mut self, model: &Model, tick: &Tick) -> Option<Tick> {
        let key = model.shown_viewpoint().map(|node| (node, model.subject()));
        if self.key != key {
            *self = BeliefCache { key, ..BeliefCache::default() };
        }
        let (node, subject) = key?;
        let seen = |event| Snapshot::seen_by(model.session.history(), event, node, subject);
        if self.now.as_ref().is_none_or(|(real, _)| !Rc::ptr_eq(real, &tick.now.view)) {
            self.now = Some((Rc::clone(&tick.now.view), seen(model.session.event())?));
        }
        let mut shot = tick.shot.clone();
        if let Some(ends) = shot.as_mut().and_then(|shot| shot.ends.as_mut()) {
            if self.ends.as_ref().is_none_or(|(real, _)| !Rc::ptr_eq(real, ends)) {
                let believed = (seen(ends.0.view.event)?, seen(ends.1.view.event)?);
                self.ends = Some((Rc::clone(ends), Rc::new(believed)));
            }
            *ends = Rc::clone(&self.ends.as_ref()?.1);
        }
        if let Some(origin) = shot.as_mut().and_then(|shot| shot.origin.as_mut()) {
            if self.origin.as_ref().is_none_or(|(real, _)| !Rc::ptr_eq(real, origin)) {
                self.origin = Some((Rc::clone(origin), Rc::new(seen(origin.view.event)?)));
            }
            *origin = Rc::clone(&self.origin.as_ref()?.1);
        }
        let now = self.now.as_ref()?.1.clone();
        Some(Tick { now, shot, transits: None, ..*tick })
    }
}
