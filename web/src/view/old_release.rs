//! The labels above the stage that keep an old bug, kafkaraft or an old rule of the simulator from being taken for Kafka
//! today.

use crate::i18n::{cluster_caveat, tr};
use crate::model::Model;
use yew::prelude::*;

/// The stage, below its labels.
pub(super) fn framed(stage: Html, model: &Model) -> Html {
    let release = label(model);
    let rule = old_rule(model);
    if release.is_none() && rule.is_none() {
        return stage;
    }
    html! {
        <div class="old-release">
            if let Some(release) = release { <p data-testid="old-release">{ release }</p> }
            if let Some(rule) = rule { <p class="old-rule" data-testid="old-rule">{ rule }</p> }
            { stage }
        </div>
    }
}

/// The warning about old semantics. It depends only on the run that is shown, so no way of opening that run can skip it.
fn old_rule(model: &Model) -> Option<String> {
    model.session.history().depends_on_old_semantics().then(|| tr(model.lang, "gap.old-semantics"))
}

/// The label of a card that runs on an old release or in kafkaraft mode. A comparison has it only if it applies to both
/// clusters.
fn label(model: &Model) -> Option<String> {
    let (lesson, card) = model.profile().card?;
    let genesis = model.session.genesis();
    let other = lesson.compared(card).and_then(|variant| variant.of(genesis).ok());
    let label = cluster_caveat(model.lang, genesis)?;
    other.is_none_or(|other| cluster_caveat(model.lang, &other).as_ref() == Some(&label)).then_some(label)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::activities::open::OpenMsg;
    use crate::model::RunMsg;

    #[test]
    fn an_old_run_that_cuts_a_link_is_labelled_for_as_long_as_it_is_shown() {
        let old = "format 3\nbrokers 3\n----\nuntil ready\nisolate broker-1\nrun 1s\n";
        let mut model = Model::after(OpenMsg::Text(old.into()));
        assert!(old_rule(&model).is_some());
        let stored = model.text();
        model.send(RunMsg::Reseed);
        assert_eq!(old_rule(&model), None);
        model.send(RunMsg::Swap);
        assert!(old_rule(&model).is_some());
        assert!(old_rule(&Model::reading(stored, model.lang, model.theme).expect("a stored run")).is_some());
        model.send(OpenMsg::Text(old.replace("format 3", "format 5")));
        assert_eq!(old_rule(&model), None);
    }

    #[test]
    fn the_last_release_without_the_elr_by_default_is_old() {
        let model = Model::after(LessonMsg::Open("07-last-replica-standing".into()));
        assert_eq!(label(&model).as_deref(), Some("Old release: Kafka 4.0"));
    }

    #[test]
    fn a_card_in_kafkaraft_mode_says_that_it_is_not_kafka() {
        let model = Model::after(LessonMsg::Open("12-why-not-raft-per-partition".into()));
        assert_eq!(label(&model).as_deref(), Some("kafkaraft (not in Kafka)"));
    }

    #[test]
    fn every_card_on_an_old_release_is_labelled() {
        let text = "# A\n```genesis\nmode zookeeper\nrelease 1.1\n```\n## B\nb\n## C\nc\n## D\n```genesis\nrelease 4.2\n```\n";
        let mut model = Model::after(LessonMsg::Read(text.into()));
        for expected in [Some("Old release: Kafka 1.1"), Some("Old release: Kafka 1.1"), None] {
            assert_eq!(label(&model).as_deref(), expected);
            model.send(LessonMsg::Next);
        }
    }
}
