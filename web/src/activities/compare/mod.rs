//! Comparisons: one script run on two or three variants of a cluster, with shared playback controls.
//!
//! The focused pane is the page's own session, so selection, menus, inspector and playback work as in any other run.
//! The other panes follow its clock. A user action is applied in every pane where it makes sense. The script is stored
//! as lines with their times, and any change to the past replays it.
//!
//! Invariants: each step of the script happens at the same time in all panes, and a wait ends only when it has ended in
//! all of them.

mod beats;
mod link;
mod outages;
pub(crate) mod pane;
mod script;
mod staging;
pub mod view;

pub use outages::{Outage, outages};
pub use pane::{MAX_PANES, Pane, SkippedLine};
pub use script::{SCRIPTS, Script};
pub use staging::Staging;

use crate::i18n::{Lang, tr};
use crate::model::job::Job;
use crate::model::{Activity, Effect, Model, Notice, PageMsg};
use crate::run::select::{Ask, Selection};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::compare::{Dimension, Variant};
use kraftscope_core::config::{ConfigError, Settings, Value, find};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::keyboard::fold;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::scenario::stand_ins;
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::{Span, Time};
use staging::ViewOptions;

/// Messages for comparisons.
#[derive(Clone, Debug, PartialEq)]
pub enum CompareMsg {
    /// Compare the displayed run across the three modes, or stop comparing.
    Toggle,
    /// Stop comparing.
    Close,
    /// Choose what to compare: `modes`, `releases` or `set`.
    Kind(String),
    /// Include or exclude this mode.
    Mode(Mode),
    /// Set the release of the pane at this index.
    Release(usize, String),
    /// Choose the setting that differs.
    Setting(String),
    /// Set that setting's value in the pane at this index.
    Value(usize, String),
    /// Switch to the script with this name. An empty name means the run that was displayed before.
    Script(String),
    /// Execute this line in every pane where it applies.
    Do(String),
    /// Focus this pane, so that the keyboard and playback controls refer to it.
    Focus(usize),
    /// Toggle between showing only this pane and showing all panes.
    Alone(usize),
    /// A request from a pane's stage.
    Ask(usize, Ask),
    /// Load a comparison from its text.
    Load(String),
}

/// The settings offered for comparison, each with its two initial values.
pub const SETTINGS: &[(&str, [&str; 2])] = &[
    ("min.insync.replicas", ["1", "2"]),
    ("acks", ["1", "all"]),
    ("unclean.leader.election.enable", ["false", "true"]),
    ("replica.lag.time.max.ms", ["10000", "30000"]),
    ("broker.session.timeout.ms", ["3000", "9000"]),
    ("zookeeper.session.timeout.ms", ["6000", "18000"]),
];

/// A comparison.
#[derive(Debug)]
pub struct Compare {
    /// What differs between the panes.
    pub difference: Dimension,
    /// The script's name. Empty for the run that was displayed before.
    pub name: String,
    /// The script.
    pub script: Script,
    /// The panes, from left to right.
    pub panes: Vec<Pane>,
    /// The index of the pane that is the page's session.
    pub focus: usize,
    /// Only the focused pane is drawn. The others keep running and are still measured.
    pub alone: bool,
}

/// How a variant differs from the others.
pub(crate) fn title(lang: Lang, variant: &Variant, base: &Genesis) -> String {
    let name = variant.name(base);
    match variant.mode {
        Some(mode) => {
            let release = name.strip_prefix(mode.name()).unwrap_or_default();
            format!("{}{release}", tr(lang, &format!("mode.{}", mode.name())))
        }
        None => name.replace('=', " = "),
    }
}

impl Compare {
    /// The title of a pane, which says how it differs from the others.
    pub fn title(&self, lang: Lang, pane: usize) -> String {
        self.panes.get(pane).map(|pane| title(lang, &pane.variant, &self.script.base)).unwrap_or_default()
    }

    /// A pane's session. `None` for the focused pane, whose session the model owns.
    pub fn session(&self, pane: usize) -> Option<&Session> {
        self.panes.get(pane)?.session.as_ref()
    }
}

impl Model {
    pub(crate) fn update_compare(&mut self, msg: CompareMsg) -> Vec<Effect> {
        match msg {
            CompareMsg::Toggle if self.activity.comparison().is_some() => return self.close_compare(),
            CompareMsg::Toggle => {
                let script = Script::of_run(&self.session);
                let shows_faults = self.selected.and_then(Selection::partition).is_none();
                self.compare(
                    String::new(),
                    script,
                    Dimension::Modes(Mode::ALL.to_vec()),
                    ViewOptions { shows_faults, ..ViewOptions::default() },
                );
            }
            CompareMsg::Close => return self.close_compare(),
            CompareMsg::Load(text) => self.load_compare(&text),
            CompareMsg::Script(name) => self.change_script(name),
            CompareMsg::Kind(_)
            | CompareMsg::Mode(_)
            | CompareMsg::Release(..)
            | CompareMsg::Setting(_)
            | CompareMsg::Value(..) => self.change_differ(msg),
            CompareMsg::Do(line) => {
                self.do_everywhere(&line);
                // The panes differ only as time passes. Playing moves the focus, which would replace a maximised pane.
                self.player.playing |= self.activity.comparison().is_some_and(|compare| !compare.alone);
            }
            CompareMsg::Focus(pane) => self.focus_pane(pane),
            CompareMsg::Alone(pane) => {
                self.focus_pane(pane);
                if let Some(compare) = self.activity.comparison_mut() {
                    compare.alone = !compare.alone;
                }
            }
            CompareMsg::Ask(pane, ask) => {
                self.focus_pane(pane);
                return self.asked(ask);
            }
        }
        vec![Effect::Save]
    }

    /// The session of a pane.
    pub fn pane_session(&self, pane: usize) -> &Session {
        self.activity.comparison().and_then(|compare| compare.session(pane)).unwrap_or(&self.session)
    }

    /// The run or comparison as text.
    pub fn text(&self) -> String {
        match self.activity.comparison() {
            Some(compare) => link::text(compare, self.session.now()),
            None => match &self.job {
                // Never store or share a partially loaded run.
                Some(Job::Read(_, text)) => text.clone(),
                _ => self.session.text(),
            },
        }
    }

    /// Shows the script in all variants of `differ`.
    fn compare(&mut self, name: String, script: Script, difference: Dimension, options: ViewOptions) {
        match pane::all(&script, &difference) {
            Ok(mut panes) => {
                let Some(first) = panes.first_mut().and_then(|pane| pane.session.take()) else { return };
                let compare = Compare { difference, name, script, panes, focus: 0, alone: false };
                // Panes are narrow, so a comparison starts with one partition. A later change keeps the scene.
                let subject = match self.activity.comparison() {
                    Some(_) => self.subject(),
                    None => {
                        Subject::Partition(self.selected.and_then(Selection::partition).unwrap_or_default())
                    }
                };
                self.enter(Activity::Compare(Box::new(compare)), first);
                self.reel.subject = subject;
                self.begin_job(Job::Stage(Staging::new(options)));
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// Resumes the previous activity, with a notice that offers to reopen the comparison.
    pub(crate) fn close_compare(&mut self) -> Vec<Effect> {
        if self.activity.comparison().is_none() {
            return Vec::new();
        }
        self.job = None;
        let text = self.text();
        self.leave();
        let notice = Notice::good("compare.closed", Vec::new());
        self.notify(notice.with_button("compare.reopen", CompareMsg::Load(text)));
        let mut effects = vec![Effect::Save];
        if self.activity.is_guided() {
            // The language may have changed while it was suspended.
            effects.extend(self.translate(self.lang, PageMsg::SetLang(self.lang)));
        }
        effects
    }

    fn focus_pane(&mut self, pane: usize) {
        if self.swap_pane(pane) {
            self.reset_view();
        }
    }

    /// Makes a pane's session the page's. Returns whether it was another before.
    fn swap_pane(&mut self, pane: usize) -> bool {
        let Some(compare) = self.activity.comparison_mut().filter(|compare| compare.focus != pane) else {
            return false;
        };
        let Some(next) = compare.panes.get_mut(pane).and_then(|pane| pane.session.take()) else {
            return false;
        };
        let old = std::mem::replace(&mut self.session, next);
        if let Some(left) = compare.panes.get_mut(compare.focus) {
            left.session = Some(old);
        }
        compare.focus = pane;
        true
    }

    /// Seeks every pane to `time`. Does nothing outside a comparison.
    pub(crate) fn seek_all(&mut self, time: Time) {
        if let Some(compare) = self.activity.comparison() {
            let options =
                ViewOptions { focus: compare.focus, alone: compare.alone, ..ViewOptions::default() };
            self.begin_job(Job::Stage(Staging::to(time, options)));
        }
    }

    /// Seeks the unfocused panes to `time`.
    pub(crate) fn align(&mut self, time: Time) {
        let Some(compare) = self.activity.comparison_mut() else { return };
        for session in compare.panes.iter_mut().filter_map(|pane| pane.session.as_mut()) {
            session.seek_time(time);
        }
    }

    /// Executes the line now in every pane, and reports the panes where it does not apply.
    pub(crate) fn do_everywhere(&mut self, line: &str) {
        let at = self.player.time().max(self.session.now());
        let Some(compare) = self.activity.comparison_mut() else { return };
        compare.script.add(at, line);
        let mut done = 0;
        for (number, pane) in compare.panes.iter_mut().enumerate() {
            let session = if number == compare.focus {
                &mut self.session
            } else {
                let Some(session) = pane.session.as_mut() else { continue };
                session
            };
            session.seek_time(at);
            let skipped = pane::act(session, at, line);
            done += u32::from(skipped.is_empty());
            pane.skipped.retain(|known| known.at < at);
            pane.skipped.extend(skipped);
        }
        self.player.notice();
        self.welcome = false;
        let key = if done > 0 { "notice.done" } else { "compare.nowhere" };
        let notice = Notice::good(key, vec![("action", line.to_owned())]);
        self.notify(notice.with_button("notice.undo", crate::model::ActMsg::Undo));
        self.follow();
    }

    /// Undoes the last line of the script.
    pub(crate) fn undo_everywhere(&mut self) {
        let now = self.session.now().max(self.player.time());
        let Some(compare) = self.activity.comparison_mut() else { return };
        let mut script = compare.script.clone();
        match script.remove_last(now) {
            Some(at) => {
                let name = compare.name.clone();
                let difference = compare.difference.clone();
                let focus = compare.focus;
                let alone = compare.alone;
                let notice = Some(Notice::good("notice.undone", Vec::new()));
                self.compare(
                    name,
                    script,
                    difference,
                    ViewOptions { at: Some(at), focus, alone, notice, ..ViewOptions::default() },
                );
            }
            None => self.notify(Notice::good("notice.nothing-to-undo", Vec::new())),
        }
    }

    fn change_script(&mut self, name: String) {
        let Some(compare) = self.activity.comparison() else { return };
        let (script, difference) = match script::find(&name) {
            Some(text) => match Script::of_text(text) {
                Ok(mut found) => {
                    // The panes show the first partition, so its leader must not be the ZooKeeper controller, which
                    // a script that crashes only a leader would spare.
                    found.base.topics.iter_mut().for_each(|topic| _ = topic.first_broker.get_or_insert(2));
                    let asked = Dimension::of_text(text).unwrap_or_else(|| compare.difference.clone());
                    (found, asked)
                }
                Err(what) => return self.notify(Notice::refusal(what)),
            },
            None => (
                Script::of_run(self.suspended_session().unwrap_or(&self.session)),
                compare.difference.clone(),
            ),
        };
        self.reel.subject = Subject::Partition(TopicPartition::default());
        self.compare(
            name,
            script,
            difference,
            ViewOptions { play: true, shows_faults: true, ..ViewOptions::default() },
        );
    }

    fn change_differ(&mut self, msg: CompareMsg) {
        let Some(compare) = self.activity.comparison() else { return };
        let Some(difference) = changed(&compare.difference, msg, &compare.script.base.settings) else {
            return;
        };
        let at = self.session.now();
        let name = compare.name.clone();
        let script = compare.script.clone();
        self.compare(name, script, difference, ViewOptions { at: Some(at), ..ViewOptions::default() });
    }

    fn load_compare(&mut self, text: &str) {
        let difference = Dimension::of_text(text).unwrap_or_else(|| Dimension::Modes(Mode::ALL.to_vec()));
        match Script::of_text(text) {
            Ok(script) => {
                self.compare(
                    String::new(),
                    script,
                    difference,
                    ViewOptions { at: link::cursor(text), ..ViewOptions::default() },
                );
                self.report_stand_in(stand_ins(text).first());
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// Advances all panes by `wall` milliseconds. The pane with the earliest next event steps first.
    pub(crate) fn pass_all(&mut self, wall: f64, go_on: impl Fn() -> bool) -> bool {
        let adaptive = !matches!(self.player.pace, crate::run::player::Pace::Constant(_));
        let mut left = Some(wall);
        let mut happened = false;
        while let Some(wall) = left {
            let mut ahead = self.session.outlook(adaptive);
            let mut first = None;
            let Some(compare) = self.activity.comparison_mut() else { break };
            for (number, pane) in compare.panes.iter().enumerate() {
                let Some(session) = &pane.session else { continue };
                let other = session.outlook(adaptive);
                if other.next.is_some_and(|next| ahead.next.is_none_or(|known| next < known)) {
                    ahead.next = other.next;
                    first = Some(number);
                }
                ahead.now = ahead.now.max(other.now);
                ahead.flight = shortest(ahead.flight, other.flight);
                ahead.routine = shortest(ahead.routine, other.routine);
            }
            left = self.player.advance(wall, &ahead);
            if left.is_some() {
                let session = match first {
                    Some(number) => compare.panes[number].session.as_mut().unwrap_or(&mut self.session),
                    None => &mut self.session,
                };
                if !session.roll() {
                    break;
                }
                happened = true;
                if session.is_news() {
                    self.player.notice();
                }
                if left.is_some() && !(go_on() && self.player.moves()) {
                    left = None;
                }
            }
        }
        self.session.arrive();
        if let Some(compare) = self.activity.comparison_mut() {
            compare.panes.iter_mut().filter_map(|pane| pane.session.as_mut()).for_each(Session::arrive);
        }
        happened
    }
}

fn shortest(one: Option<Span>, other: Option<Span>) -> Option<Span> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        (one, other) => one.or(other),
    }
}

/// Two values of a setting worth comparing: the run's value and another one.
fn two_values(key: &str, settings: &Settings) -> Option<[String; 2]> {
    if let Some((_, known)) = SETTINGS.iter().find(|(other, _)| *other == key) {
        return Some(known.map(str::to_owned));
    }
    let setting = find(key)?;
    let value = settings.get(key)?;
    let other = match value {
        Value::Bool(yes) => (!yes).to_string(),
        Value::Number(number) => {
            let double = (number * 2).max(1).to_string();
            if setting.parse(&double).is_ok() { double } else { (number / 2).to_string() }
        }
        Value::Ratio(hundredths) => Value::Ratio(if hundredths == 100 { 50 } else { 100 }).to_string(),
        // The parse error lists the valid values.
        _ => match setting.parse("?") {
            Err(ConfigError::NotAChoice { choices, .. }) => {
                choices.into_iter().find(|choice| setting.parse(choice) != Ok(value))?.to_owned()
            }
            _ => "a,b,c".to_owned(),
        },
    };
    Some([value.to_string(), other])
}

/// The variants after applying `msg`, or `None` if it changes nothing.
fn changed(difference: &Dimension, msg: CompareMsg, settings: &Settings) -> Option<Dimension> {
    let next = match (difference, msg) {
        (_, CompareMsg::Kind(kind)) => match kind.as_str() {
            "releases" => Dimension::Releases(vec![Release::V0_10, Release::V4_1]),
            "set" => {
                let (key, values) = SETTINGS.first()?;
                Dimension::Setting((*key).to_owned(), values.map(str::to_owned).to_vec())
            }
            _ => Dimension::Modes(Mode::ALL.to_vec()),
        },
        (Dimension::Modes(modes), CompareMsg::Mode(mode)) => {
            let with = !modes.contains(&mode);
            let keeps = |other: &Mode| if *other == mode { with } else { modes.contains(other) };
            let chosen: Vec<Mode> = Mode::ALL.into_iter().filter(keeps).collect();
            (chosen.len() >= 2).then_some(Dimension::Modes(chosen))?
        }
        (Dimension::Releases(releases), CompareMsg::Release(place, name)) => {
            let mut releases = releases.clone();
            *releases.get_mut(place)? = Release::parse(&name)?;
            Dimension::Releases(releases)
        }
        (Dimension::Setting(..), CompareMsg::Setting(key)) => {
            let values = two_values(&key, settings)?;
            Dimension::Setting(key, values.to_vec())
        }
        (Dimension::Setting(key, values), CompareMsg::Value(place, text)) => {
            let mut values = values.clone();
            *values.get_mut(place)? = fold(text.trim()).into_owned();
            Dimension::Setting(key.clone(), values)
        }
        _ => return None,
    };
    (next != *difference).then_some(next)
}

#[cfg(test)]
mod tests;
