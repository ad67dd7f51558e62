//! The state of an incident's controls. It is stored, so that the incident opens as it was left.

use super::prompt::Prompt;
use crate::screens::view_state::View;
use kraftscope_messages::incident::Moment;
use serde::{Deserialize, Serialize};

/// The controls. Another attempt resets all but the command line.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Desk {
    /// The seed of the attempt that they belong to.
    seed: u32,
    pub prompt: Prompt,
    /// The commands that the worker has not run yet.
    #[serde(skip)]
    pub pending: Vec<String>,
    /// The command that the worker failed to run.
    pub failed: Option<String>,
    pub section: Option<String>,
    pub enlarged: Option<String>,
    /// The sample under the pointer.
    #[serde(skip)]
    pub sample: Option<usize>,
    pub expanded: Vec<String>,
    pub is_confirming: bool,
    /// The attempt is another tab's, which is announced once it has loaded.
    #[serde(skip)]
    pub has_switched: bool,
    /// The event and the scene of the debrief's moment that is on the stage.
    pub moment: Option<(u64, String)>,
    pub branch_seconds: u64,
    /// Whether the link to the answer has been created, and the form is unchanged since.
    pub has_answer_link: bool,
}

impl View for Desk {
    const KEY: &str = "view.oncall";
}

impl Desk {
    /// The stored desk, for the attempt with this seed.
    pub(super) fn of_attempt(logbook: &str, seed: u32) -> Desk {
        let mut desk = Desk::load_of(logbook);
        if desk.seed != seed {
            desk.reset(seed);
        }
        desk
    }

    pub(super) fn reset(&mut self, seed: u32) {
        *self = Desk { seed, prompt: std::mem::take(&mut self.prompt), ..Desk::default() };
    }

    pub fn shows(&self, moment: &Moment) -> bool {
        self.moment.as_ref().is_some_and(|(event, scene)| (*event, scene) == (moment.event, &moment.scene))
    }
}
