//! Passes playback's reports to everything that reacts to them.

use super::{Model, experiment};
use crate::run::playback::Report;
use std::mem;

impl Model {
    /// Delivers the waiting reports, oldest first: to the experiment, to the open activity, and then to the screens.
    pub(crate) fn deliver_reports(&mut self) {
        while let Some(report) = self.playback.next_report() {
            experiment::on_report(self, report);
            self.drive(|activity, cx| activity.on_report(cx, report));
            if !self.reports_for_screens.contains(&report) {
                self.reports_for_screens.push(report);
            }
        }
    }

    /// Reports that the cursor may have moved. A lesson then checks its goal.
    pub fn report_move(&mut self) {
        self.announce(Report::Moved);
    }

    /// Adds a report, and delivers it at once.
    pub(crate) fn announce(&mut self, report: Report) {
        self.playback.report(report);
        self.deliver_reports();
    }

    /// The kinds of reports since the last call. The model cannot call a screen, so a screen fetches them.
    pub fn take_reports(&mut self) -> Vec<Report> {
        self.deliver_reports();
        mem::take(&mut self.reports_for_screens)
    }
}
