//! Supplies translations and pictures to the JavaScript export modules (`static/later`).
//!
//! Pictures are drawn by the page's own components, in a hidden element.

use crate::i18n::tr;
use crate::model::export::Still;
use crate::model::{Model, RunMsg};
use crate::platform::frame::{self, Frames, Tick};
use crate::platform::js::{define, set};
use crate::platform::later::{self, Canvas2d};
use crate::platform::{clock, dom};
use crate::same::Same;
use crate::select::Selection;
use crate::store::Store;
use crate::view::closeup::{Closeup, CloseupProps};
use crate::view::dock;
use crate::view::stage::{Stage, StageProps, excerpt, is_large};
use js_sys::{Array, Object};
use kraftscope_core::beats::Subject;
use kraftscope_tutorials::CardRun;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Element;
use yew::{Callback, Renderer};

/// Switches the stage to its print style whenever the browser prints, and back afterwards.
pub(super) fn on_print(store: &Rc<Store>) {
    let store = Rc::clone(store);
    frame::on_print(move |printed| {
        // Paper is white.
        dom::set_root("data-theme", "light");
        store.frames.show(&Tick { printed, playing: false, ..store.tick(clock()) });
        store.apply_appearance();
    });
}

/// Runs the export with this name, such as `picture.png`.
pub(super) fn export(store: &Rc<Store>, work: &str) {
    let page = Object::new();
    let lang = store.model().lang;
    set(&page, "title", &store.model().title().into());
    define(&page, "say", move |key, _| tr(lang, &key.as_string().unwrap_or_default()).into());
    set(&page, "lang", &lang.tag().into());
    let own = Rc::clone(store);
    define(&page, "run", move |_, _| own.model().session.text().into());
    let own = Rc::clone(store);
    define(&page, "end", move |_, _| JsValue::from_f64(own.model().session.end().0 as f64));
    let own = Rc::clone(store);
    define(&page, "lesson", move |_, _| {
        own.model().lesson_text().as_deref().map(JsValue::from).unwrap_or_default()
    });
    let own = Rc::clone(store);
    define(&page, "shown", move |_, _| {
        own.with(|model| while model.search_events() {});
        own.model()
            .shown_events()
            .into_iter()
            .map(|number| JsValue::from_f64(number as f64))
            .collect::<Array>()
            .into()
    });
    let own = Rc::clone(store);
    define(&page, "close", move |_, _| {
        own.with(|model| model.overlay = None);
        JsValue::UNDEFINED
    });
    let own = Rc::clone(store);
    define(&page, "link", move |text, _| {
        own.dispatch(RunMsg::LinkTo(text.as_string().unwrap_or_default()).into());
        JsValue::UNDEFINED
    });
    set(&page, "studio", &studio(store));
    let own = Rc::clone(store);
    later::call(work, &page, move |made| own.with(|model| model.taken(made)));
}

/// A stage in a hidden element.
struct HiddenStage {
    destroy: Box<dyn FnOnce()>,
    frames: Frames,
    tick: Tick,
}

impl HiddenStage {
    fn show(model: &Model, still: Still, host: Element) -> HiddenStage {
        let Still { subject, hidden, names, now, time, shot } = still;
        let (frames, lang, on) = (Frames::default(), model.lang, Callback::noop());
        let mut view = now.view;
        let destroy: Box<dyn FnOnce()> = if subject == Subject::Cluster {
            if is_large(&view) {
                // Show the part that is selected or has a problem, or else the first brokers.
                let first = view.brokers.first().map(|broker| Selection::Node(broker.id));
                view = excerpt(&view, model.selected).or_else(|| excerpt(&view, first)).map_or(view, Rc::new);
            }
            let props = yew::props!(StageProps {
                view: Same(Rc::clone(&view)),
                frames: frames.clone(),
                plain: model.plain && model.activity().lesson().is_none(),
                names: Some(names),
                sessions: model.activity().challenge().is_some(),
                guests: model.live().map(|live| Rc::clone(&live.guests)).unwrap_or_default(),
                paused: true,
                exported: true,
                lang,
                on,
            });
            let app = Renderer::<Stage>::with_root_and_props(host, props).render();
            Box::new(|| app.destroy())
        } else {
            let props = yew::props!(CloseupProps { subject, hidden, names, lang, frames: frames.clone() });
            let app = Renderer::<Closeup>::with_root_and_props(host, props).render();
            Box::new(|| app.destroy())
        };
        let tick = Tick {
            time,
            view,
            shot,
            countdowns: now.countdowns,
            machines: now.machines,
            playing: false,
            reduced_motion: false,
            wall: 0.0,
            pen: None,
            printed: false,
        };
        HiddenStage { destroy, frames, tick }
    }
}

/// The picture for `[card, beats]` of the open lesson. `played` caches the card's run, because its pictures are
/// requested consecutively.
fn card_still(model: &Model, place: &Array, played: &mut Option<(usize, CardRun)>) -> Option<Still> {
    let (card, beats) = (place.get(0).as_f64()? as usize, place.get(1).as_f64()? as usize);
    if played.as_ref().is_none_or(|(known, _)| *known != card) {
        *played = Some((card, model.activity().lesson()?.lesson.card_run(card).ok()?));
    }
    Still::of_card(&mut played.as_mut()?.1, beats)
}

/// Creates the object that draws pictures. See `static/later/picture.mjs` for its use.
fn studio(store: &Rc<Store>) -> Object {
    let studio = Object::new();
    let unseen = Rc::new(RefCell::new(None::<HiddenStage>));
    let (kept, page, played) = (Rc::clone(&unseen), Rc::clone(store), RefCell::new(None));
    define(&studio, "show", move |host, place| {
        let model = page.model();
        let still = match place.dyn_ref::<Array>() {
            Some(place) => card_still(&model, place, &mut played.borrow_mut()),
            None => Some(model.still()),
        };
        let Some(still) = still else { return JsValue::FALSE };
        *kept.borrow_mut() = Some(HiddenStage::show(&model, still, host.unchecked_into()));
        JsValue::TRUE
    });
    let kept = Rc::clone(&unseen);
    define(&studio, "paint", move |pen, _| {
        if let Some(unseen) = &*kept.borrow() {
            unseen.frames.show(&Tick { pen: Some(pen.unchecked_into()), ..unseen.tick.clone() });
        }
        JsValue::UNDEFINED
    });
    define(&studio, "end", move |_, _| {
        if let Some(unseen) = unseen.take() {
            (unseen.destroy)();
        }
        JsValue::UNDEFINED
    });
    let page = Rc::clone(store);
    define(&studio, "figure", move |pen, size| {
        let size: Array = size.unchecked_into();
        let side = |at| size.get(at).as_f64().unwrap_or_default();
        dock::draw_messages(&page.model(), pen.unchecked_into::<Canvas2d>(), (side(0), side(1)));
        JsValue::UNDEFINED
    });
    studio
}
