//! The source of a rule's function. The bundler cuts it from the protocol (`xtask/src/page/rules.rs`).

use crate::model::Context;
use kraftscope_core::decision::Decision;
use kraftscope_tutorials::{Item, ItemKind};

/// The asset with all functions. Each starts with a line `@ PATH PROCEDURE…`.
pub(super) const FILE: &str = "rules.txt";

/// What the Why card may show of a rule's function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RuleSource {
    /// The function.
    Shown {
        /// Its file in the repository.
        path: String,
        /// Its doc comment and its code.
        text: String,
    },
    /// The student's homework asks for this rule.
    Withheld,
}

impl Context {
    /// The function that made a decision. `None` until it has loaded, and for a rule that is not a single function.
    pub fn rule_source(&self, decision: &Decision) -> Option<RuleSource> {
        let file = self.assets.text(FILE)?;
        if decision.by_student {
            return None;
        }
        let mut sections = file.split("\n@ ").filter_map(|section| section.split_once('\n'));
        let (head, text) =
            sections.find(|(head, _)| head.split(' ').any(|it| it == decision.procedure.name()))?;
        let asks_for_it = |item: &Item| {
            let lab = (item.kind == ItemKind::Lab).then_some(item.name.as_str());
            let rule = item.drill().map(|drill| drill.rule.name()).or(lab);
            decision.rule.point().is_some_and(|point| rule == Some(point.name()))
        };
        if self.coursework.homework.as_ref().is_some_and(|it| it.task.items.iter().any(asks_for_it)) {
            return Some(RuleSource::Withheld);
        }
        Some(RuleSource::Shown { path: head.split(' ').next()?.to_owned(), text: text.to_owned() })
    }
}
