//! The buttons over the settings in a picture.

use super::{append_button, describe, set};
use kraftscope_scenes::controls::{Control, Setting};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

/// A button keeps its element for as long as its setting is shown, so it keeps the keyboard focus.
#[derive(Debug)]
pub struct Controls {
    parent: Element,
    buttons: Vec<(Element, Control)>,
}

impl Controls {
    pub(super) const fn new(parent: Element) -> Controls {
        Controls { parent, buttons: Vec::new() }
    }

    /// Updates the buttons. Returns whether any has changed.
    pub(crate) fn show(&mut self, controls: &[Control]) -> bool {
        if self.buttons.iter().map(|(_, control)| control).eq(controls) {
            return false;
        }
        let mut old = std::mem::take(&mut self.buttons);
        for control in controls {
            let known = old.iter().position(|(_, known)| known.setting == control.setting);
            let element = known.map(|index| old.remove(index).0).or_else(|| self.add(control.setting));
            if let Some(element) = element {
                describe(&element, control.area, &control.label);
                self.buttons.push((element, control.clone()));
            }
        }
        old.iter().for_each(|(element, _)| element.remove());
        true
    }

    /// The setting whose button received this event, and the button's bottom left corner in window coordinates.
    pub(crate) fn pressed(&self, event: &Event) -> Option<(Setting, f64, f64)> {
        let source: Element = event.target()?.dyn_into().ok()?;
        let (_, control) = self.buttons.iter().find(|(element, _)| *element == source)?;
        let area = source.get_bounding_client_rect();
        Some((control.setting, area.left(), area.bottom()))
    }

    fn add(&self, setting: Setting) -> Option<Element> {
        let element = append_button(&self.parent)?;
        let id = match setting {
            Setting::Acks(_) => "setting-acks",
            Setting::MinIsr(_) => "setting-min-isr",
            Setting::Sending(_) => "send-menu",
        };
        set(&element, "data-testid", id);
        set(&element, "aria-haspopup", "dialog");
        Some(element)
    }
}
