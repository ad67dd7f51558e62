//! Keeps the layout of a wait from one frame to the next.

use kraftscope_core::beats::Beat;
use kraftscope_core::view::ClusterView;
use kraftscope_scenes::{Backdrop, Picture, Snapshot, Stage};
use std::rc::Rc;

/// The latest layout, with the beat and the cluster that it shows.
#[derive(Debug, Default)]
pub(super) struct KeptBackdrop(Option<(Rc<Beat>, Rc<ClusterView>, Backdrop)>);

impl KeptBackdrop {
    pub(super) fn clear(&mut self) {
        self.0 = None;
    }

    /// A frame of a wait. The last one is always laid out, because it stays on the screen.
    pub(super) fn lapse(
        &mut self,
        stage: &Stage<'_>,
        beat: &Rc<Beat>,
        now: &Snapshot,
        progress: f64,
    ) -> Picture {
        self.0.take_if(|(of, view, _)| {
            !Rc::ptr_eq(of, beat) || !Rc::ptr_eq(view, &now.view) || progress >= 1.0
        });
        let lay_out = || (Rc::clone(beat), Rc::clone(&now.view), stage.backdrop(beat, now, progress));
        let (_, _, backdrop) = self.0.get_or_insert_with(lay_out);
        stage.lapse_over(backdrop.clone(), beat, now, progress)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use crate::i18n::words::Words;
    use kraftscope_core::beats::{Progress, Search, Stretch, Subject};
    use kraftscope_core::history::History;

    #[test]
    fn a_kept_layout_lets_the_clock_run_and_is_renewed_for_the_last_frame() {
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
        assert_eq!(kept.lapse(&stage, &beat, &now, 0.1), exact(0.1));
        let later = kept.lapse(&stage, &beat, &now, 0.6);
        assert!(later != exact(0.1) && later != exact(0.6));
        assert_eq!(kept.lapse(&stage, &beat, &now, 1.0), exact(1.0));
        kept.clear();
        assert_eq!(kept.lapse(&stage, &beat, &now, 0.6), exact(0.6));
    }
}
