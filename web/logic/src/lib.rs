//! The part of kraftscope's page that needs no browser. It depends on neither Yew nor `web-sys`, and knows no view.
//!
//! Start with [`model::Model`], which is the page's state, and [`run::playback`], which decides when the run moves.
//!
//! The modules below are layers, and each may use only those declared before it; `cargo xtask tidy` checks this.

pub use kraftscope_words as i18n;

pub mod browser;
pub mod counts;

pub mod run;

pub mod address;
pub mod why;

pub mod model;

pub mod storage;

pub mod links;

pub mod activities;

pub mod input;

pub mod screens;
