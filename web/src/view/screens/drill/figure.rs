//! The picture of a question, in which the student answers. It is HTML, so that it wraps, prints and has real buttons.

use crate::i18n::Lang;
use crate::i18n::words::Words;
use crate::screens::drill::digits::digit;
use crate::widgets::{emblem, parent, text};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::emblem::Emblem;
use kraftscope_tutorials::drill::wording::{self, FigureNode, Mark, Message, Record};
use kraftscope_tutorials::drill::{Choice, Situation};
use yew::prelude::*;

/// The number of colours that epochs cycle through.
const EPOCH_COLOURS: u64 = 6;
/// A shorter log keeps the record width of a log this long.
const MIN_COLUMNS: u64 = 7;

/// The properties of [`Figure`].
#[derive(Debug, PartialEq, Properties)]
pub(crate) struct FigureProps {
    pub lang: Lang,
    pub situation: Situation,
    pub level: u8,
    #[prop_or_default]
    pub chosen: Option<Choice>,
    /// Whether Kafka's answer is marked.
    #[prop_or_default]
    pub key_shown: bool,
    /// Whether the buttons show their number keys.
    #[prop_or_default]
    pub has_digits: bool,
    /// Without it, the figure is for paper.
    #[prop_or_default]
    pub on_choose: Option<Callback<Choice>>,
}

/// What the deciding node sees, and the answers that it can give.
#[function_component]
pub(crate) fn Figure(props: &FigureProps) -> Html {
    let words = Words { lang: props.lang, mode: Mode::KRaft, topics: &Names::default() };
    let mut contents = wording::figure(&words, &props.situation, props.level);
    let key = props.key_shown.then(|| props.situation.solution());
    if let Some(Choice::Offset(offset)) = props.chosen
        && props.key_shown
        && props.chosen != key
    {
        contents.marks.push(Mark::new(&words, "chosen", offset));
    }
    if let Some(Choice::Offset(offset)) = key {
        contents.marks.push(Mark::new(&words, "key", offset));
    }
    FigureView { props, words: &words, contents: &contents, key }.view()
}

struct FigureView<'a> {
    props: &'a FigureProps,
    words: &'a Words<'a>,
    contents: &'a wording::Figure,
    key: Option<Choice>,
}

impl FigureView<'_> {
    fn view(&self) -> Html {
        let situation = &self.props.situation;
        let mut parts = Vec::new();
        let others = &self.contents.others;
        // The members of the ISR lie together, so that they share one area. An election keeps the replica list's order.
        let is_lower = |lane: &&FigureNode| self.is_in_isr(lane) && lane.choice.is_none();
        for lane in others.iter().filter(|lane| !is_lower(lane)).chain(others.iter().filter(is_lower)) {
            parts.push(self.lane(lane, false));
        }
        parts.push(self.lane(&self.contents.own, true));
        let mut messages: Vec<Html> = self.contents.messages.iter().map(message).collect();
        if let Situation::Acknowledgement(_) = situation {
            messages.insert(0, emblem::large(Emblem::of(NodeId::producer(1))));
            parts.push(parent("div", "drill-messages", messages));
        } else if !messages.is_empty() {
            parts.insert(others.len(), parent("div", "drill-messages", messages));
        }
        let verdicts =
            situation.choices().into_iter().filter(|it| !matches!(it, Choice::Offset(_) | Choice::Broker(_)));
        let buttons = verdicts
            .map(|it| self.button(it, "drill-answer", wording::choice(self.words, situation, it).into()));
        parts.push(parent("div", "drill-answers", buttons.collect()));
        html! {
            <div class="drill-figure" data-testid="drill-figure" data-rule={situation.rule().name()}
                data-scrolled={(situation.window().start > 0).to_string()}
                style={format!("--columns:{}", self.columns())}>
                { for parts }
            </div>
        }
    }

    fn lane(&self, lane: &FigureNode, is_own: bool) -> Html {
        let mut head = vec![text("b", "", lane.name.clone())];
        head.extend(
            lane.tags
                .iter()
                .map(|tag| html! { <span class="drill-tag" data-kind={tag.kind}>{ &tag.text }</span> }),
        );
        let facts = lane.facts.iter().map(|fact| text("li", "", fact.clone()));
        let mut parts = vec![
            parent("div", "drill-emblem", self.emblem(lane).map(emblem::large).into_iter().collect()),
            parent("div", "drill-node", head),
            parent("ul", "drill-facts", facts.collect()),
        ];
        parts.extend(lane.log.as_ref().map(|records| self.log(records, is_own)));
        let elect = self.words.tell("drill.choice.elect", &[]);
        parts.extend(lane.choice.map(|choice| self.button(choice, "drill-answer is-election", elect.into())));
        let class =
            classes!("drill-lane", is_own.then_some("is-own"), self.is_in_isr(lane).then_some("is-isr"));
        html! { <div {class}>{ for parts }</div> }
    }

    /// In an election, only the replica that Kafka elects gets the crown.
    fn emblem(&self, lane: &FigureNode) -> Option<Emblem> {
        let emblem = Emblem::of(lane.node?);
        let is_elected = self.key.is_some() && self.key == lane.choice;
        Some(match lane.tags.first()?.kind {
            _ if is_elected => emblem.leader(),
            "leader" => emblem.leader(),
            "voter" | "candidate" => emblem.standby(),
            "fenced" => emblem.idle(),
            _ => emblem,
        })
    }

    /// A leader is always in its ISR, which matters only if the question is about the ISR.
    fn is_in_isr(&self, lane: &FigureNode) -> bool {
        let is_about_isr = matches!(self.props.situation, Situation::Isr(_));
        lane.tags.iter().any(|tag| tag.kind == "in-isr" || (tag.kind == "leader" && is_about_isr))
    }

    fn log(&self, records: &[Record], is_own: bool) -> Html {
        let watermark = self.watermark();
        let mut strip: Vec<Html> =
            records.iter().map(|it| record(self.words, it, watermark, self.is_certain(it))).collect();
        let mut labels = Vec::new();
        for mark in &self.contents.marks {
            let style = self.position(mark.offset);
            strip.push(html! { <i class="drill-line" data-kind={mark.kind} style={style.clone()} /> });
            labels.push(html! { <p class="drill-mark" data-kind={mark.kind} {style}>{ &mark.text }</p> });
        }
        let mut parts = vec![parent("div", "drill-records", strip)];
        if is_own {
            let gaps =
                self.props.situation.choices().into_iter().filter(|it| matches!(it, Choice::Offset(_)));
            let gaps = gaps.map(|it| self.button(it, "drill-gap", text("span", "", it.to_string())));
            parts.push(parent("div", "drill-gaps", gaps.collect()));
            parts.extend(labels);
        }
        parent("div", "drill-log", parts)
    }

    /// Whether the node would know if this record were committed. A follower and a new leader learn that late.
    fn is_certain(&self, record: &Record) -> bool {
        match &self.props.situation {
            Situation::Truncation(_) => false,
            Situation::Isr(membership) => record.offset >= membership.epoch_start,
            _ => true,
        }
    }

    /// The high watermark, if the figure shows it.
    fn watermark(&self) -> Option<u64> {
        if let (Situation::HighWatermark(_), Some(Choice::Offset(offset))) = (&self.props.situation, self.key)
        {
            return Some(offset);
        }
        self.contents.marks.iter().find(|mark| matches!(mark.kind, "hw" | "old-hw")).map(|mark| mark.offset)
    }

    fn button(&self, choice: Choice, class: &'static str, content: Html) -> Html {
        let (state, caption) = match self.key {
            Some(key) if key == choice => ("key", "drill.figure.key"),
            None if self.props.chosen == Some(choice) => ("selected", "drill.figure.chosen"),
            Some(_) if self.props.chosen == Some(choice) => ("chosen", "drill.figure.chosen"),
            _ => ("open", ""),
        };
        let mut label = wording::choice(self.words, &self.props.situation, choice);
        if !caption.is_empty() {
            label = self.words.tell(caption, &[("answer", label)]);
        } else if matches!(choice, Choice::Broker(_)) {
            label = format!("{} {label}", self.words.tell("drill.choice.elect", &[]));
        }
        let onclick =
            self.props.on_choose.as_ref().map(|on_choose| on_choose.reform(move |_: MouseEvent| choice));
        let disabled = onclick.is_none() || self.props.key_shown;
        let has_digit = self.props.has_digits && !disabled && !matches!(choice, Choice::Offset(_));
        let digit = has_digit.then(|| text("kbd", "", digit(choice).to_string()));
        // A tick means "yes" in a picture, but Kafka's answer can be a refusal.
        let has_owner = matches!(state, "key" | "chosen") && !matches!(choice, Choice::Offset(_));
        // The style sheet draws this badge. The button's name says the same in full.
        let owner = has_owner.then(|| {
            let tag = self.words.tell(&format!("drill.tag.{state}"), &[]);
            html! { <span class="drill-owner" data-text={tag} /> }
        });
        html! {
            <button type="button" {class} data-testid={format!("drill-choice-{choice}")} data-state={state}
                aria-label={label} {disabled} {onclick}>{ for owner }{ for digit }{ content }</button>
        }
    }

    fn columns(&self) -> u64 {
        let window = self.props.situation.window();
        (window.end - window.start).max(MIN_COLUMNS)
    }

    fn position(&self, offset: u64) -> String {
        format!("--at:{}", offset.saturating_sub(self.props.situation.window().start))
    }
}

/// As in the scenes, a committed record is solid and an uncommitted one is hatched. One that could be either is an outline.
fn record(words: &Words<'_>, record: &Record, watermark: Option<u64>, is_certain: bool) -> Html {
    let commit = match watermark {
        Some(watermark) if record.offset < watermark => "committed",
        Some(_) if is_certain => "uncommitted",
        _ => "unknown",
    };
    let mut facts = vec![words.tell("scene.offset-n", &[("n", record.offset.to_string())])];
    facts.extend(record.epoch.map(|epoch| words.tell("scene.epoch", &[("n", epoch.to_string())])));
    if commit != "unknown" {
        facts.push(words.tell(&format!("scene.{commit}"), &[]));
    }
    let colour = record.epoch.map(|epoch| epoch % EPOCH_COLOURS);
    let style = colour.map(|n| format!("--record:var(--record-{n})"));
    let epoch = record.epoch.map(|epoch| text("b", "", format!("e{epoch}")));
    html! {
        <span class="drill-record" role="img" aria-label={facts.join(&words.tell("scene.say.comma", &[]))} data-commit={commit} data-batch={record.in_batch.to_string()} {style}>{ record.offset.to_string() }{ for epoch }</span>
    }
}

fn message(message: &Message) -> Html {
    let class = if message.is_own { "drill-message is-own" } else { "drill-message" };
    parent("p", class, vec![text("b", "", message.heading.clone()), text("span", "", message.text.clone())])
}
