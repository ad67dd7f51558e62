//! A chart whose axis is simulated time: event lanes or metrics.
//!
//! This module has the shared parts: the axis, flags, loop range, row labels, caret and veil (which covers what has
//! been computed but not yet reached by the cursor). The figure is painted on a canvas only when it or the scale
//! changes; the caret and veil move every frame, bypassing the virtual DOM. Conditional elements keep a fixed position
//! among their siblings, so that the directly updated elements are never recreated.

use super::axis;
use super::figure::{self, Figure, Name};
use super::flag::Flag;
use super::state::{TimelineView, end_time};
use super::track::{Tip, TrackHandlers, use_track_handlers};
use crate::i18n::{Lang, tr};
use crate::model::{Model, PageMsg};
use crate::platform::dom;
use crate::platform::frame::Tick;
use crate::platform::paper::{Paper, set_attribute};
use crate::platform::size::SizeWatch;
use crate::run::marks::Scale;
use crate::view::props::Dispatcher;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// Width and height of the canvas, shared with the painter.
type Viewport = Rc<RefCell<(f64, f64)>>;
/// The figure, shared between the painter and the pointer handlers.
pub(super) type SharedFigure = Rc<RefCell<Box<dyn Figure>>>;

/// Milliseconds between checks for a theme change.
const THEME_EVERY: f64 = 400.0;
/// Milliseconds between repaints during playback.
const PAINT_EVERY: f64 = 120.0;

/// Props of [`Timeline`].
#[derive(Clone, Debug, PartialEq, Properties)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub(super) struct TimelineProps {
    pub lang: Lang,
    pub state: TimelineView,
    pub send: Dispatcher,
}

/// The figure.
#[component]
pub(super) fn Timeline(props: &TimelineProps) -> Html {
    let parts =
        Parts { track: use_node_ref(), canvas: use_node_ref(), caret: use_node_ref(), veil: use_node_ref() };
    let size = use_state(|| (0.0, 0.0));
    let viewport = use_mut_ref(|| (0.0, 0.0));
    use_size(&parts, &size, &viewport);
    let names = use_state(Vec::new);
    let tab = props.state.tab;
    let drawn: SharedFigure = use_mut_ref(move || figure::of(tab));
    use_painting(props, &parts, &viewport, &drawn, &names);
    let tip = use_state(|| None::<Tip>);
    let range = use_state(|| None::<(Time, Time)>);
    let hand = use_track_handlers(props, (&parts.track, &parts.canvas), &drawn, &tip, &range);
    let (from, to) = props.state.shown;
    let scale = Scale::new(from, to, size.0);
    html! {
        <div class="tl" data-figure={tab.name()}>
            <div class="tl-names" aria-hidden="true">{ for names.iter().map(name) }</div>
            { track(props, &parts, &scale, hand, (*range).or(props.state.loop_range), (*tip).clone()) }
        </div>
    }
}

fn name(name: &Name) -> Html {
    let Name { class, text, title, value, marked } = name.clone();
    html! {
        <span key={text.clone()} class={classes!(class, marked.then_some("is-marked"))} {title}>
            { text }
            if !value.is_empty() { <b>{ value }</b> }
        </span>
    }
}

fn track(
    props: &TimelineProps,
    parts: &Parts,
    scale: &Scale,
    hand: TrackHandlers,
    loop_range: Option<(Time, Time)>,
    tip: Option<Tip>,
) -> Html {
    let lang = props.lang;
    html! {
        <div class="tl-area">
            <div class="tl-track" ref={&parts.track} data-testid="timeline" tabindex="0" role="slider"
                aria-label={tr(lang, &format!("dock.{}.label", props.state.tab.name()))} aria-valuemin="0" aria-valuenow="0"
                onpointerdown={hand.down} onpointermove={hand.moved} onpointerup={hand.up.clone()}
                onpointercancel={hand.up} onpointerleave={hand.left} onkeydown={hand.key}>
                <div class="tl-top" />
                <canvas class="tl-canvas" ref={&parts.canvas} aria-hidden="true" />
                <div class="tl-axis" aria-hidden="true">
                    { for axis::ticks(scale).into_iter().map(|tick| html! {
                        <span key={tick.label.clone()} style={format!("left:{:.1}px", tick.x)}>{ tick.label.clone() }</span>
                    }) }
                </div>
                { loop_range.map_or_else(Html::default, |(from, to)| band(scale, from, to)) }
                <div class="tl-veil" ref={&parts.veil} />
                <div class="tl-caret" ref={&parts.caret} data-testid="caret" />
                if props.state.empty { <p class="tl-empty">{ tr(lang, "dock.timeline.empty") }</p> }
                { tip.map_or_else(Html::default, |tip| tooltip(scale, tip)) }
            </div>
            <div class="tl-flags">{ flags(props, parts, scale) }</div>
        </div>
    }
}

fn flags(props: &TimelineProps, parts: &Parts, scale: &Scale) -> Html {
    let flag = |(number, done): &(u32, kraftscope_core::history::Intervention)| {
        html! {
            <Flag key={*number} lang={props.lang} number={*number} done={*done} scale={*scale}
                track={parts.track.clone()} send={props.send.clone()} />
        }
    };
    props.state.done.iter().map(flag).collect()
}

fn band(scale: &Scale, from: Time, to: Time) -> Html {
    let left = scale.x(from).max(0.0);
    let right = scale.x(to).min(scale.width);
    let style = format!("left:{left:.1}px;width:{:.1}px", (right - left).max(0.0));
    html! { <div class="tl-loop" data-testid="loop" {style} /> }
}

fn tooltip(scale: &Scale, tip: Tip) -> Html {
    let side = if tip.x > scale.width / 2.0 {
        format!("right:{:.0}px", scale.width - tip.x + 8.0)
    } else {
        format!("left:{:.0}px", tip.x + 8.0)
    };
    let class = classes!("tl-tip", tip.low.then_some("is-low"));
    html! {
        <div {class} role="tooltip" data-testid="timeline-tip" style={side}>
            <b>{ tip.found.when }</b>{ " " }{ tip.found.sentence }
            if !tip.found.more.is_empty() { <span class="note">{ " " }{ tip.found.more }</span> }
        </div>
    }
}

/// The elements that are moved or painted outside the virtual DOM.
#[derive(Clone)]
struct Parts {
    track: NodeRef,
    canvas: NodeRef,
    caret: NodeRef,
    veil: NodeRef,
}

/// Tracks the size of the canvas.
#[hook]
fn use_size(parts: &Parts, size: &UseStateHandle<(f64, f64)>, viewport: &Viewport) {
    let canvas = parts.canvas.clone();
    let size = size.setter();
    let viewport = Rc::clone(viewport);
    use_effect_with((), move |()| {
        let watch = SizeWatch::of(&canvas, move |width, height| {
            *viewport.borrow_mut() = (width, height);
            size.set((width, height));
        });
        move || drop(watch)
    });
}

/// Repaints the figure and caret in each frame in which they changed.
#[hook]
fn use_painting(
    props: &TimelineProps,
    parts: &Parts,
    viewport: &Viewport,
    drawn: &SharedFigure,
    names: &UseStateHandle<Vec<Name>>,
) {
    let parts = parts.clone();
    let send = props.send.clone();
    let viewport = Rc::clone(viewport);
    let drawn = Rc::clone(drawn);
    let names = names.setter();
    use_effect_with((), move |()| {
        let painter = RefCell::new(Painter::new(parts, send.clone(), viewport, drawn, names));
        let guard = send.store().frames.subscribe(move |tick| painter.borrow_mut().frame(tick));
        move || drop(guard)
    });
}

/// Draws the animated parts.
struct Painter {
    parts: Parts,
    send: Dispatcher,
    viewport: Viewport,
    drawn: SharedFigure,
    names: UseStateSetter<Vec<Name>>,
    named: Vec<Name>,
    paper: Option<Paper>,
    size: (f64, f64),
    painted: f64,
    theme_checked_at: f64,
    caret: f64,
    event: Option<StepId>,
}

impl Painter {
    fn new(
        parts: Parts,
        send: Dispatcher,
        viewport: Viewport,
        drawn: SharedFigure,
        names: UseStateSetter<Vec<Name>>,
    ) -> Painter {
        Painter {
            paper: Paper::of(&parts.canvas),
            parts,
            send,
            viewport,
            drawn,
            names,
            named: Vec::new(),
            size: (0.0, 0.0),
            painted: f64::MIN,
            theme_checked_at: f64::MIN,
            caret: f64::MIN,
            event: None,
        }
    }

    fn frame(&mut self, tick: &Tick) {
        let store = Rc::clone(self.send.store());
        let zoom = {
            let model = store.model();
            let shown = axis::stretch(model.zoom, end_time(&model));
            self.paint(tick, &model, shown);
            if tick.playing { model.zoom.and_then(|zoom| axis::followed(zoom, tick.time)) } else { None }
        };
        if zoom.is_some() {
            store.dispatch(PageMsg::Zoom(zoom).into());
        }
    }

    fn paint(&mut self, tick: &Tick, model: &Model, shown: (Time, Time)) {
        let viewport = *self.viewport.borrow();
        let scale = Scale::new(shown.0, shown.1, viewport.0);
        let moved = self.place_caret(tick, &scale);
        let Some(paper) = &mut self.paper else { return };
        let mut due = self.size != viewport;
        if due {
            self.size = paper.fit();
        }
        if tick.wall - self.theme_checked_at > THEME_EVERY {
            self.theme_checked_at = tick.wall;
            due |= paper.theme_changed();
        }
        let rests = due || !tick.playing || tick.wall - self.painted > PAINT_EVERY;
        let mut fresh = moved || self.event != Some(tick.now.view.event);
        if rests && (self.drawn.borrow_mut().update(model, scale) || due) {
            self.painted = tick.wall;
            paper.clear();
            self.drawn.borrow().paint(model, paper, self.size);
            fresh = true;
        }
        if fresh {
            self.event = Some(tick.now.view.event);
            self.publish_labels(tick, model);
        }
    }

    /// Updates the row labels and the description of the selection.
    fn publish_labels(&mut self, tick: &Tick, model: &Model) {
        let drawn = self.drawn.borrow();
        let names = drawn.names(model);
        if names != self.named {
            self.named.clone_from(&names);
            self.names.set(names);
        }
        let description = drawn.description(model);
        let gap = if description.is_empty() { "" } else { ": " };
        set_attribute(&self.parts.track, "aria-valuetext", &format!("{}{gap}{description}", tick.time));
    }

    /// Returns whether it moved.
    fn place_caret(&mut self, tick: &Tick, scale: &Scale) -> bool {
        let x = scale.x(tick.time).clamp(-2.0, scale.width + 2.0);
        if (x - self.caret).abs() < 0.05 {
            return false;
        }
        self.caret = x;
        dom::set_style(&self.parts.caret, "transform", &format!("translateX({x:.1}px)"));
        dom::set_style(&self.parts.veil, "left", &format!("{:.1}px", x.max(0.0)));
        set_attribute(&self.parts.track, "aria-valuenow", &(tick.time.0 / 1000).to_string());
        true
    }
}
