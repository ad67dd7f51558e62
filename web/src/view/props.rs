//! The prop that components use to dispatch messages and create button callbacks.

use crate::store::Store;
use crate::view::screens::Link;
use std::ops::Deref;
use std::rc::Rc;
use yew::Callback;

/// A [`Link`] that also gives access to the store. Compared by identity, so that it never causes a needless re-render.
#[derive(Clone, Debug)]
pub struct Dispatcher(Rc<Store>, Link);

impl PartialEq for Dispatcher {
    fn eq(&self, other: &Dispatcher) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Deref for Dispatcher {
    type Target = Link;

    fn deref(&self) -> &Link {
        &self.1
    }
}

impl Dispatcher {
    /// Creates a dispatcher for this store.
    pub fn new(store: Rc<Store>) -> Dispatcher {
        Dispatcher(Rc::clone(&store), Link(Callback::from(move |msg| store.dispatch(msg))))
    }

    /// The store, for components that draw outside the virtual DOM.
    pub(crate) const fn store(&self) -> &Rc<Store> {
        &self.0
    }
}
