//! *Set up*: the form for the next cluster, random faults, and the list of settings.

mod draft;
mod field;
mod form;
mod network;
mod presets;
mod settings;

use super::{Context, Link};
use crate::model::{Model, PageMsg, RunMsg};
use crate::widgets::memo::memo;
use draft::Draft;
use field::{Choice, Field};
use network::NetworkConditions;
use std::rc::Rc;
use yew::prelude::*;

/// Messages for the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetupMsg {
    /// Set this field to this text.
    Set(Field, String),
    /// Apply this choice.
    Choose(Choice),
    /// Search the settings for these words.
    Search(String),
    /// Add a topic.
    AddTopic,
    /// Remove this topic.
    RemoveTopic(usize),
    /// Reset the form to match the run.
    Reset,
    /// Start a new run from the form.
    Apply,
    /// Replay the run's actions on the cluster in the form.
    ApplyAgain,
}

/// The form, once it has been shown.
#[derive(Debug, Default)]
pub struct Setup(Option<Rc<Draft>>);

impl Setup {
    pub(super) fn sync(&mut self, cx: &Context<'_>) {
        let genesis = cx.model.session.genesis();
        if cx.model.shows_left() && self.0.as_ref().is_none_or(|draft| !draft.is_based_on(genesis)) {
            self.0 = Some(Rc::new(Draft::of(genesis)));
        }
    }

    pub(super) fn update(&mut self, msg: SetupMsg, cx: &mut Context<'_>) {
        let Some(draft) = self.0.as_mut().map(Rc::make_mut) else { return };
        match (&msg, draft.genesis().map(Box::new)) {
            (SetupMsg::Set(field, text), _) => draft.set(*field, text),
            (SetupMsg::Choose(choice), _) => draft.choose(*choice),
            (SetupMsg::Search(query), _) => draft.search.clone_from(query),
            (SetupMsg::AddTopic, _) => draft.add_topic(),
            (SetupMsg::RemoveTopic(number), _) => draft.remove_topic(*number),
            (SetupMsg::Reset, _) => self.0 = None,
            (SetupMsg::Apply, Ok(genesis)) => {
                // Only a close-up shows the remote tier.
                let is_new = presets::tiered_topic(cx.model.session.genesis()).is_none();
                let topic =
                    if is_new { presets::tiered_topic(&genesis).map(|topic| topic.name) } else { None };
                cx.send(RunMsg::Begin(genesis));
                if let Some(topic) = topic {
                    cx.send(PageMsg::Scene(format!("partition {topic}-0")));
                }
            }
            (SetupMsg::ApplyAgain, Ok(genesis)) => cx.send(RunMsg::Again(genesis)),
            // The form shows the error.
            (_, Err(_)) => {}
        }
    }
}

#[derive(PartialEq)]
struct Props {
    lang: crate::i18n::Lang,
    draft: Rc<Draft>,
    conditions: NetworkConditions,
    link: Link,
}

/// The panel's contents.
pub(crate) fn view(setup: &Setup, model: &Model, link: &Link) -> Html {
    let (Some(draft), sim) = (setup.0.clone(), model.session.history().sim()) else { return Html::default() };
    let rates = sim.rates().iter().map(|(rate, parts)| (*rate, *parts)).collect();
    let conditions = NetworkConditions { latency: sim.net().latency, rates };
    let panel = |Props { lang, draft, conditions, link }: &Props| {
        let parts = [form::basics, form::details, settings::settings].map(|part| part(*lang, draft, link));
        parts
            .into_iter()
            .chain([network::network(*lang, conditions, link), form::verdict(*lang, draft, link)])
            .collect()
    };
    memo(panel, Props { lang: model.lang, draft, conditions, link: link.clone() })
}

#[cfg(test)]
mod tests {
    use super::field::TopicField;
    use super::*;
    use crate::model::PageMsg;
    use crate::run::select::Selection;
    use crate::screens::test_page::TestPage;
    use kraftscope_core::config::CleanupPolicy;
    use kraftscope_core::id::NodeId;
    use kraftscope_core::time::Span;
    use kraftscope_core::view::{BrokerPhase, Health};

    fn apply(edits: impl IntoIterator<Item = SetupMsg>) -> TestPage {
        let mut page = TestPage::open("sandbox");
        page.send(PageMsg::ToggleLeft);
        edits.into_iter().for_each(|edit| page.send(edit));
        page.send(SetupMsg::Apply);
        page
    }

    #[test]
    fn the_form_enables_compaction_and_transactions() {
        let mut page = apply(
            [Choice::Cleanup(0, CleanupPolicy::Compact), Choice::Transactions(0, Some(5))]
                .map(SetupMsg::Choose),
        );
        let text = page.model.text();
        assert!(text.contains("cleanup.policy compact"), "{text}");
        assert!(text.contains("transactional.id producer-1 commit-every 5"), "{text}");
        page.run_until("note TransactionCompleted");
        assert_eq!(serde_json::json!(page.model.session.view().transactions[0].state), "CompleteCommit");
    }

    #[test]
    fn a_combined_node_with_its_own_id_crashes_as_one_and_starts_slowly() {
        let mut page = apply([
            SetupMsg::Set(Field::Brokers, "1001-1003".into()),
            SetupMsg::Choose(Choice::Combined(true)),
            SetupMsg::Choose(Choice::StartTime(Span::secs(6))),
        ]);
        page.run_until("acked >= 2");
        let broker = Selection::Node(NodeId::broker(1002));
        page.choose(broker, "crash");
        assert_eq!(page.model.session.view().controllers[1].health, Health::Down);
        page.choose(broker, "start");
        assert_eq!(page.model.session.view().brokers[1].phase, BrokerPhase::Starting);
        page.choose(broker, "start-now");
        let view = page.model.session.view();
        assert_eq!([view.brokers[1].health, view.controllers[1].health], [Health::Up; 2]);
    }

    /// Source: KIP-36. Kafka's placer spreads each partition evenly over the racks.
    #[test]
    fn replicas_are_placed_by_rack_however_the_racks_are_entered() {
        let as_setting = SetupMsg::Set(Field::Setting("broker.rack"), "a,a,a,b,b,b".into());
        for racks in [SetupMsg::Choose(Choice::Racks(2)), as_setting] {
            let fields = [
                (Field::Brokers, "6"),
                (Field::Topic(0, TopicField::Partitions), "4"),
                (Field::Topic(0, TopicField::Replicas), "4"),
            ];
            let edits = fields.map(|(field, text)| SetupMsg::Set(field, text.into()));
            let page = apply([racks.clone()].into_iter().chain(edits));
            let session = &page.model.session;
            for row in session.view().partitions.iter().filter(|row| row.topic.as_str() == "orders") {
                let first_rack = session.genesis().rack_of(row.replicas.iter().next().expect("a replica"));
                assert_eq!(
                    row.replicas.iter().filter(|id| session.genesis().rack_of(*id) == first_rack).count(),
                    2,
                    "{racks:?}"
                );
            }
        }
    }
}
