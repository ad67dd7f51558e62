//! The tests of the model that also need an activity, a menu or a view. The others are in `kraftscope-logic`.

mod activity;
mod assets;
mod beats;
mod branches;
mod experiment;
mod export;
mod homework;
mod job;
mod link;
mod menus;
mod navigation;
mod run;
mod sequence;
mod viewpoint;
mod why;
