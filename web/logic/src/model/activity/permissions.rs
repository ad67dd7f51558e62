//! What an activity lets the user do. The model enforces it, and the views offer nothing else.

use super::Intent;
use crate::model::{Model, Msg, Notice, PageMsg, TimeMsg};
use kraftscope_core::beats::Position;
use kraftscope_scenes::sequence::Horizon;
use kraftscope_tutorials::{Beginning, Challenge};

/// What the user may do now.
#[derive(Debug)]
pub struct Permissions<'a> {
    /// Act on the cluster.
    pub act: Act,
    /// The rules that forbid some actions, and the start before which there may be none.
    pub limits: Option<(&'a Challenge, &'a Beginning)>,
    /// Move through the run.
    pub seek: Seek,
    /// Take an action that moves the cursor, such as losing a past message or skipping to a timeout.
    pub seek_to_act: bool,
    /// Search the future for the moment when a node corrects a belief.
    pub look_ahead: bool,
    /// The earliest position to step back to.
    pub floor: Option<Position>,
    /// How much of the run its sequence may show.
    pub horizon: Horizon,
    /// Have the picture explained.
    pub explain: Explain,
    /// Click on the stage, and choose the scene and the point of view.
    pub inspect: bool,
    /// Look closer at one run: zoom into a scene, follow a record, see as a node or open the dock.
    pub close_up: bool,
    /// Use the stage's keyboard shortcuts. Otherwise those keys belong to the browser.
    pub shortcuts: bool,
    /// Leave for a what-if.
    pub what_if: bool,
    /// Override a decision, and leave for its consequence.
    pub consequence: bool,
    /// Run variants of the cluster.
    pub vary: bool,
    /// Start a presentation.
    pub present: bool,
    /// Leave while the run is still loading.
    pub abandon_job: bool,
}

/// What becomes of an action on the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// It changes the run.
    Freely,
    /// It changes a copy of the run.
    AsWhatIf,
    /// It is refused, with the notice that has this key.
    Never(Option<&'static str>),
}

/// How the user may move through the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Seek {
    /// Anywhere.
    Freely,
    /// Only by playing and stepping.
    Stepwise,
    /// Not at all, because the stage is covered.
    Never,
}

/// When the page explains the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Explain {
    /// Also on a click on a watermark, crown, vote, ISR or record.
    OnClick,
    /// Only when asked, because a task needs clicks for its menus.
    OnRequest,
    /// Never, because that would give an answer away.
    Never,
}

impl Permissions<'_> {
    /// The permissions of the sandbox.
    pub fn usual(model: &Model) -> Self {
        Permissions {
            act: Act::Freely,
            limits: None,
            seek: Seek::Freely,
            seek_to_act: true,
            look_ahead: true,
            floor: None,
            horizon: Horizon::Future,
            explain: Explain::OnClick,
            inspect: true,
            close_up: true,
            shortcuts: true,
            what_if: model.presentation.is_on && !model.session.is_large(),
            consequence: true,
            vary: true,
            present: true,
            abandon_job: false,
        }
    }

    /// The same, for a run that cannot be left for an excursion.
    pub fn without_excursions(model: &Model) -> Self {
        Permissions { what_if: false, consequence: false, ..Permissions::usual(model) }
    }
}

impl Model {
    /// What the open activity lets the user do.
    pub fn permissions(&self) -> Permissions<'_> {
        self.activity.permissions(self)
    }

    /// Whether the run can only be watched.
    pub fn is_recording(&self) -> bool {
        matches!(self.permissions().act, Act::Never(_))
    }

    /// Whether the page offers what-ifs.
    pub fn offers_what_ifs(&self) -> bool {
        let is_staged = self.page.is_none() && !self.shows_slide();
        is_staged && self.job.is_none() && !self.session.is_fed() && self.permissions().what_if
    }

    /// Whether messages and timers can be touched to start a what-if.
    pub fn invites_touch(&self) -> bool {
        self.permissions().act == Act::AsWhatIf && self.offers_what_ifs()
    }

    /// Whether a Why card may offer other answers. The run must be Kafka's own.
    pub fn may_override(&self) -> bool {
        let history = self.session.history();
        self.permissions().consequence
            && history.genesis().settings.rule.is_none()
            && history.rule_override().is_none()
    }

    /// Returns whether the message is not permitted, and shows any notice about that.
    pub(in crate::model) fn maybe_refuse(&mut self, msg: &Msg) -> bool {
        let Permissions { act, seek, inspect, vary, present, .. } = self.permissions();
        let is_refused = match msg {
            Msg::Time(msg) => seek == Seek::Never || (seek == Seek::Stepwise && !is_stepwise(msg)),
            Msg::Page(PageMsg::Ask(_) | PageMsg::Scene(_)) | Msg::Viewpoint(_) => !inspect,
            Msg::Present(_) => !present && !self.presentation.is_on,
            Msg::Act(_) => matches!(act, Act::Never(_)),
            Msg::Activity(_) => msg.intent() == Some(Intent::Vary) && !vary,
            _ => false,
        };
        if is_refused && let (Msg::Act(_) | Msg::Activity(_), Act::Never(Some(key))) = (msg, act) {
            self.notify(Notice::good(key, Vec::new()));
        }
        is_refused
    }
}

const fn is_stepwise(msg: &TimeMsg) -> bool {
    use TimeMsg::{Back, Faster, Forward, Pause, Play, SetPace, Slower, ToEnd, ToStart, Toggle};
    matches!(msg, Toggle | Play | Pause | Forward | Back | ToStart | ToEnd | SetPace(_) | Faster | Slower)
}
