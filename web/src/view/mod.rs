//! Components. Most are pure functions of their props; the timeline and some dialogs also read the store. They never
//! use `web_sys` directly; browser access goes through `platform`.

pub mod activities;
pub mod app;
pub mod caption;
pub mod card_header;
pub mod cards;
pub mod chart;
#[cfg(test)]
mod colours;
pub mod dock;
pub mod header;
pub mod inspector;
pub mod journey;
pub mod moment;
mod old_release;
pub mod overlay;
pub mod picker;
pub mod props;
pub mod scene;
pub mod screens;
mod scrubber;
mod sequence;
pub mod sidebar;
mod size;
pub mod staging;
mod toolbar;
pub mod transport;
mod viewpoint;
mod warnings;
mod welcome;
