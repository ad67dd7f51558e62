//! Shortcuts for the tests of this screen and of its view.

use crate::screens::incident::Incident;
use crate::screens::test_page::TestPage;

pub const NAME: &str = "01-missing-copies";

pub fn incident(page: &TestPage) -> &Incident {
    page.screens.incident.as_ref().expect("an incident is open")
}
