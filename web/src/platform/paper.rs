//! A small canvas wrapper for figures other than the stage, with helpers for pointer positions and for wheel events
//! that must not scroll the page.
//!
//! Colours are requested by CSS variable name and read once per theme.

use super::{colour, window};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{AddEventListenerOptions, CanvasRenderingContext2d, HtmlCanvasElement, WheelEvent};
use yew::{MouseEvent, NodeRef};

/// A canvas that fills its element.
#[derive(Debug)]
pub struct Paper {
    canvas: HtmlCanvasElement,
    ctx: CanvasRenderingContext2d,
    /// The size in CSS pixels.
    size: (f64, f64),
    ratio: f64,
    ground: String,
    colours: Vec<(&'static str, String)>,
    font: String,
}

/// The font size in CSS pixels.
pub(crate) const FONT_SIZE: f64 = 11.0;

impl Paper {
    /// Wraps this canvas element. Returns `None` if there is no canvas.
    pub(crate) fn of(canvas: &NodeRef) -> Option<Paper> {
        let canvas = canvas.cast::<HtmlCanvasElement>()?;
        let ctx = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
        let colours = Vec::new();
        let font = colour::variable("--font");
        Some(Paper { canvas, ctx, size: (0.0, 0.0), ratio: 1.0, ground: colour::ground(), colours, font })
    }

    /// Resizes the canvas to its displayed size. Returns the width and height in CSS pixels.
    pub(crate) fn fit(&mut self) -> (f64, f64) {
        let canvas = &self.canvas;
        self.size = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
        self.ratio = window().map_or(1.0, |window| window.device_pixel_ratio()).clamp(1.0, 3.0);
        canvas.set_width((self.size.0 * self.ratio) as u32);
        canvas.set_height((self.size.1 * self.ratio) as u32);
        self.size
    }

    /// Whether the theme has changed since the colours were read. If so, clears the cached colours.
    pub(crate) fn theme_changed(&mut self) -> bool {
        let ground = colour::ground();
        let changed = ground != self.ground;
        if changed {
            self.ground = ground;
            self.colours.clear();
        }
        changed
    }

    /// Clears the canvas.
    pub(crate) fn clear(&self) {
        let _ = self.ctx.set_transform(self.ratio, 0.0, 0.0, self.ratio, 0.0, 0.0);
        self.ctx.clear_rect(0.0, 0.0, self.size.0, self.size.1);
        self.ctx.set_font(&format!("{FONT_SIZE}px {}", self.font));
    }

    /// Sets the drawing colour from this CSS variable.
    pub(crate) fn ink(&mut self, variable_name: &'static str) {
        let known = self.colours.iter().position(|(name, _)| *name == variable_name);
        let at = known.unwrap_or_else(|| {
            self.colours.push((variable_name, colour::shown(variable_name)));
            self.colours.len() - 1
        });
        self.ctx.set_fill_style_str(&self.colours[at].1);
        self.ctx.set_stroke_style_str(&self.colours[at].1);
    }

    /// Fills a box: left, top, width, height in CSS pixels.
    pub(crate) fn fill(&self, x: f64, y: f64, width: f64, height: f64) {
        self.ctx.fill_rect(x, y, width, height);
    }

    /// Draws line segments of this width, each given by its start and end points.
    pub(crate) fn lines(&self, width: f64, lines: &[[f64; 4]]) {
        self.ctx.set_line_width(width);
        // Browsers are slow to draw a single path with thousands of segments.
        for some in lines.chunks(256) {
            self.ctx.begin_path();
            for [x, y, to_x, to_y] in some {
                self.ctx.move_to(*x, *y);
                self.ctx.line_to(*to_x, *to_y);
            }
            self.ctx.stroke();
        }
    }

    /// Draws small text starting at `x` and vertically centred on `y`.
    pub(crate) fn write(&self, x: f64, y: f64, words: &str) {
        let _ = self.ctx.fill_text(words, x, y + FONT_SIZE * 0.36);
    }
}

/// A position within an element, and the element's size, in CSS pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LocalPoint {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
    /// The element's width.
    pub width: f64,
    /// The element's height.
    pub height: f64,
}

/// The pointer's position within an element.
pub(crate) fn within(node: &NodeRef, event: &MouseEvent) -> LocalPoint {
    place(node, f64::from(event.client_x()), f64::from(event.client_y()))
}

fn place(node: &NodeRef, x: f64, y: f64) -> LocalPoint {
    let Some(element) = node.cast::<web_sys::Element>() else { return LocalPoint::default() };
    let area = element.get_bounding_client_rect();
    LocalPoint { x: x - area.left(), y: y - area.top(), width: area.width(), height: area.height() }
}

/// A scroll with the mouse wheel or a touchpad.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scroll {
    /// The pointer's position.
    pub at: LocalPoint,
    /// Pixels scrolled to the right.
    pub right: f64,
    /// Pixels scrolled down.
    pub down: f64,
}

/// Listens for wheel events on an element until it is dropped, and prevents them from scrolling or zooming the page.
#[derive(Debug)]
pub(crate) struct WheelWatch {
    element: web_sys::Element,
    listener: Closure<dyn FnMut(WheelEvent)>,
}

impl WheelWatch {
    /// Calls `turned` for every wheel event on the element.
    pub(crate) fn of(node: &NodeRef, turned: impl Fn(Scroll) + 'static) -> Option<WheelWatch> {
        let element = node.cast::<web_sys::Element>()?;
        let node = node.clone();
        let listener = Closure::<dyn FnMut(WheelEvent)>::new(move |event: WheelEvent| {
            event.prevent_default();
            let at = place(&node, f64::from(event.client_x()), f64::from(event.client_y()));
            let line = if event.delta_mode() == WheelEvent::DOM_DELTA_LINE { 16.0 } else { 1.0 };
            // Shift makes a mouse wheel scroll sideways, but only some browsers report it that way.
            let sideways = event.shift_key() && event.delta_x() == 0.0;
            let (right, down) =
                if sideways { (event.delta_y(), 0.0) } else { (event.delta_x(), event.delta_y()) };
            turned(Scroll { at, right: right * line, down: down * line });
        });
        let options = AddEventListenerOptions::new();
        options.set_passive(false);
        let handle = listener.as_ref().unchecked_ref();
        element
            .add_event_listener_with_callback_and_add_event_listener_options("wheel", handle, &options)
            .ok()?;
        Some(WheelWatch { element, listener })
    }
}

impl Drop for WheelWatch {
    fn drop(&mut self) {
        let _ =
            self.element.remove_event_listener_with_callback("wheel", self.listener.as_ref().unchecked_ref());
    }
}

/// Sets an attribute, bypassing the virtual DOM, unless it already has that value.
pub(crate) fn set_attribute(node: &NodeRef, name: &str, value: &str) {
    if let Some(element) = node.cast::<web_sys::Element>()
        && element.get_attribute(name).as_deref() != Some(value)
    {
        let _ = element.set_attribute(name, value);
    }
}
