//! *Set up*: the form for the next cluster, random faults, and the list of settings.

pub mod draft;
mod edits;
pub mod field;
pub mod presets;

use super::Context;
use super::view_state::View;
use crate::model::{PageMsg, RunMsg};
use draft::Draft;
use edits::{Edit, Edits};
use field::{Choice, Field};
use kraftscope_core::world::genesis::Genesis;
use std::rc::Rc;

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
    /// Reset the form and the run to a new visitor's cluster.
    Fresh,
    /// Start a new run from the form.
    Apply,
    /// Replay the run's actions on the cluster in the form.
    ApplyAgain,
}

/// The form.
#[derive(Debug, Default)]
pub struct Setup {
    /// `None` until the form is first shown.
    edits: Option<Edits>,
    /// The running cluster with those edits.
    pub draft: Option<Rc<Draft>>,
}

impl Setup {
    pub(super) fn sync(&mut self, cx: &Context<'_>) {
        if !cx.model.shows_left() {
            return;
        }
        let base = cx.model.current_genesis();
        if self.draft.as_ref().is_none_or(|draft| !draft.is_based_on(&base)) {
            self.draft = Some(Rc::new(self.edits.get_or_insert_with(Edits::load).draft(&base)));
        }
    }

    pub(super) fn update(&mut self, msg: SetupMsg, cx: &mut Context<'_>) {
        let edits = self.edits.get_or_insert_with(Edits::load);
        match msg {
            SetupMsg::Set(field, text) => edits.add(Edit::Set(field, text)),
            SetupMsg::Choose(choice) => edits.add(Edit::Choose(choice)),
            SetupMsg::Search(query) => edits.search = query,
            SetupMsg::AddTopic => edits.add(Edit::AddTopic),
            SetupMsg::RemoveTopic(number) => edits.add(Edit::RemoveTopic(number)),
            SetupMsg::Reset => *edits = Edits::default(),
            SetupMsg::Fresh => {
                *edits = Edits::default();
                cx.send(RunMsg::Fresh);
            }
            SetupMsg::Apply => {
                if let Some(genesis) = take_cluster(edits, &cx.model.current_genesis()) {
                    begin(genesis, cx);
                }
            }
            // The repeated actions include the changes that were made in the picture.
            SetupMsg::ApplyAgain => {
                if let Some(genesis) = take_cluster(edits, cx.model.session.genesis()) {
                    cx.send(RunMsg::Again(Box::new(genesis)));
                }
            }
        }
        edits.store();
        self.draft = None;
        self.sync(cx);
    }
}

/// The edited cluster, unless the form shows an error. The edits stay if the model is going to refuse that cluster.
fn take_cluster(edits: &mut Edits, base: &Genesis) -> Option<Genesis> {
    let genesis = edits.draft(base).genesis().ok()?;
    if genesis.refusal().is_none() {
        *edits = Edits::default();
    }
    Some(genesis)
}

fn begin(genesis: Genesis, cx: &mut Context<'_>) {
    // Only a close-up shows the remote tier.
    let is_new = presets::tiered_topic(cx.model.session.genesis()).is_none();
    let topic = if is_new { presets::tiered_topic(&genesis).map(|topic| topic.name) } else { None };
    cx.send(RunMsg::Begin(Box::new(genesis)));
    if let Some(topic) = topic {
        cx.send(PageMsg::Scene(format!("partition {topic}-0")));
    }
}

#[cfg(test)]
mod tests {
    use super::field::TopicField;
    use super::*;
    use crate::model::ActMsg;
    use crate::run::select::Selection;
    use crate::screens::test_page::TestPage;
    use kraftscope_core::config::CleanupPolicy;
    use kraftscope_core::id::NodeId;
    use kraftscope_core::time::Span;
    use kraftscope_core::view::{BrokerPhase, Health};
    use kraftscope_core::world::net::Latency;

    fn apply(edits: impl IntoIterator<Item = SetupMsg>) -> TestPage {
        let mut page = TestPage::open("sandbox");
        page.send(PageMsg::ToggleLeft);
        edits.into_iter().for_each(|edit| page.send(edit));
        page.send(SetupMsg::Apply);
        page
    }

    fn opened() -> TestPage {
        let mut page = TestPage::open("sandbox");
        if !page.model.shows_left() {
            page.send(PageMsg::ToggleLeft);
        }
        page
    }

    fn type_into(page: &mut TestPage, field: Field, text: &str) {
        for end in 0..=text.len() {
            page.send(SetupMsg::Set(field, text[..end].into()));
        }
    }

    fn draft(page: &TestPage) -> &Draft {
        page.screens.setup.draft.as_deref().expect("the form is shown")
    }

    #[test]
    fn a_value_can_be_applied_as_soon_as_it_is_typed() {
        let mut page = opened();
        type_into(&mut page, Field::Brokers, "5");
        assert!(draft(&page).is_changed() && draft(&page).genesis().is_ok());
        page.send(SetupMsg::Apply);
        assert_eq!(page.model.session.view().brokers.len(), 5);
        assert!(!draft(&page).is_changed());
    }

    #[test]
    fn a_half_typed_value_leaves_no_trace() {
        let mut page = opened();
        type_into(&mut page, Field::Topic(1, TopicField::Name), "orders-eu");
        let topics = &draft(&page).shape().producers[0].topics;
        assert_eq!(Vec::from_iter(topics.iter().map(|name| name.as_str())), ["orders", "orders-eu"]);
        type_into(&mut page, Field::Brokers, "1 ");
        assert_eq!(draft(&page).text(Field::Brokers, 1), "1 ");
    }

    #[test]
    fn the_form_has_the_values_that_were_set_in_the_picture_and_keeps_its_own() {
        let mut page = opened();
        type_into(&mut page, Field::Brokers, "5");
        for line in ["min-isr orders 3", "run 1s"] {
            page.send(ActMsg::Line(line.into()));
        }
        assert_eq!(draft(&page).shape().topics[0].min_insync_replicas, Some(3));
        page.send(SetupMsg::Apply);
        let view = page.model.session.view();
        assert_eq!((view.brokers.len(), view.partitions[0].min_isr), (5, 3));
    }

    #[test]
    fn a_reload_keeps_the_form_until_it_is_discarded() {
        let mut page = opened();
        page.send(SetupMsg::Choose(Choice::Latency(Latency::ALL[2])));
        page.send(SetupMsg::Search("lag".into()));
        type_into(&mut page, Field::Setting("replica.lag.time.max.ms"), "9000");
        type_into(&mut page, Field::Brokers, "1001-");
        assert_eq!(draft(&opened()), draft(&page));
        page.send(SetupMsg::Reset);
        assert!(!draft(&opened()).is_changed());
    }

    #[test]
    fn names_get_a_keyboard_with_letters() {
        let fields =
            [Field::Group, Field::Topic(0, TopicField::Name), Field::Setting("acks"), Field::Producers];
        assert_eq!(fields.map(Field::input_mode), ["text", "text", "text", "numeric"]);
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
