//! The audience's text below the picture, in the largest font that fits: a sentence, a question with its answers, or a
//! task.
//!
//! Its height does not depend on its text, so neither the picture nor a button moves as the lecture advances.

use super::words::FittedWords;
use crate::activities::claim::ClaimState;
use crate::activities::lesson::LessonState;
use crate::activities::lesson::stops::Stop;
use crate::i18n::{Lang, tr};
use crate::model::job::Progress;
use crate::model::presentation::Lecture;
use crate::model::{Notice, PresentMsg, TimeMsg};
use crate::screens::AppMsg;
use crate::screens::audience::AudienceMsg;
use crate::view::activities::challenge::ChallengeView;
use crate::view::activities::lesson::knob;
use crate::view::activities::what_if::list_button;
use crate::view::moment::{Narration, earlier, notice_bar, progress};
use crate::view::props::Dispatcher;
use crate::widgets::icon::icon;
use crate::widgets::prose::{ProseRenderer, blocks, runs};
use crate::widgets::{emblem, share, tagged};
use kraftscope_tutorials::{Answer, Card, CardContent, Goal, Inline, Predict};
use yew::prelude::*;

/// Props of [`strip`].
#[derive(Clone, Debug, PartialEq)]
pub(super) struct StripProps {
    pub(super) lang: Lang,
    pub(super) lesson_state: Option<LessonState>,
    /// The first and the last card that a plan shows.
    pub(super) cards: Option<(usize, usize)>,
    /// The title of the plan's step.
    pub(super) step_title: Option<String>,
    /// The number of a demonstration's frame, and of all its frames.
    pub(super) frame: Option<(usize, usize)>,
    /// A card's paragraphs are left to the speaker.
    pub(super) shows_headline: bool,
    /// The buttons beside *What if…*.
    pub(super) buttons: Html,
    /// What a solved challenge has shown.
    pub(super) takeaway: Vec<Inline>,
    pub(super) stop: Option<Stop>,
    pub(super) lecture: Lecture,
    pub(super) challenge: Option<ChallengeView>,
    pub(super) claim: Option<ClaimState>,
    /// The description of the current moment.
    pub(super) narration: Narration,
    pub(super) notice: Option<Notice>,
    /// The progress of a long-running job.
    pub(super) busy: Option<Progress>,
    /// The title and the text of a what-if.
    pub(super) what_if: Option<(String, Html)>,
    /// The lecturer's question on a demonstration's picture.
    pub(super) own_question: Option<Html>,
    pub(super) offers_what_ifs: bool,
    /// Whether a cluster that could run continuously stands still.
    pub(super) is_paused: bool,
    /// The values that decided what the card's key beat shows.
    pub(super) values: Html,
    pub(super) send: Dispatcher,
}

/// The strip.
pub(super) fn strip(props: &StripProps) -> Html {
    let StripProps {
        lang,
        lesson_state,
        cards,
        takeaway,
        stop,
        lecture,
        challenge,
        claim,
        narration,
        notice,
        busy,
        what_if,
        offers_what_ifs,
        send,
        ..
    } = props.clone();
    let place = lesson_state.as_ref().map(|lesson_state| {
        let (first, last) = cards.unwrap_or((0, lesson_state.cards.len() - 1));
        let count = last + 1 - first;
        share(lang, "present.place", (lesson_state.index + 1).saturating_sub(first).min(count), count)
    });
    let place =
        place.or_else(|| props.frame.map(|(number, count)| share(lang, "present.place", number, count)));
    let title = props
        .step_title
        .clone()
        .or_else(|| lesson_state.as_ref().map(|it| it.lesson.title.clone()))
        .or_else(|| challenge.as_ref().map(|it| it.attempt.words.title.clone()));
    let words = match (lesson_state.as_ref().zip(stop), challenge, claim) {
        (Some((lesson_state, stop)), ..) => card(props, lesson_state, stop),
        (None, Some(challenge), _) => task(&challenge, &narration, &takeaway),
        (None, None, Some(claim)) => html! {
            <>
                <p>{ runs(&claim.claim.said) }</p>
                <p class="strip-why">{ for claim.shown().map(|shown| runs(&shown.look)) }</p>
            </>
        },
        (None, None, None) => props.own_question.clone().unwrap_or_else(|| moment(&narration)),
    };
    let (title, words) = what_if.map_or((title, words), |(title, words)| (Some(title), words));
    html! {
        <section class="strip" data-testid="strip" data-stop={stop.map(Stop::name)} aria-label={tr(lang, "present.strip")}>
            <FittedWords>{ words }</FittedWords>
            <div class="strip-foot">
                { for title.map(|title| html! { <p class="strip-title" data-testid="strip-title">{ title }</p> }) }
                { for place.map(|place| html! { <p class="strip-place">{ place }</p> }) }
                if props.is_paused { <p class="strip-place" data-testid="strip-paused">{ tr(lang, "present.paused") }</p> }
                <span class="spring" />
                { crate::view::caption::prompt_buttons(narration.prompt.as_deref().unwrap_or_default(), &send) }
                { props.buttons.clone() }
                if offers_what_ifs { { list_button(lang, &send) } }
                { tools(lang, &send) }
            </div>
            { for busy.map(|busy| progress(lang, &busy, &send)) }
            { for notice.map(|notice| notice_bar(lang, notice, &send)) }
            { black(lecture.black, &send) }
        </section>
    }
}

/// The black screen, if it is on.
pub(super) fn black(on: bool, send: &Dispatcher) -> Html {
    html! { if on { <div class="black" data-testid="black" onclick={send.on_click(PresentMsg::Black)} /> } }
}

/// What just happened, and why or else what blocks the cluster.
fn moment(narration: &Narration) -> Html {
    let class = classes!("strip-why", narration.stuck.is_some().then_some("is-stuck"));
    let reason = narration.stuck.as_ref().unwrap_or(&narration.why);
    let sentence = narration
        .caption
        .as_ref()
        .map_or_else(|| html! { { &narration.sentence } }, crate::view::caption::sentence);
    html! {
        <>
            { earlier(narration) }
            <p class="strip-moment" data-testid="sentence" data-steady={narration.is_steady.then_some("")}>
                { sentence }<span {class}>{ " " }{ reason }</span>
            </p>
        </>
    }
}

/// The words of one stop.
fn card(props: &StripProps, lesson_state: &LessonState, stop: Stop) -> Html {
    let StripProps { lang, lecture, narration, send, .. } = props;
    let lang = *lang;
    let card = lesson_state.now();
    let done = lesson_state.progress();
    let text = |scene: &CardContent, figures| match stop {
        Stop::Asked
            if props.shows_headline
                && let Some(given) = card.predict.as_ref().and_then(|predict| predict.given.clone()) =>
        {
            tagged("p", "", "strip-given", ProseRenderer::presenting(figures).runs(&given))
        }
        // A question needs its premise, and the title could give the answer away.
        _ if !props.shows_headline || stop == Stop::Asked => {
            ProseRenderer::presenting(figures).blocks(&scene.text)
        }
        _ => tagged("p", "strip-headline", "strip-headline", card.title.clone().into()),
    };
    let opening = text(&card.before, &lesson_state.figures);
    if let Some(knob) = knob::panel(lang, lesson_state, send) {
        return html! { <>{ opening }{ knob }</> };
    }
    let conclusion = text(&card.after, &lesson_state.figures_after);
    let key_caption = if card.beats.is_empty() { None } else { narration.caption.as_ref() };
    let key_line = html! {
        if let Some(caption) = key_caption { <p class="strip-key">{ crate::view::caption::sentence(caption) }</p> }
    };
    match (stop, &card.predict) {
        (Stop::Asked, Some(asked)) => columns(opening, question(lang, card, asked, lecture.vote, send)),
        (Stop::Opening | Stop::Asked, _) => opening,
        (Stop::Watched, Some(asked)) => {
            html! { <>{ moment(narration) }{ prediction(lang, asked, lecture.vote) }</> }
        }
        (Stop::Watched, None) | (Stop::Sequence, _) => moment(narration),
        (Stop::Answered, Some(asked)) => columns(
            html! { <>{ key_line }{ prediction(lang, asked, None) }</> },
            verdict(lang, asked, done.answer),
        ),
        (Stop::Seen, _) if props.shows_headline => {
            columns([conclusion, key_line].into_iter().collect(), props.values.clone())
        }
        (Stop::Seen, Some(_)) => columns(conclusion, props.values.clone()),
        (Stop::Answered | Stop::Seen, None) => {
            columns(html! { <>{ key_line }{ conclusion }</> }, props.values.clone())
        }
        (Stop::Goal, _) if narration.prompt.is_some() => moment(narration),
        (Stop::Goal, _) => card.goal.iter().map(|goal| sought(lang, goal, lesson_state)).collect(),
        (Stop::Summary, _) => learned(card),
    }
}

/// Two parts side by side. An empty one takes no space.
fn columns(left: Html, right: Html) -> Html {
    html! { <div class="strip-columns"><div>{ left }</div><div>{ right }</div></div> }
}

fn question(lang: Lang, card: &Card, asked: &Predict, vote: Option<usize>, send: &Dispatcher) -> Html {
    // A number beside a letter would give one option two names, and could be taken for a broker.
    let has_marks = (0..asked.answers.len()).any(|option| card.has_spots(option));
    let choice = |(position, option): (usize, usize)| {
        let number = position as u8 + 1;
        html! {
            <button key={position} class="strip-answer" role="radio" data-testid={format!("vote-{number}")}
                aria-checked={(vote == Some(option)).to_string()} onclick={send.on_click(PresentMsg::Vote(number))}>
                if has_marks { { emblem::option(position) } } else { <kbd>{ number }</kbd> }
                <span>{ runs(&asked.answers[option].text) }</span>
            </button>
        }
    };
    html! {
        <>
            <p class="question">{ runs(&asked.question) }</p>
            <div class="strip-answers" role="radiogroup" aria-label={tr(lang, "lesson.predict")}>
                { for card.option_order().into_iter().enumerate().map(choice) }
            </div>
        </>
    }
}

/// The question after the vote has closed, and the answer that the class chose.
fn prediction(lang: Lang, asked: &Predict, vote: Option<usize>) -> Html {
    let chosen = vote.and_then(|number| asked.answers.get(number));
    html! {
        <p class="strip-prediction" data-testid="strip-prediction">
            { runs(&asked.question) }{ " " }
            if let Some(chosen) = chosen { <b>{ tr(lang, "present.chosen") }{ " " }{ runs(&chosen.text) }</b> }
        </p>
    }
}

/// Whether the class was right, and the correct answer if it gave another one or none.
fn verdict(lang: Lang, asked: &Predict, given: Option<usize>) -> Html {
    let chosen = given.and_then(|number| asked.answers.get(number));
    let is_right = chosen.is_some_and(|answer| answer.right);
    let missed = asked.answers.iter().find(|answer| answer.right && !is_right);
    let line = |answer: &Answer, label: String| {
        html! {
            <p class="strip-result" data-verdict={if answer.right { "right" } else { "wrong" }}>
                <b>{ label }</b>{ " " }{ runs(&answer.text) }<span class="strip-why">{ " " }{ runs(&answer.explanation) }</span>
            </p>
        }
    };
    let (sign, key) = if is_right { ("✓", "present.right") } else { ("✗", "present.wrong") };
    html! {
        <>
            { for chosen.map(|answer| line(answer, format!("{sign} {}", tr(lang, key)))) }
            { for missed.map(|answer| line(answer, tr(lang, "lesson.answer"))) }
        </>
    }
}

fn sought(lang: Lang, goal: &Goal, lesson_state: &LessonState) -> Html {
    let reached = lesson_state.progress().reached;
    let mistake = lesson_state.mistake();
    let takeaway = lesson_state.takeaway();
    let text = takeaway.as_ref().unwrap_or(&goal.text);
    html! {
        <>
        <p class="strip-verdict" data-verdict={reached.then_some("right")} data-testid="strip-goal">
            <b>{ if reached { tr(lang, "lesson.reached") } else { tr(lang, "lesson.goal") } }</b><span>{ runs(text) }</span>
        </p>
        if let Some(mistake) = mistake { <p class="strip-verdict" data-verdict="wrong"><b aria-hidden="true">{ "✗" }</b><span>{ runs(mistake) }</span></p> }
        </>
    }
}

fn learned(card: &Card) -> Html {
    html! { <div class={classes!("strip-learned", card.has_pins().then_some("has-pins"))}>{ blocks(&card.before.text) }</div> }
}

/// A challenge's task, or what happens while its solution is shown, and which of its goals are met.
fn task(challenge: &ChallengeView, narration: &Narration, takeaway: &[Inline]) -> Html {
    let goal = |wanted: &crate::view::activities::challenge::GoalStatus| {
        let (verdict, sign) = if wanted.reached { (Some("right"), "✓") } else { (None, "○") };
        html! { <p class="strip-verdict" data-verdict={verdict} data-testid="strip-goal"><b aria-hidden="true">{ sign }</b><span>{ &wanted.words }</span></p> }
    };
    let words = if !takeaway.is_empty() {
        html! { <p data-testid="strip-takeaway">{ runs(takeaway) }</p> }
    } else if challenge.attempt.shown || narration.prompt.is_some() {
        moment(narration)
    } else {
        blocks(&challenge.attempt.words.task)
    };
    columns(words, challenge.wanted.iter().map(goal).collect())
}

/// On-screen buttons for speakers without a remote.
pub(super) fn tools(lang: Lang, send: &Dispatcher) -> Html {
    let button = |id: &'static str, sign: &'static str, msg: AppMsg| {
        let title = tr(lang, &format!("present.{id}"));
        html! {
            <button class="button quiet icon" data-testid={format!("present-{id}")} title={title.clone()} aria-label={title} onclick={send.on_click(msg)}>
                { icon(sign) }
            </button>
        }
    };
    html! {
        <div class="strip-tools">
            { button("back", "back", PresentMsg::Back(TimeMsg::Back).into()) }
            { button("onward", "forward", PresentMsg::Advance(TimeMsg::Forward).into()) }
            { button("code", "code", AudienceMsg::ShowCode.into()) }
            { button("hands", "bars", AudienceMsg::ShowHands.into()) }
            { button("notes", "side", PresentMsg::Notes.into()) }
            { button("leave", "close", PresentMsg::Toggle.into()) }
        </div>
    }
}
