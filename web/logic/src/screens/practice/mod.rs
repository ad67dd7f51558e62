//! The lists of drills, challenges, labs and incidents, with the user's progress in each.

use super::Context;
use crate::address::Page;
use crate::model::coursework::challenges_file;

pub(super) fn sync(cx: &mut Context<'_>) {
    if let Some(Page::Drills | Page::Challenges | Page::Labs | Page::Incidents) = cx.model.page {
        cx.text(&challenges_file(cx.model.lang));
    }
    if cx.model.page == Some(Page::Incidents) {
        cx.load_catalog();
    }
}
