//! The label above a lesson's stage that keeps an old bug or kafkaraft from being taken for Kafka today.

use crate::i18n::cluster_caveat;
use crate::model::Model;
use kraftscope_tutorials::compared;
use yew::prelude::*;

/// The stage, below the label if a card runs on an old release or in kafkaraft mode.
pub(super) fn framed(stage: Html, model: &Model) -> Html {
    let Some(label) = label(model) else { return stage };
    html! { <div class="old-release"><p data-testid="old-release">{ label }</p>{ stage }</div> }
}

/// A comparison has a label only if it applies to both clusters.
fn label(model: &Model) -> Option<String> {
    let (lesson, card) = model.profile().card?;
    let genesis = model.session.genesis();
    let other = lesson.compared(card).and_then(|variant| compared::cluster(&variant, genesis).ok());
    let label = cluster_caveat(model.lang, genesis)?;
    other.is_none_or(|other| cluster_caveat(model.lang, &other).as_ref() == Some(&label)).then_some(label)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;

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
