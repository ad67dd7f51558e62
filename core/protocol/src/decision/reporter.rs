//! How protocol code reports: [`report!`] begins and finishes a decision, and [`check!`] wraps each condition.
//!
//! Checks belong to the innermost open decision, and are ignored if there is none. A rule therefore finishes its
//! decision before it acts on it.

use super::collector::with_collector;
use super::{Check, Conclusion, Decision, Formula, Operand, Procedure, Question, RuleKind, Status, Value};
use crate::id::{NodeId, Offset, StepId, TopicPartition};
use crate::rule;
use crate::time::Time;
use crate::wire::ErrorCode;
use alloc::vec::Vec;
use core::ops::Range;

/// Calls a chain of [`Reporter`] methods. Nothing is evaluated while reporting is off. The arguments can name
/// `Conclusion`, `Procedure`, `Question` and the variants of `Origin`.
macro_rules! report {
    ($($calls:tt)+) => {
        if $crate::decision::is_reporting() {
            #[allow(unused_imports)]
            use $crate::decision::{Conclusion, Origin::*, Procedure, Question};
            core::hint::cold_path();
            $crate::decision::Reporter.$($calls)+;
        }
    };
}

/// Evaluates a condition once, reports it with its operands and returns it. A question that is asked about several
/// nodes takes the node in parentheses. A central rule leaves its operands to its seam ([`Reporter::operands`]).
macro_rules! check {
    ($question:ident $(($node:expr))?, $condition:expr $(, $operand:expr)* $(,)?) => {{
        let passed: bool = $condition;
        $crate::decision::report!(check(Question::$question, None$(.or(Some($node)))?, Some(passed), &[$($operand),*]));
        passed
    }};
}

pub(crate) use {check, report};

/// Writes to the innermost open decision. Use it only while reporting is on.
#[derive(Clone, Copy)]
pub(crate) struct Reporter;

impl Reporter {
    /// Opens a decision. One that is part of another starts with the same subject.
    #[cold]
    pub(crate) fn begin(self, procedure: Procedure, partition: Option<TopicPartition>) -> Reporter {
        with_collector(&mut |collector| {
            let subject = collector.open.last().and_then(|outer| outer.subject);
            collector.open.push(Decision { subject, ..Decision::new(procedure, partition) });
        });
        self
    }

    /// Names the partition of the Raft group that runs next. The ensemble has none.
    #[cold]
    pub(crate) fn enter_group(self, partition: Option<TopicPartition>) {
        with_collector(&mut |collector| {
            collector.group = partition;
            collector.group_start = collector.finished.len();
        });
    }

    #[cold]
    pub(crate) fn begin_in_group(self, procedure: Procedure) -> Reporter {
        with_collector(&mut |collector| collector.open.push(Decision::new(procedure, collector.group)));
        self
    }

    /// Drops the decisions of a Raft group whose step is rolled back.
    #[cold]
    pub(crate) fn roll_back_group(self) {
        with_collector(&mut |collector| collector.finished.truncate(collector.group_start));
    }

    #[cold]
    pub(crate) fn subject(self, node: Option<NodeId>) -> Reporter {
        self.edit(&|decision| decision.subject = node)
    }

    #[cold]
    pub(crate) fn offsets(self, offsets: Range<Offset>) -> Reporter {
        self.edit(&|decision| decision.offsets = (!offsets.is_empty()).then(|| offsets.clone()))
    }

    #[cold]
    pub(crate) fn inputs(self, inputs: Vec<rule::Value>) -> Reporter {
        self.edit(&|decision| decision.inputs = inputs.clone())
    }

    /// Sets a result that the conclusion does not imply.
    #[cold]
    pub(crate) fn result(self, result: Value) -> Reporter {
        self.edit(&|decision| decision.result = result)
    }

    /// Adds a check, which replaces an earlier answer to the same question. `passed` is `None` if it is not reached.
    #[cold]
    pub(crate) fn check(
        self,
        question: Question,
        node: Option<NodeId>,
        passed: Option<bool>,
        operands: &[Operand],
    ) -> Reporter {
        let status = match passed {
            Some(true) => Status::Passed,
            Some(false) => Status::Failed,
            None => Status::NotReached,
        };
        self.edit(&|decision| {
            decision.checks.retain(|check| check.question != question || check.node != node);
            decision.checks.push(Check {
                question,
                node,
                status,
                decided: false,
                operands: operands.to_vec(),
            });
        })
    }

    /// Sets the operands of a check, if the rule has reached it.
    #[cold]
    pub(crate) fn operands(self, question: Question, operands: &[Operand]) -> Reporter {
        self.operands_of(question, None, operands)
    }

    /// Like [`Self::operands`], for a question that is asked about several nodes.
    #[cold]
    pub(crate) fn operands_of(
        self,
        question: Question,
        node: Option<NodeId>,
        operands: &[Operand],
    ) -> Reporter {
        self.edit(&|decision| {
            let mut checks = decision.checks.iter_mut();
            if let Some(check) = checks.find(|check| check.question == question && check.node == node) {
                check.operands = operands.to_vec();
            }
        })
    }

    /// Lists `next` as not reached if the rule has stopped at `last`.
    #[cold]
    pub(super) fn skipped_after(self, last: Question, next: Question) -> Reporter {
        self.edit(&|decision| {
            if decision.checks.last().is_some_and(|check| check.question == last) {
                decision.checks.push(Check::bare(next, Status::NotReached));
            }
        })
    }

    /// Adds a check from within the branch that is taken when it passes.
    #[cold]
    pub(crate) fn passed(self, question: Question, operands: &[Operand]) -> Reporter {
        self.check(question, None, Some(true), operands)
    }

    /// Adds a check from within the branch that is taken when it fails.
    #[cold]
    pub(crate) fn failed(self, question: Question, operands: &[Operand]) -> Reporter {
        self.check(question, None, Some(false), operands)
    }

    /// Adds an offset to the formula. It passes if it covers the deciding node's log, which ends at `leo`.
    #[cold]
    pub(crate) fn term(self, question: Question, offset: Operand, leo: Offset) -> Reporter {
        let covers_log = matches!(offset.value, Value::Offset(offset) if offset >= leo);
        self.check(question, offset.node, Some(covers_log), &[offset])
    }

    /// Records the offset that the rule has chosen from the terms.
    #[cold]
    pub(crate) fn chosen(self, offset: Option<Offset>) -> Reporter {
        self.edit(&|decision| {
            let terms = decision.checks.iter().filter(|check| check.question.is_term());
            decision.formula = Some(Formula {
                by_majority: decision.rule == RuleKind::Commit,
                terms: terms.map(|check| check.operands[0].value).collect(),
                value: offset.into(),
            });
        })
    }

    /// Records that the rule takes the lowest term.
    #[cold]
    pub(super) fn lowest_chosen(self) -> Reporter {
        let offset = |term: &Value| if let Value::Offset(offset) = *term { Some(offset) } else { None };
        self.chosen(None).edit(&|decision| {
            if let Some(formula) = &mut decision.formula {
                formula.value = formula.terms.iter().filter_map(offset).min().into();
            }
        })
    }

    /// Replaces Kafka's checks so far with the answer of a student's rule.
    #[cold]
    pub(crate) fn by_student(self, answer: bool) -> Reporter {
        self.edit(&|decision| {
            decision.by_student = true;
            decision.checks.clear();
            decision.formula = None;
        });
        self.check(Question::StudentRule, None, Some(answer), &[])
    }

    #[cold]
    pub(crate) fn rule_override(self, rule_override: rule::Override) -> Reporter {
        self.edit(&|decision| decision.rule_override = Some(rule_override))
    }

    #[cold]
    pub(crate) fn finish(self, conclusion: Conclusion) {
        with_collector(&mut |collector| {
            if let Some(mut decision) = collector.open.pop() {
                decision.conclude(conclusion);
                collector.finished.push(decision);
            }
        });
    }

    /// Finishes with an error. If no check has failed, the request was invalid in a way that has no check of its own.
    #[cold]
    pub(crate) fn refuse(self, conclusion: Conclusion, error: ErrorCode) {
        self.edit(&|decision| {
            decision.error = Some(error);
            if decision.rule_override.is_none()
                && decision.checks.iter().all(|check| check.status != Status::Failed)
            {
                decision.checks.push(Check::bare(Question::ValidRequest, Status::Failed));
            }
        });
        self.finish(conclusion);
    }

    /// Drops the open decision, because its rule does not apply.
    #[cold]
    pub(crate) fn cancel(self) {
        with_collector(&mut |collector| drop(collector.open.pop()));
    }

    #[inline(never)]
    fn edit(self, change: &dyn Fn(&mut Decision)) -> Reporter {
        with_collector(&mut |collector| {
            if let Some(decision) = collector.open.last_mut() {
                change(decision);
            }
        });
        self
    }
}

impl Check {
    const fn bare(question: Question, status: Status) -> Check {
        Check { question, node: None, status, decided: false, operands: Vec::new() }
    }
}

impl Decision {
    /// An open decision. Its conclusion is meaningless until [`Decision::conclude`].
    fn new(procedure: Procedure, partition: Option<TopicPartition>) -> Decision {
        Decision {
            rule: procedure.rule(),
            procedure,
            node: NodeId::default(),
            time: Time::ZERO,
            event: StepId(0),
            partition,
            subject: None,
            offsets: None,
            inputs: Vec::new(),
            checks: Vec::new(),
            formula: None,
            conclusion: Conclusion::RequestRefused,
            result: Value::Unknown,
            error: None,
            changed: false,
            by_student: false,
            rule_override: None,
            is_review: false,
        }
    }

    fn conclude(&mut self, conclusion: Conclusion) {
        self.conclusion = conclusion;
        self.changed = conclusion.is_change();
        if self.result == Value::Unknown {
            self.result = conclusion.is_yes().into();
        }
        for check in &mut self.checks {
            for operand in check.operands.iter_mut().filter(|operand| operand.field.is_some()) {
                operand.node = operand.node.or(self.subject);
            }
        }
        self.mark_deciding_checks();
        for &question in self.procedure.main_checks() {
            if !self.by_student && self.checks.iter().all(|check| check.question != question) {
                self.checks.push(Check::bare(question, Status::NotReached));
            }
        }
    }

    /// A rule stops at the check that decides, apart from routine ones that pass. In a formula, every term with the
    /// chosen value decides.
    fn mark_deciding_checks(&mut self) {
        let matters = |check: &Check| match check.status {
            Status::Passed => !check.question.is_routine(),
            Status::Failed => true,
            Status::NotReached => false,
        };
        let last = self.checks.iter().rposition(matters).unwrap_or_default();
        let ends_with_term = self.checks.get(last).is_some_and(|check| check.question.is_term());
        for (index, check) in self.checks.iter_mut().enumerate() {
            check.decided = match &self.formula {
                Some(formula) if ends_with_term => {
                    check.question.is_term() && check.operands[0].value == formula.value
                }
                _ => index == last,
            };
        }
    }
}
