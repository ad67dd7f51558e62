//! The parts of a round that use the stage: a lesson's question, and a story between and at its stops.

use super::RoundView;
use crate::i18n::{decision, t, tr};
use crate::model::TimeMsg;
use crate::screens::drill::lessons::CardQuestion;
use crate::screens::drill::listed::ListedQuestion;
use crate::screens::drill::round::{Reply, result_name};
use crate::screens::drill::{DrillMsg, Section};
use crate::widgets::choice::{Choice, choice, choices};
use crate::widgets::prose::ProseRenderer;
use crate::widgets::{heading, parent, tagged, text, values};
use kraftscope_tutorials::Inline;
use yew::prelude::*;

impl RoundView<'_> {
    pub(super) fn card(&self, card: &CardQuestion, stage: Html) -> Html {
        let prose = ProseRenderer::new(&[], &card.figures);
        let answers = &card.predict.answers;
        let question = card
            .predict
            .question
            .iter()
            .map(|run: &Inline| run.filled(&card.figures).text().to_owned())
            .collect();
        let round = &self.active_round.round;
        let order = card.shuffled(round.seed.wrapping_add(round.position as u64)).into_iter();
        let options = order.map(|it| (it, prose.runs(&answers[it].text), answers[it].right)).collect();
        let mut side = Vec::new();
        if !card.earlier.is_empty() {
            let texts =
                card.earlier.iter().map(|(blocks, figures)| ProseRenderer::new(&[], figures).blocks(blocks));
            let content = parent("div", "prose", texts.collect());
            let summary = tr(self.lang, "round.earlier");
            side.push(self.fold(Section::Earlier).view("prose-more", "round-earlier", summary, content));
        }
        side.push(tagged("div", "prose", "before", prose.blocks(&card.premise)));
        side.push(self.options(question, options));
        let chosen = self.chosen().and_then(|option| answers.get(option));
        side.push(
            self.feedback(chosen.iter().map(|it| tagged("p", "", "", prose.runs(&it.explanation))).collect()),
        );
        side.push(self.actions());
        let title = t(self.lang, "search.lesson", &[("title", card.id.chapter.title(self.lang).to_owned())]);
        self.staged(title, stage, side)
    }

    pub(super) fn playback(&self, stage: Html) -> Html {
        let round = &self.active_round.round;
        let button = match round.position {
            _ if self.model.playback.is_playing() => {
                self.main_button("story-skip", "story.skip", TimeMsg::ToEnd.into())
            }
            0 => self.main_button("story-play", "story.start", TimeMsg::Play.into()),
            _ => self.main_button("story-play", "lesson.continue", TimeMsg::Play.into()),
        };
        let side = vec![
            text("h3", "", round.kind.title(self.lang)),
            text("p", "", tr(self.lang, &format!("story.{}.what", round.kind))),
            text("p", "note", tr(self.lang, "story.how")),
            button,
        ];
        self.staged(self.role(), stage, side)
    }

    pub(super) fn listed(&self, question: &ListedQuestion, stage: Html) -> Html {
        let side = self.model.words(|words| {
            let [event, prompt] = question.prompt(words);
            let facts = question.facts(words).into_iter().map(|fact| text("li", "", fact));
            let options = question.options(words).into_iter().enumerate();
            let card = decision::card(words, &question.decision);
            let reasons = vec![text("p", "", card.conclusion), values(&card.values)];
            vec![
                text("p", "", event),
                parent("ul", "round-facts", facts.collect()),
                self.options(
                    prompt,
                    options.map(|(number, label)| (number, label.into(), number == question.key)).collect(),
                ),
                self.feedback(reasons),
                self.actions(),
            ]
        });
        self.staged(self.role(), stage, side)
    }

    fn role(&self) -> String {
        let Some(story) = &self.active_round.story else { return String::new() };
        self.model.words(|words| words.tell("story.you", &[("node", words.node(story.node))]))
    }

    fn staged(&self, title: String, stage: Html, side: Vec<Html>) -> Html {
        let look = if self.active_round.story.is_some() { "round-stage is-belief" } else { "round-stage" };
        let head = parent("div", "round-head", vec![heading(title), self.pills()]);
        parent(
            "div",
            "round-staged",
            vec![head, tagged("div", look, "", stage), parent("div", "round-side", side)],
        )
    }

    fn chosen(&self) -> Option<usize> {
        match self.active_round.round.answer()?.reply {
            Reply::Option(option) => Some(option),
            Reply::Choice(_) => None,
        }
    }

    /// The question with its options, each with its index and whether it is right.
    fn options(&self, question: String, options: Vec<(usize, Html, bool)>) -> Html {
        let is_settled = self.chosen().is_some();
        let option = |(number, text, is_right): (usize, Html, bool)| {
            let is_chosen = self.chosen() == Some(number);
            let verdict = if is_chosen || (is_settled && is_right) { result_name(is_right) } else { "open" };
            let shown = Choice { number, text, why: None, is_chosen, verdict, is_settled };
            choice(self.lang, shown, self.link.on_click(DrillMsg::Answer(Reply::Option(number))))
        };
        let list = choices(question.clone(), options.into_iter().map(option));
        parent("div", "round-options", vec![text("h3", "", question), list])
    }

    fn feedback(&self, reasons: Vec<Html>) -> Html {
        let result = self.active_round.round.answer().map(|answer| result_name(answer.is_right));
        html! {
            <div>
                if let Some(result) = result {
                    <div class="drill-feedback" data-testid="drill-feedback" data-result={result}>
                        { text("h4", "", tr(self.lang, &format!("lesson.{result}"))) }{ for reasons }
                    </div>
                }
            </div>
        }
    }
}
