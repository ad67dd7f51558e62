//! A lesson's card, beside or below its scene: the card's text and question, then the caption of each beat, then the verdict.

pub mod chart;
pub mod contrast;
mod invitations;
pub mod knob;

pub(crate) use invitations::story_buttons;

use crate::activities::lesson::{Attempt, Button, Buttons, LessonMsg, LessonState, PartProgress};
use crate::address::round::RoundKind;
use crate::i18n::caption::Caption;
use crate::i18n::decision::Fact;
use crate::i18n::{Lang, t, tr};
use crate::model::activity::{CARD_HEADING, MAIN_BUTTON};
use crate::model::experiment;
use crate::model::{Model, SequenceMsg};
use crate::platform::focus;
use crate::view::caption::{Controls, caption, controls};
use crate::view::props::Dispatcher;
use crate::widgets::choice::{Choice, choice, choices};
use crate::widgets::emblem;
use crate::widgets::memo::memo;
use crate::widgets::prose::ProseRenderer;
use kraftscope_tutorials::{Card, CardContent, Goal, Predict};
use yew::prelude::*;

/// Props of [`lesson`].
#[derive(Clone, Debug, PartialEq)]
pub struct LessonProps {
    /// The language.
    pub lang: Lang,
    /// The lesson and its card.
    pub lesson_state: LessonState,
    /// The card's script or solution has not reached its end.
    pub watching: bool,
    /// The run moves by itself.
    pub playing: bool,
    /// The lesson is an item of homework, so it shows no solution and ends at the list.
    pub is_homework: bool,
    /// The card offers what-ifs.
    pub has_what_ifs: bool,
    /// The caption of the beat on the screen.
    pub caption: Option<Caption>,
    /// The buttons of a stop in a task.
    pub prompt_buttons: Vec<crate::model::experiment::PromptButton>,
    /// The card rests on its key beat, whose caption stays beside the conclusion.
    pub is_resting: bool,
    /// The card has a `why` line, so its conclusion offers the Why card.
    pub has_why: bool,
    /// The values that decided what the `why` line asks about. They replace the key beat's caption.
    pub values: Vec<Fact>,
    /// Whether the sequence is shown, on a summary that has one.
    pub shows_recap: Option<bool>,
    /// The Why card is open.
    pub is_explaining: bool,
    /// The playback buttons; `None` when the sandbox's playback bar is shown.
    pub controls: Option<Controls>,
    /// Dispatches messages.
    pub send: Dispatcher,
}

/// The open card, if there is one.
pub(crate) fn card(model: &Model, send: &Dispatcher) -> Html {
    let Some(lesson_state) = model.activity.lesson().cloned() else { return Html::default() };
    let controls = model.is_quiet().then(|| Controls {
        playing: model.playback.is_playing(),
        enabled: model.with_row_controls(lesson_state.controls(model)),
    });
    let watching = model.playback.end().is_some();
    let has_why = lesson_state.lesson.why(lesson_state.index, &model.session.names()).is_some();
    // Beside both Why and More, or the homework's button, this button would be one too many. The page's menu has it too.
    let has_why_and_more = has_why && model.rests_on_key_beat() && !lesson_state.now().after.more.is_empty();
    let is_crowded = lesson_state.passage.is_some() || has_why_and_more || model.homework_item().is_some();
    let has_what_ifs = model.offers_what_ifs() && !lesson_state.now().sums_up() && !is_crowded;
    let shows_recap = lesson_state.lesson.has_recap(lesson_state.index).then(|| model.shows_sequence());
    let is_resting = model.rests_on_key_beat() && lesson_state.is_concluded(model);
    memo(
        lesson,
        LessonProps {
            lang: model.lang,
            lesson_state,
            watching,
            playing: model.playback.is_playing(),
            has_what_ifs,
            is_homework: model.homework_item().is_some(),
            caption: model.shown_caption(),
            prompt_buttons: experiment::prompt_buttons(model),
            is_resting,
            has_why,
            shows_recap,
            values: model.lesson_values(),
            is_explaining: model.is_explaining(),
            controls,
            send: send.clone(),
        },
    )
}

/// The strip.
pub fn lesson(props: &LessonProps) -> Html {
    let LessonProps { lang, lesson_state, watching, send, .. } = props;
    let lang = *lang;
    let step = lesson_state.now();
    let progress = lesson_state.progress();
    let path = lesson_state.path(props.is_homework);
    let number = |card: usize| path.partition_point(|other| *other <= card).to_string();
    let place = [("n", number(lesson_state.index)), ("of", path.len().to_string())];
    let is_concluded = progress.ran && !*watching && !step.after.text.is_empty();
    let language = foreign_language(lang, lesson_state);
    let figures = if is_concluded { &lesson_state.figures_after } else { &lesson_state.figures };
    let renderer = ProseRenderer::new(&lesson_state.terms, figures).written_in(language);
    // A heading could give away the answer.
    let is_secret = step.predict.is_some() && (!progress.ran || *watching);
    let mut stories =
        if *watching { Vec::new() } else { story_buttons(lang, lesson_state, props.is_homework, send) };
    let words = match (&props.caption, &step.predict) {
        (Some(beat_caption), _) if *watching => html! {
            // A column has room to keep the premise.
            <>
                <div class="prose premise">{ ProseRenderer::new(&[], &lesson_state.figures).written_in(language).blocks(&step.before.text) }</div>
                { prediction(lang, lesson_state, true) }
                { caption(beat_caption) }
                if props.controls.is_some() { { crate::view::cards::why::button(lang, props.is_explaining, send) } }
            </>
        },
        (_, predict) if let Some(act) = lesson_state.open_act() => html! {
            <>
                if predict.is_some() { { prediction(lang, lesson_state, true) } } else { { scene(lang, &step.before, &renderer, "before", &mut Vec::new()) } }
                { invitations::act(props, &act, &renderer) }
            </>
        },
        // The premise of a task that is done no longer holds.
        (_, None) if step.goal.is_some() && progress.reached && step.after.text.is_empty() => Html::default(),
        (_, predict) if !progress.ran || *watching => html! {
            <>
                { scene(lang, &step.before, &renderer, "before", &mut Vec::new()) }
                { for predict.as_ref().map(|predict| question(lang, step, predict, progress.answer, &renderer, send)) }
            </>
        },
        (_, predict) => html! {
            <>
                { prediction(lang, lesson_state, false) }
                { for predict.as_ref().map(|predict| verdict(lang, predict, progress.answer, &renderer)) }
                if props.is_resting && props.values.is_empty() { { for props.caption.as_ref().map(key_caption) } }
                { crate::widgets::values(&props.values) }
                if props.has_why && props.controls.is_some() {
                    { crate::view::cards::why::button(lang, props.is_explaining, send) }
                }
                { scene(lang, if step.after.text.is_empty() && predict.is_none() { &step.before } else { &step.after }, &renderer, "after", &mut stories) }
            </>
        },
    };
    // A closing card has nothing to play, and offers revision instead.
    let is_summary = !lesson_state.has_next() && step.script.is_empty() && step.goal.is_none() && !*watching;
    let is_passage = lesson_state.passage.is_some();
    let open_goal = if lesson_state.is_acting() { step.goal.as_ref() } else { None };
    let skipped_goal =
        if lesson_state.has_next() || props.is_homework { None } else { lesson_state.skipped_goal() };
    html! {
        <section class="narration lesson" data-testid="lesson" data-step={lesson_state.index.to_string()} data-done={lesson_state.is_done().to_string()}
            data-has-question={step.predict.is_some().to_string()} aria-label={lesson_state.lesson.title.clone()}>
            <progress class="lesson-progress" max={path.len().to_string()} value={number(lesson_state.index)} aria-hidden="true" />
            if !is_summary && step.knob.is_none() { { for props.controls.map(|state| controls(lang, state, send)) } }
            // A new key scrolls to the top, where the verdict is.
            <div key={if is_concluded { "after" } else { "before" }} class="narration-words" tabindex="0" role="group" aria-label={tr(lang, "lesson.card")}>
                if is_passage {
                    <h2 class="passage-title" id={CARD_HEADING} tabindex="-1">{ &step.title }</h2>
                } else {
                    <h2 key={lesson_state.index} class="caps" id={CARD_HEADING} tabindex="-1">{ t(lang, "lesson.step", &place) }if !is_secret { { " · " }{ &step.title } }</h2>
                }
                if open_goal.is_some() && !progress.reached && !props.is_homework {
                    <button class="button skip-link" data-testid="to-picture" onclick={|_| focus::move_to(".sc-target[data-node]")}>{ tr(lang, "lesson.to-picture") }</button>
                }
                <div class={classes!("narration-text", step.has_pins().then_some("has-pins"))}>
                    if lesson_state.is_finished() && !is_passage { { finish(props) } }
                    { words }
                    { for knob::task(lang, lesson_state) }
                    { ending(props, stories, &renderer) }
                    { for optional_cards(props) }
                    if let Some(goal) = open_goal { { target(props, goal, &renderer) } }
                    if let Some(card) = skipped_goal {
                        <p class="goal-note" data-testid="task-skipped">{ t(lang, "lesson.task-skipped", &[("n", number(card))]) }</p>
                    }
                </div>
            </div>
            { turn(props) }
        </section>
    }
}

/// What a task, a knob or the core course has achieved, shown on the picture for a moment. The card says the same.
pub(crate) fn success(model: &Model) -> Option<Html> {
    let state = model.activity.lesson()?;
    let is_found = state.now().knob.as_ref().is_some_and(|knob| state.knob_position() == Some(knob.goal));
    let ends_course = state.is_finished() && state.own.is_none() && state.chapter.ends_core_course();
    if is_found || ends_course {
        let key = if is_found { "lesson.knob.found" } else { "lesson.core-end.cheer" };
        return Some(html! { <p class="task-done" aria-hidden="true">{ tr(model.lang, key) }</p> });
    }
    if !state.progress().reached {
        return None;
    }
    let part = state.now().goal.as_ref()?.parts.iter().find(|part| !part.text.is_empty())?;
    Some(
        html! { <p class="task-done" aria-hidden="true">{ "✓ " }{ crate::widgets::prose::runs(&part.text) }</p> },
    )
}

/// The tag of a built-in lesson's language, if the page has another.
fn foreign_language(lang: Lang, lesson_state: &LessonState) -> Option<&'static str> {
    let written = lang.of_lessons();
    (written != lang && lesson_state.own.is_none()).then(|| written.tag())
}

/// The end of a lesson: the student's predictions, and what comes next. A prediction is made before its idea is taught,
/// so wrong ones do not count against the student.
fn finish(LessonProps { lang, lesson_state, is_homework, send, .. }: &LessonProps) -> Html {
    let mut options = lesson_state.lesson.correct_options();
    options.retain(|&(card, _)| {
        !lesson_state.lesson.cards[card].is_optional || lesson_state.cards[card].answer.is_some()
    });
    let right = options
        .iter()
        .filter(|(card, option)| lesson_state.cards.get(*card).is_some_and(|it| it.answer == Some(*option)))
        .count();
    let outlook = if *is_homework || lesson_state.chapter.leads_to_topics() {
        None
    } else if lesson_state.chapter.ends_core_course() {
        Some(tr(*lang, "lesson.core-end"))
    } else if lesson_state.now().ending.next_question.is_some() {
        None
    } else {
        let next = lesson_state.chapter.next();
        next.map(|next| t(*lang, "lesson.up-next", &[("title", next.title(*lang).to_owned())]))
    };
    let missed = lesson_state.cards.iter().filter(|step| step.answer.is_some()).count() - right;
    let mut offers = Vec::new();
    if !is_homework && lesson_state.own.is_none() {
        if missed > 0 {
            let label = crate::widgets::count(*lang, "lesson.missed", missed);
            offers.push(send.to(
                RoundKind::Missed(lesson_state.chapter).place(),
                "lesson-missed",
                "",
                false,
                label.into(),
            ));
        }
        if let Some(drill) = RoundKind::drill_of(lesson_state.chapter) {
            let label = tr(*lang, "lesson.drill");
            offers.push(send.to(drill.place(), "lesson-drill", "", false, label.into()));
        }
    }
    html! {
        <p class="finish" data-testid="lesson-finished">
            <b>{ tr(*lang, "lesson.finished") }</b>
            if !options.is_empty() { <span>{ crate::widgets::share(*lang, "lesson.predicted", right, options.len()) }</span> }
            if !offers.is_empty() { <span class="finish-offers">{ for offers }</span> }
            { for lesson_state.chapter.reproduction().map(|it| crate::widgets::reproduction(*lang, it)) }
            if let Some(outlook) = outlook { <span class="finish-next">{ outlook }</span> }
        </p>
    }
}

/// Below a card's text: the buttons of its stories and of a summary's sequence, and the question of the next lesson.
fn ending(props: &LessonProps, stories: Vec<Html>, renderer: &ProseRenderer<'_>) -> Html {
    let question =
        if props.is_homework { None } else { props.lesson_state.now().ending.next_question.clone() };
    if stories.is_empty() && props.shows_recap.is_none() && question.is_none() {
        return Html::default();
    }
    html! {
        <div class="card-ending">
            { for stories }
            if let Some(is_shown) = props.shows_recap {
                <button class="optional-cards" data-testid="lesson-recap" onclick={props.send.on_click(SequenceMsg::Show(!is_shown))}>
                    { tr(props.lang, if is_shown { "lesson.recap.picture" } else { "lesson.recap" }) }
                </button>
            }
            if let Some(question) = question { <p class="question" data-testid="next-question">{ renderer.without_terms().runs(&question) }</p> }
        </div>
    }
}

/// The way to the optional cards that the student has passed.
fn optional_cards(LessonProps { lang, lesson_state, is_homework, send, .. }: &LessonProps) -> Option<Html> {
    let card = lesson_state.passed_card()?;
    let label = t(*lang, "lesson.optional", &[("title", lesson_state.lesson.cards[card].title.clone())]);
    if *is_homework {
        return None;
    }
    let onclick = send.on_click(LessonMsg::Card(card));
    Some(html! { <button class="optional-cards" data-testid="lesson-optional" {onclick}>{ label }</button> })
}

/// The text of one moment, and the details behind *More*. Those take in the `stories`, to keep the card's controls few.
fn scene(
    lang: Lang,
    scene: &CardContent,
    renderer: &ProseRenderer<'_>,
    id: &'static str,
    stories: &mut Vec<Html>,
) -> Html {
    let label = tr(lang, if stories.is_empty() { "lesson.more" } else { "lesson.more.story" });
    html! {
        <>
            if !scene.text.is_empty() { <div class="prose" data-testid={id}>{ renderer.blocks(&scene.text) }</div> }
            if !scene.more.is_empty() {
                <details class="prose-more"><summary>{ label }</summary>{ for stories.drain(..) }<div class="prose">{ renderer.blocks(&scene.more) }</div></details>
            }
        </>
    }
}

fn question(
    lang: Lang,
    card: &Card,
    predict: &Predict,
    answer: Option<usize>,
    renderer: &ProseRenderer<'_>,
    send: &Dispatcher,
) -> Html {
    // A tap on a defined term would choose its option.
    let plain = renderer.without_terms();
    // Letters on only some of the options would look as if one were missing.
    let has_marks = (0..predict.answers.len()).any(|option| card.has_spots(option));
    let answers = card.option_order().into_iter().enumerate().map(|(position, number)| {
        let words = plain.runs(&predict.answers[number].text);
        let text = html! { <>if has_marks { { emblem::option(position) } }{ words }</> };
        let is_chosen = answer == Some(number);
        let shown =
            Choice { number, text, why: None, is_chosen, verdict: "open", is_settled: answer.is_some() };
        choice(lang, shown, send.on_click(LessonMsg::Answer(number)))
    });
    html! {
        <div class="predict" data-testid="predict" data-answered={answer.is_some().to_string()}>
            <p class="question">{ renderer.runs(&predict.question) }</p>
            { choices(tr(lang, "lesson.predict"), answers) }
        </div>
    }
}

/// The chosen answer, without a verdict. Above a verdict, the question would only push that down.
fn prediction(lang: Lang, lesson_state: &LessonState, has_question: bool) -> Html {
    let Some(predict) = &lesson_state.now().predict else { return Html::default() };
    let renderer =
        ProseRenderer::new(&[], &lesson_state.figures).written_in(foreign_language(lang, lesson_state));
    let chosen = lesson_state.progress().answer.and_then(|number| predict.answers.get(number));
    html! {
        <p class="prediction" data-testid="prediction">
            if has_question { <span>{ renderer.runs(&predict.question) }</span>{ " " } }
            if let Some(chosen) = chosen { <b>{ tr(lang, "lesson.chosen") }{ " " }{ renderer.runs(&chosen.text) }</b> }
        </p>
    }
}

/// What the resting picture shows.
fn key_caption(caption: &Caption) -> Html {
    html! {
        <p class="key-caption" data-testid="key-caption">
            { crate::view::caption::sentence(caption) }{ " " }<span class="key-why">{ &caption.why }</span>
        </p>
    }
}

/// The explanation of the student's answer, plus the correct answer if it differs.
fn verdict(lang: Lang, predict: &Predict, answer: Option<usize>, renderer: &ProseRenderer<'_>) -> Html {
    let chosen = answer.and_then(|number| predict.answers.get(number));
    let missed = if chosen.is_none_or(|chosen| !chosen.right) {
        predict.answers.iter().find(|it| it.right)
    } else {
        None
    };
    html! {
        <div class="verdicts" data-testid="predict" data-answered="true">
            { for chosen.map(|chosen| {
                let (verdict, sign) = if chosen.right { ("right", "✓") } else { ("wrong", "✗") };
                html! {
                    <p data-verdict={verdict} data-testid="explanation">
                        <b><span aria-hidden="true">{ sign }</span>{ " " }{ tr(lang, &format!("lesson.{verdict}")) }</b>{ " " }{ renderer.runs(&chosen.explanation) }
                    </p>
                }
            }) }
            { for missed.map(|right| html! {
                <p data-verdict="right"><b>{ tr(lang, "lesson.answer") }</b>{ " " }{ renderer.runs(&right.text) }</p>
            }) }
        </div>
    }
}

fn target(props: &LessonProps, goal: &Goal, renderer: &ProseRenderer<'_>) -> Html {
    let lang = props.lang;
    let lesson_state = &props.lesson_state;
    let progress = lesson_state.progress();
    // A single part without a count would only repeat the task.
    let lists_parts = (progress.reached && goal.parts.iter().any(|part| !part.text.is_empty()))
        || goal.parts.len() > 1
        || matches!(lesson_state.parts.as_slice(), [PartProgress::Count(..)]);
    let parts = goal.parts.iter().zip(&lesson_state.parts);
    let part = |(part, far): (&kraftscope_tutorials::Part, &PartProgress)| {
        let count = match *far {
            PartProgress::Count(now, to) if now <= to && to > 1 => {
                t(lang, "lesson.count", &[("n", now.to_string()), ("of", to.to_string())])
            }
            PartProgress::Count(..) | PartProgress::Met(_) => String::new(),
        };
        html! {
            <li data-testid="goal-part" data-reached={far.is_met().to_string()}>
                <span aria-hidden="true">{ if far.is_met() { "✓" } else { "○" } }</span>{ " " }
                { renderer.runs(&part.text) }{ " " }<b>{ count }</b>
            </li>
        }
    };
    let hint = if progress.reached {
        None
    } else {
        progress.hints.checked_sub(1).and_then(|last| goal.hints.get(last))
    };
    let shown_caption =
        if props.watching || lesson_state.mistake().is_some() { None } else { props.caption.as_ref() };
    // The takeaway takes the place of the task and its checklist.
    let takeaway = lesson_state.takeaway();
    let task = (!progress.reached || !lists_parts).then_some(&goal.text);
    let headline = takeaway.as_ref().or(task);
    html! {
        <div class="goal" data-testid="goal" data-reached={progress.reached.to_string()}>
            <p><b>{ tr(lang, if progress.reached { "lesson.reached" } else { "lesson.goal" }) }</b>if let Some(text) = headline { { " " }{ renderer.runs(text) } }</p>
            if lists_parts && takeaway.is_none() { <ul class="goal-parts">{ for parts.map(part) }</ul> }
            { for hint.map(|hint| html! { <p class="goal-note" data-testid="hint-text">{ renderer.runs(hint) }</p> }) }
            if let Some(text) = lesson_state.mistake() {
                <div class="verdicts" data-testid="goal-mistake"><p data-verdict="wrong"><b>{ "✗ " }{ tr(lang, "lesson.wrong") }</b>{ " " }{ renderer.runs(text) }</p></div>
            } else if let Some(key) = lesson_state.setback(props.playing) {
                <p class="goal-note" data-testid="goal-detour">
                    { tr(lang, key) }{ " " }
                    <button class="button" data-testid="lesson-retry" onclick={props.send.on_click(LessonMsg::Retry)}>{ tr(lang, "lesson.retry") }</button>
                </p>
            }
            if let Some(beat_caption) = shown_caption {
                <p class="goal-note" data-testid="sentence">
                    { crate::view::caption::sentence(beat_caption) }{ " " }
                    { crate::view::caption::prompt_buttons(&props.prompt_buttons, &props.send) }
                </p>
            } else if progress.attempt == Attempt::Untouched && !progress.reached && hint.is_none() && !props.watching {
                <p class="goal-note" data-testid="goal-where">{ where_to_click(lang, goal) }</p>
            }
        </div>
    }
}

/// The back button and the primary forward button. The latter is always the same element, so it keeps keyboard focus.
fn turn(props: &LessonProps) -> Html {
    let &LessonProps { lang, ref lesson_state, watching, playing, is_homework, ref send, .. } = props;
    let Buttons { others, main, is_primary } = lesson_state.buttons(watching, playing, is_homework);
    let other = |Button { id, label, msg }| {
        html! { <button class="button" data-testid={id} onclick={msg.map(|msg| send.on_click(msg))}>{ tr(lang, label) }</button> }
    };
    let is_disabled = main.msg.is_none();
    let only_target = lesson_state.open_act().and_then(|act| <[_; 1]>::try_from(act.targets).ok());
    let label = match only_target {
        Some([target]) if main.id == "lesson-run" => target.label,
        _ => tr(lang, main.label),
    };
    html! {
        <div class="turn">
            <button class="button quiet" data-testid="lesson-previous" disabled={lesson_state.index == 0} onclick={send.on_click(LessonMsg::Previous)}>{ tr(lang, "lesson.previous") }</button>
            if props.has_what_ifs { { crate::view::activities::what_if::list_button(lang, send) } }
            // One child whatever their number, so that the main button keeps its place among its siblings.
            { others.into_iter().map(other).collect::<Html>() }
            <button class={classes!("button", is_primary.then_some("primary"))} id={MAIN_BUTTON} data-testid={main.id} aria-disabled={is_disabled.to_string()}
                title={is_disabled.then(|| tr(lang, "lesson.answer-first"))} onclick={main.msg.map(|msg| send.on_click(msg))}>{ label }</button>
        </div>
    }
}

/// Names the kinds of thing whose menus have the actions of the solution.
fn where_to_click(lang: Lang, goal: &Goal) -> String {
    let names: Vec<_> =
        goal.clickables().iter().map(|it| tr(lang, &format!("lesson.click.{}", it.name()))).collect();
    if names.is_empty() {
        return tr(lang, "lesson.act");
    }
    t(lang, "lesson.click", &[("things", names.join(&tr(lang, "lesson.click.or")))])
}
