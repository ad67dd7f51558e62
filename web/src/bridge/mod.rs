//! Connects the store and the views to JavaScript: `window.kraftscope`, exports, files and the live cluster.

mod bench;
mod export;
mod files;
mod handle;
mod live;

use crate::store::{Bridge, Store};
use std::rc::Rc;

/// The effects that the store delegates to this layer.
pub const EFFECTS: Bridge = Bridge { export: export::export, pick_files: files::pick, listen: live::listen };

/// Installs `window.kraftscope` and the print handler.
pub fn install(store: &Rc<Store>) {
    handle::install(store);
}
