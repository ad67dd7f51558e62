//! `window.kraftscope`: the JavaScript API for tests, the console and embedding pages.
//!
//! Calls take the same path as user input and are synchronous: the page is up to date when a call returns. Numbers are
//! JavaScript numbers, durations are in milliseconds, and errors are messages.
//!
//! | call | effect | returns |
//! |---|---|---|
//! | `ready` | | true once the first frame is drawn |
//! | `version` | | the version of the page |
//! | `load(text)` | loads a scenario | null or an error |
//! | `open(files)` | opens an array of files or a `FileList` as *Open a file* does | null |
//! | `mode(name)` | runs the same cluster and plan in another mode | null or an error |
//! | `text()` | | the run as scenario text |
//! | `share()` | | a link to the run at its cursor |
//! | `step(n = 1)`, `back(n = 1)` | moves by events | the event at the cursor |
//! | `beat(n = 1)`, `beatBack(n = 1)` | moves by beats and pauses | `{kind, event, time, text, why}` of the beat, or null |
//! | `beats(from, to)` | | the same for each beat of the scene between two events that have been computed |
//! | `scene(name)` | shows a scene, such as `partition orders-0`, or its sequence: `sequence quorum` | null or an error |
//! | `why(question = 'step')` | opens the Why card; an empty question closes it | null or an error |
//! | `seeAs(node)` | shows a node's point of view; an empty name ends it | null or an error |
//! | `scenes()` | | the names of this run's scenes |
//! | `seek(event)`, `seekTime(ms)` | moves the cursor | the event at the cursor |
//! | `until(condition)` | runs until the condition holds | the event, or -1 |
//! | `act(line)` | executes a line of scenario text | null or an error |
//! | `at()` | | `{event, time, scene, sequence, beat, lesson, card, cardName, challenge, reached}`: the cursor, the open activity and whether its goal is reached |
//! | `digest()` | | a state digest of 16 hexadecimal digits, comparable only within one release |
//! | `view()` | | the displayed cluster state, as an object |
//! | `notes(from, to)` | | `{event, time, node, note, text}` of the events in that range |
//! | `lesson(name)` | opens a lesson; an empty name closes it | null or an error |
//! | `challenge(name)` | starts a challenge; an empty name leaves it | null or an error |
//! | `claim(name)` | shows a claim's run, by the run's name or the claim's number; an empty name closes it | null or an error |
//! | `play()`, `pause()`, `playing()` | | whether the run is playing |
//! | `frames()` | | `{count, p50, p99, max}`: main-thread milliseconds per frame since the last call |
//! | `bench(name)` | measures `seek`, `big-stage` or `quorum` | an object of numbers |
//! | `memory()` | | the size of the module's memory in bytes |
//! | `panic()` | panics on purpose, to test the error screen | |
//! | `opened()` | | milliseconds from navigation to the first frame of a running cluster |

use super::bench;
use crate::activities::challenge::ChallengeMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::address::Explanation;
use crate::i18n::sentence;
use crate::model::{ActMsg, Model, Msg, PageMsg, RunMsg, StepSize, TimeMsg, WhyMsg};
use crate::platform::js::set;
use crate::platform::window;
use crate::store::Store;
use js_sys::{Array, JSON, Object, Reflect};
use kraftscope_core::beats::{Beat, Part, Position, Subject};
use kraftscope_core::explain;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::time::Time;
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

type Call = dyn Fn(JsValue, JsValue) -> JsValue;

/// Installs `window.kraftscope`.
pub(super) fn install(store: &Rc<Store>) {
    let object = Object::new();
    set(&object, "ready", &JsValue::FALSE);
    set(&object, "version", &env!("CARGO_PKG_VERSION").into());
    run(&object, store);
    travel(&object, store);
    by_beat(&object, store);
    look(&object, store);
    measure(&object, store);
    if let Some(window) = window() {
        set(&window, "kraftscope", &object);
    }
}

fn define(
    object: &Object,
    name: &str,
    store: &Rc<Store>,
    call: impl Fn(&Rc<Store>, JsValue, JsValue) -> JsValue + 'static,
) {
    let store = Rc::clone(store);
    let closure = Closure::<Call>::new(move |a, b| {
        store.fetch_words(true);
        call(&store, a, b)
    });
    set(object, name, closure.as_ref().unchecked_ref());
    closure.forget();
}

fn text(value: &JsValue) -> String {
    value.as_string().unwrap_or_default()
}

fn number(value: &JsValue, default: f64) -> f64 {
    value.as_f64().filter(|number| number.is_finite()).unwrap_or(default).max(0.0)
}

/// Dispatches a message. Returns null, or the error message if it was rejected.
fn send(store: &Rc<Store>, msg: impl Into<Msg>) -> JsValue {
    store.with(|model| model.dismiss_notice());
    store.dispatch_now(msg.into());
    store.with(|model| model.refusal().map_or(JsValue::NULL, JsValue::from))
}

/// Makes a call after which playback has no stops, until the user takes over.
fn as_program(store: &Store, call: impl FnOnce() -> JsValue) -> JsValue {
    store.with(|model| model.experiment.begin_call());
    let result = call();
    store.with(|model| model.experiment.end_call());
    result
}

/// Finishes any deferred checks, for a call whose result includes what they find.
fn finish_checks(store: &Store) {
    if store.model().session.has_deferred_checks() {
        store.with(|model| model.finish_checks());
    }
}

fn event(store: &Store) -> JsValue {
    JsValue::from_f64(store.model().session.event().0 as f64)
}

fn run(object: &Object, store: &Rc<Store>) {
    define(object, "load", store, |store, a, _| send(store, OpenMsg::Text(text(&a))));
    define(object, "open", store, |store, files, _| {
        // A `FileList` can be emptied before the files are read.
        store.open_files(&if files.is_object() { js_sys::Array::from(&files).into() } else { files });
        JsValue::NULL
    });
    define(object, "mode", store, |store, a, _| match Mode::parse(&text(&a)) {
        Some(mode) => send(store, RunMsg::Mode(mode)),
        None => format!("{}?", text(&a)).into(),
    });
    define(object, "text", store, |store, _, _| store.model().text().into());
    define(object, "share", store, |store, _, _| store.link().into());
    define(object, "act", store, |store, a, _| as_program(store, || send(store, ActMsg::Line(text(&a)))));
    define(object, "lesson", store, |store, a, _| send(store, LessonMsg::Open(text(&a))));
    define(object, "challenge", store, |store, a, _| {
        let name = text(&a);
        send(store, if name.is_empty() { ChallengeMsg::Leave } else { ChallengeMsg::Open(name) })
    });
    define(object, "claim", store, |store, a, _| send(store, ClaimMsg::Open(text(&a))));
    define(object, "play", store, |store, _, _| as_program(store, || send(store, TimeMsg::Play)));
    define(object, "pause", store, |store, _, _| send(store, TimeMsg::Pause));
    define(object, "playing", store, |store, _, _| store.model().playback.is_playing().into());
}

fn travel(object: &Object, store: &Rc<Store>) {
    let times = |store: &Rc<Store>, n: JsValue, go: fn(&mut Model) -> bool| {
        store.with(|model| {
            model.playback.pause();
            for _ in 0..number(&n, 1.0) as u64 {
                if !go(model) {
                    break;
                }
            }
            model.follow();
        });
        event(store)
    };
    define(object, "step", store, move |store, n, _| times(store, n, |model| model.session.step()));
    define(object, "back", store, move |store, n, _| times(store, n, |model| model.session.back()));
    define(object, "seek", store, |store, a, _| {
        ignoring_bounds(store, || store.dispatch(TimeMsg::Seek(StepId(number(&a, 0.0) as u64)).into()));
        event(store)
    });
    define(object, "seekTime", store, |store, a, _| {
        store.dispatch(TimeMsg::Pause.into());
        let time = Time((number(&a, 0.0) * 1000.0) as u64);
        ignoring_bounds(store, || store.dispatch(TimeMsg::SeekTime(time).into()));
        event(store)
    });
    define(object, "until", store, |store, a, _| {
        let refused = ignoring_bounds(store, || send(store, TimeMsg::Until(text(&a))));
        if refused.is_null() { event(store) } else { JsValue::from_f64(-1.0) }
    });
}

/// An excursion limits the playback controls, but a program can reach the whole run.
fn ignoring_bounds<T>(store: &Store, travel: impl FnOnce() -> T) -> T {
    let set = |is_ignored| {
        if store.model().excursion.is_some() {
            store.with(|model| model.ignore_bounds(is_ignored));
        }
    };
    set(true);
    let result = travel();
    set(false);
    result
}

/// The maximum number of partitions that `scenes()` lists.
const MAX_LISTED_PARTITIONS: usize = 100;

fn beat_object(model: &Model, beat: &Beat) -> JsValue {
    let object = Object::new();
    let caption = model.caption_of(beat);
    let is_watermark = beat.main().any(Part::is_follower_watermark);
    let kind = if is_watermark { "follower-watermark" } else { beat.kind.name() };
    set(&object, "kind", &kind.into());
    set(&object, "event", &JsValue::from_f64(beat.to.event.0 as f64));
    set(&object, "time", &JsValue::from_f64(beat.to.time.0 as f64 / 1000.0));
    set(&object, "text", &caption.sentence().into());
    set(&object, "why", &caption.why.into());
    object.into()
}

fn shown_beat(model: &Model) -> JsValue {
    model.reel.shot().map_or(JsValue::NULL, |shot| beat_object(model, &shot.beat))
}

fn by_beat(object: &Object, store: &Rc<Store>) {
    let times = |store: &Rc<Store>, n: JsValue, msg: TimeMsg| {
        let step = store.with(|model| std::mem::replace(&mut model.step, StepSize::Beat));
        for _ in 0..number(&n, 1.0) as u64 {
            // Only the picture has beats.
            store.with(|model| model.sequence_view.is_open = false);
            store.with(Model::finish_beat);
            let before = store.model().reel.shot().map(|shot| shot.beat.to);
            store.dispatch(msg.clone().into());
            store.with(Model::complete_step);
            if store.model().reel.shot().map(|shot| shot.beat.to) == before {
                break;
            }
        }
        store.with(|model| model.step = step);
        shown_beat(&store.model())
    };
    define(object, "beat", store, move |store, n, _| as_program(store, || times(store, n, TimeMsg::Forward)));
    define(object, "beatBack", store, move |store, n, _| times(store, n, TimeMsg::Back));
    define(object, "beats", store, |store, from, to| {
        finish_checks(store);
        let model = store.model();
        let history = model.session.history();
        let at = |event: f64| {
            let event = StepId(event as u64).min(history.end());
            Position { event, time: history.time_of(event).unwrap_or_default() }
        };
        let range = (at(number(&from, 0.0)), at(number(&to, 1e15)));
        model
            .beat_finder()
            .between(history, range, false)
            .iter()
            .map(|beat| beat_object(&model, beat))
            .collect::<Array>()
            .into()
    });
    define(object, "scene", store, |store, a, _| send(store, PageMsg::Scene(text(&a))));
    define(object, "why", store, |store, question, _| {
        let question = question.as_string().unwrap_or_else(|| "step".to_owned());
        send(store, WhyMsg::Open(Explanation { why: Some(question), see_as: None }))
    });
    define(object, "seeAs", store, |store, node, _| {
        send(store, WhyMsg::Open(Explanation { why: None, see_as: Some(text(&node)) }))
    });
    define(object, "scenes", store, |store, _, _| {
        let session = &store.model().session;
        let all = Subject::choices(&session.view(), MAX_LISTED_PARTITIONS).into_iter();
        all.map(|subject| JsValue::from(subject.show(&session.names()))).collect::<Array>().into()
    });
}

/// The page's current position, which is also sent to an embedding page whenever it changes.
fn at(model: &Model) -> Object {
    let at = Object::new();
    set(&at, "event", &JsValue::from_f64(model.session.event().0 as f64));
    set(&at, "time", &JsValue::from_f64(model.session.now().0 as f64 / 1000.0));
    set(&at, "scene", &model.subject().show(&model.session.names()).into());
    set(&at, "sequence", &model.shows_sequence().into());
    set(&at, "beat", &shown_beat(model));
    for (name, value) in model.activity.status() {
        set(&at, name, &JSON::parse(&value.to_string()).unwrap_or(JsValue::NULL));
    }
    at
}

fn look(object: &Object, store: &Rc<Store>) {
    define(object, "at", store, |store, _, _| at(&store.model()).into());
    define(object, "digest", store, |store, _, _| {
        format!("{:016x}", store.model().session.history().digest()).into()
    });
    define(object, "view", store, |store, _, _| {
        finish_checks(store);
        let json = serde_json::to_string(&*store.model().session.view()).unwrap_or_default();
        JSON::parse(&json).unwrap_or(JsValue::NULL)
    });
    define(object, "notes", store, |store, from, to| {
        finish_checks(store);
        let model = store.model();
        let history = model.session.history();
        let first = history.first_note(StepId(number(&from, 1.0) as u64));
        let last = history.first_note(StepId((number(&to, 1e15) as u64).saturating_add(1)));
        let notes = Array::new();
        model.words(|words| {
            for log in history.notes(first..last) {
                let entry = Object::new();
                set(&entry, "event", &JsValue::from_f64(log.event.0 as f64));
                set(&entry, "time", &JsValue::from_f64(log.time.0 as f64 / 1000.0));
                set(&entry, "node", &log.node.map_or(JsValue::NULL, |node| node.to_string().into()));
                set(&entry, "note", &explain::key(&log.note).into());
                set(&entry, "text", &sentence::note(words, log.node, &log.note).into());
                notes.push(&entry);
            }
        });
        notes.into()
    });
}

fn measure(object: &Object, store: &Rc<Store>) {
    define(object, "frames", store, |store, _, _| {
        let report = store.frame_times.report();
        bench::object(&[
            ("count", report.count as f64),
            ("p50", report.p50),
            ("p99", report.p99),
            ("max", report.max),
        ])
    });
    define(object, "bench", store, |store, name, _| bench::run(store, &text(&name)));
    define(object, "memory", store, |_, _, _| {
        let buffer = Reflect::get(&wasm_bindgen::memory(), &"buffer".into());
        buffer.and_then(|buffer| Reflect::get(&buffer, &"byteLength".into())).unwrap_or(JsValue::NULL)
    });
    define(object, "opened", store, |store, _, _| JsValue::from_f64(store.opened()));
    define(object, "panic", store, |_, why, _| panic!("on purpose: {}", text(&why)));
}
