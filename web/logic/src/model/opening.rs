//! The reasons why a lesson, a challenge or a claim does not open, and what the page does about each.

use super::{Context, Effect, Model, Notice};

/// Why an activity could not be opened.
#[derive(Debug)]
pub enum OpenError {
    /// Its files are not loaded. These effects fetch them, and the message is repeated when they arrive.
    AssetsMissing(Vec<Effect>),
    /// Nothing has this name.
    Unknown(String),
    /// Its text or its run is invalid, for this reason.
    Invalid(String),
    /// A lesson that the user wrote is invalid, for this reason.
    InvalidLesson(String),
}

impl Model {
    /// Opens an activity and stores it, or else handles the error.
    pub fn try_open(&mut self, open: impl FnOnce(&mut Model) -> Result<(), OpenError>) -> Vec<Effect> {
        open(self).map_or_else(|error| self.on_open_error(error), |()| vec![Effect::Save])
    }
}

impl Context {
    /// Fetches what is missing, or shows the error.
    pub fn on_open_error(&mut self, error: OpenError) -> Vec<Effect> {
        match error {
            OpenError::AssetsMissing(fetches) => fetches,
            OpenError::Unknown(name) => self.report_unknown(&name),
            OpenError::Invalid(reason) => self.refuse(reason),
            OpenError::InvalidLesson(reason) => {
                self.notify(Notice::bad("notice.no-lesson", vec![("what", reason)]));
                Vec::new()
            }
        }
    }
}
