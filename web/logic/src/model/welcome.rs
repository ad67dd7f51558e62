//! The first screen's story of three presses. It continues where its keyframes are (`static/welcome.js`), so that
//! nothing jumps when the simulator starts.

use super::{ActMsg, Context, Model};
use crate::i18n::caption::Caption;
use crate::i18n::{t, tr};
use crate::run::reel::Timing;
use kraftscope_core::beats::Kind;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::welcome::{self, Suggestion, narration};

/// Each part of the story ends within this many beats.
const MAX_PART_BEATS: usize = 16;

/// How far the keyframes have played.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Playback {
    /// The number of beats that have begun.
    pub beats: u32,
    /// The number of beats after which the visitor crashed the leader.
    pub crash_after: Option<u32>,
    /// The time since the current beat began, in milliseconds.
    pub millis: f64,
    /// Whether the visitor has left them playing.
    pub is_playing: bool,
}

impl Model {
    /// Does what the red button says. An earlier press gets its result first, because each part of the story needs the one before.
    pub(super) fn follow_suggestion(&mut self) {
        // An action gets its caption only if the cluster already runs continuously.
        self.finish_beat();
        if welcome::has_begun(self.session.history()) {
            for _ in 0..MAX_PART_BEATS {
                if self.result_of_press().is_none() {
                    self.start_beat(|| true);
                    self.finish_beat();
                }
            }
            self.restart_controller();
        }
        if let Some(suggestion) = self.suggestion() {
            self.show_scene(suggestion.subject());
            self.playback.play();
            self.act(&[suggestion.action()]);
            self.playback.play();
        }
    }

    /// Replays the first screen up to this point. Does nothing if a link has opened something else.
    pub fn continue_welcome(&mut self, playback: Playback) {
        if !self.is_untouched_welcome() {
            return;
        }
        for played in 0..playback.beats {
            self.finish_beat();
            match Suggestion::of(&self.session.view(), self.subject()) {
                Some(crash) if playback.crash_after == Some(played) => {
                    drop(self.on_act(ActMsg::Do(vec![crash.action()])))
                }
                _ => drop(self.start_beat(|| true)),
            }
        }
        if let Some(time) =
            self.context.stage.reel.advance(&mut self.context.stage.session, playback.millis, || true)
        {
            self.player.jump(time);
            if !self.reel.is_moving() {
                self.playback.end_step();
            }
        }
        let motion = self.reel.shot().map_or(0.0, |shot| Timing::of(&shot.beat).motion);
        self.reel.hold((playback.millis - motion).max(0.0));
        self.session.arrive();
        if playback.is_playing { self.playback.play() } else { self.playback.interrupt() }
    }

    /// Starts the old controller after the last ending, so that the visitor inherits a healthy cluster.
    pub(super) fn restart_controller(&mut self) {
        let time = self.position().time;
        let down =
            self.session.view().controllers.iter().find(|it| it.health == Health::Down).map(|it| it.id);
        if let Some(controller) = down
            && self.session.event() == self.session.end()
            && self.result_of_press().is_some()
            && self.session.act(time, &[Action::Start(controller)]).is_ok()
        {
            self.session.join_last_actions();
            self.find_key_records();
        }
    }
}

impl Context {
    /// What the red button does.
    pub fn suggestion(&self) -> Option<Suggestion> {
        Suggestion::after(self.session.history(), &self.session.view())
    }

    /// The line that leads to the sandbox, once the story is over.
    pub fn invitation(&self) -> Option<String> {
        let history = self.session.history();
        welcome::is_over(history, &self.session.view()).then(|| {
            match welcome::own_order(history, history.event()) {
                Some(order) => t(
                    self.lang,
                    "welcome.invitation.own",
                    &[("order", self.words(|words| words.record(order)))],
                ),
                None => tr(self.lang, "welcome.invitation"),
            }
        })
    }

    pub(super) fn result_of_press(&self) -> Option<Caption> {
        self.words(|words| welcome::ending(self.session.history(), &self.session.view(), words))
    }

    /// Whether this is the first screen, and its visitor has done only what it has plain words for.
    pub(super) fn has_plain_words(&self) -> bool {
        self.welcome
            && self.session.interventions().last().is_none_or(|done| narration::is_plain(done.action))
    }

    /// The result of the latest press, once the beats that lead to it have had their captions.
    pub(super) fn welcome_ending(&self) -> Option<Caption> {
        let is_step =
            |kind: Kind| kind.is_traffic() || matches!(kind, Kind::Leader | Kind::Isr | Kind::Activate);
        if !self.welcome || self.reel.shot().is_some_and(|shot| is_step(shot.beat.kind)) {
            return None;
        }
        self.result_of_press()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use crate::model::{PageMsg, Theme};
    use crate::run::player::Pace;
    use kraftscope_core::id::{NodeId, Offset};
    use kraftscope_core::time::Span;
    use kraftscope_scenes::Stage;
    use kraftscope_scenes::keyframes::Footage;
    use kraftscope_scenes::welcome::Recording;

    fn continued(beats: usize, crash_after: Option<usize>, millis: f64) -> Model {
        let mut model = Model::welcoming(Lang::English, Theme::Auto);
        let crash_after = crash_after.map(|beats| beats as u32);
        model.continue_welcome(Playback { beats: beats as u32, crash_after, millis, is_playing: true });
        model
    }

    #[test]
    fn the_page_continues_every_recorded_beat_with_the_same_caption_and_cluster() {
        let recording = Recording::new().unwrap();
        let stage = recording.stage(Lang::English, (1366.0, 514.0));
        let check = |footage: &Footage, beats, crash_after| {
            let model = continued(beats, crash_after, 5000.0);
            assert_eq!(*model.reel.shot().unwrap().beat, footage.beat);
            assert_eq!(model.caption(), Some(stage.caption(&footage.beat)));
            let snapshot = model.session.snapshot(model.subject());
            assert_eq!(snapshot.with_lasting_commits().unwrap_or(snapshot), *footage.end());
        };
        for (before, (footage, failover)) in (1..).zip(recording.beats.iter().zip(&recording.failovers)) {
            check(footage, before, None);
            for (beats, footage) in (before + 1..).zip(failover) {
                check(footage, beats, Some(before));
            }
            assert_eq!(failover.last().map(|footage| footage.beat.kind), Some(Kind::Leader));
        }
    }

    #[test]
    fn a_press_during_the_last_recorded_beat_gets_its_caption_even_after_a_pause() {
        for is_paused in [false, true] {
            let mut model = continued(2, None, 100.0);
            model.player.pace = Pace::Continuous(1.0);
            assert!(model.reel.is_moving());
            if is_paused {
                model.playback.interrupt();
            }
            model.update(ActMsg::FollowSuggestion.into());
            for _ in 0..10 {
                model.pass(16.0, || true);
            }
            assert_eq!(model.ticket().expect("the cluster runs").caption.sentence(), "Broker 1 crashes.");
        }
    }

    /// Presses the red button, and returns the texts of the captions and the pictures up to the ending, which is last.
    fn press(model: &mut Model) -> Vec<String> {
        model.update(ActMsg::FollowSuggestion.into());
        let mut texts = Vec::new();
        for _ in 0..MAX_PART_BEATS {
            model.finish_beat();
            texts.extend(picture_texts(model));
            let caption = model.shown_caption().unwrap();
            texts.extend([caption.why.clone(), caption.sentence()]);
            if model.welcome_ending().is_some() {
                return texts;
            }
            model.start_beat(|| true);
        }
        panic!("no ending: {texts:#?}");
    }

    fn picture_texts(model: &Model) -> Vec<String> {
        let shot = model.reel.shot().unwrap();
        let mut texts = Vec::new();
        for size in [(1366.0, 514.0), (390.0, 367.0)] {
            model.words(|words| {
                let stage = Stage { hidden: &welcome::HIDDEN, ..Stage::new(*words, model.subject(), size) };
                for progress in [0.1, 0.3, 0.5, 0.7, 1.0] {
                    let picture = match &shot.ends {
                        Some(ends) => stage.animate(&shot.beat, &ends.0, &ends.1).frame(progress),
                        None => stage.lapse(&shot.beat, &model.session.snapshot(model.subject()), progress),
                    };
                    texts.extend(
                        picture.items.iter().flat_map(|it| it.texts()).map(|(text, _)| text.to_owned()),
                    );
                }
            });
        }
        texts
    }

    #[test]
    fn three_presses_end_with_the_results_of_the_run_in_plain_words() {
        let plain =
            ["broker", "leader", "follower", "controller", "producer", "consumer", "in sync", "replica"];
        let terms = kraftscope_tutorials::glossary(Lang::English).unwrap();
        let mut jargon = std::collections::BTreeSet::new();
        for beats in 1..=6 {
            let mut model = continued(beats, None, 0.0);
            let safe = model.session.view().producers[0].acknowledged;
            let texts = [(); 3].map(|()| press(&mut model));
            let [survived, returned, elected] = texts.each_ref().map(|texts| texts.last().unwrap());
            let view = model.session.view();
            let mut counts = safe + 1..=view.producers[0].acknowledged;
            assert!(
                counts.any(|count| *survived == format!("The leader died, and all {count} orders survived."))
            );
            assert!(
                returned.contains("3 copies") && elected.contains("never stopped"),
                "{returned} {elected}"
            );
            assert!(view.controllers.iter().all(|it| it.health == Health::Up));
            for text in texts.concat() {
                let mut found = kraftscope_tutorials::places(&text, &terms).into_iter();
                let is_plain = found.all(|(_, _, term)| plain.contains(&terms[term].name.as_str()));
                jargon.extend(
                    (!is_plain || text.contains(['{', '_']) || text.contains("orders-0")).then_some(text),
                );
            }
        }
        assert!(jargon.is_empty(), "{jargon:#?}");
    }

    #[test]
    fn the_visitors_order_goes_through_the_three_presses_into_the_running_sandbox() {
        let mut returning = Model::sample();
        drop(returning.show_home());
        for mut model in [continued(2, None, 0.0), returning] {
            let order = crate::input::menu::sending::own_record(NodeId::producer(1), "pizza", &model);
            model.send(ActMsg::Do(Vec::from_iter(order)));
            for _ in 0..2 {
                let texts = press(&mut model);
                assert!(
                    texts.last().unwrap().contains("“pizza”") && model.invitation().is_none(),
                    "{texts:#?}"
                );
            }
            press(&mut model);
            assert!(model.invitation().unwrap().contains("“pizza”"));
            assert!(picture_texts(&model).contains(&"pizza".to_owned()), "the order has scrolled away");
            model.send(PageMsg::AcceptInvitation);
            assert!(
                model.playback.is_playing() && !model.is_guided() && model.text().contains("value pizza")
            );
        }
    }

    #[test]
    fn the_safe_line_never_moves_back() {
        let mut lags = 0;
        for beats in 1..=6 {
            let mut model = continued(beats, None, 0.0);
            model.update(ActMsg::FollowSuggestion.into());
            let mut line = Offset::default();
            let end = model.session.now() + Span::secs(12);
            while model.session.now() < end {
                model.session.step();
                let snapshot = model.session.snapshot(model.subject());
                let lasting = snapshot.with_lasting_commits();
                lags += usize::from(lasting.is_some());
                let shown =
                    kraftscope_scenes::high_watermark(&lasting.unwrap_or(snapshot).view.partitions[0]);
                assert!(shown >= line, "after {beats} beats");
                line = shown;
            }
        }
        assert!(lags > 0, "no new leader has lagged");
    }

    #[test]
    fn three_presses_in_a_hurry_tell_the_same_story() {
        let mut model = continued(1, None, 0.0);
        for _ in 0..2 {
            model.update(ActMsg::FollowSuggestion.into());
        }
        assert!(press(&mut model).last().unwrap().contains("never stopped"));
    }

    #[test]
    fn a_beat_continues_in_its_motion_or_in_its_hold() {
        let timing = Timing::of(&continued(2, None, 0.0).reel.shot().unwrap().beat);
        assert_eq!(continued(2, None, timing.motion / 4.0).reel.shot().unwrap().progress, 0.25);
        let mut model = continued(2, None, timing.motion + timing.hold - 30.0);
        assert_eq!([model.reel.hold(20.0), model.reel.hold(20.0)], [false, true]);
    }

    #[test]
    fn a_link_that_was_followed_meanwhile_is_left_alone() {
        let mut model = Model::sample();
        let before = model.text();
        model.continue_welcome(Playback { beats: 3, crash_after: Some(1), millis: 0.0, is_playing: true });
        assert_eq!(model.text(), before);
    }
}
