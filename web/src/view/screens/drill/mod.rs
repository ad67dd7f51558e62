//! The open round: a question in its figure, the summary, and the parts that all questions share.

pub(crate) mod exercise;
pub(crate) mod figure;
mod overview;
mod staged;

pub(crate) use overview::{mastery, overview, start_link};

use super::{Link, overrides, practice};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::open::Open;
use crate::address::round::RoundKind;
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::model::Model;
use crate::screens::drill::active_round::{ActiveRound, Content, MAIN_BUTTON};
use crate::screens::drill::round::{Reply, Round, Source, result_name};
use crate::screens::drill::{DrillMsg, Section};
use crate::screens::{AppMsg, Screens};
use crate::widgets::{self, Fold, button, heading, parent, row, share, tagged, text};
use exercise::Exercise;
use kraftscope_tutorials::drill::{Drill, LEVELS, Question};
use overview::{rules, storage_warning};
use std::rc::Rc;
use yew::prelude::*;

/// From this share of right answers, in percent, the summary suggests the next level.
const PASS_PERCENT: usize = 80;

struct RoundView<'a> {
    pub screens: &'a Screens,
    pub active_round: &'a ActiveRound,
    pub model: &'a Model,
    pub lang: Lang,
    pub link: &'a Link,
}

/// The screen. `stage` is the scene with its playback controls, for a lesson's question or a story.
pub(crate) fn view(screens: &Screens, stage: Html, model: &Model, link: &Link) -> Html {
    let Some(active_round) = &screens.drill.active_round else { return Html::default() };
    let view = RoundView { screens, active_round, model, lang: model.lang, link };
    let (state, body) = match &active_round.content {
        Content::Figure(question) => ("figure", view.figure(question)),
        Content::Card(card) => ("lesson", view.card(card, stage)),
        Content::Playback => ("playback", view.playback(stage)),
        Content::Listed(question) => ("listed", view.listed(question, stage)),
        Content::Summary => ("summary", view.summary()),
        Content::Pending => ("loading", view.loading()),
        Content::Failed(why) => {
            ("failed", widgets::failure(model.lang, "drill-failed", why, view.exit_links()))
        }
    };
    let position = active_round.round.position;
    html! {
        <div key={position} class="round" data-testid="drill" data-state={state} data-position={position.to_string()}>{ body }</div>
    }
}

impl RoundView<'_> {
    fn figure(&self, question: &Rc<Question>) -> Html {
        let chosen = match self.active_round.round.answer().map(|answer| answer.reply) {
            Some(Reply::Choice(choice)) => Some(choice),
            Some(Reply::Option(_)) | None => None,
        };
        let on_choose = self.link.0.reform(|choice| DrillMsg::Answer(Reply::Choice(choice)).into());
        let offer = chosen.and_then(|choice| {
            overrides::offer(&self.screens.overrides, self.lang, question, choice, self.link)
        });
        let actions: Html = offer.into_iter().chain([self.actions()]).collect();
        html! {
            <Exercise lang={self.lang} question={Rc::clone(question)} {chosen} is_revealed={chosen.is_some()}
                {on_choose} rule={self.fold(Section::Rule)}
                progress={self.pills()} {actions} aside={self.aside()} />
        }
    }

    fn fold(&self, section: Section) -> Fold {
        let on_toggle = self.link.on(DrillMsg::Toggle(section).into());
        Fold { is_open: self.active_round.unfolded.contains(&section), on_toggle }
    }

    /// One mark per question.
    fn pills(&self) -> Html {
        let round = &self.active_round.round;
        let pill = |position: usize| {
            let state = match round.answers.get(position) {
                Some(answer) => result_name(answer.is_right),
                None if position == round.position => "open",
                None => "later",
            };
            html! { <i data-state={state} /> }
        };
        let numbers = [("n", round.answers.len()), ("of", round.sources.len()), ("right", round.score())];
        let label = t(self.lang, "round.progress", &numbers.map(|(name, number)| (name, number.to_string())));
        html! { <div class="round-pills" role="img" aria-label={label} data-testid="drill-pills">{ for (0..round.sources.len()).map(pill) }</div> }
    }

    /// The buttons after an answer.
    fn actions(&self) -> Html {
        let label = match &self.active_round.round {
            round if round.answer().is_none() => return Html::default(),
            _ if self.active_round.story.is_some() => "lesson.continue",
            round if round.is_complete() => "round.finish",
            _ => "round.next",
        };
        self.main_button("drill-next", label, DrillMsg::Next.into())
    }

    fn main_button(&self, id: &'static str, label: &str, msg: AppMsg) -> Html {
        html! { <button class="button primary" id={MAIN_BUTTON} data-testid={id} onclick={self.link.on(msg)}>{ tr(self.lang, label) }</button> }
    }

    /// The student's rules, which a story does not affect.
    fn aside(&self) -> Html {
        let drills = &self.screens.drill;
        let mut parts = vec![storage_warning(drills, self.lang, self.link)];
        if self.active_round.story.is_none() {
            parts.push(rules(&drills.store.progress, self.lang));
        }
        parts.into_iter().collect()
    }

    fn loading(&self) -> Html {
        let Some(Source::Card(id)) = self.active_round.round.source() else { return Html::default() };
        let file = id.chapter.file(self.lang);
        let parts = vec![practice::waiting_for(&file, self.model, self.link), row(self.exit_links())];
        parent("div", "oc-message", parts)
    }

    fn exit_links(&self) -> Vec<Html> {
        let mut buttons = vec![self.leave()];
        if self.active_round.may_skip() {
            buttons.push(button(
                "drill-skip",
                "",
                tr(self.lang, "round.skip"),
                self.link.on_click(DrillMsg::Skip),
            ));
        }
        buttons
    }

    fn leave(&self) -> Html {
        if self.active_round.is_homework {
            return self.main_button("drill-homework", "homework.back", TaskMsg::List.into());
        }
        self.open("drill-all", "", tr(self.lang, "round.all"), Place::Page(Page::Drills))
    }

    fn open(&self, id: &str, look: &'static str, label: String, place: Place) -> Html {
        button(id, look, label, self.link.on_click(place.open()))
    }

    fn summary(&self) -> Html {
        let round = &self.active_round.round;
        let title = match round.sources.len() {
            0 => tr(self.lang, "round.nothing-missed"),
            of => share(self.lang, "round.score", round.score(), of),
        };
        let mut parts = vec![text("p", "lead", round.kind.title(self.lang)), heading(title), self.pills()];
        if let RoundKind::Story(role) = round.kind {
            parts.push(text("p", "", tr(self.lang, &format!("story.{}.end", role.name()))));
        } else if round.score() < round.sources.len() {
            parts.push(text("p", "", tr(self.lang, "round.comes-back")));
        }
        let mut buttons = if self.active_round.is_homework { Vec::new() } else { self.suggestions(round) };
        buttons.push(self.leave());
        parts.extend([row(buttons), self.aside()]);
        tagged("div", "page round-summary", "drill-summary", parts.into_iter().collect())
    }

    /// What to do after a round, the best first.
    fn suggestions(&self, round: &Round) -> Vec<Html> {
        let lang = self.lang;
        let mut offers = vec![("drill-again", tr(lang, "round.again"), round.kind.place())];
        match round.kind {
            RoundKind::Drill(Drill { rule, level }) => {
                if level < LEVELS && 100 * round.score() >= PASS_PERCENT * round.sources.len() {
                    let harder = RoundKind::Drill(Drill { rule, level: level + 1 });
                    offers.insert(0, ("drill-harder", tr(lang, "round.harder"), harder.place()));
                }
            }
            RoundKind::Missed(chapter) => {
                if round.score() == round.sources.len() {
                    offers.clear();
                }
                if let Some(drill) = RoundKind::drill_of(chapter) {
                    offers.push((
                        "lesson-drill",
                        t(lang, "search.drill", &[("title", drill.title(lang))]),
                        drill.place(),
                    ));
                }
                if chapter.leads_to_topics() {
                    offers.push(("lesson-after", tr(lang, "lesson.topics"), Place::Page(Page::LEARN)));
                } else if let Some(next) = chapter.next() {
                    offers.push((
                        "lesson-after",
                        tr(lang, "lesson.after"),
                        Place::Lesson(next.name.to_owned(), None),
                    ));
                }
            }
            RoundKind::Revision | RoundKind::Single(..) | RoundKind::Story(_) => {}
        }
        let looks = std::iter::once("primary").chain(std::iter::repeat(""));
        offers
            .into_iter()
            .zip(looks)
            .map(|((id, label, place), look)| self.open(id, look, label, place))
            .collect()
    }
}
