//! What a user sees and can press: the page's own components, rendered natively.

use super::TestPage;
use crate::model::Model;
use crate::model::saved::SavedPage;
use crate::platform::frame::Tick;
use crate::platform::prerender;
use crate::screens::{AppMsg, Screens};
use crate::storage;
use crate::storage::RunSlot;
use crate::store::Store;
use crate::store::startup::Opening;
use crate::view::app::{App, AppProps};
use futures::FutureExt;
use std::cell::RefCell;
use std::rc::Rc;
use yew::LocalServerRenderer;

const STAGE: (f64, f64) = (1100.0, 560.0);

/// Something on the screen that sends a message.
#[derive(Clone)]
pub(in crate::view::screens) enum Control {
    Button(AppMsg),
    /// A text field.
    Field(Rc<dyn Fn(String) -> AppMsg>),
}

thread_local! {
    /// The controls so far, while a page is rendered.
    static CONTROLS: RefCell<Option<Vec<Control>>> = const { RefCell::new(None) };
}

pub(in crate::view::screens) fn offer(control: Control) {
    CONTROLS.with_borrow_mut(|all| all.as_mut().map(|all| all.push(control)));
}

pub(in crate::view::screens) fn offer_field<M: Into<AppMsg> + 'static>(
    make: impl Fn(String) -> M + 'static,
) -> impl Fn(String) -> M {
    let make = Rc::new(make);
    let offered = make.clone();
    offer(Control::Field(Rc::new(move |text| offered(text).into())));
    move |text| make(text)
}

/// The rendered page.
pub(in crate::view::screens) struct Screen {
    pub html: String,
    pub controls: Vec<Control>,
    /// What the scene was drawn from.
    pub tick: Option<Tick>,
}

impl TestPage {
    pub(in crate::view::screens) fn render(&mut self) -> Screen {
        // Without a size, no scene would be drawn.
        prerender::assume_stage(STAGE);
        thread_local! {
            static STORE: Rc<Store> = {
                let (slot, _) = storage::testing::elsewhere(|| RunSlot::open(|_| SavedPage::default()));
                Rc::new(Store::of(Opening::of(Model::sample()), Screens::default(), slot, |_, _, _| ()))
            };
        }
        let store = STORE.with(Rc::clone);
        store.swap_state(&mut self.page.model, &mut self.page.screens);
        store.show_frame(0.0);
        CONTROLS.set(Some(Vec::new()));
        let renderer = LocalServerRenderer::<App>::with_props(AppProps { store: Rc::clone(&store) });
        let html = renderer.hydratable(false).render().now_or_never().expect("no component is suspended");
        store.swap_state(&mut self.page.model, &mut self.page.screens);
        Screen { html, tick: store.frames.last_tick(), controls: CONTROLS.take().unwrap_or_default() }
    }
}
