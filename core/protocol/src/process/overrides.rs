//! Runs a process with an override.
//!
//! Rules find an override where they find a student's rule: in their component's settings. It is there for one input only,
//! so it never becomes part of a node's state.

use super::Process;
use crate::config::Settings;
use crate::node::{Input, Out};
use crate::rule::{Answer, Override, Point, Rule};
use crate::time::Time;
use alloc::sync::Arc;

impl Process {
    /// Like [`Process::on`], but if the input leads to the override's case, the node gives its answer instead of Kafka's.
    /// Returns whether it did.
    pub fn on_override(&mut self, rule_override: Override, now: Time, input: Input, out: &mut Out) -> bool {
        let rule_override = self.above_log_start(rule_override).unwrap_or(rule_override);
        let point = rule_override.case.point();
        let original = self.settings_at(point).map(|settings| {
            let rule = Some(Rule::with_override(settings.rule, rule_override));
            core::mem::replace(settings, Arc::new(Settings { rule, ..**settings }))
        });
        self.on(now, input, out);
        if let Some((settings, original)) = self.settings_at(point).zip(original) {
            *settings = original;
        }
        let calls = out.rule_calls.len();
        out.rule_calls.retain(|call| *call != Override::call());
        out.rule_calls.len() < calls
    }

    /// Raises an offset that names a deleted record. `None` for other answers.
    fn above_log_start(&self, rule_override: Override) -> Option<Override> {
        let replica = self.broker()?.replicas.disk.replicas.get(&rule_override.case.partition()?)?;
        Some(Override {
            answer: Answer::Offset(rule_override.answer.offset()?.max(replica.log.start())),
            ..rule_override
        })
    }

    /// The settings of the component that decides at this point.
    fn settings_at(&mut self, point: Point) -> Option<&mut Arc<Settings>> {
        match (self, point) {
            (Process::Controller(controller), Point::Vote) => Some(&mut controller.quorum.settings),
            (Process::Controller(controller), _) => Some(&mut controller.control.settings),
            (Process::Broker(broker), _) => Some(&mut broker.replicas.settings),
            _ => None,
        }
    }
}
