//! The root component. It arranges the page and turns the model into props.

use super::caption::{Controls, caption, controls};
use super::dock::{self, Dock};
use super::header::header;
use super::inspector::panel::{PanelProps, panel};
use super::inspector::stored::StoredMetadata;
use super::journey::journey;
use super::moment::{Narration, notice_bar, progress};
use super::overlay::over;
use super::props::Dispatcher;
use super::sidebar::sidebar;
use super::toolbar::toolbar;
use super::transport::transport;
use super::warnings::Warnings;
use super::{cards, staging, viewpoint, welcome};
use crate::activities::compare;
use crate::activities::exercise::ExerciseState;
use crate::activities::{demonstration, exercise};
use crate::address::Page;
use crate::i18n::words::Words;
use crate::i18n::{actions, sentence, tr};
use crate::model::{Model, PageMsg, Tab, experiment};
use crate::platform;
use crate::run::select::Ask;
use crate::run::session::Session;
use crate::screens::Screens;
use crate::store::Store;
use crate::view::activities::challenge::challenge_view;
use crate::view::activities::present::{lecture, remote};
use crate::view::{activities, screens};
use crate::widgets::memo::memo;
use crate::widgets::{DialogError, live_region};
use kraftscope_core::explain;
use kraftscope_core::id::StepId;
use kraftscope_core::world::action::Action;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// The store, compared by identity.
#[derive(Clone, Debug, Properties)]
pub struct AppProps {
    /// The state of the page.
    pub store: Rc<Store>,
}

impl PartialEq for AppProps {
    fn eq(&self, other: &AppProps) -> bool {
        Rc::ptr_eq(&self.store, &other.store)
    }
}

/// The whole page.
#[derive(Debug)]
pub struct App {
    send: Dispatcher,
    ask: Callback<Ask>,
    warnings: RefCell<Warnings>,
}

impl Component for App {
    type Message = ();
    type Properties = AppProps;

    fn create(ctx: &Context<App>) -> App {
        let store = Rc::clone(&ctx.props().store);
        store.on_change(ctx.link().callback(|()| ()));
        let send = Dispatcher::new(store);
        let ask = {
            let send = send.clone();
            Callback::from(move |ask| send.now(PageMsg::Ask(ask)))
        };
        App { send, ask, warnings: RefCell::default() }
    }

    fn update(&mut self, _: &Context<App>, (): ()) -> bool {
        true
    }

    fn rendered(&mut self, ctx: &Context<App>, _: bool) {
        ctx.props().store.drawn();
    }

    fn view(&self, ctx: &Context<App>) -> Html {
        let store = &ctx.props().store;
        store.catch_up();
        let model = &*store.model();
        let screens = &*store.screens();
        let send = &self.send;
        if screens.homework.is_outdated() {
            return screens::homework::banner(&screens.homework, model.lang, send);
        }
        let error =
            DialogError(model.dialog_error().map(|error| notice_bar(model.lang, error.clone(), send)));
        html! {
            <>
                { screens::homework::banner(&screens.homework, model.lang, send) }
                { self.frame(model, screens) }
                { screens::editor::view(&screens.editor, model.lang, send) }
                <ContextProvider<DialogError> context={error}>{ over(model, screens, send) }</ContextProvider<DialogError>>
                { screens::files::view(&screens.files, model.lang) }
                { screens::alerts::view(&screens.alerts, model.lang, send) }
                { live_region(platform::speech::REGION) }
            </>
        }
    }
}

/// What is below the header.
struct Body {
    /// The classes of the whole page.
    look: &'static str,
    toolbar: Html,
    main: Html,
    footer: Html,
}

impl App {
    fn frame(&self, model: &Model, screens: &Screens) -> Html {
        let send = &self.send;
        let exercise = if model.shows_slide() { None } else { model.activity.exercise() };
        let plain = |look, main| Body { look, toolbar: Html::default(), main, footer: self.messages(model) };
        let Body { look, toolbar, main, footer } = match (&model.page, exercise) {
            _ if model.awaits_plan() => plain("is-page", Html::default()),
            (Some(page), _) if model.presentation.is_on => Body {
                footer: [self.messages(model), remote(model, send)].into_iter().collect(),
                ..plain("is-page", self.page(page, model, screens))
            },
            (Some(page), _) => plain("is-page", self.page(page, model, screens)),
            _ if let Some(state) = model.activity.visit() => {
                self.replay(model, activities::visit::strip(model, state, send))
            }
            _ if let Some(state) = model.activity.consequence() => {
                self.replay(model, activities::consequence::strip(model, state, send))
            }
            _ if let Some(state) = model.activity.drawn().filter(|it| it.continuation.is_answer()) => {
                self.replay(model, activities::drawn::strip(model, state, send))
            }
            (_, Some(_)) if model.shows_checklist() => {
                plain("", screens::homework::view(&screens.homework, model, send))
            }
            (_, Some(exercise)) if exercise.is_round() => self.round(model, screens, exercise),
            (_, Some(exercise)) => self.exercise(model, screens, exercise),
            _ if model.shows_slide() || model.presentation.is_on => {
                // A warning could answer the question of a card.
                let warnings =
                    (!model.profile().is_narrated).then(|| self.warnings.borrow_mut().current(model));
                return lecture(
                    model,
                    narration(model, warnings.and_then(|lines| lines.first().cloned())),
                    challenge_view(model),
                    self.stage(model),
                    send,
                );
            }
            _ if model.is_quiet() => self.quiet(model),
            _ => self.sandbox(model, screens),
        };
        let is_covered =
            if model.page.is_none() { exercise.map(|exercise| exercise.covered.to_string()) } else { None };
        html! {
            <div class={classes!("app", look)} data-present={model.presentation.is_on.to_string()} data-lesson={(model.is_guided() && model.page.is_none()).to_string()} data-covered={is_covered} onpointermove={highlight}>
                <div class="top">{ header(model, screens, send) }{ toolbar }</div>
                <main class="places" id="main">{ main }</main>
                <footer class="bottom">{ footer }</footer>
            </div>
        }
    }

    fn page(&self, page: &Page, model: &Model, all: &Screens) -> Html {
        let send = &self.send;
        match page {
            Page::Learn(track) => screens::learn::view(all, Some(track), model, send),
            Page::Search(_) => screens::learn::view(all, None, model, send),
            Page::Claims => screens::learn::claims(model, send),
            Page::Drills | Page::Challenges | Page::Labs | Page::Incidents => {
                screens::practice::view(page, &all.drill, model, send)
            }
            Page::Teach => screens::teach::view(all, model, send),
            Page::Plan(_) => screens::plan::view(all, model, send),
            Page::Assign => screens::assign::view(all, model, send),
            Page::Exam => screens::exam::view(&all.exam, model.lang, send),
            Page::Whiteboard(_) => screens::whiteboard::view(&all.whiteboard, model, send),
            Page::Grading => screens::grading::view(&all.grading, model, send),
        }
    }

    /// A recording above its strip.
    fn replay(&self, model: &Model, strip: Html) -> Body {
        Body {
            look: "is-quiet",
            toolbar: Html::default(),
            main: html! { <>if model.presentation.is_on { <h1 class="hidden-words">{ model.title() }</h1> }{ self.stage(model) }</> },
            footer: html! {
                <>
                    { strip }
                    { self.messages(model) }
                    if model.presentation.is_on { { remote(model, &self.send) } }
                </>
            },
        }
    }

    /// The progress of a job, and the notice.
    fn messages(&self, model: &Model) -> Html {
        let busy = model.progress().map(|busy| progress(model.lang, &busy, &self.send));
        busy.into_iter()
            .chain(model.page_notice().map(|notice| notice_bar(model.lang, notice, &self.send)))
            .collect()
    }

    /// The sandbox, a comparison, a challenge, a claim, or a lesson with its tools.
    fn sandbox(&self, model: &Model, screens: &Screens) -> Body {
        let lang = model.lang;
        let send = &self.send;
        let warnings = self.warnings.borrow_mut().current(model);
        // A lesson's card has the caption, and any other sentence could answer its question.
        let narration = if model.profile().is_narrated {
            Narration::default()
        } else {
            narration(model, warnings.first().cloned())
        };
        let stage = self.stage(model);
        let tab = || match model.panels.tab {
            Tab::BugSearch => screens::bug_search::view(&screens.bug_search, lang, send),
            Tab::Tools => screens::tools::view(&screens.tools, lang, send),
            Tab::Clients => screens::clients::view(&screens.clients, model, send),
            _ => Html::default(),
        };
        let footer = html! {
            <>
                if model.shows_dock() { <Dock {lang} state={dock::of(model, tab())} send={send.clone()} /> }
                { activities::live::status(model, send) }
                { journey(model, send) }
                { activities::lesson::card(model, &self.send) }
                { transport(model, narration, send) }
            </>
        };
        let main = html! { <>{ sidebar(model, &screens.setup, send) }{ stage }{ self.inspector(model, &warnings) }</> };
        let toolbar = [toolbar(model, send), screens::plan::rehearsal_bar(&screens.plan, model, send)]
            .into_iter()
            .collect();
        Body { look: "", toolbar, main, footer }
    }

    /// The first screen, or a lesson.
    fn quiet(&self, model: &Model) -> Body {
        let card = || {
            activities::what_if::card(model, &self.send)
                .or_else(|| activities::answer_story::card(model, &self.send))
                .unwrap_or_else(|| activities::lesson::card(model, &self.send))
        };
        let (look, intro, words) = match model.welcome {
            true => ("is-quiet", welcome::intro(model, &self.send), welcome::welcome(model, &self.send)),
            false => ("is-quiet is-lesson", Html::default(), card()),
        };
        Body {
            look,
            toolbar: Html::default(),
            main: html! { <>{ intro }{ self.stage(model) }</> },
            footer: html! { <>{ words }{ self.messages(model) }</> },
        }
    }

    /// An incident or a lab. The stage exists only while there is a recording to show.
    fn exercise(&self, model: &Model, screens: &Screens, state: &ExerciseState) -> Body {
        let send = &self.send;
        let (look, id, screen) = match (&screens.lab, &screens.incident) {
            (Some(lab), _) => ("is-exercise is-lab", "labs", screens::lab::view(lab, model, send)),
            (_, incident) => (
                "is-exercise",
                "oncall",
                incident.iter().map(|it| screens::incident::view(it, model, send)).collect(),
            ),
        };
        let main = html! {
            <>
                <div class="oc-host" id="exercise" data-testid={id}>{ screen }</div>
                if !state.covered {
                    <div class="oc-run">
                        <div class="places">{ self.stage(model) }{ self.inspector(model, &self.warnings.borrow_mut().current(model)) }</div>
                        <div class="bottom">{ if state.is_lab() { self.lab_strip(model) } else { transport(model, narration(model, None), send) } }</div>
                    </div>
                }
            </>
        };
        let footer = html! {
            <>
                if state.covered { { self.messages(model) } }
                if model.presentation.is_on { { remote(model, send) } }
            </>
        };
        Body { look, toolbar: Html::default(), main, footer }
    }

    /// A round of questions. Its stage has no cards, which would give the answers away.
    fn round(&self, model: &Model, screens: &Screens, state: &ExerciseState) -> Body {
        let send = &self.send;
        let mut stage = Html::default();
        let mut footer = Vec::new();
        if state.covered {
            footer.push(self.messages(model));
        } else {
            let scene = staging::stage(model, &self.send, &self.ask);
            stage = [scene, self.lab_strip(model)].into_iter().collect();
        }
        if model.presentation.is_on {
            footer.push(remote(model, send));
        }
        let main = screens::drill::view(screens, stage, model, send);
        Body {
            look: "is-exercise is-round",
            toolbar: Html::default(),
            main,
            footer: footer.into_iter().collect(),
        }
    }

    /// The playback buttons and the caption, as in a lesson.
    fn lab_strip(&self, model: &Model) -> Html {
        let start = model.bounds().start.unwrap_or_default().event;
        let has_past = model.session.event() > start;
        let has_future = !model.is_at_end();
        let enabled = [has_past, has_past || has_future, has_future];
        html! {
            <>
                <div class="narration" data-testid="lab-strip">
                    { controls(model.lang, Controls { playing: model.playback.is_playing(), enabled }, &self.send) }
                    <div class="narration-words" tabindex="0">{ for model.shown_caption().or_else(|| exercise::moment_caption(model)).as_ref().map(caption) }</div>
                </div>
                { self.messages(model) }
            </>
        }
    }

    fn stage(&self, model: &Model) -> Html {
        if let Some(form) = model.form() {
            return activities::what_if::framed(
                activities::visit::form(form, model, &self.send),
                model,
                &self.send,
            );
        }
        if let Some(chart) = demonstration::chart(model) {
            return activities::demonstration::framed(
                activities::visit::form(chart.into(), model, &self.send),
                model,
            );
        }
        if let Some(chart) = activities::lesson::chart::stage(model) {
            return chart;
        }
        let stage = if model.shows_sequence() {
            super::sequence::stage(model, &self.send)
        } else {
            staging::stage(model, &self.send, &self.ask)
        };
        if let Some(story) = model.activity.answer_story() {
            return activities::answer_story::framed(stage, model, story);
        }
        let stage = activities::consequence::marked(viewpoint::framed(stage, model, &self.send), model);
        let stage = activities::lesson::knob::framed(stage, model, &self.send);
        let stage = super::old_release::framed(stage, model);
        let stage = activities::compare::framed(stage, model, &self.send);
        let stage = activities::drawn::framed(stage, model, &self.send);
        let stage = activities::demonstration::framed(stage, model);
        cards::beside(activities::what_if::framed(stage, model, &self.send), model, &self.send)
    }

    fn inspector(&self, model: &Model, warnings: &Rc<Vec<String>>) -> Html {
        if !model.shows_right() {
            return Html::default();
        }
        let session = &model.session;
        let props = PanelProps {
            lang: model.lang,
            view: session.view(),
            paused: !model.playback.is_playing(),
            selected: model.selected,
            stored: StoredMetadata::of(session.history().sim(), &session.view(), model.selected),
            settings: super::inspector::settings::in_effect(
                session.history().sim().world(),
                &session.view(),
                model.selected,
            ),
            names: session.names(),
            stuck: Rc::clone(warnings),
            branches: Rc::new(session.branches(model.lang)),
            send: self.send.clone(),
        };
        memo(panel, props)
    }
}

fn highlight(event: PointerEvent) {
    platform::svg::light(&event);
}

/// An action that cuts or heals many links is reported as a whole, not as its first link.
fn cut_off(session: &Session, event: StepId) -> Option<Action> {
    let action = session.history().step_log(event)?.action;
    matches!(action, Action::Isolate(_) | Action::Rejoin(_) | Action::HealAll).then_some(action)
}

/// The text for the cursor position. `stuck` says what blocks the cluster.
pub(crate) fn narration(model: &Model, stuck: Option<String>) -> Narration {
    if let Some(caption) = compare::caption(model).or_else(|| demonstration::caption(model)) {
        return caption.into();
    }
    if let Some(ticket) = model.ticket() {
        // A presentation has no playback bar, and so no other *Why?*.
        let has_button = model.presentation.is_on && model.passed_result().is_some();
        return Narration {
            earlier: ticket.earlier,
            is_steady: !ticket.is_news,
            prompt: has_button.then(|| vec![model.form_button()]),
            ..ticket.caption.into()
        };
    }
    if let Some(caption) = experiment::prompt_caption(model) {
        return Narration { prompt: Some(experiment::prompt_buttons(model)), ..caption.into() };
    }
    let caption = match model.shown_caption().or_else(|| exercise::moment_caption(model)) {
        Some(caption) => caption,
        None if model.shows_events() => return event_narration(model, stuck),
        None => model.still_caption(),
    };
    let stuck = if model.prefers_reason() { None } else { stuck };
    match stuck.as_deref().and_then(|warning| model.blocked_caption(warning)) {
        Some(blocked) => blocked.into(),
        None => Narration { stuck, ..caption.into() },
    }
}

/// The latest notable event, plus the current event if it is routine.
fn event_narration(model: &Model, stuck: Option<String>) -> Narration {
    let session = &model.session;
    model.words(|words| {
        let notable = session.latest_notable(model.subject());
        let headline =
            notable.map(|(event, node, note)| (event, sentence::note(words, node, &note), note, node));
        let here = headline.as_ref().is_some_and(|(event, ..)| *event == session.event());
        let routine = if here { String::new() } else { current_event(words, session) };
        match headline {
            Some((event, ..)) if cut_off(session, event).is_some() => Narration {
                sentence: cut_off(session, event)
                    .map(|action| actions::did(words, &action))
                    .unwrap_or_default(),
                why: tr(words.lang, "why.cut-off"),
                routine,
                stuck,
                ..Narration::default()
            },
            Some((_, sentence, note, node)) => Narration {
                sentence,
                why: sentence::why(words, node, &note),
                source: explain::source(&note, words.mode),
                routine,
                stuck,
                ..Narration::default()
            },
            None => Narration { sentence: routine, ..Narration::default() },
        }
    })
}

/// Describes the event at the cursor in one sentence.
fn current_event(words: &Words<'_>, session: &Session) -> String {
    if session.drawn_start().is_some_and(|start| start.event == session.event()) {
        return tr(words.lang, "drawn.start");
    }
    match (session.moment(), session.log()) {
        (Some((node, note)), _) => sentence::note(words, node, &note),
        (None, Some(log)) => actions::event(words, log),
        (None, None) => tr(words.lang, "moment.start"),
    }
}
