//! The user's actions in a run: performing, undoing, moving and listing them.

use super::{ActOutcome, Session};
use crate::run::marks::Marks;
use kraftscope_core::history::{self, Intervention};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;
use kraftscope_tutorials::Lesson;

impl Session {
    /// Performs actions at the cursor, at time `at`. Returns an error message if the first action is rejected; later
    /// rejections are ignored.
    pub(crate) fn act(&mut self, at: Time, actions: &[Action]) -> Result<ActOutcome, String> {
        self.act_during(None, at, actions)
    }

    /// The same, in the middle of a beat that ends at this event. The rest of the beat was simulated ahead, so it does not
    /// become a branch if the run has no other future.
    pub(crate) fn act_during(
        &mut self,
        beat_end: Option<StepId>,
        at: Time,
        actions: &[Action],
    ) -> Result<ActOutcome, String> {
        let is_unseen = beat_end.is_some_and(|end| self.end() <= end)
            && self.interventions().last().is_none_or(|last| last.event <= self.event());
        let mut count = 0;
        let before = self.event();
        let actions = together(actions.to_vec(), self.history.sim().world());
        while actions.iter().any(|&action| self.history.sim().must_wait(action)) && self.roll() {}
        for action in actions {
            let latest = self.next_due().unwrap_or(at);
            let at = at.max(self.now()).min(latest.max(self.now()));
            match self.history.act(at, action) {
                Ok(acted) => {
                    count += 1;
                    let notes = self.history.first_note(acted.event);
                    self.marks.truncate(StepId(acted.event.0.saturating_sub(1)), notes);
                }
                Err(refusal) if count == 0 => return Err(refusal.to_string()),
                // The other half of this pair was already in effect, as with a link that is cut in one direction.
                Err(_) => {}
            }
        }
        if is_unseen {
            self.history.take_inactive_branches();
        }
        self.keep_branches();
        self.forget_actions_after(StepId(self.event().0 - u64::from(count)));
        self.user_actions.push((self.event(), count));
        self.past += 1;
        self.same_until = before;
        self.refresh();
        Ok(ActOutcome { kept: self.latest_kept_branch() })
    }

    /// Makes the last two user actions one, so that they are undone together.
    pub(crate) fn join_last_actions(&mut self) {
        if let [.., first, (end, count)] = &mut self.user_actions[..] {
            *first = (*end, first.1 + *count);
            self.user_actions.pop();
        }
    }

    /// Parses actions from a line of scenario text.
    pub fn read(&self, line: &str) -> Result<Vec<Action>, String> {
        history::read(&self.history, line.trim())
    }

    /// An action as a line of scenario text.
    pub fn line(&self, action: &Action) -> String {
        kraftscope_core::world::action::show(action, &self.names)
    }

    /// Executes the lines of a script. The error names the failing line.
    pub fn play(&mut self, lines: &[String]) -> Result<(), String> {
        let played = Lesson::play(&mut self.history, lines);
        self.rebuild();
        played
    }

    /// Undoes the last user action before the cursor and seeks there. Returns whether there was one.
    pub fn undo(&mut self) -> bool {
        let cursor = self.event();
        let last = self.interventions().iter().rev().find(|done| done.event <= cursor).map(|done| done.event);
        if last.is_some_and(|event| self.shown_interventions().first().is_none_or(|own| event < own.event)) {
            return false;
        }
        // The cursor can be between the interventions of one action, which are consecutive events.
        let action = self.user_actions.iter().rev().find_map(|&(end, count)| {
            let done = u64::from(count).checked_sub(end.0.checked_sub(last?.0)?)?;
            (done > 0 && self.interventions().iter().any(|it| it.event == end)).then_some(done)
        });
        let count = action.unwrap_or(1);
        let mut undone = false;
        for _ in 0..count {
            undone |= self.history.undo();
        }
        self.keep_branches();
        if undone {
            self.forget_actions_after(self.event());
            self.marks.truncate(self.event(), self.history.note_count());
        }
        self.past += 1;
        self.same_until = self.event();
        self.refresh();
        undone
    }

    /// The number of user actions up to the cursor, excluding undone ones.
    pub fn action_count(&self) -> u32 {
        let done = |(event, _): &&(StepId, u32)| {
            *event <= self.event() && self.interventions().iter().any(|done| done.event == *event)
        };
        self.user_actions.iter().filter(done).count() as u32
    }

    /// The interventions made by user actions up to the cursor, in order. One user action may make several.
    pub fn user_interventions(&self) -> Vec<&Intervention> {
        let all = self.interventions();
        let of_action = |(event, count): &(StepId, u32)| {
            let last = all.iter().rposition(|done| done.event == *event && *event <= self.event());
            last.map(|last| (last + 1).saturating_sub(*count as usize)..last + 1)
        };
        let own: Vec<_> = self.user_actions.iter().filter_map(of_action).collect();
        let is_own = |number: usize| own.iter().any(|range| range.contains(&number));
        all.iter().enumerate().filter(|(number, _)| is_own(*number)).map(|(_, done)| done).collect()
    }

    /// The run's interventions.
    pub fn interventions(&self) -> &[Intervention] {
        self.history.interventions()
    }

    /// Removes an intervention. Returns how many later ones became impossible.
    pub(crate) fn remove(&mut self, number: u32) -> u32 {
        let impossible = self.history.remove(number);
        self.rebuild();
        impossible
    }

    /// Moves one intervention to another time. Returns how many became impossible.
    pub(crate) fn move_to(&mut self, number: u32, time: Time) -> u32 {
        let impossible = self.history.move_to(number, time);
        self.rebuild();
        impossible
    }

    pub(super) fn rebuild(&mut self) {
        self.keep_branches();
        self.marks = Marks::default();
        self.past += 1;
        self.same_until = StepId(0);
        self.refresh();
    }
}
