//! Connects the store and the views to JavaScript: `window.kraftscope`, the page's own modules, and exported pictures.

mod bench;
mod export;
mod handle;
mod host;

pub(crate) use export::export;

use crate::store::Store;
use std::rc::Rc;

/// Installs `window.kraftscope` and `window.kraftscopeHost`.
pub(crate) fn install(store: &Rc<Store>) {
    handle::install(store);
    host::install(store);
}
