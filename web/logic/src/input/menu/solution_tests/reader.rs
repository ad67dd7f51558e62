//! A user who sees only the picture and the menus, and takes time to read them.

use crate::i18n::{Lang, tr};
use crate::input::menu::{self, Item};
use crate::model::{Model, Overlay, PageMsg, Popup, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use kraftscope_core::node::Command;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::{Hit, Stage, Target};
use kraftscope_tutorials::{Lesson, verb};

const FRAME_MS: f64 = 100.0;
/// The frames before each action: 20 s.
const READING_FRAMES: u32 = 200;
/// The frames after which a wait is given up: 10 minutes.
const MAX_WAIT_FRAMES: u32 = 6000;
/// A solution's pause of up to this many microseconds only lets an action take effect, so nobody presses a button for it.
const MAX_SETTLING_MICROS: u64 = 1_000_000;
/// The stage beside a challenge on a laptop.
const STAGE: (f64, f64) = (1022.0, 558.0);

pub(super) struct Reader {
    pub(super) model: Model,
    /// The names of all targets and menu items that were on offer, in lower case.
    pub(super) seen: Vec<(Lang, String)>,
}

impl Reader {
    /// Performs a solution's actions through the menus, and then waits for the goal.
    pub(super) fn solve(&mut self, solution: &[String]) -> Result<(), String> {
        let is_wait = |line: &String| matches!(verb(line), Some("run" | "until"));
        for step in solution.split_inclusive(|line| !is_wait(line)) {
            let Some((line, waits)) = step.split_last().filter(|(line, _)| !is_wait(line)) else { break };
            for wait in waits {
                self.wait(wait)?;
            }
            self.perform(line)?;
        }
        self.play_until(|_| false)
    }

    fn is_solved(&self) -> bool {
        self.model.activity.status().contains(&("reached", true.into()))
    }

    fn frame(&mut self) {
        self.model.work(|| true);
        self.model.pass(FRAME_MS, || true);
        self.model.judge();
    }

    /// Watches, and presses Play whenever playback stops.
    fn play_until(&mut self, is_over: impl Fn(&Model) -> bool) -> Result<(), String> {
        for _ in 0..MAX_WAIT_FRAMES {
            if self.is_solved() || is_over(&self.model) {
                return Ok(());
            }
            if !self.model.plays_beats() {
                self.model.send(TimeMsg::Toggle);
            }
            self.frame();
        }
        Err(format!("still waiting at {}", self.model.session.now()))
    }

    fn wait(&mut self, line: &str) -> Result<(), String> {
        let mut future = self.model.session.history().clone();
        Lesson::play(&mut future, &[line.to_owned()])?;
        if verb(line) == Some("run") && future.now().since(self.model.session.now()).0 <= MAX_SETTLING_MICROS
        {
            return Ok(());
        }
        self.play_until(|model| model.session.event() >= future.event())
    }

    /// Reads, and then chooses the item for this line. A few records are sent one at a time.
    fn perform(&mut self, line: &str) -> Result<(), String> {
        let mut sent = 0;
        loop {
            (0..READING_FRAMES).for_each(|_| self.frame());
            if self.is_solved() {
                return Ok(());
            }
            self.look();
            let wanted = self.model.session.read(line)?;
            let offers = self.offers().into_iter().filter(|(_, item)| performs(item, &wanted));
            let excess =
                |item: &Item| (item.actions.len(), records(&item.actions).abs_diff(records(&wanted)));
            let (open, item) =
                offers.min_by_key(|(_, item)| excess(item)).ok_or(format!("no menu has '{line}'"))?;
            self.model.send(open);
            if matches!(self.model.overlay, Some(Overlay::Popup(..))) {
                self.model.send(PageMsg::Close);
            }
            self.model.send(item.msg());
            if let Some(refusal) = self.model.refusal() {
                return Err(refusal);
            }
            sent += records(&item.actions);
            if sent >= records(&wanted) {
                return Ok(());
            }
        }
    }

    fn targets(&self) -> Vec<Target> {
        let model = &self.model;
        let mut targets = model.words(|words| {
            let stage = Stage { hidden: &model.hidden(), ..Stage::new(*words, model.subject(), STAGE) };
            stage.still(&model.session.snapshot(model.subject()), model.player.time()).targets
        });
        targets.retain(|target| !matches!(target.hit, Hit::Flight(_) | Hit::Timer(..)));
        targets
    }

    /// The first item of each menu.
    pub(super) fn first_items(&self) -> Vec<Item> {
        let menus =
            self.targets().into_iter().map(|target| menu::of(Selection::from(target.hit), &self.model));
        menus.filter_map(|menu| menu.first.into_iter().next()).collect()
    }

    /// The items that are one click away, each with that click. *More actions* stays closed.
    fn offers(&self) -> Vec<(PageMsg, Item)> {
        let at = WindowPoint::default();
        let mut offers = Vec::new();
        for target in self.targets().iter().map(|target| Selection::from(target.hit)) {
            let items = menu::of(target, &self.model).first;
            offers.extend(items.into_iter().map(|item| (PageMsg::Ask(Ask::Click(target, at)), item)));
        }
        if !self.model.is_quiet() {
            let open = PageMsg::Open(Overlay::Popup(Popup::Faults, at));
            offers.extend(menu::faults(&self.model).into_iter().map(|item| (open.clone(), item)));
        }
        offers
    }

    fn look(&mut self) {
        let own = self.model.lang;
        for lang in Lang::WRITTEN {
            self.model.lang = lang;
            let mut names: Vec<String> = self.offers().iter().map(|(_, item)| item.label(lang)).collect();
            names.extend(self.targets().into_iter().map(|target| target.label));
            names.extend((!self.model.is_quiet()).then(|| tr(lang, "toolbar.break")));
            self.seen.extend(names.iter().map(|name| (lang, name.to_lowercase())));
        }
        self.model.lang = own;
    }
}

/// The number of records that these actions send.
fn records(actions: &[Action]) -> u32 {
    match actions {
        [Action::Call(_, Command::Send { count, .. })] => *count,
        [Action::Call(_, Command::SendValue { .. })] => 1,
        _ => 0,
    }
}

/// Whether an item has these actions, apart from the details that a menu chooses for the user.
fn performs(item: &Item, wanted: &[Action]) -> bool {
    use Action::{Ask, Call, Crash, Heal, HealAll, PauseFor};
    let is_like = |one: Action, other: Action| match (one, other) {
        (Call(a, _), Call(b, _)) if records(&[one]) > 0 => a == b && records(&[other]) > 0,
        (
            Call(_, Command::Reassign { partition: a, target: Some(these) }),
            Call(_, Command::Reassign { partition: b, target: Some(those) }),
        ) => a == b && these.sorted() == those.sorted(),
        (Ask(a), Call(_, b)) => a == b,
        (PauseFor(a, _), PauseFor(b, _)) => a == b,
        (Crash(a, _), Crash(b, _)) if item.name == "crash-site" => a == b,
        (HealAll, Heal(_)) => item.name == "rejoin-site",
        _ => one == other,
    };
    wanted.iter().all(|one| item.actions.iter().any(|other| is_like(*one, *other)))
}
