//! The panels around the stage: the sidebar on the left, the inspector on the right, and the dock.

use super::activity::Rank;
use super::{Context, Model, PhonePanel, Tab, WidthClass};
use serde::{Deserialize, Serialize};

/// Which panels are open.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Panels {
    /// The dock's active tab.
    pub tab: Tab,
    /// A narrated activity is shown with the sandbox's tools around it.
    pub has_tools: bool,
    /// The dock is open.
    pub dock_open: bool,
    /// The left panel is open.
    pub left_open: bool,
    /// The right panel is open.
    pub right_open: bool,
    /// The window's width class.
    #[serde(skip)]
    pub width: WidthClass,
    /// The panel that covers the stage when it does not fit beside it.
    pub phone_panel: Option<PhonePanel>,
}

impl Panels {
    /// The panels with which an activity of this rank starts above these.
    pub(super) fn above(&self, rank: Rank) -> Panels {
        let dock_open = self.dock_open && rank == Rank::Comparison;
        Panels { tab: self.tab, width: self.width, dock_open, ..Panels::default() }
    }
}

impl Model {
    /// Whether the left panel is visible.
    pub fn shows_left(&self) -> bool {
        !(self.presentation.is_on || self.welcome || self.profile().is_narrated)
            && if self.panels.width == WidthClass::Narrow {
                self.panels.phone_panel == Some(PhonePanel::Left)
            } else {
                self.panels.left_open
            }
    }

    /// Whether the right panel is visible.
    pub fn shows_right(&self) -> bool {
        !(self.presentation.is_on || self.is_quiet())
            && if self.panels.width == WidthClass::Wide {
                self.panels.right_open
            } else {
                self.panels.phone_panel == Some(PhonePanel::Right)
            }
    }
}

impl Context {
    /// Shows or hides the left panel, beside the stage or over it.
    pub(super) fn show_left(&mut self, show: bool) {
        match self.panels.width {
            WidthClass::Narrow => self.panels.phone_panel = show.then_some(PhonePanel::Left),
            WidthClass::Middle | WidthClass::Wide => self.panels.left_open = show,
        }
    }

    /// Shows or hides the right panel, beside the stage or over it.
    pub(super) fn show_right(&mut self, show: bool) {
        match self.panels.width {
            WidthClass::Wide => self.panels.right_open = show,
            WidthClass::Middle | WidthClass::Narrow => {
                self.panels.phone_panel = show.then_some(PhonePanel::Right)
            }
        }
    }
}
