//! The page's messages and effects.

use super::activity::Envelope;
use super::coursework::homework::Start;
use super::{
    ActMsg, LinkMsg, PageMsg, PresentMsg, RunMsg, SequenceMsg, TextMsg, TimeMsg, ViewpointMsg, WhyMsg,
};
use crate::address::{Address, Continuation, Place};
use crate::run::select::{Selection, WindowPoint};
use kraftscope_core::id::NodeId;
use kraftscope_scenes::controls::Setting;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// The colour theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Follow the system setting.
    #[default]
    Auto,
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
}

impl Theme {
    /// All themes, in menu order.
    pub const ALL: [Theme; 3] = [Theme::Auto, Theme::Light, Theme::Dark];

    /// `auto`, `light` or `dark`.
    pub const fn name(self) -> &'static str {
        match self {
            Theme::Auto => "auto",
            Theme::Light => "light",
            Theme::Dark => "dark",
        }
    }

    /// The theme with this name, or `Auto` if it is unknown.
    pub fn of(name: &str) -> Theme {
        Theme::ALL.into_iter().find(|theme| theme.name() == name).unwrap_or_default()
    }
}

/// A tab of the dock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Tab {
    /// Lanes over time.
    #[default]
    Timeline,
    /// The list of notes.
    Events,
    /// Kafka's metrics over time.
    Metrics,
    /// The invariants.
    Checks,
    /// The search for a run that violates an invariant.
    BugSearch,
    /// The output of Kafka's command-line tools.
    Tools,
    /// The requests of real clients, and the responses.
    Clients,
}

impl Tab {
    /// All tabs, from left to right.
    pub const ALL: [Tab; 7] =
        [Tab::Clients, Tab::Timeline, Tab::Events, Tab::Metrics, Tab::Tools, Tab::Checks, Tab::BugSearch];

    /// The name used in keys and test ids.
    pub const fn name(self) -> &'static str {
        match self {
            Tab::Timeline => "timeline",
            Tab::Events => "events",
            Tab::Metrics => "metrics",
            Tab::Checks => "checks",
            Tab::BugSearch => "bug-search",
            Tab::Tools => "tools",
            Tab::Clients => "clients",
        }
    }
}

/// The size of one step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum StepSize {
    /// One beat of the scene.
    #[default]
    Beat,
    /// One event: a message delivery, a timer expiry or a user action.
    Action,
    /// Until the next message arrives.
    Message,
    /// Until something notable happens.
    Notable,
}

impl StepSize {
    /// All step sizes.
    pub const ALL: [StepSize; 4] = [StepSize::Beat, StepSize::Action, StepSize::Message, StepSize::Notable];

    /// The name used in keys and test ids.
    pub const fn name(self) -> &'static str {
        match self {
            StepSize::Beat => "beat",
            StepSize::Action => "action",
            StepSize::Message => "message",
            StepSize::Notable => "notable",
        }
    }
}

/// The window's width class.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WidthClass {
    /// Both panels fit beside the stage.
    #[default]
    Wide,
    /// The left panel fits, and the right panel covers the stage.
    Middle,
    /// Neither panel fits, as on a phone.
    Narrow,
}

/// A panel that a phone shows over the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PhonePanel {
    /// The left panel: the lesson or the cluster configuration.
    Left,
    /// The inspector.
    Right,
}

/// A dialog or menu above the page. Only a dialog is stored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Overlay {
    /// The search dialog.
    Search,
    /// The what-ifs of the moment.
    WhatIfs,
    /// The keyboard shortcuts.
    Help,
    /// The menu of a button in the shell, below this point.
    #[serde(skip)]
    Popup(Popup, WindowPoint),
    /// The QR code for what is presented.
    Code,
    /// The counts of a show of hands.
    Hands,
    /// The conditions to wait for.
    Until,
    /// The value of a record that this producer is to send.
    OwnRecord(NodeId),
    /// Saving all work to a file, and loading it.
    Backup,
    /// The import of a real cluster.
    Import,
    /// The form that creates a challenge from the user's own run.
    Make,
    /// The link to share. `None` if a link to this page would not work for anyone else.
    Share(Option<String>),
    /// A text that the browser refused to copy, for the user to copy by hand.
    Copy(String),
    /// The menu of the open lesson, challenge or claim card.
    #[serde(skip)]
    Card(WindowPoint),
    /// The context menu of this target.
    #[serde(skip)]
    Menu(Selection, WindowPoint),
}

impl Overlay {
    /// Whether it is a modal dialog, and not a menu.
    pub const fn is_modal(&self) -> bool {
        !matches!(self, Overlay::Popup(..) | Overlay::Card(_) | Overlay::Menu(..))
    }
}

/// A menu of the shell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Popup {
    /// The languages.
    Lang,
    /// The page's settings, and rarely used actions.
    More,
    /// The modes and the releases.
    Mode,
    /// The most instructive faults.
    Faults,
    /// The runs that the user has left.
    Runs,
    /// The speed and the size of a step.
    Speed,
    /// The branches of the run.
    Branches,
    /// The values of a setting in the picture.
    Setting(Setting),
    /// A menu of the whiteboard.
    Board(BoardMenu),
}

/// A menu of the whiteboard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BoardMenu {
    /// The examples.
    Examples,
    /// The roles of the broker in this row.
    Row(usize),
    /// The values of the high watermark.
    HighWatermark,
    /// The values of `min.insync.replicas`.
    MinIsr,
}

/// A one-line notification.
#[derive(Clone, Debug, PartialEq)]
pub struct Notice {
    /// The translation key of the message.
    pub key: &'static str,
    /// The values for the message's placeholders.
    pub args: Vec<(&'static str, String)>,
    /// An optional button, typically to undo: its label's key and the message that it sends.
    pub back: Option<(&'static str, Box<Msg>)>,
    /// Whether this is an error.
    pub bad: bool,
}

impl Notice {
    /// An informational notice without a button.
    pub fn good(key: &'static str, args: Vec<(&'static str, String)>) -> Notice {
        Notice { key, args, back: None, bad: false }
    }

    /// An error notice without a button.
    pub fn bad(key: &'static str, args: Vec<(&'static str, String)>) -> Notice {
        Notice { key, args, back: None, bad: true }
    }

    /// An error notice with this message.
    pub fn refusal(what: String) -> Notice {
        Notice { key: "notice.refused", args: vec![("what", what)], back: None, bad: true }
    }

    /// Adds the button that returns to the previous run.
    #[must_use]
    pub fn with_way_back(self) -> Notice {
        self.with_button("notice.previous.back", RunMsg::Swap)
    }

    /// Adds a button to the notice.
    #[must_use]
    pub fn with_button(mut self, key: &'static str, msg: impl Into<Msg>) -> Notice {
        self.back = Some((key, Box::new(msg.into())));
        self
    }
}

/// A message to the model.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    /// Playback.
    Time(TimeMsg),
    /// An action on the cluster.
    Act(ActMsg),
    /// Loading or replacing the run.
    Run(RunMsg),
    /// Selection, panels and appearance.
    Page(PageMsg),
    /// The Why card.
    Why(WhyMsg),
    /// The point of view.
    Viewpoint(ViewpointMsg),
    /// The sequence.
    Sequence(SequenceMsg),
    /// The outcome of fetching an asset.
    Text(TextMsg),
    /// Following or creating a link.
    Link(LinkMsg),
    /// Presentation mode.
    Present(PresentMsg),
    /// A message that an activity defines.
    Activity(Rc<Envelope>),
}

macro_rules! wrap {
    ($($variant:ident($msg:ty)),*) => {
        $(impl From<$msg> for Msg {
            fn from(msg: $msg) -> Msg {
                Msg::$variant(msg)
            }
        })*
    };
}

wrap!(Time(TimeMsg), Act(ActMsg), Run(RunMsg), Page(PageMsg), Why(WhyMsg), Viewpoint(ViewpointMsg));
wrap!(Sequence(SequenceMsg), Text(TextMsg), Link(LinkMsg), Present(PresentMsg));

/// Work for the browser to perform after an update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Apply and store the language, theme and presentation mode.
    ApplyAppearance,
    /// Store the run.
    Save,
    /// Copy this text to the clipboard.
    Copy(String),
    /// Download a file with this name and text.
    Download(String, String),
    /// Ask the user to choose a file.
    PickFile,
    /// Store this progress record.
    Progress(String),
    /// Create and show a link to this address.
    Link(Address),
    /// Create and show a link to this answer.
    HandIn(Place),
    /// Fetch this asset.
    Fetch(String),
    /// Move the focus to the element with this id.
    Focus(&'static str),
    /// Scroll a page to its top, and move the focus to its heading.
    ShowHeading,
    /// Open the speaker's window.
    OpenNotes,
    /// Close the speaker's window.
    CloseNotes,
    /// Let a screen take over.
    Handover(Handover),
}

/// Work that a screen does for the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Handover {
    /// Fill in the form that sets homework.
    Assign(Start),
    /// Grade answers.
    Grade {
        /// The answer from a link, if any.
        answer: String,
        /// The text of the open task, if any.
        task: String,
    },
    /// Export in this format, one of those listed by [`Model::exports`](super::Model::exports).
    Export(&'static str),
    /// Open this run of the whiteboard's drawing.
    Continuation(Continuation),
    /// Subscribe to the live cluster.
    Listen,
    /// Send this command to the live cluster.
    SendToCluster(String),
}
