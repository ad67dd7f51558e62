//! Caches the warnings about what blocks the cluster, so that playback does not compute them for every event.

use crate::i18n::Lang;
use crate::model::Model;
use crate::{browser, why};
use kraftscope_core::id::StepId;
use std::rc::Rc;

/// The interval between updates during playback, in milliseconds.
const UPDATE_INTERVAL: f64 = 300.0;

/// When, and for which run and language, the warnings were computed.
#[derive(Clone, Copy, Debug)]
struct Stamp {
    past: u64,
    lang: Lang,
    event: StepId,
    clock: f64,
}

impl Stamp {
    /// Warnings may lag a little behind the cursor, but must not be about a later moment.
    fn is_valid_at(self, now: Stamp) -> bool {
        (self.past, self.lang) == (now.past, now.lang)
            && self.event <= now.event
            && now.clock - self.clock <= UPDATE_INTERVAL
    }
}

#[derive(Debug, Default)]
pub(super) struct Warnings {
    stamp: Option<Stamp>,
    lines: Rc<Vec<String>>,
}

impl Warnings {
    pub(super) fn current(&mut self, model: &Model) -> Rc<Vec<String>> {
        let session = &model.session;
        // A warning names the remedy, which is the answer to a challenge that starts with a fault.
        if model.permissions().limits.is_some_and(|(_, start)| start.own(session.history()).is_empty()) {
            return Rc::default();
        }
        let now =
            Stamp { past: session.past(), lang: model.lang, event: session.event(), clock: browser::clock() };
        if !model.playback.is_playing() || self.stamp.is_none_or(|stamp| !stamp.is_valid_at(now)) {
            self.lines = Rc::new(model.words(|words| why::stuck(session, words)));
            self.stamp = Some(now);
        }
        Rc::clone(&self.lines)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_are_reused_briefly_and_not_after_rewinding() {
        let stamp = Stamp { past: 1, lang: Lang::English, event: StepId(50), clock: 0.0 };
        let is_valid = |event, clock| stamp.is_valid_at(Stamp { event: StepId(event), clock, ..stamp });
        assert!(is_valid(60, 16.0));
        assert!(!is_valid(60, 400.0));
        assert!(!is_valid(40, 16.0));
    }
}
