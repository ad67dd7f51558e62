//! Keeps the layout of a wait from one frame to the next.

use crate::platform::frame::Layout;
use kraftscope_core::beats::Beat;
use kraftscope_scenes::{Backdrop, Picture, Snapshot, Stage};
use std::rc::Rc;

/// The latest layout, with the beat that it belongs to.
#[derive(Debug, Default)]
pub(super) struct KeptBackdrop(Option<(Rc<Beat>, Backdrop)>);

impl KeptBackdrop {
    pub(super) fn clear(&mut self) {
        self.0 = None;
    }

    pub(super) const fn is_kept(&self) -> bool {
        self.0.is_some()
    }

    /// A frame of a wait. The last one is exact, because it stays on the screen.
    pub(super) fn lapse(
        &mut self,
        stage: &Stage<'_>,
        beat: &Rc<Beat>,
        now: &Snapshot,
        progress: f64,
        layout: Layout,
    ) -> Picture {
        let known = self.0.take().filter(|(of, _)| Rc::ptr_eq(of, beat));
        if layout == Layout::Exact || progress >= 1.0 {
            return stage.lapse(beat, now, progress);
        }
        let lay_out = || stage.backdrop(beat, now, progress);
        let (shown, next) = match known {
            Some((_, old)) if layout == Layout::Renewed => (old, lay_out()),
            _ => {
                let backdrop = known.map_or_else(lay_out, |(_, old)| old);
                (backdrop.clone(), backdrop)
            }
        };
        self.0 = Some((Rc::clone(beat), next));
        stage.lapse_over(shown, beat, now, progress)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use crate::i18n::words::Words;
    use kraftscope_core::beats::{Progress, Search, Stretch, Subject};
    use kraftscope_core::history::History;
    use kraftscope_scenes::Stage;

    #[test]
    fn a_kept_layout_lets_the_clock_run_but_is_not_used_for_the_last_frame() {
        let history = History::from_text("brokers 3\n----\nuntil ready\ncrash broker-1\nrun 1s").unwrap();
        let stretch = Stretch { until: None, workload: false };
        let mut search = Search::new(history.sim().clone(), history.now(), Subject::Cluster, stretch);
        let Progress::Found(beat, _) = search.advance(&history, u64::MAX) else { panic!("no beat") };
        assert!(beat.is_lapse());
        let beat: Rc<Beat> = beat.into();
        let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        let stage = Stage::new(words, Subject::Cluster, (1366.0, 520.0));
        let now = Snapshot::of(history.sim(), stage.subject);
        let exact = |progress| stage.lapse(&beat, &now, progress);
        let mut kept = KeptBackdrop::default();
        let mut frame = |progress, layout| kept.lapse(&stage, &beat, &now, progress, layout);
        assert_eq!(frame(0.1, Layout::Kept), exact(0.1));
        let later = frame(0.6, Layout::Renewed);
        assert!(later != exact(0.1) && later != exact(0.6));
        assert_eq!(frame(0.6, Layout::Kept), exact(0.6));
        assert_eq!(frame(0.7, Layout::Exact), exact(0.7));
        assert_eq!(frame(1.0, Layout::Kept), exact(1.0));
    }
}
