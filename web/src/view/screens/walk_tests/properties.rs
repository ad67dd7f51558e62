//! What must hold after any step of a walk.

use crate::activities::challenge::ChallengeMsg;
use crate::address::{Address, Page, Place};
use crate::model::coursework::name_of;
use crate::model::coursework::record::Record;
use crate::model::{ActMsg, Model, Msg, Overlay, RunMsg, experiment};
use crate::platform::history;
use crate::screens::AppMsg;
use crate::screens::grading::GradingMsg;
use crate::storage;
use crate::store::saving;
use crate::view::app::narration;
use crate::view::screens::test_page::TestPage;
use kraftscope_core::history::Intervention;

/// How much of the page a failure quotes, in characters.
const EXCERPT: usize = 150;
/// The start and the end of the outcome of *Find out*, and of the remark that a plan's step was removed.
const REPORTS: [(&str, &str); 2] = [
    (r#"data-testid="belief-result">"#, "</p>"),
    (r#"<div class="row"><p role="status" data-testid="plan-removed">"#, "</div>"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Property {
    /// The page is the same after a reload.
    Reload,
    /// The page is the same after Back and then Forward.
    BackAndForward,
    /// The page is the same after the browser has been closed, at its bare address.
    Reopen,
    /// The page is the same after the browser has been closed, at the address that it had.
    ReopenAddress,
    /// Someone else sees the same picture and result in the run's link.
    Link,
    /// An exported picture is the one on the screen.
    Export,
}

impl Property {
    pub(super) const ALL: [Property; 6] = [
        Property::Reload,
        Property::BackAndForward,
        Property::Reopen,
        Property::ReopenAddress,
        Property::Link,
        Property::Export,
    ];

    pub(super) fn check(self, page: &mut TestPage) -> Result<(), String> {
        match self {
            Property::Link => return check_link(page),
            Property::Export => return check_export(page),
            Property::Reload | Property::BackAndForward | Property::Reopen | Property::ReopenAddress => {}
        }
        // Like a browser's own menus, the page's close when it is left.
        let is_history = self == Property::BackAndForward;
        page.model.overlay.take_if(|overlay| is_history || !Overlay::is_modal(overlay));
        // Students' answers must not outlast the tab, so neither does the text that is pasted to be graded.
        let is_closed = matches!(self, Property::Reopen | Property::ReopenAddress);
        if is_closed && page.model.page == Some(Page::Grading) {
            page.send(GradingMsg::Type(String::new()));
        }
        page.rest();
        // Nothing is stored of a visit that has only looked at the first screen.
        if !saving::keeps_run(&page.model) {
            return Ok(());
        }
        let before = html(page);
        let state = summary(&page.model);
        let work = Work::of(page);
        match self {
            Property::Reload => page.reload(),
            Property::BackAndForward => drop(page.back() && page.forward()),
            Property::Reopen => page.reopen(""),
            Property::ReopenAddress => page.reopen(&history::fragment()),
            Property::Link | Property::Export => {}
        }
        page.rest();
        page.save();
        compare(&before, &html(page))
            .map_err(|error| format!("{error}\n  was: {state}\n  now: {}", summary(&page.model)))?;
        work.check_kept(page, None)
    }
}

/// The page without the messages that report what has just happened.
fn html(page: &mut TestPage) -> String {
    page.model.dismiss_notice();
    let without = |html: String, (start, end): (&str, &str)| {
        let parts = html
            .split_once(start)
            .and_then(|(before, rest)| Some([before, rest.split_once(end)?.1].concat()));
        parts.unwrap_or(html)
    };
    REPORTS.into_iter().fold(page.render().html, without)
}

fn summary(model: &Model) -> String {
    let beat = model.reel.shot().map(|shot| (shot.beat.kind, shot.beat.from, shot.beat.to, shot.progress));
    let summary = format!("{:?} until {:?} {beat:?}", model.position(), model.playback.end());
    summary.replace("Position { event: StepId", "").replace("time: Time", "")
}

pub(super) fn compare(before: &str, after: &str) -> Result<(), String> {
    if before == after {
        return Ok(());
    }
    // A difference in the words is easier to read than one in the markup.
    let words = |html: &str| -> String {
        html.split('<').map(|part| part.rsplit('>').next().unwrap_or_default()).collect()
    };
    let texts = [words(before), words(after)];
    let [before, after] = if texts[0] == texts[1] { [before, after] } else { [&*texts[0], &*texts[1]] };
    let same = before.chars().zip(after.chars()).take_while(|(one, other)| one == other).count();
    let excerpt = |text: &str| -> String {
        text.chars().skip(same.saturating_sub(EXCERPT / 2)).take(EXCERPT * 2).collect()
    };
    Err(format!("the page differs\n  before: {}\n  after:  {}", excerpt(before), excerpt(after)))
}

fn check_link(page: &mut TestPage) -> Result<(), String> {
    let model = &page.model;
    if model.place().is_some() || model.welcome || model.presentation.is_on || model.origin().is_some() {
        return Ok(());
    }
    // A link names only a scene that exists at its cursor.
    if !model.subject().exists(&model.session.view()) {
        return Ok(());
    }
    let address = Address {
        scene: model.view_name(),
        lang: Some(model.lang),
        plain: Some(model.plain),
        ..Place::Run(model.text()).into()
    };
    let (theirs, state) = history::testing::elsewhere(|| {
        storage::save("lang", model.lang.tag());
        let mut other = TestPage::start(&address.to_string());
        other.rest();
        (picture_and_result(&other.model), summary(&other.model))
    });
    compare(&picture_and_result(model), &theirs)
        .map_err(|error| format!("in a link, {error}\n  was: {}\n  now: {state}", summary(model)))
}

/// An export completes a beat that was paused halfway, and shows the true cluster instead of a point of view.
fn check_export(page: &mut TestPage) -> Result<(), String> {
    if page.model.reel.is_moving() || page.model.shown_viewpoint().is_some() {
        return Ok(());
    }
    let tick = page.render().tick.expect("the scene is drawn");
    let still = page.model.still();
    let is_same = still.now == tick.now && still.shot == tick.shot;
    if is_same { Ok(()) } else { Err(format!("the export differs\n  was: {}", summary(&page.model))) }
}

fn picture_and_result(model: &Model) -> String {
    let is_result = matches!(experiment::prompt(model), Some(experiment::Prompt::Result(_)));
    let result = is_result.then(|| narration(model, None).sentence);
    format!(
        "{:?} {:?} {result:?} {:?}",
        model.subject(),
        model.session.event(),
        model.session.history().digest()
    )
}

/// What the user has built and earned.
pub(super) struct Work {
    /// The actions in their own run, or in the open challenge.
    actions: Vec<String>,
    records: Vec<String>,
}

impl Work {
    pub(super) fn of(page: &TestPage) -> Work {
        let model = &page.model;
        let is_attempt = model.profile().is_attempt && !model.presentation.is_on;
        let is_at_work = model.is_private_run()
            || (is_attempt && model.activity.status().iter().all(|(_, it)| it != true));
        let is_own = is_at_work && model.playback.end().is_none();
        let own = if is_own { model.session.user_interventions() } else { Vec::new() };
        // A run's text describes a message instead of numbering it.
        let line = |done: &Intervention| {
            let line = model.session.line(&done.action);
            let end = done.action.message().and_then(|_| line.find(' ')).unwrap_or(line.len());
            line[..end].to_owned()
        };
        let actions = own.into_iter().map(line).collect();
        Work { actions, records: model.coursework.records.clone() }
    }

    /// Checks that the browser still stores it, unless the step says that it discards some.
    pub(super) fn check_kept(&self, page: &TestPage, step: Option<&AppMsg>) -> Result<(), String> {
        if step.is_some_and(discards) {
            return Ok(());
        }
        let stored = storage::testing::all_shared();
        let is_kept = |action: &&String| stored.contains(&format!(" {action}"));
        if let Some(lost) = self.actions.iter().find(|action| !is_kept(action)) {
            return Err(format!("the action '{lost}' is gone"));
        }
        for before in &self.records {
            let after = Record::read(page.model.record(name_of(before)).unwrap_or_default());
            let known = Record::read(before);
            let is_changed = |(card, answer): (usize, &Option<usize>)| {
                answer.is_some() && after.answers.get(card) != Some(answer)
            };
            if (known.done && !after.done) || known.answers.iter().enumerate().any(is_changed) {
                return Err(format!("the progress '{before}' is now {after:?}"));
            }
        }
        Ok(())
    }
}

/// Whether the control's label says that it takes actions back.
fn discards(msg: &AppMsg) -> bool {
    let AppMsg::Model(msg) = msg else { return false };
    let restarts =
        [ChallengeMsg::Again, ChallengeMsg::Solve].into_iter().any(|restart| *msg == restart.into());
    restarts
        || matches!(
            msg,
            Msg::Act(ActMsg::Undo | ActMsg::Remove(_)) | Msg::Run(RunMsg::StartOver | RunMsg::Fresh)
        )
}
