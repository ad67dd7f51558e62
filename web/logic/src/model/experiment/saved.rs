//! The part of an experiment that does not follow from its run, as it is stored for a reload.

use super::Experiment;
use super::follow_up::FollowUp;
use super::stops::{SavedStops, Stops};
use crate::model::Model;
use crate::run::session::Session;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use serde::{Deserialize, Serialize};
use std::cell::Cell;

/// What [`Experiment::save`] keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedExperiment {
    wants_form: Option<bool>,
    was_paused: bool,
    shows_loss: bool,
    stops: SavedStops,
    follow_up: Option<FollowUp>,
    advances: Option<(StepId, Time)>,
}

impl Experiment {
    /// What a reload has to restore besides the text of `session`, the run that this experiment is about.
    pub fn save(&self, session: &Session) -> SavedExperiment {
        let Experiment {
            // No program has called a page that has just loaded.
            driver: _,
            // These two are caches.
            aftermaths: _,
            forecast: _,
            wants_form,
            was_paused,
            shows_loss,
            stops,
            follow_up,
            advances,
        } = self;
        SavedExperiment {
            wants_form: *wants_form,
            was_paused: *was_paused,
            shows_loss: *shows_loss,
            stops: stops.save(session.past()),
            follow_up: follow_up.clone(),
            advances: advances.get(),
        }
    }
}

impl Model {
    /// Continues a saved experiment. Call it after [`Model::restore_view`], once the run has loaded.
    pub fn restore_experiment(&mut self, saved: SavedExperiment) {
        let SavedExperiment { wants_form, was_paused, shows_loss, stops, follow_up, advances } = saved;
        let past = self.session.past();
        self.experiment = Experiment {
            wants_form,
            was_paused,
            shows_loss,
            stops: Stops::restore(stops, past),
            follow_up,
            advances: Cell::new(advances),
            ..Experiment::default()
        };
        if shows_loss && self.maybe_start_loss() {
            self.context.stage.reel.finish(&mut self.context.stage.session);
        }
        // A run's text lacks the time that playback has added since its last event.
        if let Some(at) = self.experiment.stops.reached(past).map(|stop| stop.at())
            && at.event == self.session.event()
        {
            self.player.jump(at.time);
        }
    }
}
