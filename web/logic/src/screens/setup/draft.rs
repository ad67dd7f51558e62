//! The cluster configuration form: a genesis being edited, and its validation errors.
//!
//! A field with an invalid value keeps its text and its error, while the genesis keeps the last valid value.

use super::field::{Choice, Field, TopicField};
use super::presets;
use crate::run::sending;
use kraftscope_core::client::{ConsumerSpec, ProducerSpec, TransactionalSpec};
use kraftscope_core::config::{self, Acks, Warning};
use kraftscope_core::id::Text;
use kraftscope_core::normalise::fold;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::scenario::genesis::read_brokers;
use kraftscope_core::scenario::print_genesis;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::{Genesis, TopicSpec};

/// A field with an invalid value.
#[derive(Clone, Debug, PartialEq, Eq)]
struct InvalidField {
    field: Field,
    text: String,
    error: String,
}

/// A genesis being edited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    base: Genesis,
    next: Genesis,
    /// The fields with invalid values.
    wrong: Vec<InvalidField>,
    /// Why the last choice could not be applied.
    choice_error: Option<String>,
    /// The field that was typed in last, and its text, which must not be normalised under the cursor.
    pub(super) typing: Option<(Field, String)>,
    /// The search query for the list of settings.
    pub search: String,
}

impl Draft {
    /// Creates a form for this genesis.
    pub(super) fn of(genesis: &Genesis) -> Draft {
        Draft {
            base: genesis.clone(),
            next: genesis.clone(),
            wrong: Vec::new(),
            choice_error: None,
            typing: None,
            search: String::new(),
        }
    }

    /// The genesis with the last valid value of each field.
    pub const fn shape(&self) -> &Genesis {
        &self.next
    }

    pub(super) fn is_based_on(&self, genesis: &Genesis) -> bool {
        self.base == *genesis
    }

    /// The number of racks that `broker.rack` names, or the sites imply.
    pub fn rack_count(&self) -> usize {
        let has_sites = !self.next.sites.is_empty() && presets::is_in_range(&self.next);
        let racks =
            if has_sites { self.next.broker_racks() } else { self.next.settings.broker_rack }.to_string();
        let letters = racks.split(',').enumerate().filter(|(_, rack)| *rack != "-");
        letters
            .filter(|(index, rack)| racks.split(',').position(|other| other == *rack) == Some(*index))
            .count()
    }

    /// Whether a topic's placement is fixed although the brokers have racks.
    pub fn ignores_racks(&self) -> bool {
        self.rack_count() > 1 && self.next.topics.iter().any(|topic| topic.first_broker.is_some())
    }

    /// Leaves placement to Kafka while there are racks, and restores the run's own without them.
    fn follow_racks(&mut self) {
        let is_kept = self.rack_count() == 0 && self.next.broker_ids().eq(self.base.broker_ids());
        for topic in &mut self.next.topics {
            let before = self.base.topics.iter().find(|before| before.name == topic.name);
            topic.first_broker = if is_kept { before.and_then(|before| before.first_broker) } else { None };
        }
    }

    /// Whether the form differs from the current run.
    pub fn is_changed(&self) -> bool {
        self.base != self.next || !self.wrong.is_empty() || self.choice_error.is_some()
    }

    /// The text to show in a field.
    pub fn text(&self, field: Field, legal: impl ToString) -> String {
        let typed = self.typing.as_ref().filter(|(typing, _)| *typing == field).map(|(_, text)| text);
        let text = typed.or_else(|| Some(&self.wrong(field)?.text));
        text.cloned().unwrap_or_else(|| legal.to_string())
    }

    /// A field's validation error.
    pub fn error(&self, field: Field) -> Option<&str> {
        self.wrong(field).map(|wrong| wrong.error.as_str())
    }

    fn wrong(&self, field: Field) -> Option<&InvalidField> {
        self.wrong.iter().find(|wrong| wrong.field == field)
    }

    /// The genesis if everything is valid, or else an error message.
    pub fn genesis(&self) -> Result<Genesis, String> {
        if let Some(wrong) = self.wrong.first() {
            return Err(wrong.error.clone());
        }
        if let Some(error) = &self.choice_error {
            return Err(error.clone());
        }
        self.next.validate_size().and_then(|()| self.next.validate()).map_err(|error| error.to_string())?;
        Ok(self.next.clone())
    }

    /// The scenario lines in which this cluster's production settings differ from the teaching defaults.
    pub fn production(&self) -> Vec<String> {
        let lines = |yes| print_genesis(&self.next.clone().in_production(yes));
        let watched = lines(false);
        let other = |line: &&str| !watched.lines().any(|known| known == *line);
        lines(true).lines().filter(other).map(str::to_owned).collect()
    }

    /// Warnings about settings that are valid but unwise.
    pub fn warnings(&self) -> Vec<Warning> {
        let mut warnings = Vec::new();
        for topic in &self.next.topics {
            let mut settings = self.next.settings;
            settings.min_insync_replicas = topic.min_insync_replicas.unwrap_or(settings.min_insync_replicas);
            for warning in settings.warnings(u32::from(topic.replicas)) {
                if !warnings.contains(&warning) {
                    warnings.push(warning);
                }
            }
        }
        warnings
    }

    /// Enters text into a field.
    pub(super) fn set(&mut self, field: Field, text: &str) {
        let racks = self.next.settings.broker_rack;
        let result = self.apply_text(field, &fold(text.trim()));
        presets::fit_sites(&mut self.next, matches!(field, Field::Producers | Field::Consumers));
        if racks != self.next.settings.broker_rack {
            self.follow_racks();
        }
        self.wrong.retain(|wrong| wrong.field != field);
        if let Err(error) = result {
            self.wrong.push(InvalidField { field, text: text.to_owned(), error });
        }
    }

    /// Applies a choice.
    pub(super) fn choose(&mut self, choice: Choice) {
        let racks = self.next.settings.broker_rack;
        self.choice_error = self.apply_choice(choice).err();
        presets::fit_sites(&mut self.next, false);
        if matches!(choice, Choice::PlaceByRack | Choice::Sites(_)) || racks != self.next.settings.broker_rack
        {
            self.follow_racks();
        }
    }

    fn apply_text(&mut self, field: Field, text: &str) -> Result<(), String> {
        let racks = self.rack_count();
        let next = &mut self.next;
        match field {
            Field::Seed => next.seed = number(text)?,
            Field::Controllers => next.controllers = number(text)?,
            Field::ZooKeepers => next.zookeepers = number(text)?,
            Field::SpareControllers => next.spare_controllers = number(text)?,
            Field::Brokers => {
                let words: Vec<&str> = text.split_whitespace().collect();
                let before: Vec<u16> = next.broker_ids().map(|id| id.number()).collect();
                let is_alternating = next.settings.broker_rack == alternating(racks, next.brokers);
                read_brokers(next, &words)?;
                if is_alternating {
                    next.settings.broker_rack = alternating(racks, next.brokers);
                }
                // Topics keep their broker positions when the broker ids change.
                let after: Vec<u16> = next.broker_ids().map(|id| id.number()).collect();
                for first in next.topics.iter_mut().map(|topic| &mut topic.first_broker) {
                    let place = first.and_then(|first| before.iter().position(|&id| id == first));
                    *first = place.and_then(|place| after.get(place).copied());
                }
            }
            Field::Producers => {
                let like = next.producers.first().cloned().unwrap_or_else(|| producer(&next.topics));
                // A transactional id belongs to a single producer.
                let like =
                    ProducerSpec { transactional: Default::default(), reads: Default::default(), ..like };
                next.producers.resize(number::<u8>(text)?.into(), like);
            }
            Field::Consumers => {
                let topics = next.topics.iter().map(|topic| topic.name).collect();
                let group = next.consumers.first().and_then(|like| like.group);
                next.consumers.resize(
                    number::<u8>(text)?.into(),
                    ConsumerSpec { topics, group, ..ConsumerSpec::default() },
                );
            }
            Field::Group => {
                let name = Text::new(text).ok_or_else(|| format!("{text}?"))?;
                let group = Some(name).filter(|name| !name.is_empty());
                next.consumers.iter_mut().for_each(|consumer| consumer.group = group);
            }
            Field::Topic(index, field) => self.set_topic(index, field, text)?,
            Field::Interval(index) => {
                if let Some(producer) = next.producers.get_mut(index) {
                    producer.interval = Span::millis(number(text)?);
                }
            }
            Field::Setting(key) => next.settings.set(key, text).map_err(|error| error.to_string())?,
        }
        Ok(())
    }

    fn set_topic(&mut self, index: usize, field: TopicField, text: &str) -> Result<(), String> {
        let Some(topic) = self.next.topics.get_mut(index) else { return Ok(()) };
        match field {
            TopicField::Name => {
                let old = topic.name;
                let new = Text::new(text).ok_or_else(|| format!("'{text}' is too long"))?;
                topic.name = new;
                self.rename(old, new);
            }
            TopicField::Partitions => {
                topic.partitions = number(text)?;
                sending::spread_workload(&mut self.next);
            }
            TopicField::Replicas => topic.replicas = number(text)?,
            TopicField::MinIsr => topic.min_insync_replicas = Some(number(text)?),
        }
        Ok(())
    }

    fn rename(&mut self, old: Text, new: Text) {
        let producers = self.next.producers.iter_mut().flat_map(|producer| producer.topics.iter_mut());
        let consumers = self.next.consumers.iter_mut().flat_map(|consumer| consumer.topics.iter_mut());
        for name in producers.chain(consumers).filter(|name| **name == old) {
            *name = new;
        }
    }

    fn apply_choice(&mut self, choice: Choice) -> Result<(), String> {
        let next = &mut self.next;
        match choice {
            Choice::Racks(count) => next.settings.broker_rack = alternating(count, next.brokers),
            Choice::Sites(layout) => presets::set_sites(next, layout)?,
            Choice::Tiers(is_on) => presets::set_tiers(next, is_on)?,
            Choice::Combined(is_on) => {
                next.combined = is_on;
                if is_on {
                    next.spare_controllers = 0;
                }
            }
            Choice::Production(is_on) => *next = next.clone().in_production(is_on),
            Choice::StartTime(time) => next.start_time = time,
            Choice::Latency(latency) => next.latency = latency,
            Choice::Unclean(index, is_on) => {
                if let Some(topic) = next.topics.get_mut(index) {
                    topic.unclean_leader_election_enable = Some(is_on);
                }
            }
            Choice::Cleanup(index, policy) => {
                if let Some(topic) = next.topics.get_mut(index) {
                    topic.logs.set(TopicConfig::CleanupPolicy, Some(policy as u64));
                }
            }
            Choice::Acks(index, acks) => {
                if let Some(producer) = next.producers.get_mut(index) {
                    producer.acks = Some(acks);
                }
            }
            Choice::Transactions(index, records) => {
                if let Some(producer) = next.producers.get_mut(index) {
                    let unique_id = Text::new(&format!("producer-{}", index + 1)).unwrap_or_default();
                    let id = producer.transactional.map_or(unique_id, |own| own.id);
                    producer.transactional = records.map(|records| TransactionalSpec { id, records });
                    sending::spread_workload(next);
                }
            }
            Choice::PlaceByRack => {}
            Choice::RemoveRule => next.settings.rule = None,
        }
        Ok(())
    }

    /// Adds a topic that all clients write to and read from.
    pub(super) fn add_topic(&mut self) {
        let free = |n: &usize| {
            let name = format!("topic-{n}");
            !self.next.topics.iter().any(|topic| topic.name.as_str() == name)
        };
        let name = (1..100).find(free).and_then(|n| Text::new(&format!("topic-{n}"))).unwrap_or_default();
        self.next.topics.push(TopicSpec {
            name,
            partitions: 1,
            replicas: u16::from(self.next.brokers.min(3)),
            min_insync_replicas: Some(u32::from(self.next.brokers.clamp(1, 2))),
            unclean_leader_election_enable: None,
            first_broker: None,
            logs: presets::tiered_topic(&self.next).map(|topic| topic.logs).unwrap_or_default(),
        });
        for producer in &mut self.next.producers {
            producer.topics.push(name);
        }
        for consumer in &mut self.next.consumers {
            consumer.topics.push(name);
        }
    }

    /// Removes the topic at this index.
    pub(super) fn remove_topic(&mut self, number: usize) {
        if number >= self.next.topics.len() {
            return;
        }
        let name = self.next.topics.remove(number).name;
        for producer in &mut self.next.producers {
            producer.topics.retain(|topic| *topic != name);
        }
        for consumer in &mut self.next.consumers {
            consumer.topics.retain(|topic| *topic != name);
        }
        self.wrong.retain(|wrong| !matches!(wrong.field, Field::Topic(..)));
    }

    /// The settings whose keys contain every search word, in table order.
    pub fn found(&self) -> impl Iterator<Item = &'static config::Setting> + '_ {
        let words: Vec<String> =
            fold(&self.search).to_ascii_lowercase().split_whitespace().map(str::to_owned).collect();
        config::settings().iter().filter(move |setting| words.iter().all(|word| setting.key.contains(word)))
    }
}

/// Deals this many racks out to the brokers in turn.
fn alternating(racks: usize, brokers: u8) -> config::Racks {
    let names: Vec<String> =
        ('a'..='z').take(racks).cycle().take(usize::from(brokers).max(racks)).map(String::from).collect();
    config::Racks::parse(&names.join(",")).unwrap_or(config::Racks::NONE)
}

fn producer(topics: &[TopicSpec]) -> ProducerSpec {
    let topics = topics.iter().map(|topic| topic.name).collect();
    ProducerSpec {
        topics,
        interval: Span::millis(400),
        keys: 6,
        acks: Some(Acks::All),
        ..ProducerSpec::default()
    }
}

fn number<N: std::str::FromStr>(text: &str) -> Result<N, String> {
    text.parse().map_err(|_| format!("'{text}' is not a valid number"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_field_keeps_its_text_and_its_error() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Brokers, "many");
        assert_eq!(draft.text(Field::Brokers, draft.shape().brokers), "many");
        assert!(draft.error(Field::Brokers).is_some() && draft.genesis().is_err());
        draft.set(Field::Brokers, "5");
        assert_eq!(draft.genesis().map(|genesis| genesis.brokers), Ok(5));
    }

    #[test]
    fn a_run_whose_placement_ignores_its_racks_says_so() {
        let mut genesis = Genesis::default();
        genesis.settings.set("broker.rack", "a,a,b").expect("racks");
        let mut draft = Draft::of(&genesis);
        assert!(draft.ignores_racks() && draft.rack_count() == 2);
        draft.choose(Choice::PlaceByRack);
        assert!(!draft.ignores_racks() && draft.is_changed());
    }

    #[test]
    fn fields_accept_full_width_digits_and_commas() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Brokers, "４，５、６");
        draft.set(Field::Setting("min.insync.replicas"), "３");
        let genesis = draft.genesis().expect("both fields are valid");
        assert_eq!(genesis.node_ids, [4, 5, 6]);
        assert_eq!(genesis.settings.min_insync_replicas, 3);
    }

    #[test]
    fn brokers_can_have_custom_ids() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Brokers, "0,1001-1002");
        assert_eq!(draft.genesis().map(|genesis| genesis.topics[0].first_broker), Ok(Some(0)));
        assert_eq!(draft.shape().broker_ids().map(|id| id.number()).collect::<Vec<_>>(), [0, 1001, 1002]);
        draft.set(Field::Brokers, "1001-");
        assert!(draft.error(Field::Brokers).is_some());
    }

    #[test]
    fn combined_nodes_allow_no_extra_controllers() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::SpareControllers, "1");
        draft.choose(Choice::Combined(true));
        draft.choose(Choice::StartTime(Span::secs(6)));
        let genesis = draft.genesis().expect("the value is valid");
        assert!(genesis.combined && genesis.spare_controllers == 0 && genesis.start_time == Span::secs(6));
        draft.set(Field::Controllers, "5");
        assert!(draft.genesis().expect_err("the value is rejected").contains("brokers 5"));
    }

    #[test]
    fn the_production_preset_lists_its_changes_and_can_be_undone() {
        let mut draft = Draft::of(&Genesis::default());
        draft.choose(Choice::Production(true));
        assert!(draft.shape().is_in_production() && draft.genesis().is_ok());
        let lines = draft.production();
        for line in ["latency zones", "start-time 6s", "set offsets.topic.num.partitions 50"] {
            assert!(lines.iter().any(|known| known == line), "{lines:?}");
        }
        draft.choose(Choice::Production(false));
        assert!(!draft.is_changed());
    }

    /// Source: KafkaConfig.validateValues.
    #[test]
    fn a_rejected_setting_shows_kafkas_constraint() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Setting("replica.lag.time.max.ms"), "400");
        assert!(draft.genesis().expect_err("the value is rejected").contains("replica.lag.time.max.ms"));
    }

    #[test]
    fn min_insync_replicas_equal_to_the_replication_factor_gives_a_warning() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Topic(0, TopicField::MinIsr), "3");
        assert!(draft.warnings().contains(&Warning::NoFaultTolerance { replicas: 3 }));
    }

    #[test]
    fn clients_follow_a_topic_that_is_renamed_added_or_removed() {
        let mut draft = Draft::of(&Genesis::default());
        draft.set(Field::Topic(0, TopicField::Name), "invoices");
        draft.add_topic();
        draft.remove_topic(1);
        let genesis = draft.genesis().expect("the value is valid");
        let names: Vec<&str> = genesis.producers[0].topics.iter().map(Text::as_str).collect();
        assert_eq!(names, ["invoices", "topic-1"]);
        assert_eq!(genesis.consumers[0].topics, genesis.producers[0].topics);
    }

    #[test]
    fn settings_are_found_by_parts_of_their_key() {
        let mut draft = Draft::of(&Genesis::default());
        draft.search = "lag max".into();
        assert_eq!(
            draft.found().map(|setting| setting.key).collect::<Vec<_>>(),
            ["replica.lag.time.max.ms", "log.cleaner.max.compaction.lag.ms"]
        );
    }
}
