//! The root component. It arranges the page and turns the model into props.

use super::caption::Controls;
use super::compare::{self, ComparisonProps, Figures, comparison};
use super::dock::{self, Dock};
use super::exercise::{self, Host};
use super::header::{CHALLENGE, CLAIMS, HeaderProps, header};
use super::journey::journey;
use super::left::{LeftProps, NetworkConditions, left, level_of};
use super::lesson::{LessonProps, lesson};
use super::live::{LiveProps, live};
use super::memo::memo;
use super::moment::{MomentProps, Narration, moment, notice_bar, progress};
use super::overlay::{OverProps, over};
use super::picker::PickerProps;
use super::plan::plan_part;
use super::present::{lecture, remote};
use super::props::Dispatcher;
use super::right::{RightProps, right};
use super::selection_bar::{SelectionBarProps, name_of, selection_bar};
use super::transport::{TransportProps, transport};
use super::{minimal, staging};
use crate::i18n::{Lang, actions, sentence, tr};
use crate::menu;
use crate::model::compare::MAX_PANES;
use crate::model::exercise::ExerciseState;
use crate::model::{CompareMsg, Model, Msg, Overlay, PageMsg, WidthClass};
use crate::same::Same;
use crate::select::{Ask, Selection};
use crate::session::Session;
use crate::store::Store;
use crate::why::WhyLink;
use crate::{announcer, platform, why};
use kraftscope_core::explain;
use kraftscope_core::id::StepId;
use kraftscope_core::sim::action::Action;
use kraftscope_tutorials::verb;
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

/// The interval between explanation updates during playback, in milliseconds.
const REASONS_EVERY: f64 = 300.0;

/// The subject of the explanations. When it changes, they are recomputed immediately.
#[derive(Clone, Copy, Debug, PartialEq)]
struct ReasonsKey {
    past: u64,
    asked: Option<(StepId, u64)>,
    selected: Option<Selection>,
    lang: Lang,
}

/// Cached explanations and their subject.
#[derive(Clone, Debug, Default)]
struct Reasons {
    about: Option<ReasonsKey>,
    at: f64,
    chain: Rc<Vec<WhyLink>>,
    stuck: Rc<Vec<String>>,
}

/// Cached comparison statistics and the time they were computed.
#[derive(Clone, Debug, Default)]
struct CachedFigures {
    at: f64,
    figures: Rc<Figures>,
}

/// The whole page.
#[derive(Debug)]
pub struct App {
    send: Dispatcher,
    /// The callbacks for the stages of a comparison.
    asks: Vec<Callback<Ask>>,
    counted: RefCell<CachedFigures>,
    ask: Callback<Ask>,
    reasons: RefCell<Reasons>,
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
        let pane = |number: usize| {
            let send = send.clone();
            Callback::from(move |ask| send.now(CompareMsg::Ask(number, ask)))
        };
        let asks = (0..MAX_PANES).map(pane).collect();
        App { send, asks, counted: RefCell::default(), ask, reasons: RefCell::default() }
    }

    fn update(&mut self, _: &Context<App>, (): ()) -> bool {
        true
    }

    fn rendered(&mut self, ctx: &Context<App>, _: bool) {
        ctx.props().store.drawn();
    }

    fn view(&self, ctx: &Context<App>) -> Html {
        ctx.props().store.catch_up();
        html! {
            <>
                { self.page(ctx) }
                { plan_part("plan.show", &ctx.props().store.model(), &self.send) }
                <p class="hidden-words" aria-live="polite" data-testid="aloud">{ ctx.props().store.announcement() }</p>
            </>
        }
    }
}

impl App {
    fn page(&self, ctx: &Context<App>) -> Html {
        let model = ctx.props().store.model();
        let (lang, send) = (model.lang, self.send.clone());
        if model.shows_checklist() && !model.shows_slide() {
            return minimal::checklist(&model, self.over(&model), &send);
        }
        if let Some(exercise) = model.activity().exercise().filter(|_| !model.shows_slide()) {
            return self.exercise(&model, exercise);
        }
        if model.shows_slide() || (model.present && model.activity().comparison().is_none()) {
            let (words, level) = (narration(&model, None), level_of(&model));
            return lecture(&model, words, level, [self.stage(&model), self.over(&model)], &self.send);
        }
        if model.is_quiet() {
            return self.quiet(&model);
        }
        let reasons = self.reasons(&model);
        // A lesson's strip has the caption, and any other sentence could answer its question.
        let narration = if model.activity().lesson().is_some() {
            Narration::default()
        } else {
            narration(&model, reasons.stuck.first().cloned())
        };
        html! {
            <div class="app" data-present={model.present.to_string()} data-lesson={model.activity().is_guided().to_string()} onpointerover={highlight}>
                { self.header(&model) }
                <main class="places">
                    { self.left(&model) }
                    if model.activity().comparison().is_some() { { self.comparison(&model) } } else { { self.stage(&model) } }
                    { self.right(&model, &reasons) }
                </main>
                <footer class="bottom">
                    { for model.live_status().map(|live_status| memo(live, LiveProps { lang, live_status, servers: servers(&model), send: send.clone() })) }
                    { journey(&model, &self.send) }
                    { self.selection_bar(&model) }
                    { self.lesson(&model) }
                    { memo(moment, MomentProps { lang, narration, notice: model.notice.clone(), busy: model.progress(), send: send.clone() }) }
                    { self.transport(&model) }
                    if !model.present && model.activity().comparison().is_none() {
                        <Dock {lang} state={dock::of(&model)} send={send.clone()} />
                    }
                </footer>
                { self.over(&model) }
            </div>
        }
    }

    /// The first screen, or a lesson.
    fn quiet(&self, model: &Model) -> Html {
        let (lang, send) = (model.lang, &self.send);
        html! {
            <div class="app is-quiet" onpointerover={highlight}>
                { minimal::header(model, send) }
                <main class="places">
                    if model.welcome { { minimal::intro(model) } }
                    { self.stage(model) }
                </main>
                <footer class="bottom">
                    if model.welcome { { minimal::welcome(model, send) } } else { { self.lesson(model) } }
                    { for model.progress().map(|busy| progress(lang, &busy, send)) }
                    { for model.notice.clone().map(|notice| notice_bar(lang, notice, send)) }
                </footer>
                { self.over(model) }
            </div>
        }
    }

    /// An incident or a lab. The stage exists only while there is a recording to show.
    fn exercise(&self, model: &Model, state: &ExerciseState) -> Html {
        let (lang, send, covered) = (model.lang, &self.send, state.covered);
        html! {
            <div class={classes!("app", "is-exercise", state.is_lab().then_some("is-lab"))} data-covered={covered.to_string()} onpointerover={highlight}>
                { minimal::header(model, send) }
                <main class="places">
                    <Host {lang} place={state.place.clone()} {covered} send={send.clone()} />
                    if !covered {
                        <div class="oc-run">
                            <div class="places">{ self.stage(model) }{ self.right(model, &self.reasons(model)) }</div>
                            <div class="bottom">
                                if state.is_lab() {
                                    { exercise::strip(model, send) }
                                } else {
                                    { memo(moment, MomentProps { lang, narration: narration(model, None), notice: model.notice.clone(), busy: model.progress(), send: send.clone() }) }
                                    { self.transport(model) }
                                }
                            </div>
                        </div>
                    }
                </main>
                if let Some(notice) = model.notice.clone().filter(|_| covered) { <footer class="bottom">{ notice_bar(lang, notice, send) }</footer> }
                if model.present { { remote(model, send) } }
                { self.over(model) }
            </div>
        }
    }

    fn stage(&self, model: &Model) -> Html {
        staging::stage(model, [&self.send.store().frames, &self.send.store().panes[0]], &self.ask)
    }

    fn lesson(&self, model: &Model) -> Html {
        let Some(lesson_state) = model.activity().lesson().cloned() else { return Html::default() };
        let controls = model
            .is_quiet()
            .then(|| Controls { playing: model.player.playing, enabled: model.lesson_controls() });
        let watching = model.player.stop_at.is_some();
        memo(
            lesson,
            LessonProps {
                lang: model.lang,
                lesson_state,
                watching,
                playing: model.player.playing,
                is_homework: model.homework_item().is_some(),
                caption: model.caption(),
                controls,
                send: self.send.clone(),
            },
        )
    }

    fn header(&self, model: &Model) -> Html {
        let genesis = model.session.genesis();
        let props = HeaderProps {
            lang: model.lang,
            room: model.room,
            theme: model.theme,
            present: model.present,
            plain: model.plain,
            left_open: model.shows_left(),
            right_open: model.shows_right(),
            mode: genesis.mode,
            release: genesis.settings.release,
            lesson: chosen_lesson(model),
            comparing: model.activity().comparison().is_some(),
            to_lesson: to_lesson(model),
            send: self.send.clone(),
        };
        memo(header, props)
    }

    fn left(&self, model: &Model) -> Html {
        if !model.shows_left() {
            return Html::default();
        }
        let sim = model.session.history().sim();
        let rates = sim.rates().iter().map(|(rate, parts)| (*rate, *parts)).collect();
        let conditions = NetworkConditions { latency: sim.net().latency, rates };
        let props = LeftProps {
            lang: model.lang,
            claim: model.activity().claim().cloned(),
            level: level_of(model),
            draft: Rc::clone(&model.draft),
            seed: model.session.genesis().seed,
            conditions,
            watching: model.player.stop_at.is_some(),
            send: self.send.clone(),
        };
        memo(left, props)
    }

    fn right(&self, model: &Model, reasons: &Reasons) -> Html {
        if !model.shows_right() {
            return Html::default();
        }
        let session = &model.session;
        let props = RightProps {
            lang: model.lang,
            view: session.view(),
            paused: !model.player.playing,
            selected: model.selected,
            settings: session.genesis().settings,
            names: session.names(),
            chain: Rc::clone(&reasons.chain),
            stuck: Rc::clone(&reasons.stuck),
            branches: Rc::new(session.branches()),
            send: self.send.clone(),
        };
        memo(right, props)
    }

    fn comparison(&self, model: &Model) -> Html {
        let figures = Same(self.counted(model));
        let Some(look) = compare::of(model, figures, &self.send.store().panes, &self.asks) else {
            return Html::default();
        };
        memo(comparison, ComparisonProps { lang: model.lang, state: look, send: self.send.clone() })
    }

    /// The panes' statistics. During playback they are updated a few times a second. Counting lost records scans every
    /// record, so it is done only while paused.
    fn counted(&self, model: &Model) -> Rc<Figures> {
        let mut kept = self.counted.borrow_mut();
        let now = platform::clock();
        if !model.player.playing || now - kept.at > REASONS_EVERY {
            let figures = compare::figures(model, !model.player.playing, &kept.figures);
            if *kept.figures != figures {
                kept.figures = Rc::new(figures);
            }
            kept.at = now;
        }
        Rc::clone(&kept.figures)
    }

    /// The current explanations. During playback they are updated a few times a second rather than on every event.
    fn reasons(&self, model: &Model) -> Reasons {
        let mut kept = self.reasons.borrow_mut();
        let now = platform::clock();
        let about = ReasonsKey {
            past: model.session.past(),
            asked: model.asked,
            selected: model.selected,
            lang: model.lang,
        };
        if !model.player.playing || kept.about != Some(about) || now - kept.at > REASONS_EVERY {
            let session = &model.session;
            let (chain, stuck) = model.words(|words| {
                (why::chain(session, model.asked, model.selected, words), why::stuck(session, words))
            });
            *kept = Reasons { about: Some(about), at: now, chain: Rc::new(chain), stuck: Rc::new(stuck) };
        }
        kept.clone()
    }

    /// The selection and its actions, for layouts without an inspector next to the stage.
    fn selection_bar(&self, model: &Model) -> Html {
        let Some(target) = model.selected.filter(|_| {
            (model.room != WidthClass::Wide || model.activity().comparison().is_some()) && !model.present
        }) else {
            return Html::default();
        };
        let name = model.words(|words| name_of(target, model, words));
        memo(selection_bar, SelectionBarProps { lang: model.lang, name, target, send: self.send.clone() })
    }

    fn transport(&self, model: &Model) -> Html {
        let session = &model.session;
        let props = TransportProps {
            lang: model.lang,
            room: model.room,
            playing: model.player.playing,
            step: model.step,
            pace: model.player.pace,
            event: session.event(),
            end: session.end(),
            seed: session.genesis().seed,
            finished: session.next_due().is_none() && !session.follows(),
            live: session.follows(),
            reached: model.player.reached(),
            scenes: PickerProps::of(model, &self.send),
            can_undo: !session.is_fed() && !session.interventions().is_empty(),
            send: self.send.clone(),
        };
        memo(transport, props)
    }

    fn over(&self, model: &Model) -> Html {
        let Some(overlay) = model.overlay.clone() else { return Html::default() };
        let (items, subject) = match overlay {
            Overlay::Menu(target, _) => model.words(|words| {
                let mut items =
                    menu::in_lesson(menu::items(target, &model.session.view(), words), target, model);
                let fitting = model.fitting();
                let fits = |item: &menu::Item| {
                    let does = |line: String| {
                        verb(&line).is_some_and(|verb| fitting.iter().any(|fits| fits == verb))
                    };
                    item.actions.iter().any(|action| does(model.session.line(action)))
                };
                let (first, rest): (Vec<_>, Vec<_>) = items.drain(..).partition(fits);
                ([first, rest].concat(), name_of(target, model, words))
            }),
            Overlay::Card(_) => {
                (model.place().iter().flat_map(menu::of_card).collect(), tr(model.lang, "left.card"))
            }
            _ => (Vec::new(), String::new()),
        };
        let (lang, send) = (model.lang, self.send.clone());
        memo(over, OverProps { lang, overlay, items: Rc::new(items), subject, brief: model.is_quiet(), send })
    }
}

fn highlight(event: PointerEvent) {
    platform::svg::light(&event);
}

/// The message that returns to a lesson.
fn to_lesson(model: &Model) -> Option<Msg> {
    match model.activity().lesson() {
        Some(_) => Some(PageMsg::ToggleTools.into()),
        None => model.suspended_card.clone().map(crate::address::Place::open),
    }
}

/// The addresses that real clients connect to.
fn servers(model: &Model) -> Rc<str> {
    model.live().map_or_else(|| "".into(), |live| Rc::clone(&live.servers))
}

/// The lesson picker's current value.
fn chosen_lesson(model: &Model) -> Option<&'static str> {
    let claims = model.activity().claim().is_some() || model.overlay == Some(Overlay::Claims);
    let chapter = model.activity().lesson().map(|lesson_state| lesson_state.chapter.name);
    if claims { Some(CLAIMS) } else { chapter.or(model.activity().challenge().map(|_| CHALLENGE)) }
}

/// An action that cuts or heals many links is reported as a whole, not as its first link.
fn cut_off(session: &Session, event: StepId) -> Option<Action> {
    let action = session.history().step_log(event)?.action;
    matches!(action, Action::Isolate(_) | Action::Rejoin(_) | Action::HealAll).then_some(action)
}

/// The text for the cursor position: the beat's caption, or else the latest notable event, plus the current event if it
/// is routine.
pub fn narration(model: &Model, stuck: Option<String>) -> Narration {
    if let Some(caption) = model.caption().or_else(|| model.moment_caption()) {
        return Narration {
            sentence: caption.sentence(),
            why: caption.why.clone(),
            caption: Some(caption),
            stuck,
            ..Narration::default()
        };
    }
    let session = &model.session;
    model.words(|words| {
        let notable = session.latest_notable();
        let headline =
            notable.map(|(event, node, note)| (event, sentence::note(words, node, &note), note, node));
        let here = headline.as_ref().is_some_and(|(event, ..)| *event == session.event());
        let routine = if here { String::new() } else { announcer::here(words, session) };
        match headline {
            Some((event, ..)) if cut_off(session, event).is_some() => Narration {
                sentence: cut_off(session, event)
                    .map(|action| actions::did(words, &action))
                    .unwrap_or_default(),
                why: tr(words.lang, "why.cut-off"),
                source: "",
                caption: None,
                routine,
                stuck,
            },
            Some((_, sentence, note, node)) => Narration {
                sentence,
                caption: None,
                why: sentence::why(words, node, &note),
                source: explain::source(&note, words.mode),
                routine,
                stuck,
            },
            None => Narration { sentence: routine, ..Narration::default() },
        }
    })
}
