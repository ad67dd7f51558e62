//! Renders pictures into an `<svg>` element, updating only what changed since the previous picture.

mod controls;
mod patch;

pub use controls::Controls;

use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Hit, Item, Picture, Target, svg};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};
use yew::NodeRef;

const NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// The attribute that highlights every element that shows or names the process under the pointer.
const LIT: &str = "data-lit";

/// An `<svg>` element and its contents.
#[derive(Debug)]
pub struct Screen {
    root: Element,
    shapes: Element,
    buttons: Element,
    /// The buttons of settings, which lie above all others.
    pub controls: Controls,
    items: Vec<Drawn>,
    targets: Vec<(Element, Target)>,
    /// `None` until the first picture, which sets the size even if it is empty. An export waits for that.
    size: Option<[f64; 3]>,
}

/// A rendered item of the picture.
#[derive(Debug)]
struct Drawn {
    /// The parent of the item's markup.
    element: Element,
    item: Item,
    markup: String,
}

impl Drawn {
    fn new(parent: &Element, item: &Item) -> Option<Drawn> {
        let element = append(parent, "g")?;
        let markup = svg::markup(item);
        element.set_inner_html(&markup);
        Some(Drawn { element, item: item.clone(), markup })
    }

    /// Parsing markup is the most expensive part of a frame, so values are changed in place wherever possible.
    fn update(&mut self, item: &Item) {
        if self.item == *item {
            return;
        }
        let markup = svg::markup(item);
        if markup != self.markup && self.patch(&markup).is_none() {
            self.element.set_inner_html(&markup);
        }
        self.item = item.clone();
        self.markup = markup;
    }

    fn patch(&self, markup: &str) -> Option<()> {
        let changes = patch::between(&self.markup, markup)?;
        let elements = self.element.query_selector_all("*").ok()?;
        for patch::Change { element, attribute, value } in changes {
            let element: Element = elements.item(element)?.unchecked_into();
            match attribute {
                Some(name) => set(&element, name, value),
                None => element.set_text_content(Some(value)),
            }
        }
        Some(())
    }
}

impl Screen {
    /// Takes over this empty element.
    pub(crate) fn of(node: &NodeRef) -> Option<Screen> {
        let root = node.cast::<Element>()?;
        root.set_inner_html(svg::DEFS);
        let shapes = append(&root, "g")?;
        let buttons = append(&root, "g")?;
        set(&shapes, "aria-hidden", "true");
        let controls = Controls::new(append(&root, "g")?);
        Some(Screen { root, shapes, buttons, controls, items: Vec::new(), targets: Vec::new(), size: None })
    }

    /// Shows a picture. Its targets become buttons. Returns whether a button was added or removed.
    pub(crate) fn show(&mut self, picture: &Picture) -> bool {
        let Picture { width, height, scale, .. } = *picture;
        if self.size.replace([width, height, scale]) != Some([width, height, scale]) {
            set(&self.root, "width", &format!("{:.1}", width * scale));
            set(&self.root, "height", &format!("{:.1}", height * scale));
            set(&self.root, "viewBox", &format!("0 0 {width:.1} {height:.1}"));
        }
        self.show_items(picture.painted());
        let is_data = |hit: Hit| matches!(hit, Hit::Record(..)) && hit.partition().is_some();
        let buttons = picture.targets.iter().filter(|it| !it.label.is_empty() && !is_data(it.hit));
        self.show_targets(buttons.collect())
    }

    /// An item keeps its element for as long as its key is in the picture.
    fn show_items(&mut self, painted: Vec<&Item>) {
        let mut old: Vec<Option<Drawn>> = self.items.drain(..).map(Some).collect();
        // The elements from this index on have not been visited yet, so they follow all the visited ones.
        let mut next = 0;
        for item in painted {
            let place = (next..old.len())
                .chain(0..next)
                .find(|place| old[*place].as_ref().is_some_and(|drawn| drawn.item.key == item.key));
            let known = place.and_then(|place| old[place].take());
            let Some(mut drawn) = known.or_else(|| Drawn::new(&self.shapes, item)) else { continue };
            drawn.update(item);
            match (place.filter(|place| *place >= next), self.items.last()) {
                (Some(place), _) => next = place + 1,
                (None, Some(last)) => drop(last.element.after_with_node_1(&drawn.element)),
                (None, None) => drop(self.shapes.prepend_with_node_1(&drawn.element)),
            }
            self.items.push(drawn);
        }
        old.into_iter().flatten().for_each(|drawn| drawn.element.remove());
    }

    /// A button keeps its element for as long as its target exists, so it keeps the keyboard focus.
    fn show_targets(&mut self, targets: Vec<&Target>) -> bool {
        if self.targets.iter().map(|(_, known)| known).eq(targets.iter().copied()) {
            return false;
        }
        let before = self.targets.len();
        let mut is_added = false;
        self.targets.retain(|(element, known)| {
            let stays = targets.iter().any(|target| target.hit == known.hit);
            if !stays {
                element.remove();
            }
            stays
        });
        for (place, target) in targets.iter().enumerate() {
            if targets[..place].iter().any(|earlier| earlier.hit == target.hit) {
                continue;
            }
            match self.targets.iter_mut().find(|(_, known)| known.hit == target.hit) {
                Some((_, known)) if known == *target => {}
                Some((element, known)) => {
                    describe(element, target.area, &target.label);
                    *known = (*target).clone();
                }
                None => {
                    let Some(element) = append_button(&self.buttons) else { continue };
                    is_added = true;
                    if let Hit::Node(node) = target.hit {
                        set(&element, "data-node", &node.to_string());
                    }
                    describe(&element, target.area, &target.label);
                    self.targets.push((element, (*target).clone()));
                }
            }
        }
        is_added || self.targets.len() != before
    }

    /// The target whose button received this event, and the button's centre in window coordinates.
    pub(crate) fn pressed(&self, event: &Event) -> Option<(Hit, f64, f64)> {
        let source: Element = event.target()?.dyn_into().ok()?;
        let (element, target) = self.targets.iter().find(|(element, _)| *element == source)?;
        let area = element.get_bounding_client_rect();
        Some((target.hit, area.x() + area.width() / 2.0, area.y() + area.height() / 2.0))
    }

    /// Removes every button, so that the next picture's start afresh.
    pub(crate) fn clear_targets(&mut self) {
        self.show_targets(Vec::new());
        self.controls.show(&[]);
    }

    /// The element's top left corner in window coordinates.
    pub(crate) fn corner(&self) -> (f64, f64) {
        let area = self.root.get_bounding_client_rect();
        (area.x(), area.y())
    }
}

fn append(parent: &Element, name: &str) -> Option<Element> {
    let element = parent.owner_document()?.create_element_ns(Some(NAMESPACE), name).ok()?;
    parent.append_child(&element).ok()?;
    Some(element)
}

fn append_button(parent: &Element) -> Option<Element> {
    let element = append(parent, "rect")?;
    for (name, value) in [("class", "sc-target"), ("role", "button"), ("tabindex", "0"), ("rx", "12")] {
        set(&element, name, value);
    }
    Some(element)
}

fn set(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

fn describe(element: &Element, area: Rect, label: &str) {
    for (name, value) in [("x", area.x), ("y", area.y), ("width", area.w), ("height", area.h)] {
        set(element, name, &(value.round() as i64).to_string());
    }
    set(element, "aria-label", label);
}

/// Highlights what the pointer has moved onto. A process is highlighted in both the scene and the caption.
pub(crate) fn light(event: &Event) {
    let Some(source) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) else { return };
    if source.has_attribute(LIT) {
        return;
    }
    let node =
        source.closest("[data-node]").ok().flatten().and_then(|element| element.get_attribute("data-node"));
    let all =
        source.owner_document().and_then(|document| document.query_selector_all(".sc-target, .phrase").ok());
    for element in all
        .iter()
        .flat_map(|all| (0..all.length()).filter_map(|place| all.item(place)?.dyn_into::<Element>().ok()))
    {
        let is_lit = match node {
            Some(_) => element.get_attribute("data-node") == node,
            None => element == source && element.tag_name() == "rect",
        };
        let _ = element.toggle_attribute_with_force(LIT, is_lit);
    }
}
