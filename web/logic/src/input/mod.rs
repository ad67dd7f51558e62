//! Turns key presses and menu choices into messages.

pub mod keys;
pub mod menu;
