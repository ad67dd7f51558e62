//! The session's view of the cluster at its cursor.

use super::Session;
use crate::run::same::Same;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::id::Text;
use kraftscope_core::view::{ClusterView, ProducerView};
use kraftscope_scenes::{CELLS, Snapshot};
use std::rc::Rc;

/// The most partitions whose view is built in every frame.
const MAX_SMALL_PARTITIONS: usize = 200;

impl Session {
    /// Updates the derived state to match the cursor, for example after [`Session::roll`].
    pub fn arrive(&mut self) {
        let view = self.view.get_mut();
        if view.event != self.history.event() || view.now != self.history.now() {
            self.refresh();
        } else {
            // A run that is loaded with its cursor at the start has still gained events.
            self.extend_marks();
        }
    }

    pub(super) fn refresh(&mut self) {
        self.build_view();
        self.refresh_names_and_marks();
    }

    fn build_view(&self) {
        self.view.replace(Same::new(picture(&self.history)));
        self.is_view_stale.set(false);
        self.recent.take();
    }

    pub(super) fn refresh_names_and_marks(&mut self) {
        let names = self.history.names();
        if *self.names != names {
            self.names = Rc::new(names);
        }
        self.marks.extend(&self.history);
    }

    /// The cluster view at the cursor.
    pub fn view(&self) -> Same<ClusterView> {
        if self.is_view_stale.get() {
            self.build_view();
        }
        self.view.borrow().clone()
    }

    /// The cluster state at the cursor that a scene needs.
    pub fn snapshot(&self, subject: Subject) -> Snapshot {
        let sim = self.history.sim();
        self.with_key_record(sim, Snapshot::with_view(sim, self.view().0, subject))
    }

    /// The same for a frame while beats play. A large cluster keeps the view that was built last, and what was derived
    /// from it, because building them takes most of a frame.
    pub fn recent_snapshot(&self, subject: Subject) -> Snapshot {
        if !self.is_large() {
            return self.snapshot(subject);
        }
        let mut recent = self.recent.borrow_mut();
        recent.take_if(|(of, _)| *of != subject);
        let build = || Snapshot::with_view(self.history.sim(), self.view.borrow().clone().0, subject);
        recent.get_or_insert_with(|| (subject, build())).1.clone()
    }

    /// Whether the cluster has so many replicas that its view is built sparingly.
    pub fn is_large(&self) -> bool {
        self.view.borrow().partitions.len() > MAX_SMALL_PARTITIONS
    }

    /// Builds the view if a beat has moved the cursor. Returns whether it had.
    pub fn update_view(&self) -> bool {
        let is_stale = self.is_view_stale.get();
        self.view();
        is_stale
    }
}

/// The cluster view at the cursor, without the slots for real clients that have never been used.
pub(super) fn picture(history: &History) -> ClusterView {
    let mut view = history.sim().view(CELLS);
    let is_empty = |seat: &ProducerView| {
        let has_no_name = seat.outside.is_some_and(|name| name == Text::EMPTY);
        has_no_name && seat.acknowledged == 0 && seat.in_flight.is_empty()
    };
    view.producers.retain(|producer| !is_empty(producer));
    view
}
