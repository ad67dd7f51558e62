//! The state of the Why card: its question, and the answer for the moment on the screen.

#[cfg(test)]
mod sentences;
mod source;

pub use source::RuleSource;

use super::activity::Explain;
use super::{Context, Effect, Model, Notice};
use crate::address::Explanation;
use crate::i18n::decision::{self, Fact};
use crate::i18n::{Lang, t};
use crate::run::same::Same;
use crate::run::select::Selection;
use crate::why::{self, Answer, Situation};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::decision::{Decision, Operand};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::view::ClusterView;
use kraftscope_messages::demonstration;
use kraftscope_scenes::{Query, belief};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::rc::Rc;

/// The element id of the card.
pub const CARD: &str = "why-card";
/// The element id of the column in which the cards scroll.
pub const COLUMN: &str = "cards";
/// The element id of the start of its unfolded part. The focus brings it into view.
pub const UNFOLDED: &str = "why-unfolded";
/// The element id of the button that opens it.
pub const BUTTON: &str = "why-button";

/// Messages for the Why card.
#[derive(Clone, Debug, PartialEq)]
pub enum WhyMsg {
    /// Explain the current beat, or close the card if it is open.
    Toggle,
    /// Answer this question.
    Ask(Query),
    /// Show the decision that wrote this metadata record or znode.
    Origin(Selection),
    /// Show the decision with this index in the answer.
    Choose(usize),
    /// Unfold a part of the card, or fold it again.
    Unfold(Fold),
    /// Pause, and keep showing the same decision.
    Hold,
    /// Visit the moment at which the deciding node learned this input.
    Trace(Operand),
    /// Visit the moment of the decision.
    Visit,
    /// Go to the event of a cause.
    ShowCause(StepId),
    /// Return from such a visit.
    Return,
    /// Open what a link or a program names.
    Open(Explanation),
}

/// A folded part of the card. One is open at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fold {
    /// The other answers that the node could give.
    Overrides,
    /// Every check, and the rule's source.
    Checks,
    /// The earlier events, and other questions.
    More,
}

/// An open Why card.
#[derive(Debug, Default)]
pub struct WhyCard {
    /// The question of a lesson, a link or a program. It returns with each new beat.
    standing: Query,
    contents: RefCell<Option<Contents>>,
    pub(super) unfolded: Option<Fold>,
}

/// What the card shows.
#[derive(Clone, Debug)]
pub struct Contents {
    /// The question.
    pub query: Query,
    /// Its answer.
    pub answer: Rc<Answer>,
    /// The index of the decision that is shown.
    pub chosen: Option<usize>,
    /// The earlier moment that the student is visiting.
    pub visit: Option<Visit>,
    moment: Moment,
}

/// A look at an earlier moment, during which the card stays as it is.
#[derive(Clone, Copy, Debug)]
pub struct Visit {
    /// The input that the node learns here, or `None` if it decides here.
    pub input: Option<Operand>,
    origin: Position,
    had_beat: bool,
}

/// A stored [`Visit`].
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct SavedVisit {
    /// The index of the input among the operands of all checks.
    input: Option<usize>,
    origin: demonstration::Moment,
    had_beat: bool,
}

/// Everything that an answer depends on, apart from its question.
#[derive(Clone, Debug, PartialEq)]
struct Moment {
    view: Same<ClusterView>,
    subject: Subject,
    beat: Option<Position>,
    note: Option<(StepId, u64)>,
    lang: Lang,
}

impl Contents {
    /// The decision that is shown.
    pub fn decision(&self) -> Option<&Decision> {
        self.answer.decisions.get(self.chosen?)
    }

    fn operands(&self) -> impl Iterator<Item = &Operand> {
        self.decision().into_iter().flat_map(|decision| &decision.checks).flat_map(|check| &check.operands)
    }
}

impl Model {
    /// Whether the page may explain the picture.
    pub fn may_explain(&self) -> bool {
        !self.welcome && self.permissions().explain != Explain::Never
    }

    /// Whether a click on a watermark, crown, vote, ISR or record asks why. During a task, it opens the usual menu.
    pub fn explains_clicks(&self) -> bool {
        !self.welcome && self.permissions().explain == Explain::OnClick
    }

    pub(super) fn update_why(&mut self, msg: WhyMsg) -> Vec<Effect> {
        match msg {
            WhyMsg::Toggle if self.why_contents().is_some() => {
                // The text of a lesson is about the moment that the student left.
                if self.is_guided() && self.why_contents().is_some_and(|it| it.visit.is_some()) {
                    self.change_why(Model::end_visit);
                }
                self.why = None;
                return vec![Effect::Focus(BUTTON)];
            }
            WhyMsg::Toggle => return self.ask_why(self.lesson_card().map_or(Query::STEP, |it| it.standing)),
            WhyMsg::Ask(query) => return self.ask_why(query),
            WhyMsg::Origin(target) => return self.explain_origin(target),
            WhyMsg::Choose(index) => {
                self.change_why(|_, contents| contents.chosen = Some(index));
                if let Some(card) = &mut self.why {
                    card.unfolded = None;
                }
            }
            WhyMsg::Unfold(fold) => return self.unfold(fold),
            WhyMsg::Hold => {
                self.change_why(|_, _| {});
                return Vec::new();
            }
            WhyMsg::Trace(input) => self.change_why(|model, contents| model.visit(contents, Some(input))),
            WhyMsg::Visit => self.change_why(|model, contents| model.visit(contents, None)),
            WhyMsg::ShowCause(event) => return self.update_time(super::TimeMsg::Seek(event)),
            WhyMsg::Return => self.change_why(Model::end_visit),
            WhyMsg::Open(explanation) => {
                self.wanted_explanation = explanation;
                return Vec::new();
            }
        }
        vec![Effect::Focus(CARD)]
    }

    /// Pauses, and answers a question.
    pub(super) fn ask_why(&mut self, query: Query) -> Vec<Effect> {
        if !self.may_explain() {
            if !self.welcome {
                self.notify(Notice::good("why-card.later", Vec::new()));
            }
            return Vec::new();
        }
        self.playback.pause();
        if self.reel.shot().is_some_and(|shot| !shot.beat.is_lapse()) {
            self.finish_beat();
        }
        self.playback.interrupt();
        self.overlay = None;
        self.panels.phone_panel = None;
        let contents = self.answer_why(query);
        self.why = Some(WhyCard { contents: RefCell::new(Some(contents)), ..WhyCard::default() });
        vec![Effect::Focus(CARD)]
    }

    fn explain_origin(&mut self, target: Selection) -> Vec<Effect> {
        let Some(query) = why::origin::question(self.session.history().sim(), target) else {
            return Vec::new();
        };
        let effects = self.ask_why(query);
        if let Some(decision) = why::origin::decision(self.session.history(), target) {
            self.change_why(|model, contents| {
                contents.query = Query::of(&decision);
                contents.answer = Rc::new(
                    model.words(|words| model.on_screen().answer_with(Some(decision), contents.query, words)),
                );
                contents.chosen = Some(0);
            });
        }
        effects
    }

    fn lesson_card(&self) -> Option<&WhyCard> {
        if self.profile().card.is_none() || self.excursion.is_some() {
            return None;
        }
        self.lesson_question.as_ref()
    }

    /// The values that answer the lesson's question.
    pub fn lesson_values(&self) -> Vec<Fact> {
        let contents = self.lesson_card().and_then(|card| self.contents_of(card));
        let Some(decision) = contents.as_ref().and_then(Contents::decision) else { return Vec::new() };
        self.words(|words| decision::card_without(words, decision, &self.hidden()).values)
    }

    /// What the card shows, if it is open. While the picture moves, that is still the previous answer.
    pub fn why_contents(&self) -> Option<Contents> {
        self.contents_of(self.why.as_ref()?)
    }

    fn contents_of(&self, card: &WhyCard) -> Option<Contents> {
        if !self.may_explain() {
            return None;
        }
        let mut contents = card.contents.borrow_mut();
        let moment = self.moment();
        let is_moving = if self.plays_beats() { self.reel.is_moving() } else { self.playback.is_playing() };
        let query = match &*contents {
            _ if self.job.is_some() => return contents.clone(),
            Some(old) if is_moving || old.moment == moment => return contents.clone(),
            Some(old) if old.moment.lang != moment.lang => old.query,
            _ => card.standing,
        };
        Some(contents.insert(self.answer_why(query)).clone())
    }

    /// The decision whose inputs the picture highlights.
    pub fn highlighted_decision(&self) -> Option<Decision> {
        let contents = self.why_contents().filter(|contents| self.is_current(contents))?;
        let mut decision = contents.decision().filter(|decision| self.on_screen().shows(decision))?.clone();
        // A late message describes its sender as it was, and the picture as it is.
        if decision::delay(self.session.history(), &decision).is_some() {
            for check in &mut decision.checks {
                check.operands.retain(|operand| operand.field.is_none());
            }
        }
        Some(decision)
    }

    /// Pauses, and keeps the changed contents wherever `change` leaves the cursor.
    fn change_why(&mut self, change: impl FnOnce(&mut Model, &mut Contents)) {
        let Some(mut contents) = self.why_contents() else { return };
        self.playback.interrupt();
        change(self, &mut contents);
        contents.moment = self.moment();
        self.why.get_or_insert_default().contents.replace(Some(contents));
    }

    fn visit(&mut self, contents: &mut Contents, input: Option<Operand>) {
        let Some(decision) = contents.decision() else { return };
        let event = input
            .map_or(Some(decision.event), |input| why::learned_at(self.session.history(), decision, &input));
        let Some(event) = event else { return self.notify(Notice::good("why-card.not-traced", Vec::new())) };
        let here = Visit { input, origin: self.position(), had_beat: self.reel.shot().is_some() };
        contents.visit = Some(Visit { input, ..contents.visit.unwrap_or(here) });
        self.update_time(super::TimeMsg::Seek(event));
    }

    fn end_visit(&mut self, contents: &mut Contents) {
        let Some(Visit { origin, had_beat, .. }) = contents.visit.take() else { return };
        self.return_to(origin, had_beat);
    }

    fn return_to(&mut self, origin: Position, had_beat: bool) {
        self.update_time(super::TimeMsg::Seek(origin.event));
        self.player.jump(origin.time);
        if had_beat {
            self.recall_beat(true);
        }
    }

    pub(super) fn save_visit(&self) -> Option<SavedVisit> {
        let contents = self.why_contents()?;
        let Visit { input, origin, had_beat } = contents.visit?;
        let input = contents.operands().position(|operand| Some(*operand) == input);
        Some(SavedVisit { input, origin: origin.into(), had_beat })
    }

    /// Answers the open card's question where it was asked, and repeats the visit from there.
    pub(super) fn restore_visit(&mut self, SavedVisit { input, origin, had_beat }: SavedVisit) {
        self.change_why(|model, contents| {
            model.return_to(origin.position(), had_beat);
            *contents = model.answer_why(contents.query);
            let input = input.and_then(|index| contents.operands().nth(index).copied());
            model.visit(contents, input);
        });
    }

    /// The open card and the point of view, for a link.
    pub fn explanation(&self) -> Explanation {
        let query = self.why_contents().map(|contents| match contents.decision() {
            Some(decision) if contents.chosen != Some(0) || !contents.answer.is_direct => Query::of(decision),
            _ => contents.query,
        });
        Explanation {
            why: query.map(|query| query.show(&self.session.names())),
            see_as: self.viewpoint.map(|node| node.to_string()),
        }
    }

    /// Opens what a link or a program has named, once its run has loaded.
    pub(super) fn open_wanted_explanation(&mut self) {
        if self.job.is_some() || self.assets.is_waiting() {
            return;
        }
        let wanted = std::mem::take(&mut self.wanted_explanation);
        if let Err(what) = self.open_explanation(&wanted) {
            self.refuse(what);
        }
    }

    pub(super) fn open_explanation(&mut self, wanted: &Explanation) -> Result<(), String> {
        match wanted.why.as_deref().map(str::trim) {
            None => {}
            Some("") => self.why = None,
            Some(text) => {
                let query = Query::parse(text, &self.session.names())?;
                if let Some(node) = query.node {
                    let all = self.session.history().sim().world().slots.iter().map(|slot| slot.id);
                    self.node_named(&node.to_string(), &all.collect::<Vec<_>>())?;
                }
                if let Some(partition) = query.partition {
                    self.scene_named(&Subject::Partition(partition).show(&self.session.names()))?;
                }
                self.set_why(Some(query));
            }
        }
        if let Some(name) = wanted.see_as.as_deref().map(str::trim) {
            let all: Vec<NodeId> = belief::viewpoints(self.session.history().sim()).collect();
            let node = if name.is_empty() { None } else { Some(self.node_named(name, &all)?) };
            self.set_viewpoint(node);
        }
        Ok(())
    }
}

impl Context {
    /// Opens the card with a question that lasts, or closes it.
    pub(crate) fn set_why(&mut self, query: Option<Query>) {
        self.why = query.map(|standing| WhyCard { standing, ..WhyCard::default() });
    }

    /// Closes the card, and sets the question whose values the open lesson shows in its own text.
    pub fn set_lesson_question(&mut self, query: Option<Query>) {
        self.set_why(query);
        self.lesson_question = self.why.take();
    }

    pub(super) fn unfold(&mut self, fold: Fold) -> Vec<Effect> {
        let Some(card) = &mut self.stage.why else { return Vec::new() };
        card.unfolded = (card.unfolded != Some(fold)).then_some(fold);
        let fetch = if fold == Fold::Checks { self.assets.request(source::FILE) } else { None };
        fetch.into_iter().chain(card.unfolded.map(|_| Effect::Focus(UNFOLDED))).collect()
    }

    /// Whether this part of the card is open.
    pub fn is_unfolded(&self, fold: Fold) -> bool {
        self.why.as_ref().is_some_and(|card| card.unfolded == Some(fold))
    }

    /// Whether these contents are about the moment on the screen.
    pub fn is_current(&self, contents: &Contents) -> bool {
        contents.moment == self.moment()
    }

    /// What the student is looking at.
    pub fn on_screen(&self) -> Situation<'_> {
        Situation {
            session: &self.session,
            subject: self.subject(),
            beat: self.reel.shot().map(|shot| &*shot.beat),
            note: self.asked.filter(|(event, _)| *event == self.session.event()),
        }
    }

    fn moment(&self) -> Moment {
        let Situation { session, subject, beat, note } = self.on_screen();
        Moment { view: session.view(), subject, beat: beat.map(|beat| beat.to), note, lang: self.lang }
    }

    fn answer_why(&self, query: Query) -> Contents {
        let moment = self.moment();
        let answer = self.words(|words| self.on_screen().answer(query, words));
        Contents {
            query,
            chosen: answer.is_direct.then_some(0),
            answer: Rc::new(answer),
            visit: None,
            moment,
        }
    }

    fn node_named(&self, name: &str, nodes: &[NodeId]) -> Result<NodeId, String> {
        nodes.iter().copied().find(|node| node.to_string() == name).ok_or_else(|| {
            let names: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
            t(self.lang, "why-card.unknown-node", &[("name", name.to_owned()), ("nodes", names.join(", "))])
        })
    }
}
