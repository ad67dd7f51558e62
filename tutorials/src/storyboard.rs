//! The steps in which a card shows its beats.

use crate::{Card, CardRun};
use kraftscope_core::beats::Position;
use kraftscope_scenes::storyboard::{BeatStep, Storyboard};

impl CardRun {
    /// The steps of `card`, whose run this is. A task starts where the script ends, so on a card with a task no step
    /// crosses that point, and the key beat is one at which the solution has reached the goal.
    pub fn storyboard(&self, card: &Card) -> Result<Storyboard, String> {
        let storyboard = Storyboard::new(&card.beats, &self.beats, Position::of(&self.history))?;
        let Some(goal) = &card.goal else { return Ok(storyboard) };
        let crosses = |step: &BeatStep| {
            *step.covers.start() < self.script_beats && self.script_beats <= *step.covers.end()
        };
        if storyboard.steps.iter().any(crosses) {
            return Err("a fold joins the script and the solution: end it at the script's last beat".into());
        }
        if let Some(key) = storyboard.key_step() {
            let mut history = self.history.clone();
            history.seek(key.beat.to.event);
            if *key.covers.end() < self.script_beats || !goal.is_reached(&history) {
                return Err(
                    "the goal is not reached at the key beat: name a later beat of the solution".into()
                );
            }
        }
        Ok(storyboard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lesson;
    use kraftscope_core::beats::Kind;
    use kraftscope_scenes::storyboard::BeatName;

    /// Two failovers. The beats of each are a crash, a wait, the fencing and the new leader.
    const CARD: &str = "# A\n```genesis\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n----\n\
    until ready\nrun 5s\n```\n## B\n```scene\npartition orders-0\n```\n```scenario\ncrash broker-1\n\
    until leads broker-2 orders-0\ncrash broker-2\nuntil leads broker-3 orders-0\nrun 300ms\n```\n";

    fn lesson(lines: &str) -> Result<Lesson, String> {
        Lesson::read(&format!("{CARD}```beats\n{lines}\n```\n")).map_err(|error| error.to_string())
    }

    fn storyboard(lines: &str) -> Result<Storyboard, String> {
        let lesson = lesson(lines)?;
        lesson.card_run(0)?.storyboard(&lesson.cards[0])
    }

    #[test]
    fn a_fold_is_one_step_that_leaves_no_gap() {
        let storyboard = storyboard("key leader :: Done.\nfold wait to leader").expect("a valid block");
        let kinds: Vec<Kind> = storyboard.played().iter().map(|step| step.beat.kind).collect();
        assert_eq!(kinds, [Kind::Crash, Kind::Leader]);
        assert_eq!(storyboard.steps[1].caption.as_deref(), Some("Done."));
        assert!(storyboard.steps.windows(2).all(|pair| pair[0].beat.to == pair[1].beat.from));
    }

    #[test]
    fn the_last_beat_includes_the_quiet_end_of_the_script() {
        let run = lesson("").and_then(|lesson| lesson.card_run(0)).expect("the card runs");
        let storyboard = storyboard("key last leader").expect("a valid block");
        assert_eq!(storyboard.key_step().map(|step| step.beat.to.event), Some(run.script_end));
    }

    #[test]
    fn every_listed_name_finds_its_beat() {
        let run = lesson("").and_then(|lesson| lesson.card_run(0)).expect("the card runs");
        let beats = [run.beats.as_slice(); 3].concat();
        for beats in [run.beats, beats] {
            for index in 0..beats.len() {
                let name = BeatName::of(&beats, index).to_string();
                assert_eq!(BeatName::parse(&name).and_then(|name| name.find(&beats)), Ok(index), "{name}");
            }
        }
    }

    #[test]
    fn a_wrong_line_is_explained() {
        for (lines, expected) in [
            ("key", "line 21: expected 'key BEAT'"),
            ("fold crash", "line 21: expected 'key BEAT'"),
            ("key last", "does not name a beat"),
            ("key 0th crash", "'0th' is not a kind of beat"),
            ("key crash bob", "'bob' is not a node"),
            ("key 3rd crash", "the beat '3rd crash' does not occur"),
            ("key crash broker-3", "does not occur"),
            ("key crash\nkey leader", "only one key beat"),
            ("fold leader to crash", "opposite order"),
            ("fold crash to leader\nkey fence", "'fence' is inside a fold"),
            ("fold crash to fence\nfold fence to leader", "overlaps"),
        ] {
            let error = storyboard(lines).expect_err(lines);
            assert!(error.contains(expected), "{lines}: {error}");
        }
    }

    #[test]
    fn the_review_reports_a_key_beat_that_does_not_occur() {
        let found = lesson("key truncate").expect("valid syntax").review(None, &[]).join("\n");
        assert!(found.contains("card 1 'B': 'key truncate': the beat 'truncate' does not occur"), "{found}");
    }
}
