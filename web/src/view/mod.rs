//! Components. Most are pure functions of their props; the timeline and some dialogs also read the store. They never
//! use `web_sys` directly; browser access goes through `platform`.

pub mod app;
pub mod caption;
#[cfg(test)]
mod colours;
pub mod compare;
pub mod dock;
mod exercise;
pub mod header;
mod homework;
pub mod icon;
pub mod inspector;
pub mod journey;
pub mod left;
pub mod lesson;
mod live;
pub mod memo;
pub mod minimal;
pub mod moment;
pub mod overlay;
pub mod picker;
mod plan;
pub mod present;
pub mod props;
pub mod prose;
pub mod right;
pub mod scene;
pub mod selection_bar;
pub mod staging;
pub mod transport;
