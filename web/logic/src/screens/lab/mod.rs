//! A lab: the student writes one of Kafka's rules, and the worker searches for a run that breaks it.
//!
//! Each verdict is dispatched on `window` as a `kraftscope-lab` event.

pub mod notebook;
mod panel;
#[cfg(test)]
mod tests;

pub use notebook::Notebook;
pub use panel::{LabTab, Point};

use super::view_state::View;
use super::{Client, Command, Context};
use crate::activities::exercise::{ExerciseMsg, Moment};
use crate::address::Place;
use crate::browser::{HEADING, byte_offset};
use crate::i18n::{Lang, t, tr};
use crate::model::coursework::homework::Work;
use crate::model::saved::SavedStage;
use kraftscope_core::id::StepId;
use kraftscope_messages::lab::{Brief, Problem, Rule, Verdict};
use kraftscope_messages::{Reply, Request, Response};
use panel::Panel;

/// An error is shown only after this pause in typing, in milliseconds, because most unfinished rules have one.
const ERROR_DELAY_MS: u32 = 600;
/// The id of the editor's field.
pub const FIELD: &str = "lab-rule";

/// Messages for the open lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LabMsg {
    /// Load the lab again after a failure.
    Retry,
    /// Show this tab.
    Turn(LabTab),
    /// The rule was edited. The caret's byte offset is given if text was inserted there.
    Edit(String, Option<usize>),
    /// Suggest names for the word that ends at this byte offset.
    Suggest(usize),
    /// Highlight the next suggestion, or with `false` the previous one.
    Browse(bool),
    /// Close the suggestions.
    Dismiss,
    /// Show the error of this rule, if it is still in the editor.
    Underline(String, Problem),
    /// Put this rule into the editor.
    Use(String),
    /// Search for a counterexample.
    Check,
    /// Stop that search.
    Cancel,
    /// Reveal the next hint.
    Hint,
    /// Show this point of the counterexample.
    Show(Point),
}

/// The open lab.
#[derive(Debug, Default)]
pub struct Lab {
    pub name: String,
    pub lang: Lang,
    /// `None` while it is loading.
    pub brief: Option<Result<Box<Brief>, String>>,
    pub notebook: Notebook,
    pub panel: Panel,
    pub rule: String,
    /// The rule's value on the example, or its error.
    pub value: Option<Result<String, Problem>>,
    /// The rule has changed since `value` was computed.
    pub is_stale: bool,
    /// The rule that is being checked.
    pub checking: Option<String>,
    /// That check only brings back the stored panel's verdict.
    is_restoring: bool,
    /// The stage already has this lab's recording, and keeps its cursor while the panel is restored.
    keeps_stage: bool,
    /// The stage from before a reload, while its rule is checked again.
    stored_stage: Option<SavedStage>,
    /// The key of the text next to the button.
    pub status: Option<&'static str>,
    /// The last verdict, and its rule.
    pub verdict: Option<(String, Box<Verdict>)>,
}

pub(super) fn sync(open: &mut Option<Lab>, cx: &mut Context<'_>) {
    let wanted = cx.model.activity.exercise().and_then(|exercise| match &exercise.place {
        Place::Lab(name, _) => Some((name, exercise.covered)),
        _ => None,
    });
    let lang = cx.model.lang;
    match (open.as_mut(), wanted) {
        (None, None) => {}
        (Some(lab), Some((name, is_covered))) if lab.name == *name && lab.lang == lang => {
            if is_covered && lab.brief().is_some() {
                lab.load_rule(cx);
                lab.reveal(cx);
                lab.panel.store_of(&lab.name);
            }
        }
        (_, wanted) => {
            let is_first = open.is_none();
            *open = wanted.map(|(name, is_covered)| Lab {
                name: name.clone(),
                lang,
                panel: Panel::load_of(name),
                stored_stage: None,
                keeps_stage: is_first && !is_covered,
                ..Lab::default()
            });
            for client in [Client::Preview, Client::RuleWords, Client::Judge] {
                cx.cancel(client);
            }
            open.iter_mut().for_each(|lab| lab.update(LabMsg::Retry, cx));
        }
    }
}

impl Lab {
    pub(super) fn update(&mut self, msg: LabMsg, cx: &mut Context<'_>) {
        match msg {
            LabMsg::Retry => {
                self.brief = None;
                cx.ask(Client::Brief, Request::Brief(self.name.clone(), self.lang));
                cx.run(Command::Render);
            }
            LabMsg::Turn(tab) => self.turn(tab, cx),
            LabMsg::Edit(rule, caret) => self.edit(rule, caret, cx),
            LabMsg::Suggest(caret) => {
                self.panel.caret = caret;
                // A key that is pressed before the worker responds must not accept a word that no longer fits.
                let known = if self.word().is_empty() { Vec::new() } else { self.panel.suggestions.clone() };
                self.suggest(known);
                cx.ask(
                    Client::RuleWords,
                    Request::CompleteRule(self.request(self.rule.get(..caret).unwrap_or_default())),
                );
            }
            LabMsg::Browse(is_next) => {
                let count = self.panel.suggestions.len().max(1);
                self.panel.highlighted =
                    (self.panel.highlighted + if is_next { 1 } else { count - 1 }) % count;
            }
            LabMsg::Dismiss => {
                self.panel.suggestions.clear();
                cx.cancel(Client::RuleWords);
            }
            LabMsg::Underline(rule, problem) if rule == self.rule => {
                self.value = Some(Err(problem));
                self.is_stale = false;
            }
            LabMsg::Underline(..) => {}
            LabMsg::Use(rule) => {
                let used = rule.clone();
                self.write(move |notebook| notebook.replace_rule(&used));
                self.set_own_rule(rule, cx);
                self.update(LabMsg::Dismiss, cx);
                cx.focus(FIELD);
            }
            LabMsg::Check => {
                self.update(LabMsg::Cancel, cx);
                self.checking = Some(self.rule.clone());
                cx.ask(Client::Judge, Request::Judge(self.request(&self.rule)));
            }
            LabMsg::Cancel => {
                self.status = None;
                self.is_restoring = false;
                self.checking.take().inspect(|_| cx.cancel(Client::Judge));
            }
            LabMsg::Hint => {
                self.write(|notebook| notebook.hints += 1);
                cx.focus(&format!("lab-hint-{}", self.notebook.hints));
            }
            LabMsg::Show(point) => {
                self.panel.point = point;
                self.show(cx);
            }
        }
        self.panel.store_of(&self.name);
    }

    fn edit(&mut self, rule: String, caret: Option<usize>, cx: &mut Context<'_>) {
        let known = self.rule.clone();
        let edited = rule.clone();
        self.write(move |notebook| notebook.edit(&known, &edited));
        self.set_own_rule(rule, cx);
        let before = caret.and_then(|caret| self.rule.get(..caret)).unwrap_or_default();
        let word = last_word(before);
        if (!word.is_empty() || before.ends_with('.')) && !word.starts_with(|it: char| it.is_ascii_digit()) {
            self.update(LabMsg::Suggest(before.len()), cx);
        } else {
            self.update(LabMsg::Dismiss, cx);
        }
    }

    pub(super) fn receive(&mut self, client: Client, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Brief(brief)) => self.open(brief, cx),
            Ok(Reply::Preview(Ok(value))) => {
                self.value = Some(Ok(value));
                self.is_stale = false;
            }
            Ok(Reply::Preview(Err(problem))) => {
                cx.run(Command::After(ERROR_DELAY_MS, LabMsg::Underline(self.rule.clone(), problem).into()));
            }
            Ok(Reply::Completions(words)) => self.suggest(words),
            Ok(Reply::Verdict(verdict)) => self.conclude(verdict, cx),
            Err(why) if client == Client::Brief => self.brief = Some(Err(why)),
            Err(_) if client == Client::Judge => {
                self.checking = None;
                self.status = Some("oncall.failed");
            }
            _ => {}
        }
        self.panel.store_of(&self.name);
    }

    #[cfg(test)]
    pub(super) fn rule(&self) -> &str {
        &self.rule
    }

    fn brief(&self) -> Option<&Brief> {
        self.brief.as_ref()?.as_deref().ok()
    }

    fn open(&mut self, brief: Box<Brief>, cx: &mut Context<'_>) {
        self.notebook = Notebook::load(&self.name);
        self.brief = Some(Ok(brief));
        self.load_rule(cx);
        self.check_again(cx);
        if self.is_restoring {
            self.stored_stage = cx.model.take_awaited_stage();
        }
        if !self.keeps_stage {
            self.reveal(cx);
        }
        cx.focus(HEADING);
    }

    /// Fills the editor. A link's rule stays in the address and leaves the user's own in the notebook, for Back.
    fn load_rule(&mut self, cx: &mut Context<'_>) {
        let linked = linked_rule(cx);
        if linked.is_some() && linked != self.notebook.rule {
            self.write(Notebook::list_rule);
        }
        let start = self.brief().map(|brief| brief.start.clone());
        self.set_rule(linked.or_else(|| self.notebook.rule.clone()).or(start).unwrap_or_default(), cx);
    }

    /// Brings back the panel's verdict, or else the verdict on the rule in the editor if that was checked last.
    fn check_again(&mut self, cx: &mut Context<'_>) {
        // Another tab may have erased the notebook.
        self.panel.checked.take_if(|rule| !self.notebook.has_attempt(rule));
        if let Some(rule) = self.panel.checked.clone() {
            cx.ask(Client::Judge, Request::Judge(self.request(&rule)));
            self.checking = Some(rule);
            self.is_restoring = true;
        } else if self
            .notebook
            .attempts
            .last()
            .is_some_and(|last| last.rule == self.rule && last.passed.is_some())
        {
            self.update(LabMsg::Check, cx);
        }
    }

    fn request(&self, text: &str) -> Rule {
        Rule { lab: self.name.clone(), text: text.to_owned(), lang: self.lang }
    }

    fn write(&mut self, change: impl Fn(&mut Notebook) + 'static) {
        self.notebook = Notebook::change(&self.name, change);
    }

    fn set_rule(&mut self, rule: String, cx: &mut Context<'_>) {
        cx.ask(Client::Preview, Request::Preview(self.request(&rule)));
        self.rule = rule;
        self.is_stale = true;
    }

    fn set_own_rule(&mut self, rule: String, cx: &mut Context<'_>) {
        if linked_rule(cx).is_some() {
            cx.send(ExerciseMsg::DropRule);
        }
        self.set_rule(rule, cx);
    }

    /// The identifier that the suggestions continue.
    pub fn word(&self) -> &str {
        last_word(self.rule.get(..self.panel.caret).unwrap_or_default())
    }

    /// Lists the words that continue the one at the caret. A word that is already complete needs no list.
    fn suggest(&mut self, mut words: Vec<String>) {
        let typed = self.word();
        let is_complete = words.iter().any(|word| word == typed);
        words.retain(|word| {
            !is_complete && word.get(..typed.len()).is_some_and(|it| it.eq_ignore_ascii_case(typed))
        });
        self.panel.suggestions = words;
        self.panel.highlighted = 0;
    }

    fn turn(&mut self, tab: LabTab, cx: &mut Context<'_>) {
        self.panel.tab = tab;
        cx.run(Command::Scroll("lab-sheet", false));
    }

    fn conclude(&mut self, verdict: Result<Box<Verdict>, Problem>, cx: &mut Context<'_>) {
        let Some(rule) = self.checking.take() else { return };
        // The student may have continued typing during the search.
        let is_current = rule == self.rule;
        match verdict {
            Ok(verdict) => {
                let passed = verdict.passed;
                cx.model.report_work(Work {
                    rule: Some(rule.clone()),
                    solved: Some(passed),
                    ..Work::default()
                });
                let detail = serde_json::json!({ "name": self.name, "rule": rule, "passed": passed });
                self.verdict = Some((rule.clone(), verdict));
                if !self.is_restoring {
                    self.present(rule, passed, cx);
                } else if !self.keeps_stage {
                    self.reveal(cx);
                    if let Some(stage) = self.stored_stage.take() {
                        cx.model.await_stage(stage);
                    }
                }
                cx.run(Command::Announce("kraftscope-lab", detail.to_string()));
            }
            Err(problem) if is_current => {
                let end = byte_offset(&rule, problem.to);
                self.update(LabMsg::Dismiss, cx);
                self.update(LabMsg::Underline(rule, problem), cx);
                cx.run(Command::Select(FIELD, end, end));
            }
            Err(_) => {}
        }
    }

    /// Records a new verdict, and draws attention to it.
    fn present(&mut self, rule: String, passed: bool, cx: &mut Context<'_>) {
        let is_current = rule == self.rule;
        self.panel.checked = Some(rule.clone());
        self.panel.point = Point::Call;
        self.write(move |notebook| notebook.record(&rule, Some(passed)));
        self.turn(LabTab::Verdict, cx);
        self.reveal(cx);
        if is_current {
            cx.focus("lab-outcome");
            cx.run(Command::Scroll("main", false));
        } else {
            self.status = Some(if passed { "lab.passed.title" } else { "lab.refuted.title" });
        }
    }

    /// Loads the counterexample, or else the example run, into the stage.
    fn reveal(&self, cx: &mut Context<'_>) {
        let Some(brief) = self.brief() else { return };
        let found = self.verdict.as_ref().and_then(|(_, verdict)| verdict.counterexample.as_ref());
        cx.send(ExerciseMsg::Reveal(found.map_or(&brief.run, |found| &found.run).clone()));
        let Some(found) = found else {
            let caption = [tr(self.lang, "lab.example"), tr(self.lang, "lab.example.what")];
            return cx.send(ExerciseMsg::Moment(Moment {
                event: Some(StepId(u64::MAX)),
                scene: brief.scene.clone(),
                caption,
            }));
        };
        cx.send(ExerciseMsg::End(StepId(found.end_event)));
        self.show(cx);
    }

    fn show(&self, cx: &mut Context<'_>) {
        let point = self.panel.point;
        let Some((_, verdict)) = &self.verdict else { return };
        let (Some(found), lang) = (&verdict.counterexample, self.lang) else { return };
        let (event, caption) = match (point, &found.call) {
            (Point::Start, _) => (None, [tr(lang, "lab.start"), tr(lang, "lab.step")]),
            (Point::Call, Some(call)) => (
                Some(call.event),
                [call.heading.clone(), t(lang, "lab.answered", &[("answer", call.answer.clone())])],
            ),
            _ => (Some(found.end_event), [verdict.summary.clone(), tr(lang, "lab.step.back")]),
        };
        cx.send(ExerciseMsg::Moment(Moment {
            event: event.map(StepId),
            scene: found.scene.clone(),
            caption,
        }));
        // On a phone the stage is above the panel, and may be scrolled out of view.
        if point != Point::Call {
            cx.run(Command::Scroll("main", false));
        }
    }
}

/// The rule in the open lab's address.
fn linked_rule(cx: &Context<'_>) -> Option<String> {
    match &cx.model.activity.exercise()?.place {
        Place::Lab(_, rule) => rule.clone(),
        _ => None,
    }
}

/// The identifier at the end of a text, which may be empty.
fn last_word(text: &str) -> &str {
    let before =
        text.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric() || "_$".contains(letter));
    &text[before.len()..]
}
