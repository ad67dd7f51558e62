//! Fields of dialogues whose values outlast a reload.

use crate::screens::view_state::{FieldValue, View};
use yew::prelude::*;

/// The value of the field with this id, and a callback that changes it.
#[hook]
pub(super) fn use_stored_field(id: &str) -> (String, Callback<String>) {
    let redraw = use_force_update();
    let value = value_of(id);
    let id = id.to_owned();
    let set = Callback::from(move |value| {
        FieldValue(value).store_of(&id);
        redraw.force_update();
    });
    (value, set)
}

/// The latest value of a field. An event can come before the field is drawn again.
pub(super) fn value_of(id: &str) -> String {
    FieldValue::load_of(id).0
}
