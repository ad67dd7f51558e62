//! The Why card: one answer, the values that decided, and two buttons. Everything else is folded.

use crate::i18n::decision::{self, Card, Row};
use crate::i18n::words::Words;
use crate::i18n::{Lang, actions, tr};
use crate::model::why::{BUTTON, CARD, Contents, Fold, UNFOLDED, Visit};
use crate::model::{Model, Msg, PageMsg, ViewpointMsg, WhyMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::view::props::Dispatcher;
use crate::why::{self, WhyLink};
use crate::widgets;
use kraftscope_core::decision::{Check, Decision, Operand, RuleKind};
use kraftscope_core::id::NodeId;
use kraftscope_scenes::Query;
use kraftscope_words::Sign;
use yew::prelude::*;

/// The button beside a caption.
pub(crate) fn button(lang: Lang, is_open: bool, send: &Dispatcher) -> Html {
    html! {
        <button class="button why-button" id={BUTTON} data-testid={BUTTON} aria-expanded={is_open.to_string()} onclick={send.on_click(WhyMsg::Toggle)}>
            { tr(lang, "do.why") }
        </button>
    }
}

pub(super) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let contents = model.why_contents()?;
    Some(model.words(|words| CardView { model, contents: &contents, words, send }.view()))
}

struct CardView<'a> {
    model: &'a Model,
    contents: &'a Contents,
    words: &'a Words<'a>,
    send: &'a Dispatcher,
}

impl CardView<'_> {
    fn view(&self) -> Html {
        let (title, answer) = match self.contents.decision() {
            Some(decision) => {
                let card = self.card(decision);
                (card.title.clone(), self.decision(decision, &card))
            }
            None => (why::label(self.contents.query, self.words), self.without_decision()),
        };
        let body = html! {
            <div class="why-body" data-current={self.model.is_current(self.contents).to_string()}>
                { answer }
                if self.contents.visit.is_none() {
                    { self.fold(Fold::More, "why-fold", "why-unfold-more", "more") }
                    if self.model.is_unfolded(Fold::More) { { self.questions() }{ self.causes() } }
                }
            </div>
        };
        super::frame(CARD, self.words.lang, &title, self.send.on_click(WhyMsg::Toggle), body)
    }

    fn text(&self, key: &str, args: &[(&str, String)]) -> String {
        self.words.tell(&format!("why-card.{key}"), args)
    }

    fn link(&self, id: &'static str, text: String, msg: impl Into<Msg>) -> Html {
        html! { <button class="why-jump" data-testid={id} onclick={self.send.on_click(msg.into())}>{ text }</button> }
    }

    fn card(&self, decision: &Decision) -> Card {
        decision::card_without(self.words, decision, &self.model.hidden())
    }

    /// The button that opens a folded part.
    fn fold(&self, fold: Fold, class: &'static str, id: &'static str, key: &str) -> Html {
        let is_open = self.model.is_unfolded(fold).to_string();
        html! {
            <button {class} data-testid={id} aria-expanded={is_open} onclick={self.send.on_click(WhyMsg::Unfold(fold))}>
                { self.text(key, &[]) }
            </button>
        }
    }

    fn decision(&self, decision: &Decision, card: &Card) -> Html {
        let Contents { answer, chosen, visit, .. } = self.contents;
        let remarks = match &answer.inaction {
            Some(_) if *chosen == Some(0) && answer.is_direct => answer.inaction.as_slice(),
            _ => answer.remarks[chosen.unwrap_or_default()].as_slice(),
        };
        let overrides = crate::view::screens::overrides::on_card(
            &self.send.store().screens().overrides,
            self.model,
            self.send,
        );
        html! {
            <>
                if visit.is_some() { { self.when(decision) } }
                { self.answer(&card.conclusion, remarks) }
                { widgets::values(&card.values) }
                if visit.is_none() { { self.when(decision) } }
                <div class="explainer-actions">
                    { for self.see_as(decision.node) }
                    if overrides.is_some() { { self.fold(Fold::Overrides, "button why-otherwise", "why-otherwise", "otherwise") } }
                </div>
                if self.model.is_unfolded(Fold::Overrides) { <div id={UNFOLDED} tabindex="-1">{ for overrides }</div> }
                { for self.record_menu() }
                { self.fold(Fold::Checks, "why-fold", "why-unfold-checks", "checks") }
                if self.model.is_unfolded(Fold::Checks) { { self.checks(decision, card) } }
            </>
        }
    }

    fn answer(&self, answer: &str, remarks: &[String]) -> Html {
        let separator = if self.words.lang == Lang::Chinese { "" } else { " " };
        html! {
            <div class="why-answer" aria-live="polite">
                <p data-testid="why-conclusion">{ answer.to_owned() }</p>
                if !remarks.is_empty() { <p data-testid="why-context">{ remarks.join(separator) }</p> }
            </div>
        }
    }

    fn checks(&self, decision: &Decision, card: &Card) -> Html {
        let rows =
            card.rows.iter().zip(&decision.checks).map(|(row, check)| self.check(decision, row, check));
        let source = match decision.procedure.source() {
            source if decision.by_student || source.contains(':') => card.source.clone(),
            source => format!("Kafka: {source}"),
        };
        let code = self.model.rule_source(decision).map(|it| super::source::view(self.words.lang, &it));
        html! {
            <>
                <p class="explainer-note" id={UNFOLDED} tabindex="-1">{ &card.rule }</p>
                <div class="why-checks" data-testid="why-checks">{ for rows }</div>
                <p class="why-source">{ source }</p>
                // The code is downloaded later. Yew matches children from the end, so a new last child would rebuild
                // the checks, which would close them and drop the focus.
                { code.unwrap_or_default() }
            </>
        }
    }

    /// Relates the moment on the screen to the decision, if they differ.
    fn when(&self, decision: &Decision) -> Html {
        let node = ("node", self.words.node(decision.node));
        let (text, link) = match self.contents.visit {
            Some(Visit { input, .. }) => {
                let text = match input {
                    Some(input) => self.text(
                        "learns-here",
                        &[node, ("input", decision::input(self.words, decision, &input))],
                    ),
                    None => self.text("decides-here", &[node]),
                };
                let event =
                    self.model.session.log().map(|log| actions::event(self.words, log)).unwrap_or_default();
                (format!("{event} {text}"), self.link("why-return", self.text("return", &[]), WhyMsg::Return))
            }
            None if decision.is_review || self.model.on_screen().shows(decision) => return Html::default(),
            None if !self.model.is_current(self.contents) => return Html::default(),
            None => (
                self.text("decided-at", &[node, ("time", self.words.time(decision.time))]),
                self.link("why-visit", self.text("visit", &[]), WhyMsg::Visit),
            ),
        };
        html! { <p class="why-when" data-testid="why-when">{ text }{ " " }{ link }</p> }
    }

    /// A check, which unfolds to its inputs.
    fn check(&self, decision: &Decision, row: &Row, check: &Check) -> Html {
        let input = |operand: &Operand| {
            let question = self.text("learned", &[("node", self.words.node(decision.node))]);
            html! {
                <li>
                    { decision::input(self.words, decision, operand) }
                    if why::is_learned(operand) { { self.link("why-learned", question, WhyMsg::Trace(*operand)) } }
                </li>
            }
        };
        super::check::check(self.words.lang, row, check.operands.iter().map(input).collect())
    }

    /// Explains a step in which no node applies a rule, such as a crash.
    fn without_decision(&self) -> Html {
        let answer = &self.contents.answer;
        let caption = if self.contents.query == Query::STEP { self.model.caption() } else { None };
        let (what, why) = match (answer.causes.first(), caption) {
            (link, Some(caption)) if link.is_none() || !caption.why.is_empty() => {
                (caption.sentence(), caption.why.clone())
            }
            (Some(link), _) => (link.sentence.clone(), link.why.clone()),
            (None, _) => (self.text("undecided", &[]), String::new()),
        };
        let remark = answer.inaction.as_ref().or(answer.obstacles.first()).cloned();
        html! {
            <>
                { self.answer(format!("{what} {why}").trim_end(), remark.as_slice()) }
                { for self.record_menu() }
            </>
        }
    }

    /// The events that led to the first answer.
    fn causes(&self) -> Html {
        let Contents { answer, chosen, .. } = self.contents;
        let is_other = chosen.is_some_and(|index| index > 0 || answer.decisions[index].is_review);
        let cause = |link: &WhyLink| {
            html! {
                <li class="why-link">
                    <button type="button" class="why-event" onclick={self.send.on_click(WhyMsg::ShowCause(link.event))}>
                        <span class="why-sentence">{ &link.sentence }</span>
                        <span class="why-time">{ link.time.to_string() }</span>
                    </button>
                    if !link.source.is_empty() { <p class="why-source">{ link.source }</p> }
                </li>
            }
        };
        html! {
            if !is_other && !answer.causes.is_empty() {
                <p class="explainer-note">{ self.text("causes", &[]) }</p>
                <ol class="why-chain">{ for answer.causes.iter().map(cause) }</ol>
            }
        }
    }

    fn see_as(&self, node: NodeId) -> Option<Html> {
        (self.model.may_see_as(node) && self.model.viewpoint != Some(node)).then(|| {
            let onclick = self.send.on_click(ViewpointMsg::Set(Some(node)));
            html! {
                <button class="button" data-testid="why-see-as" {onclick}>
                    { self.text("see-as", &[("node", self.words.node(node))]) }
                </button>
            }
        })
    }

    /// A click on a record opens this card instead of the record's menu.
    fn record_menu(&self) -> Option<Html> {
        let query = self.contents.query;
        let record =
            Selection::Record { partition: query.partition?, broker: query.node?, offset: query.offset? };
        let send = self.send.clone();
        let onclick = move |event: MouseEvent| {
            let at = WindowPoint { x: event.client_x().into(), y: event.client_y().into() };
            send.now(PageMsg::Ask(Ask::Menu(record, at)));
        };
        Some(
            html! { <button class="why-jump" data-testid="why-record" aria-haspopup="menu" {onclick}>{ self.text("record", &[]) }</button> },
        )
    }

    /// A lesson does not suggest questions about what it has not introduced.
    fn is_taught(&self, query: Query) -> bool {
        let sign = match query.rule {
            Some(RuleKind::HighWatermark | RuleKind::Commit) => Sign::HighWatermark,
            Some(RuleKind::Isr) => Sign::Isr,
            Some(RuleKind::Leader) => Sign::Brokers,
            _ => return true,
        };
        !self.model.hidden().contains(&sign)
    }

    fn questions(&self) -> Html {
        let answer = &self.contents.answer;
        let others =
            answer.decisions.iter().enumerate().filter(|(index, _)| Some(*index) != self.contents.chosen);
        let decisions = others.map(|(index, decision)| {
            let mut text = self.card(decision).title;
            let name = self.words.node(decision.node);
            // A stale leader asks itself the same questions as its successor.
            let has_rival =
                answer.decisions.iter().any(|it| it.rule == decision.rule && it.node != decision.node);
            if has_rival && !text.to_lowercase().contains(&name.to_lowercase()) {
                text += &format!(" · {name}");
            }
            (text, WhyMsg::Choose(index))
        });
        let questions = answer
            .questions
            .iter()
            .filter(|it| self.is_taught(**it))
            .map(|it| (why::label(*it, self.words), WhyMsg::Ask(*it)));
        html! {
            <ul class="why-more" id={UNFOLDED} tabindex="-1" aria-label={self.text("more", &[])}>
                { for decisions.chain(questions).map(|(text, msg)| html! { <li>{ self.link("why-more", text, msg) }</li> }) }
            </ul>
        }
    }
}
