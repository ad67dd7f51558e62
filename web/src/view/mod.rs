//! Components. Most are pure functions of their props; the timeline and some dialogs also read the store. They never
//! use `web_sys` directly; browser access goes through `platform`.

pub mod app;
pub mod caption;
pub mod cards;
#[cfg(test)]
mod colours;
pub mod compare;
pub mod dock;
pub mod header;
pub mod inspector;
pub mod journey;
pub mod left;
pub mod lesson;
mod live;
pub mod moment;
pub mod overlay;
pub mod picker;
pub mod present;
pub mod props;
pub mod right;
pub mod scene;
mod scrubber;
pub mod staging;
mod toolbar;
pub mod transport;
mod viewpoint;
mod welcome;
mod what_if;
