//! The scenes. Each lays out its nodes and wires on a canvas, and this module chooses between them.

mod animate;
pub mod chart;
pub(crate) mod cluster;
mod control;
pub mod description;
pub(crate) mod group;
pub(crate) mod journey;
pub(crate) mod log;
pub(crate) mod metadata;
pub(crate) mod partition;
pub(crate) mod quorum;
pub mod sequence;
pub(crate) mod znodes;
mod zookeeper;

use crate::motion::lapse::{draw_clock, draw_traffic, name_messages, route_of};
use crate::motion::transit::{self, Transit};
use crate::parts::canvas::{self, Canvas, CanvasOf, Cues};
use crate::parts::conventions::Conventions;
use crate::parts::{self, clients, countdown, handles, links, second_hand, stranded};
use crate::script::Script;
use crate::{Landmarks, Picture, Snapshot, Stage, time_at};
use kraftscope_core::beats::{Beat, Position, Subject};
use kraftscope_core::time::Time;
use kraftscope_core::view::ClusterView;

/// The layout of a frame of a wait or of a running cluster, without its clock and its messages. It takes milliseconds,
/// so the page uses one for several frames.
#[derive(Clone, Debug)]
pub struct Backdrop(CanvasOf<()>);

impl Stage<'_> {
    /// The picture of a moment between beats.
    pub fn still(&self, snapshot: &Snapshot, time: Time) -> Picture {
        let mut canvas = self.lay_out_at_rest(None, snapshot, time);
        countdown::draw(&mut canvas, snapshot.overdue(time), time);
        parts::guesses::invite(&mut canvas);
        if self.subject == Subject::Cluster {
            let names = cluster::traffic::flights(&mut canvas, &snapshot.view, time, &[]);
            name_messages(&mut canvas, names);
        }
        canvas.picture
    }

    /// The exact picture of a moment while the clock runs, or has been paused. [`Easing`](crate::Easing) joins such frames.
    pub fn running(&self, snapshot: &Snapshot, time: Time, transits: &[Transit]) -> Picture {
        self.running_over(self.running_backdrop(snapshot, time), snapshot, time, transits)
    }

    /// The layout of that picture.
    pub fn running_backdrop(&self, snapshot: &Snapshot, time: Time) -> Backdrop {
        Backdrop(self.lay_out_at_rest(None, snapshot, time).with_stage(()))
    }

    /// Like [`Self::running`], with the layout of a frame just before.
    pub fn running_over(
        &self,
        backdrop: Backdrop,
        snapshot: &Snapshot,
        time: Time,
        transits: &[Transit],
    ) -> Picture {
        let view = &*snapshot.view;
        let mut canvas = backdrop.0.with_stage(self);
        countdown::draw(&mut canvas, snapshot.overdue(time), time);
        transit::draw(&mut canvas, view, transits, |canvas, pulse| match self.subject {
            Subject::Cluster if canvas.partition.is_none() => cluster::traffic::routes(canvas, view, pulse),
            _ => Vec::from_iter(route_of(canvas, pulse)),
        });
        if self.viewer.is_paused {
            let mut names = transit::names(&canvas, view, transits);
            if self.subject == Subject::Cluster {
                names.extend(cluster::traffic::flights(&mut canvas, view, time, transits));
            }
            name_messages(&mut canvas, names);
        }
        canvas.picture
    }

    /// What can be asked about in [`Self::still`], or in a frame of [`Self::lapse`].
    pub fn landmarks(&self, lapse: Option<&Beat>, snapshot: &Snapshot, time: Time) -> Landmarks {
        let lapse = lapse.map(|beat| snapshot.witnessed(beat));
        Landmarks::of(&self.lay_out_at_rest(lapse.as_deref(), snapshot, time))
    }

    /// A frame of a beat in which only time passes. `now` is the cluster at the time that `progress` stands for.
    pub fn lapse(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        let beat = &*now.witnessed(beat);
        draw_lapse(self.lay_out_at_rest(Some(beat), now, time_at(beat, progress)), beat, now, progress)
    }

    /// The same frame for reduced motion. Its clocks and rings belong to that moment, and its messages are at rest.
    pub fn lapse_still(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        let so_far = Beat { to: Position { time: time_at(beat, progress), ..beat.to }, ..beat.clone() };
        self.lapse(&so_far, now, 1.0)
    }

    /// The layout of that frame.
    pub fn backdrop(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Backdrop {
        let beat = &*now.witnessed(beat);
        Backdrop(self.lay_out_at_rest(Some(beat), now, time_at(beat, progress)).with_stage(()))
    }

    /// Like [`Self::lapse`], with the layout of another frame of the same beat, cluster and stage.
    pub fn lapse_over(&self, backdrop: Backdrop, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        draw_lapse(backdrop.0.with_stage(self), &now.witnessed(beat), now, progress)
    }

    /// Draws a moment between beats, or within a beat in which only time passes.
    pub(crate) fn lay_out_at_rest(&self, beat: Option<&Beat>, snapshot: &Snapshot, time: Time) -> Canvas<'_> {
        let script = self.script_at_rest(beat);
        let cues = Cues { beat, script: &script, answers: &[], is_after: true, is_described: false };
        self.lay_out(snapshot, &snapshot.view, time, cues)
    }

    /// What such a moment keeps on screen.
    fn script_at_rest(&self, beat: Option<&Beat>) -> Script {
        let mut script = Script::default();
        if let Some(beat) = beat {
            script.cast.extend(beat.countdown.map(|timer| timer.node));
        } else if self.viewer.is_paused {
            script
                .partitions
                .extend(self.viewer.note.as_ref().and_then(kraftscope_core::explain::partition_of));
        }
        script
    }

    fn conventions(&self) -> Conventions {
        let usual = Conventions { has_tallies: self.is_raft_group(), ..Conventions::CLOSE_UP };
        match self.subject {
            Subject::Cluster => Conventions { has_crowds: true, has_tallies: true, ..usual },
            Subject::Quorum => Conventions { has_tallies: true, ..usual },
            Subject::Metadata => {
                Conventions { shows_failed_elections: false, has_two_tracks_from_controllers: false, ..usual }
            }
            // A broker is drawn only as the coordinator, which records do not come from.
            Subject::Group(_) => Conventions { shows_routine_records: false, ..usual },
            Subject::Partition(_) | Subject::Logs | Subject::Voters(_) | Subject::Log(_) => usual,
        }
    }

    /// Draws `shown`. Logs are scrolled and clients are chosen as for `framing`.
    pub(crate) fn lay_out(
        &self,
        shown: &Snapshot,
        framing: &ClusterView,
        time: Time,
        cues: Cues<'_>,
    ) -> Canvas<'_> {
        let view = &*shown.view;
        let machines = &shown.machines;
        let belief = shown.belief();
        let Cues { beat, script, answers, is_after, is_described } = cues;
        let scene = canvas::Scene {
            stage: self,
            conventions: self.conventions(),
            view,
            partition: self.subject.partition().or_else(|| cluster::only_partition(self, view)),
            machines,
            metadata: shown.metadata.as_ref(),
            is_drawn: shown.is_drawn,
            belief,
            framing,
            time,
            beat,
            script,
            answers,
            is_after,
            is_described,
        };
        if let Some(canvas) = second_hand::ignorance(&scene) {
            return canvas;
        }
        let mut canvas = match self.subject {
            _ if !self.subject.exists(view) => parts::absent(&scene),
            Subject::Cluster if scene.partition.is_none() => cluster::draw(&scene),
            Subject::Cluster | Subject::Partition(_) | Subject::Logs => partition::draw(&scene),
            Subject::Quorum if !view.zookeepers.is_empty() => zookeeper::draw(&scene),
            Subject::Quorum | Subject::Voters(_) => quorum::draw(&scene),
            Subject::Metadata => metadata::draw(&scene),
            Subject::Log(partition) => log::draw(&scene, partition),
            Subject::Group(group) => group::draw(&scene, group),
        };
        handles::rings(&scene, &mut canvas);
        clients::unreadable_records(&scene, &mut canvas);
        second_hand::mark_peers(&scene, &mut canvas);
        if self.subject != Subject::Cluster || scene.partition.is_some() {
            links::draw(&mut canvas, view, script);
        }
        parts::split::mention(&mut canvas, view);
        let has_clock = match beat {
            Some(beat) => beat.is_lapse() || (!is_after && shown.overdue(time).is_some()),
            None => shown.overdue(time).is_some(),
        };
        stranded::draw(&mut canvas, view, script, !has_clock);
        parts::guesses::draw(&mut canvas);
        canvas
    }
}

/// Adds the clock and the messages to a layout. `beat` has only what the point of view has witnessed.
fn draw_lapse(mut canvas: Canvas<'_>, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
    draw_clock(&mut canvas, beat, time_at(beat, progress));
    if canvas.stage.subject == Subject::Cluster && canvas.partition.is_none() {
        cluster::traffic::lapse(&mut canvas, &now.view, beat, progress);
    } else {
        draw_traffic(&mut canvas, beat, progress);
    }
    canvas.picture
}
