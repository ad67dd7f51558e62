//! The component that shows a scene and receives its input. `projector` draws the frames.
//!
//! If a picture is too tall, the stage scrolls to each beat's labels, but an export or a presentation scales it down.
//! Notices, a card's details and the inspector are outside the stage. `picture/scenes/tests/all/stages.txt` lists the
//! sizes of the stage, and a browser case checks them.

mod backdrop;
mod description;
mod projector;
mod props;
mod running;
pub mod viewport;

pub(crate) use props::SceneProps;
pub(crate) use viewport::Fit;

use crate::i18n::tr;
use crate::platform::{dom, focus};
use crate::run::select::{Ask, WindowPoint};
use crate::widgets::memo::memo;
use kraftscope_core::beats::Subject;
use kraftscope_scenes::{Hit, Query};
use projector::{Projector, Tip, prerendered, use_projector};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

fn spot(event: &MouseEvent) -> WindowPoint {
    WindowPoint { x: f64::from(event.client_x()), y: f64::from(event.client_y()) }
}

/// Finds the question under the pointer.
fn query_finder(
    projector: &Rc<RefCell<Projector>>,
    props: &SceneProps,
) -> impl Fn(&MouseEvent) -> Option<Query> + use<> {
    let projector = Rc::clone(projector);
    let props = props.clone();
    move |event| projector.try_borrow().ok()?.query_at(&props, spot(event))
}

/// Finds the option under the pointer, while a question is open.
fn guess_finder(
    projector: &Rc<RefCell<Projector>>,
    props: &SceneProps,
) -> impl Fn(&MouseEvent) -> Option<usize> + use<> {
    let projector = props.on_guess.is_some().then(|| Rc::clone(projector));
    move |event| projector.as_ref()?.try_borrow().ok()?.guess_at(spot(event))
}

/// The scene; it fills its parent. The Cluster scene has too many things for a tab stop each, so it has one stop, and the
/// arrow keys move within it.
#[component]
pub(crate) fn Scene(props: &SceneProps) -> Html {
    let frame = use_node_ref();
    let picture = use_node_ref();
    let is_cluster = props.subject == Subject::Cluster;
    let sections = use_state_eq(Rc::<Vec<_>>::default);
    let setter = sections.setter();
    let projector =
        use_projector(props, &frame, &picture, Callback::from(move |all| setter.set(Rc::new(all))));
    let tip = use_state_eq(|| None::<Tip>);
    let handler = |ask: fn(Option<(Hit, WindowPoint)>) -> Option<Ask>| {
        let projector = Rc::clone(&projector);
        let on = props.on.clone();
        let tip = tip.setter();
        move |event: &Event, pointer: Option<WindowPoint>| {
            event.prevent_default();
            let aimed = projector.borrow().aim(event, pointer).map(|(target, at)| (target.hit, at));
            tip.set(None);
            let setting =
                if event.type_() == "contextmenu" { None } else { projector.borrow().setting_of(event) };
            if let Some(ask) = setting.or_else(|| ask(aimed)) {
                on.emit(ask);
            }
        }
    };
    let choose = |aimed: Option<(Hit, _)>| {
        Some(aimed.map_or(Ask::Select(None), |(hit, at)| Ask::Click(hit.into(), at)))
    };
    let click = handler(choose);
    let press = handler(choose);
    let menu = handler(|aimed| Some(aimed.map_or(Ask::Select(None), |(hit, at)| Ask::Menu(hit.into(), at))));
    let explainer = || {
        let projector = Rc::clone(&projector);
        let tip = tip.setter();
        let on = props.on.clone();
        move |event: &Event, pointer: Option<WindowPoint>, is_wanted: bool| {
            let mouse = if is_wanted { pointer } else { None };
            let caught = projector.try_borrow_mut().ok().and_then(|mut it| it.catch(event, mouse));
            if let Some(is_on_message) = caught {
                on.emit(Ask::Point(is_on_message));
            }
            // Removing the focused button during a frame reports the change of focus at once.
            let found = if is_wanted {
                projector.try_borrow().ok().and_then(|it| it.tip(event, pointer))
            } else {
                None
            };
            tip.set(found);
        }
    };
    let hover = explainer();
    let leave = explainer();
    let focus_in = explainer();
    let focus_out = explainer();
    let onclick = {
        let query_at = query_finder(&projector, props);
        let on = props.on.clone();
        let guess_at = guess_finder(&projector, props);
        let on_guess = props.on_guess.clone().unwrap_or_default();
        move |event: MouseEvent| {
            // A screen reader's click acts like Enter.
            if !dom::is_pointer_click(&event) {
                focus::accept(&event);
                return click(&event, None);
            }
            match (guess_at(&event), query_at(&event)) {
                (Some(option), _) => on_guess.emit(option),
                (_, Some(query)) => on.emit(Ask::Why(query)),
                _ => click(&event, Some(spot(&event))),
            }
        }
    };
    let is_over_query = use_state_eq(|| false);
    let is_over_guess = use_state_eq(|| false);
    let onmousemove = {
        let query_at = query_finder(&projector, props);
        let is_over_query = is_over_query.setter();
        let guess_at = guess_finder(&projector, props);
        let is_over_guess = is_over_guess.setter();
        move |event: MouseEvent| {
            is_over_query.set(query_at(&event).is_some());
            is_over_guess.set(guess_at(&event).is_some());
        }
    };
    let onkeydown = {
        let frame = frame.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Enter" || (event.key() == " " && !is_cluster) {
                event.stop_propagation();
                press(&event, None);
            } else if is_cluster && focus::walk(&frame, &event) {
                event.prevent_default();
                event.stop_propagation();
            }
        }
    };
    let shown_tip = if is_cluster { (*tip).clone() } else { None };
    let scene = html! {
        <div inert={props.is_inert} class={classes!("sc", matches!(props.fit, Fit::Placeholder | Fit::Projected | Fit::AboveBars | Fit::ProjectedAboveBars).then_some("is-centred"))} ref={frame} data-testid="scene" data-scene={props.subject.show(&props.names)} {onkeydown}
            {onclick} {onmousemove} data-asks={is_over_query.then_some("")} data-guesses={is_over_guess.then_some("")}
            oncontextmenu={move |event: MouseEvent| menu(&event, (event.button() == 2).then(|| spot(&event)))}
            onmousedown={|event: MouseEvent| focus::decline(&event)}
            onpointermove={move |event: PointerEvent| hover(&event, Some(spot(&event)), event.pointer_type() == "mouse")}
            onpointerleave={move |event: PointerEvent| leave(&event, None, false)}
            onfocusin={move |event: FocusEvent| focus_in(&event, None, focus::is_visible(&event))}
            onfocusout={move |event: FocusEvent| focus_out(&event, None, false)}>
            if let Some(still) = prerendered(props) {
                { still }
            } else {
                <svg class="sc-svg" ref={picture} data-messages={props.opens_messages.then_some("")} role="group" aria-label={tr(props.lang, "stage.picture")} />
            }
            if let Some(Tip { text, style }) = shown_tip {
                <div key={text.clone()} class="sc-tip" role="tooltip" data-testid="scene-tip" {style}>{ &text }</div>
            }
        </div>
    };
    let words =
        memo(|(lang, sections)| description::view(*lang, sections), (props.lang, Rc::clone(&*sections)));
    html! { <>{ scene }{ words }</> }
}
