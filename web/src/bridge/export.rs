//! Supplies translations and pictures to the JavaScript export modules (`static/later`).
//!
//! Pictures are drawn by the page's own components, in a hidden element.

use crate::activities::compare;
use crate::i18n::caption::Caption;
use crate::i18n::tr;
use crate::model::export::Still;
use crate::model::{Model, experiment};
use crate::platform::frame::{Frames, Layout, Tick};
use crate::platform::js::{define, set};
use crate::platform::later;
use crate::store::Store;
use crate::view::chart::fitted;
use crate::view::scene::{Fit, Scene, SceneProps};
use crate::view::staging;
use js_sys::{Array, Object};
use kraftscope_scenes::chart::Entry;
use kraftscope_scenes::sequence::Options;
use kraftscope_scenes::svg;
use kraftscope_tutorials::CardRun;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Element;
use yew::{AppHandle, Callback, Renderer};

/// Runs the export with this name, such as `picture.png`. A handout or a worksheet comes with its HTML.
pub(crate) fn export(store: &Rc<Store>, work: &str, handout: &str) {
    let page = Object::new();
    let lang = store.model().lang;
    set(&page, "title", &store.model().title().into());
    define(&page, "say", move |key, _| tr(lang, &key.as_string().unwrap_or_default()).into());
    set(&page, "showsSequence", &store.model().shows_sequence().into());
    set(&page, "showsPrompt", &experiment::prompt(&store.model()).is_some().into());
    set(&page, "handout", &handout.into());
    let own = Rc::clone(store);
    define(&page, "close", move |_, _| {
        own.with(|model| model.overlay = None);
        JsValue::UNDEFINED
    });
    set(&page, "studio", &studio(store));
    let own = Rc::clone(store);
    later::call(work, &page, move |made| {
        own.with(|model| model.taken(made.map(|name| name.as_string().unwrap_or_default())))
    });
}

/// A stage in a hidden element.
struct HiddenStage {
    scene: AppHandle<Scene>,
    frames: Frames,
    tick: Tick,
}

impl HiddenStage {
    fn show(model: &Model, still: Still, host: Element) -> HiddenStage {
        let Still { subject, hidden, names, now, time, shot } = still;
        let frames = Frames::default();
        let shown = staging::scene(model, &model.session, frames.clone(), Callback::noop());
        // The picture of another card has another history.
        let lag = if (subject, time) == (shown.subject, model.player.time()) {
            shown.lag.clone()
        } else {
            Vec::new()
        };
        let props = SceneProps {
            subject,
            hidden,
            names,
            lag,
            fit: Fit::Exact,
            selected: None,
            decision: None,
            settings: Vec::new(),
            ..shown
        };
        let is_on_screen = shot.is_none() && (subject, time) == (model.subject(), model.player.time());
        let transits = if is_on_screen { model.transits().map(Into::into) } else { None };
        let tick = Tick {
            time,
            now,
            shot,
            transits,
            playing: false,
            layout: Layout::Exact,
            reduced_motion: false,
            wall: 0.0,
        };
        HiddenStage { scene: Renderer::<Scene>::with_root_and_props(host, props).render(), frames, tick }
    }
}

/// The picture for `[card, beats]` of the open lesson. `played` caches the card's run, because its pictures are
/// requested consecutively.
fn card_still(model: &Model, place: &Array, played: &mut Option<(usize, CardRun)>) -> Option<Still> {
    let card = place.get(0).as_f64()? as usize;
    let beats = place.get(1).as_f64()? as usize;
    let (lesson, _) = model.profile().card?;
    if played.as_ref().is_none_or(|(known, _)| *known != card) {
        *played = Some((card, lesson.card_run(card).ok()?));
    }
    let is_asking = beats == 0 && lesson.cards[card].predict.is_some();
    let viewpoint = if is_asking { None } else { lesson.viewpoint(card) };
    Still::of_card(&mut played.as_mut()?.1, beats, viewpoint)
}

/// Creates the object that draws pictures. See `static/later/picture.js` for its use.
fn studio(store: &Rc<Store>) -> Object {
    let studio = Object::new();
    let unseen = Rc::new(RefCell::new(None::<HiddenStage>));
    let kept = Rc::clone(&unseen);
    let page = Rc::clone(store);
    let played = RefCell::new(None);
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
    define(&studio, "paint", move |_, _| {
        if let Some(unseen) = &*kept.borrow() {
            unseen.frames.show(&unseen.tick);
        }
        JsValue::UNDEFINED
    });
    define(&studio, "end", move |_, _| {
        if let Some(unseen) = unseen.take() {
            unseen.scene.destroy();
        }
        JsValue::UNDEFINED
    });
    let page = Rc::clone(store);
    define(&studio, "sequenceTitle", move |_, _| {
        page.model().sequence().map_or(JsValue::UNDEFINED, |sequence| sequence.title.as_str().into())
    });
    let page = Rc::clone(store);
    define(&studio, "sequence", move |width, height| {
        let Some(sequence) = page.model().sequence() else { return JsValue::UNDEFINED };
        let room = (width.as_f64().unwrap_or_default(), height.as_f64().unwrap_or_default());
        svg::document(&sequence.draw(room, Options::default()).picture).into()
    });
    let form = store.model().form().map(|form| (form.chart, Caption::default()));
    if let Some((mut chart, caption)) = form.or_else(|| compare::slide(&store.model())) {
        for line in &mut chart.ledger {
            line.entries.retain(|(entry, _)| *entry != Entry::Link);
        }
        let result = Object::new();
        set(&result, "title", &chart.title.as_str().into());
        set(&result, "text", &caption.sentence().into());
        set(&result, "why", &caption.why.into());
        define(&result, "draw", move |width, height| {
            let room = (width.as_f64().unwrap_or_default(), height.as_f64().unwrap_or_default());
            svg::document(&fitted(&chart, room).0).into()
        });
        set(&studio, "result", &result);
    }
    studio
}
