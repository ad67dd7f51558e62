//! What the caption says and offers at a stop.

use super::{Scope, Stop, overview};
use crate::i18n::caption::{self, Caption, Phrase};
use crate::i18n::outcome::{self, Run};
use crate::i18n::{Lang, t, tr};
use crate::model::beats::plain;
use crate::model::{ActMsg, Model, Msg, TimeMsg};
use crate::run::deadline::Deadline;
use crate::run::report::Report;
use kraftscope_core::account;
use kraftscope_core::beats::{Kind, Position, Subject, Timeout};
use kraftscope_core::id::TopicPartition;
use kraftscope_core::sim::action::Action;
use kraftscope_scenes::wire::Wire;
use std::cell::RefCell;
use std::rc::Rc;

/// The reason for a stop.
#[derive(Clone, Debug)]
pub enum Prompt {
    /// A process has failed, but these messages had already left it.
    Wire(Wire),
    /// The next beat would skip towards a timeout.
    Deadline(Deadline),
    /// The next beat would skip time, which does not bring the goal nearer. This timer would run meanwhile.
    Turn(Option<Timeout>),
    /// Nothing more happens until the controller's next check for unclean elections.
    UncleanElection(TopicPartition),
    /// The cluster has settled.
    Result(Rc<Conclusion>),
}

/// The outcome of the run from `start` to its stop.
#[derive(Debug)]
pub struct Conclusion {
    start: Position,
    /// The wording is kept, because it takes a replay.
    report: RefCell<Option<(Lang, Subject, Rc<Report>)>>,
}

/// A button beside the caption.
#[derive(Clone, Debug, PartialEq)]
pub struct PromptButton {
    /// The test id.
    pub id: String,
    /// Its text.
    pub label: String,
    /// Its style class.
    pub look: &'static str,
    /// The message that it sends.
    pub msg: Msg,
}

impl Prompt {
    pub(super) fn result(start: Position) -> Prompt {
        Prompt::Result(Rc::new(Conclusion { start, report: RefCell::default() }))
    }
}

impl Model {
    /// The prompt on the screen.
    pub fn prompt(&self) -> Option<Prompt> {
        if self.shows_sequence() || self.scope().is_none() {
            return None;
        }
        self.shown_stop().map(|stop| stop.prompt.clone()).or_else(|| self.wire_prompt())
    }

    fn shown_stop(&self) -> Option<&Stop> {
        self.experiment.stops.shown(self.position(), self.session.past())
    }

    /// Whether playback has stopped between two beats. The picture then omits the arrows and labels of the last one.
    pub fn is_between_beats(&self) -> bool {
        self.shown_stop().is_some() && self.scope().is_some()
    }

    /// The offer to lose what is on the wire, for as long as the sender's failure is on the screen.
    pub(super) fn wire_prompt(&self) -> Option<Prompt> {
        let beat = &self.reel.shot()?.beat;
        if !matches!(beat.kind, Kind::Crash | Kind::Pause) || self.session.event() < beat.to.event {
            return None;
        }
        Wire::of(&self.session.view(), self.subject()).map(Prompt::Wire)
    }

    /// The caption of the prompt on the screen.
    pub fn prompt_caption(&self) -> Option<Caption> {
        Some(match self.prompt()? {
            Prompt::Wire(wire) => self.words(|words| wire.caption(words)),
            Prompt::Deadline(_) if self.presentation.is_on => self.question_for_room(),
            Prompt::Deadline(deadline) => self.deadline_caption(deadline),
            Prompt::Turn(Some(timeout)) => {
                let args = [("setting", timeout.setting().to_owned())];
                self.words(|words| caption::from_key(words, "prompt.timer", &args, &[]))
            }
            Prompt::Turn(None) => self.words(|words| caption::from_key(words, "prompt.turn", &[], &[])),
            Prompt::UncleanElection(partition) => self.words(|words| {
                let interval = words.span(self.session.genesis().settings.unclean_leader_election_interval);
                let args = [("partition", words.partition(partition)), ("interval", interval)];
                plain(words.tell("stuck.NoLeaderOnlyIsrMemberDown.unclean", &args), String::new())
            }),
            Prompt::Result(_) => self.result_caption(&*self.experiment_report()?),
        })
    }

    fn time_until(&self, deadline: Deadline) -> String {
        self.words(|words| words.span(caption::rounded(deadline.time.since(self.position().time))))
    }

    fn deadline_caption(&self, deadline: Deadline) -> Caption {
        let timer = deadline.countdown;
        self.words(|words| {
            let args = [
                ("node", words.node(timer.node)),
                ("span", self.time_until(deadline)),
                ("limit", words.span(caption::rounded(timer.limit))),
                ("setting", timer.timeout.setting().to_owned()),
            ];
            let key = format!("prompt.deadline.{}", deadline.expiry.name());
            let rule = || match timer.timeout {
                Timeout::BrokerSession => words.tell("prompt.session-rule", &args),
                timeout => words.tell(&format!("beat.wait.{}.why", timeout.name()), &args),
            };
            let why = self
                .records_at_stake()
                .or_else(|| crate::why::older_write(&self.session, words))
                .unwrap_or_else(rule);
            Caption { why, ..caption::from_key(words, &key, &args, &[timer.node]) }
        })
    }

    /// The sentence for acknowledged records of this scene that only one broker has.
    pub(in crate::model) fn records_at_stake(&self) -> Option<String> {
        if self.session.is_large() {
            return None;
        }
        let view = self.session.view();
        let rows = self.subject().partitions(&view);
        let mut counts =
            rows.filter_map(|row| account::single_copies(self.session.history().sim(), row.partition));
        let (holder, count) = counts.find(|(_, count)| *count > 0)?;
        Some(self.words(|words| {
            words.tell("outcome.single", &[("n", count.to_string()), ("node", words.node(holder))])
        }))
    }

    fn result_caption(&self, report: &Report) -> Caption {
        let gap = if self.lang == Lang::Chinese { "" } else { " " };
        let mut caption = plain(report.verdict.clone(), report.reason.clone());
        let key = if self.is_goal_open() { "prompt.missed" } else { "prompt.result" };
        caption.phrases.insert(0, Phrase { text: tr(self.lang, key) + gap, strong: true, node: None });
        caption
    }

    /// The result at which playback has stopped.
    pub(in crate::model) fn experiment_report(&self) -> Option<Rc<Report>> {
        let Prompt::Result(conclusion) = self.prompt()? else { return None };
        let mut known = conclusion.report.borrow_mut();
        known.take_if(|(lang, subject, _)| (*lang, *subject) != (self.lang, self.subject()));
        let (.., report) = known
            .get_or_insert_with(|| (self.lang, self.subject(), Rc::new(self.report_since(conclusion.start))));
        Some(Rc::clone(report))
    }

    fn report_since(&self, start: Position) -> Report {
        let history = self.session.history();
        let mut report = self.words(|words| {
            if self.session.is_large() {
                return overview::report(words, &self.session);
            }
            Report::of(outcome::of_run(words, self.subject(), Run::new(history, start)), &[String::new()])
        });
        if self.scope() == Some(Scope::Free)
            && report.runs.first().is_some_and(|run| run.sheet.harms.is_empty())
        {
            self.words(|words| super::safeguard::explain(words, history, start, &mut report));
        }
        if let Some(syllabus) = self.profile().syllabus {
            report.restrict(self.lang, syllabus);
        }
        report
    }

    fn is_goal_open(&self) -> bool {
        matches!(self.scope(), Some(Scope::Challenge(_) | Scope::Task(_)))
    }

    /// The buttons of the prompt on the screen.
    pub fn prompt_buttons(&self) -> Vec<PromptButton> {
        let Some(prompt) = self.prompt() else { return Vec::new() };
        let button = |id: &str, args: &[(&str, String)], look, msg: Msg| {
            let label = t(self.lang, &format!("prompt.button.{id}"), args);
            PromptButton { id: id.to_owned(), label, look, msg }
        };
        let mut buttons = Vec::new();
        let is_missed = matches!(prompt, Prompt::Result(_)) && self.is_goal_open();
        if (is_missed || self.experiment.stops.is_revisited()) && self.last_choice().is_some() {
            buttons.push(button("last-stop", &[], "", ActMsg::LastStop.into()));
        }
        if let Prompt::Result(_) = prompt
            && let Some(send) = self.impaired_partition().and_then(|it| self.missing_record(it))
            && self.scope() == Some(Scope::Free)
        {
            buttons.push(button("send", &[], "", ActMsg::Do(vec![send]).into()));
        }
        let play = TimeMsg::Play.into();
        match prompt {
            Prompt::Wire(wire) => {
                let args = [("n", wire.packets.len().to_string())];
                if self.permissions().limits.is_none_or(|(rules, _)| !rules.forbids("drop")) {
                    let lose = ActMsg::Do(wire.packets.iter().copied().map(Action::Drop).collect());
                    buttons.push(button(
                        &format!("lose-{}", wire.payload.name()),
                        &args,
                        "is-harm",
                        lose.into(),
                    ));
                }
                buttons.extend((!self.player.playing).then(|| button("let-arrive", &args, "", play)));
            }
            Prompt::Deadline(_) if self.presentation.is_on => {
                buttons.push(button("keep-waiting", &[], "", play))
            }
            Prompt::Deadline(deadline) => {
                buttons.push(button("wait", &[("span", self.time_until(deadline))], "primary", play));
            }
            Prompt::Turn(_) => buttons.push(button("keep-waiting", &[], "", play)),
            Prompt::UncleanElection(_) => {
                let skip = ActMsg::SkipUntil("note LeaderElected".to_owned());
                buttons.push(button("next-check", &[], "primary", skip.into()));
            }
            // A presentation has no playback bar, and so no other *Why?*.
            Prompt::Result(_) if self.shows_form() || (self.presentation.is_on && self.may_explain()) => {
                buttons.push(self.form_button())
            }
            Prompt::Result(_) => {}
        }
        buttons
    }
}
